/**
 * Apache's own programs, started by Kafka's scripts with the sample settings. MirrorMaker 2 is also
 * in faults/recipes.
 */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { fetchJars, javaEnvironment } from '../../support/apache-programs.ts'
import { hasJava } from '../../support/java.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, Running, runOk, until } from '../../support/run.ts'
import { TransactionProbe } from '../../support/transaction-probe.ts'

const firstPort = await allocatePorts()
const timeout = 900_000
const timeoutMs = 300_000
const pauseMs = 500
const ports = { connect: firstPort, agent: firstPort + 1, coordinator: firstPort + 2 }

let home: string
const inHome = (name: string): string => join(home, name)
const text = (name: string): string => readFileSync(inHome(name), 'utf8')
const options = () => ({ cwd: home, env: javaEnvironment(), timeoutMs: timeoutMs })
const type = (line: string) => runOk('bash', ['-c', line], options())

/** Starts a program that runs until it is stopped. */
function start(line: string): Running {
  const running = new Running('bash', ['-c', `exec ${line}`], options())
  onTestFinished(() => running.kill())
  return running
}

/** Puts this machine's addresses and folders into a sample. */
function edit(name: string, changes: Record<string, string | number>): void {
  let settings = text(`config/${name}`)
  for (const [old, value] of Object.entries(changes)) {
    expect(settings).toContain(old)
    settings = settings.replaceAll(old, String(value))
  }
  writeFileSync(inHome(`config/${name}`), settings)
}

const eventually = (what: string, check: () => unknown, ...programs: Running[]) =>
  until(
    what,
    async () => {
      for (const program of programs) program.assertAlive()
      return check()
    },
    timeoutMs,
    pauseMs,
  )

async function rest(port: number, path: string, body?: unknown) {
  const headers = { 'content-type': 'application/json' }
  const request = body === undefined ? {} : { method: 'PUT', headers, body: JSON.stringify(body) }
  const response = await fetch(`http://localhost:${port}${path}`, request).catch(() => null)
  return response?.ok === true ? response.json() : null
}

async function newCluster(nodes: number) {
  const cluster = await startCluster({ nodes })
  const probe = new TransactionProbe(cluster.bootstrapServers)
  onTestFinished(async () => {
    await probe.close()
    await cluster.stop()
  })
  return { cluster, probe, servers: cluster.bootstrapServers }
}

const numbers = (first: number, last: number): string[] =>
  Array.from({ length: last - first + 1 }, (_, at) => String(first + at))
const asLines = (values: string[]): string => `${values.join('\n')}\n`
const quickStart = { '#plugin.discovery': 'plugin.discovery' }

