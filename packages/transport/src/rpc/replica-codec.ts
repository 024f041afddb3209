/**
 * The protobuf fields of the calls between replicas. replication/src/channels.ts documents them.
 */
import { diskStates } from '@trimaran/common'
import {
  bool,
  bytes,
  int,
  list,
  message,
  nullable,
  text,
  enumField,
  type FieldsOf,
} from '@trimaran/metadata/message-fields'
import type {
  CheckCopyRequest,
  CheckCopyResponse,
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '@trimaran/replication'

const fetchPartition: FieldsOf<ReplicaFetchPartition> = {
  topicId: text(1),
  partition: int(2),
  currentLeaderEpoch: int(3),
  fetchOffset: int(4),
  lastFetchedEpoch: int(5),
  logStartOffset: int(6),
  maxBytes: int(7),
  partitionEpoch: int(8),
  hasMissingPrefix: bool(9),
  logDirIndex: int(10),
  remoteOffsetCount: int(11),
  isDamaged: bool(12),
  extent: nullable(message(14, { baseOffset: int(1), endOffset: int(2), sizeBytes: int(3) })),
  isPipelined: bool(15),
}

const fetchResult: FieldsOf<ReplicaFetchResult> = {
  topicId: text(1),
  partition: int(2),
  errorCode: int(3),
  leaderEpoch: int(4),
  highWatermark: int(5),
  logStartOffset: int(6),
  diverging: nullable(message(7, { epoch: int(1), endOffset: int(2) })),
  records: bytes(8),
  wasElectedUncleanly: bool(9),
  missingFromOffset: nullable(int(15)),
  wasPrefixTiered: bool(16),
  fetchOffset: int(17),
  fragment: nullable(message(18, { startByte: int(1), totalBytes: int(2) })),
  // Field 19 is reserved, because 0.7.0 sends it.
  wasOnlyUnverified: bool(20),
  missingToOffset: nullable(int(21)),
  syncEndOffset: int(22),
}

const request: FieldsOf<ReplicaFetchRequest> = {
  replicaId: int(1),
  brokerEpoch: int(2),
  sessionId: int(3),
  sessionEpoch: int(4),
  maxWaitMs: int(5),
  minBytes: int(6),
  maxBytes: int(7),
  partitions: list(8, fetchPartition),
  forgotten: list(9, { topicId: text(1), partition: int(2) }),
  diskState: enumField(10, diskStates),
  fullLogDirs: list(11, { index: int(1), state: enumField(2, diskStates) }),
  leaderIncarnationId: nullable(text(12)),
  pipeline: message(13, {
    depth: int(1),
    responseCount: int(2),
    freeBytes: int(3),
    paused: list(4, { topicId: text(1), partition: int(2) }),
  }),
  machineId: nullable(text(14)),
}

const response: FieldsOf<ReplicaFetchResponse> = {
  sessionUnknown: bool(1),
  partitions: list(2, fetchResult),
  pipeline: nullable(message(3, { lastEpoch: int(1), waitedUs: int(2) })),
}

/**
 * Followers fetch from a leader: many partitions in one request, long-polled, incremental (after
 * KIP-227).
 */
export const replicaFetch = { number: 14, request, response }

const checkRequest: FieldsOf<CheckCopyRequest> = {
  replicaId: int(1),
  topicId: text(2),
  partition: int(3),
  checkId: int(4),
}

const checkResponse: FieldsOf<CheckCopyResponse> = {
  status: enumField(1, ['unavailable', 'pending', 'done']),
  badRanges: list(2, { fromOffset: int(1), toOffset: int(2) }),
}

export const checkCopy = { number: 43, request: checkRequest, response: checkResponse }
