import type { ClusterEvent, EventId } from '@trimaran/common'
import { lastTimeOf } from '@trimaran/journal/file-format'

interface Entry {
  /** Counts the entries of this stream. */
  readonly number: number
  event: ClusterEvent
  sizeBytes: number
}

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
    return this.#byId.get(id)?.event
  }

  /** Returns the newest event that fulfils the condition. */
  find(fulfils: (event: ClusterEvent) => boolean): ClusterEvent | undefined {
    return this.#entries.findLast(({ event }) => fulfils(event))?.event
  }

  all(): ClusterEvent[] {
    return this.#entries.map(({ event }) => event)
  }

  /** Yields the entries below a number, the newest first. */
  *below(number: number): Generator<Readonly<Entry>> {
    const first = this.#nextNumber - this.#entries.length
    for (let at = Math.min(number, this.#nextNumber) - first - 1; at >= 0; at--)
      yield this.#entries[at] as Entry
  }

  /** Adds an event, or replaces its earlier form. */
  put(event: ClusterEvent, sizeBytes: number): void {
    const known = this.#byId.get(event.id)
    if (known?.event.time === event.time) {
      this.#sizeBytes -= known.sizeBytes
      Object.assign(known, { event, sizeBytes })
    } else {
      const entry = { number: this.#nextNumber++, event, sizeBytes }
      this.#entries.push(entry)
      this.#byId.set(event.id, entry)
    }
    this.#sizeBytes += sizeBytes
    while (this.#sizeBytes > this.#bytesMax && this.#entries.length > 1) this.#forgetOldest()
  }

  #forgetOldest(): void {
    const oldest = this.#entries.shift() as Entry
    this.#sizeBytes -= oldest.sizeBytes
    if (this.#byId.get(oldest.event.id) === oldest) this.#byId.delete(oldest.event.id)
    this.forgottenUntilMs = Math.max(this.forgottenUntilMs, lastTimeOf(oldest.event))
  }
}
