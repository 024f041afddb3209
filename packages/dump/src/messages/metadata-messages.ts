import {
  array,
  boolean,
  bytes,
  codecOf,
  float64,
  int16,
  int32,
  int64,
  int8,
  inVersions,
  nullable,
  ProtocolError,
  Reader,
  saturatedInt64,
  since,
  string,
  struct,
  tagged,
  uint16,
  uuid,
  type Decoded,
  type Message,
} from '@trimaran/protocol'
import { valueMessage } from './keyed-messages.ts'

const endPoints = array(
  struct({ name: string, host: string, port: uint16, securityProtocol: int16 }),
)
const features = array(
  struct({ name: string, minSupportedVersion: int16, maxSupportedVersion: int16 }),
)

/**
 * The record schemas of `__cluster_metadata` by record type, with the field order of Kafka 4.4.0.
 */
const schemas = [
  [
    0,
    valueMessage(
      'RegisterBrokerRecord',
      {
        brokerId: int32,
        isMigratingZkBroker: since('2+', boolean),
        incarnationId: uuid,
        brokerEpoch: int64,
        endPoints,
        features,
        rack: nullable(string),
        fenced: boolean,
        inControlledShutdown: since('1+', boolean),
        logDirs: tagged(0, '3+', array(uuid)),
        cordonedLogDirs: tagged(1, '4+', nullable(array(uuid))),
      },
      '0-4',
    ),
  ],
  [1, valueMessage('UnregisterBrokerRecord', { brokerId: int32, brokerEpoch: int64 })],
  [2, valueMessage('TopicRecord', { name: string, topicId: uuid })],
  [
    3,
    valueMessage(
      'PartitionRecord',
      {
        partitionId: int32,
        topicId: uuid,
        replicas: array(int32),
        isr: array(int32),
        removingReplicas: array(int32),
        addingReplicas: array(int32),
        leader: int32,
        leaderRecoveryState: tagged(0, '0+', int8),
        leaderEpoch: int32,
        partitionEpoch: int32,
        directories: since('1+', array(uuid)),
        eligibleLeaderReplicas: tagged(1, '2+', nullable(array(int32))),
        lastKnownElr: tagged(2, '2+', nullable(array(int32))),
      },
      '0-2',
    ),
  ],
  [
    4,
    valueMessage('ConfigRecord', {
      resourceType: int8,
      resourceName: string,
      name: string,
      value: nullable(string),
    }),
  ],
  [
    5,
    valueMessage(
      'PartitionChangeRecord',
      {
        partitionId: int32,
        topicId: uuid,
        isr: tagged(0, '0+', nullable(array(int32))),
        leader: tagged(1, '0+', int32, -2),
        replicas: tagged(2, '0+', nullable(array(int32))),
        removingReplicas: tagged(3, '0+', nullable(array(int32))),
        addingReplicas: tagged(4, '0+', nullable(array(int32))),
        leaderRecoveryState: tagged(5, '0+', int8, -1),
        directories: tagged(8, '1+', nullable(array(uuid))),
        eligibleLeaderReplicas: tagged(6, '2+', nullable(array(int32))),
        lastKnownElr: tagged(7, '2+', nullable(array(int32))),
      },
      '0-2',
    ),
  ],
  [7, valueMessage('FenceBrokerRecord', { id: int32, epoch: int64 })],
  [8, valueMessage('UnfenceBrokerRecord', { id: int32, epoch: int64 })],
  [9, valueMessage('RemoveTopicRecord', { topicId: uuid })],
  [
    10,
    valueMessage('DelegationTokenRecord', {
      owner: string,
      requester: string,
      renewers: array(string),
      issueTimestamp: int64,
      maxTimestamp: saturatedInt64,
      expirationTimestamp: saturatedInt64,
      tokenId: string,
    }),
  ],
  [
    11,
    valueMessage('UserScramCredentialRecord', {
      name: string,
      mechanism: int8,
      salt: bytes,
      storedKey: bytes,
      serverKey: bytes,
      iterations: int32,
    }),
  ],
  [12, valueMessage('FeatureLevelRecord', { name: string, featureLevel: int16 })],
  [
    14,
    valueMessage('ClientQuotaRecord', {
      entity: array(struct({ entityType: string, entityName: nullable(string) })),
      key: string,
      value: float64,
      remove: boolean,
    }),
  ],
  [
    15,
    valueMessage('ProducerIdsRecord', {
      brokerId: int32,
      brokerEpoch: int64,
      nextProducerId: int64,
    }),
  ],
  [
    17,
    valueMessage(
      'BrokerRegistrationChangeRecord',
      {
        brokerId: int32,
        brokerEpoch: int64,
        fenced: tagged(0, '0+', int8),
        inControlledShutdown: tagged(1, '1+', int8),
        logDirs: tagged(2, '2+', array(uuid)),
        cordonedLogDirs: tagged(3, '3+', nullable(array(uuid))),
      },
      '0-3',
    ),
  ],
  [
    18,
    valueMessage('AccessControlEntryRecord', {
      id: uuid,
      resourceType: int8,
      resourceName: string,
      patternType: int8,
      principal: string,
      host: string,
      operation: int8,
      permissionType: int8,
    }),
  ],
  [19, valueMessage('RemoveAccessControlEntryRecord', { id: uuid })],
  [20, valueMessage('NoOpRecord', {})],
  [21, valueMessage('ZkMigrationStateRecord', { zkMigrationState: int8 })],
  [22, valueMessage('RemoveUserScramCredentialRecord', { name: string, mechanism: int8 })],
  [23, valueMessage('BeginTransactionRecord', { name: tagged(0, '0+', nullable(string)) })],
  [24, valueMessage('EndTransactionRecord', {})],
  [25, valueMessage('AbortTransactionRecord', { reason: tagged(0, '0+', nullable(string)) })],
  [26, valueMessage('RemoveDelegationTokenRecord', { tokenId: string })],
  [
    27,
    valueMessage('RegisterControllerRecord', {
      controllerId: int32,
      incarnationId: uuid,
      zkMigrationReady: boolean,
      endPoints,
      features,
    }),
  ],
  [28, valueMessage('ClearElrRecord', { topicName: string })],
  [29, valueMessage('UnregisterControllerRecord', { controllerId: int32 })],
] as const

