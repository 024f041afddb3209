/**
 * Derives the event journal's replicated events, such as elections and config changes, from the
 * metadata log.
 */
import type { ClusterEvent, Offset } from '@trimaran/common'
import {
  type EntryObserver,
  type Image,
  type MetadataRecord,
  replicatedEventId,
  type AuditHeader,
} from '@trimaran/metadata'
import { EventDrafts } from './derive-drafts.ts'
import { derivePartitionChange } from './derive-partitions.ts'
import { deriveSecurity } from './derive-security.ts'
import { TopicChanges } from './derive-topics.ts'

/**
 * The records of one controller decision, which may span several metadata log entries. Each entry
 * starts with an audit header (the `stamp` field of a no-op record), which holds the entry's time,
 * epoch and causes.
 */
interface Change {
  readonly stamp: AuditHeader
  readonly drafts: EventDrafts
  readonly topics: TopicChanges
}

/**
 * Turns committed metadata entries into events. Events depend only on the log, so their ids and
 * facts are the same on every node. Entries from older releases have no header, hence no time, and
 * produce no events.
 *
 * Events listed in a header are emitted immediately. Events derived from records are emitted with
 * the last entry of their change, so a fencing of any size yields one event of each kind. If the
 * controller fails mid-change, its successor's first entry ends the change.
 */
export class EventDeriver implements EntryObserver {
  readonly #emit: (event: ClusterEvent) => void
  /**
   * Changes that continue in a later entry, keyed by their first offset. A controller has at most
   * two per broker.
   */
  readonly #unfinishedChanges = new Map<Offset, Change>()
  #entry: { readonly stamp: AuditHeader; readonly change: Change; index: number } | null = null

  constructor(emit: (event: ClusterEvent) => void) {
    this.#emit = emit
  }

  /**
   * True between the entries of one change. A node that started reading here would miss part of it.
   */
  get hasUnfinishedChange(): boolean {
    return this.#unfinishedChanges.size > 0
  }

  /** Called when the next entry will not be contiguous with the last one. */
  reset(): void {
    this.#unfinishedChanges.clear()
    this.#entry = null
  }

  onRecord(record: MetadataRecord, before: Image): void {
    if (record.kind === 'noOp') {
      if (record.stamp !== undefined) this.#startEntry(record.stamp)
      return
    }
    if (this.#entry === null) return
    const { stamp, change } = this.#entry
    const index = this.#entry.index++
    const recordedCause = stamp.motives?.[stamp.motiveOf?.[index] ?? 0] ?? {}
    if (record.kind === 'partitionChange') {
      derivePartitionChange(change.drafts, record, before, recordedCause, stamp.time)
    } else {
      change.topics.add(record, before, recordedCause)
      deriveSecurity(change.drafts, record, before)
    }
  }

  onEntry(offset: Offset): void {
    const entry = this.#entry
    this.#entry = null
    const ended: Change[] = []
    for (const [first, change] of this.#unfinishedChanges) {
      if (change.stamp.epoch === entry?.stamp.epoch) continue
      this.#unfinishedChanges.delete(first)
      ended.push(change)
    }
    const events = entry === null ? [] : eventsInHeader(entry.stamp, offset)
    if (entry !== null) {
      const { first = offset, goesOn } = entry.stamp
      this.#unfinishedChanges.delete(first)
      if (goesOn === true) this.#unfinishedChanges.set(first, entry.change)
      else ended.push(entry.change)
    }
    for (const { drafts, topics, stamp } of ended) {
      topics.finish()
      drafts.appendEvents(stamp, offset, events)
    }
    for (const event of events) this.#emit(event)
  }

  #startEntry(stamp: AuditHeader): void {
    let change = stamp.first === undefined ? undefined : this.#unfinishedChanges.get(stamp.first)
    if (change === undefined) {
      const drafts = new EventDrafts(stamp.asker ?? null)
      change = { stamp, drafts, topics: new TopicChanges(drafts) }
    }
    this.#entry = { stamp, change, index: 0 }
  }
}

const eventsInHeader = ({ events = [], time, node }: AuditHeader, offset: Offset): ClusterEvent[] =>
  events.map(
    (event, index) =>
      ({
        v: 1,
        id: replicatedEventId(offset, index),
        time: event.time ?? time,
        node,
        kind: event.kind,
        about: event.about,
        cause: event.cause ?? null,
        certainty: event.certainty ?? 'known',
        by: event.by ?? null,
        facts: event.facts,
        cost: event.cost ?? {},
      }) as ClusterEvent,
  )
