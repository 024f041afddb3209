import type { EventPage, EventQuery } from '@trimaran/broker'
import type {
  Clock,
  ClusterEvent,
  EventId,
  LogEvent,
  NewEvent,
  NodeId,
  Offset,
} from '@trimaran/common'
import { lastTimeOf, lineOf, offsetOf, streamOf, streams } from '@trimaran/journal/file-format'
import type { Stream } from '@trimaran/journal/file-format'
import { amended, foldingOf, mayTakeIn } from '@trimaran/journal/folding'
import { causeOf } from '@trimaran/journal/local-causes'
import { logLineOf } from '@trimaran/journal/log-lines'
import { eventOf, RecentEvents } from './recent-events.ts'

/** What a start is compared with by the next one. */
export interface StartRecord {
  readonly version: string
  readonly settings: Readonly<Record<string, string>>
}

/** Keeps events beyond the process. No method throws, and only `read` waits. */
export interface JournalStore {
  /** Hands out, once, the newest events of earlier processes, and says whether there are older ones. */
  takePast(stream: Stream): { readonly events: readonly ClusterEvent[]; readonly hasOlder: boolean }
  /** Keeps this start, and returns the one before. */
  swapStart(start: StartRecord): StartRecord | null
  append(event: ClusterEvent, line: string): void
  /** The event has gone on. It is written again, but not at each change. */
  amend(event: ClusterEvent): void
  /** Reads backwards from the cursor, or from the end if that is null. */
  read(query: EventQuery): Promise<EventPage>
}

export interface JournalPorts {
  readonly nodeId: NodeId
  readonly clock: Clock
  readonly logEvent: LogEvent
}

interface Fold {
  readonly untilMs: number
  id: EventId
  count: number
}

/** Bytes of lines that each stream keeps in memory: some 1,500 events, or eight times that if there are no files. */
export const recentBytes = 512 * 1024
const recentBytesWithoutStore = 8 * recentBytes
/** A page is built in one turn of the event loop, and may share a link with votes. */
export const pageBytes = 256 * 1024
/** Keys of folds have some 60 bytes. A client chooses the names in them, so they are counted by their length. */
const foldKeyBytesMax = 256 * 1024

/**
 * The journal of one node: gives events their ids and causes, folds repeats, writes the log's lines, and answers
 * readers. Without a store it lives in memory, and may serve one process of a node after the other.
 */
export class Journal {
  readonly #store: JournalStore | null
  readonly #recent: Readonly<Record<Stream, RecentEvents>>
  readonly #listeners = new Set<(event: ClusterEvent) => void>()
  readonly #folds = new Map<string, Fold>()
  #foldKeyBytes = 0
  #ports: JournalPorts | null = null
  #lastStart: StartRecord | null = null
  #beganMs = 0
  #incarnation = 0
  #count = 0
  #hasDied = false
  /** The furthest offset and the latest time of the replicated events that are known. */
  #replicated = { offset: -1, time: -Infinity }

  constructor(store: JournalStore | null = null) {
    this.#store = store
    const recent = (): RecentEvents =>
      new RecentEvents(store === null ? recentBytesWithoutStore : recentBytes)
    this.#recent = { metadata: recent(), node: recent(), clients: recent() }
    if (store !== null) for (const stream of streams) this.#recall(stream, store)
  }

  /** A process of the node begins. Its incarnation is the time, because a counter would begin anew on a new disk. */
  begin(ports: JournalPorts): void {
    this.#ports = ports
    this.#beganMs = Math.floor(ports.clock.wallMs())
    this.#incarnation = Math.max(this.#beganMs, this.#incarnation + 1)
    this.#count = 0
    this.#hasDied = false
    this.#folds.clear()
    this.#foldKeyBytes = 0
  }

  /** Keeps what the node starts with, and returns what it started with before. */
  swapStart(start: StartRecord): StartRecord | null {
    const before = this.#store?.swapStart(start) ?? this.#lastStart
    this.#lastStart = start
    return before
  }

