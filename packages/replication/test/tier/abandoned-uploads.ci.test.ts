import { newObjectName, partitionPrefix, segmentsPrefix } from '@trimaran/tiering/format/keys'
import { SegmentUpload } from '@trimaran/tiering/upload/segment-upload'
import { tieredPartition } from '@trimaran/test-support/replication/tiered-partition'
import { expect, test } from 'vitest'

const properties = { 'remote.log.manager.task.interval.ms': '60000' }

/** Stores the first five records of `source` as a segment that `target` has never committed. */
async function uploadUnlisted(target, source): Promise<void> {
  const { context } = target.manager.tiering
  const prefix = segmentsPrefix(partitionPrefix(context.image().tier.id, target.topic.id, 0))
  const key = prefix + newObjectName(1, 0, context.random)
  const range = { baseOffset: 0, endOffset: 5, producers: null }
  await new SegmentUpload(context, source.leader.log, key, range).run(() => true)
}

const reported = [expect.stringMatching(/^1 uploaded segment/)]

test.each([
  ['beyond its log', 0, 1, reported],
  ['at offsets where it has other records', 7, 2, reported],
  ['only if it does not have the same records', 7, 1, []],
])('a new leader at once reports uploads %s', async (_name, count, timestampMs, expected) => {
  await using rolledBack = await tieredPartition({ properties })
  await using original = await tieredPartition()
  for (let done = 0; done < 5; done++) await original.append({ timestampMs: 1 })
  for (let done = 0; done < count; done++) await rolledBack.append({ timestampMs })
  await uploadUnlisted(rolledBack, original)
  await rolledBack.change({ leader: 2 })
  expect(rolledBack.manager.tiering.warnings([])).toEqual(expected)
})
