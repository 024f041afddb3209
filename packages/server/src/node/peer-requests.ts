import type { Broker } from '@trimaran/broker'
import { ClusterError, type NodeId, AssertionError } from '@trimaran/common'
import { brokerRpcHandlers } from '@trimaran/transport/rpc/broker-channel'
import { checkSender } from '@trimaran/transport/rpc/check-sender'
import {
  isBrokerCall,
  type PeerRequestKind,
  type PeerRequests,
} from '@trimaran/transport/rpc/envelope'
import { serveRelayed } from '@trimaran/transport/rpc/client-request'
import type { ControllerActivation } from './quorum/controller-activation.ts'
import type { ClusterNodeOptions } from './node-options.ts'

export interface PeerServices {
  readonly options: ClusterNodeOptions
  readonly broker: Broker | null
  readonly activation: ControllerActivation
  readonly localView: () => PeerRequests['describeQuorum']['response']
  readonly failStop: { fail(error: unknown): void }
}

/** Routes an inter-node request to the component that serves it. */
export async function servePeerRequest<K extends PeerRequestKind>(
  { options, broker, activation, localView, failStop }: PeerServices,
  from: NodeId,
  call: K,
  request: PeerRequests[K]['request'],
): Promise<PeerRequests[K]['response']> {
  try {
    checkSender(from, request)
    const kind: PeerRequestKind = call
    if (kind === 'clientRequest') return await serveRelayed(from, request as never, options)
    if (kind === 'describeQuorum' && 'isLocal' in request && request.isLocal) return localView()
    if (!isBrokerCall(kind)) {
      const controller = await activation.whenActive()
      return await controller.request(kind, request as never)
    }
    if (broker === null) {
      throw new ClusterError('RPC_INVALID', `node ${options.config.nodeId} is not a broker`)
    }
    return await brokerRpcHandlers[kind](broker, request as never)
  } catch (error) {
    // The controller may have failed halfway through a write. A broker's calls carry input from
    // clients, so only an assertion failure is fatal there, as for requests on a socket.
    const isForController = call !== 'clientRequest' && !isBrokerCall(call)
    const isFatal = isForController
      ? !(error instanceof ClusterError)
      : error instanceof AssertionError
    if (isFatal) failStop.fail(error)
    throw error
  }
}
