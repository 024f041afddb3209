import { execFileSync } from 'node:child_process'
import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { allowInternalErrors } from '@trimaran/test-support/internal-errors'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { errorCodes } from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import type { NodeStatus } from '@trimaran/server'
import { readJournal } from '../src/journal/read-files.ts'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import {
  anyPorts,
  killNodes,
  NodeProcess,
  portOf,
} from '@trimaran/test-support/server/node-process'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()
afterEach(killNodes)

test('a node runs from a file, reports its health, locks its data against a second node, and shuts down gracefully', async () => {
  const directory = join(scratch, 'one')
  const file = join(scratch, 'server.properties')
  writeFileSync(
    file,
    `node.id=7\nlisteners=${anyPorts.listeners}\nlog.dirs=${directory}\nhttp.listener=127.0.0.1:0\n`,
  )
  const node = new NodeProcess({ file }, { KAFKA_CREATE_TOPICS: 'greetings:2:1:compact,words:1:1' })
  await node.logged('initial topic created')
  const client = new KafkaClient(portOf(await node.logged('node started')))
  expect((await client.produce('greetings', 0, 'hello')).errorCode).not.toBe(
    errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  )
  // The second topic comes a moment after the first.
  while ((await client.produce('words', 0, 'hello')).errorCode !== errorCodes.NONE);
  const http = `http://127.0.0.1:${String((await node.logged('http served'))['port'])}`
  const health = await fetch(`${http}/healthz`)
  expect([health.status, await health.text()]).toEqual([200, 'ok\n'])
  const status = (await (await fetch(`${http}/status`)).json()) as NodeStatus
  expect(status).toMatchObject({
    nodeId: 7,
    controllerId: 7,
    broker: { state: 'RUNNING', fenced: false },
  })
  expect(
    status.partitions.map(({ topic, partition, leader }) => [topic, partition, leader]),
  ).toEqual([
    ['greetings', 0, 7],
    ['greetings', 1, 7],
    ['words', 0, 7],
  ])
  const metrics = await (await fetch(`${http}/metrics`)).text()
  expect(metrics).toContain('kafka_controller_kafkacontroller_activecontrollercount 1')
  expect(metrics).toContain('process_resident_memory_bytes')
  const families = readPrometheusText(metrics)
  const last = (name: string): number => families.get(name)?.samples.at(-1)?.value ?? Number.NaN
  expect(last('nodejs_eventloop_delay_seconds')).toBeGreaterThan(0)
  expect(last('kafka_server_socket_server_metrics_connection_count')).toBe(1)
  expect(last('kafka_log_logappendstats_batchbytes')).toBe(1)
  expect((await fetch(`${http}/nothing`)).status).toBe(404)
  expect((await fetch(http, { method: 'POST' })).status).toBe(405)
  // This process has `--input-type`, with which the console's thread would not start.
  expect((await fetch(`${http}/api/v1/session`)).status).toBe(200)

  const second = new NodeProcess({ ...anyPorts, 'node.id': '7', 'log.dirs': directory })
  expect(await second.exited).toBe(1)
  expect(JSON.stringify(second.lines)).toContain('in use by another process')

  node.child.kill('SIGTERM')
  expect(await node.exited).toBe(0)
  client.close()
  expect(existsSync(join(directory, '.kafka_cleanshutdown'))).toBe(true)
  // This need not be the last line: one that was being written may follow what is flushed at the
  // end.
  expect(node.lines.slice(-3).map(({ msg }) => msg)).toContain('node stopped')
})

test('an invalid configuration exits the process with a message, before anything is modified', async () => {
  const directory = join(scratch, 'untouched')
  const node = new NodeProcess({ 'log.dirs': directory, 'num.partitions': 'many' })
  expect(await node.exited).toBe(1)
  expect(node.stderr).toContain('num.partitions')
  expect(existsSync(directory)).toBe(false)
})

test('a node that is signalled during startup shuts down gracefully', async () => {
  const directory = join(scratch, 'brief')
  const node = new NodeProcess({ ...anyPorts, 'log.dirs': directory, 'unknown.key': 'x' })
  await node.logged('unknown configuration key ignored')
  expect(node.lines.map(({ msg }) => msg)).not.toContain('node started')
  node.child.kill('SIGTERM')
  expect(await node.exited).toBe(0)
  expect(existsSync(join(directory, '.kafka_cleanshutdown'))).toBe(true)
})

