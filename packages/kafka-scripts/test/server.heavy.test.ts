import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { defaultInterNodePort, unusedRemoteZookeeperWarning } from '../src/server/zookeeper-mode.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { trimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'

const firstPort = await allocatePorts()

/** Kafka's own folder, as a tutorial finds it after extraction: bin and config. */
const home = mkdtempSync(join(tmpdir(), 'trimaran-home-'))
const nodeIds = [0, 1, 2]
const portOf = (id: number): number => firstPort + id

/** Runs a script as a shell does. TMPDIR keeps other nodes of this machine out of it. */
const script = (name: string, ...args: readonly string[]): Promise<Outcome> =>
  new Promise(settle => {
    const env = { ...process.env, TMPDIR: home, CLASSPATH: '', KAFKA_NODE_ID: '77' }
    execFile(join(home, 'bin', name), args, { cwd: home, env }, (error, stdout, stderr) =>
      settle({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
    )
  })

const settingsFile = (id: number): string => `config/server-${id}.properties`

beforeAll(async () => {
  await trimaran('scripts', join(home, 'bin'))
  const sample = readFileSync(join(home, 'config/server.properties'), 'utf8')
  for (const id of nodeIds) {
    const own = sample
      .replace('broker.id=0', `broker.id=${id}`)
      .replace('#listeners=PLAINTEXT://:9092', `listeners=PLAINTEXT://:${portOf(id)}`)
      // A real ZooKeeper of this machine would be used.
      .replace('localhost:2181', `localhost:${portOf(9)}`)
      .replace(/^log\.dirs=.*/m, `log.dirs=${join(home, `data-${id}`)}`)
    writeFileSync(join(home, settingsFile(id)), own)
  }
})

afterAll(async () => {
  await script('kafka-server-stop.sh')
  rmSync(home, { recursive: true, force: true })
})

describe('scripts for nodes', () => {
  test('three brokers with the same zookeeper.connect form one cluster, when started together or restarted', async () => {
    const start = (...ids: readonly number[]): Promise<readonly Outcome[]> =>
      Promise.all(ids.map(id => script('kafka-server-start.sh', '-daemon', settingsFile(id))))
    onTestFinished(() => script('kafka-server-stop.sh'), 60_000)
    expect((await script('zookeeper-server-start.sh', 'config/zookeeper.properties')).code).toBe(0)
    for (const { code, stderr } of await start(...nodeIds)) {
      expect(stderr).toBe('')
      expect(code).toBe(0)
    }
    const made = await script(
      'kafka-topics.sh',
      '--create',
      '--zookeeper',
      'localhost:2181',
      '--topic',
      'replicated',
      '--replication-factor',
      '3',
      '--partitions',
      '1',
    )
    expect(made).toMatchObject({ code: 0, stdout: 'Created topic replicated.\n' })
    const ids = await script('zookeeper-shell.sh', 'localhost:2181', 'ls', '/brokers/ids')
    expect(ids.stdout).toBe('[0, 1, 2]\n')
    await expect.poll(votersOf, { timeout: 10_000 }).toEqual(nodeIds)

    expect(await script('kafka-server-stop.sh', '--process-role=brokr')).toMatchObject({
      code: 1,
      stdout: 'No kafka server to stop\n',
    })
    const combined = '--process-role=broker,controller'
    expect(await script('kafka-server-stop.sh', combined, '--node-id=2')).toMatchObject({ code: 0 })
    expect(await script('kafka-server-stop.sh')).toMatchObject({ code: 0 })
    expect(await script('kafka-server-stop.sh')).toMatchObject({
      code: 1,
      stdout: 'No kafka server to stop\n',
    })
    const waiting = { code: 0, stderr: expect.stringContaining('start them as well') }
    expect(await start(1)).toMatchObject([waiting])
    for (const { stderr } of await start(0, 2)) expect(stderr).toBe('')
    const log = readFileSync(join(home, 'logs/server.log'), 'utf8')
    expect(log).not.toContain('starting as a single-node cluster')
    const output = readFileSync(join(home, 'logs/kafkaServer.out'), 'utf8')
    expect(output.match(/start them as well/g)).toHaveLength(1)
    const listed = await script('kafka-topics.sh', '-list', '-zookeeper', 'localhost:2181')
    expect(listed.stdout).toBe('replicated\n')
    expect(readdirSync(join(home, 'logs'))).toEqual(['kafkaServer.out', 'server.log'])
  }, 60_000)

  async function votersOf(): Promise<readonly number[]> {
    const { stdout } = await trimaran('quorum', 'status', '--json', '-b', `127.0.0.1:${portOf(0)}`)
    const { replicas } = JSON.parse(stdout) as {
      readonly replicas: readonly { readonly id: number; readonly role: string }[]
    }
    return replicas.filter(({ role }) => role !== 'observer').map(({ id }) => id)
  }

  test('a daemon that fails to start prints the reason to the terminal', async () => {
    const blocker = createServer().listen(portOf(5), '0.0.0.0')
    writeFileSync(
      join(home, 'taken.properties'),
      `listeners=PLAINTEXT://0.0.0.0:${portOf(5)}\nlog.dirs=${join(home, 'data-5')}\n`,
    )
    const { code, stderr } = await script('kafka-server-start.sh', '-daemon', 'taken.properties')
    blocker.close()
    expect(code).toBe(1)
    expect(stderr).toContain(String(portOf(5)))
    expect(stderr).toContain('logs/kafkaServer.out')
  })

  // A secured node requires a token for its metrics.
  test.for([
    ['PLAINTEXT', 200],
    ['SASL_PLAINTEXT', 401],
  ])(
    'KAFKA_OPTS gives a %s node its JMX exporter port and JAAS file',
    { timeout: 30_000 },
    async ([protocol, status]) => {
      onTestFinished(async () => {
        vi.unstubAllEnvs()
        await script('kafka-server-stop.sh')
      })
      writeFileSync(join(home, 'my rules.yml'), 'rules: []')
      const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'
      writeFileSync(
        join(home, 'jaas.conf'),
        `KafkaServer { ${module} required user_a="hunter2"; };`,
      )
      const listeners = `${protocol}://127.0.0.1:${portOf(6)},CONTROLLER://127.0.0.1:${portOf(7)}`
      // Without the JAAS file, a SASL listener would have no mechanism, and the node would exit.
      const settings = [
        `listeners=${listeners}`,
        `log.dirs=${join(home, `data-6-${protocol}`)}`,
        'controller.listener.names=CONTROLLER',
        `listener.security.protocol.map=${protocol}:${protocol},CONTROLLER:PLAINTEXT`,
        'sasl.enabled.mechanisms=PLAIN',
      ].join('\n')
      writeFileSync(join(home, 'monitored.properties'), settings)
      const agent = `-javaagent:jmx_prometheus.jar=127.0.0.1:${portOf(8)}:"my rules.yml"`
      vi.stubEnv('KAFKA_OPTS', `${agent} -Djava.security.auth.login.config=jaas.conf`)
      vi.stubEnv('KAFKA_HEAP_OPTS', '-Xmx1G')
      const started = await script('kafka-server-start.sh', '-daemon', 'monitored.properties')
      expect(started).toMatchObject({ code: 0, stderr: '' })
      expect((await fetch(`http://127.0.0.1:${portOf(8)}/metrics`)).status).toBe(status)
      const output = readFileSync(join(home, 'logs/kafkaServer.out'), 'utf8')
      expect(output).toContain('JVM heap options without effect')
      expect(started.stderr + output).not.toContain('hunter2')
    },
  )

  test.each([
    [[], 'USAGE: kafka-server-start.sh'],
    [['none.properties'], 'none.properties cannot be read'],
    [['config/server.properties', '--bogus'], 'bogus is not a recognized option'],
  ])('a start with %j is rejected', async (args, words) => {
    const { code, stderr } = await script('kafka-server-start.sh', ...args)
    expect(code).toBe(1)
    expect(stderr).toContain(words)
  })

  test('a directory is formatted once, for the cluster that is named', async () => {
    const { stdout: id } = await script('kafka-storage.sh', 'random-uuid')
    writeFileSync(join(home, 'new.properties'), `node.id=4\nlog.dirs=${join(home, 'data-4')}\n`)
    const format = ['format', '-t', id.trim(), '-c', 'new.properties']
    expect((await script('kafka-storage.sh', ...format, '--standalone')).stdout).toContain(
      'Formatting metadata directory',
    )
    const again = await script('kafka-storage.sh', ...format)
    expect(again).toMatchObject({ code: 1 })
    expect(again.stderr).toContain('is already formatted')
    const info = await script('kafka-storage.sh', 'info', '-c', 'new.properties')
    expect(info.stdout).toContain(`cluster.id=${id.trim()}`)
  })

  test('--no-initial-controllers is recorded in the directory', async () => {
    writeFileSync(
      join(home, 'joins.properties'),
      `node.id=5\nlog.dirs=${join(home, 'data-joins')}\n`,
    )
    const format = ['format', '-t', 'A'.repeat(22), '-c', 'joins.properties', '-N']
    expect(await script('kafka-storage.sh', ...format)).toMatchObject({ code: 0, stderr: '' })
    const recorded = readFileSync(join(home, 'data-joins', 'format-arguments'), 'utf8')
    expect(recorded).toBe('--no-initial-controllers\n')
  })

  test('kafka-dump-log reads what a node has stored, and names a file that it cannot read', async () => {
    const segment = join(home, 'data-0', 'replicated-0', '00000000000000000000.log')
    const { stdout } = await script('kafka-dump-log.sh', '--files', segment, '--print-data-log')
    expect(stdout).toContain(`Dumping ${segment}`)
    const missing = await script('kafka-dump-log.sh', '--files', join(home, 'none.log'))
    expect(missing.code).toBe(1)
    expect(missing.stderr).toContain('none.log')
  })

  test('kafka-run-class runs the script that matches the class', async () => {
    const help = await script('kafka-run-class.sh', 'kafka.admin.TopicCommand', '--help')
    expect(help).toMatchObject({ code: 0, stderr: '' })
    expect(help.stdout).toContain('--replication-factor')
    const unknown = await script('kafka-run-class.sh', 'com.example.Main')
    expect(unknown.code).toBe(1)
    expect(unknown.stderr).toContain('Cannot run com.example.Main')
  })

  test('settings for several machines get a notice on how to join them', () => {
    const of = (zookeeper: string, voters = ''): string | null =>
      unusedRemoteZookeeperWarning(
        new Map([
          ['zookeeper.connect', zookeeper],
          ['controller.quorum.voters', voters],
        ]),
      )
    expect(of('localhost:2181/kafka')).toBeNull()
    expect(of('127.0.0.1:2181,192.0.2.7:2181')).toContain('does not use the ZooKeeper on 192.0.2.7')
    expect(of('192.0.2.7:2181', '1@192.0.2.7:9193')).toBeNull()
  })

  test('the port for nodes avoids the ports of other brokers and the ephemeral range', () => {
    for (const ports of [
      [9092, 9093, 9094],
      [9092, 19_092, 29_092],
      [27_000, 28_000, 30_000],
    ]) {
      const nodePorts = ports.map(port =>
        defaultInterNodePort(new Map([['listeners', `A://:${port}`]])),
      )
      expect(new Set([...ports, ...nodePorts]).size).toBe(2 * ports.length)
      expect(Math.max(...nodePorts)).toBeLessThan(32_768)
    }
  })
})
