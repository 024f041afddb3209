import type { ClusterClient, KafkaConnection, Metadata } from '@trimaran/client'
import { softwareOf } from '@trimaran/client/greeting'
import { apis, ownSoftwareName } from '@trimaran/protocol'
import { silenceMs } from './every-node.ts'
import { awaitNode } from './node-request.ts'

/** A node that is first asked late in a look still gets this long. */
const greetingMinMs = 500
/** A node that has answered is alive, and its further requests may be large. */
const answerMs = 5000

/** The requests of each client that were given up and are still unanswered, by node. */
const overdueByClient = new WeakMap<ClusterClient, Map<number, Promise<unknown>>>()

/**
 * The requests that one look at a cluster sends to its nodes. A silent node costs the look one wait, and gets no
 * further request from this client until it has answered or its connection has ended.
 */
export class NodeRound {
  readonly client: ClusterClient
  readonly #overdue: Map<number, Promise<unknown>>
  readonly #startedMs = performance.now()
  readonly #greetings = new Map<number, Promise<unknown>>()
  readonly #silent = new Set<number>()

  constructor(client: ClusterClient) {
    this.client = client
    this.#overdue = overdueByClient.get(client) ?? new Map()
    overdueByClient.set(client, this.#overdue)
  }

  get silent(): number[] {
    return [...this.#silent].toSorted((a, b) => a - b)
  }

  /** Asks a node that answers at once, so that a paused one is not awaited here too. */
  async metadata(topics: readonly string[] | null): Promise<Metadata> {
    await this.client.quickestBroker()
    return this.client.metadata(topics)
  }

  /** Resolves with null if the node is silent or cannot be reached. */
  async ask<T>(nodeId: number, request: (node: KafkaConnection) => Promise<T>): Promise<T | null> {
    const greeting = this.#greetings.get(nodeId) ?? this.#greet(nodeId)
    this.#greetings.set(nodeId, greeting)
    await greeting
    return this.#within(answerMs, nodeId, request)
  }

  /** A request that costs a node nothing tells a paused one from one that has much to say. */
  #greet(nodeId: number): Promise<unknown> {
    const timeoutMs = Math.max(greetingMinMs, this.#startedMs + silenceMs - performance.now())
    return this.#within(timeoutMs, nodeId, node =>
      node.requestUpTo(apis.apiVersions, 3, softwareOf(ownSoftwareName)),
    )
  }

  async #within<T>(
    timeoutMs: number,
    nodeId: number,
    request: (node: KafkaConnection) => Promise<T>,
  ): Promise<T | null> {
    if (this.#overdue.has(nodeId)) this.#silent.add(nodeId)
    if (this.#silent.has(nodeId)) return null
    const response = this.client.broker(nodeId).then(request)
    const result = await awaitNode(this.client, nodeId, response, timeoutMs)
    if (result.kind === 'response') return result.value
    if (result.kind === 'timeout') {
      const ended = () => this.#overdue.delete(nodeId)
      this.#overdue.set(nodeId, response.then(ended, ended))
    }
    this.#silent.add(nodeId)
    return null
  }
}

/** Cuts a list into requests of which none holds a node's event loop for long. */
export function* chunksOf<T>(items: readonly T[], size: number): Generator<T[]> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size)
}
