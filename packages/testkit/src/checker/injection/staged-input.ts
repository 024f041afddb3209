/**
 * Delivers the input in stages, by shortening fetch responses. The records are already in the log,
 * so a test can await its own writes, and a consumer that restarts at the latest offset skips them.
 */
import { waitAtMost } from '@trimaran/common'
import { decodeBatch, encodeBatch, forEachBatch } from '@trimaran/protocol'
import { realClock } from '../../support/real-clock.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { topicNameOf } from '../../cluster/requests/selector.ts'
import { fetchOffsets, type FetchResponse, partitionKey } from './batches.ts'
import { type Baseline, baselineIndexOf } from '../scenario.ts'

/** Returns the size of a stage, given the number of records in a topic. */
export type Stage = (records: number) => number

/** A withheld fetch also delays the other partitions of its request. */
const fetchWaitMsMax = 200

/** Returns the batches' records below `end`. */
export function truncateBatches(bytes: Uint8Array, end: number): Uint8Array {
  const kept: Uint8Array[] = []
  forEachBatch(bytes, (header, position) => {
    if (header.lastOffset < end) kept.push(bytes.subarray(position, position + header.sizeBytes))
    else if (header.baseOffset < end) {
      const records = decodeBatch(bytes, position)
        .records.filter(({ offset }) => offset < end)
        .map(record => ({ ...record, offsetDelta: record.offset - header.baseOffset }))
      const lastOffsetDelta = end - 1 - header.baseOffset
      kept.push(encodeBatch({ ...header, compression: 'none', records, lastOffsetDelta }))
    }
  })
  return Buffer.concat(kept)
}

export class StagedInput {
  /** The latest stage of which records were delivered, or -1. */
  deliveredStage = -1
  stage = 0
  /** True if a consumer has reached the end of the current stage. */
  isWithholding = false
  readonly #stages: readonly Stage[]
  readonly #inputs: Baseline['inputs']
  readonly #isInput: (topic: string) => boolean
  readonly #usedTopics = new Set<string>()
  /** The end of the released records, by partition key. */
  readonly #ends = new Map<string, number>()
  /** The records released in this stage. */
  readonly #topicCounts = new Map<string, number>()
  readonly #partitionCounts = new Map<string, number>()
  #advanced = Promise.withResolvers<void>()

  /** The remaining input follows the last of `stages`. */
  constructor(
    stages: readonly Stage[],
    inputs: Baseline['inputs'],
    isInput: (topic: string) => boolean,
  ) {
    this.#stages = stages
    this.#inputs = inputs
    this.#isInput = isInput
  }

  get isReleased(): boolean {
    return this.stage >= this.#stages.length
  }

  advance(): void {
    this.stage++
    this.isWithholding = false
    this.#topicCounts.clear()
    this.#partitionCounts.clear()
    this.#advanced.resolve()
    this.#advanced = Promise.withResolvers()
  }

  releaseAll(): void {
    while (!this.isReleased) this.advance()
  }

  async fetch(exchange: Exchange, next: () => Promise<Response>): Promise<Response> {
    // A session would hide the fetch offsets. A broker may decline one.
    if (!this.isReleased && exchange.body['sessionEpoch'] === 0)
      exchange.body = { ...exchange.body, sessionEpoch: -1 }
    const response = await next()
    if (response === null || this.isReleased) return response
    const { body, isBlocked } = this.#limit(exchange, response)
    if (!isBlocked) return exchange.encode(body)
    const waitMs = Math.min(Number(exchange.body['maxWaitMs']), fetchWaitMsMax)
    await waitAtMost(realClock, waitMs, this.#advanced.promise)
    return exchange.encode(this.#limit(exchange, response).body)
  }

  #limit(
    exchange: Exchange,
    response: readonly Uint8Array[],
  ): { readonly body: FetchResponse; readonly isBlocked: boolean } {
    const body = exchange.decode(response) as FetchResponse
    const offsets = fetchOffsets(exchange)
    const delivers: boolean[] = []
    for (const item of body.responses)
      for (const data of item.partitions) {
        const bytes = data.records as Uint8Array | null
        if (!bytes?.length) continue
        const topic = topicNameOf(item, exchange.metadata)
        const key = partitionKey({ topic, partition: data.partitionIndex })
        const from = offsets.get(key) ?? 0
        const end = this.#release(topic, key, bytes, from)
        delivers.push(end > from)
        if (end === Infinity) continue
        this.isWithholding = true
        // kafka-go reconnects after an empty response below the high watermark. Other clients get
        // the true one, because they would report the end of the partition to the application.
        const isKafkaGo = exchange.entry.clientId?.includes('kafka-go')
        const atEnd = { records: new Uint8Array(), ...(isKafkaGo && { highWatermark: end }) }
        Object.assign(data, end > from ? { records: truncateBatches(bytes, end) } : atEnd)
      }
    return { body, isBlocked: delivers.length > 0 && !delivers.includes(true) }
  }

  /** Returns the offset of the first withheld record, or Infinity. */
  #release(topic: string, key: string, bytes: Uint8Array, from: number): number {
    const input = this.#stagedInput(topic)
    const size = input && this.#stages[this.stage]?.(input.records)
    if (input === undefined || size === undefined) return Infinity
    const topicCount = this.#topicCounts.get(topic) ?? 0
    const partitionCount = this.#partitionCounts.get(key) ?? 0
    // A stage spans the partitions, so that each has records before and after the fault.
    const quota = Math.min(size - topicCount, Math.ceil(size / input.partitions) - partitionCount)
    let end = Math.max(from, this.#ends.get(key) ?? 0)
    let count = 0
    let isTruncated = false
    forEachBatch(bytes, ({ baseOffset, lastOffset, isControl }) => {
      if (isTruncated || lastOffset < end) return
      const start = Math.max(end, baseOffset)
      const taken = isControl ? 1 : Math.min(quota - count, lastOffset + 1 - start)
      if (!isControl) count += taken
      if (taken > 0) end = start + taken
      isTruncated = end <= lastOffset
    })
    this.#ends.set(key, end)
    this.#topicCounts.set(topic, topicCount + count)
    this.#partitionCounts.set(key, partitionCount + count)
    return isTruncated ? end : Infinity
  }

  #stagedInput(topic: string): Baseline['inputs'][number] | undefined {
    if (!this.#isInput(topic)) return undefined
    const input =
      this.#inputs[baselineIndexOf(topic, this.#inputs, [...this.#usedTopics.add(topic)])]
    return input?.isStream ? input : undefined
  }
}
