import {
  api,
  array,
  boolean,
  bytes,
  float64,
  int32,
  int64,
  int8,
  nullable,
  string,
  struct,
  tagged,
  uint16,
  uuid,
} from '@trimaran/protocol'
import type { Struct } from '@trimaran/protocol'

/**
 * The serialized form of the metadata records, in the schema language of the Kafka messages. Record
 * keys match Kafka's equivalent metadata records where they exist, but the fields differ.
 */
const record = <const S extends Struct>(key: number, name: string, fields: S) =>
  api({ key, name, versions: '0', flexible: '0+', request: fields, response: {} })

const brokerIds = array(int32)

/**
 * An optional value, stored as an array of at most one element. Earlier releases skip this tagged
 * field. That needs no new metadata format, because a broker keeps sending its log directory state
 * until the controller has it.
 */
const logDirState = tagged(
  0,
  '0+',
  array(
    struct({
      version: int32,
      directories: array(struct({ path: string, isOnline: boolean })),
      offlineReplicas: array(struct({ topicId: uuid, partitions: array(int32) })),
      /** `cordoned.log.dirs` in the broker's static configuration. */
      staticCordon: string,
    }),
  ),
)

/**
 * An optional list. Earlier releases skip this field, and a broker resends its settings with each
 * heartbeat.
 */
const settings = tagged(9, '0+', nullable(array(struct({ key: string, value: string }))))

/** Earlier releases skip this field, and omit it from their snapshots. */
const hasChosenFactor = tagged(9, '0+', boolean)
/** Release 0.7.0 skips this field, so it needs no new format, and a rollback stays possible. */
const incompleteReplicas = tagged(10, '0+', nullable(brokerIds))

