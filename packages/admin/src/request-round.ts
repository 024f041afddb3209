import {
  ConnectionError,
  type ClusterClient,
  type KafkaConnection,
  type Metadata,
} from '@trimaran/client'
import { nodeTimeoutMs } from './query-all-nodes.ts'
import { awaitNode } from './node-request.ts'

/** The minimum probe timeout, for a node that is first contacted late in a round. */
const probeTimeoutMsMin = 500
/** The timeout after a successful probe. The node is alive, and later responses may be large. */
const requestTimeoutMs = 5000

/** Each client's requests that timed out and are still pending, by node. */
const overdueByClient = new WeakMap<ClusterClient, Map<number, Promise<unknown>>>()

/**
 * One round of requests that together take a snapshot of the cluster, such as all groups or all
 * transactions. An unresponsive node delays the round by one timeout. This and later rounds then
 * skip that node until it responds or its connection closes.
 */
export class RequestRound {
  readonly client: ClusterClient
  readonly #overdue: Map<number, Promise<unknown>>
  readonly #timeoutMsMin: number
  readonly #startedMs = performance.now()
  readonly #probes = new Map<number, Promise<unknown>>()
  readonly #unresponsive = new Set<number>()

  /** `timeoutMsMin` extends the timeouts, for callers that need a complete result. */
  constructor(client: ClusterClient, timeoutMsMin = 0) {
    this.#timeoutMsMin = timeoutMsMin
    this.client = client
    this.#overdue = overdueByClient.get(client) ?? new Map()
    overdueByClient.set(client, this.#overdue)
  }

  /** The nodes that did not respond in this round. */
  get unresponsive(): number[] {
    return [...this.#unresponsive].toSorted((a, b) => a - b)
  }

  /** Uses the fastest broker, to avoid waiting for a paused node here too. */
  async metadata(topics: readonly string[] | null): Promise<Metadata> {
    await this.client.quickestBroker()
    return this.client.metadata(topics)
  }

  /** Resolves to null if the node is unreachable or times out. */
  async request<T>(
    nodeId: number,
    request: (node: KafkaConnection) => Promise<T>,
  ): Promise<T | null> {
    // An initial probe detects a paused node sooner than the timeout of the request would.
    const remainingMs = this.#startedMs + nodeTimeoutMs - performance.now()
    const probe =
      this.#probes.get(nodeId) ??
      this.#send(Math.max(probeTimeoutMsMin, remainingMs), nodeId, node => node.probe())
    this.#probes.set(nodeId, probe)
    await probe
    return this.#send(requestTimeoutMs, nodeId, request)
  }

  async #send<T>(
    timeoutMs: number,
    nodeId: number,
    request: (node: KafkaConnection) => Promise<T>,
  ): Promise<T | null> {
    if (this.#overdue.has(nodeId)) this.#unresponsive.add(nodeId)
    if (this.#unresponsive.has(nodeId)) return null
    const opening = this.client.broker(nodeId, 'snapshot')
    const response = opening.then(async node => {
      try {
        return await request(node)
      } catch (error) {
        // Later rounds would wait behind a request that has timed out, while their probes succeed.
        if (error instanceof ConnectionError) node.close()
        throw error
      }
    })
    const waitMs = Math.max(timeoutMs, this.#timeoutMsMin)
    const result = await awaitNode(this.client, nodeId, response, waitMs, opening)
    if (result.kind === 'response') return result.value
    if (result.kind === 'timeout') {
      const clearOverdue = () => this.#overdue.delete(nodeId)
      this.#overdue.set(nodeId, response.then(clearOverdue, clearOverdue))
    }
    this.#unresponsive.add(nodeId)
    return null
  }
}

/** Splits a list into chunks, so that no single request blocks a node's event loop for long. */
export function* splitIntoChunks<T>(items: readonly T[], size: number): Generator<T[]> {
  for (let index = 0; index < items.length; index += size) yield items.slice(index, index + size)
}
