import {
  api,
  array,
  int16,
  int32,
  int64,
  int8,
  nullable,
  recordsOrRegion,
  saturatedInt64,
  since,
  string,
  struct,
  tagged,
  throttleTimeMs,
  uuid,
  withFallback,
} from '../schema.ts'

/**
 * Fetch reads record batches, for consumers and, on other listeners, for followers. It waits until
 * `minBytes` are available.
 *
 * Version history:
 * - v5: log start offset
 * - v7: fetch sessions (KIP-227)
 * - v9: leader epoch (KIP-320)
 * - v10: zstd
 * - v11: rack id, fetching from followers (KIP-392)
 * - v12: flexible, divergence detection (KIP-595)
 * - v13: topic ids (KIP-516)
 * - v15: replica state (KIP-903)
 * - v16: leader hints (KIP-951)
 * - v17: directory id (KIP-853)
 * - v18: follower's high watermark (KIP-1166)
 */
export const fetch = api({
  key: 1,
  name: 'Fetch',
  versions: '4-18',
  flexible: '12+',
  request: {
    /** Set by replicas of the metadata quorum only. */
    clusterId: tagged(0, '12+', nullable(string)),
    /**
     * -1 for a consumer, the broker id for a follower, or -2 for a debugging tool, which may read
     * any replica up to its log end offset.
     */
    replicaId: since('0-14', int32, -1),
    /** The follower's id and broker epoch. Replaces `replicaId`. */
    replicaState: tagged(
      1,
      '15+',
      struct({
        replicaId: withFallback(int32, -1),
        replicaEpoch: withFallback(int64, -1),
      }),
    ),
    maxWaitMs: int32,
    minBytes: int32,
    /** Size limit for the response. The first batch is returned even if it is larger (KIP-74). */
    maxBytes: int32,
    /**
     * Level 0 (read_uncommitted) reads up to the high watermark, 1 (read_committed) to the last
     * stable offset.
     */
    isolationLevel: int8,
    /** Id 0 with epoch 0 creates a session. Id 0 with epoch -1 is a sessionless fetch. */
    sessionId: since('7+', int32),
    /** Incremented with each request in the session. -1 closes the session. */
    sessionEpoch: since('7+', int32, -1),
    /** In a session, the request has only the partitions that are new or have changed. */
    topics: array(
      struct({
        topic: since('0-12', string),
        topicId: since('13+', uuid),
        partitions: array(
          struct({
            partition: int32,
            /**
             * The epoch that the client knows, -1 if none. If the leader's is newer, the error is
             * FENCED_LEADER_EPOCH; if it is older, UNKNOWN_LEADER_EPOCH.
             */
            currentLeaderEpoch: since('9+', int32, -1),
            fetchOffset: int64,
            /**
             * Epoch of the record before `fetchOffset`, which lets the leader detect divergence
             * (KIP-595).
             */
            lastFetchedEpoch: since('12+', int32, -1),
            /** The follower's log start offset, or -1 for a consumer. */
            logStartOffset: since('5+', int64, -1),
            partitionMaxBytes: int32,
            replicaDirectoryId: tagged(0, '17+', uuid),
            /**
             * The follower's high watermark. If the leader's is higher, it responds immediately.
             */
            highWatermark: tagged(1, '18+', saturatedInt64, Number.MAX_SAFE_INTEGER),
          }),
        ),
      }),
    ),
    /** Partitions to drop from the session. */
    forgottenTopicsData: since(
      '7+',
      array(
        struct({
          topic: since('7-12', string),
          topicId: since('13+', uuid),
          partitions: array(int32),
        }),
      ),
    ),
    /** The consumer's rack, used to select a nearby replica. */
    rackId: since('11+', string),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH,
     * FETCH_SESSION_TOPIC_ID_ERROR: create a new session.
     */
    errorCode: since('7+', int16),
    /** 0 if there is no session. */
    sessionId: since('7+', int32),
    /** In a session, only the partitions that have changed. */
    responses: array(
      struct({
        topic: since('0-12', string),
        topicId: since('13+', uuid),
        partitions: array(
          struct({
            partitionIndex: int32,
            /**
             * Possible errors:
             * - OFFSET_OUT_OF_RANGE: below the log start or above the end
             * - NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID,
             *   INCONSISTENT_TOPIC_ID: refresh metadata
             * - FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH: see the request
             * - OFFSET_NOT_AVAILABLE: the new leader does not know its high watermark yet
             * - TOPIC_AUTHORIZATION_FAILED, KAFKA_STORAGE_ERROR
             */
            errorCode: int16,
            /** Records below this offset are on every in-sync replica; -1 on error. */
            highWatermark: int64,
            /** All transactions below this offset are committed or aborted. */
            lastStableOffset: int64,
            logStartOffset: since('5+', int64, -1),
            /**
             * Set if the follower's log diverges: an epoch, and where it ends in the leader's log.
             */
            divergingEpoch: tagged(
              0,
              '12+',
              struct({
                epoch: withFallback(int32, -1),
                endOffset: withFallback(int64, -1),
              }),
            ),
            /** Set with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH (KIP-951). */
            currentLeader: tagged(
              1,
              '12+',
              struct({
                leaderId: withFallback(int32, -1),
                leaderEpoch: withFallback(int32, -1),
              }),
            ),
            /** The snapshot to fetch instead. Only the metadata quorum uses it. */
            snapshotId: tagged(
              2,
              '12+',
              struct({
                endOffset: withFallback(int64, -1),
                epoch: withFallback(int32, -1),
              }),
            ),
            /**
             * Transactions whose records a read_committed consumer must skip; null for
             * read_uncommitted.
             */
            abortedTransactions: nullable(
              array(
                struct({
                  producerId: int64,
                  firstOffset: int64,
                }),
              ),
            ),
            /** The replica to fetch from instead; -1 to stay with this one. */
            preferredReadReplica: since('11+', int32, -1),
            /**
             * The first batch may start before the requested offset, and the last may be partial.
             */
            records: recordsOrRegion,
          }),
        ),
      }),
    ),
    /** Addresses of the leaders named above. */
    nodeEndpoints: tagged(
      0,
      '16+',
      array(
        struct({
          nodeId: int32,
          host: string,
          port: int32,
          rack: nullable(string),
        }),
      ),
    ),
  },
})