test('a fatal error is the last event in the journal', async () => {
  allowInternalErrors(/out of luck/)
  const directory = join(scratch, 'dying')
  const prelude = "process.on('SIGUSR2', () => { throw new RangeError('out of luck') })"
  const node = new NodeProcess({ ...anyPorts, 'log.dirs': directory }, {}, prelude)
  await node.logged('node started')
  node.child.kill('SIGUSR2')
  expect(await node.exited).toBe(1)
  const events = (await readJournal(directory)).filter(({ kind }) =>
    /^node\.(started|died)/.test(kind),
  )
  expect(events.map(({ facts }) => facts.error)).toEqual([undefined, 'out of luck'])
  expect([events[1].facts.internalError, node.lines.at(-1).internalError]).toEqual([true, true])
})

test('a port conflict exits the process with a code and a reason', async () => {
  const first = new NodeProcess({ ...anyPorts, 'log.dirs': join(scratch, 'first') })
  const port = portOf(await first.logged('node started'))
  const second = new NodeProcess({
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`,
    'log.dirs': join(scratch, 'second'),
  })
  expect(await second.exited).toBe(1)
  expect(JSON.stringify(second.lines)).toContain('EADDRINUSE')
})

test('a controller-only node and a broker-only node form a cluster', async () => {
  const port = await allocatePorts()
  const voters = `100@127.0.0.1:${port}`
  const common = { 'controller.quorum.voters': voters, 'offsets.topic.replication.factor': '1' }
  const controller = new NodeProcess({
    ...common,
    'node.id': '100',
    'process.roles': 'controller',
    listeners: `CONTROLLER://127.0.0.1:${port}`,
    'log.dirs': join(scratch, 'controller'),
  })
  const broker = new NodeProcess(
    {
      ...common,
      'node.id': '1',
      'process.roles': 'broker',
      listeners: 'PLAINTEXT://127.0.0.1:0',
      'node.listener': '127.0.0.1:0',
      'log.dirs': join(scratch, 'broker'),
    },
    { KAFKA_CREATE_TOPICS: 'orders:1:1' },
  )
  const client = new KafkaClient(portOf(await broker.logged('node started')))
  await broker.logged('partition leader')
  expect((await client.produce('orders', 0, 'one')).errorCode).toBe(errorCodes.NONE)
  expect((await client.consume('orders', 0)).values).toEqual(['one'])
  client.close()
  broker.child.kill('SIGTERM')
  expect(await broker.exited).toBe(0)
  controller.child.kill('SIGTERM')
  expect(await controller.exited).toBe(0)
})

const broker = (id: number): Record<string, string> => ({
  ...anyPorts,
  'node.id': String(id),
  'log.dirs': join(scratch, `joining-${id}`),
})

test('a node needs the cluster ID to join, and then becomes a broker', async () => {
  const first = new NodeProcess({ ...broker(1), 'cluster.id': 'of-the-first' })
  const started = await first.logged('node started')
  const servers = `127.0.0.1:${String(started['nodePort'])}`
  const joining = { 'controller.quorum.bootstrap.servers': servers, 'process.roles': 'broker' }
  const stranger = new NodeProcess({ ...broker(2), ...joining })
  expect(await stranger.exited).toBe(1)
  const output = JSON.stringify(stranger.lines) + stranger.stderr
  expect(output).toContain('cluster.id is missing')
  expect(existsSync(join(scratch, 'joining-2', 'meta.properties'))).toBe(false)
  const other = { ...broker(3), ...joining, 'cluster.id': 'another' }
  const rejected = await new NodeProcess(other).logged('link refused')
  expect(String(rejected['reason'])).toContain('of-the-first')
  const member = new NodeProcess({ ...broker(4), ...joining, 'cluster.id': 'of-the-first' })
  const port = portOf(await member.logged('node started'))
  const client = new KafkaClient(port)
  await expect
    .poll(async () => (await client.metadata()).brokers.map(each => each.nodeId).toSorted(), {
      timeout: 10_000,
    })
    .toEqual([1, 4])
  client.close()
})

