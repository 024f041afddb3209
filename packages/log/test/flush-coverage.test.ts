/** Which records a flush makes durable besides those that were appended before it was requested. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Bench } from '@trimaran/test-support/log/fixtures'

/** Flushes a log of one record, and calls `act` at the end of the first fsync of the named file. */
async function flushWith(fileName: string, act: (bench: Bench) => void): Promise<Bench> {
  const bench = new Bench()
  bench.append()
  bench.disk.fault = (operation, path) => {
    if (operation !== 'sync' || !path.includes(fileName)) return null
    bench.disk.fault = () => null
    act(bench)
    return null
  }
  await bench.log.flush()
  return bench
}

const journal = '.trimaran_headers_'

test('a flush covers the records that are written before its fsync starts (P31)', async () => {
  const bench = await flushWith(journal, each => each.appendMany(2))
  expect(bench.log.recoveryPoint).toBe(3)
  expect(bench.flushesMs).toHaveLength(1)
  bench.kill('lose-all')
  expect(bench.log.logEndOffset).toBe(3)
})

test('a flush does not cover a record that is written during its fsync (P31)', async () => {
  const bench = await flushWith('0.log', each => each.append())
  expect(bench.log).toMatchObject({ recoveryPoint: 1, logEndOffset: 2 })
})

test('a flush does not cover a record whose journal entry it has not synced (P31)', async () => {
  const bench = await flushWith(journal, each => each.append({}, 1))
  expect(bench.log).toMatchObject({ recoveryPoint: 1, logEndOffset: 2 })
})

test('a flush does not cover a record in a segment that it has not synced (P31)', async () => {
  const bench = await flushWith(journal, each => {
    each.log.roll()
    each.append()
  })
  expect(bench.log).toMatchObject({ recoveryPoint: 1, logEndOffset: 2 })
})

// The caller removes a marker afterwards, without which the old records would count as verified.
test.each([
  ['a reset', log => log.truncateFullyAndStartAt(10)],
  ['a truncation', log => log.truncateTo(1)],
])('a flush without an fsync still waits until %s is on disk', async (_, change) => {
  const bench = new Bench()
  bench.appendMany(2)
  await bench.log.flush()
  change(bench.log)
  const queued = Promise.withResolvers()
  bench.servingDisk.settled = () => queued.promise
  let isFlushed = false
  const flushed = bench.log.flush().then(() => (isFlushed = true))
  await setImmediate()
  expect(isFlushed).toBe(false)
  queued.resolve()
  await flushed
})
