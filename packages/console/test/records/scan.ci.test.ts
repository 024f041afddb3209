import { setImmediate as nextTurn } from 'node:timers/promises'
import { ConnectionError, earliest } from '@trimaran/client'
import { encodeBatch, encodeMarkerBatch, assignOffsetAndEpoch } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { collector } from '../../../runtime/src/heap-memory.ts'
import { splitIntoBatches, DecompressedBatch } from '../../src/records/batches.ts'
import { encodeCursor, parseCursor, resolveRange } from '../../src/records/range.ts'
import { Scan } from '../../src/records/scan.ts'
import { searchBudget } from '../../src/records/search.ts'
import { TopicReader } from '../../src/records/topic-log.ts'

const seeded = { seed: 38, numRuns: 150 }

/** A batch is either a marker, or records with the number of offsets compacted away before each. */
const batchPlan = fc.record({
  holes: fc.array(fc.constantFrom(0, 0, 0, 1, 500), { maxLength: 12 }),
  valueBytes: fc.constantFrom(1, 1, 30, 200),
  compression: fc.constantFrom('none', 'none', 'lz4'),
})

function partitionOf(plans, partition: number) {
  const batches = []
  const records = []
  let end = 0
  for (const { holes, valueBytes, compression } of plans) {
    const baseOffset = end
    const own = holes.map(hole => {
      const offset = (end += hole + 1) - 1
      records.push({ partition, offset, timeMs: offset * 10 + partition })
      return {
        offsetDelta: offset - baseOffset,
        timestampMs: offset * 10 + partition,
        value: Buffer.alloc(valueBytes),
      }
    })
    const marker = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, isCommit: true }
    const bytes =
      own.length === 0
        ? encodeMarkerBatch(marker, end++ * 10 + partition)
        : encodeBatch({ records: own, compression })
    assignOffsetAndEpoch(bytes, 0, baseOffset, 0)
    batches.push({ bytes, end })
  }
  return { batches, records, end }
}

/** Mimics a leader with small fetches: the first batch is complete, and the last is truncated. */
const logOf = (partitions, fetchBytes: number) => ({
  async fetch(partition: number, offset: number) {
    const rest = partitions[partition].batches
      .filter(({ end }) => end > offset)
      .map(({ bytes }) => bytes)
    const records = Buffer.concat(rest).subarray(0, Math.max(fetchBytes, rest[0].length))
    return { batches: splitIntoBatches(records, []), bytes: records.length }
  },
})

function scanOf(log, spans, options) {
  const toRow = ({ partition, record, gap }) => ({
    partition,
    offset: record.offset,
    timeMs: record.timestampMs,
    gap,
  })
  return new Scan(
    {
      log,
      isBackward: true,
      toRow,
      signal: new AbortController().signal,
      ...options,
      budget: { ...searchBudget, rows: 500, ...options.budget },
    },
    spans.map(span => [span, { start: 0, stable: options.stable ?? Infinity, end: Infinity }]),
  )
}

const rowsOf = async (scan: Scan<never>) => (await Array.fromAsync(scan.steps())).flat()

test('paging by cursor returns each matching record once and in order, for any batches and budgets', async () => {
  const given = fc.record({
    plans: fc.array(fc.array(batchPlan, { maxLength: 10 }), { minLength: 1, maxLength: 3 }),
    isBackward: fc.boolean(),
    fetchBytes: fc.constantFrom(1, 400, 100_000),
    rows: fc.constantFrom(1, 7, 500),
    bytes: fc.constantFrom(1, 1000, Infinity),
    every: fc.constantFrom(1, 3, 1000),
    stable: fc.constantFrom(5, Infinity),
    cut: fc.nat(3),
  })
  await fc.assert(
    fc.property(
      given,
      async ({ plans, isBackward, fetchBytes, rows, bytes, every, stable, cut }) => {
        const partitions = plans.map(partitionOf)
        let spans = partitions.map(({ end }, partition) => {
          const from = Math.min(cut, end)
          const to = Math.max(from, end - cut)
          return { partition, from, position: isBackward ? to : from, to }
        })
        const inRange = partitions.flatMap(({ records }, at) =>
          records.filter(({ offset }) => offset >= spans[at].from && offset < spans[at].to),
        )
        const byTime = (a, b) => (isBackward ? b.timeMs - a.timeMs : a.timeMs - b.timeMs)
        const toRow = ({ partition, record }) =>
          record.offset % every === 0
            ? { partition, offset: record.offset, timeMs: record.timestampMs }
            : null
        const found = []
        let searched = 0
        for (let pause = 'rows'; pause !== null;) {
          const scan = scanOf(logOf(partitions, fetchBytes), spans, {
            isBackward,
            stable,
            toRow,
            budget: { rows, bytes },
          })
          const page = await rowsOf(scan)
          expect(page.length).toBeLessThanOrEqual(rows)
          found.push(...page)
          searched += scan.searched
          pause = scan.pause
          spans = parseCursor(
            encodeCursor({ topicId: 'a-b_c', isBackward, spans: scan.spans }),
          ).spans
        }
        // A paused search returns what it has, though another partition may still hold an earlier
        // record.
        expect(bytes === Infinity ? found : found.toSorted(byTime)).toEqual(
          inRange.filter(({ offset }) => offset % every === 0).sort(byTime),
        )
        expect(searched).toBe(inRange.length)
      },
    ),
    seeded,
  )
})

