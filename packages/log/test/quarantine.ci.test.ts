import { setImmediate } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import type { TruncationOptions } from '../src/index.ts'
import { Bench, crashAt, headersIn, tenBatches, topicId } from '@trimaran/test-support/log/fixtures'

const dayMs = 24 * 3_600_000

const termsOf = (terms: Partial<TruncationOptions>): TruncationOptions => ({
  toOffset: 3,
  leaderLogStartOffset: 0,
  highWatermark: 10,
  reason: 'cut',
  ...terms,
})

async function cut({ log }: Bench, some: Partial<TruncationOptions> = {}): Promise<void> {
  const terms = termsOf(some)
  const kept = log.quarantineTail(terms)
  await kept?.done
  kept?.statusFor(terms)
  if (terms.toOffset === null) log.truncateFullyAndStartAt(terms.leaderLogStartOffset, kept)
  else log.truncateTo(terms.toOffset, kept)
}

async function passMinute({ clock }: Bench): Promise<void> {
  for (let second = 0; second < 61; second++) {
    clock.advance(1000)
    await setImmediate()
  }
}

const straysOf = (bench: Bench) => [...bench.directory.strayDirectories()]
const foldersOf = ({ disk }: Bench) => disk.list('data').filter(name => name.endsWith('-stray'))

const quarantinedOffsets = (bench: Bench): number[] =>
  straysOf(bench).flatMap(({ path }) =>
    bench.disk
      .list(path)
      .filter(name => name.endsWith('.log'))
      .flatMap(name => headersIn(bench.disk.content(`${path}/${name}`)))
      .map(({ baseOffset }) => baseOffset),
  )

test('a truncation copies the tail of one segment, moves the later ones, and writes stray.json', async () => {
  const bench = tenBatches()
  const appends = bench.count('append')
  await cut(bench, { highWatermark: 8 })
  // `stray.json` and the copied tail are the only writes.
  expect(appends()).toBe(2)
  await bench.restart('lose-all')
  expect(bench.log.logEndOffset).toBe(3)
  expect(quarantinedOffsets(bench)).toEqual([3, 4, 5, 6, 7, 8, 9])
  const note = { reason: 'cut', topic: 'orders', topicId, partition: 0, sizeBytes: 700 }
  expect(straysOf(bench)).toMatchObject([
    { ...note, firstOffset: 3, endOffset: 10, highWatermark: 8 },
  ])
  expect(bench.events.at(-1)?.phrase).toBe('stray folder contains committed records')
})

test.each([0, 3, 5, 7, null])(
  'no crash at any step of a truncation to %s loses a record',
  async toOffset => {
    for (const mode of ['process', 'lose-all', 'torn'] as const) {
      for (let stopAt = 0, wasKilled = true; wasKilled; stopAt++) {
        const bench = tenBatches({ seed: stopAt + 1 })
        await bench.restart()
        wasKilled = await crashAt(bench.disk, { stopAt, mode }, () => cut(bench, { toOffset }))
        bench.open()
        await flushMicrotasks()
        const inLog = headersIn(bench.readAll()).map(({ baseOffset }) => baseOffset)
        expect(new Set([...inLog, ...quarantinedOffsets(bench)]).size, `${mode} at ${stopAt}`).toBe(
          10,
        )
      }
    }
  },
)

test('segments that were never synced are durable before they are renamed', async () => {
  const bench = tenBatches()
  await cut(bench, { toOffset: null })
  bench.kill('lose-all')
  expect(quarantinedOffsets(bench)).toHaveLength(10)
})

test('a disk that fills up during the copy leaves the log intact', async () => {
  const bench = tenBatches()
  await bench.restart()
  bench.disk.fault = (operation, path) =>
    operation === 'append' && path.endsWith('.log') ? 'DISK_FULL' : null
  await expect(cut(bench)).rejects.toMatchObject({ code: 'DISK_FULL' })
  bench.disk.fault = () => null
  bench.kill('process')
  await flushMicrotasks()
  expect(bench.log.logEndOffset).toBe(10)
  expect(foldersOf(bench)).toEqual([])
})

test("records below the leader's log start are not kept", async () => {
  const bench = tenBatches()
  await cut(bench, { toOffset: null, leaderLogStartOffset: 6, highWatermark: 6 })
  expect(quarantinedOffsets(bench)).toEqual([5, 6, 7, 8, 9])
  expect(straysOf(bench)).toMatchObject([{ reason: 'tail', firstOffset: 6 }])
  const behind = tenBatches()
  await cut(behind, { toOffset: null, leaderLogStartOffset: 10 })
  expect(foldersOf(behind)).toEqual([])
})

test.each([true, false])(
  'a copy is removed if its truncation is abandoned (done: %s)',
  async isDone => {
    const bench = tenBatches()
    const kept = must(bench.log.quarantineTail(termsOf({})), 'there is a tail')
    if (isDone) await kept.done
    bench.append()
    expect(kept.statusFor(termsOf({}))).toBe('outdated')
    kept.abandon()
    await kept.done
    expect(foldersOf(bench)).toEqual([])
  },
)

test('a tail expires after a week, and a loss never does', async () => {
  const bench = tenBatches()
  await cut(bench, { toOffset: 8, highWatermark: 8 })
  await cut(bench, { toOffset: 3, highWatermark: 8 })
  const reasonsAfter = async (days: number): Promise<string[]> => {
    bench.clock.advance(days * dayMs)
    await passMinute(bench)
    expect(foldersOf(bench)).toHaveLength(straysOf(bench).length)
    return straysOf(bench).map(({ reason }) => reason)
  }
  expect(await reasonsAfter(6)).toEqual(['tail', 'cut'])
  expect(await reasonsAfter(1)).toEqual(['cut'])
})

test('beyond a thousand tails, the oldest expire after a day', async () => {
  const bench = new Bench()
  for (let count = 0; count < 1003; count++) {
    bench.append()
    await cut(bench, { toOffset: 0, highWatermark: 0 })
    bench.clock.advance(1)
  }
  await passMinute(bench)
  const newest = straysOf(bench).slice(3)
  expect(newest).toHaveLength(1000)
  bench.clock.advance(dayMs)
  await passMinute(bench)
  expect(straysOf(bench)).toEqual(newest)
})

test('a folder of an earlier release is listed, and is no loss', () => {
  const bench = tenBatches()
  bench.disk.rename(bench.logDirectory, `data/orders-0.${topicId}-stray`)
  bench.kill('process')
  expect(straysOf(bench)).toMatchObject([{ reason: 'unknown', topicId, sizeBytes: 1000 }])
  expect(bench.events.map(({ phrase }) => phrase)).not.toContain(
    'stray folder contains committed records',
  )
})
