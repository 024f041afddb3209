import { ClusterError } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { BadDisks, recordCount } from './support/bad-disks.ts'

const { KAFKA_STORAGE_ERROR } = errorCodes
const repaired = nodes => nodes.lines('rebuilding corrupt replica').map(line => line.nodeId)

const corruptActiveSegment = (nodes, id) =>
  nodes.disk(id).corruptFile(nodes.file(recordCount), bytes => bytes.fill(7, 62, 64))

async function expectRepair(nodes, id) {
  await nodes.until(() => repaired(nodes).includes(id) && nodes.partition().isr.length === 3)
  expect(nodes.node(id).broker.replicas.incompleteReplicas()).toEqual([])
  expect(nodes.leader).not.toBe(id)
}

test.each(['EIO', 'ENOENT'])('a leader that gets %s fails over and is repaired', async code => {
  const nodes = await BadDisks.start()
  const { leader } = nodes
  if (code === 'EIO') nodes.disk(leader).failReads(nodes.file(2), code)
  else nodes.remove(leader, nodes.file(2))
  expect(await nodes.consume()).toBe(recordCount)
  await expectRepair(nodes, leader)
  expect(nodes.lines('storage error')).toMatchObject([{ nodeId: leader, code }])
  expect(nodes.node(leader).broker.metrics.replication.storageErrors.value).toBeGreaterThan(5)
})

test('one failed ListOffsets request is enough for a repair', async () => {
  const nodes = await BadDisks.start()
  const { leader } = nodes
  nodes.disk(leader).failReads(nodes.file(0), 'EIO')
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: 1 }]
  const body = { replicaId: -1, isolationLevel: 0, topics: [{ name: 'orders', partitions }] }
  const { topics } = await nodes.settle(nodes.client(leader).request(apis.listOffsets, 7, body))
  expect(topics[0].partitions[0].errorCode).toBe(KAFKA_STORAGE_ERROR)
  await expectRepair(nodes, leader)
})

test('a read error during compaction repairs the follower and does not stop it', async () => {
  const nodes = await BadDisks.start()
  const follower = nodes.ids.find(id => id !== nodes.leader)
  nodes.disk(follower).failReads(nodes.file(2), 'EIO')
  const [{ log }] = nodes.node(follower).broker.partitions()
  log.config = { ...log.config, cleanupCompact: true }
  await expectRepair(nodes, follower)
  expect(nodes.lines('log directory failed')).toEqual([])
})

test.each([
  ['EMFILE', 15_000],
  ['EIO', 1_000],
])('%s for %i ms is reported, and causes no failover', async (code, forMs) => {
  const nodes = await BadDisks.start()
  const before = nodes.partition()
  nodes.disk(nodes.leader).failReads(nodes.file(2), code)
  expect(await nodes.consume(forMs)).toBe(2)
  nodes.disk(nodes.leader).endReadErrors()
  await nodes.run(5_000)
  expect(await nodes.consume()).toBe(recordCount)
  expect(nodes.partition()).toEqual(before)
  expect(nodes.lines('storage error')).toMatchObject([{ code }])
})

test('the only replica serves what it can, and recovers with its disk', async () => {
  const nodes = await BadDisks.start(1)
  nodes.disk(1).failReads(nodes.file(2), 'EIO')
  expect(await nodes.consume(5_000)).toBe(2)
  expect((await nodes.fetch(1, 3)).values).toHaveLength(1)
  expect(await nodes.produce(1)).toBe(0)
  expect(nodes.node(1).broker.replicas.incompleteReplicas()).toMatchObject([{ isUnreadable: true }])
  expect(nodes.status(1).warnings.join()).toContain('Node 1 cannot read records')
  nodes.disk(1).endReadErrors()
  await nodes.until(() => nodes.lines('replica is readable again').length === 1)
  expect(nodes.node(1).broker.replicas.incompleteReplicas()).toEqual([])
  expect(await nodes.consume()).toBe(recordCount)
})

