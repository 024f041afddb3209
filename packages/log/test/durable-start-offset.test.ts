import { expect, test } from 'vitest'
import {
  batch,
  Bench,
  crashAt,
  tenBatches,
  topicId,
  topicName,
} from '@trimaran/test-support/log/fixtures'

const offsetRange = ({ log }: Bench) => [log.logStartOffset, log.logEndOffset]

/** Makes a log that is durable up to offset 5, and whose checkpointed start offset is 10. */
async function startsBeyondDurableEnd(): Promise<Bench> {
  const bench = tenBatches()
  bench.log.truncateTo(5)
  await bench.log.flush()
  bench.appendMany(5)
  bench.log.incrementLogStartOffset(10)
  bench.directory.checkpointRecoveryPoints()
  return bench
}

test('a log that recovery emptied keeps its offsets after a second power loss', async () => {
  const bench = await startsBeyondDurableEnd()
  bench.kill('lose-all')
  expect(offsetRange(bench)).toEqual([10, 10])
  bench.directory.checkpointRecoveryPoints()
  bench.kill('lose-all')
  expect(offsetRange(bench)).toEqual([10, 10])
  expect([...bench.directory.losses()]).toEqual([])
})

test('a log keeps its offsets if the recovery that empties it is killed at any point', async () => {
  for (let stopAt = 0, wasKilled = true; wasKilled; stopAt++) {
    const bench = await startsBeyondDurableEnd()
    bench.disk.crash('lose-all')
    wasKilled = await crashAt(bench.disk, { stopAt, mode: 'process' }, () => bench.open())
    bench.open()
    bench.directory.checkpointRecoveryPoints()
    bench.kill('lose-all')
    expect(offsetRange(bench)).toEqual([10, 10])
  }
})

test('deleted records stay deleted if power fails after their segment is removed', async () => {
  const bench = tenBatches()
  await bench.restart()
  bench.log.incrementLogStartOffset(5)
  bench.directory.checkpointRecoveryPoints()
  expect(bench.log.enforceRetention(10, 0)).toBe(1)
  bench.directory.checkpointRecoveryPoints()
  bench.kill('lose-all')
  expect(offsetRange(bench)).toEqual([5, 10])
})

test('deleted records stay deleted if their segment is removed before any checkpoint', async () => {
  const bench = tenBatches()
  await bench.restart()
  bench.log.incrementLogStartOffset(5)
  expect(bench.log.enforceRetention(10, 0)).toBe(1)
  bench.directory.checkpointRecoveryPoints()
  bench.kill('lose-all')
  expect(offsetRange(bench)).toEqual([5, 10])
})

/** The start offset 8 is checkpointed, and the recovery point is still 0. */
async function startsInsideSegment(): Promise<Bench> {
  const bench = new Bench()
  bench.appendMany(10)
  bench.log.incrementLogStartOffset(8)
  await bench.clock.run(2000)
  expect(bench.log.recoveryPoint).toBe(0)
  return bench
}

// After an unclean election, a follower's log can start beyond the end of the leader's.
test('a log that restarts below its checkpointed start offset keeps its new records', async () => {
  const bench = await startsInsideSegment()
  bench.log.truncateFullyAndStartAt(3)
  bench.appendMany(2)
  bench.kill('process')
  expect(offsetRange(bench)).toEqual([3, 5])
})

test('a log keeps its new records if it restarts while its start offset is removed', async () => {
  const bench = await startsInsideSegment()
  const { clock, config, directory } = bench
  bench.log.truncateFullyAndStartAt(20)
  const other = directory.create({ topicId, topicName, partition: 1, config })
  other.appendAsLeader(batch({ count: 2 }), 0)
  await clock.run(2000)
  other.incrementLogStartOffset(1)
  // The first step removes the entry from the cache, but not yet from the file.
  clock.stepsPerSlice = 1
  clock.nowMs += 1000
  clock.runIteration()
  bench.log.truncateFullyAndStartAt(3)
  bench.appendMany(2)
  bench.kill('process')
  expect(offsetRange(bench)).toEqual([3, 5])
})