export const metadataMessages: ReadonlyMap<number, Message> = new Map<number, Message>(schemas)

type RecordOf<M> = M extends Message ? { readonly kind: M['name'] } & Decoded<M['fields']> : never

/** A decoded record of Kafka's metadata log. `kind` is the name of its schema. */
export type KafkaRecord = RecordOf<(typeof schemas)[number][1]>
export type KafkaRecordOf<K extends KafkaRecord['kind']> = Extract<KafkaRecord, { kind: K }>

/** Reads the header of a record's value. @throws ProtocolError for an unknown type or version */
export function readMetadataFrame(reader: Reader): { definition: Message; version: number } {
  const frameVersion = reader.uvarint()
  if (frameVersion !== 1) throw new ProtocolError(`unknown frame version ${frameVersion}`)
  const type = reader.uvarint()
  const version = reader.uvarint()
  const definition = metadataMessages.get(type)
  if (definition === undefined) throw new ProtocolError(`unknown metadata record type ${type}`)
  if (!inVersions(definition.versions, version))
    throw new ProtocolError(`there is no version ${version} of ${definition.name}`)
  return { definition, version }
}

/** Byte fields are views of `value`. @throws ProtocolError */
export function decodeMetadataRecord(value: Uint8Array): KafkaRecord {
  const reader = new Reader(value)
  const { definition, version } = readMetadataFrame(reader)
  return { ...codecOf(definition, version).decode(reader), kind: definition.name } as KafkaRecord
}
