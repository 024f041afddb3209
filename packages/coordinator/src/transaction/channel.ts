import type { BrokerEpoch, BrokerId, LeaderEpoch, TopicId } from '@trimaran/common'
import type { MarkerResult, TransactionMarker } from '@trimaran/protocol'
import type { AddPartitionsRequest } from './requests.ts'

/**
 * RPCs between transaction coordinators and partition leaders. Both are safe to retry. They reject
 * with a ClusterError if the link breaks or they time out after a few seconds, in which case the
 * outcome is unknown.
 */
export interface TransactionChannel {
  addOrVerify(coordinator: BrokerId, request: AddOrVerifyRequest): Promise<AddOrVerifyResponse>
  writeMarkers(leader: BrokerId, request: WriteMarkersRequest): Promise<WriteMarkersResponse>
}

/** A leader sends this before it appends a transaction's first batch to a partition (KIP-890). */
export type AddOrVerifyRequest = Required<Omit<AddPartitionsRequest, 'connection'>>
export interface AddOrVerifyResponse {
  /** One Kafka error code per requested partition, in order. */
  readonly errorCodes: readonly number[]
}

export interface WriteMarkersRequest {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  /** Increases with every call from the sending broker. */
  readonly sequence: number
  readonly writes: readonly MarkerWrite[]
}
export interface MarkerWrite {
  /** Stays the same across a broker's retries of one marker for one partition. */
  readonly id: number
  readonly topicId: TopicId
  readonly partition: number
  /**
   * The marker is rejected in any other leader epoch, because a later leader may already have
   * written it.
   */
  readonly leaderEpoch: LeaderEpoch
  readonly marker: TransactionMarker
}
export interface WriteMarkersResponse {
  /** One result per write, in order. A marker that is not committed yet gets REQUEST_TIMED_OUT. */
  readonly results: readonly MarkerResult[]
}