test('compacted offsets count as a gap, but a marker does not', async () => {
  const plain = { valueBytes: 1, compression: 'none' }
  const partition = partitionOf(
    [
      { ...plain, holes: [0, 2] },
      { ...plain, holes: [] },
      { ...plain, holes: [0, 500] },
    ],
    0,
  )
  const gaps = async (isBackward: boolean) => {
    const span = {
      partition: 0,
      from: 0,
      position: isBackward ? partition.end : 0,
      to: partition.end,
    }
    const rows = await rowsOf(scanOf(logOf([partition], 1), [span], { isBackward }))
    return rows.map(({ offset, gap }) => `${offset}:${gap}`).join(' ')
  }
  expect(await gaps(false)).toBe('0:0 3:2 5:0 506:500')
  expect(await gaps(true)).toBe('506:0 5:500 3:0 0:2')
})

/** A partition of 10 GB, in batches of 100 KB. */
function hugeLog() {
  const records = Array.from({ length: 10 }, () => ({
    timestampMs: 1,
    value: Buffer.alloc(10_000),
  }))
  const batch = encodeBatch({ records })
  const log = {
    fetched: 0,
    async fetch(_partition: number, offset: number, { maxBytes }) {
      const bytes = Buffer.concat([batch, batch, batch]).subarray(0, maxBytes)
      for (const at of [0, 1])
        assignOffsetAndEpoch(bytes, at * batch.length, offset - (offset % 10) + 10 * at, 0)
      log.fetched += bytes.length
      return { batches: splitIntoBatches(bytes, []), bytes: bytes.length }
    },
  }
  return { log, spans: [{ partition: 0, from: 0, position: 1_000_000, to: 1_000_000 }] }
}

test('a search that finds nothing in 10 GB pauses after 256 MB, and has fetched little more', async () => {
  const { log, spans } = hugeLog()
  const scan = scanOf(log, spans, {
    toRow: () => null,
    budget: { bytesPerSecond: 1e12, timeMs: Infinity },
  })
  expect(await rowsOf(scan)).toEqual([])
  expect(scan.pause).toBe('bytes')
  expect(scan.bytes).toBeGreaterThanOrEqual(256_000_000)
  expect(scan.bytes).toBeLessThan(256_200_000)
  expect(scan.spans[0].position).toBe(1_000_000 - scan.searched)
  expect(log.fetched).toBeLessThan(1.4 * scan.bytes)
})

test('a search reads at most 32 MB/s, pauses at its time limit, and stops when the client disconnects', async () => {
  const { log, spans } = hugeLog()
  const scan = scanOf(log, spans, { toRow: () => null, budget: { timeMs: 150 } })
  await rowsOf(scan)
  expect(scan.pause).toBe('time')
  expect(log.fetched).toBeLessThan(32_000 * scan.tookMs + 2_500_000)
  const closed = scanOf(log, spans, { toRow: () => null, signal: AbortSignal.timeout(10) })
  await expect(rowsOf(closed)).rejects.toThrow(/abort/)
})

