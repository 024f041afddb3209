/** Bit flips in the fields and files that no checksum covers. */
import { ClusterError } from '@trimaran/common'
import { expect, test } from 'vitest'
import { headerJournalName, inventoryFileName, parentOf } from '../src/directory/file-names.ts'
import { formatBlock } from '../src/directory/inventory-file.ts'
import { checkLog } from '../src/scrub/check-log.ts'
import { batch, Bench, errorWith, headersIn, topicId } from '@trimaran/test-support/log/fixtures'

const layouts = {
  contiguous: [0, 2, 4, 6, 8, 10, 12, 14, 16],
  compacted: [3, 9, 11, 20, 22, 40, 42, 70, 72],
}
const batchBytes = batch({ count: 2 }).length
/** The low bits and a few high bits of the base offset, and of the leader epoch. */
const offsetBits = [0, 7, 24, 40, 56, 57, 58, 59, 60, 61]
const epochBits = [96, 103, 120, 121, 122]

/** Three segments of three batches. The leader epoch rises with every second batch. */
function filled(offsets: readonly number[]) {
  const bench = new Bench()
  const paths = offsets.map((baseOffset, at) => {
    if (at % 3 === 0) bench.log.roll()
    const timestampMs = 1000 * (at + 1)
    bench.log.appendAsFollower(batch({ count: 2, baseOffset, leaderEpoch: at >> 1, timestampMs }))
    return bench.log.fileState.segments.active.file.path
  })
  const flip = (at: number, bit: number) =>
    bench.disk.flipBit(paths[at], (at % 3) * batchBytes * 8 + bit)
  return { bench, flip }
}

/** Returns the base offsets that a consumer gets, followed by the code of any error. */
function consume(bench: Bench, maxBytes: number): (number | string)[] {
  const seen = []
  try {
    for (let offset = 0; offset < bench.log.logEndOffset;) {
      const headers = headersIn(bench.read(offset, { maxBytes, minOneBatch: true }))
      seen.push(...headers.map(header => header.baseOffset))
      offset = headers.at(-1).lastOffset + 1
    }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    seen.push(error.code)
  }
  return seen
}

test.each(Object.entries(layouts))(
  'every reader of a %s log reports a flip',
  async (_, offsets) => {
    const { bench, flip } = filled(offsets)
    await bench.restart()
    let reportCount = 0
    bench.directory.onCorruption(() => reportCount++)
    for (const at of offsets.keys()) {
      for (let bit = 0; bit < 17 * 8; bit++) {
        flip(at, bit)
        reportCount = 0
        for (const maxBytes of [1, 10_000])
          expect(consume(bench, maxBytes), `bit ${bit}`).toEqual([
            ...offsets.slice(0, at),
            'CORRUPT',
          ])
        expect(() => bench.log.offsetForTimestamp(1000 * (at + 1))).toThrow(errorWith('CORRUPT'))
        expect(() => bench.log.truncateTo(offsets[at])).toThrow(errorWith('CORRUPT'))
        expect(reportCount).toBe(4)
        flip(at, bit)
      }
    }
    expect(consume(bench, 1)).toEqual(offsets)
  },
)

test.each([...offsetBits, ...epochBits])('compaction does not copy a flip in bit %i', bit => {
  const { bench, flip } = filled(layouts.compacted)
  const errors = []
  bench.directory.onCorruption((_topicId, _partition, error) => errors.push(error.code))
  flip(4, bit)
  const pass = bench.log.startCompaction(74, 0, true, { ...bench.config, cleanupCompact: true })
  expect(() => {
    while (pass.step());
  }).toThrow(errorWith('CORRUPT'))
  expect(errors).toEqual(['CORRUPT'])
})

test.each([
  ['contiguous', 'open', 9],
  ['contiguous', 'recovered', 9],
  ['compacted', 'open', 9],
  ['compacted', 'recovered', 9],
])('a %s log that is %s loses only the batch with a wrong offset', async (layout, mode, count) => {
  const offsets = layouts[layout]
  for (let at = 0; at < count; at++) {
    for (const bit of offsetBits) {
      const { bench, flip } = filled(offsets)
      bench.checkpointHighWatermark(bench.log.logEndOffset)
      await bench.clock.run(200)
      flip(at, bit)
      if (mode === 'recovered') bench.kill('process')
      await bench.directory.salvage(topicId, 0, 4)
      const kept = headersIn(bench.readAll()).filter(header => header.recordCount > 0)
      const keptOffsets = kept.map(header => header.baseOffset)
      expect(keptOffsets, `batch ${at}, bit ${bit}`).toEqual(offsets.toSpliced(at, 1))
    }
  }
})

