/** Measures consumer lag in time from a history: the recorded client operations of a test run. */
import type { History } from './history.ts'

/**
 * `worst-realtime-lag`: the longest time that a consumer was behind a record known to exist. The
 * final read and its failed attempts are excluded, because they deliberately start from the
 * beginning.
 */
export interface Staleness {
  readonly lagMs: number
  readonly process: string
  readonly partition: string
}

/**
 * The name of the workload's consumer of tiered storage. It deliberately rereads old records, so it
 * is excluded from the lag.
 */
export const remoteConsumerProcess = 'remote-consumer'

export function worstRealtimeLag(history: History): Staleness | null {
  const firstSeenTimes = new Map<string, Map<number, number>>()
  const recordOffset = (partition: string, offset: number, time: number): void => {
    const offsets = firstSeenTimes.get(partition) ?? new Map<number, number>()
    firstSeenTimes.set(partition, offsets)
    offsets.set(offset, Math.min(offsets.get(offset) ?? Infinity, time))
  }
  for (const { partition, records, endedAt } of history.polls) {
    for (const { offset } of records) recordOffset(partition, offset, endedAt)
  }
  for (const {
    partition,
    values,
    baseOffset,
    status,
    acks,
    endedAt,
    transaction,
  } of history.sends) {
    if (status !== 'acked' || acks !== -1 || baseOffset < 0) continue
    // The acknowledgement of a send in a transaction does not make it readable.
    if (transaction !== undefined) continue
    recordOffset(partition, baseOffset + values.length - 1, endedAt)
  }
  const earliestTimeAfter = new Map<string, (offset: number) => number>()
  for (const [partition, offsets] of firstSeenTimes)
    earliestTimeAfter.set(partition, suffixMinimum(offsets))
  const finalStreams = new Set(history.finalStreams.values())
  const finalReaders = new Set(
    history.polls.filter(({ stream }) => finalStreams.has(stream)).map(({ process }) => process),
  )
  const lastSendAt = history.sends.reduce((last, { invokedAt }) => Math.max(last, invokedAt), 0)
  let worst: Staleness | null = null
  for (const { partition, records, invokedAt, process, stream } of history.polls) {
    if (process === remoteConsumerProcess) continue
    const last = records.at(-1)
    if (last === undefined || history.finalStreams.get(partition) === stream) continue
    if (finalReaders.has(process) && invokedAt > lastSendAt) continue
    const lagMs = invokedAt - (earliestTimeAfter.get(partition)?.(last.offset) ?? Infinity)
    if (lagMs > (worst?.lagMs ?? 0)) worst = { lagMs, process, partition }
  }
  return worst
}

/**
 * Returns a function that gives the earliest time at which any record after an offset was known to
 * exist.
 */
function suffixMinimum(offsets: ReadonlyMap<number, number>): (offset: number) => number {
  const sorted = [...offsets].sort(([a], [b]) => a - b)
  const firstAt = new Float64Array(sorted.length + 1).fill(Infinity)
  for (let index = sorted.length - 1; index >= 0; index--) {
    firstAt[index] = Math.min(firstAt[index + 1] as number, (sorted[index] as [number, number])[1])
  }
  return offset => {
    let low = 0
    let high = sorted.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((sorted[middle] as [number, number])[0] <= offset) low = middle + 1
      else high = middle
    }
    return firstAt[low] as number
  }
}
