import type { Offset } from '@trimaran/common'
import { expiredEndOffset } from '@trimaran/log/tiering'
import type { TierContext } from '@trimaran/tiering/context'
import type { Partition } from '../partition.ts'

/**
 * Delays a leader's uploads by `remote.copy.lag.ms` and `remote.copy.lag.bytes`. The result of the
 * check is cached, because finding the age of a segment may need a disk read.
 */
export class CopyLag {
  readonly #context: TierContext
  readonly #partition: Partition
  /** When the offsets below each `endOffset` were found to have reached the lag, oldest first. */
  #eligible: { readonly endOffset: Offset; readonly sinceMs: number }[] = []
  #checkAtMs = 0

  constructor(context: TierContext, partition: Partition) {
    this.#context = context
    this.#partition = partition
  }

  get needsCheck(): boolean {
    const hasLag = this.#partition.config.tiering?.copyLag !== undefined
    return hasLag && this.#context.clock.monotonicMs() >= this.#checkAtMs
  }

  /** A segment has reached the lag if retention with the same limits would delete it. */
  async check(): Promise<void> {
    const { log, highWatermark, config } = this.#partition
    const { ms = 0, bytes = 0 } = config.tiering?.copyLag ?? {}
    this.#checkAtMs = this.#context.clock.monotonicMs() + this.#context.config().taskIntervalMs
    const limits = { retentionMs: ms, retentionBytes: bytes, ignoresFutureTimestamps: true }
    const endOffset = (await expiredEndOffset(log, highWatermark, limits)) ?? 0
    const uploadedEnd = this.#partition.remoteOrEmpty.endOffset
    const sinceMs =
      this.#eligible.find(each => each.endOffset >= endOffset)?.sinceMs ??
      this.#context.clock.monotonicMs()
    this.#eligible = this.#eligible
      .filter(each => each.endOffset > uploadedEnd && each.endOffset < endOffset)
      .concat({ endOffset, sinceMs })
  }

  /** The time since `offset` reached the lag: null if it has not, and Infinity without a lag. */
  eligibleForMs(offset: Offset): number | null {
    if (this.#partition.config.tiering?.copyLag === undefined) return Infinity
    const range = this.#eligible.find(each => offset < each.endOffset)
    return range === undefined ? null : this.#context.clock.monotonicMs() - range.sinceMs
  }
}
