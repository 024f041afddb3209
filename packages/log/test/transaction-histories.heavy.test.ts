/* oxlint-disable vitest/no-standalone-expect -- the driver class runs inside the test */
import { must, type Offset, Prng } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { decodeMarkerBatch, encodeBatch, forEachBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Bench, firstFailure, forgetProducers, marker } from '@trimaran/test-support/log/fixtures'

const config = {
  cleanupCompact: true,
  cleanupDelete: false,
  segmentBytes: 400,
  indexIntervalBytes: 100,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 3,
  producerIdExpirationMs: 1e15,
}

/** Each batch has one record or is a marker, so its place in the model is its offset. */
interface Written {
  readonly producerId: number
  readonly key?: number
  readonly isCommit?: boolean
}

/**
 * Reads as kafkajs does, which takes aborted transactions from the head of the list. Returns the
 * offsets that it sees.
 */
function readCommitted(bench: Bench, from: Offset, endOffset: Offset, maxBytes: number): Offset[] {
  const seen: Offset[] = []
  for (let offset = from; offset < endOffset;) {
    const start = offset
    const bytes = bench.read(start, { endOffset, maxBytes, minOneBatch: true })
    if (bytes.length === 0) break
    forEachBatch(bytes, header => (offset = header.lastOffset + 1))
    const listed = bench.log.abortedTransactions(start, offset)
    const aborted = new Set<number>()
    forEachBatch(bytes, ({ baseOffset, producerId, isControl, recordCount }, at) => {
      while ((listed[0]?.firstOffset ?? Infinity) <= baseOffset)
        aborted.add(must(listed.shift(), 'an entry').producerId)
      if (isControl && decodeMarkerBatch(bytes, at)?.isCommit === false) aborted.delete(producerId)
      if (!isControl && recordCount > 0 && !aborted.has(producerId)) seen.push(baseOffset)
    })
  }
  return seen
}

class History {
  readonly bench: Bench
  readonly trace: string[] = []
  readonly #prng: Prng
  readonly #model: Written[] = []
  #highWatermark = 0
  #nowMs = 1_700_000_000_000

  constructor(seed: number) {
    this.#prng = new Prng(seed)
    // Two of three histories use a key table so small that passes end inside segments and batches.
    const compactionKeyBytesMax = [40, 100, undefined][seed % 3]
    this.bench = new Bench({ config, seed, compactionKeyBytesMax })
  }

  async step(): Promise<void> {
    this.#nowMs++
    if (this.#model.length === 0 || this.#prng.chance(3, 5)) this.#write()
    else await this.#disturb()
    await flushMicrotasks()
    this.#model.length = this.bench.log.logEndOffset
    this.#check(this.bench)
  }

  #write(): void {
    const { bench } = this
    const prng = this.#prng
    const producerId = prng.between(1, 3)
    const entry = bench.log.producer(producerId)
    const producerEpoch = entry?.producerEpoch ?? 0
    const timestampMs = this.#nowMs
    if (prng.chance(2, 5)) {
      const committed = prng.chance(1, 2)
      // Producer 1 keeps its epoch, as under transaction version 1.
      const epoch = producerEpoch + (producerId === 1 ? 0 : 1)
      bench.appendBytes(marker({ producerId, producerEpoch: epoch, committed, timestampMs }), 0)
      this.#model.push({ producerId, isCommit: committed })
    } else {
      const key = prng.between(0, 20)
      const baseSequence = (entry?.batches.at(-1)?.lastSequence ?? -1) + 1
      const records = [{ key: Uint8Array.of(key), value: Uint8Array.of(0), timestampMs }]
      bench.appendBytes(
        encodeBatch({ records, producerId, producerEpoch, baseSequence, isTransactional: true }),
        0,
      )
      this.#model.push({ producerId, key })
    }
    this.trace.push(`${this.#model.length - 1} ${JSON.stringify(this.#model.at(-1))}`)
  }

  async #disturb(): Promise<void> {
    const { bench } = this
    const { log } = bench
    const prng = this.#prng
    const events = Object.entries({
      replicate: () => {
        this.#highWatermark = prng.between(this.#highWatermark, log.logEndOffset)
        return log.flush()
      },
      compact: () => {
        const pass = log.startCompaction(this.#highWatermark, this.#nowMs)
        for (let steps = prng.between(5, 100); steps > 0 && pass?.step(); steps--);
      },
      truncate: () => log.truncateTo(prng.between(this.#highWatermark, log.logEndOffset)),
      deleteRecords: () => log.incrementLogStartOffset(prng.between(0, this.#highWatermark >> 1)),
      expire: () => forgetProducers(bench),
      retain: () => log.enforceRetention(this.#highWatermark, this.#nowMs),
      restart: () => bench.restart(),
      losePower: () => bench.kill('lose-all'),
      loseCaches: () => {
        bench.disk.crash('process')
        for (const name of bench.disk.list(bench.logDirectory)) {
          if (/\.(snapshot|txnindex)$/.test(name) && prng.chance(1, 2))
            bench.disk.removeFile(`${bench.logDirectory}/${name}`)
        }
        bench.open()
      },
      copy: () => {
        const copy = new Bench({ config })
        copy.log.truncateFullyAndStartAt(log.logStartOffset)
        copy.log.appendAsFollower(bench.readAll())
        this.#check(copy)
      },
    })
    const [name, run] = must(
      events[prng.between(0, prng.chance(1, 3) ? 1 : events.length - 1)],
      'an event',
    )
    await run()
    this.trace.push(`${name}: high watermark ${this.#highWatermark}, end ${bench.log.logEndOffset}`)
  }

  #check(bench: Bench): void {
    const { log } = bench
    const replicated = this.#model.slice(0, this.#highWatermark)
    const records = replicated.flatMap(({ key, producerId }, offset) => {
      const end = replicated.find(
        (each, at) => at > offset && each.producerId === producerId && each.key === undefined,
      )
      return key === undefined ? [] : [{ offset, key, isCommit: end?.isCommit }]
    })
    const firstUndecided = (from: Offset): Offset =>
      records.find(each => each.isCommit === undefined && each.offset >= from)?.offset ??
      this.#highWatermark
    // A replica may or may not have state for the part of a transaction below its log start offset.
    const stable = log.lastStableOffset(this.#highWatermark)
    expect(stable).toBeGreaterThanOrEqual(firstUndecided(0))
    expect(stable).toBeLessThanOrEqual(firstUndecided(log.logStartOffset))
    const from = this.#prng.between(log.logStartOffset, stable)
    const committed = records.filter(({ offset, isCommit }) => isCommit && offset >= from)
    const newest = [...new Map(committed.map(({ key, offset }) => [key, offset])).values()]
    const seen = readCommitted(bench, from, stable, this.#prng.between(1, 500))
    expect({
      aborted: seen.filter(offset => !committed.some(each => each.offset === offset)),
      lost: newest.filter(offset => offset < stable && !seen.includes(offset)),
    }).toEqual({ aborted: [], lost: [] })
  }
}

test.each([1, 11, 21, 31])(
  'a read_committed reader sees what was committed and nothing else, whatever happens to the log (T2), from seed %i',
  async firstSeed => {
    expect(
      await firstFailure({ firstSeed, seeds: 10, steps: 250 }, seed => new History(seed)),
    ).toBe(null)
  },
)