test.each([
  ['every record', true],
  ['no record', false],
])('a search of 600 partitions that matches %s holds the data of few', async (_, isMatch) => {
  // A frozen clock throttles the scan, however fast the machine is.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => clock.mockRestore())
  const plan = { holes: [0, 0], valueBytes: 2000, compression: 'none' }
  const partitions = Array.from({ length: 600 }, (_, at) => partitionOf([plan, plan, plan], at))
  const spans = partitions.map(({ end: to }, partition) => ({
    partition,
    from: 0,
    position: 0,
    to,
  }))
  const [fetched, created] = [[], []]
  const countLive = references => references.filter(each => each.deref() !== undefined).length
  let live
  const log = {
    leaderOf: () => 1,
    async fetch(partition: number, offset: number) {
      if (partition === partitions.length - 1) {
        // A weak reference keeps its target until the end of the turn.
        await nextTurn()
        collector()()
        live = { fetches: countLive(fetched), rows: countLive(created) }
      }
      const chunk = await logOf(partitions, Infinity).fetch(partition, offset)
      fetched.push(new WeakRef(chunk.batches.at(-1)))
      return chunk
    },
  }
  const toRow = ({ partition, record: { offset, timestampMs: timeMs } }) => {
    const row = { partition, offset, timeMs }
    created.push(new WeakRef(row))
    return isMatch ? row : null
  }
  const budget = { rows: 100, bytesPerSecond: 1e12 }
  const rows = await rowsOf(scanOf(log, spans, { isBackward: false, toRow, budget }))
  const oldestFirst = partitions.flatMap(each => each.records).sort((a, b) => a.timeMs - b.timeMs)
  expect(rows).toEqual(isMatch ? oldestFirst.slice(0, 100) : [])
  expect(live.fetches).toBeLessThan(110)
  expect(live.rows).toBeLessThan(440)
  // The limit must not cost a second fetch.
  expect(fetched).toHaveLength(partitions.length)
})

test('the newest records of 500 partitions take few requests, and some may be large', async () => {
  const batchesOf = (count: number, valueBytes: number) =>
    Array(count).fill({ holes: [0], valueBytes, compression: 'none' })
  // A window of 64 records exceeds a partition's share of a fetch, as does one large batch.
  const partitions = Array.from({ length: 500 }, (_, at) =>
    partitionOf([...batchesOf(19, 1000), ...batchesOf(1, at === 490 ? 300_000 : 1000)], at),
  )
  const responseBytes = []
  async function request(_api, { maxBytes, topics }) {
    let total = 0
    const results = topics[0].partitions.map(({ partition, fetchOffset, partitionMaxBytes }) => {
      const rest = partitions[partition].batches.slice(fetchOffset).map(({ bytes }) => bytes)
      // As in Kafka, only the first batch of a response can exceed the limits.
      const limit = Math.min(partitionMaxBytes, maxBytes - total)
      const size = Math.max(0, limit, total === 0 ? rest[0].length : 0)
      const records = Buffer.concat(rest).subarray(0, size)
      total += records.length
      return { partitionIndex: partition, errorCode: 0, records }
    })
    responseBytes.push(total)
    return { errorCode: 0, responses: [{ partitions: results }] }
  }
  const leaders = partitions.map((_, at) => ({ partitionIndex: at, leaderId: at % 3 }))
  const topic = async () => ({ topicId: 'id', partitions: leaders })
  const log = await TopicReader.open({ topic, broker: async () => ({ request }) }, 'orders')
  const spans = partitions.map(({ end: to }, partition) => ({
    partition,
    from: 0,
    position: to,
    to,
  }))
  const rows = await rowsOf(scanOf(log, spans, { budget: { rows: 100, timeMs: Infinity } }))
  const newestFirst = partitions
    .flatMap(each => each.records)
    .sort((a, b) => b.timeMs - a.timeMs)
    .slice(0, 100)
  expect(rows).toMatchObject(newestFirst)
  expect(responseBytes.length).toBeLessThan(75)
  expect(responseBytes.filter(bytes => bytes > 256 * 1024)).toHaveLength(1)
})

/** Opens a topic whose partitions all have one leader, which responds with `request`. */
function openTopic(partitionCount: number, request) {
  const partitions = Array.from({ length: partitionCount }, (_, at) => ({
    partitionIndex: at,
    leaderId: 2,
  }))
  const topic = async () => ({ topicId: 'id', partitions })
  return TopicReader.open({ topic, broker: async () => ({ request }) }, 'orders')
}

