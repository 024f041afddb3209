import { encodeConsumerSubscription, type TransactionMarker } from '@trimaran/protocol'
import { encodeGroupBatch, encodeGroupRecord, type GroupRecord } from '../src/group/records.ts'
import type {
  CommitOffsetsRequest,
  HeartbeatRequest,
  JoinGroupRequest,
  SyncGroupRequest,
  TopicErrors,
  TransactionalCommitRequest,
} from '../src/index.ts'

export const text = (value: string): Uint8Array => new TextEncoder().encode(value)

export const subscription = (topic: string): Uint8Array =>
  encodeConsumerSubscription({ topics: [topic], userData: null })

export const joining = (change: Partial<JoinGroupRequest> = {}): JoinGroupRequest => ({
  groupId: 'g',
  memberId: '',
  groupInstanceId: null,
  clientId: 'client',
  clientHost: '/10.0.0.1',
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 30_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: subscription('orders') }],
  reason: null,
  requireKnownMemberId: true,
  supportsSkippingAssignment: true,
  ...change,
})

export const syncing = (change: Partial<SyncGroupRequest> = {}): SyncGroupRequest => ({
  groupId: 'g',
  generationId: 1,
  memberId: '',
  groupInstanceId: null,
  protocolType: 'consumer',
  protocolName: 'range',
  assignments: [],
  ...change,
})

export const committing = (
  offset: number,
  change: Partial<CommitOffsetsRequest> & {
    readonly metadata?: string | null
    readonly partition?: number
  } = {},
): CommitOffsetsRequest => {
  const { metadata = null, partition = 0, ...rest } = change
  return {
    groupId: 'g',
    generationId: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    supportsMemberEpoch: false,
    topics: [{ name: 'orders', partitions: [{ partition, offset, leaderEpoch: 3, metadata }] }],
    ...rest,
  }
}

export const transacting = (
  offset: number,
  change: Partial<TransactionalCommitRequest> & Parameters<typeof committing>[1] = {},
): TransactionalCommitRequest => ({
  producerId: 1,
  producerEpoch: 0,
  guard: { leaderEpoch: 1, logEndOffset: 0, firstSequenceMax: 0 },
  ...committing(offset, change),
})

export const marking = (
  isCommit: boolean,
  { producerId = 1, producerEpoch = 0 }: Partial<TransactionMarker> = {},
): TransactionMarker => ({
  producerId,
  producerEpoch,
  isCommit,
  coordinatorEpoch: 0,
  transactionVersion: 0,
})

export const beating = (change: Partial<HeartbeatRequest>): HeartbeatRequest => ({
  groupId: 'g',
  generationId: 1,
  memberId: '',
  groupInstanceId: null,
  ...change,
})

export const deletedOrders = { name: 'orders', id: 'AAAAAAAAAAAAAAAAAAAAAQ' }

/** The error code of the first partition. */
export const commitCode = ({ topics }: { topics: readonly TopicErrors[] }) =>
  topics[0]?.partitions[0]?.errorCode

/** The record of an offset that group `g` has committed for `orders`. */
export const offsetRecord = (partition: number, offset: number, metadata = ''): GroupRecord => ({
  kind: 'offset',
  groupId: 'g',
  topic: 'orders',
  partition,
  value: { offset, leaderEpoch: -1, metadata, commitTimestampMs: 1, expireTimestampMs: -1 },
})

export const encodeGroupRecords = (records: readonly GroupRecord[], timestampMs: number) =>
  encodeGroupBatch(records.map(record => ({ ...encodeGroupRecord(record), timestampMs })))