test.each([
  [{}, true],
  [{ KAFKA_V8_TUNING: 'false' }, false],
])('with the environment %j a node changes flags of V8: %s', async (environment, isChanged) => {
  // The tag is derived from V8's flags.
  const prelude = `
    const { cachedDataVersionTag: tag } = await import('node:v8')
    const before = tag()
    process.on('SIGUSR2', () => console.log(JSON.stringify({ msg: 'flags', isChanged: tag() !== before })))`
  const node = new NodeProcess(
    { ...anyPorts, 'log.dirs': join(scratch, `v8-${isChanged}`) },
    environment,
    prelude,
  )
  await node.logged('node started')
  node.child.kill('SIGUSR2')
  expect(await node.logged('flags')).toMatchObject({ isChanged })
})

test('a node keeps its cluster ID when the voter list that it was derived from grows', async () => {
  const start = async (voters: string) => {
    const settings = {
      ...anyPorts,
      'log.dirs': join(scratch, 'grown'),
      'controller.quorum.voters': voters,
    }
    const node = new NodeProcess(settings)
    const started = await Promise.race([node.logged('node started'), node.exited])
    node.child.kill('SIGKILL')
    await node.exited
    return started?.['clusterId']
  }
  const port = await allocatePorts()
  const voters = [1, 2, 3].map(id => `${id}@127.0.0.1:${port + id}`)
  const clusterId = await start(voters[0])
  expect(clusterId).toHaveLength(22)
  expect(await start(voters.join())).toBe(clusterId)
})

test.skipIf(process.platform === 'win32')('a node keeps reporting its hung directory', async () => {
  const directory = join(scratch, 'hung')
  mkdirSync(directory)
  // Opening a FIFO blocks until it has a writer.
  execFileSync('mkfifo', [join(directory, 'meta.properties')])
  const node = new NodeProcess({
    ...anyPorts,
    'log.dirs': directory,
    'replica.lag.time.max.ms': '600',
  })
  expect(await node.logged('opening directories')).toMatchObject({ logDirs: [directory] })
  const reports = () => node.lines.filter(({ msg }) => msg === 'startup is waiting for a directory')
  await expect.poll(() => reports().length, { timeout: 20_000 }).toBeGreaterThan(1)
  expect(reports().map(({ path }) => path)).toContain(directory)
  node.child.kill('SIGTERM')
  await node.exited
})

test('a node reports a hang during log recovery', { tags: 'needs-posix' }, async () => {
  const directory = join(scratch, 'hung-recovery')
  const settings = { ...anyPorts, 'log.dirs': directory, 'replica.lag.time.max.ms': '600' }
  const killed = new NodeProcess(settings)
  await killed.logged('node is ready')
  killed.child.kill('SIGKILL')
  await killed.exited
  const checkpoint = join(directory, 'recovery-point-offset-checkpoint')
  rmSync(checkpoint, { force: true })
  execFileSync('mkfifo', [checkpoint])
  const node = new NodeProcess(settings)
  const warning = `startup is waiting for a directory: ${directory}`
  await expect.poll(() => node.stderr, { timeout: 20_000 }).toContain(warning)
  const writer = openSync(checkpoint, 'w')
  rmSync(checkpoint)
  writeFileSync(writer, '0\n0\n')
  closeSync(writer)
  await node.logged('node is ready')
})

test('a node measures why its event loop stalled', async () => {
  const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2100)'
  // Detection begins with the first event loop sample, which an idle node takes once a second.
  const prelude = `process.on('SIGUSR2', () => setTimeout(() => ${block}, 1100))`
  const node = new NodeProcess({ ...anyPorts, 'log.dirs': join(scratch, 'stalling') }, {}, prelude)
  await node.logged('node is ready')
  node.child.kill('SIGUSR2')
  await expect
    .poll(() => node.lines.findLast(line => line.durationMs >= 1000), { timeout: 20_000 })
    .toMatchObject({ msg: 'event loop stalled', reason: 'notRunning' })
})

test('a node names the stall that starting a CPU profile causes', async () => {
  const node = new NodeProcess({
    ...anyPorts,
    'http.listener': '127.0.0.1:0',
    'log.dirs': join(scratch, 'profiled'),
  })
  const { port } = await node.logged('http served')
  await node.logged('node is ready')
  // Detection begins with the first event loop sample, so the first profile may precede it.
  const stalledJobs = async () => {
    await (await fetch(`http://127.0.0.1:${port}/profile?seconds=1`)).arrayBuffer()
    return node.lines.filter(({ msg }) => msg === 'event loop stalled').map(({ job }) => job)
  }
  await expect.poll(stalledJobs, { timeout: 20_000 }).toContain('CPU profiler')
})