test('deleting the unreadable records ends the error', async () => {
  const nodes = await BadDisks.start(1, { 'log.retention.check.interval.ms': '1000' })
  nodes.remove(1, nodes.file(2))
  expect(await nodes.consume(3_000)).toBe(2)
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 3 }] }]
  await nodes.settle(nodes.client(1).request(apis.deleteRecords, 2, { topics, timeoutMs: 1_000 }))
  await nodes.until(() => nodes.lines('replica is readable again').length === 1)
  expect(nodes.status(1).warnings).toEqual([])
})

test('a group coordinator that cannot load its partition fails over', async () => {
  const nodes = await BadDisks.start()
  const topic = '__consumer_offsets'
  await nodes.create(topic, [1, 2, 3])
  const partitions = [{ partitionIndex: 0, committedOffset: 4, committedMetadata: '' }]
  const member = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '' }
  const commit = { ...member, topics: [{ name: 'orders', partitions }] }
  await nodes.settle(nodes.client(1).request(apis.offsetCommit, 5, commit))
  nodes.disk(2).failReads(nodes.file(0).replace('orders', topic), 'EIO')
  nodes.kill(1)
  await nodes.until(() => nodes.partition(topic).leader === 3)
  await nodes.run(2_000)
  const fetch = nodes.client(3).request(apis.offsetFetch, 5, { groupId: 'g', topics: null })
  expect((await nodes.settle(fetch)).topics).toMatchObject([
    { partitions: [{ committedOffset: 4 }] },
  ])
})

test('replicas with different bad sectors repair each other', async () => {
  const nodes = await BadDisks.start()
  const inOrder = [nodes.leader, ...nodes.ids.filter(id => id !== nodes.leader)]
  for (const [at, id] of inOrder.entries()) nodes.disk(id).failReads(nodes.file(at + 1), 'EIO')
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.until(() => repaired(nodes).length === 3 && nodes.partition().isr.length === 3)
  expect(await nodes.consume()).toBe(recordCount)
})

test('a record that no replica can read leaves the rest of the partition available', async () => {
  const nodes = await BadDisks.start()
  const { leaderEpoch } = nodes.partition()
  for (const id of nodes.ids) nodes.disk(id).failReads(nodes.file(2), 'EIO')
  expect(await nodes.consume(50_000)).toBe(2)
  expect(repaired(nodes)).toEqual([])
  expect(nodes.partition().leaderEpoch - leaderEpoch).toBeLessThan(13)
  expect(await nodes.produce(nodes.leader)).toBe(0)
  expect((await nodes.fetch(nodes.leader, 3)).values).toHaveLength(1)
})

test('a fault that is corrected on all replicas at once quarantines none of them', async () => {
  const nodes = await BadDisks.start()
  for (const id of nodes.ids) nodes.disk(id).failReads(nodes.file(2), 'EACCES')
  await nodes.consume(25_000)
  const unreadable = () =>
    nodes.ids.filter(id => nodes.node(id).broker.replicas.damagedReplicas()[0])
  expect(unreadable()).toEqual(nodes.ids)
  // One follower recovers while the others' last probes still show the error.
  const first = nodes.ids.find(id => id !== nodes.leader)
  nodes.disk(first).endReadErrors()
  await nodes.until(() => unreadable().length === 2)
  for (const id of nodes.ids) nodes.disk(id).endReadErrors()
  await nodes.until(() => unreadable().length === 0)
  await nodes.run(30_000)
  expect(repaired(nodes)).toEqual([])
  expect(await nodes.consume()).toBe(recordCount)
})

/** Like a wrong owner, this also fails the synchronous calls of a startup. */
function denySegment(nodes, id) {
  nodes.disk(id).fault = (_, path) => {
    if (path !== nodes.file(recordCount - 1)) return null
    throw new ClusterError('DISK_FAILED', `open ${path}: EACCES`, { cause: { code: 'EACCES' } })
  }
}

test('the only replica comes online once a file that was unreadable at startup is readable', async () => {
  const nodes = await BadDisks.start(1)
  await nodes.restart(1, () => denySegment(nodes, 1))
  await nodes.run(20_000)
  expect(nodes.leader).toBe(-1)
  expect(nodes.lines('log cannot be read')).toHaveLength(1)
  nodes.disk(1).fault = () => null
  await nodes.until(() => nodes.leader === 1, 10_000)
  expect(await nodes.consume()).toBe(recordCount)
  expect(await nodes.produce(1)).toBe(0)
  expect(nodes.node(1).broker.replicas.incompleteReplicas()).toEqual([])
  expect(nodes.lines('replica is readable again')).toHaveLength(1)
})

