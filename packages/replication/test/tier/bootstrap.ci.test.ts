import { newTier } from '@trimaran/metadata'
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0 }

test('a new replica copies only the tail, and detects duplicates as leader (KAFKA-15695)', async () => {
  await using tiered = await tieredPartition({ replicas: [1] })
  await tiered.append(producer)
  await tiered.change({ leader: 1 })
  await tiered.fill(2)
  await tiered.append()
  await tiered.change({ replicas: [1, 2] })
  expect(tiered.replica(2).log).toMatchObject({ logStartOffset: 11, logEndOffset: 12 })
  await tiered.change({ leader: 2, isr: [1, 2] })
  expect(await tiered.append(producer)).toMatchObject({
    errorCode: 0,
    baseOffset: 0,
    logStartOffset: 0,
  })
  expect(tiered.leader.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 1 })
  expect(tiered.leader.leaderEpochAt(0)).toBe(0)
})

test('a new replica waits for the store, but a clean election does not (S8)', async () => {
  await using tiered = await tieredPartition({ replicas: [1, 2] })
  await tiered.fill(1)
  tiered.intercept = unavailable
  await tiered.change({ replicas: [1, 2, 3], leader: 2 })
  expect(await tiered.append()).toMatchObject({ errorCode: 0, baseOffset: 5 })
  expect(tiered.replica(3).logEndOffset).toBe(0)
  tiered.intercept = () => {}
  await tiered.run(4000)
  expect(tiered.replica(3).logEndOffset).toBe(6)
})

test('an unclean leader continues at the tiered end, with the recorded outcomes (S6)', async () => {
  await using tiered = await tieredPartition({ replicas: [1] })
  await tiered.beginTransaction(7)
  await tiered.beginTransaction(8)
  await tiered.roll()
  await tiered.endTransaction(7, false)
  await tiered.endTransaction(8, true)
  await tiered.run()
  tiered.intercept = unavailable
  await tiered.change({ leader: 2, replicas: [2], isr: [2], recovering: true })
  expect(tiered.leader.role).toBe('offline')
  tiered.intercept = () => {}
  await tiered.run()
  expect(tiered.leader).toMatchObject({ role: 'leader', logStartOffset: 0, lastStableOffset: 4 })
  await tiered.roll()
  const { ranges, aborted } = await tiered.uploaded()
  expect(ranges).toEqual(['0-2', '2-4'])
  expect(aborted[1]).toEqual([{ producerId: 7, firstOffset: 0, lastOffset: 2 }])
})

test.each(['leader', 'follower'])(
  'a %s quarantines committed records that differ from the tier',
  async role => {
    await using tiered = await tieredPartition({ replicas: [1, 2] })
    await tiered.append()
    await tiered.roll()
    tiered.cluster.unreachable.add(2)
    await tiered.change({ leader: 1, isr: [1] })
    await tiered.append()
    await tiered.change({ leader: 2, isr: [2], recovering: true })
    await tiered.fill(1)
    expect(tiered.replica(1).log).toMatchObject({ logStartOffset: 1, logEndOffset: 2 })
    if (role === 'leader') await tiered.change({ leader: 1, isr: [1], recovering: true })
    else tiered.cluster.unreachable.clear()
    await tiered.run(4000)
    expect(tiered.replica(1)).toMatchObject({ role, logStartOffset: 0, logEndOffset: 6 })
    expect(tiered.cluster.events).toContainEqual({
      phrase: 'committed records are lost',
      fields: expect.objectContaining({ firstOffset: 1, endOffset: 2 }),
    })
  },
)

/**
 * Broker 1 has offsets 0 to 2 in one segment. Broker 2 lacks offset 2, compacts offset 0 away,
 * becomes the leader and uploads its log.
 */
