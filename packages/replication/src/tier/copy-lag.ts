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
  #eligibleEndOffset: Offset = 0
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
    this.#eligibleEndOffset = (await expiredEndOffset(log, highWatermark, limits)) ?? 0
  }

  delays(offset: Offset): boolean {
    return (
      this.#partition.config.tiering?.copyLag !== undefined && offset >= this.#eligibleEndOffset
    )
  }
}
