/**
 * A restore rewinds all groups to a time whose high watermarks it includes. If the bucket does not
 * know where an empty log ends, that is a time before the partition's first record.
 */
import { planRestore } from '@trimaran/tiering/restore/plan'
import { expect, test } from 'vitest'
import { tieredPartition } from '@trimaran/test-support/replication/tiered-partition'

const properties = { 'remote.log.recovery.point.ms': '2000' }

async function untieredPartition() {
  const configs = { 'remote.storage.enable': 'false' }
  const tiered = await tieredPartition({ replicas: [1, 2], configs, properties })
  await tiered.fill(2)
  return tiered
}

async function restoredPartition(tiered) {
  await tiered.run()
  const { topics } = await planRestore(tiered.bucket)
  return topics.find(({ name }) => name === 'orders').partitions[0]
}

test('a log whose records expired before it was tiered is restored at its end offset', async () => {
  await using tiered = await untieredPartition()
  for (const id of [1, 2]) tiered.replica(id).log.incrementLogStartOffset(10)
  await tiered.configure({ 'remote.storage.enable': 'true' })
  expect(await restoredPartition(tiered)).toMatchObject({ startOffset: 10, stableOffset: 10 })
  await tiered.fill(1)
  expect((await tiered.uploaded()).offsets).toEqual([10, 11, 12, 13, 14])
})

test('an empty leader does not delete the records that only another replica has', async () => {
  await using tiered = await untieredPartition()
  tiered.cluster.unreachable.add(2)
  await tiered.change({ isr: [1] })
  tiered.cluster.logs.get(1).missingPrefixes.dropManuallyDeleted(tiered.replica(1).log, 10)
  await tiered.configure({ 'remote.storage.enable': 'true' })
  expect(tiered.remote).toBeUndefined()
  tiered.cluster.unreachable.clear()
  await tiered.change({ leader: 2, isr: [1, 2] })
  expect((await tiered.uploaded()).offsets).toHaveLength(10)
})
