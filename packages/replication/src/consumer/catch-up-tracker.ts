import type { Offset, Steps } from '@trimaran/common'

/** At this multiple of its producers' rate, a consumer makes up an hour of lag in an hour. */
const catchUpFactor = 2
/** An older position is from an earlier period of lag. */
const positionAgeMaxMs = 60_000
/** Locating a partition takes a few microseconds, so checks use about 1% of the CPU time. */
const checkIntervalPerPartitionMs = 0.2

interface Position {
  readonly offset: Offset
  readonly endOffset: Offset
}

interface Progress {
  /** How many offsets the consumer is short of `catchUpFactor`, over all its partitions. */
  deficit: number
  checkedMs: number
  readonly positions: WeakMap<object, Position & { readonly atMs: number }>
}

/**
 * Finds the consumers that a limit on reads of old records would keep from catching up. Any shared
 * limit would, given enough consumers or a fast enough producer.
 */
export class CatchUpTracker {
  readonly #byConnection = new WeakMap<object, Progress>()

  /** Returns the last result of `isTooSlow`, or null if the next check is due. */
  recentResult(connection: object, partitionCount: number, nowMs: number): boolean | null {
    const progress = this.#byConnection.get(connection)
    const intervalMs = partitionCount * checkIntervalPerPartitionMs
    return progress && nowMs - progress.checkedMs < intervalMs ? progress.deficit > 0 : null
  }

  /** Records the positions of a fetch. Returns true if the consumer is falling behind. */
  *isTooSlow(
    connection: object,
    reads: readonly (Position & { readonly log: object })[],
    nowMs: number,
  ): Steps<boolean> {
    const progress: Progress = this.#byConnection.get(connection) ?? {
      deficit: 0,
      checkedMs: nowMs,
      positions: new WeakMap(),
    }
    this.#byConnection.set(connection, progress)
    progress.checkedMs = nowMs
    let deficit: number | null = null
    for (const { log, offset, endOffset } of reads) {
      yield
      const last = progress.positions.get(log)
      progress.positions.set(log, { offset, endOffset, atMs: nowMs })
      if (last === undefined || nowMs - last.atMs > positionAgeMaxMs) continue
      const consumed = Math.max(0, offset - last.offset)
      deficit =
        (deficit ?? progress.deficit) + catchUpFactor * (endOffset - last.endOffset) - consumed
    }
    progress.deficit = Math.max(0, deficit ?? 0)
    return progress.deficit > 0
  }
}
