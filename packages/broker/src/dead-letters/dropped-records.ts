import { type Offset, Timer } from '@trimaran/common'
import { deadLetterTopicKey } from '@trimaran/metadata'
import type { DeadLetterContext, DeadLetterDrop } from './context.ts'

/** A failing consumer archives many batches per second. After the first, they share a log line. */
const logIntervalMs = 60_000
/** This limits a line to about 20 kB. More ranges are logged early, and never omitted. */
const rangesPerLineMax = 1000
/** How long a drop affects the health status. The bundled alert has the same window. */
const reportedForMs = 15 * 60_000

interface Source {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly deadLetterTopic: string
}

interface Entry {
  readonly source: Source
  readonly problem: string
  /** The offsets that have not been logged yet. */
  readonly ranges: [first: Offset, last: Offset][]
  droppedAtMs: number
}

/**
 * Reports records that were archived without a dead-letter record. The log has all their offsets,
 * so that an operator can still read them from the source topic.
 */
export class DroppedRecords {
  readonly #context: Pick<DeadLetterContext, 'clock' | 'timers' | 'logEvent'>
  readonly #entries = new Map<string, Entry>()
  readonly #timer = new Timer(() => this.#onTimer())

  constructor(context: Pick<DeadLetterContext, 'clock' | 'timers' | 'logEvent'>) {
    this.#context = context
  }

  add(source: Source, runs: readonly { first: Offset; last: Offset }[], problem: string): void {
    const { clock, timers } = this.#context
    const key = `${source.partition} ${source.topic} ${source.groupId}`
    const previous = this.#entries.get(key)
    const isRepeat =
      previous?.problem === problem && previous.source.deadLetterTopic === source.deadLetterTopic
    if (previous !== undefined && !isRepeat) this.#log(previous)
    const entry: Entry = isRepeat ? previous : { source, problem, ranges: [], droppedAtMs: 0 }
    this.#entries.set(key, entry)
    entry.droppedAtMs = clock.monotonicMs()
    for (const { first, last } of runs) {
      const latest = entry.ranges.at(-1)
      if (latest?.[1] === first - 1) latest[1] = last
      else entry.ranges.push([first, last])
    }
    if (!isRepeat || entry.ranges.length >= rangesPerLineMax) this.#log(entry)
    if (!this.#timer.isArmed) timers.arm(this.#timer, logIntervalMs)
  }

  /** Lists at most `countMax` share partitions with recent drops. */
  list(countMax: number): DeadLetterDrop[] {
    const { clock } = this.#context
    const wallOffsetMs = clock.wallMs() - clock.monotonicMs()
    return [...this.#entries.values()].slice(0, countMax).map(each => ({
      kind: 'deadLettersDropped',
      group: each.source.groupId,
      topic: each.source.topic,
      partition: each.source.partition,
      timeMs: Math.floor(each.droppedAtMs + wallOffsetMs),
      error: each.problem,
    }))
  }

  flush(): void {
    for (const entry of this.#entries.values()) this.#log(entry)
  }

  #onTimer(): void {
    const { clock, timers } = this.#context
    this.flush()
    for (const [key, { droppedAtMs }] of this.#entries)
      if (clock.monotonicMs() - droppedAtMs >= reportedForMs) this.#entries.delete(key)
    if (this.#entries.size > 0) timers.arm(this.#timer, logIntervalMs)
  }

  #log({ source, problem, ranges: pending }: Entry): void {
    const ranges = pending.splice(0)
    if (ranges.length === 0) return
    this.#context.logEvent('error', 'records archived without a dead-letter record', {
      ...source,
      offsets: ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(),
      records: ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0),
      problem,
      hint: `correct the dead-letter topic or the group's ${deadLetterTopicKey}, and read these offsets from the source topic before retention deletes them`,
    })
  }
}
