import { ClusterError } from '@trimaran/common'
import { newTier } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const upTo = count => Array.from({ length: count }, (_, offset) => offset)

/** Acts as if an operator had deleted the leader's oldest segment files. */
const deleteFilesBelow = (tiered, offset) =>
  tiered.cluster.logs.get(1).missingPrefixes.dropManuallyDeleted(tiered.replica(1).log, offset)

async function isolateFollower(tiered) {
  tiered.cluster.unreachable.add(2)
  await tiered.change({ isr: [1] })
}

async function endOutage(tiered) {
  tiered.intercept = () => {}
  await tiered.run()
}

test('a retried upload leaves no gap for deleted files that another replica has', async () => {
  await using tiered = await tieredPartition({ replicas: [1, 2] })
  await tiered.fill(1)
  tiered.intercept = unavailable
  await tiered.fill(2)
  await isolateFollower(tiered)
  deleteFilesBelow(tiered, 10)
  await endOutage(tiered)
  expect(tiered.remote.endOffset).toBe(5)
  tiered.cluster.unreachable.clear()
  await tiered.change({ leader: 2, isr: [1, 2] })
  expect((await tiered.uploaded()).offsets).toEqual(upTo(15))
})

test('a leader that starts above the tiered end lets a follower fill the gap', async () => {
  await using tiered = await tieredPartition({ replicas: [1, 2] })
  await tiered.fill(1)
  tiered.intercept = unavailable
  await tiered.fill(2)
  tiered.replica(2).log.incrementLogStartOffset(10)
  const successors = new Set()
  tiered.cluster.controller.overrides.alterPartition = ({ partitions }) => {
    for (const { successor } of partitions) successors.add(successor)
    return { errorCode: 0, errorMessage: null, partitions: [] }
  }
  await tiered.change({ leader: 2 })
  await endOutage(tiered)
  expect(tiered.remote.endOffset).toBe(5)
  expect([...successors]).toEqual([1])
  await tiered.change({ leader: 1 })
  expect((await tiered.uploaded()).offsets).toEqual(upTo(15))
  expect(tiered.cluster.logs.get(2).missingPrefixes.all()).toEqual([])
})

test('DeleteRecords lets the first upload skip deleted files', async () => {
  await using tiered = await tieredPartition({ replicas: [1, 2] })
  await tiered.configure({ 'remote.log.copy.disable': 'true' })
  await tiered.fill(2)
  await isolateFollower(tiered)
  deleteFilesBelow(tiered, 5)
  await tiered.configure({ 'remote.log.copy.disable': 'false' })
  expect(tiered.remote).toBeUndefined()
  await tiered.deleteRecords(5)
  expect(tiered.remote).toMatchObject({ startOffset: 5, endOffset: 10 })
})

test('uploads continue after uploaded segment files were deleted on a running leader', async () => {
  await using tiered = await tieredPartition({
    replicas: [1, 2],
    configs: { 'local.retention.bytes': '-1' },
  })
  await tiered.fill(1)
  await tiered.append()
  await isolateFollower(tiered)
  const { log } = tiered.leader
  const missing = new ClusterError('DISK_FAILED', 'no such file', { cause: { code: 'ENOENT' } })
  log.fileState.segments.first.file.readAsync = () => Promise.reject(missing)
  log.fileState.tailCache.clear()
  tiered.cluster.logs.get(1).missingPrefixes.findManuallyDeleted = async () => 5
  const limits = { endOffset: 5, maxBytes: 1000, minOneBatch: true, reader: 'replica' }
  await expect(log.fetchAsync(0, limits)).rejects.toThrow('no such file')
  await tiered.run(3000)
  expect(log.logStartOffset).toBe(5)
  await tiered.roll()
  expect(tiered.leader.highWatermark).toBe(6)
  expect((await tiered.uploaded()).offsets).toEqual(upTo(6))
})

test('an election does not commit an open transaction that starts in a gap', async () => {
  await using tiered = await tieredPartition({ replicas: [1] })
  await tiered.fill(1)
  await tiered.beginTransaction(7)
  await tiered.roll()
  deleteFilesBelow(tiered, 6)
  await tiered.change({ leader: 1 })
  await tiered.change({ leader: 1 })
  expect([...tiered.leader.openTransactions()]).toHaveLength(1)
  await tiered.endTransaction(7, false)
  await tiered.run()
  expect(tiered.remote).toMatchObject({ endOffset: 6, abortedProducerIds: [7] })
})

/** Makes the disk return a wrong base offset for one batch of the leader's first segment. */
function corruptBaseOffset(tiered, offset, wrongOffset) {
  const { segments, tailCache } = tiered.leader.log.fileState
  const { file } = segments.first
  const bytes = Buffer.from(file.read(0, file.sizeBytes))
  bytes.writeBigInt64BE(BigInt(wrongOffset), offset * 170)
  file.readAsync = async (at, length) => bytes.subarray(at, at + length)
  tailCache.clear()
}

const wrongOffsets = [1, 2, 5].flatMap(chunkBatches =>
  [1, 2, 4].flatMap(offset => [-2, -1, 1, 2, 2 ** 20].map(error => [offset, error, chunkBatches])),
)

test.each(wrongOffsets)(
  'base offset %i is not uploaded if off by %i, with %i batches per chunk',
  async (offset, error, chunkBatches) => {
    const properties = { 'remote.log.chunk.bytes': String(170 * chunkBatches) }
    await using tiered = await tieredPartition({ replicas: [1], properties })
    tiered.intercept = unavailable
    await tiered.fill(1)
    corruptBaseOffset(tiered, offset, offset + error)
    await endOutage(tiered)
    expect(tiered.remote).toBeUndefined()
    expect(tiered.manager.incompleteReplicas()).toMatchObject([{ isCorrupt: true }])
  },
)

test('a batch whose wrong base offset is the start of the upload is not uploaded', async () => {
  const configs = { 'remote.storage.enable': 'false' }
  const properties = { 'remote.log.chunk.bytes': '170' }
  await using tiered = await tieredPartition({ replicas: [1], configs, properties })
  await tiered.fill(1)
  await tiered.deleteRecords(3)
  corruptBaseOffset(tiered, 1, 3)
  await tiered.configure({ 'remote.storage.enable': 'true' })
  expect(tiered.remote?.manifestKey ?? null).toBeNull()
  expect(tiered.manager.incompleteReplicas()).toMatchObject([{ isCorrupt: true }])
})

test('local retention waits for adoption, which may find that the objects are gone', async () => {
  await using tiered = await tieredPartition({ configs: { 'local.retention.bytes': '-1' } })
  await tiered.fill(1)
  tiered.intercept = unavailable
  const { controller } = tiered.cluster
  const inherited = [{ id: controller.image.tier.id, isTakenOver: false }]
  controller.commit([
    { kind: 'tier', tier: { ...newTier('recovered'), state: 'adopting', inherited } },
  ])
  await tiered.configure({ 'local.retention.bytes': '0' })
  expect(tiered.localStarts).toEqual([0, 0, 0])
  await endOutage(tiered)
  expect(tiered.localStarts).toEqual([5, 5, 5])
})
