import { concatBytes, runToCompletion, sleepFor } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { offsetAfter } from '@trimaran/log'
import { emptyRemoteLog } from '@trimaran/metadata'
import { encodeBatch, forEachBatch } from '@trimaran/protocol'
import { encodeChunk } from '../../src/format/chunk.ts'
import { encodeJson } from '../../src/format/document.ts'
import { chunkKey, indexKey } from '../../src/format/keys.ts'
import { TierMonitor } from '../../src/monitor.ts'
import { RemoteReader } from '../../src/read/remote-reader.ts'

export const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, at) => from + at)

/** A batch with one record per timestamp. */
export const batchAt = (baseOffset: number, timestamps = [baseOffset], valueBytes = 180) =>
  encodeBatch({
    baseOffset,
    partitionLeaderEpoch: 3,
    records: timestamps.map(timestampMs => ({
      key: null,
      value: new Uint8Array(valueBytes),
      headers: [],
      timestampMs,
    })),
  })

/** A batch whose record was removed by compaction. Only its header is ever read. */
export function emptyBatchAt(baseOffset: number, timestampMs = baseOffset): Uint8Array {
  const header = new Uint8Array(batchAt(baseOffset, [timestampMs]).subarray(0, 61))
  new DataView(header.buffer).setInt32(8, 49)
  new DataView(header.buffer).setInt32(57, 0)
  return header
}

export const batchBytes = batchAt(0).length
export const chunkBytes = 4 * batchBytes

/** Chunks of four batches, each with one record. */
export const denseChunks = (count: number) =>
  range(0, count).map(at => ({
    batches: range(4 * at, 4 * at + 4).map(offset => batchAt(offset)),
    endOffset: 4 * at + 4,
  }))

export function baseOffsetsOf(records: Uint8Array): number[] {
  const offsets: number[] = []
  forEachBatch(records, ({ baseOffset }) => void offsets.push(baseOffset))
  return offsets
}

const groupsOf = (items, size: number) =>
  range(0, Math.ceil(items.length / size)).map(at => items.slice(at * size, (at + 1) * size))

const extentOf = entries => ({
  baseOffset: entries[0].baseOffset,
  endOffset: entries.at(-1).endOffset,
  sizeBytes: entries.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  maxTimestampMs: Math.max(...entries.map(({ maxTimestampMs }) => maxTimestampMs)),
})

