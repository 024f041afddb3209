import type { BrokerId } from '@trimaran/common'
import type {
  AddOrVerifyRequest,
  AddOrVerifyResponse,
  SharePeerChannel,
  TransactionChannel,
  AppendDeadLettersRequest,
  AppendDeadLettersResponse,
  ResumeDeadLettersRequest,
  EndOffsetsRequest,
  EndOffsetsResponse,
  ShareStateRequest,
  ShareStateResponse,
  WriteMarkersRequest,
  WriteMarkersResponse,
} from '@trimaran/coordinator'
import {
  awaitMetadataMaxMs,
  type AwaitMetadataRequest,
  type MetadataChannel,
} from '@trimaran/metadata'
import type {
  CopyCheckChannel,
  ReplicaFetchChannel,
  CheckCopyRequest,
  CheckCopyResponse,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
} from '@trimaran/replication'
import type { BrokerRequests } from './envelope.ts'
import type { PeerRpc } from './peer-rpc.ts'
import { markerResultsFromWire, markerResultsToWire } from './transaction-codec.ts'

/**
 * A fetch times out if its response has not started to arrive this long after the long poll ends. A
 * response that is still being transferred does not time out.
 */
const fetchMarginMs = 2_000
/**
 * The timeout of `addOrVerify` and `writeMarkers`, which are retried after it. It allows for a
 * coordinator that waits a second for metadata, and then has to commit a record.
 */
const transactionCallTimeoutMs = 3_000
/** The minimum timeout of share group calls. */
const shareCallTimeoutMs = 2_000
/** The part of share.coordinator.write.timeout.ms that is left for a retry at a new coordinator. */
const shareRetryMs = 3_000
/** The broker responds within a second, even if its check is still running. */
const checkCopyTimeoutMs = 5_000

/** Sends broker-to-broker requests over the inter-node RPC layer. */
export class PeerBrokerChannel
  implements
    ReplicaFetchChannel,
    CopyCheckChannel,
    TransactionChannel,
    MetadataChannel,
    SharePeerChannel
{
  readonly roundTripMs: (peer: BrokerId) => number | null
  readonly #rpc: PeerRpc
  readonly #lastFetches = new Map<BrokerId, Promise<unknown>>()

  constructor(rpc: PeerRpc, roundTripMs: (peer: BrokerId) => number | null = () => null) {
    this.roundTripMs = roundTripMs
    this.#rpc = rpc
  }

  fetch(leader: BrokerId, request: ReplicaFetchRequest): Promise<ReplicaFetchResponse> {
    // A pipelined fetch starts its long poll when the leader has responded to the previous one.
    const previous = request.pipeline.depth > 1 ? this.#lastFetches.get(leader) : undefined
    const timeoutMs = request.maxWaitMs + fetchMarginMs
    const response = this.#rpc.request(leader, 'replicaFetch', request, timeoutMs, previous)
    this.#lastFetches.set(leader, response)
    return response
  }

  sendWindowBytes(follower: BrokerId): number | null {
    return this.#rpc.responseWindowBytes(follower, 'replicaFetch')
  }

  isResponseArriving(leader: BrokerId): boolean {
    return this.#rpc.isResponseArriving(leader, 'replicaFetch')
  }

  checkCopy(broker: BrokerId, request: CheckCopyRequest): Promise<CheckCopyResponse> {
    return this.#rpc.request(broker, 'checkCopy', request, checkCopyTimeoutMs)
  }

  addOrVerify(coordinator: BrokerId, request: AddOrVerifyRequest): Promise<AddOrVerifyResponse> {
    return this.#rpc.request(coordinator, 'addOrVerify', request, transactionCallTimeoutMs)
  }

  writeMarkers(leader: BrokerId, request: WriteMarkersRequest): Promise<WriteMarkersResponse> {
    return this.#rpc
      .request(leader, 'writeMarkers', request, transactionCallTimeoutMs)
      .then(markerResultsFromWire)
  }

  awaitMetadata(broker: BrokerId, request: AwaitMetadataRequest): Promise<unknown> {
    return this.#rpc.request(broker, 'awaitMetadata', request, awaitMetadataMaxMs)
  }

  shareState(
    coordinator: BrokerId,
    request: ShareStateRequest,
    writeTimeoutMs = 0,
  ): Promise<ShareStateResponse> {
    const timeoutMs = Math.max(shareCallTimeoutMs, writeTimeoutMs - shareRetryMs)
    return this.#rpc.request(coordinator, 'shareState', request, timeoutMs)
  }

  endOffsets(leader: BrokerId, request: EndOffsetsRequest): Promise<EndOffsetsResponse> {
    return this.#rpc.request(leader, 'endOffsets', request, shareCallTimeoutMs)
  }

  appendDeadLetters(
    leader: BrokerId,
    request: AppendDeadLettersRequest,
  ): Promise<AppendDeadLettersResponse> {
    const timeoutMs = request.timeoutMs + shareCallTimeoutMs
    return this.#rpc.request(leader, 'appendDeadLetters', request, timeoutMs)
  }

  resumeDeadLetters(leader: BrokerId, request: ResumeDeadLettersRequest): Promise<unknown> {
    return this.#rpc.request(leader, 'resumeDeadLetters', request, shareCallTimeoutMs)
  }
}

/** The members of a broker that serve the calls of other brokers. */
interface BrokerRpcTarget {
  replicaFetch(request: ReplicaFetchRequest): Promise<ReplicaFetchResponse>
  awaitMetadata(request: AwaitMetadataRequest): Promise<void>
  readonly replicas: {
    checkCopy(request: CheckCopyRequest): Promise<CheckCopyResponse>
  }
  readonly transactions: {
    addOrVerify(request: AddOrVerifyRequest): Promise<AddOrVerifyResponse>
    writeMarkers(request: WriteMarkersRequest): Promise<WriteMarkersResponse>
  }
  readonly shareState: {
    serve(request: ShareStateRequest): Promise<ShareStateResponse>
    endOffsets(request: EndOffsetsRequest): EndOffsetsResponse
  }
  readonly shares: {
    appendDeadLetters(request: AppendDeadLettersRequest): Promise<AppendDeadLettersResponse>
    resumeDeadLetters(request: ResumeDeadLettersRequest): void
  }
}

/** The server side of the channel: a broker's handler for each call. */
export const brokerRpcHandlers: {
  readonly [K in keyof BrokerRequests]: (
    broker: BrokerRpcTarget,
    request: BrokerRequests[K]['request'],
  ) => Promise<BrokerRequests[K]['response']>
} = {
  replicaFetch: (broker, request) => broker.replicaFetch(request),
  checkCopy: (broker, request) => broker.replicas.checkCopy(request),
  addOrVerify: (broker, request) => broker.transactions.addOrVerify(request),
  writeMarkers: (broker, request) =>
    broker.transactions.writeMarkers(request).then(markerResultsToWire),
  awaitMetadata: (broker, request) => broker.awaitMetadata(request).then(() => ({})),
  shareState: (broker, request) => broker.shareState.serve(request),
  endOffsets: (broker, request) => Promise.resolve(broker.shareState.endOffsets(request)),
  appendDeadLetters: (broker, request) => broker.shares.appendDeadLetters(request),
  resumeDeadLetters: (broker, request) => {
    broker.shares.resumeDeadLetters(request)
    return Promise.resolve({})
  },
}
