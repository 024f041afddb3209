/**
 * The controller calls of tiered storage. Each can be repeated after a lost response. The "tier" is
 * the cluster's key prefix in the object store, and its state (`Tier`). A "remote log" is one
 * partition's committed state there (`RemoteLog`).
 */
import type { BrokerEpoch, BrokerId, LeaderEpoch, Offset, TopicId } from '@trimaran/common'
import {
  bool,
  bytes,
  type Field,
  int,
  ints,
  list,
  message,
  nullable,
  text,
  texts,
  enumField,
} from './message-fields.ts'
import type { FieldsOf } from './message-fields.ts'
import { outcome } from './call-outcome.ts'
import { type RemoteLog, type Tier, tierStates } from '../tier-types.ts'

const remoteLog: FieldsOf<RemoteLog> = {
  topicId: text(1),
  partition: int(2),
  sequence: int(3),
  manifestKey: nullable(text(4)),
  startOffset: int(5),
  endOffset: int(6),
  sizeBytes: int(7),
  segmentCount: int(8),
  retentionTimestampMs: int(9),
  epochs: list(10, { epoch: int(1), startOffset: int(2) }),
  abortedProducerIds: ints(11),
  compactedEndOffset: int(12),
}

const tier: FieldsOf<Tier> = {
  id: text(1),
  state: enumField(2, tierStates),
  inherited: list(3, { id: text(1), isTakenOver: bool(2) }),
  lease: message(4, { counter: int(1), token: nullable(text(2)), nextToken: nullable(text(3)) }),
}

const broker = { brokerId: int<BrokerId>(1), brokerEpoch: int<BrokerEpoch>(2) }

/** `TopicImage.hasDefaultFactor` in the backup. Releases before 0.8.0 omit it. */
const defaultFactorFlag: { readonly hasDefaultFactor?: Field<boolean> } = {
  hasDefaultFactor: bool(7),
}

export const tierCalls = {
  /**
   * Creates the tier. Fails with UNSUPPORTED_VERSION until all nodes support its metadata format.
   */
  createTier: { number: 50, request: broker, response: outcome },
  /**
   * Replaces a partition's manifest. Fails with INVALID_UPDATE_VERSION unless the tier is active
   * and the sequence number is the next one. The start offset never decreases.
   */
  commitRemoteLog: {
    number: 51,
    request: {
      ...broker,
      tierId: text(3),
      leaderEpoch: int<LeaderEpoch>(4),
      log: message(5, remoteLog),
    },
    response: outcome,
  },
  /**
   * Advances a remote log's start offset. The sequence number stays the same, so that an upload in
   * progress can still be committed.
   */
  advanceRemoteStart: {
    number: 52,
    request: {
      ...broker,
      topicId: text<TopicId>(3),
      partition: int(4),
      leaderEpoch: int<LeaderEpoch>(5),
      startOffset: int<Offset>(6),
    },
    response: outcome,
  },
  /**
   * Replaces the tier if its ID and lease counter are the expected ones, and otherwise fails with
   * INVALID_UPDATE_VERSION. The caller must raise `lease.counter`, or choose a new ID.
   */
  updateTier: {
    number: 53,
    request: { ...broker, expectedId: text(3), expectedCounter: int(4), tier: message(5, tier) },
    response: outcome,
  },
  /**
   * Stores remote logs that a broker found in the bucket during a restore or after a quorum
   * recovery. Logs of unknown partitions, and logs that are not newer than the stored ones, are
   * ignored.
   */
  adoptRemoteLogs: {
    number: 54,
    request: { ...broker, tierId: text(3), logs: list(4, remoteLog) },
    response: outcome,
  },
  /** Acknowledges that the objects of a deleted topic are gone. */
  forgetTieredTopic: {
    number: 55,
    request: { ...broker, topicId: text<TopicId>(3) },
    response: outcome,
  },
  /**
   * Starts a restore by giving the cluster a tier in the state 'restoring'. Fails with
   * POLICY_VIOLATION unless the cluster is new.
   */
  beginRestore: {
    number: 56,
    request: {
      ...broker,
      tierId: text(3),
      inheritedIds: texts(4),
      nextProducerId: int(5),
      emptyTopicIds: texts<TopicId>(6),
    },
    response: outcome,
  },
  /**
   * Adds the given records, topics and partitions unless the metadata already has them. All
   * `records` must satisfy `isRestorable`.
   */
  restoreMetadata: {
    number: 57,
    request: {
      ...broker,
      tierId: text(3),
      records: bytes(4),
      topics: list(5, {
        topicId: text<TopicId>(1),
        name: text(2),
        partitionCount: int(3),
        replicationFactor: int(4),
        leaderEpoch: int<LeaderEpoch>(5),
        configs: list(6, { name: text(1), value: text(2) }),
        ...defaultFactorFlag,
      }),
    },
    response: outcome,
  },
}