/** A reader over a store with latency. As by default, its cache has the size of 32 chunks. */
export class ReaderFixture {
  readonly clock = new SimClock()
  readonly objects = new Map<string, Uint8Array>()
  readonly requests: string[] = []
  readonly config = { cacheBytes: 32 * chunkBytes, downloadsMax: 10, fetchBytesPerSecond: Infinity }
  readonly monitor = new TierMonitor({ brokerId: 1, clock: this.clock, logEvent() {}, emit() {} })
  readonly reader = new RemoteReader({
    clock: this.clock,
    store: { location: 'memory://', get: key => this.#get(key) },
    monitor: this.monitor,
    config: () => this.config,
    isStopped: () => false,
  })
  latencyMs = 50
  failure: Error | null = null
  peakRequests = 0
  peakBytes = 0
  #runningRequests = 0
  #partitionCount = 0
  readonly #waiters = new Map<number, () => void>()

  constructor(config = {}) {
    Object.assign(this.config, config)
  }

  get chunkRequests(): string[] {
    return this.requests.filter(key => key.endsWith('.chunk'))
  }

  addPartition(chunks, { chunksPerSegment = 4, segmentsPerPage = 2, startOffset = 0 } = {}) {
    const partition = this.#partitionCount++
    let baseOffset = 0
    const segments = groupsOf(chunks, chunksPerSegment).map((group, segment) => {
      const key = `${partition}/segment-${segment}`
      const index = group.map(({ batches, endOffset, aborted = [] }, number) => {
        const encoded = encodeChunk(
          { records: concatBytes(batches), aborted },
          baseOffset,
          endOffset,
        )
        this.objects.set(chunkKey(key, number), concatBytes(encoded.parts))
        baseOffset = endOffset
        return encoded.entry
      })
      this.objects.set(indexKey(key), encodeJson('index', index))
      return { key, ...extentOf(index) }
    })
    const groups = groupsOf(segments, segmentsPerPage)
    const pages = groups.slice(0, -1).map((group, page) => {
      const key = `${partition}/page-${page}`
      this.objects.set(key, encodeJson('page', group))
      return { key, segmentCount: group.length, ...extentOf(group) }
    })
    const manifestKey = `${partition}/manifest`
    this.objects.set(manifestKey, encodeJson('manifest', { pages, segments: groups.at(-1) }))
    const { endOffset, maxTimestampMs: retentionTimestampMs } = extentOf(segments)
    const log = { manifestKey, startOffset, endOffset, retentionTimestampMs }
    return {
      topicName: 'orders',
      leaderEpoch: 3,
      log: { ...emptyRemoteLog('topic', partition), ...log },
      wake: () => this.#waiters.get(partition)?.(),
    }
  }

  /** One attempt of a fetch, which returns one batch each for at most four partitions. */
  attempt(parts, limits = {}) {
    let servedCount = 0
    const positions = parts.map(part => ({ localStartOffset: part.source.log.endOffset, ...part }))
    const reads = positions.map(position => {
      const read = this.reader.read(position, {
        maxBytes: 0,
        minOneBatch: servedCount < 4,
        endOffset: Infinity,
        reader: 'readCommitted',
        ...limits,
      })
      position.hasRecords = read.fetched?.records.length > 0
      if (position.hasRecords) servedCount++
      return read
    })
    const partitions = positions.map(each => ({ ...each, position: () => each }))
    runToCompletion(this.reader.prefetch(partitions))
    return reads
  }

  /** Has no timeout, so a lost wakeup fails the test. */
  async fetch(parts, limits = {}) {
    for (;;) {
      const reads = this.attempt(parts, limits)
      if (reads.some(({ kind }) => kind !== 'pending')) return reads
      const { promise, resolve } = Promise.withResolvers<void>()
      for (const { source } of parts) this.#waiters.set(source.log.partition, resolve)
      await promise
    }
  }

  async read(source, fetchOffset: number, limits = {}) {
    return (await this.finish(this.fetch([{ source, fetchOffset }], limits)))[0]
  }

  /** Returns the base offsets read from each source. Served partitions move to the end. */
  async consume(sources, pollMs = 1): Promise<number[][]> {
    const all = sources.map(source => ({
      source,
      fetchOffset: source.log.startOffset,
      offsets: [],
    }))
    for (const open = new Set(all); open.size > 0; await sleepFor(this.clock, pollMs)) {
      const parts = [...open]
      for (const [at, read] of (await this.fetch(parts)).entries()) {
        const part = parts[at]
        if (read.kind === 'failed') throw read.error
        if (read.kind === 'exhausted') open.delete(part)
        if (read.kind !== 'records' || read.fetched.records.length === 0) continue
        part.offsets.push(...baseOffsetsOf(read.fetched.records))
        part.fetchOffset = offsetAfter(read.fetched.records, part.fetchOffset)
        open.delete(part)
        open.add(part)
      }
    }
    return all.map(({ offsets }) => offsets)
  }

  search(source, target, localMatch = null, localStartOffset = source.log.endOffset) {
    return this.reader.search(source, { target, localMatch, localStartOffset })
  }

  /** Runs the clock until the promise settles. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isSettled = false
    void Promise.allSettled([work]).then(() => (isSettled = true))
    const deadlineMs = this.clock.nowMs + 3_600_000
    do {
      await new Promise(setImmediate)
      if (isSettled) return work
    } while (this.clock.step(deadlineMs))
    throw new Error('the read made no progress')
  }

  async #get(key: string) {
    this.requests.push(key)
    this.peakRequests = Math.max(this.peakRequests, ++this.#runningRequests)
    this.peakBytes = Math.max(this.peakBytes, this.reader.cachedBytes)
    await sleepFor(this.clock, this.latencyMs)
    this.#runningRequests--
    if (this.failure !== null) throw this.failure
    return this.objects.has(key)
      ? { bytes: new Uint8Array(this.objects.get(key)), version: '' }
      : null
  }
}
