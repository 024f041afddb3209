/** Checks invariant F20 of docs/internals/invariants.md. */
import { must } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { forEachBatch } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { findings, fourSegments, remove, shorten, stops, zero } from './lost-files-support.ts'
import { Bench, crashAt, errorWith, marker, topicId } from '@trimaran/test-support/log/fixtures'

const leaderEpoch = 9
const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, at) => from + at)
const without = (from: number, to: number): number[] => [...range(0, from), ...range(to, 20)]

function offsetsOf(bench: Bench): number[] {
  const offsets: number[] = []
  forEachBatch(bench.readAll(), header => header.recordCount > 0 && offsets.push(header.baseOffset))
  return offsets
}

const quarantinedBytes = ({ directory, disk }: Bench): number =>
  [...directory.strayDirectories()]
    .flatMap(({ path }) =>
      disk
        .list(path)
        .filter(name => name.endsWith('.log'))
        .map(name => disk.content(`${path}/${name}`).length),
    )
    .reduce((sum, sizeBytes) => sum + sizeBytes, 0)

/** Corruption within a segment of the right size is found only by a read. */
function isReadable(bench: Bench): boolean {
  try {
    bench.readAll()
    return true
  } catch {
    return false
  }
}

async function goOn(bench: Bench, hasOtherReplicas = false): Promise<void> {
  if (bench.directory.corruptLog(topicId, 0) !== undefined || !isReadable(bench))
    await bench.directory.salvage(topicId, 0, leaderEpoch)
  bench.directory.resumeAfterLoss(bench.log, { leaderEpoch, nowWallMs: 1, hasOtherReplicas })
}

/** Each case has the change to the files, the surviving offsets, and the quarantined byte count. */
const harms: [string, (bench: Bench) => unknown, number[], number][] = [
  ['an emptied old segment', bench => shorten(bench, 5, 0), without(5, 10), 0],
  ['an emptied first segment', bench => shorten(bench, 0, 0), without(0, 5), 0],
  ['a removed first segment', bench => remove(bench, /^0{20}\./), without(0, 5), 0],
  ['a removed old segment', bench => remove(bench, /05\./), without(5, 10), 0],
  ['half a batch in an old segment', bench => shorten(bench, 5, 250), without(7, 10), 50],
  [
    'a hole in the last segment',
    bench => [zero(bench, 15, 150, 250), remove(bench, /snapshot$/)],
    without(16, 18),
    200,
  ],
  ['half a batch at the end', bench => shorten(bench, 15, 250), without(17, 20), 50],
  ['an emptied last segment', bench => shorten(bench, 15, 0), without(15, 20), 0],
  ['a removed directory', bench => bench.disk.removeDirectory(bench.logDirectory), [], 0],
]

describe.each(Object.entries(stops))('after %s', (_, stop) => {
  test.each(harms)(
    'a log with %s keeps all valid batches, and assigns no offset twice',
    async (_what, harm, left, badBytes) => {
      const bench = await fourSegments()
      await stop(bench)
      await harm(bench)
      bench.open()
      await goOn(bench)
      bench.directory.missingPrefixes.setIntentionallyDeletedBelow(
        bench.log,
        bench.log.logStartOffset,
      )
      expect(offsetsOf(bench)).toEqual(left)
      expect(quarantinedBytes(bench)).toBe(badBytes)
      expect(bench.append({}, leaderEpoch)).toBe(20)
      for (const stopAgain of Object.values(stops).toReversed()) {
        await stopAgain(bench)
        bench.open()
        expect(findings(bench)).toMatchObject({ losses: [], gaps: [] })
        expect(offsetsOf(bench)).toEqual([...left, 20])
      }
    },
  )
})

