import type { EventPage, EventQuery } from '@trimaran/broker'
import {
  type Clock,
  type ClusterEvent,
  type EventId,
  type LogEvent,
  type NewEvent,
  type NodeId,
  type Offset,
  mapInSteps,
  type Steps,
} from '@trimaran/common'
import {
  lastTimeOf,
  serializeEvent,
  metadataOffsetOf,
  journalStreamOf,
  journalStreams,
} from '@trimaran/journal/file-format'
import type { JournalStream } from '@trimaran/journal/file-format'
import { mergeEvents, mergeRuleFor, canAbsorbRepeats } from '@trimaran/journal/merging'
import { type EventHistory, findCause } from '@trimaran/journal/local-causes'
import { buildLogLine } from '@trimaran/journal/log-lines'
import { toClusterEvent, RecentEvents } from './recent-events.ts'

/**
 * The version and settings with which a node started. The next startup compares them with its own.
 */
export interface StartRecord {
  readonly version: string
  readonly settings: Readonly<Record<string, string>>
  /** The keys of `settings` that the node derived. Releases before 0.7.0 did not store them. */
  readonly derivedKeys?: readonly string[]
}

/** Persists events across restarts. No method throws, and only `read` is asynchronous. */
export interface JournalStore {
  /**
   * Returns the newest events of earlier processes, and whether there are older ones. Can be called
   * once per stream.
   */
  takeStoredEvents(stream: JournalStream): {
    readonly events: readonly ClusterEvent[]
    readonly hasOlder: boolean
  }
  /** Stores this start and returns the previous one. */
  replaceStartRecord(start: StartRecord): StartRecord | null
  append(event: ClusterEvent, line: string): void
  /** Updates an ongoing event. Rewrites are rate-limited. */
  amend(event: ClusterEvent): void
  /** Reads backwards from the cursor, or from the end if that is null. */
  read(query: EventQuery): Promise<EventPage>
}

/** The journal's injected dependencies. */
export interface JournalPorts {
  readonly nodeId: NodeId
  readonly clock: Clock
  readonly logEvent: LogEvent
  /** Without these, no deletion is attributed to a config change. */
  readonly configs?: EventHistory['configs']
}

interface MergeWindow {
  readonly untilMs: number
  id: EventId
  count: number
}

/**
 * Bytes of event lines that each stream keeps in memory: about 1,500 events, or eight times as many
 * without a store.
 */
export const recentEventBytesMax = 512 * 1024
const recentBytesWithoutStore = 8 * recentEventBytesMax
/**
 * The maximum size of a page of query results. A page is built in one event loop iteration, and may
 * be sent on a link that also carries Raft votes.
 */
export const queryPageBytesMax = 256 * 1024
/**
 * The memory limit for the keys by which repeated events are merged. A key is typically 60 bytes,
 * but contains client-chosen names, so the limit is in bytes instead of entries.
 */
const mergeKeyBytesMax = 256 * 1024

/**
 * The event journal of one node. It assigns IDs and causes, merges repeated events, writes the log
 * lines, and serves queries. Events are divided into three streams (metadata, node and clients), so
 * that a flood of one kind does not evict the others. Without a store it is in-memory, and can be
 * reused across restarts of an in-process node.
 */
export class Journal {
  readonly #store: JournalStore | null
  readonly #recent: Readonly<Record<JournalStream, RecentEvents>>
  readonly #listeners = new Set<(event: ClusterEvent) => void>()
  readonly #mergeWindows = new Map<string, MergeWindow>()
  #mergeKeyBytes = 0
  #ports: JournalPorts | null = null
  #lastStart: StartRecord | null = null
  #startedMs = 0
  #incarnation = 0
  #count = 0
  #hasCrashed = false
  /** The highest offset and the latest time among the known replicated events. */
  #latestReplicated = { offset: -1, time: -Infinity }

  constructor(store: JournalStore | null = null) {
    this.#store = store
    const recent = (): RecentEvents =>
      new RecentEvents(store === null ? recentBytesWithoutStore : recentEventBytesMax)
    this.#recent = { metadata: recent(), node: recent(), clients: recent() }
    if (store !== null) for (const stream of journalStreams) this.#loadStored(stream, store)
  }

