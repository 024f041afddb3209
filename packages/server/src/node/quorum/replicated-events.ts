import {
  type ClusterEvent,
  type LogEvent,
  type Offset,
  unexpectedErrorFields,
} from '@trimaran/common'
import { EventDeriver } from '@trimaran/journal/derive'
import type { EntryObserver, Image, MetadataRecord } from '@trimaran/metadata'

/**
 * Derives journal events from committed metadata log entries. An error here loses the events of one
 * change, but never halts the node.
 */
export class ReplicatedEvents implements EntryObserver {
  readonly #deriver: EventDeriver
  readonly #logEvent: LogEvent

  constructor(emit: (event: ClusterEvent) => void, logEvent: LogEvent) {
    this.#deriver = new EventDeriver(emit)
    this.#logEvent = logEvent
  }

  /** True while a change that spans several log entries is only partly applied. */
  get hasUnfinishedChange(): boolean {
    return this.#deriver.hasUnfinishedChange
  }

  reset(): void {
    this.#deriver.reset()
  }

  onRecord(record: MetadataRecord, before: Image): void {
    try {
      this.#deriver.onRecord(record, before)
    } catch (err) {
      this.#failed(err)
    }
  }

  onEntry(offset: Offset): void {
    try {
      this.#deriver.onEntry(offset)
    } catch (err) {
      this.#failed(err)
    }
  }

  #failed(err: unknown): void {
    this.reset()
    this.#logEvent(
      'error',
      'cannot derive events from a metadata entry',
      unexpectedErrorFields('the event journal', err),
    )
  }
}
