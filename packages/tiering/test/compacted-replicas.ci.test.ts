/** Replicas compact independently, so their uploads of the same offsets can differ. */
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { rebuildSegments } from '../src/audit/rebuild.ts'
import { twoRoundsMs, World } from './support/owning-cluster.ts'

const batch = (baseOffset, { deltas = [0, 1], value = 'v', ...header } = {}) =>
  encodeBatch({
    records: deltas.map(offsetDelta => ({
      offsetDelta,
      key: null,
      value: Buffer.from(value),
      headers: [],
      timestampMs: 0,
    })),
    baseOffset,
    lastOffsetDelta: 1,
    ...header,
  })
const [first, last] = [batch(0), batch(2)]
const padding = batch(1, { deltas: [], lastOffsetDelta: 0 })

async function interruptUpload(interrupted, listed) {
  const cluster = await new World().startCluster()
  await cluster.upload({ records: 4, batches: Buffer.concat(interrupted), commits: false })
  const keys = cluster.world.keys('/segments/')
  const log = await cluster.upload({ records: 4, batches: Buffer.concat(listed) })
  return { cluster, world: cluster.world, keys, log }
}

const compacted = [
  ['lacks a batch', [last]],
  ['has padding for a batch', [padding, last]],
  ['has an emptied batch', [batch(0, { deltas: [] }), last]],
  ['has part of a batch', [batch(0, { deltas: [1] }), last]],
  ['has a delete horizon', [batch(0, { deleteHorizonMs: 5 }), last]],
]

// A salvage leaves the same gaps as compaction, so the upload may still be the last copy.
test.each(compacted)(
  'an interrupted upload is kept without a health warning if the listed one %s',
  async (_name, listed) => {
    const { cluster, world, keys } = await interruptUpload([first, last], listed)
    await cluster.startAudits().world.run(2 * twoRoundsMs)
    world.requests.length = 0
    await cluster.upload({ value: 'later' })
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(expect.arrayContaining(keys))
    expect(cluster.healthWarnings).toEqual([])
    expect(cluster.warnings).toEqual([expect.stringContaining('an interrupted upload is kept')])
    expect(keys.filter(key => world.requests.includes(`get ${key}`))).toEqual([])

    await cluster.upload({ startOffset: 4 })
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(await cluster.liveKeys())
  },
)

test.each(compacted.slice(0, 3))(
  'an interrupted upload that %s is deleted',
  async (_name, interrupted) => {
    const { cluster, world } = await interruptUpload(interrupted, [first, last])
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(await cluster.liveKeys())
  },
)

test.each([
  ['another value after a gap', [batch(2, { value: 'other' })]],
  ['other batch boundaries', [batch(1, { deltas: [0], lastOffsetDelta: 0 }), last]],
  ['a compacted batch of another producer', [batch(0, { deltas: [1], producerId: 7 }), last]],
  [
    'skipped lost offsets in a later epoch',
    [batch(3, { deltas: [], lastOffsetDelta: 0, partitionLeaderEpoch: 7 })],
  ],
  ['no records, because they were lost', []],
])('an upload is reported if the listed one has %s', async (_name, listed) => {
  const { cluster, world, keys } = await interruptUpload([first, last], listed)
  await world.run(2 * twoRoundsMs)
  expect(world.keys()).toEqual(expect.arrayContaining(keys))
  expect(cluster.healthWarnings).toEqual([expect.stringMatching(/^1 uploaded segment/)])
})

test.each(compacted)(
  'a manifest rebuild lists an upload if one of two uploads %s',
  async (_name, batches) => {
    for (const uploads of [
      [batches, [first, last]],
      [[first, last], batches],
    ]) {
      const { cluster, world, log } = await interruptUpload(...uploads)
      for (const key of world.keys('/manifests/')) await world.bucket.delete(key)
      const { segments } = await rebuildSegments(cluster.context, log)
      expect(segments.map(each => [each.endOffset, each.isLost])).toEqual([[4, undefined]])
      expect(uploads.map(each => Buffer.concat(each).length)).toContain(segments[0].sizeBytes)
    }
  },
)
