/**
 * Measures from a history (the recorded client operations of a test run) how long writes were
 * unavailable after each fault.
 */
import type { Fault, History } from './history.ts'

/**
 * The unavailability caused by a fault: the longest time without an acknowledgement on any one
 * partition, up to the next fault.
 */
export interface FaultCost {
  readonly fault: Fault
  readonly partition: string
  /** The longest time without an acknowledgement. */
  readonly silenceMs: number
}

/**
 * Faults within this interval are treated as simultaneous, as when all nodes lose power. The
 * cluster cannot recover between them.
 */
const simultaneousMs = 100

/**
 * For each injected fault, returns the longest gap in any partition's acknowledgements before the
 * next fault.
 */
export function faultCosts({ sends, faults }: History): FaultCost[] {
  // `harms` is false for actions that revert a fault, and `at` is the time of the action.
  const injections = faults.filter(fault => fault.harms).toSorted((a, b) => a.at - b.at)
  let lastResponseAt = 0
  const acksByPartition = new Map<string, number[]>()
  for (const { partition, status, endedAt } of sends) {
    if (Number.isFinite(endedAt)) lastResponseAt = Math.max(lastResponseAt, endedAt)
    if (status !== 'acked') continue
    const acks = acksByPartition.get(partition) ?? []
    acks.push(endedAt)
    acksByPartition.set(partition, acks)
  }
  const ackTimesByPartition = [...acksByPartition].map(([partition, acks]) => ({
    partition,
    acks: Float64Array.from(acks).sort(),
  }))
  return injections.map((fault, index) => {
    const next = injections.find(
      (other, otherIndex) => otherIndex > index && other.at - fault.at > simultaneousMs,
    )
    const until = Math.min(next?.at ?? lastResponseAt, lastResponseAt)
    let worst: FaultCost = { fault, partition: '', silenceMs: 0 }
    for (const { partition, acks } of ackTimesByPartition) {
      const unavailableMs = longestGap(acks, fault.at, until, lastResponseAt)
      if (unavailableMs > worst.silenceMs) worst = { fault, partition, silenceMs: unavailableMs }
    }
    return worst
  })
}

/**
 * Returns the longest gap between two acknowledgements that overlaps `from`–`until`, clipped at
 * `until`.
 */
function longestGap(
  acks: Float64Array,
  from: number,
  until: number,
  lastResponseAt: number,
): number {
  let low = 0
  let high = acks.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((acks[middle] as number) <= from) low = middle + 1
    else high = middle
  }
  let longest = 0
  for (let index = low; index <= acks.length; index++) {
    const earlier = acks[index - 1] ?? from
    if (index > low && earlier >= until) break
    longest = Math.max(longest, Math.min(acks[index] ?? lastResponseAt, until) - earlier)
  }
  return longest
}

/** Returns the median, or 0 for an empty array. */
export function median(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b)
  const upper = sorted[sorted.length >> 1] ?? 0
  const lower = sorted[(sorted.length - 1) >> 1] ?? upper
  return (lower + upper) / 2
}
