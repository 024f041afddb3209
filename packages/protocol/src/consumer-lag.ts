/** The definition of consumer lag, shared by the CLI, the console, the metrics and the test kit. */

/** The position of a group in one partition. */
export interface GroupPosition {
  /** The committed offset, or the start offset of a share group; null if there is none. */
  readonly offset: number | null
  /** The log start offset, if it was looked up. */
  readonly start?: number | null
  /** The high watermark; null if the partition has no leader. */
  readonly end: number | null
  /** The broker computes the lag of a share group, which acknowledges records out of order. */
  readonly shareLag?: number | null | undefined
}

export interface Lag {
  /**
   * Kafka's lag: the high watermark minus the committed offset, or null if either is unknown. It
   * includes deleted records, and is negative if the log was truncated below the committed offset.
   */
  readonly lag: number | null
  /** The worst-case lag: `lag`, or the length of the log if the group has no committed offset. */
  readonly lagMax: number | null
  /** The part of `lagMax` that is still in the log. */
  readonly unread: number | null
}

export function consumerLag({ offset, start, end, shareLag }: GroupPosition): Lag {
  if (end === null) return { lag: null, lagMax: null, unread: null }
  const length = Math.max(0, end - (start ?? 0))
  const lag = offset === null ? null : (shareLag ?? end - offset)
  const lagMax = lag ?? length
  return { lag, lagMax, unread: Math.max(0, Math.min(lagMax, length)) }
}

/**
 * Sums the lag of several partitions. A sum is null if the value of any partition is unknown. A
 * negative lag counts as 0, so that it does not cancel the lag of other partitions.
 */
export function totalLag(lags: readonly Lag[]): Lag {
  const sum = (key: keyof Lag): number | null =>
    lags.some(each => each[key] === null)
      ? null
      : lags.reduce((total, each) => total + Math.max(0, each[key] ?? 0), 0)
  return { lag: sum('lag'), lagMax: sum('lagMax'), unread: sum('unread') }
}
