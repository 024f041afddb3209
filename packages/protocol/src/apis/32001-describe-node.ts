import {
  api,
  array,
  boolean,
  float64,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  tagged,
  throttleTimeMs,
  uuid,
} from '../schema.ts'

const meter = struct({
  /** The total since the node started. */
  count: int64,
  /**
   * Per-second averages over 1, 5 and 15 minutes. Empty if they were not requested or are not
   * tracked.
   */
  rates: array(float64),
})

/** Client traffic to and from the node, excluding replication. */
const traffic = struct({
  messagesIn: meter,
  bytesIn: meter,
  bytesOut: meter,
  bytesRejected: meter,
  failedProduceRequests: meter,
  failedFetchRequests: meter,
})

const quorum = struct({
  /** unattached, follower, prospective, candidate, leader or resigned */
  role: string,
  epoch: int32,
  /** −1 if the node knows no leader. */
  leaderId: int32,
  highWatermark: int64,
  logEndOffset: int64,
  voters: array(struct({ nodeId: int32, host: string, port: int32 })),
  /** The other nodes that have fetched from this one. Set only on the leader. */
  followers: array(struct({ nodeId: int32, logEndOffset: int64, fetchedAgoMs: int64 })),
})

/**
 * The state of one log directory. See `LogDirStatus` in `server/src/node/disks/log-dir-monitor.ts`.
 */
const logDir = struct({
  path: string,
  id: string,
  state: string,
  isCordoned: boolean,
  replicaCount: int32,
  sizeBytes: int64,
  totalBytes: int64,
  usableBytes: int64,
  reserveBytes: int64,
  waitMs: int64,
  incomingMoveCount: int32,
  outgoingMoveCount: int32,
  incomingBytesRemaining: int64,
})

/**
 * `tierFailure`, `tier` and `tieredReplica` report the state of tiered storage. A tier is the set
 * of objects under one cluster's key prefix in the bucket. The fields are documented in
 * `tiering/src/tier-status.ts`.
 */
const tierFailure = struct({
  operation: string,
  reason: string,
  isPersistent: boolean,
  sinceMs: int64,
  partitionCount: int32,
  topic: nullable(string),
  partition: int32,
  message: nullable(string),
})

const tier = struct({
  tierId: nullable(string),
  state: string,
  inherited: array(struct({ id: string, isTakenOver: boolean })),
  location: nullable(string),
  recoveryPointTargetMs: int64,
  pendingBytes: int64,
  pendingAgeMs: int64,
  delayedBy: nullable(string),
  backupAgeMs: int64,
  failures: array(tierFailure),
  isRecoveryPointUnknown: tagged(5, '0+', boolean),
})

const tieredReplica = struct({
  remoteBytes: int64,
  remoteSegments: int64,
  tieredEndOffset: int64,
  localStartOffset: int64,
  pendingBytes: int64,
  pendingAgeMs: int64,
  isExemptFromRecoveryPoint: tagged(0, '0+', boolean),
})

const node = struct({
  version: string,
  uptimeMs: int64,
  isController: boolean,
  /** Kafka's name of the broker's state, such as RUNNING; null without the broker role. */
  brokerState: nullable(string),
  metadataOffset: int64,
  quorum,
  /** The nodes that this one has not reached for some seconds. */
  unreachable: array(
    struct({ nodeId: int32, reason: string, forMs: int64, address: tagged(0, '0+', string) }),
  ),
  /**
   * With several log directories, the sizes are totals, `state` is that of the healthiest
   * directory, and `waitMs` is that of the first.
   */
  disk: struct({
    /**
     * `hasRoom` (normal), `full` (only the reserve is free) or `exhausted` (the reserve is used up)
     */
    state: string,
    /** The sizes are −1 if the volume does not report them. */
    totalBytes: int64,
    usableBytes: int64,
    /** Produce requests are rejected when `usableBytes` falls below this. */
    reserveBytes: int64,
    /** The age of the oldest write that the disk has not finished. */
    waitMs: int64,
  }),
  connectionCount: int32,
  /** The HTTP port at which the node serves the console, or −1. */
  consolePort: int32,
  warnings: array(string),
  /** What the node is waiting for to become ready after startup, without topic names. */
  waitsFor: array(string),
  /** Always true. The tools treat a node that does not set it as unchecked. */
  reportsReplicaProblems: tagged(0, '0+', boolean),
  /**
   * Replicas that have a storage problem, such as corruption. See `ReplicaProblem` in
   * `diagnostics/src/health-snapshot.ts`.
   */
  replicaProblems: tagged(
    1,
    '0+',
    array(
      struct({
        topic: string,
        partition: int32,
        kind: string,
        timeMs: int64,
        offset: tagged(0, '0+', int64, -1),
        error: tagged(1, '0+', string),
        group: tagged(2, '0+', string),
      }),
    ),
  ),
  /** True if the response omits topics that the caller may not describe. */
  hasHiddenTopics: tagged(2, '0+', boolean),
  /** When an operator last ran `trimaran quorum recover` after a quorum loss, or −1. */
  quorumRecoveredAtMs: tagged(3, '0+', int64, -1),
  /** True if ACLs hide a stalled group or a hanging transaction from the caller. */
  hasHiddenStalls: tagged(4, '0+', boolean),
  /** Empty on a node with one log directory. */
  logDirs: tagged(5, '0+', array(logDir)),
  /** Null while tiered storage is disabled. */
  tier: tagged(6, '0+', nullable(tier), null),
  /** Null without the broker role. See `ScrubStatus` in `replication/src/scrub/scrubber.ts`. */
  scrub: tagged(
    20,
    '0+',
    nullable(struct({ isEnabled: boolean, isRunning: boolean, lastPassAgeMs: int64 })),
    null,
  ),
  /** See `LinkStatus` in `transport/src/rpc/peer-links.ts`. An unknown round trip is −1. */
  links: tagged(
    21,
    '0+',
    array(struct({ nodeId: int32, state: string, roundTripMs: float64, reconnectionCount: int64 })),
  ),
})

