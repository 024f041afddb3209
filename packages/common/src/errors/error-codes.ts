/**
 * Kafka's error codes. Protocol errors are passed as these values, never as exceptions. `retriable`
 * matches Kafka's clients: the same request may succeed later, possibly after a metadata refresh.
 */

interface ErrorEntry {
  readonly code: number
  readonly retriable: boolean
  /** A one-sentence description, used where a response carries a message. */
  readonly text: string
}

const permanent = <const C extends number>(code: C, text: string) =>
  ({ code, retriable: false, text }) as const
const retriable = <const C extends number>(code: C, text: string) =>
  ({ code, retriable: true, text }) as const

const table = {
  UNKNOWN_SERVER_ERROR: permanent(-1, 'The server hit an unexpected error.'),
  NONE: permanent(0, 'No error.'),
  OFFSET_OUT_OF_RANGE: permanent(1, 'The offset is not within the range that this replica holds.'),
  CORRUPT_MESSAGE: retriable(2, 'The record batch has an invalid checksum, size or structure.'),
  UNKNOWN_TOPIC_OR_PARTITION: retriable(3, 'This server does not host the topic or the partition.'),
  INVALID_FETCH_SIZE: permanent(4, 'The fetch size is invalid.'),
  LEADER_NOT_AVAILABLE: retriable(5, 'The partition has no leader at the moment.'),
  NOT_LEADER_OR_FOLLOWER: retriable(
    6,
    'This broker is not the leader, or not a replica, of the partition.',
  ),
  REQUEST_TIMED_OUT: retriable(7, 'The request timed out. Its outcome may be unknown.'),
  BROKER_NOT_AVAILABLE: permanent(8, 'The broker is not available.'),
  REPLICA_NOT_AVAILABLE: retriable(9, 'The replica is not available on this broker.'),
  MESSAGE_TOO_LARGE: permanent(10, 'The record batch is larger than the topic allows.'),
  STALE_CONTROLLER_EPOCH: permanent(11, 'The controller epoch is stale.'),
  OFFSET_METADATA_TOO_LARGE: permanent(12, 'The metadata of the committed offset is too long.'),
  NETWORK_EXCEPTION: retriable(13, 'The connection was lost before a response arrived.'),
  COORDINATOR_LOAD_IN_PROGRESS: retriable(14, 'The coordinator is still loading its state.'),
  COORDINATOR_NOT_AVAILABLE: retriable(15, 'The coordinator is not available.'),
  NOT_COORDINATOR: retriable(
    16,
    'This broker is not the coordinator for the group or transactional id.',
  ),
  INVALID_TOPIC_EXCEPTION: permanent(17, 'The operation is not allowed on a topic of this name.'),
  RECORD_LIST_TOO_LARGE: permanent(18, 'The records do not fit into one segment.'),
  NOT_ENOUGH_REPLICAS: retriable(19, 'Fewer replicas are in sync than the topic requires.'),
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: retriable(
    20,
    'The records are written, but to fewer in-sync replicas than required.',
  ),
  INVALID_REQUIRED_ACKS: permanent(21, 'acks must be -1, 0 or 1.'),
  ILLEGAL_GENERATION: permanent(
    22,
    'The generation id does not match the current generation of the group.',
  ),
  INCONSISTENT_GROUP_PROTOCOL: permanent(
    23,
    'The member shares no protocol with the rest of its group.',
  ),
  INVALID_GROUP_ID: permanent(24, 'The group id is not valid.'),
  UNKNOWN_MEMBER_ID: permanent(25, 'The coordinator does not know this member.'),
  INVALID_SESSION_TIMEOUT: permanent(
    26,
    'The session timeout is outside of what the broker allows.',
  ),
  REBALANCE_IN_PROGRESS: permanent(27, 'The group is rebalancing: join it again.'),
  INVALID_COMMIT_OFFSET_SIZE: permanent(28, 'The data of the offset commit is too large.'),
  TOPIC_AUTHORIZATION_FAILED: permanent(
    29,
    'The principal is not authorized for this operation on the topic.',
  ),
  GROUP_AUTHORIZATION_FAILED: permanent(
    30,
    'The principal is not authorized for this operation on the group.',
  ),
  CLUSTER_AUTHORIZATION_FAILED: permanent(
    31,
    'The principal is not authorized for this operation on the cluster.',
  ),
  INVALID_TIMESTAMP: permanent(32, 'A record timestamp is outside of what the topic allows.'),
  UNSUPPORTED_SASL_MECHANISM: permanent(33, 'The broker does not offer this SASL mechanism.'),
  ILLEGAL_SASL_STATE: permanent(34, 'The request is not valid in the current SASL state.'),
  UNSUPPORTED_VERSION: permanent(35, 'This version of the API is not supported.'),
  TOPIC_ALREADY_EXISTS: permanent(36, 'A topic with this name already exists.'),
  INVALID_PARTITIONS: permanent(37, 'The number of partitions is not valid.'),
  INVALID_REPLICATION_FACTOR: permanent(
    38,
    'The replication factor is below one or above the number of usable brokers.',
  ),
  INVALID_REPLICA_ASSIGNMENT: permanent(39, 'The replica assignment is not valid.'),
  INVALID_CONFIG: permanent(40, 'The configuration is not valid.'),
  NOT_CONTROLLER: retriable(41, 'This node is not the controller.'),
  INVALID_REQUEST: permanent(42, 'The request is malformed or inconsistent.'),
  UNSUPPORTED_FOR_MESSAGE_FORMAT: permanent(43, 'The message format does not support this.'),
  POLICY_VIOLATION: permanent(44, 'The request violates a policy of the cluster.'),
  OUT_OF_ORDER_SEQUENCE_NUMBER: permanent(45, 'The producer skipped or repeated sequence numbers.'),
  DUPLICATE_SEQUENCE_NUMBER: permanent(
    46,
    'The producer sent a sequence number that is already written.',
  ),
  INVALID_PRODUCER_EPOCH: permanent(47, 'The producer has an old epoch.'),
  INVALID_TXN_STATE: permanent(48, 'The transaction is in a state that does not allow this.'),
  INVALID_PRODUCER_ID_MAPPING: permanent(
    49,
    'The producer id is not assigned to this transactional id.',
  ),
  INVALID_TRANSACTION_TIMEOUT: permanent(
    50,
    'The transaction timeout is above what the broker allows.',
  ),
  CONCURRENT_TRANSACTIONS: retriable(
    51,
    'The previous transaction of this producer is still being completed.',
  ),
  TRANSACTION_COORDINATOR_FENCED: permanent(
    52,
    'The coordinator that sent the marker has been replaced.',
  ),
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: permanent(
    53,
    'The principal is not authorized to use this transactional id.',
  ),
  SECURITY_DISABLED: permanent(54, 'Security is not enabled on this broker.'),
  OPERATION_NOT_ATTEMPTED: permanent(
    55,
    'Another part of the request failed, so this one was not tried.',
  ),
  KAFKA_STORAGE_ERROR: retriable(
    56,
    'The replica is corrupt, or its disk or object store is full or unavailable.',
  ),
  LOG_DIR_NOT_FOUND: permanent(57, 'The broker has no such log directory.'),
  SASL_AUTHENTICATION_FAILED: permanent(58, 'Authentication failed.'),
  UNKNOWN_PRODUCER_ID: permanent(59, 'The broker has no state for this producer any more.'),
  REASSIGNMENT_IN_PROGRESS: permanent(60, 'A reassignment of the partition is in progress.'),
  DELEGATION_TOKEN_AUTH_DISABLED: permanent(61, 'Delegation tokens are not enabled.'),
  DELEGATION_TOKEN_NOT_FOUND: permanent(62, 'There is no such delegation token.'),
  DELEGATION_TOKEN_OWNER_MISMATCH: permanent(
    63,
    'The principal neither owns nor may renew the delegation token.',
  ),
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: permanent(
    64,
    'Delegation tokens may not be handled over this connection.',
  ),
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: permanent(
    65,
    'The principal is not authorized for this operation on the delegation token.',
  ),
  DELEGATION_TOKEN_EXPIRED: permanent(66, 'The delegation token has expired.'),
  INVALID_PRINCIPAL_TYPE: permanent(67, 'The type of the principal is not supported.'),
  NON_EMPTY_GROUP: permanent(68, 'The group has members.'),
  GROUP_ID_NOT_FOUND: permanent(69, 'There is no such group.'),
  FETCH_SESSION_ID_NOT_FOUND: retriable(70, 'There is no such fetch session.'),
  INVALID_FETCH_SESSION_EPOCH: retriable(71, 'The fetch session epoch does not match.'),
  LISTENER_NOT_FOUND: retriable(
    72,
    'The leader has no listener that matches the one this request arrived on.',
  ),
  TOPIC_DELETION_DISABLED: permanent(73, 'Deletion of topics is disabled.'),
  FENCED_LEADER_EPOCH: retriable(74, "The leader epoch in the request is older than the broker's."),
  UNKNOWN_LEADER_EPOCH: retriable(
    75,
    "The leader epoch in the request is newer than the broker's.",
  ),
  UNSUPPORTED_COMPRESSION_TYPE: permanent(76, 'The compression is not supported in this version.'),
  STALE_BROKER_EPOCH: permanent(77, 'The broker epoch belongs to an earlier incarnation.'),
  OFFSET_NOT_AVAILABLE: retriable(
    78,
    'The leader has not yet raised its high watermark since it was elected.',
  ),
  MEMBER_ID_REQUIRED: permanent(79, 'Join again with the member id in this response.'),
  PREFERRED_LEADER_NOT_AVAILABLE: retriable(80, 'The preferred leader is not available.'),
  GROUP_MAX_SIZE_REACHED: permanent(81, 'The group has reached its maximum size.'),
  FENCED_INSTANCE_ID: permanent(82, 'Another member has taken this group instance id.'),
  ELIGIBLE_LEADERS_NOT_AVAILABLE: retriable(83, 'No eligible leader is available.'),
  ELECTION_NOT_NEEDED: retriable(84, 'The partition does not need a leader election.'),
  NO_REASSIGNMENT_IN_PROGRESS: permanent(85, 'The partition is not being reassigned.'),
  GROUP_SUBSCRIBED_TO_TOPIC: permanent(86, 'The group is subscribed to the topic.'),
  INVALID_RECORD: permanent(87, 'The batch was rejected because it contains an invalid record.'),
  UNSTABLE_OFFSET_COMMIT: retriable(
    88,
    'A pending transaction has uncommitted offsets for this partition.',
  ),
  THROTTLING_QUOTA_EXCEEDED: retriable(89, 'The quota is exceeded. Retry after the throttle time.'),
  PRODUCER_FENCED: permanent(90, 'A newer producer has the same transactional id.'),
  RESOURCE_NOT_FOUND: permanent(91, 'There is no such resource.'),
  DUPLICATE_RESOURCE: permanent(92, 'The request names a resource twice.'),
  UNACCEPTABLE_CREDENTIAL: permanent(93, 'The credential does not meet the requirements.'),
  INCONSISTENT_VOTER_SET: permanent(94, 'The sender or recipient of the request is not a voter.'),
  INVALID_UPDATE_VERSION: permanent(95, 'The version given for the update is not valid.'),
  FEATURE_UPDATE_FAILED: permanent(96, 'The finalized features could not be changed.'),
  PRINCIPAL_DESERIALIZATION_FAILURE: permanent(
    97,
    'The principal in a forwarded request could not be read.',
  ),
  SNAPSHOT_NOT_FOUND: permanent(98, 'There is no such snapshot.'),
  POSITION_OUT_OF_RANGE: permanent(99, 'The position is not within the snapshot.'),
  UNKNOWN_TOPIC_ID: retriable(100, 'This server does not host a topic with this id.'),
  DUPLICATE_BROKER_REGISTRATION: permanent(101, 'The broker id is in use.'),
  BROKER_ID_NOT_REGISTERED: permanent(102, 'No broker is registered under this id.'),
  INCONSISTENT_TOPIC_ID: retriable(103, 'The topic id does not match the one in the log.'),
  INCONSISTENT_CLUSTER_ID: permanent(104, 'The cluster id does not match this cluster.'),
  TRANSACTIONAL_ID_NOT_FOUND: permanent(105, 'There is no such transactional id.'),
  FETCH_SESSION_TOPIC_ID_ERROR: retriable(
    106,
    'The fetch session mixes topic names and topic ids.',
  ),
  INELIGIBLE_REPLICA: permanent(107, 'A replica is not eligible to join the in-sync set.'),
  NEW_LEADER_ELECTED: permanent(108, 'The partition change led to another leader.'),
  OFFSET_MOVED_TO_TIERED_STORAGE: permanent(109, 'The offset is in tiered storage only.'),
  FENCED_MEMBER_EPOCH: permanent(110, 'The member epoch is fenced: rejoin the group.'),
  UNRELEASED_INSTANCE_ID: permanent(111, 'Another member still holds this group instance id.'),
  UNSUPPORTED_ASSIGNOR: permanent(112, 'The group cannot use this assignor.'),
  STALE_MEMBER_EPOCH: permanent(113, 'The member epoch is stale. Send a heartbeat, then retry.'),
  MISMATCHED_ENDPOINT_TYPE: permanent(114, 'The request went to the wrong kind of endpoint.'),
  UNSUPPORTED_ENDPOINT_TYPE: permanent(115, 'This kind of endpoint is not supported.'),
  UNKNOWN_CONTROLLER_ID: permanent(116, 'There is no controller with this id.'),
  UNKNOWN_SUBSCRIPTION_ID: permanent(117, 'The telemetry subscription is not the current one.'),
  TELEMETRY_TOO_LARGE: permanent(118, 'The telemetry is larger than the broker accepts.'),
  INVALID_REGISTRATION: permanent(119, 'The registration of the controller is not valid.'),
  TRANSACTION_ABORTABLE: permanent(
    120,
    'The transaction hit an error. Abort it and start a new one.',
  ),
  INVALID_RECORD_STATE: permanent(
    121,
    'The record is not in a state that allows this acknowledgement.',
  ),
  SHARE_SESSION_NOT_FOUND: retriable(122, 'There is no such share session.'),
  INVALID_SHARE_SESSION_EPOCH: retriable(123, 'The share session epoch does not match.'),
  FENCED_STATE_EPOCH: permanent(124, 'The share state has a newer epoch.'),
  INVALID_VOTER_KEY: permanent(125, 'The voter key does not match this replica.'),
  DUPLICATE_VOTER: permanent(126, 'The node is already a voter.'),
  VOTER_NOT_FOUND: permanent(127, 'The node is not a voter.'),
  INVALID_REGULAR_EXPRESSION: permanent(128, 'The regular expression is not valid.'),
  REBOOTSTRAP_REQUIRED: permanent(129, 'The client must reconnect to its bootstrap servers.'),
  STREAMS_INVALID_TOPOLOGY: permanent(130, 'The topology is not valid.'),
  STREAMS_INVALID_TOPOLOGY_EPOCH: permanent(131, 'The topology epoch is not valid.'),
  STREAMS_TOPOLOGY_FENCED: permanent(132, 'The topology epoch is old.'),
  SHARE_SESSION_LIMIT_REACHED: retriable(133, 'The limit on share sessions has been reached.'),
  GROUP_DELETION_FAILED: permanent(134, 'The group could not be deleted.'),
  STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: permanent(
    135,
    'The topology description could not be stored.',
  ),
  CONTROLLER_ID_NOT_REGISTERED: permanent(136, 'No controller with this ID is registered.'),
} as const satisfies Record<string, ErrorEntry>

export type ErrorName = keyof typeof table
export type ErrorCode = number & { readonly __flavour?: 'ErrorCode' }

export const errorCodes = Object.fromEntries(
  Object.entries(table).map(([name, entry]) => [name, entry.code]),
) as { readonly [Name in ErrorName]: (typeof table)[Name]['code'] }

export interface ErrorInfo {
  readonly name: string
  readonly code: ErrorCode
  readonly retriable: boolean
  readonly text: string
}

const byCode = new Map<number, ErrorInfo>(
  Object.entries(table).map(([name, entry]) => [entry.code, { name, ...entry }]),
)

/** Looks up an error code. An unknown code may come from a newer Kafka, and is not retriable. */
export function errorInfo(code: ErrorCode): ErrorInfo {
  return (
    byCode.get(code) ?? {
      name: `UNKNOWN_ERROR_${code}`,
      code,
      retriable: false,
      text: `Unknown error code ${code}.`,
    }
  )
}