  /**
   * Starts a new incarnation of the node. The incarnation number is a timestamp, because a counter
   * would restart on a new disk.
   */
  begin(ports: JournalPorts): void {
    this.#ports = ports
    this.#startedMs = Math.floor(ports.clock.wallMs())
    this.#incarnation = Math.max(this.#startedMs, this.#incarnation + 1)
    this.#count = 0
    this.#hasCrashed = false
    this.#mergeWindows.clear()
    this.#mergeKeyBytes = 0
  }

  /** Stores this start and returns the previous one. */
  replaceStartRecord(start: StartRecord): StartRecord | null {
    const previousStart = this.#store?.replaceStartRecord(start) ?? this.#lastStart
    this.#lastStart = start
    return previousStart
  }

  /** Records a local event. */
  readonly emit = (newEvent: NewEvent): EventId => {
    if (this.#ports === null) return ''
    this.#hasCrashed ||= newEvent.kind === 'node.died'
    const event = this.#buildEvent(newEvent, this.#ports)
    const recent = this.#recent[journalStreamOf(event)]
    const continued = newEvent.continues === undefined ? undefined : recent.get(newEvent.continues)
    if (continued !== undefined) return this.#amend(mergeEvents(continued, event, false))
    const repeated = this.#findMergeTarget(event, recent, this.#ports.clock.monotonicMs())
    const id = repeated?.id ?? event.id
    this.#log({ ...event, id }, newEvent.details)
    if (repeated !== undefined) return this.#amend(mergeEvents(repeated, event, true))
    this.#count++
    this.#append(event)
    return id
  }

  /**
   * Records a fatal error, unless the node already has. It logs nothing, because the caller logs
   * the error.
   */
  recordCrash(crash: NewEvent): void {
    if (this.#ports === null || this.#hasCrashed) return
    this.#ports = { ...this.#ports, logEvent: () => {} }
    this.emit(crash)
  }

  /**
   * Records an event derived from the metadata log. Startup replays that log, so known events are
   * skipped.
   */
  record(event: ClusterEvent): void {
    if (this.#recent.metadata.get(event.id)?.time === event.time) return
    // Skip replayed events. An event with an earlier offset but a later time is new: it belongs to
    // a quorum that was recovered from a shorter log.
    const { offset, time } = this.#latestReplicated
    if ((metadataOffsetOf(event.id) ?? 0) < offset && event.time <= time) return
    this.#trackReplicated(event)
    // Log only what this process decided, not what it replays or replicates.
    if (event.node === this.#ports?.nodeId && event.time >= this.#startedMs) this.#log(event, {})
    this.#append(event)
  }

  /** The offset of the last replicated event, or −1. */
  get lastOffset(): Offset {
    return this.#latestReplicated.offset
  }

  /** Returns the newest in-memory event that matches, for use as a cause. */
  readonly find = (
    stream: JournalStream,
    matches: (event: ClusterEvent) => boolean,
  ): ClusterEvent | undefined => this.#recent[stream].find(matches);

  /** Returns the in-memory events in time order, as of the first step. */
  *eventsInSteps(): Steps<ClusterEvent[]> {
    const entries = journalStreams.flatMap(stream => this.#recent[stream].snapshot())
    return (yield* mapInSteps(entries, toClusterEvent)).sort((a, b) => a.time - b.time)
  }

  /**
   * The listener receives each new event, and again whenever it is updated or repeated. Returns a
   * function that unsubscribes.
   */
  subscribe(listener: (event: ClusterEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Returns a page of a stream, newest first: in-memory events, then stored ones. The cursor is
   * `r<sequence number>` while in memory, `stored` at the switch to the store, and then the cursor
   * of the store.
   */
  async read(query: EventQuery): Promise<EventPage> {
    const { stream, sinceMs, untilMs, cursor } = query
    if (cursor !== null && !cursor.startsWith('r')) {
      const stored = this.#store?.read({ ...query, cursor: cursor === 'stored' ? null : cursor })
      return stored ?? { events: [], cursor: null }
    }
    const recent = this.#recent[stream]
    const events: ClusterEvent[] = []
    let sizeBytes = 0
    for (const entry of recent.entriesBefore(
      cursor === null ? Infinity : Number(cursor.slice(1)),
    )) {
      if (entry.lastTime < sinceMs || entry.time > untilMs) continue
      if (sizeBytes > 0 && sizeBytes + entry.line.length > queryPageBytesMax)
        return { events, cursor: `r${entry.number + 1}` }
      events.push(toClusterEvent(entry))
      sizeBytes += entry.line.length
    }
    const hasOlder = this.#store !== null && recent.evictedUntilMs >= sinceMs
    return { events, cursor: hasOlder ? 'stored' : null }
  }

  #loadStored(stream: JournalStream, store: JournalStore): void {
    const { events, hasOlder } = store.takeStoredEvents(stream)
    const recent = this.#recent[stream]
    if (hasOlder) recent.evictedUntilMs = events[0] === undefined ? Infinity : lastTimeOf(events[0])
    for (const event of events) {
      recent.put(event, serializeEvent(event))
      if (stream === 'metadata') this.#trackReplicated(event)
      else this.#incarnation = Math.max(this.#incarnation, parseIncarnation(event.id))
    }
  }

  #trackReplicated({ id, time }: ClusterEvent): void {
    this.#latestReplicated = {
      offset: metadataOffsetOf(id) ?? 0,
      time: Math.max(time, this.#latestReplicated.time),
    }
  }

  #buildEvent(newEvent: NewEvent, { nodeId, clock, configs }: JournalPorts): ClusterEvent {
    const time = Math.floor(clock.wallMs())
    const needsCause = newEvent.cause === undefined && newEvent.continues === undefined
    const found = needsCause
      ? findCause(newEvent, { nodeId, time, configs, find: this.find })
      : null
    return {
      v: 1,
      id: `${nodeId}.${this.#incarnation.toString(36)}.${this.#count + 1}`,
      time,
      node: nodeId,
      kind: newEvent.kind,
      about: newEvent.about,
      cause: found?.id ?? (newEvent.cause || null),
      certainty: found?.certainty ?? newEvent.certainty ?? 'known',
      by: newEvent.by ?? null,
      facts: newEvent.facts,
      cost: newEvent.cost ?? {},
    } as ClusterEvent
  }

  /** Returns the earlier event into which this one should be merged, if any. */
  #findMergeTarget(
    event: ClusterEvent,
    recent: RecentEvents,
    nowMs: number,
  ): ClusterEvent | undefined {
    const { key, separateCount, windowMs } = mergeRuleFor(event)
    const mergeWindow = this.#mergeWindows.get(key)
    if (mergeWindow !== undefined && nowMs < mergeWindow.untilMs) {
      const earlier = mergeWindow.count >= separateCount ? recent.get(mergeWindow.id) : undefined
      if (earlier !== undefined && canAbsorbRepeats(earlier)) return earlier
      Object.assign(mergeWindow, { id: event.id, count: mergeWindow.count + 1 })
      return undefined
    }
    if (!this.#mergeWindows.delete(key)) this.#mergeKeyBytes += key.length
    this.#mergeWindows.set(key, { untilMs: nowMs + windowMs, id: event.id, count: 1 })
    for (const [oldest, { untilMs }] of this.#mergeWindows) {
      if (this.#mergeKeyBytes <= mergeKeyBytesMax && nowMs < untilMs) break
      this.#mergeWindows.delete(oldest)
      this.#mergeKeyBytes -= oldest.length
    }
    return undefined
  }

  #log(event: ClusterEvent, details: NewEvent['details']): void {
    const line = buildLogLine(event, details)
    if (line !== null) this.#ports?.logEvent(line.level, line.phrase, line.fields, line.logger)
  }

  #append(event: ClusterEvent): void {
    const line = serializeEvent(event)
    this.#store?.append(event, line)
    this.#publish(event, line)
  }

  #amend(event: ClusterEvent): EventId {
    this.#store?.amend(event)
    this.#publish(event, serializeEvent(event))
    return event.id
  }

  #publish(event: ClusterEvent, line: string): void {
    this.#recent[journalStreamOf(event)].put(event, line)
    for (const listener of this.#listeners) listener(event)
  }
}

const parseIncarnation = (id: EventId): number => Number.parseInt(id.split('.')[1] ?? '', 36) || 0
