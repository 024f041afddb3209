import { ClusterError } from '@trimaran/common'
import type { ControllerRequests, Image, CallOutcome } from '@trimaran/metadata'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterNode } from '@trimaran/server/node'
import type { NodeHandles } from './node-handles.ts'
import type { Waits } from './waits.ts'

const requestTimeoutMs = 30_000

/**
 * Sends admin requests to the controller of an in-process cluster, and waits for the
 * resulting metadata to reach the nodes.
 */
export class Admin {
  readonly nodes: NodeHandles
  readonly waits: Waits

  constructor(nodes: NodeHandles, waits: Waits) {
    this.nodes = nodes
    this.waits = waits
  }

  /**
   * Sends the request through a node that is connected to the controller, or else through any
   * running node.
   */
  request<K extends keyof ControllerRequests>(
    kind: K,
    request: ControllerRequests[K]['request'],
  ): Promise<ControllerRequests[K]['response']> {
    const [first] = this.connectedNodes.length > 0 ? this.connectedNodes : this.nodes.running
    if (first === undefined) {
      return Promise.reject(this.waits.createError('RPC_UNAVAILABLE', 'no node is running'))
    }
    const response = first.controllerChannel.request(kind, request, requestTimeoutMs)
    return this.waits.withTimeout(
      this.nodes.handleOf(first).abortOnStop(response),
      `the controller did not respond to ${kind}`,
    )
  }

  /**
   * Resolves when the metadata satisfies the condition on every node that is connected to the
   * controller.
   */
  async awaitPropagation(
    condition: Parameters<ClusterNode['whenImage']>[0],
    description: string,
  ): Promise<void> {
    await this.waits.withTimeout(
      this.nodes.runOnEach(this.connectedNodes, node => node.whenImage(condition)),
      description,
    )
  }

  /**
   * Resolves when every live node sees all brokers as unfenced. Stored metadata can still show the
   * previous registration of a restarted broker, so the epochs are compared too.
   */
  awaitAllUnfenced(description: string): Promise<unknown> {
    const { nodes } = this
    const brokerCount = nodes.ids.length
    const isComplete = ({ brokers }: Image): boolean =>
      [...brokers.values()].filter(({ fenced }) => !fenced).length >= brokerCount &&
      nodes.all.every(
        ({ nodeId, node }) =>
          node?.broker == null || brokers.get(nodeId)?.epoch === node.broker.brokerEpoch,
      )
    const waits = nodes.live.map(node =>
      nodes.handleOf(node).abortOnStop(node.whenImage(isComplete)),
    )
    return this.waits.withTimeout(Promise.all(waits), description)
  }

  /** Waits until the node's current process is unfenced. */
  async awaitRejoined(node: ClusterNode, nodeId: number): Promise<void> {
    const isUnfenced = ({ brokers }: Image): boolean => {
      // The replayed metadata also shows the previous process as unfenced.
      const registration = brokers.get(nodeId)
      return registration?.fenced === false && registration.epoch === node.broker?.brokerEpoch
    }
    await this.waits.withTimeout(
      this.nodes.get(nodeId).abortOnStop(node.whenImage(isUnfenced)),
      () => `node ${nodeId} did not rejoin the cluster (${this.nodes.describeDownNodes()})`,
    )
  }

  /** The nodes whose links with the controller work in both directions. */
  get connectedNodes(): readonly ClusterNode[] {
    return this.nodes.connectedTo(this.nodes.controller ?? 0)
  }
}

export function requireSuccess(description: string, outcome: CallOutcome | undefined): void {
  const { errorCode = errorCodes.UNKNOWN_SERVER_ERROR, errorMessage = null } = outcome ?? {}
  if (errorCode === errorCodes.NONE) return
  const { name, text } = errorInfo(errorCode)
  throw new ClusterError('BAD_CONFIG', `${description}: ${errorMessage ?? text}`, {
    kafkaError: name,
  })
}
