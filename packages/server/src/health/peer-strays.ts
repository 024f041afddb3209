/**
 * Only the node that quarantined lost records knows that they were restored. While a loss is
 * reported, the health metrics therefore query the other brokers in the background.
 */
import { anonymousPrincipal, ClusterError, concatBytes, type NodeId } from '@trimaran/common'
import type { ReplicaProblem } from '@trimaran/diagnostics/health-snapshot'
import {
  decodeResponse,
  encodeRequest,
  privateApis,
  ProtocolError,
  responseReader,
} from '@trimaran/protocol'
import type { ClusterNode } from '../node.ts'

const timeoutMs = 5000
const sizePrefixBytes = 4

export class PeerStrays {
  readonly #node: ClusterNode
  readonly #reports = new Map<NodeId, readonly ReplicaProblem[]>()
  #isRefreshing = false

  constructor(node: ClusterNode) {
    this.#node = node
  }

  /** The quarantined and restored logs that the broker reported last. */
  of(id: NodeId): readonly ReplicaProblem[] {
    return this.#reports.get(id) ?? []
  }

  async refresh(localId: NodeId): Promise<void> {
    if (this.#isRefreshing) return
    this.#isRefreshing = true
    const ids = [...this.#node.image.brokers.keys()].filter(id => id !== localId)
    const reports = await Promise.all(ids.map(async id => [id, await this.#query(id)] as const))
    // Apply them together: one broker's restore does not end a loss that another still holds.
    for (const [id, problems] of reports) if (problems !== null) this.#reports.set(id, problems)
    this.#isRefreshing = false
  }

  /** Returns null if the broker does not respond. The next scrape tries again. */
  async #query(id: NodeId): Promise<ReplicaProblem[] | null> {
    const api = privateApis.describeNode
    const header = { correlationId: 0, clientId: 'trimaran-health' }
    const includes = { includeReplicas: false, includeRates: false, includeClients: false }
    const body = { topics: [], range: null, cursor: null, ...includes }
    const request = {
      frame: concatBytes(encodeRequest(api, 0, header, body)).subarray(sizePrefixBytes),
      listenerName: this.#node.image.brokers.get(id)?.endpoints[0]?.listener ?? '',
      principal: anonymousPrincipal,
      remoteAddress: '127.0.0.1',
      ceiling: ['describe'],
      isObserver: true,
      registryTopic: null,
    }
    try {
      const { frame, closeReason } = await this.#node.relay(id, request, timeoutMs)
      if (closeReason !== '') return null
      const { node } = decodeResponse(api, 0, responseReader(frame.subarray(sizePrefixBytes))).body
      const isStray = ({ kind }: ReplicaProblem) => kind === 'quarantined' || kind === 'restored'
      return node?.replicaProblems.filter(isStray) ?? null
    } catch (error) {
      if (error instanceof ClusterError || error instanceof ProtocolError) return null
      throw error
    }
  }
}
