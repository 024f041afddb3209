/** Repeated faults, and faults on several replicas of one partition. */
import { runToCompletion } from '@trimaran/common'
import { evaluateRunningCluster } from '@trimaran/diagnostics/verdict'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { selectHealthEvents } from '../src/health/health-events.ts'
import { snapshotOfStatuses } from '../src/health/status-snapshot.ts'
import { BadDisks, recordCount } from './support/bad-disks.ts'

const faults = {
  corrupt: (nodes, id, offset) =>
    nodes.disk(id).corruptFile(nodes.file(offset), bytes => bytes.fill(7, 62, 64)),
  unreadable: (nodes, id, offset) => nodes.disk(id).failReads(nodes.file(offset), 'EIO'),
}
const kinds = Object.keys(faults)

const rebuilt = nodes => nodes.lines('rebuilding corrupt replica').map(line => line.nodeId)
const warnings = nodes => nodes.ids.flatMap(id => nodes.status(id).warnings).join()
const corrupted = nodes =>
  nodes.ids.filter(id => nodes.node(id).broker.replicas.incompleteReplicas().length > 0)
const untilRepaired = nodes =>
  nodes.until(
    () => corrupted(nodes).length === 0 && nodes.partition().isr.length === nodes.ids.length,
  )

async function elect(nodes, kind) {
  const request = { kind, partitions: [{ topic: 'orders', partition: 0 }] }
  return (await nodes.callController(1, 'electLeaders', request)).partitions[0].errorCode
}

async function reassign(nodes, replicas) {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }]
  const request = { timeoutMs: 5_000, topics }
  await nodes.settle(nodes.client(1).request(apis.alterPartitionReassignments, 0, request))
  await nodes.run(500)
  expect(nodes.partition().replicas).toEqual(replicas)
}