test.each(['leader-epoch-checkpoint', 'partition.metadata'])(
  'no flip in %s changes the log',
  async name => {
    const offsets = layouts.contiguous
    for (const isClean of [true, false]) {
      for (let bit = 0, bitCount = 1; bit < bitCount; bit++) {
        const { bench } = filled(offsets)
        await bench.restart()
        if (isClean) await bench.directory.close({ brokerEpoch: 7 })
        const path = `${bench.logDirectory}/${name}`
        bitCount = bench.disk.content(path).length * 8
        bench.disk.flipBit(path, bit)
        bench.kill('process')
        expect(consume(bench, 10_000), `bit ${bit}`).toEqual(offsets)
        const epochs = offsets.map(offset => bench.log.leaderEpochAt(offset))
        expect(epochs, `bit ${bit}`).toEqual(offsets.map((_, at) => at >> 1))
      }
    }
  },
)

test.each(Object.entries(layouts))(
  'a sequential reader of a %s log reports a wrong offset after the index is evicted',
  (layout, offsets) => {
    for (const at of [1, 4, 5]) {
      for (const bit of offsetBits) {
        const { bench, flip } = filled(offsets)
        const read = offset => bench.read(offset, { maxBytes: 1, minOneBatch: true })
        const segment = bench.log.fileState.segments.at(Math.floor(at / 3))
        const nextOffset = headersIn(read(offsets[at - 1]))[0].lastOffset + 1
        segment.unload()
        expect(headersIn(read(nextOffset))[0].baseOffset).toBe(offsets[at])
        expect(segment.indexes === null).toBe(layout === 'contiguous')
        segment.unload()
        flip(at, bit)
        expect(() => read(nextOffset), `batch ${at}, bit ${bit}`).toThrow(errorWith('CORRUPT'))
      }
    }
  },
)

test('the scrubber indexes the gaps that an earlier release did not', async () => {
  const offsets = layouts.compacted
  const { bench, flip } = filled(offsets)
  const { segments } = bench.log.fileState
  for (const index of [0, 1]) {
    const snapshot = await segments.readAsync(() =>
      segments.snapshotContentAt(segments.at(index + 1).baseOffset),
    )
    segments.at(index).indexes.offsets.truncateTo(index)
    segments.writeSummary(segments.at(index), snapshot)
  }
  await bench.restart()
  const result = await checkLog(bench.log, { repairsDerivedFiles: true })
  expect(result).toMatchObject({ badRanges: [], badFiles: [] })
  await bench.restart()
  for (let at = 0; at < 6; at++) {
    for (const bit of offsetBits) {
      flip(at, bit)
      expect(consume(bench, 10_000)).toEqual([...offsets.slice(0, at), 'CORRUPT'])
      flip(at, bit)
    }
  }
  expect(consume(bench, 1)).toEqual(offsets)
  expect(bench.events.map(({ phrase }) => phrase)).not.toContain('segment indexes rebuilt')
})

test('a replica seals the compacted records that it has copied, so that recovery can check them', () => {
  const { bench, flip } = filled(layouts.compacted)
  bench.log.config = { ...bench.config, cleanupCompact: true }
  bench.checkpointHighWatermark(bench.log.logEndOffset)
  bench.log.maybeRollByAge(0)
  flip(7, 57)
  bench.kill('process')
  expect(bench.directory.corruptLog(topicId, 0).error.message).toContain('differs from the index')
})

test('a corrupt length is not mistaken for a batch that exceeds the fetch limit', async () => {
  const { bench, flip } = filled(layouts.contiguous)
  await bench.restart()
  const read = maxBytes => bench.read(0, { maxBytes, minOneBatch: false })
  expect(read(batchBytes - 1)).toHaveLength(0)
  flip(0, 11 * 8 + 7)
  expect(() => read(batchBytes)).toThrow(errorWith('CORRUPT'))
})

test.each([24, 39])('recovery rejects a last offset that bit %i puts outside its segment', bit => {
  const { bench, flip } = filled(layouts.contiguous)
  flip(8, bit)
  bench.kill('process')
  expect(consume(bench, 10_000)).toEqual(layouts.contiguous.slice(0, 8))
})

test.each([64, 2 ** 31])('recovery keeps a last batch that follows a real gap of %i', gap => {
  const { bench } = filled([0, 2 + gap])
  bench.kill('process')
  expect(consume(bench, 10_000)).toEqual([0, 2 + gap])
})

