import { chownSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { apache, hasApacheKafka } from '../../../support/apache.ts'
import { buildTimeoutMs, ComposeCluster, docker, hasDocker } from '../../../support/docker.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { run, until } from '../../../support/run.ts'

const composePort = await allocatePorts()
const image = 'trimaran:latest'
const data = '/data/kafka'

describe.skipIf(!hasDocker)('a container', { timeout: 60_000 }, () => {
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-bad-input-'))
  const containers: string[] = []
  beforeAll(() => new ComposeCluster(composePort).build(), buildTimeoutMs)
  afterEach(async () => {
    if (containers.length > 0) await docker('rm', '-f', '-v', ...containers.splice(0))
  })
  afterAll(() => rmSync(scratch, { recursive: true, force: true }))

  async function start(...args: readonly string[]): Promise<string> {
    const id = await docker('run', '-d', ...args, image)
    containers.push(id)
    return id
  }

  async function log(id: string): Promise<string> {
    const { stdout, stderr } = await run('docker', ['logs', id])
    return stdout + stderr
  }

  const whenServing = (id: string): Promise<boolean> =>
    until('the node serves', async () => (await log(id)).includes('Kafka Server started'))

  /** Starts a node that must fail to start, and returns its log. */
  async function rejection(...args: readonly string[]): Promise<string> {
    const id = await start(...args)
    expect(await docker('wait', id)).toBe('1')
    return (await log(id)).trim()
  }

  function directory(name: string, owner: number): string {
    const path = join(scratch, name)
    mkdirSync(path)
    chownSync(path, owner, owner)
    return path
  }

  test("with CMAK's variables is the console on port 9000, and not root", async () => {
    const variables = [
      'ZK_HOSTS=127.0.0.1:2184',
      'KAFKA_BROKERS=127.0.0.1:9092',
      'KAFKA_MANAGER_AUTH_ENABLED=true',
      'KAFKA_MANAGER_PASSWORD=admin',
    ]
    const id = await start(...variables.flatMap(each => ['-e', each]))
    await until('the console serves', async () => (await log(id)).includes('The console of'))
    const curl = (path: string, ...more: string[]) =>
      docker('exec', id, 'curl', '-s', ...more, `http://127.0.0.1:9000${path}`)
    expect(await curl('/api/health', '-f')).toBe('healthy')
    expect(await curl('/api/v1/session', '-u', 'admin:admin')).toContain('"isLoggedIn":true')
    expect(await log(id)).toMatch(/refers to this container/)
    expect(await log(id)).not.toContain('#code=')
    expect(await docker('exec', id, 'cat', '/proc/1/status')).toMatch(/^Uid:\s+1001/m)
    await docker('exec', id, '/opt/trimaran/health.sh')
  })

  test.each([
    ["root's", 0, 1001],
    ["somebody's", 1234, 1234],
  ])('on %s volume runs as its owner, and never as root', async (_whose, owner, runsAs) => {
    const volume = directory(`of-${owner}`, owner)
    const id = await start('-v', `${volume}:${data}`, '-e', `KAFKA_LOG_DIRS=${data}`)
    await whenServing(id)
    const status = await docker('exec', id, 'cat', '/proc/1/status')
    expect(status).toMatch(new RegExp(`^Uid:(\\s+${runsAs}){4}$`, 'm'))
    expect(statSync(join(volume, 'meta.properties')).uid).toBe(runsAs)
  })

  test('with `user:` and no write permission explains the fix in one line', async () => {
    const volume = directory('locked', 0)
    const where = ['-v', `${volume}:${data}`, '-e', `KAFKA_LOG_DIRS=${data}`]
    const said = await rejection('--user', '1000', ...where)
    expect(said).toMatch(/^error: user 1000 cannot write to \/data\/kafka.*omit `user:`.*$/)
  })

  test('reports that it cannot switch users, and needs no capabilities as that user', async () => {
    const bare = ['--cap-drop', 'ALL', '--read-only']
    expect(await rejection(...bare)).toMatch(/^error: .*add `user: "1001"`.*$/)
    await whenServing(await start(...bare, '--user', '1001'))
  })

  test('accepts an env file saved by Windows editors', async () => {
    const file = join(scratch, 'windows.env')
    const lines = ['KAFKA_NODE_ID="7"', 'KAFKA_NUM_PARTITIONS=\t4\t', "KAFKA_LOG_LEVEL='info'", '']
    writeFileSync(file, `\uFEFF${lines.join('\r\n')}`)
    const id = await start('--env-file', file)
    await whenServing(id)
    expect(await log(id)).toContain('[KafkaServer id=7] started')
  })

  test('reports a duplicate node id', async () => {
    const network = `trimaran-bad-input-${process.pid}`
    await docker('network', 'create', network)
    const voters = 'KAFKA_CONTROLLER_QUORUM_VOTERS=1@one:9093,2@two:9093'
    const node = (name: string): Promise<string> =>
      start('--network', network, '--network-alias', name, '-e', voters, '-e', 'KAFKA_NODE_ID=1')
    const ids = [await node('one'), await node('two')]
    const said = 'node id 1 is also used by another process'
    const areReported = async (): Promise<boolean> => {
      const logs = await Promise.all(ids.map(log))
      return logs.every(text => text.includes(said))
    }
    await expect.poll(areReported, { timeout: 30_000 }).toBe(true)
    await docker('rm', '-f', '-v', ...containers.splice(0))
    await docker('network', 'rm', network)
  })

  test('reports a port in use, and runs without the default health port', async () => {
    const first = await start()
    await whenServing(first)
    const beside = ['--network', `container:${first}`]
    expect(await rejection(...beside)).toMatch(/9092.*EADDRINUSE|EADDRINUSE.*9092/s)
    const listeners = 'KAFKA_LISTENERS=PLAINTEXT://:9095,CONTROLLER://:9096'
    const second = await start(...beside, '-e', listeners)
    await whenServing(second)
    await docker('exec', second, '/opt/trimaran/health.sh', '/healthz')
  })

  test.skipIf(!hasApacheKafka)("rejects Kafka's own data, and leaves it as it is", async () => {
    const volume = directory('of-kafka', 0)
    const settings = join(scratch, 'kafka.properties')
    const lines = [
      'process.roles=broker,controller',
      'node.id=1',
      'controller.quorum.bootstrap.servers=localhost:9093',
      'listeners=PLAINTEXT://:9092,CONTROLLER://:9093',
      'controller.listener.names=CONTROLLER',
      `log.dirs=${volume}`,
    ]
    writeFileSync(settings, lines.join('\n'))
    const cluster = ['--standalone', '-t', '4L6g3nShT-eMCtK--X86sw']
    await apache('kafka-storage', ['format', ...cluster, '-c', settings])
    const said = await rejection('-v', `${volume}:/bitnami/kafka/data`)
    expect(said).toMatch(/^error: \/bitnami\/kafka\/data holds data of Apache Kafka.*$/)
    expect(statSync(volume).uid).toBe(0)
  })
})
