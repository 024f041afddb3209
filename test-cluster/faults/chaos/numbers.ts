import { checkHistory } from '../../simulation/checkers/history-checks.ts'
import type { History, Send } from '@trimaran/chaos/history'
import { Violation } from '../../simulation/checkers/violation.ts'

/** Allocates record values that are unique within a test. */
export class Numbers {
  #next = 0

  take(count: number): number[] {
    return Array.from({ length: count }, () => this.#next++)
  }
}

/** Records the start of a send. `settle` fills in its outcome. */
export function noteSend(
  history: History,
  process: string,
  partition: string,
  values: number[],
): Send {
  const send: Send = {
    process,
    partition,
    values,
    acks: -1,
    atMostOnce: true,
    invokedAt: performance.now(),
    endedAt: 0,
    status: 'open',
    baseOffset: -1,
  }
  history.sends.push(send)
  return send
}

export function settle(send: Send, status: Send['status'], baseOffset = -1): void {
  send.status = status
  send.baseOffset = baseOffset
  send.endedAt = performance.now()
}

export const kept = 'every promise was kept'

/** Returns `kept`, or a description of the violated guarantee. */
export function verdict(history: History): string {
  try {
    checkHistory(history)
    return kept
  } catch (error) {
    if (error instanceof Violation) return error.message
    throw error
  }
}

/** Returns the longest time that any partition went without an acknowledgement. */
export function longestPartitionGapMs(sends: readonly Send[]): number {
  let longestMs = 0
  for (const partitionSends of Map.groupBy(sends, send => send.partition).values()) {
    const ends = partitionSends
      .filter(send => send.status === 'acked')
      .map(send => send.endedAt)
      .toSorted((a, b) => a - b)
    ends.forEach((end, at) => {
      longestMs = Math.max(longestMs, end - (ends[at - 1] ?? end))
    })
  }
  return longestMs
}
