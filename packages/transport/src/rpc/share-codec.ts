/** The protobuf fields of the inter-node calls for share groups (KIP-932). */
import {
  bytes,
  type FieldsOf,
  int,
  ints,
  list,
  message,
  nullable,
  text,
  enumField,
} from '@trimaran/metadata/message-fields'
import type {
  AppendDeadLettersRequest,
  AppendDeadLettersResponse,
  ResumeDeadLettersRequest,
  EndOffsetsRequest,
  EndOffsetsResponse,
  ShareStateRequest,
  ShareStateResponse,
} from '@trimaran/coordinator'

const batch = {
  firstOffset: int(1),
  lastOffset: int(2),
  deliveryState: int(3),
  deliveryCount: int(4),
}

const checkpoint = { endOffset: int(1), epochs: list(2, { epoch: int(1), startOffset: int(2) }) }
const truncation = { offset: int(1), checkpoint: message(2, checkpoint) }

const stateRequest: FieldsOf<ShareStateRequest> = {
  operations: list(1, {
    kind: enumField(1, ['initialize', 'reset', 'delete', 'summarize', 'read', 'write']),
    groupId: text(2),
    topicId: text(3),
    partition: int(4),
    leaderEpoch: int(5),
    stateEpoch: int(6),
    startOffset: int(7),
    batches: list(8, batch),
    checkpoint: nullable(message(9, checkpoint)),
    truncation: nullable(message(10, truncation)),
  }),
}

const stateResponse: FieldsOf<ShareStateResponse> = {
  results: list(1, {
    errorCode: int(1),
    stateEpoch: int(2),
    leaderEpoch: int(3),
    startOffset: int(4),
    deliveryCompleteCount: int(5),
    batches: list(6, batch),
    checkpoint: nullable(message(7, checkpoint)),
  }),
}

/** Sent by group coordinators and partition leaders to a share coordinator. */
export const shareState = { number: 41, request: stateRequest, response: stateResponse }

const endOffsetsRequest: FieldsOf<EndOffsetsRequest> = {
  partitions: list(1, {
    topicId: text(1),
    partition: int(2),
    checkpoint: nullable(message(3, checkpoint)),
  }),
}
const endOffsetsResponse: FieldsOf<EndOffsetsResponse> = {
  offsets: ints(1),
  logs: list(2, {
    checkpoint: nullable(message(1, checkpoint)),
    truncation: nullable(message(2, truncation)),
  }),
}

/**
 * Sent by a group coordinator to a partition leader, to get the end offsets for a share group's
 * lag.
 */
export const endOffsets = { number: 42, request: endOffsetsRequest, response: endOffsetsResponse }

const appendRequest: FieldsOf<AppendDeadLettersRequest> = {
  topicId: text(1),
  partition: int(2),
  batch: bytes(3),
  timeoutMs: int(4),
}
const appendResponse: FieldsOf<AppendDeadLettersResponse> = { errorCode: int(1) }

/** Sent by the leader of a share partition to the leader of its dead-letter partition. */
export const appendDeadLetters = { number: 44, request: appendRequest, response: appendResponse }

const resumeRequest: FieldsOf<ResumeDeadLettersRequest> = {
  partitions: list(1, { groupId: text(1), topicId: text(2), partition: int(3) }),
}

/** Sent by a share coordinator to the leader of share partitions that have archiving records. */
export const resumeDeadLetters = { number: 45, request: resumeRequest, response: {} }
