import type { ClusterEvent, EventId } from '@trimaran/common'
import { lastTimeOf } from '@trimaran/journal/file-format'

interface Entry {
  /** Counts the entries of this stream. */
  readonly number: number
  readonly id: EventId
  readonly time: number
  lastTime: number
  line: string
  /** An event takes three times the room of its line, so it is kept only once a search has come to it. */
  parsed: ClusterEvent | null
}

export const eventOf = ({ parsed, line }: Entry): ClusterEvent =>
  parsed ?? (JSON.parse(line) as ClusterEvent)

/** The newest events of one stream, in memory, up to a number of bytes of their lines. */
export class RecentEvents {
  /** Events that went on until this time or an earlier one may be missing here. */
  forgottenUntilMs = -Infinity
  readonly #bytesMax: number
  readonly #entries: Entry[] = []
  readonly #byId = new Map<EventId, Entry>()
  #sizeBytes = 0
  #nextNumber = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get(id: EventId): ClusterEvent | undefined {
    const entry = this.#byId.get(id)
    return entry && eventOf(entry)
  }

  /** Returns the newest event that fulfils the condition. */
  find(fulfils: (event: ClusterEvent) => boolean): ClusterEvent | undefined {
    return (
      this.#entries.findLast(entry => fulfils((entry.parsed = eventOf(entry))))?.parsed ?? undefined
    )
  }

  all(): ClusterEvent[] {
    return this.#entries.map(eventOf)
  }

  /** Yields the entries below a number, the newest first. */
  *below(number: number): Generator<Readonly<Entry>> {
    const first = this.#nextNumber - this.#entries.length
    for (let at = Math.min(number, this.#nextNumber) - first - 1; at >= 0; at--)
      yield this.#entries[at] as Entry
  }

  /** Adds an event, or replaces its earlier form. */
  put(event: ClusterEvent, line: string): void {
    const { id, time } = event
    const lastTime = lastTimeOf(event)
    const known = this.#byId.get(id)
    if (known?.time === time) {
      this.#sizeBytes -= known.line.length
      Object.assign(known, { lastTime, line, parsed: null })
    } else {
      const entry = { number: this.#nextNumber++, id, time, lastTime, line, parsed: null }
      this.#entries.push(entry)
      this.#byId.set(id, entry)
    }
    this.#sizeBytes += line.length
    while (this.#sizeBytes > this.#bytesMax && this.#entries.length > 1) this.#forgetOldest()
  }

  #forgetOldest(): void {
    const oldest = this.#entries.shift() as Entry
    this.#sizeBytes -= oldest.line.length
    if (this.#byId.get(oldest.id) === oldest) this.#byId.delete(oldest.id)
    this.forgottenUntilMs = Math.max(this.forgottenUntilMs, oldest.lastTime)
  }
}