async function divergeFromCompactedUpload(tiered, { wasTailCommitted }) {
  tiered.intercept = unavailable
  await tiered.append()
  await tiered.append()
  tiered.cluster.unreachable.add(2)
  await tiered.change({ leader: 1, isr: wasTailCommitted ? [1] : [1, 2] })
  await tiered.append()
  const { log } = tiered.replica(2)
  const kept = Buffer.from(log.read(1, { maxBytes: 1000, endOffset: 2, minOneBatch: true }))
  const partitionLeaderEpoch = log.leaderEpochAt(0)
  log.truncateTo(0)
  log.appendAsFollower(encodeBatch({ records: [], lastOffsetDelta: 0, partitionLeaderEpoch }))
  log.appendAsFollower(kept)
  tiered.intercept = () => {}
  await tiered.change({ leader: 2, isr: [2], recovering: wasTailCommitted })
  await tiered.fill(1)
}

test.each([
  ['follower', false],
  ['follower', true],
  ['leader', false],
  ['leader', true],
])(
  'a diverged %s does not count compacted records as lost (committed tail: %s)',
  async (role, wasTailCommitted) => {
    await using tiered = await tieredPartition({ replicas: [1, 2] })
    await divergeFromCompactedUpload(tiered, { wasTailCommitted })
    if (role === 'leader') await tiered.change({ leader: 1, isr: [1], recovering: true })
    else tiered.cluster.unreachable.clear()
    await tiered.run(4000)
    const { events, emitted, logs } = tiered.cluster
    expect(tiered.replica(1)).toMatchObject({ role, logEndOffset: 7 })
    const phrases = events.map(({ phrase }) => phrase)
    expect(phrases.includes('committed records are lost')).toBe(wasTailCommitted)
    expect(phrases.includes('records that tiered storage lacks are quarantined')).toBe(
      !wasTailCommitted,
    )
    const truncation = emitted.findLast(({ kind }) => kind === 'log.truncated')
    expect(truncation.cost).toEqual(wasTailCommitted ? { lostRecords: 1 } : {})
    // A salvage leaves the same gaps as compaction, so the copy must not expire.
    expect([...logs.get(1).strayDirectories()]).toMatchObject([
      { reason: wasTailCommitted ? 'uncleanElection' : 'unverified', firstOffset: 0, endOffset: 3 },
    ])
  },
)

test('during adoption, an untiered log waits only if its oldest records may be in the tier', async () => {
  await using tiered = await tieredPartition({
    replicas: [1],
    configs: { 'remote.storage.enable': 'false' },
  })
  await tiered.fill(1)
  tiered.intercept = unavailable
  const { controller } = tiered.cluster
  const inherited = [{ id: controller.image.tier.id, isTakenOver: false }]
  controller.commit([
    { kind: 'tier', tier: { ...newTier('recovered'), state: 'adopting', inherited } },
  ])
  await tiered.change({ leader: 1 })
  expect(tiered.leader.role).toBe('leader')
  await tiered.deleteRecords(5)
  await tiered.change({ leader: 1 })
  expect(tiered.leader.role).toBe('offline')
  tiered.intercept = () => {}
  await tiered.run()
  expect(tiered.leader.role).toBe('leader')
})

test('a cleanly elected leader that ends below the tier reports a loss (H2)', async () => {
  await using tiered = await tieredPartition({ replicas: [1, 2] })
  await tiered.append()
  tiered.cluster.unreachable.add(2)
  await tiered.change({ leader: 1, isr: [1] })
  await tiered.fill(1)
  await tiered.change({ leader: 2, isr: [2] })
  expect(tiered.cluster.events).toContainEqual({
    phrase: 'partition continues without its missing records',
    fields: expect.objectContaining({ logEndOffset: 1, tieredEndOffset: 6 }),
  })
})

test('a cleanly elected leader with an empty log reports that records may be lost (H2)', async () => {
  await using tiered = await tieredPartition({ replicas: [1] })
  await tiered.fill(1)
  await tiered.change({ replicas: [2], isr: [2], leader: 2 })
  expect(tiered.leader.logEndOffset).toBe(5)
  expect(tiered.cluster.emitted.map(({ kind }) => kind)).toContain('replica.salvaged')
})