test.each([
  ['responds without it', false],
  ['cannot relay the batch of another partition', true],
])('a tiered partition is fetched alone if its leader %s', async (_, isTooLarge) => {
  const [{ bytes }] = partitionOf([{ holes: [0], valueBytes: 1, compression: 'none' }], 0).batches
  // A leader waits for a download from tiered storage only if no other partition has records.
  async function request(_api, { topics: [{ partitions }] }) {
    const last = partitions.at(-1).partition
    if (last !== 0 && isTooLarge) throw new ConnectionError('a:1: the answer has 70000000 bytes')
    const result = { partitionIndex: last, errorCode: 0, records: bytes }
    return { errorCode: 0, responses: [{ partitions: [result] }] }
  }
  const log = await openTopic(2, request)
  const readAhead = [{ partition: 1, offset: 0, isStable: true, onData() {} }]
  const fetched = await log.fetch(0, 0, { maxBytes: 1000, isStable: true, readAhead })
  expect(fetched).toMatchObject({ bytes: bytes.length })
})

test('records that arrive between two offset requests are not taken for an open transaction', async () => {
  let endOffset = 0
  async function request(_api, { topics: [{ partitions }] }) {
    endOffset += 10
    const offset = partitions[0].timestamp === earliest ? 0 : endOffset
    return {
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }],
    }
  }
  const range = await resolveRange(await openTopic(1, request), { committed: true }, true)
  const [[, { stable, end }]] = range.spans
  expect({ blocked: range.blocked, stable }).toEqual({ blocked: [], stable: end })
})

test('a corrupt batch is reported and skipped, and a search continues after retention removes records', async () => {
  const plan = { holes: [0, 0], valueBytes: 5, compression: 'none' }
  const partition = partitionOf([plan, plan, plan, plan], 0)
  partition.batches[2].bytes[70] ^= 1
  const { fetch } = logOf([partition], 1)
  const log = {
    fetch: (at: number, offset: number) =>
      offset < 2 ? { why: 'gone', isOutOfRange: true } : fetch(at, offset),
    bounds: () => new Map([[0, { start: 2, stable: 8, end: 8 }]]),
  }
  const scan = scanOf(log, [{ partition: 0, from: 0, position: 8, to: 8 }], {})
  expect((await rowsOf(scan)).map(row => row.offset)).toEqual([7, 6, 3, 2])
  expect(scan.notices).toEqual([
    'Skipped the batch at offsets 4 to 5 of partition 0: checksum mismatch.',
  ])
  expect([scan.pause, scan.unreadable]).toEqual([null, []])
})

test('a search pauses in the middle of a large batch at its time limit', async () => {
  const plan = {
    holes: Array.from({ length: 10_000 }, () => 0),
    valueBytes: 0,
    compression: 'none',
  }
  const spans = [{ partition: 0, from: 0, position: 10_000, to: 10_000 }]
  const scan = scanOf(logOf([partitionOf([plan], 0)], 1), spans, {
    toRow: () => null,
    budget: { timeMs: 0 },
  })
  await rowsOf(scan)
  expect([scan.pause, scan.searched, scan.spans[0].position]).toEqual(['time', 4096, 10_000 - 4096])
})

test('a record with more than 10,000 headers is reported and skipped', () => {
  const headers = Array.from({ length: 10_001 }, () => ({ key: '', value: null }))
  const [batch] = splitIntoBatches(encodeBatch({ records: [{ timestampMs: 1, headers }] }), [])
  expect(DecompressedBatch.decompress(batch, 3)).toBe(
    'Skipped the batch at offset 0 of partition 3: a record has more than 10,000 headers.',
  )
})

test('a batch that is too large to relay is requested only once', async () => {
  let fetches = 0
  const request = async () => {
    fetches++
    throw new ConnectionError('a:1: the answer has 70000000 bytes, and a console gets 67108864')
  }
  const log = await openTopic(1, request)
  const { why } = await log.fetch(0, 7, { maxBytes: 1, isStable: true })
  expect([why, fetches]).toEqual([
    'the batch at offset 7 is 70 MB, too large to relay, so only the console of node 2 can read it',
    1,
  ])
})

test('any text parses as a cursor or is rejected', async () => {
  const text = fc.stringMatching(/^x\.(newest|old)(\.[0-9az-]{0,14}(-[0z]{1,12}){2,3}){0,3}$/)
  const outcomeOf = (cursor: string) => {
    try {
      return parseCursor(cursor).spans.every(
        ({ from, position, to }) => from <= position && position <= to && Number.isSafeInteger(to),
      )
    } catch (error) {
      return error.status === 400
    }
  }
  await fc.assert(
    fc.property(text, cursor => void expect(outcomeOf(cursor)).toBe(true)),
    seeded,
  )
})
