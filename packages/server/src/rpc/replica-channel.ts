import type { BrokerId } from '@trimaran/common'
import type {
  ReplicaFetchChannel,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
} from '@trimaran/broker'
import type { PeerRpc } from './peer-rpc.ts'

/** A response may take this much longer than its long poll: for the transfer, and for busy event loops. */
const fetchMarginMs = 2_000

export class PeerReplicaChannel implements ReplicaFetchChannel {
  readonly #rpc: PeerRpc

  constructor(rpc: PeerRpc) {
    this.#rpc = rpc
  }

  fetch(leader: BrokerId, request: ReplicaFetchRequest): Promise<ReplicaFetchResponse> {
    return this.#rpc.request(leader, 'replicaFetch', request, request.maxWaitMs + fetchMarginMs)
  }
}