test('a leader that is corrupt again after its rebuild fails over, and is reported', async () => {
  const nodes = await BadDisks.start()
  await elect(nodes, 'preferred')
  await nodes.run(500)
  faults.corrupt(nodes, 1, 2)
  expect((await nodes.fetch(1, 2)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  await untilRepaired(nodes)
  await elect(nodes, 'preferred')
  await nodes.run(500)
  expect(nodes.leader).toBe(1)

  // The rebuilt log is cached, so a check of its files stands in for the scrubber.
  faults.corrupt(nodes, 1, 0)
  const { replicas } = nodes.node(1).broker
  const [{ topicId }] = replicas.partitions()
  await nodes.settle(replicas.checkCopy({ replicaId: 2, topicId, partition: 0, checkId: 1 }))
  await nodes.run(3_000)
  expect(nodes.leader).not.toBe(1)
  expect(rebuilt(nodes)).toEqual([1])
  expect(corrupted(nodes)).toEqual([1])
  expect(warnings(nodes)).toContain('rebuilt within the last hour')

  expect(await elect(nodes, 'preferred')).toBe(errorCodes.PREFERRED_LEADER_NOT_AVAILABLE)
  await nodes.run(500)
  expect(nodes.leader).not.toBe(1)
  expect(await nodes.consume()).toBe(recordCount)
})

test.each(kinds)('two replicas that are %s in different ranges keep their logs', async kind => {
  const nodes = await BadDisks.start(3, { 'min.insync.replicas': '1' })
  await reassign(nodes, [1, 2])
  faults[kind](nodes, 1, 1)
  faults[kind](nodes, 2, 3)
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.run(5_000)
  expect(rebuilt(nodes)).toEqual([])
  expect(warnings(nodes)).toContain('last good copy')
  expect(await elect(nodes, 'unclean')).toBe(errorCodes.ELECTION_NOT_NEEDED)

  // The warning advises another replica.
  await reassign(nodes, [1, 2, 3])
  await untilRepaired(nodes)
  expect(rebuilt(nodes).toSorted()).toEqual([1, 2])
  expect(await nodes.consume()).toBe(recordCount)
})

test('a damaged replica leads long enough for a retry, although another read fails', async () => {
  const nodes = await BadDisks.start(3, { 'min.insync.replicas': '1' })
  await reassign(nodes, [1, 2])
  const badOffsets = { 1: 3, 2: 1 }
  for (const id of [1, 2]) faults.corrupt(nodes, id, badOffsets[id])
  await nodes.consume()
  await nodes.run(10_000)
  const [first, second] = [nodes.leader, 3 - nodes.leader]
  for (const id of [first, second]) {
    expect((await nodes.fetch(id, badOffsets[id])).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
    await nodes.run(700)
  }
  expect((await nodes.fetch(second, badOffsets[first])).errorCode).toBe(errorCodes.NONE)
  await nodes.until(() => nodes.leader === first, 2_000)
})

test.each(kinds)(
  'the last good copy of a range is found, although its log is %s too',
  async kind => {
    const nodes = await BadDisks.start()
    faults[kind](nodes, 1, 3)
    faults[kind](nodes, 2, 3)
    faults[kind](nodes, 3, 1)
    expect(await nodes.consume()).toBe(recordCount)
    await untilRepaired(nodes)
    expect(rebuilt(nodes)).toHaveLength(3)
    expect(rebuilt(nodes)[0]).not.toBe(3)
    expect(await nodes.consume()).toBe(recordCount)
  },
)

test('a record that is corrupt everywhere is dropped only by an unclean election', async () => {
  const nodes = await BadDisks.start()
  for (const id of nodes.ids) faults.corrupt(nodes, id, 2)
  expect(await nodes.consume(8_000)).toBe(2)
  expect((await nodes.fetch(nodes.leader, 2)).errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  expect(nodes.partition().isr).toHaveLength(3)
  expect(rebuilt(nodes)).toEqual([])
  expect(warnings(nodes)).toContain('elect --type unclean')

  expect(await elect(nodes, 'unclean')).toBe(errorCodes.NONE)
  await untilRepaired(nodes)
  expect(await nodes.fetch(nodes.leader, 2)).toMatchObject({ errorCode: errorCodes.NONE })
  expect(await nodes.produce(nodes.leader)).toBe(errorCodes.NONE)
})

test.each(kinds)('a %s replica is not rebuilt while acks=all needs it', async kind => {
  const nodes = await BadDisks.start(2)
  faults[kind](nodes, nodes.leader, 2)
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.run(3_000)
  expect(rebuilt(nodes)).toEqual([])
  expect(await nodes.produce(nodes.leader)).toBe(errorCodes.NONE)
  expect(warnings(nodes)).toContain('lower min.insync.replicas')
})

test('a deferred rebuild checks the other copies again before it starts', async () => {
  const nodes = await BadDisks.start(2, { 'min.insync.replicas': '1' })
  const { leader } = nodes
  const [replica] = nodes.node(leader).broker.partitions()
  Object.defineProperty(replica.log, 'sizeBytes', { value: 2 ** 40, configurable: true })
  nodes.disk(leader).capacityBytes = 2 ** 39
  await nodes.run(11_000)
  faults.corrupt(nodes, leader, 2)
  expect(await nodes.consume()).toBe(recordCount)
  expect(warnings(nodes)).toContain('Free up space')
  faults.corrupt(nodes, nodes.leader, 4)
  delete replica.log.sizeBytes
  await nodes.run(5_000)
  expect(rebuilt(nodes)).toEqual([])
  expect(warnings(nodes)).toContain('last good copy')
})

test('a replica keeps its log while no other one can verify its copy', async () => {
  const nodes = await BadDisks.start()
  const others = nodes.ids
    .filter(id => id !== nodes.leader)
    .map(id => nodes.node(id).broker.replicas)
  for (const replicas of others) replicas.checkCopy = () => new Promise(() => {})
  faults.corrupt(nodes, nodes.leader, 2)
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.run(10_000)
  expect(rebuilt(nodes)).toEqual([])
  expect(warnings(nodes)).toContain('not yet verified their copies')
  delete others[0].checkCopy
  await untilRepaired(nodes)
  expect(rebuilt(nodes)).toHaveLength(1)
})

test('the only replica is healthy again once its corrupt records are deleted', async () => {
  const nodes = await BadDisks.start(1)
  faults.corrupt(nodes, 1, 2)
  expect(await nodes.consume(1_000)).toBe(2)
  await nodes.run(40_000)
  expect(corrupted(nodes)).toEqual([1])
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 3 }] }]
  await nodes.settle(nodes.client(1).request(apis.deleteRecords, 2, { topics, timeoutMs: 1_000 }))
  await nodes.run(5_000)
  expect(corrupted(nodes)).toEqual([])
  expect(nodes.status(1).warnings).toEqual([])
})

