import { MetricsRegistry } from '@trimaran/common/metrics'
import { errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { serveHttp } from '../src/http/http-server.ts'
import { HungDiskDetector } from '../../storage/src/hung-disk-detector.ts'
import { BadDisks, recordCount, timeoutMs } from './support/bad-disks.ts'

const failoverMs = timeoutMs + 4_000

test.each([
  ['the active controller', true],
  ['another node', false],
])('%s loses leadership when its disk hangs, and rejoins later', async (_, isController) => {
  const nodes = await BadDisks.start()
  const victim = nodes.ids.find(id => nodes.node(id).controller.isActive === isController)
  await nodes.create('led', [victim, ...nodes.ids.filter(id => id !== victim)])
  await nodes.create('single', [victim])
  expect(await nodes.produce(victim, 'single')).toBe(0)
  nodes.hang(victim)
  void nodes.client(nodes.leader).produce('orders', 0, 'stuck', nodes.clock.wallMs())
  await nodes.until(() => nodes.partition('led').leader !== victim, failoverMs)
  await nodes.run(200)
  expect(await nodes.produce(nodes.partition('led').leader, 'led')).toBe(0)
  expect(nodes.status(victim).warnings.join()).toContain(`The disk of node ${victim} is hung`)
  expect((await nodes.fetch(victim, 0, 'led')).errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  expect((await nodes.fetch(victim, 0, 'single')).values).toHaveLength(1)
  nodes.resume(victim)
  await nodes.until(() => nodes.partition('led').isr.length === 3 && !nodes.node(victim).isDiskHung)
})

test('a node that cannot apply metadata sends its clients to other nodes', async () => {
  const nodes = await BadDisks.start()
  const victim = nodes.ids.find(id => !nodes.node(id).controller.isActive)
  const others = nodes.ids.filter(id => id !== victim)
  await nodes.create('led', [victim, ...others])
  nodes.hang(victim, ['metadata'])
  await nodes.create('first', others)
  await nodes.create('unseen', [victim, ...others])
  await nodes.run(failoverMs)
  expect(others).toContain(nodes.partition('unseen').leader)
  expect((await nodes.fetch(victim, 0, 'led')).errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  await expect(nodes.client(victim).metadata()).rejects.toThrow('metadata is stale')
  nodes.resume(victim)
  await nodes.until(() => nodes.partition('unseen').isr.length === 3)
  expect((await nodes.settle(nodes.client(victim).metadata())).brokers).toHaveLength(3)
})

test.each(['read', 'sync'])(
  'a hung %s moves leadership, and no rebalance returns it',
  async kind => {
    const nodes = await BadDisks.start(3, { 'leader.imbalance.check.interval.seconds': '1' })
    await nodes.until(() => nodes.leader === 1)
    await nodes.run(200)
    nodes.hang(1, [kind])
    void nodes.client(1).consume('orders', 0)
    void nodes.client(1).produce('orders', 0, 'rolls the segment', nodes.clock.wallMs())
    await nodes.until(() => nodes.leader !== 1, failoverMs)
    const { leaderEpoch } = nodes.partition()
    await nodes.run(5_000)
    expect(await nodes.consume()).toBe(recordCount)
    expect(nodes.partition().leaderEpoch).toBe(leaderEpoch)
  },
)

test('a leader without its oldest segments does not hand over to a hung disk', async () => {
  const nodes = await BadDisks.start()
  const victim = nodes.leader
  const [shortened, third] = nodes.ids.filter(id => id !== victim)
  await nodes.restart(shortened, () => nodes.remove(shortened, nodes.file(0)))
  await nodes.until(() => nodes.partition().isr.length === 3)
  // Below min.insync.replicas, the hung node rejoins the ISR.
  nodes.kill(third)
  await nodes.until(() => nodes.partition().isr.length === 2)
  nodes.hang(victim, ['read'])
  void nodes.client(victim).consume('orders', 0)
  const { leaderEpoch } = nodes.partition()
  await nodes.run(3 * failoverMs)
  expect(nodes.partition().leaderEpoch).toBe(leaderEpoch + 1)
  expect((await nodes.fetch(nodes.leader, 1)).values).toHaveLength(1)
  nodes.resume(victim)
  await nodes.until(() => nodes.leader === victim)
})

test('a leader whose reads hang keeps lagging followers in the ISR to replace it', async () => {
  const nodes = await BadDisks.start()
  const { leader } = nodes
  for (const id of nodes.ids) nodes.hang(id, [id === leader ? 'read' : 'write'])
  void nodes.client(leader).consume('orders', 0)
  void nodes.client(leader).produce('orders', 0, 'stuck', nodes.clock.wallMs())
  await nodes.run(2 * failoverMs)
  expect(nodes.partition().isr).toHaveLength(3)
  for (const id of nodes.ids) if (id !== leader) nodes.resume(id)
  await nodes.until(() => nodes.leader !== leader, failoverMs)
})

test.each([1, 3])('leadership stays when the disks of all %i nodes stall', async nodeCount => {
  const nodes = await BadDisks.start(nodeCount)
  const { leader, leaderEpoch } = nodes.partition()
  for (const id of nodes.ids) nodes.hang(id, ['write', 'sync'])
  void nodes.client(leader).produce('orders', 0, 'stuck', nodes.clock.wallMs())
  await nodes.run(2 * failoverMs)
  expect(nodes.ids.every(id => nodes.node(id).isDiskHung)).toBe(true)
  expect((await nodes.settle(nodes.client(leader).metadata())).brokers).toHaveLength(nodeCount)
  for (const id of nodes.ids) nodes.resume(id)
  await nodes.run(5_000)
  expect(await nodes.produce(leader)).toBe(0)
  expect(nodes.partition().leaderEpoch).toBe(leaderEpoch)
  expect(nodes.lines('disk has resumed')).toHaveLength(nodeCount)
})

test.each(['/healthz', '/livez'])('%s fails exactly while the disk is hung', async path => {
  const nodes = await BadDisks.start(1)
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => nodes.node(1))
  onTestFinished(() => server.close())
  const probe = async () => (await fetch(`http://127.0.0.1:${server.port}${path}`)).status
  nodes.hang(1)
  void nodes.client(1).consume('orders', 0)
  await nodes.run(timeoutMs / 2)
  expect(await probe()).toBe(200)
  await nodes.run(timeoutMs)
  expect(await probe()).toBe(503)
  nodes.resume(1)
  await nodes.run(1_000)
  expect(await probe()).toBe(200)
})

test('a slow disk with a long queue is not hung', async () => {
  const nodes = await BadDisks.start(1)
  nodes.ioDelayMs = timeoutMs / 3
  const startMs = nodes.clock.monotonicMs()
  expect(await nodes.produce(1)).toBe(0)
  expect(nodes.clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(2 * timeoutMs)
  expect(nodes.lines('disk is hung')).toEqual([])
})

function detectorWithPendingSync(isOutOfSpace = () => false) {
  let nowMs = 0
  let wake
  const clock = { monotonicMs: () => nowMs, wakeAt: (_, callback) => (wake = callback) }
  const ports = { clock, emit: () => 'event', metrics: new MetricsRegistry() }
  const detector = new HungDiskDetector({ ...ports, nodeId: 1, timeoutMs, isOutOfSpace })
  detector.begin('sync', 'file')
  const pass = (totalMs, stepMs = 500, eachStep = () => {}) => {
    for (const endMs = nowMs + totalMs; nowMs < endMs; eachStep()) {
      nowMs += stepMs
      wake()
    }
    return detector.stall?.isHung === true
  }
  return { detector, pass }
}

test('a pause of the process does not count as time spent on I/O', () => {
  const { pass } = detectorWithPendingSync()
  expect(pass(100 * timeoutMs, 100 * timeoutMs)).toBe(false)
  expect(pass(timeoutMs)).toBe(true)
})

test('waiting for free space is not a hang', () => {
  expect(detectorWithPendingSync(() => true).pass(10 * timeoutMs)).toBe(false)
})

test('one operation gets three timeouts while others complete', () => {
  const { detector, pass } = detectorWithPendingSync()
  const progress = () => detector.end(detector.begin('sync', 'other'))
  expect(pass(3 * timeoutMs, 500, progress)).toBe(false)
  expect(pass(500, 500, progress)).toBe(true)
})
