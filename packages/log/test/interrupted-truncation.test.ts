import { expect, test } from 'vitest'
import { truncatingFileName } from '../src/directory/file-names.ts'
import { type Bench, crashAt, headersIn, tenBatches } from '@trimaran/test-support/log/fixtures'

/**
 * Visits a durable log of ten batches after each place at which its process can be killed during a
 * truncation.
 */
async function afterEachKill(toOffset: number, visit: (bench: Bench) => Promise<void> | void) {
  for (let stopAt = 0, wasKilled = true; wasKilled; stopAt++) {
    const bench = tenBatches()
    await bench.restart()
    const truncate = () => bench.log.truncateTo(toOffset)
    wasKilled = await crashAt(bench.disk, { stopAt, mode: 'process' }, truncate)
    bench.open()
    // A follower fetches from its leader again, and completes the truncation.
    truncate()
    expect(bench.disk.list(bench.logDirectory)).not.toContain(truncatingFileName)
    await visit(bench)
  }
}

test.each([3, 5, 7])(
  'P7: batches from %i on that a killed process truncated do not reappear after a later power loss',
  toOffset =>
    afterEachKill(toOffset, bench => {
      bench.append({}, 1)
      bench.kill('lose-all')
      expect([...bench.directory.corruptLogs()]).toEqual([])
      const oldOnes = headersIn(bench.readAll()).filter(one => one.partitionLeaderEpoch === 0)
      expect(oldOnes).toHaveLength(toOffset)
      expect(bench.disk.list(bench.logDirectory)).not.toContain(truncatingFileName)
    }),
)

test('the recovery point from before an interrupted truncation does not cover later appends', () =>
  afterEachKill(7, bench => {
    bench.append({}, 1)
    bench.disk.corruptFile(bench.path(5), content => content.subarray(0, 230))
    bench.kill('process')
    expect([...bench.directory.corruptLogs()]).toEqual([])
    expect(bench.log.logEndOffset).toBe(7)
  }))