test('an unclean election keeps the records that a less corrupt replica has', async () => {
  const nodes = await BadDisks.start()
  for (const id of nodes.ids) faults.corrupt(nodes, id, 2)
  faults.corrupt(nodes, 1, 4)
  expect(await nodes.consume(8_000)).toBe(2)
  await elect(nodes, 'preferred')
  await nodes.run(8_000)
  expect(await elect(nodes, 'unclean')).toBe(errorCodes.NONE)
  await untilRepaired(nodes)
  expect(nodes.lines('log salvaged, corrupt records were dropped')).toMatchObject([
    { lostOffsets: '2 to 2' },
  ])
})

test('an unclean election keeps the records that only another corrupt replica has', async () => {
  const nodes = await BadDisks.start(2, { 'min.insync.replicas': '1' })
  const badOffsets = { 1: [1, 2], 2: [2, 3] }
  for (const id of nodes.ids) for (const offset of badOffsets[id]) faults.corrupt(nodes, id, offset)
  expect(await nodes.consume(8_000)).toBe(2)
  expect(await elect(nodes, 'unclean')).toBe(errorCodes.NONE)
  const [other, droppedOffset] = nodes.leader === 1 ? [2, 1] : [1, 3]
  const disk = nodes.disk(other)
  const intact = disk.offEventLoop(() => disk.readFile(nodes.file(droppedOffset)))
  await untilRepaired(nodes)
  expect(nodes.status(other).strays).toMatchObject([{ reason: 'damaged', expires: false }])
  const quarantined = disk.offEventLoop(() => {
    const stray = disk.list('logs').find(name => name.endsWith('-stray'))
    return disk.readFile(nodes.file(droppedOffset).replace('orders-0', stray))
  })
  expect(intact.length).toBeGreaterThan(0)
  expect(quarantined).toEqual(intact)
})

test('the verdict points to a quarantined log that may have the last intact copy', async () => {
  const nodes = await BadDisks.start(2)
  faults.corrupt(nodes, 1, 3)
  await nodes.restart(2, () => nodes.remove(2, nodes.file(1)))
  await nodes.run(8_000)
  expect(nodes.status(2).strays).toMatchObject([{ reason: 'damaged', expires: false }])
  const observed = nodes.ids.map(id => ({ id, status: nodes.status(id), hasJournal: true }))
  const verdict = evaluateRunningCluster(
    snapshotOfStatuses(observed, nodes.clock.wallMs()),
    nodes.ids.flatMap(id =>
      runToCompletion(selectHealthEvents(runToCompletion(nodes.node(id).journal.eventsInSteps()))),
    ),
  )
  expect(verdict.conditions.find(({ rule }) => rule === 'corrupt').severity).toBe('bad')
  const advice = verdict.remedies.map(({ text }) => text).join()
  expect(advice).toContain('Do not delete the stray directories on node 2')
  expect(advice).not.toContain('rejoins the ISR automatically')
})

test('a replica whose repair is deferred is still reported after a restart', async () => {
  const nodes = await BadDisks.start(2, { 'log.scrub.enable': 'false' })
  const { leader } = nodes
  faults.corrupt(nodes, leader, 2)
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.restart(leader, () => {})
  await nodes.run(2_000)
  expect(corrupted(nodes)).toEqual([leader])
})

test('new corruption causes a failover, although none could help before', async () => {
  const nodes = await BadDisks.start(2)
  for (const id of nodes.ids) faults.corrupt(nodes, id, 1)
  expect(await nodes.consume(5_000)).toBe(1)
  await nodes.run(35_000)
  faults.corrupt(nodes, nodes.leader, 3)
  expect((await nodes.fetch(nodes.leader, 3)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  await nodes.run(1_000)
  expect((await nodes.fetch(nodes.leader, 3)).values).toHaveLength(1)
})
