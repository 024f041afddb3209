import { expect, test } from 'vitest'
import { encodeProducerSnapshot } from '../src/producers/producer-snapshot.ts'
import { ProducerStates } from '../src/producers/producer-state.ts'
import { type Bench, tenBatches, topicId, topicName } from '@trimaran/test-support/log/fixtures'

/**
 * Release 0.1.0 compacted without closing batches, so a segment may end before the next one begins.
 * Here the first segment of two has lost its last four batches, to compaction or to a loss of
 * power.
 */
function shortened(): Bench {
  const bench = tenBatches()
  bench.disk.corruptFile(bench.path(), content => content.subarray(0, 100))
  bench.disk.removeFile(`${bench.logDirectory}/.trimaran_start_${'0'.repeat(20)}`)
  return bench
}

function snapshotSays(bench: Bench, segment: { baseOffset: number; sizeBytes: number } | null) {
  const summary = segment && {
    ...segment,
    maxTimestampMs: -1,
    offsetOfMaxTimestamp: -1,
    bytesSinceIndexEntry: 0,
    indexIntervalBytes: 4096,
    offsetsCrc: 1,
    timesCrc: 1,
    abortedCrc: 1,
  }
  const bytes = encodeProducerSnapshot(new ProducerStates(), { summary, epochsCrc: null })
  bench.disk.writeFileAtomic(bench.path(5, 'snapshot'), bytes)
}

const intact: [string, (bench: Bench) => void][] = [
  [
    'the snapshot at its end has its size',
    bench => snapshotSays(bench, { baseOffset: 0, sizeBytes: 100 }),
  ],
  ['a compacted segment was about to take its place', bench => snapshotSays(bench, null)],
  [
    'the checkpoint of compaction lies beyond',
    bench => {
      const text = `0\n1\n${topicName} 0 5\n`
      bench.disk.writeFileAtomic('data/cleaner-offset-checkpoint', Buffer.from(text))
    },
  ],
]
test.each(intact)('a segment shortened by compaction is intact: %s', (_, arrange) => {
  const bench = shortened()
  arrange(bench)
  bench.checkpointHighWatermark(10)
  bench.kill('process')
  expect([...bench.directory.corruptLogs()]).toEqual([])
  expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 10 })
  expect(bench.readAll()).toHaveLength(600)
  bench.kill('process')
  expect(bench.readAll()).toHaveLength(600)
})

test('such a segment is still intact when a crash interrupts its compaction after the upgrade', () => {
  const bench = shortened()
  snapshotSays(bench, { baseOffset: 0, sizeBytes: 100 })
  bench.checkpointHighWatermark(10)
  bench.kill('process')
  snapshotSays(bench, null)
  bench.kill('process')
  expect([...bench.directory.corruptLogs()]).toEqual([])
  expect(bench.readAll()).toHaveLength(600)
})

test('a segment that lost its tail is corrupt, whether or not the topic is compacted', () => {
  const bench = shortened()
  bench.config = { ...bench.config, cleanupCompact: true }
  bench.checkpointHighWatermark(10)
  bench.kill('process')
  expect(bench.directory.log(topicId, 0)).toBe(undefined)
  expect([...bench.directory.corruptLogs()]).toHaveLength(1)
})
