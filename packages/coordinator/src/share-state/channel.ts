import type { BrokerId, Offset, TopicId } from '@trimaran/common'
import type {
  LogCheckpoint,
  LogTruncation,
  SharePartitionKey,
  ShareStateOperation,
  ShareStateResult,
} from './operations.ts'

/** Broker-to-broker RPCs for share groups. They reject in the same way as `TransactionChannel`. */
export interface SharePeerChannel {
  shareState(
    coordinator: BrokerId,
    request: ShareStateRequest,
    writeTimeoutMs?: number,
  ): Promise<ShareStateResponse>
  endOffsets(leader: BrokerId, request: EndOffsetsRequest): Promise<EndOffsetsResponse>
  appendDeadLetters(
    leader: BrokerId,
    request: AppendDeadLettersRequest,
  ): Promise<AppendDeadLettersResponse>
  resumeDeadLetters(leader: BrokerId, request: ResumeDeadLettersRequest): Promise<unknown>
}
export interface AppendDeadLettersRequest {
  /** The partition of the dead-letter topic. */
  readonly topicId: TopicId
  readonly partition: number
  readonly batch: Uint8Array
  /** How long the leader waits for replication. */
  readonly timeoutMs: number
}
export interface AppendDeadLettersResponse {
  readonly errorCode: number
}
export interface ResumeDeadLettersRequest {
  readonly partitions: readonly SharePartitionKey[]
}
export interface ShareStateRequest {
  readonly operations: readonly ShareStateOperation[]
}
export interface ShareStateResponse {
  /** One result per operation, in order. */
  readonly results: readonly ShareStateResult[]
}
export interface EndOffsetsRequest {
  readonly partitions: readonly {
    readonly topicId: TopicId
    readonly partition: number
    /** The leader compares its log with this checkpoint to detect a truncation. */
    readonly checkpoint: LogCheckpoint | null
  }[]
}
export interface EndOffsetsResponse {
  /** One high watermark per partition, in order, or −1 if the broker is not its leader. */
  readonly offsets: readonly Offset[]
  /** One entry per partition, in order. */
  readonly logs: readonly LogComparison[]
}
/**
 * The result of comparing a leader's log with a checkpoint (an earlier high watermark and the
 * leader epochs up to it). `truncation` is set if the log has lost records since.
 */
export interface LogComparison {
  /** The current checkpoint of the log; null if the broker does not lead it. */
  readonly checkpoint: LogCheckpoint | null
  readonly truncation: LogTruncation | null
}
