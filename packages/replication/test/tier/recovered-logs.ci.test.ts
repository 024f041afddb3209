import { ObjectStoreError } from '@trimaran/common/object-store'
import { hasFailedComparison } from '@trimaran/log/tiering'
import { newTier, recoveryEpochMargin } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const options = {
  replicas: [1, 2],
  configs: { 'local.retention.bytes': '-2', 'retention.ms': '-1' },
}
const uploadedCount = 10

/** Adopts ten uploaded records, of which the local logs share the first `sharedCount`. */
async function recover(
  sharedCount: number,
  localCount: number,
  isLost = (_key: string) => false,
  { hasElection = false, compacted = [], compactedLocally = [] } = {},
) {
  await using other = await tieredPartition(options)
  for (let offset = 0; offset < uploadedCount; offset++) {
    if (compacted.includes(offset)) await other.appendCompacted(offset)
    else await other.append({ timestampMs: offset })
  }
  await other.roll()
  const tiered = await tieredPartition(options)
  for (let offset = 0; offset < localCount; offset++) {
    if (hasElection && offset === sharedCount) await tiered.change({ leader: 2 })
    if (compactedLocally.includes(offset)) await tiered.appendCompacted(offset)
    else await tiered.append({ timestampMs: offset < sharedCount ? offset : 99 })
  }
  for (const [key, object] of other.bucket.objects) tiered.bucket.objects.set(key, object)
  const inherited = [{ id: other.cluster.controller.image.tier.id, isTakenOver: false }]
  tiered.intercept = unavailable
  tiered.cluster.controller.commit([
    { kind: 'tier', tier: { ...newTier('recovered'), inherited } },
    { kind: 'remoteLog', log: { ...other.remote, ...tiered.name } },
    ...Array.from({ length: recoveryEpochMargin }, () => ({
      kind: 'partitionChange',
      ...tiered.name,
      leader: 1,
    })),
  ])
  await tiered.run()
  expect(tiered.leader.role).toBe('offline')
  tiered.intercept = (method, key) => {
    if (method === 'get' && isLost(key)) throw new ObjectStoreError('missing', `${key} is missing.`)
  }
  await tiered.run(6000)
  return tiered
}

const quarantined = ({ cluster }) =>
  cluster.events
    .filter(({ phrase }) => phrase === 'committed records are lost')
    .map(({ fields }) => [fields.firstOffset, fields.endOffset])

test.each([
  [3, 6],
  [4, 10],
  [9, 14],
  [0, 14],
])(
  'every replica quarantines offsets %i to %i, which differ although their epochs match',
  async (sharedCount, localCount) => {
    await using tiered = await recover(sharedCount, localCount)
    expect(quarantined(tiered)).toEqual([1, 2].map(() => [sharedCount, localCount]))
    expect(tiered.localStarts).toEqual([uploadedCount, uploadedCount])
    expect(await tiered.append()).toMatchObject({ errorCode: 0, baseOffset: uploadedCount })
  },
)

test('a manifest that is briefly missing does not skip the comparison', async () => {
  let failures = 4
  await using tiered = await recover(4, 14, key => key.includes('/manifests/') && failures-- > 0)
  expect(quarantined(tiered)).toEqual([1, 2].map(() => [4, 14]))
})

test('a lost chunk does not hide the difference in another one', async () => {
  await using tiered = await recover(0, 14, key => key.endsWith('.000000.chunk'))
  expect(quarantined(tiered)).toEqual([1, 2].map(() => [0, 14]))
})

test('a log that continues the uploads keeps its tail, and then needs no store to lead', async () => {
  await using tiered = await recover(14, 14)
  tiered.intercept = unavailable
  await tiered.change({ leader: 2 })
  expect(quarantined(tiered)).toEqual([])
  expect(await tiered.append()).toMatchObject({ errorCode: 0, baseOffset: 14 })
})

test("a new leader's records are quarantined if the deposed leader's upload is adopted", async () => {
  await using tiered = await recover(4, 8, () => false, { hasElection: true })
  expect(quarantined(tiered)).toEqual([1, 2].map(() => [4, 8]))
  expect(await tiered.append()).toMatchObject({ errorCode: 0, baseOffset: uploadedCount })
})

test('records that could not be compared are kept, and stay reported', async () => {
  await using tiered = await recover(4, 14, key => key.endsWith('.chunk'))
  await tiered.run(20_000)
  expect(await tiered.append()).toMatchObject({ errorCode: 0, baseOffset: 14 })
  tiered.intercept = () => {}
  await tiered.run(5_000)
  expect(tiered.manager.warnings()).toEqual([expect.stringContaining('could not be compared')])
  expect(hasFailedComparison(tiered.leader.log)).toBe(true)
})

test.each([
  [[0, 3, 8], []],
  [[7, 8, 9], [expect.stringContaining('could not be compared')]],
])(
  'a log keeps its tail if the uploads lack the compacted offsets %j',
  async (compacted, warnings) => {
    await using tiered = await recover(14, 14, () => false, { compacted })
    expect([quarantined(tiered), tiered.manager.warnings()]).toEqual([[], warnings])
    expect(await tiered.append()).toMatchObject({ errorCode: 0, baseOffset: 14 })
  },
)

test.each([
  [4, 14, [4, 5, 6], 4],
  [4, 14, [6, 7, 8, 9], 4],
  [4, 6, [4, 5], 0],
  [5, 5, [2, 3], 0],
])(
  'a log that shares %i of %i records is quarantined if the uploads lack %j',
  async (shared, local, compacted, from) => {
    await using tiered = await recover(shared, local, () => false, { compacted })
    expect(quarantined(tiered)).toEqual([1, 2].map(() => [from, local]))
  },
)

test.each([
  ['hides a difference', 4, [], [expect.stringContaining('could not be compared')]],
  ['left the same batches as in the uploads', 14, [4, 5, 6, 7, 8, 9], []],
])('a log keeps its tail if its own compaction %s', async (_name, shared, compacted, warnings) => {
  const compactedLocally = [4, 5, 6, 7, 8, 9]
  await using tiered = await recover(shared, 14, () => false, { compacted, compactedLocally })
  expect([quarantined(tiered), tiered.manager.warnings()]).toEqual([[], warnings])
})