export const registerBroker = record(0, 'RegisterBroker', {
  brokerId: int32,
  brokerEpoch: int64,
  incarnationId: uuid,
  endpoints: array(
    struct({
      listener: string,
      host: string,
      port: uint16,
      /** The numbers are Kafka's: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
      securityProtocol: int8,
    }),
  ),
  nodeHost: string,
  nodePort: uint16,
  rack: nullable(string),
  logDirs: array(uuid),
  logDirState,
  /** Earlier releases skip this field, and protect the topic only on brokers with a registry. */
  schemasTopic: tagged(1, '0+', string),
  /** Earlier releases skip this field, which makes the policy unknown. */
  hasUncompactedDefault: tagged(2, '0+', boolean),
  settings,
})

export const unregisterBroker = record(1, 'UnregisterBroker', {
  brokerId: int32,
  brokerEpoch: int64,
})

/** A flag is -1 if it is unchanged, 0 for false and 1 for true. */
export const brokerChange = record(17, 'BrokerChange', {
  brokerId: int32,
  brokerEpoch: int64,
  fenced: int8,
  inControlledShutdown: int8,
  logDirState,
  settings,
})

export const topic = record(2, 'Topic', {
  topicId: uuid,
  name: string,
  /** Earlier releases skip this field, and omit it from their snapshots. It is then unknown. */
  isNeverCompacted: tagged(0, '0+', boolean),
  /** Earlier releases omit this field too. The topic then keeps the replicas that it has. */
  hasDefaultFactor: tagged(1, '0+', boolean),
})

export const removeTopic = record(9, 'RemoveTopic', { topicId: uuid })

export const partition = record(3, 'Partition', {
  topicId: uuid,
  partition: int32,
  replicas: brokerIds,
  isr: brokerIds,
  addingReplicas: brokerIds,
  removingReplicas: brokerIds,
  leader: int32,
  leaderEpoch: int32,
  partitionEpoch: int32,
  recovering: int8,
  elr: tagged(0, '0+', nullable(brokerIds)),
  lastKnownElr: tagged(1, '0+', nullable(brokerIds)),
  hasChosenFactor,
  incompleteReplicas,
})

/** Stands for an unchanged leader, since -1 is a change to no leader. */
export const leaderUnchanged = -2

export const partitionChange = record(5, 'PartitionChange', {
  topicId: uuid,
  partition: int32,
  leader: tagged(0, '0+', int32, leaderUnchanged),
  isr: tagged(1, '0+', nullable(brokerIds)),
  replicas: tagged(2, '0+', nullable(brokerIds)),
  addingReplicas: tagged(3, '0+', nullable(brokerIds)),
  removingReplicas: tagged(4, '0+', nullable(brokerIds)),
  recovering: tagged(5, '0+', int8, -1),
  elr: tagged(6, '0+', nullable(brokerIds)),
  lastKnownElr: tagged(7, '0+', nullable(brokerIds)),
  hasChosenFactor,
  incompleteReplicas,
})

/** Resource types have Kafka's numbers: 2 topic, 4 broker, 32 group. */
export const config = record(4, 'Config', {
  resourceType: int8,
  resourceName: string,
  key: string,
  value: nullable(string),
})

export const producerIds = record(15, 'ProducerIds', { brokerId: int32, nextProducerId: int64 })

/** Kafka has no such record, because its controller does not track replica deletion. */
export const replicaDeletion = record(100, 'ReplicaDeletion', {
  topicId: uuid,
  topicName: string,
  brokerId: int32,
  partitions: array(int32),
  /** Index in `deletionStates`. */
  state: int8,
})

/** `stamp` is the entry's `AuditHeader` as JSON: when and why the entry was written. */
export const noOp = record(20, 'NoOp', { stamp: tagged(0, '0+', bytes) })

/** The key is that of Kafka's FeatureLevelRecord. */
export const formatVersion = record(12, 'FormatVersion', { version: int32 })

export const featureLevel = record(103, 'FeatureLevel', { name: string, level: int32 })

export const acl = record(18, 'Acl', {
  id: uuid,
  resourceType: int8,
  resourceName: string,
  patternType: int8,
  principal: string,
  host: string,
  operation: int8,
  permissionType: int8,
})

export const removeAcl = record(19, 'RemoveAcl', { id: uuid })

export const scramCredential = record(11, 'ScramCredential', {
  user: string,
  mechanism: int8,
  salt: bytes,
  storedKey: bytes,
  serverKey: bytes,
  iterations: int32,
})

export const removeScramCredential = record(22, 'RemoveScramCredential', {
  user: string,
  mechanism: int8,
})

export const clientQuota = record(14, 'ClientQuota', {
  entity: array(struct({ entityType: string, entityName: nullable(string) })),
  key: string,
  value: float64,
  remove: boolean,
})

export const delegationToken = record(10, 'DelegationToken', {
  tokenId: string,
  owner: string,
  requester: string,
  renewers: array(string),
  issueTimestampMs: int64,
  expiryTimestampMs: int64,
  maxTimestampMs: int64,
})

export const removeDelegationToken = record(26, 'RemoveDelegationToken', { tokenId: string })

/** Kafka has no such record, because it rejects an unknown user immediately. */
export const scramDecoyKey = record(102, 'ScramDecoyKey', { key: bytes })

/**
 * Records that the initial SCRAM users or ACLs from the nodes' configuration have been created, so
 * that a restart does not create them again after an operator deletes them. Kafka has no such
 * record, because it bootstraps users from the first leader's formatted directory.
 */
export const initialized = record(101, 'Initialized', {
  /** Which of the two were created, as an index in `initialSubjects`. */
  subject: int8,
})

/**
 * The cluster's tiered storage state. `id` is its prefix in the bucket, and `inherited` lists the
 * earlier prefixes that it still reads. Kafka has no records for tiered storage, because it keeps
 * that state in a topic.
 */
export const tier = record(104, 'Tier', {
  id: string,
  /** Index in `tierStates`. */
  state: int8,
  /** `isTakenOver` is true once an operator has allowed the cluster to delete under that prefix. */
  inherited: array(struct({ id: string, isTakenOver: boolean })),
  /**
   * Detects a clone of the cluster that writes to the same prefix. `token` is the last ownership
   * token known to be in the bucket, and `nextToken` is committed before it is written there.
   * `counter` increases with every update of this record.
   */
  lease: struct({ counter: int64, token: nullable(string), nextToken: nullable(string) }),
})

export const remoteLog = record(105, 'RemoteLog', {
  topicId: uuid,
  partition: int32,
  sequence: int64,
  manifestKey: nullable(string),
  startOffset: int64,
  endOffset: int64,
  sizeBytes: int64,
  segmentCount: int64,
  retentionTimestampMs: int64,
  epochs: array(struct({ epoch: int32, startOffset: int64 })),
  abortedProducerIds: array(int64),
  compactedEndOffset: tagged(0, '0+', int64),
})

export const resetRemoteLogs = record(106, 'ResetRemoteLogs', { topicId: uuid })

export const deletedTieredTopic = record(107, 'DeletedTieredTopic', {
  topicId: uuid,
  name: nullable(string),
})

export const mirror = record(108, 'Mirror', {
  topicId: uuid,
  sourceClusterId: string,
  sourceTopicId: uuid,
  /** Index in `mirrorStates`. */
  state: int8,
  revision: int32,
  details: string,
})
