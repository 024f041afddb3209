/**
 * Reads the event journals of Trimaran nodes through the private DescribeEvents API. A journal is a
 * node's on-disk history of cluster events. It is divided into streams by kind of event, and each
 * stream is paged separately, newest first.
 */
import { ConnectionError, type ClusterClient, type KafkaConnection } from '@trimaran/client'
import { busyTimeoutMs } from '@trimaran/client/busy-broker'
import type { ClusterEvent, NodeId } from '@trimaran/common'
import {
  lastTimeOf,
  latestEventVersions,
  parseLines,
  type JournalStream,
  journalStreams,
} from '@trimaran/journal/file-format'
import { privateApis } from '@trimaran/protocol'
import { requireSuccess } from './client.ts'
import { queryAllNodes, type NodeAddress, nodeTimeoutMs } from './query-all-nodes.ts'

/**
 * Selects older events to return even after the limit is reached. Other events on those additional
 * pages are discarded.
 */
interface EventSearch {
  readonly sinceMs: number
  readonly streams: readonly JournalStream[]
  readonly matches: (event: ClusterEvent) => boolean
}

export interface EventQuery {
  /** Selects events that started or were ongoing between these times. */
  readonly sinceMs?: number
  readonly untilMs?: number
  /** Paging stops once one stream of a node has returned this many events. */
  readonly limit?: number
  readonly search?: EventSearch
  readonly streams?: readonly JournalStream[]
  /** Defaults to all brokers, including fenced ones. */
  readonly nodes?: readonly NodeAddress[]
  /** The timeout for each node's first pages. */
  readonly timeoutMs?: number
  /** Other requests to the same nodes. Later pages would time out behind them, and so wait. */
  readonly concurrentRequests?: Promise<unknown>
}

export interface DescribedEvents {
  /** Deduplicated and sorted by time. */
  readonly events: readonly ClusterEvent[]
  /** Nodes that returned their journals. */
  readonly reportingNodes: readonly NodeId[]
  /** Nodes that were unreachable or timed out. */
  readonly unresponsive: readonly NodeId[]
  /** Nodes that respond but have no journal: Kafka brokers and older Trimaran releases. */
  readonly unsupported: readonly NodeId[]
  /**
   * True if older events were omitted, because of the limit or because a node stopped responding.
   */
  readonly isTruncated: boolean
  /** Nodes on which the search ended early, each with the oldest time it reached. */
  readonly searchGaps: readonly { readonly nodeId: NodeId; readonly untilMs: number }[]
}

/** About 2 MB per stream and node. */
const defaultLimit = 5000
/** A search reads at most this multiple of the limit. */
const searchFactor = 5
/** Longer than the first page's timeout, because later pages are read from disk. */
const pageTimeoutMs = 5 * nodeTimeoutMs

/** One stream of one node, read page by page. */
class StreamReader {
  readonly events: ClusterEvent[] = []
  cursor: string | null = null
  hasDiscarded = false
  oldestMs = Date.now()
  #readCount = 0
  readonly #search: EventSearch | undefined
  readonly #connection: KafkaConnection
  readonly #request: {
    readonly stream: JournalStream
    readonly sinceMs: number
    readonly untilMs: number
  }

  constructor(connection: KafkaConnection, stream: JournalStream, query: EventQuery) {
    const { sinceMs = 0, untilMs = Infinity } = query
    this.#connection = connection
    this.#search = query.search?.streams.includes(stream) ? query.search : undefined
    this.#request = { stream, sinceMs: clampTimestamp(sinceMs), untilMs: clampTimestamp(untilMs) }
  }

  get isSearchIncomplete(): boolean {
    return this.cursor !== null && this.oldestMs >= (this.#search?.sinceMs ?? Infinity)
  }

  async readPage(matches: EventSearch['matches'] = () => true): Promise<this> {
    const request = { ...this.#request, cursor: this.cursor }
    // A node with a hung disk responds to probes, but not to the request for a later page.
    const timeoutMs = this.cursor === null ? busyTimeoutMs : pageTimeoutMs
    const page = await this.#connection.request(privateApis.describeEvents, request, timeoutMs)
    requireSuccess(page)
    for (const event of parseLines(new TextDecoder().decode(page.events))) {
      this.#readCount++
      this.oldestMs = lastTimeOf(event)
      if (matches(event)) this.events.push(event)
      else this.hasDiscarded = true
    }
    this.cursor = page.nextCursor
    return this
  }

  async readRest(limit: number): Promise<void> {
    try {
      while (this.cursor !== null && this.events.length < limit) await this.readPage()
      while (this.isSearchIncomplete && this.#readCount < searchFactor * limit)
        await this.readPage(this.#search?.matches)
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      // The next requests to this node would wait behind the page that has timed out.
      this.#connection.close()
    }
  }
}

const clampTimestamp = (timeMs: number): number =>
  Math.min(Math.max(0, Math.floor(timeMs)), Number.MAX_SAFE_INTEGER)

/**
 * Queries all nodes in parallel. Every node has the replicated events, so one response is enough
 * for the cluster-wide history.
 */
export async function describeEvents(
  client: ClusterClient,
  query: EventQuery = {},
): Promise<DescribedEvents> {
  const readFirstPages = async (connection: KafkaConnection): Promise<StreamReader[] | null> => {
    if (connection.versionOf(privateApis.describeEvents) === null) return null
    const requestedStreams = query.streams ?? journalStreams
    return Promise.all(
      requestedStreams.map(stream => new StreamReader(connection, stream, query).readPage()),
    )
  }
  const options = { ...query, isListing: true }
  const { responses, unresponsive } = await queryAllNodes(client, readFirstPages, options)
  const readers = [...responses.values()].flatMap(each => each ?? [])
  await Promise.allSettled([query.concurrentRequests])
  await Promise.all(readers.map(reader => reader.readRest(query.limit ?? defaultLimit)))
  const nodeIds = [...responses.keys()]
  return {
    events: latestEventVersions(readers.flatMap(({ events }) => events.toReversed())).sort(
      (a, b) => a.time - b.time,
    ),
    reportingNodes: nodeIds.filter(nodeId => responses.get(nodeId) !== null),
    unresponsive,
    unsupported: nodeIds.filter(nodeId => responses.get(nodeId) === null),
    isTruncated: readers.some(({ cursor, hasDiscarded }) => cursor !== null || hasDiscarded),
    searchGaps: [...responses].flatMap(([nodeId, nodeReaders]) =>
      (nodeReaders ?? [])
        .filter(each => each.isSearchIncomplete)
        .map(({ oldestMs }) => ({ nodeId, untilMs: oldestMs })),
    ),
  }
}