test('only corruption in unsynced bytes needs no unclean election', async () => {
  const needsElection = async (stop: keyof typeof stops, harm: (bench: Bench) => void) => {
    const bench = await fourSegments()
    await stops[stop](bench)
    harm(bench)
    bench.open()
    return bench.directory.corruptLog(topicId, 0)?.readableState.gaps.needsUncleanElection
  }
  expect(await needsElection('kill -9', bench => zero(bench, 15, 150, 250))).toBe(false)
  expect(await needsElection('kill -9', bench => shorten(bench, 5, 0))).toBe(true)
  expect(await needsElection('a clean stop', bench => shorten(bench, 15, 250))).toBe(true)
})

test('salvaging an open log drops the corrupt records that a read found, and nothing else', async () => {
  const bench = await fourSegments()
  await bench.restart()
  zero(bench, 5, 150, 250)
  expect(() => bench.readAll()).toThrow(errorWith('CORRUPT'))
  await goOn(bench)
  expect(offsetsOf(bench)).toEqual(without(6, 8))
  expect(bench.log.endOffsetForEpoch(1)).toEqual({ epoch: 1, endOffset: 10 })
  expect(bench.events.at(-1)).toMatchObject({ level: 'error', fields: { lostOffsets: '6 to 7' } })
})

test('an empty log with other replicas keeps its start offset, so that they delete nothing', async () => {
  const bench = await fourSegments()
  await stops['a clean stop'](bench)
  await bench.disk.removeDirectory(bench.logDirectory)
  bench.open()
  await goOn(bench, true)
  expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 20 })
  expect(bench.log.endOffsetForEpoch(3)).toEqual({ epoch: 3, endOffset: 0 })
})

test('a salvaged log knows its producers and its aborted transactions', async () => {
  const bench = await fourSegments()
  const producer = { producerId: 4, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  bench.append(producer, 3)
  bench.log.roll()
  bench.appendBytes(marker({ producerId: 4, committed: false }), 3)
  bench.log.roll()
  await stops['a clean stop'](bench)
  shorten(bench, 5, 0)
  bench.open()
  await goOn(bench)
  expect(bench.log.abortedTransactions(0, 22)).toEqual([{ producerId: 4, firstOffset: 20 }])
  expect(bench.log.producer(4)).toBeDefined()
  expect(bench.log.lastStableOffset(22)).toBe(22)
})

test('what recovery truncates after a power loss is quarantined if it contains valid batches', async () => {
  const bench = await fourSegments()
  bench.disk.writeBack()
  bench.disk.crash('lose-all')
  zero(bench, 10, 150, 250)
  bench.open()
  expect(bench.log.logEndOffset).toBe(11)
  expect(quarantinedBytes(bench)).toBe(900)
  await goOn(bench)
  expect(bench.append({}, leaderEpoch)).toBe(20)
})

test('a log that is quarantined during its salvage stays quarantined', async () => {
  const bench = await fourSegments()
  await stops['a clean stop'](bench)
  shorten(bench, 5, 250)
  bench.open()
  const salvaged = bench.directory.salvage(topicId, 0, leaderEpoch)
  bench.directory.quarantine(topicId, 0)
  expect(await salvaged).toBe(false)
  expect(bench.directory).toMatchObject({ failed: null })
  expect(quarantinedBytes(bench)).toBe(1750)
})

test('a salvage that a crash interrupts loses no valid batch', async () => {
  const original = await fourSegments()
  await stops['a clean stop'](original)
  shorten(original, 5, 250)
  zero(original, 10, 0, 50)
  for (const mode of ['process', 'lose-all', 'subset'] as const) {
    for (let stopAt = 0, isDead = true; isDead; stopAt++) {
      const bench = new Bench({ disk: original.disk.clone() })
      must(bench.directory.corruptLog(topicId, 0), 'the log is corrupt')
      isDead = await crashAt(bench.disk, { stopAt, mode }, () => goOn(bench))
      bench.open()
      await goOn(bench)
      await flushMicrotasks()
      expect({ mode, stopAt, left: offsetsOf(bench) }).toEqual({
        mode,
        stopAt,
        left: without(7, 11),
      })
    }
  }
})