const replica = struct({
  partition: int32,
  /** leader, follower or offline */
  role: string,
  /**
   * The leader, leader epoch and ISR as this node sees them. They are stale on a partitioned node.
   */
  leaderId: int32,
  leaderEpoch: int32,
  isr: array(int32),
  logStartOffset: int64,
  lastStableOffset: int64,
  highWatermark: int64,
  logEndOffset: int64,
  sizeBytes: int64,
  /** The last leader epochs of the log, in their order. */
  epochs: array(struct({ epoch: int32, startOffset: int64 })),
  /** The other replicas that have fetched in the current leader epoch. Set only on the leader. */
  followers: array(struct({ nodeId: int32, logEndOffset: int64 })),
  /** Null if the topic is not tiered, or without DESCRIBE on the cluster. */
  tier: tagged(0, '0+', nullable(tieredReplica), null),
})

const mirror = struct({
  state: string,
  sourceClusterId: string,
  /** See `CutoverStatus` in `broker/src/mirror/cutovers.ts`. */
  cutover: tagged(0, '0+', nullable(struct({ command: string, isRunning: boolean })), null),
  /** See `InventoryFinding` in `broker/src/mirror/inventory.ts`. */
  inventory: tagged(
    1,
    '0+',
    array(struct({ kind: string, differenceCount: int32, isOutdated: boolean })),
  ),
})

const topic = struct({
  name: string,
  topicId: uuid,
  /** −1 if the node has no replica, or without DESCRIBE_CONFIGS on the topic. */
  minInSyncReplicas: int32,
  /** The partitions led by this node whose ISR is below min.insync.replicas. */
  underMinIsr: array(int32),
  /**
   * Total size of the replicas on this node. Sizes are −1 without DESCRIBE on the cluster, as in
   * DescribeLogDirs.
   */
  sizeBytes: int64,
  /**
   * Total size of the leader replicas, and their offset count from log start offset to high
   * watermark.
   */
  leaderBytes: int64,
  leaderRecords: int64,
  /** Null if no client has used the topic here. */
  traffic: nullable(traffic),
  replicas: array(replica),
  /**
   * Why the controller cannot elect a leader, for each leaderless partition with a replica on this
   * node.
   */
  electionBlockers: tagged(
    20,
    '0+',
    array(struct({ partition: int32, reason: string, nodes: array(int32) })),
  ),
  /** The size in tiered storage, also of partitions on other nodes. −1 if it is not tiered. */
  remoteBytes: tagged(21, '0+', int64, -1),
  /** The replicas that reassignments are adding to the partitions led by this node. */
  addingReplicas: tagged(22, '0+', array(struct({ partition: int32, nodes: array(int32) }))),
  /** See `TopicMirror` in `metadata/src/mirroring/mirror.ts`. Null for an ordinary topic. */
  mirror: tagged(23, '0+', nullable(mirror), null),
})

/** Connections, grouped by the first five fields. */
const client = struct({
  principal: string,
  address: string,
  clientId: string,
  /** The software name and version that the client reported (KIP-511), or the empty string. */
  software: string,
  listener: string,
  connectionCount: int32,
  bytesIn: int64,
  bytesOut: int64,
  /** The time since the last request, and since the oldest connection was opened. */
  idleMs: int64,
  connectedMs: int64,
})

const cursor = nullable(struct({ topicName: string, partition: int32 }))

/**
 * DescribeNode, a private API (`private.ts`), returns a node's in-memory state. It works without a
 * quorum.
 */
export const describeNode = api({
  key: 32_001,
  name: 'DescribeNode',
  versions: '0',
  flexible: '0+',
  request: {
    /**
     * Null means all topics. Topics that do not exist or that the caller may not describe are
     * omitted.
     */
    topics: nullable(array(string)),
    /** Restricts the response to these partitions of each topic. */
    range: nullable(struct({ first: int32, count: int32 })),
    includeReplicas: boolean,
    includeRates: boolean,
    includeClients: boolean,
    /**
     * Lets warnings name partitions. A console must not set it for the sample that all its users
     * share.
     */
    includeWarningPartitions: tagged(0, '0+', boolean),
    cursor,
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    nodeId: int32,
    /**
     * The node, its traffic and its clients need DESCRIBE on the cluster, and are only on the first
     * page.
     */
    node: nullable(node),
    traffic: nullable(traffic),
    clients: array(client),
    /**
     * The number of clients omitted from `clients`. That list is limited to the clients with the
     * most traffic.
     */
    omittedClientCount: int32,
    /**
     * Replicas of deleted topics that a node has yet to remove. They are only on the first page.
     */
    deletions: array(struct({ topicName: string, nodeId: int32, partitionCount: int32 })),
    /**
     * Sorted by name. A topic split across pages has the totals for this page's partitions only.
     */
    topics: array(topic),
    nextCursor: cursor,
    /**
     * True if the broker is fenced or knows no quorum leader, so that it probably cannot forward a
     * request to the controller. It needs no permission.
     */
    isIsolated: tagged(0, '0+', boolean),
  },
})