  /** Enters an event of this node. This is the port `Tell`. */
  readonly tell = (told: NewEvent): EventId => {
    if (this.#ports === null) return ''
    this.#hasDied ||= told.kind === 'node.died'
    const event = this.#complete(told, this.#ports)
    const recent = this.#recent[streamOf(event)]
    const continued = told.continues === undefined ? undefined : recent.get(told.continues)
    if (continued !== undefined) return this.#amend(amended(continued, event, false))
    const repeated = this.#repeated(event, recent, this.#ports.clock.monotonicMs())
    const id = repeated?.id ?? event.id
    this.#log({ ...event, id }, told.details)
    if (repeated !== undefined) return this.#amend(amended(repeated, event, true))
    this.#count++
    this.#append(event)
    return id
  }

  /** Enters the end of the process, unless the node has told it. The process writes its own line into the log. */
  tellDeath(death: NewEvent): void {
    if (this.#ports === null || this.#hasDied) return
    this.#ports = { ...this.#ports, logEvent: () => {} }
    this.tell(death)
  }

  /** Enters an event that was derived from the metadata log. A start replays the log, so known ones are passed over. */
  record(event: ClusterEvent): void {
    if (this.#recent.metadata.get(event.id)?.time === event.time) return
    // An earlier offset with a later time belongs to a quorum that was recovered from a shorter log.
    const { offset, time } = this.#replicated
    if ((offsetOf(event.id) ?? 0) < offset && event.time <= time) return
    this.#noteReplicated(event)
    // The log has what this process has decided, and not what it replays or only learns.
    if (event.node === this.#ports?.nodeId && event.time >= this.#beganMs) this.#log(event, {})
    this.#append(event)
  }

  /** The offset of the last replicated event, or −1. */
  get lastOffset(): Offset {
    return this.#replicated.offset
  }

  /** Returns the newest event in memory that fulfils the condition, to be named as a cause. */
  readonly find = (
    stream: Stream,
    fulfils: (event: ClusterEvent) => boolean,
  ): ClusterEvent | undefined => this.#recent[stream].find(fulfils)

  /** Returns the events that are in memory, by their time. */
  events(): ClusterEvent[] {
    return streams.flatMap(stream => this.#recent[stream].all()).sort((a, b) => a.time - b.time)
  }

  /** The listener gets each new event, and again whenever it goes on or is repeated. Returns what removes it. */
  subscribe(listener: (event: ClusterEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Returns a page of a stream, the newest events first: those in memory, then those of the store. */
  async read(query: EventQuery): Promise<EventPage> {
    const { stream, sinceMs, untilMs, cursor } = query
    if (cursor !== null && !cursor.startsWith('r')) {
      const stored = this.#store?.read({ ...query, cursor: cursor === 'stored' ? null : cursor })
      return stored ?? { events: [], cursor: null }
    }
    const recent = this.#recent[stream]
    const events: ClusterEvent[] = []
    let sizeBytes = 0
    for (const entry of recent.below(cursor === null ? Infinity : Number(cursor.slice(1)))) {
      if (entry.lastTime < sinceMs || entry.time > untilMs) continue
      if (sizeBytes > 0 && sizeBytes + entry.line.length > pageBytes)
        return { events, cursor: `r${entry.number + 1}` }
      events.push(eventOf(entry))
      sizeBytes += entry.line.length
    }
    const hasOlder = this.#store !== null && recent.forgottenUntilMs >= sinceMs
    return { events, cursor: hasOlder ? 'stored' : null }
  }

  #recall(stream: Stream, store: JournalStore): void {
    const { events, hasOlder } = store.takePast(stream)
    const recent = this.#recent[stream]
    if (hasOlder)
      recent.forgottenUntilMs = events[0] === undefined ? Infinity : lastTimeOf(events[0])
    for (const event of events) {
      recent.put(event, lineOf(event))
      if (stream === 'metadata') this.#noteReplicated(event)
      else this.#incarnation = Math.max(this.#incarnation, incarnationOf(event.id))
    }
  }

  #noteReplicated({ id, time }: ClusterEvent): void {
    this.#replicated = { offset: offsetOf(id) ?? 0, time: Math.max(time, this.#replicated.time) }
  }

  #complete(told: NewEvent, { nodeId, clock }: JournalPorts): ClusterEvent {
    const time = Math.floor(clock.wallMs())
    const isOpen = told.cause === undefined && told.continues === undefined
    const found = isOpen ? causeOf(told, { nodeId, time, find: this.find }) : null
    return {
      v: 1,
      id: `${nodeId}.${this.#incarnation.toString(36)}.${this.#count + 1}`,
      time,
      node: nodeId,
      kind: told.kind,
      about: told.about,
      cause: found?.id ?? (told.cause || null),
      certainty: found?.certainty ?? told.certainty ?? 'known',
      by: told.by ?? null,
      facts: told.facts,
      cost: told.cost ?? {},
    } as ClusterEvent
  }

  /** Returns the earlier event that takes this one in, if there is one. */
  #repeated(event: ClusterEvent, recent: RecentEvents, nowMs: number): ClusterEvent | undefined {
    const { key, apartCount, windowMs } = foldingOf(event)
    const fold = this.#folds.get(key)
    if (fold !== undefined && nowMs < fold.untilMs) {
      const earlier = fold.count >= apartCount ? recent.get(fold.id) : undefined
      if (earlier !== undefined && mayTakeIn(earlier)) return earlier
      Object.assign(fold, { id: event.id, count: fold.count + 1 })
      return undefined
    }
    if (!this.#folds.delete(key)) this.#foldKeyBytes += key.length
    this.#folds.set(key, { untilMs: nowMs + windowMs, id: event.id, count: 1 })
    for (const [oldest, { untilMs }] of this.#folds) {
      if (this.#foldKeyBytes <= foldKeyBytesMax && nowMs < untilMs) break
      this.#folds.delete(oldest)
      this.#foldKeyBytes -= oldest.length
    }
    return undefined
  }

  #log(event: ClusterEvent, details: NewEvent['details']): void {
    const line = logLineOf(event, details)
    if (line !== null) this.#ports?.logEvent(line.level, line.phrase, line.fields)
  }

  #append(event: ClusterEvent): void {
    const line = lineOf(event)
    this.#store?.append(event, line)
    this.#publish(event, line)
  }

  #amend(event: ClusterEvent): EventId {
    this.#store?.amend(event)
    this.#publish(event, lineOf(event))
    return event.id
  }

  #publish(event: ClusterEvent, line: string): void {
    this.#recent[streamOf(event)].put(event, line)
    for (const listener of this.#listeners) listener(event)
  }
}

const incarnationOf = (id: EventId): number => Number.parseInt(id.split('.')[1] ?? '', 36) || 0
