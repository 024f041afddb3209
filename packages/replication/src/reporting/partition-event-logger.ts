import { type Clock, EndOfIterationTask, type LogEvent } from '@trimaran/common'

type Fields = Readonly<Record<string, unknown>>

interface TopicPartition {
  readonly topicName: string
  readonly partition: number
}

/**
 * Events logged individually per event loop iteration. At about 20 µs per line, thousands would
 * block the loop.
 */
export const partitionEventsPerIteration = 20

/**
 * Logs per-partition events at info level. If many occur in one event loop iteration, the first few
 * are logged individually and the rest in a summary.
 */
export class PartitionEventLogger {
  readonly #logEvent: LogEvent
  readonly #endOfIteration: EndOfIterationTask
  readonly #summarized = new Map<string, Map<string, number[]>>()
  #loggedCount = 0

  constructor(clock: Clock, logEvent: LogEvent) {
    this.#logEvent = logEvent
    this.#endOfIteration = new EndOfIterationTask(clock, () => this.#logSummary())
  }

  log(
    message: string,
    { topicName: topic, partition }: TopicPartition,
    fields: () => Fields,
  ): void {
    this.#endOfIteration.request()
    if (this.#loggedCount < partitionEventsPerIteration) {
      this.#loggedCount++
      this.#logEvent('info', message, { topic, partition, ...fields() })
      return
    }
    const topics = this.#summarized.get(message) ?? new Map<string, number[]>()
    this.#summarized.set(message, topics)
    const partitions = topics.get(topic)
    if (partitions === undefined) topics.set(topic, [partition])
    else partitions.push(partition)
  }

  stop(): void {
    this.#endOfIteration.stop()
    this.#logSummary()
  }

  #logSummary(): void {
    for (const [event, topics] of this.#summarized) {
      const count = [...topics.values()].reduce((sum, { length }) => sum + length, 0)
      const partitions = [...topics].map(([topic, numbers]) => `${topic} ${formatRanges(numbers)}`)
      this.#logEvent('info', 'more partitions had the same event', {
        event,
        count,
        partitions: partitions.join('; '),
      })
    }
    this.#summarized.clear()
    this.#loggedCount = 0
  }
}

/** Formats the numbers like `0-3,7`. */
function formatRanges(numbers: number[]): string {
  const ranges: { readonly first: number; last: number }[] = []
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const range = ranges.at(-1)
    if (range !== undefined && number <= range.last + 1) range.last = number
    else ranges.push({ first: number, last: number })
  }
  return ranges.map(({ first, last }) => (first === last ? first : `${first}-${last}`)).join(',')
}
