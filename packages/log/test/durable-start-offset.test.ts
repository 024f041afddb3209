import { expect, test } from 'vitest'
import { type Bench, crashAt, tenBatches } from '@trimaran/test-support/log/fixtures'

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