describe.skipIf(!hasJava())("Apache's own programs", { timeout }, () => {
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'trimaran on top '))
    await runOk(process.execPath, [cliMain, 'scripts', inHome('bin')])
    await fetchJars(home)
  }, timeout)
  afterAll(() => rmSync(home, { recursive: true, force: true, maxRetries: 5 }))

  test('a standalone worker follows a file into a topic and out again, and goes on after a restart', async () => {
    const { servers } = await newCluster(1)
    const addresses = { 'localhost:9092': servers, 8083: ports.connect }
    edit('connect-standalone.properties', { ...addresses, '/tmp/': `${home}/` })
    writeFileSync(inHome('test.sink.txt'), '')
    for (const lines of [numbers(1, 100), numbers(101, 200)]) {
      appendFileSync(inHome('test.txt'), asLines(lines))
      const worker = start(
        'bin/connect-standalone.sh config/connect-standalone.properties config/connect-file-source.properties config/connect-file-sink.properties',
      )
      const hasLast = () => text('test.sink.txt').endsWith(`${lines.at(-1)}\n`)
      await eventually('the lines have arrived', hasLast, worker)
      worker.child.kill('SIGTERM')
      expect((await worker.outcome()).stdout).toContain('Kafka Connect stopped')
      expect(text('test.sink.txt')).toBe(text('test.txt'))
    }
    expect(text('logs/connect.log')).toContain('Kafka Connect started')
  })

  test('a distributed worker runs as a daemon, and writes each line once while a node is killed', async () => {
    const { cluster, probe, servers } = await newCluster(3)
    edit('connect-distributed.properties', {
      ...quickStart,
      'localhost:9092': servers,
      8083: ports.connect,
      'factor=1': 'factor=3',
      'json.JsonConverter': 'storage.StringConverter',
      'group.id=': 'exactly.once.source.support=enabled\ngroup.id=',
    })
    const topic = await probe.newTopic('lines', 3)
    const { stderr } = await type(
      'bin/connect-distributed.sh -daemon config/connect-distributed.properties',
    )
    onTestFinished(() => void process.kill(Number(/process (\d+)/.exec(stderr)?.[1]), 'SIGKILL'))
    await eventually('the worker is healthy', () => rest(ports.connect, '/health'))
    writeFileSync(inHome('lines.txt'), asLines(numbers(1, 1000)))
    const source = { 'connector.class': 'FileStreamSource', file: 'lines.txt', topic }
    await eventually('the connector is accepted', () =>
      rest(ports.connect, '/connectors/lines/config', source),
    )
    const has = (count: number) => async () => (await probe.values(topic)).length >= count
    await eventually('the first lines are committed', has(1000))
    appendFileSync(inHome('lines.txt'), asLines(numbers(1001, 2000)))
    await cluster.kill(await probe.coordinatorId('connect-cluster-lines-0'))
    appendFileSync(inHome('lines.txt'), asLines(numbers(2001, 3000)))
    await eventually('all lines are committed', has(3000))
    expect(await probe.values(topic)).toEqual(numbers(1, 3000).toSorted())
    expect(text('logs/connectDistributed.out')).toContain('Kafka Connect started')
  })

  test('the tool for plugins lists the connectors of a jar', async () => {
    const line = 'bin/connect-plugin-path.sh list --plugin-location libs/connect-file-*.jar'
    expect((await type(line)).stdout).toContain('FileStreamSinkConnector')
  })

  test('MirrorMaker 2 copies a topic of A to B', async () => {
    const [a, b] = [await newCluster(1), await newCluster(1)]
    edit('connect-mirror-maker.properties', {
      'localhost:9092': a.servers,
      'localhost:9192': b.servers,
      'clusters=': 'A.plugin.discovery=service_load\nB.plugin.discovery=service_load\nclusters=',
    })
    const topic = await a.probe.newTopic('orders', 2)
    await a.probe.write(topic, numbers(1, 9))
    const mirror = start('bin/connect-mirror-maker.sh config/connect-mirror-maker.properties')
    const copy = `A.${topic}`
    const isCopied = async () =>
      b.cluster.topicNames().includes(copy) && (await b.probe.values(copy)).length >= 9
    await eventually('the records are copied', isCopied, mirror)
    expect(await b.probe.values(copy)).toEqual(numbers(1, 9))
  })

  test('Trogdor runs a round trip of records that its client has requested', async () => {
    const { probe, servers } = await newCluster(1)
    edit('trogdor.conf', { 8888: ports.agent, 8889: ports.coordinator })
    const agent = start('bin/trogdor.sh agent --agent.config config/trogdor.conf --node-name node0')
    const coordinator = start('bin/trogdor.sh coordinator -c config/trogdor.conf -n node0')
    const both = [agent, coordinator]
    await eventually('the agent responds', () => rest(ports.agent, '/agent/status'), ...both)
    const request = (path: string) => rest(ports.coordinator, `/coordinator/${path}`)
    await eventually('the coordinator responds', () => request('status'), ...both)
    const task = {
      class: 'org.apache.kafka.trogdor.workload.RoundTripWorkloadSpec',
      durationMs: timeoutMs,
      clientNode: 'node0',
      bootstrapServers: servers,
      targetMessagesPerSec: 1000,
      maxMessages: 500,
      activeTopics: { trip: { numPartitions: 2, replicationFactor: 1 } },
    }
    writeFileSync(inHome('task.json'), JSON.stringify(task))
    await type(
      `bin/trogdor.sh client createTask -t localhost:${ports.coordinator} -i trip -s task.json`,
    )
    const isDone = async () => (await request('tasks/trip'))?.state === 'DONE'
    await eventually('the task is done', isDone, ...both)
    const { error = '', status } = await request('tasks/trip')
    expect([error, status]).toEqual(['', { totalUniqueSent: 500, totalReceived: 500 }])
    expect(await probe.values('trip')).toHaveLength(500)
  })
})