const stored = (bench: Bench) =>
  headersIn(bench.readAll())
    .filter(header => header.recordCount > 0)
    .map(header => [header.baseOffset, header.partitionLeaderEpoch])
const journalOf = ({ logDirectory }: Bench) => `${logDirectory}/${headerJournalName(0)}`

test.each(Object.entries(layouts))('recovery of a %s log accepts no flip', async (_, offsets) => {
  for (const count of [7, 8, 9]) {
    const written = offsets.slice(0, count).map((offset, at) => [offset, at >> 1])
    for (let at = 3; at < count; at++) {
      for (const bit of [...offsetBits, ...epochBits]) {
        const { bench, flip } = filled(offsets.slice(0, count))
        flip(at, bit)
        bench.kill('process')
        expect(stored(bench), `batch ${at}, bit ${bit}`).toEqual(written.slice(0, at))
      }
    }
  }
})

test('the journal forgets a truncated batch, which a retry may repeat in another epoch', () => {
  const { bench } = filled([0, 2, 4])
  bench.log.truncateTo(4)
  bench.log.appendAsFollower(batch({ count: 2, baseOffset: 4, leaderEpoch: 3, timestampMs: 3000 }))
  bench.kill('process')
  expect(stored(bench).at(-1)).toEqual([4, 3])
})

test('no flip in a journal changes the log', () => {
  for (let byte = 0; byte < 72; byte++) {
    const { bench } = filled([3, 9, 11])
    bench.disk.flipBit(journalOf(bench), byte * 8)
    bench.kill('process')
    expect(consume(bench, 1)).toEqual([3, 9, 11])
  }
})

test.each([
  ['a rollback', [9], [0, 2, 9]],
  ['a power loss', [9, 11], [0, 2, 9, 11]],
  ['a power loss', [9], [0, 2]],
])('after %s, the unrecorded batches %j leave %j', (cause, offsets, expected) => {
  const { bench } = filled([0, 2])
  const journal = Uint8Array.from(bench.disk.content(journalOf(bench)))
  for (const baseOffset of offsets)
    bench.log.appendAsFollower(batch({ count: 2, baseOffset, leaderEpoch: 1, timestampMs: 3000 }))
  bench.disk.writeFileAtomic(journalOf(bench), journal)
  if (cause === 'a rollback') {
    const inventory = `${parentOf(bench.logDirectory)}/${inventoryFileName}`
    bench.disk.writeFileAtomic(inventory, formatBlock(['open 1']))
  }
  for (let kills = 0; kills < 2; kills++) bench.kill('process')
  expect(consume(bench, 1)).toEqual(expected)
  const strays = bench.disk
    .list(parentOf(bench.logDirectory))
    .filter(name => name.endsWith('-stray'))
  expect(strays).toHaveLength(expected.includes(9) ? 0 : 1)
})

test('a flush syncs a journal entry before its batch', async () => {
  const { bench } = filled([0, 2])
  await bench.log.flush()
  bench.log.appendAsFollower(batch({ count: 2, baseOffset: 4, leaderEpoch: 1, timestampMs: 3000 }))
  const synced: string[] = []
  bench.disk.fault = (operation, path) => {
    if (operation === 'sync') synced.push(path)
    return null
  }
  await bench.log.flush()
  expect(synced).toEqual([journalOf(bench), bench.path(0)])
})

test('a journal that was copied before its segment does not invalidate a flushed batch', async () => {
  const { bench } = filled([0, 2])
  const journal = Uint8Array.from(bench.disk.content(journalOf(bench)))
  bench.log.appendAsFollower(batch({ count: 2, baseOffset: 4, leaderEpoch: 1, timestampMs: 3000 }))
  await bench.restart()
  bench.disk.writeFileAtomic(journalOf(bench), journal)
  bench.kill('process')
  expect(consume(bench, 1)).toEqual([0, 2, 4])
})

test.each(['restart', 'truncation'])('a gap that follows a %s is confirmed', async event => {
  const { bench, flip } = filled(event === 'restart' ? [0, 2] : [0, 2, 4])
  if (event === 'restart') await bench.restart()
  else bench.log.truncateTo(4)
  bench.log.appendAsFollower(batch({ count: 2, baseOffset: 40, leaderEpoch: 0, timestampMs: 3000 }))
  flip(1, 58)
  expect(consume(bench, 1)).toEqual([0, 'CORRUPT'])
})
