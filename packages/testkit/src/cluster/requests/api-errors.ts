/**
 * The errors that each API can return. Errors are grouped by the component that raises them, so the
 * lists are upper bounds: they exclude impossible combinations, but no error that Kafka sends.
 */
import { type ApiName, errorCodes, type ErrorName } from '@trimaran/protocol'

const general =
  /^(UNKNOWN_SERVER_ERROR|UNSUPPORTED_VERSION|INVALID_REQUEST|REQUEST_TIMED_OUT|NETWORK_EXCEPTION|BROKER_NOT_AVAILABLE|CLUSTER_AUTHORIZATION_FAILED|POLICY_VIOLATION|THROTTLING_QUOTA_EXCEEDED)$/
const topic = /^(UNKNOWN_TOPIC_|INVALID_TOPIC_|TOPIC_AUTHORIZATION_|INCONSISTENT_TOPIC_ID)/
const replica =
  /^(NOT_LEADER_|(LEADER|REPLICA|OFFSET)_NOT_AVAILABLE|KAFKA_STORAGE_|CORRUPT_MESSAGE|UNSUPPORTED_(FOR_MESSAGE|COMPRESSION)_)|_LEADER_EPOCH$/
const append =
  /^((MESSAGE|RECORD_LIST)_TOO_LARGE|NOT_ENOUGH_REPLICAS|INVALID_(REQUIRED_ACKS|TIMESTAMP|RECORD)$)|_SEQUENCE_NUMBER$/
const offset = /^OFFSET_(OUT_OF_RANGE|MOVED_)/
const fetchSession = /FETCH_/
const coordinator = /^(NOT_COORDINATOR|COORDINATOR_)/
const group = /^(GROUP_|INVALID_GROUP_ID|NON_EMPTY_GROUP)/
const member =
  /MEMBER_|_INSTANCE_ID|^(ILLEGAL_GENERATION|REBALANCE_|INCONSISTENT_GROUP_|INVALID_(SESSION|REGULAR)_|UNSUPPORTED_ASSIGNOR)/
const commit = /COMMIT|^OFFSET_METADATA_/
const transaction = /PRODUCER_|TRANSACTION|_TXN_|^(OPERATION_NOT_ATTEMPTED|UNSUPPORTED_FOR_)/
const share = /SHARE_|^(INVALID_RECORD_STATE|FENCED_STATE_EPOCH)/
const streams = /^STREAMS_/
const sasl = /SASL_/

const groupErrors = [topic, coordinator, group, member]

const errorsByApi: readonly (readonly [apis: readonly ApiName[], errors: readonly RegExp[]])[] = [
  [
    ['produce', 'writeTxnMarkers'],
    [topic, replica, append, transaction, coordinator],
  ],
  [['fetch'], [topic, replica, offset, fetchSession]],
  [
    ['listOffsets', 'deleteRecords', 'offsetForLeaderEpoch', 'describeProducers'],
    [topic, replica, offset],
  ],
  [['metadata'], [topic, replica, /^(LISTENER_|REBOOTSTRAP_|INVALID_(REPLICATION_|PARTITIONS))/]],
  [['findCoordinator'], [coordinator, group, /^TRANSACTIONAL_ID_/]],
  [['joinGroup', 'syncGroup', 'heartbeat', 'leaveGroup'], groupErrors],
  [['consumerGroupHeartbeat', 'shareGroupHeartbeat'], groupErrors],
  [['streamsGroupHeartbeat'], [...groupErrors, streams]],
  [
    ['offsetCommit', 'offsetFetch'],
    [...groupErrors, commit],
  ],
  [['txnOffsetCommit'], [...groupErrors, commit, transaction]],
  [
    ['initProducerId', 'addPartitionsToTxn', 'addOffsetsToTxn', 'endTxn'],
    [topic, coordinator, group, transaction],
  ],
  [
    ['describeTransactions', 'listTransactions'],
    [topic, coordinator, transaction, /_REGULAR_/],
  ],
  [
    ['shareFetch', 'shareAcknowledge'],
    [...groupErrors, replica, offset, share],
  ],
  [
    ['apiVersions', 'saslHandshake', 'saslAuthenticate'],
    [sasl, /^REBOOTSTRAP_/],
  ],
]

/** The remaining APIs are administrative, and can return any error except these. */
const dataPathErrors = [append, fetchSession, member, commit, sasl]

export function errorsOf(api: ApiName): ErrorName[] {
  const patterns = errorsByApi.find(([names]) => names.includes(api))?.[1]
  const isPossible = (name: string): boolean =>
    patterns === undefined
      ? !dataPathErrors.some(pattern => pattern.test(name))
      : [general, ...patterns].some(pattern => pattern.test(name))
  return (Object.keys(errorCodes) as ErrorName[]).filter(
    name => name !== 'NONE' && isPossible(name),
  )
}