test('replicas that were all unreadable at startup are reopened instead of rebuilt', async () => {
  const nodes = await BadDisks.start()
  nodes.kill(...nodes.ids)
  for (const id of nodes.ids) {
    nodes.disk(id).crash('process')
    denySegment(nodes, id)
  }
  await nodes.startAll()
  await nodes.run(7_000)
  expect(nodes.lines('log cannot be read')).toHaveLength(3)
  for (const id of nodes.ids) nodes.disk(id).fault = () => null
  await nodes.until(() => nodes.leader > 0 && nodes.partition().isr.length === 3)
  expect(repaired(nodes)).toEqual([])
  expect(await nodes.consume()).toBe(recordCount)
})

test('a replica that is still unreadable after startup is rebuilt from the leader', async () => {
  const nodes = await BadDisks.start()
  const follower = nodes.ids.find(id => id !== nodes.leader)
  await nodes.restart(follower, () => denySegment(nodes, follower))
  await nodes.until(() => repaired(nodes).length > 0, 1_000)
  expect(repaired(nodes)).toEqual([follower])
  nodes.disk(follower).fault = () => null
  await expectRepair(nodes, follower)
})

test.each([
  ['corrupt', 'replica damaged', 'CORRUPT', corruptActiveSegment],
  ['unreadable', 'replica is unreadable', 'EACCES', denySegment],
])('a log that is %s at startup is reported before its rebuild', async (_, phrase, code, fault) => {
  const nodes = await BadDisks.start()
  const follower = nodes.ids.find(id => id !== nodes.leader)
  // Committed batches follow the corrupt one, so recovery cannot take it for a torn write.
  for (let at = 0; at < 3; at++) expect(await nodes.produce(nodes.leader)).toBe(0)
  await nodes.run(11_000)
  nodes.kill(follower)
  nodes.disk(follower).crash('process')
  fault(nodes, follower)
  await nodes.startAll([follower])
  await nodes.until(() => repaired(nodes).length > 0, 1_000)
  const phrases = [phrase, 'rebuilding corrupt replica']
  expect(nodes.logged.filter(line => phrases.includes(line.phrase))).toMatchObject([
    { phrase, level: 'warn', nodeId: follower, topic: 'orders', code },
    { phrase: phrases[1], nodeId: follower },
  ])
})

test('while another replica is down, the leader fails over and keeps its log', async () => {
  const nodes = await BadDisks.start()
  nodes.kill(nodes.ids.find(id => id !== nodes.leader))
  await nodes.until(() => nodes.partition().isr.length === 2)
  nodes.disk(nodes.leader).failReads(nodes.file(2), 'EIO')
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.until(() => nodes.partition().isr.length === 2)
  expect(repaired(nodes)).toEqual([])
})

test.each(['timeindex', 'snapshot'])('a missing or unreadable %s is rebuilt', async kind => {
  const nodes = await BadDisks.start(1)
  nodes.remove(1, nodes.file(2, kind))
  nodes.disk(1).failReads(nodes.file(3, kind), 'EIO')
  expect(await nodes.consume()).toBe(recordCount)
  await nodes.run(3_000)
  expect(nodes.node(1).broker.replicas.incompleteReplicas()).toEqual([])
  expect(nodes.fatal).toEqual([])
})

test('retention passes a segment whose files were deleted', async () => {
  const nodes = await BadDisks.start(1, {
    'log.retention.ms': '20000',
    'log.retention.check.interval.ms': '25000',
    'log.segment.delete.delay.ms': '100',
  })
  for (const kind of ['log', 'index', 'timeindex', 'snapshot']) nodes.remove(1, nodes.file(2, kind))
  const [replica] = nodes.node(1).broker.partitions()
  await nodes.until(() => replica.logStartOffset === recordCount)
  await nodes.run(1_000)
  expect(await nodes.produce(1)).toBe(0)
  expect(nodes.lines('storage error').map(line => line.reason)).toContain('missingFile')
})
