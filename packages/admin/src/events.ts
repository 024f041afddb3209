/** The journals of Trimaran's nodes, by the private api DescribeEvents. */
import { ConnectionError, type ClusterClient, type KafkaConnection } from '@trimaran/client'
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { latestOfEach, parseLines, type Stream, streams } from '@trimaran/journal/file-format'
import { privateApis } from '@trimaran/protocol'
import { requireSuccess } from './client.ts'
import { askEveryNode, type NodeAddress, silenceMs } from './every-node.ts'

export interface EventQuestion {
  /** Asks for the events that began or went on between these times. */
  readonly sinceMs?: number
  readonly untilMs?: number
  /** No further page is asked for once a stream of a node has given this many events. */
  readonly limit?: number
  readonly streams?: readonly Stream[]
  /** By default all brokers are asked, also the fenced ones. */
  readonly nodes?: readonly NodeAddress[]
  /** How long a node may take for its first pages. */
  readonly patienceMs?: number
}

export interface DescribedEvents {
  /** Each event once, by its time. */
  readonly events: readonly ClusterEvent[]
  /** The nodes that have answered with their journals. */
  readonly tellers: readonly NodeId[]
  /** The nodes that could not be reached, or have not answered within a second. */
  readonly silent: readonly NodeId[]
  /** The nodes that answer and have no journal: Kafka's, and those of earlier releases. */
  readonly unable: readonly NodeId[]
  /** True if older events were left out, for the limit or because a node fell silent. */
  readonly isCut: boolean
}

/** Some 2 MB for each stream and node. */
const defaultLimit = 5000
/** Later pages come from a disk. */
const pageTimeoutMs = 5 * silenceMs

/** One stream of one node, read page by page. */
class StreamReader {
  readonly events: ClusterEvent[] = []
  cursor: string | null = null
  readonly #connection: KafkaConnection
  readonly #request: { readonly stream: Stream; readonly sinceMs: number; readonly untilMs: number }

  constructor(connection: KafkaConnection, stream: Stream, question: EventQuestion) {
    const { sinceMs = 0, untilMs = Infinity } = question
    this.#connection = connection
    this.#request = { stream, sinceMs: wholeMs(sinceMs), untilMs: wholeMs(untilMs) }
  }

  async readPage(): Promise<this> {
    const request = { ...this.#request, cursor: this.cursor }
    const page = await this.#connection.request(privateApis.describeEvents, request, pageTimeoutMs)
    requireSuccess(page)
    for (const event of parseLines(new TextDecoder().decode(page.events))) this.events.push(event)
    this.cursor = page.nextCursor
    return this
  }

  async readRest(limit: number): Promise<void> {
    try {
      while (this.cursor !== null && this.events.length < limit) await this.readPage()
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
    }
  }
}

const wholeMs = (timeMs: number): number =>
  Math.min(Math.max(0, Math.floor(timeMs)), Number.MAX_SAFE_INTEGER)

/** Asks all nodes at once. Every node tells the replicated events, so any one that answers tells the cluster's story. */
export async function describeEvents(
  client: ClusterClient,
  question: EventQuestion = {},
): Promise<DescribedEvents> {
  const begin = async (connection: KafkaConnection): Promise<StreamReader[] | null> => {
    if (connection.versionOf(privateApis.describeEvents) === null) return null
    const asked = question.streams ?? streams
    return Promise.all(
      asked.map(stream => new StreamReader(connection, stream, question).readPage()),
    )
  }
  const { answers, silent } = await askEveryNode(client, begin, question)
  const readers = [...answers.values()].flatMap(each => each ?? [])
  await Promise.all(readers.map(reader => reader.readRest(question.limit ?? defaultLimit)))
  const nodeIds = [...answers.keys()]
  return {
    events: latestOfEach(readers.flatMap(({ events }) => events.toReversed())).sort(
      (a, b) => a.time - b.time,
    ),
    tellers: nodeIds.filter(nodeId => answers.get(nodeId) !== null),
    silent,
    unable: nodeIds.filter(nodeId => answers.get(nodeId) === null),
    isCut: readers.some(({ cursor }) => cursor !== null),
  }
}
