/* oxlint-disable vitest/no-standalone-expect -- the driver class runs inside the test */
import { must, type Offset, Prng } from '@trimaran/common'
import { decodeBatch, type DecodedRecord, encodeBatch, forEachBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { PartitionLog } from '../src/index.ts'
import { crashModes } from '../src/testing/index.ts'
import { Bench, firstFailure } from '@trimaran/test-support/log/fixtures'

const startMs = 1_700_000_000_000
const centuryMs = 3e12
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
const config = {
  cleanupCompact: true,
  cleanupDelete: false,
  segmentBytes: 900,
  indexIntervalBytes: 100,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 1000,
  retentionMs: -1,
  producerIdExpirationMs: 1e15,
}

interface Known {
  readonly key: string | null
  readonly value: string | null
  readonly headers: string
  readonly timestampMs: number
}
interface Sent {
  readonly bytes: Uint8Array
  readonly baseOffset: Offset
  readonly nextSequence: number
}

const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString()
const knownOf = ({ key, value, headers, timestampMs }: DecodedRecord): Known => ({
  key: text(key),
  value: text(value),
  headers: headers.map(header => `${header.key}:${text(header.value)}`).join(),
  timestampMs,
})

/**
 * Reads from the log's start, response by response. Returns the records, and the offset where the
 * reader ends.
 */
function readThrough(log: PartitionLog): {
  readonly records: Map<Offset, Known>
  readonly nextOffset: Offset
} {
  const records = new Map<Offset, Known>()
  let nextOffset = log.logStartOffset
  for (;;) {
    const limits = { maxBytes: 700, endOffset: log.logEndOffset, minOneBatch: true }
    const bytes = log.read(nextOffset, limits)
    if (bytes.length === 0) return { records, nextOffset }
    forEachBatch(bytes, (header, at) => {
      nextOffset = header.lastOffset + 1
      for (const record of decodeBatch(bytes, at).records) {
        if (record.offset >= log.logStartOffset) records.set(record.offset, knownOf(record))
      }
    })
  }
}

class History {
  readonly prng: Prng
  readonly trace: string[] = []
  readonly #known = new Map<Offset, Known>()
  readonly #newest = new Map<string, Offset>()
  readonly #producers = new Map<number, Sent>()
  #nextProducerId = 1
  /** Every in-sync replica has the records below this offset, so they are never truncated. */
  #committed: Offset = 0
  bench: Bench
  nowMs = startMs
  #epoch = 0
  /** This is true once records were deleted from the log's start. */
  #isTrimmed = false

  constructor(seed: number) {
    this.prng = new Prng(seed)
    // Two of three histories use a key table so small that passes end inside segments and batches.
    const compactionKeyBytesMax = [40, 100, undefined][seed % 3]
    this.bench = new Bench({ config, seed, compactionKeyBytesMax })
  }

  async step(): Promise<void> {
    const pick = this.prng.between(0, 99)
    if (pick < 47) this.append()
    else if (pick < 50) this.cut()
    else if (pick < 56) this.retry()
    else if (pick < 60) this.bench.log.roll()
    else if (pick < 78) this.compact()
    else if (pick < 84) this.reconfigure()
    else if (pick < 87) this.deleteRecords()
    else if (pick < 90) await this.bench.restart()
    else if (pick < 93) this.bench.kill('process')
    else if (pick < 96) await this.losePower()
    else this.move()
    const { logStartOffset, logEndOffset, segmentCount } = this.bench.log
    this.trace.push(`${pick}: ${logStartOffset}..${logEndOffset} in ${segmentCount}`)
    this.check()
  }

  append(): void {
    const { prng } = this
    const records = Array.from({ length: prng.between(1, 4) }, () => ({
      key: prng.chance(1, 15) ? null : Buffer.from(`k${prng.between(0, 12)}`),
      value: prng.chance(1, 5) ? null : Buffer.from(`${this.nowMs}`.repeat(prng.between(1, 10))),
      headers: prng.chance(1, 3) ? [{ key: 'é', value: prng.pick([null, Buffer.from('1')]) }] : [],
      timestampMs: prng.pick([-1, 0, 1000, this.nowMs, this.nowMs, this.nowMs + centuryMs]),
    }))
    const producerId = prng.chance(1, 2) ? -1 : this.#producerId()
    const baseSequence = this.#producers.get(producerId)?.nextSequence ?? 0
    const bytes = encodeBatch({
      records,
      compression: prng.pick(codecs),
      ...(producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence }),
    })
    const baseOffset = this.bench.log.logEndOffset
    const sent = {
      bytes: bytes.slice(),
      baseOffset,
      nextSequence: baseSequence + records.length,
    }
    const result = this.bench.log.appendAsLeader(bytes, this.#epoch)
    expect(result).toMatchObject({ kind: 'appended', baseOffset })
    for (const record of decodeBatch(bytes, 0).records) {
      const known = knownOf(record)
      this.#known.set(record.offset, known)
      if (known.key !== null) this.#newest.set(known.key, record.offset)
    }
    if (producerId >= 0) this.#producers.set(producerId, sent)
    if (prng.chance(2, 3)) this.#committed = this.bench.log.logEndOffset
  }

  #producerId(): number {
    if (this.#producers.size < 3) return this.#nextProducerId++
    return this.prng.pick([...this.#producers.keys()])
  }

  /** Simulates a new leader that lacks some of the uncommitted records. */
  cut(): void {
    const { log } = this.bench
    const from = Math.max(this.#committed, log.logStartOffset)
    log.truncateTo(this.prng.between(from, log.logEndOffset))
    this.#epoch++
    for (const offset of this.#known.keys())
      if (offset >= log.logEndOffset) this.#known.delete(offset)
    this.#newest.clear()
    for (const [offset, { key }] of this.#known) if (key !== null) this.#newest.set(key, offset)
    for (const [id, { baseOffset }] of this.#producers)
      if (baseOffset >= log.logEndOffset) this.#producers.delete(id)
  }

  /** Each producer sends its last batch again, as if the response had been lost. */
  retry(): void {
    for (const { bytes, baseOffset } of this.#producers.values()) {
      const result = this.bench.log.appendAsLeader(bytes.slice(), this.#epoch)
      expect(result).toMatchObject({ kind: 'duplicate', baseOffset })
    }
  }

  compact(): void {
    this.nowMs += this.prng.pick([0, 500, 2000])
    if (this.prng.chance(1, 2)) this.bench.log.roll()
    const pass = this.bench.log.startCompaction(this.#committed, this.nowMs)
    while (pass?.step());
  }

  reconfigure(): void {
    const { prng } = this
    this.bench.config = {
      ...this.bench.config,
      segmentBytes: prng.pick([700, 900, 5000]),
      indexIntervalBytes: prng.pick([0, 100, 4096]),
      deleteRetentionMs: prng.pick([0, 1000, 1e9]),
      timestampType: prng.pick(['CreateTime', 'LogAppendTime']),
      cleanupCompact: prng.chance(3, 4),
    }
    this.bench.log.config = this.bench.config
  }

  deleteRecords(): void {
    const { log, directory } = this.bench
    const to = Math.max(log.logStartOffset, this.#committed)
    log.incrementLogStartOffset(this.prng.between(log.logStartOffset, to))
    directory.checkpointRecoveryPoints()
    log.enforceRetention(this.#committed, this.nowMs)
    this.#isTrimmed = true
  }

  async losePower(): Promise<void> {
    await this.bench.log.flush()
    this.bench.directory.checkpointRecoveryPoints()
    this.bench.kill(this.prng.pick(crashModes))
    this.#forgetProducers()
  }

  /** Producers whose last batches were deleted may be known by a snapshot alone. */
  #forgetProducers(): void {
    if (this.#isTrimmed) this.#producers.clear()
  }

  /** Another broker replicates the log, fetch by fetch, and becomes the leader. */
  move(): void {
    const { log } = this.bench
    const other = new Bench({ config: this.bench.config, seed: this.prng.between(1, 1e6) })
    const copy = other.log
    if (log.logStartOffset > 0) copy.truncateFullyAndStartAt(log.logStartOffset)
    const maxBytes = this.prng.pick([100, 700, 100_000])
    for (;;) {
      const limits = { maxBytes, endOffset: log.logEndOffset, minOneBatch: true }
      const bytes = log.read(copy.logEndOffset, limits)
      if (bytes.length === 0) break
      copy.appendAsFollower(bytes.slice())
    }
    expect(copy.logEndOffset).toBe(log.logEndOffset)
    this.#committed = log.logEndOffset
    other.directory.checkpointRecoveryPoints()
    this.bench = other
    this.#forgetProducers()
  }

  check(): void {
    const { log } = this.bench
    const { records, nextOffset } = readThrough(log)
    expect(nextOffset, 'where a reader ends').toBe(log.logEndOffset)
    const last = new Map<string, Offset>()
    for (const [offset, record] of records) {
      expect(record).toEqual(this.#known.get(offset))
      if (record.key !== null) last.set(record.key, offset)
    }
    for (const [key, offset] of this.#newest) {
      const isDeletion = must(this.#known.get(offset), `record ${offset}`).value === null
      if (isDeletion && !last.has(key)) continue
      const expected = offset < log.logStartOffset ? undefined : offset
      expect(last.get(key), `the last record of ${key}`).toBe(expected)
    }
    this.#checkTimes(records)
  }

  #checkTimes(records: ReadonlyMap<Offset, Known>): void {
    const { log } = this.bench
    let largestMs = -1
    for (const { timestampMs } of records.values()) largestMs = Math.max(largestMs, timestampMs)
    for (const wantedMs of [0, 1, startMs, this.nowMs, largestMs, largestMs + 1]) {
      if (wantedMs < 0) continue
      const found = [...records].find(([, { timestampMs }]) => timestampMs >= wantedMs)
      expect(log.offsetForTimestamp(wantedMs)?.offset, `time ${wantedMs}`).toBe(found?.[0])
    }
    expect(log.maxTimestamp()?.timestampMs ?? -1, 'the largest timestamp').toBe(largestMs)
  }
}

test('in random histories a compacted log keeps the newest record of each key, can be copied, and recognizes retries', async () => {
  expect(await firstFailure({ seeds: 20, steps: 80 }, seed => new History(seed))).toBe(null)
})
