import { AssertionError, ClusterError } from '@trimaran/common'
import {
  codecsOf,
  ProtocolError,
  Reader,
  scramMechanismOf,
  scramMechanisms,
  Writer,
} from '@trimaran/protocol'
import type { Api, Decoded, Encodable, Struct } from '@trimaran/protocol'
import { newestFormatVersion } from './format-version.ts'
import { mirrorStates } from '../mirroring/mirror.ts'
import * as schemas from './record-schemas.ts'
import type {
  ConfigResourceType,
  Endpoint,
  MetadataRecord,
  ReplicaDeletionRecord,
} from './records.ts'
import { initialSubjects, toQuotaComponents, toQuotaEntity } from '../security/security-records.ts'
import { decodeAuditHeader, encodeAuditHeader } from './audit-header.ts'
import { tierStates } from '../tier-types.ts'

/**
 * A frame has its version and record count, followed by the key, version and body of each record.
 */
const frameVersion = 0
const recordVersion = 0

const securityProtocols: readonly Endpoint['securityProtocol'][] = [
  'PLAINTEXT',
  'SSL',
  'SASL_PLAINTEXT',
  'SASL_SSL',
]
const deletionStates: readonly ReplicaDeletionRecord['state'][] = [
  'started',
  'ineligible',
  'successful',
  'nonExistent',
]
const resourceTypes = { topic: 2, broker: 4, group: 32 } as const
const resourceTypeByCode = new Map<number, ConfigResourceType>([
  [resourceTypes.topic, 'topic'],
  [resourceTypes.broker, 'broker'],
  [resourceTypes.group, 'group'],
])

const flagToWire = (flag: boolean | null | undefined): number =>
  flag === null || flag === undefined ? -1 : flag ? 1 : 0
const flagFromWire = (flag: number): boolean | null => (flag < 0 ? null : flag === 1)

/** A field that is null on the wire is absent in the record. */
const optional = <K extends string, T>(key: K, value: T | null): { readonly [P in K]?: T } =>
  (value === null ? {} : { [key]: value }) as { readonly [P in K]?: T }

type Kind = MetadataRecord['kind']
type RecordOf<K extends Kind> = Extract<MetadataRecord, { kind: K }>

interface Codec {
  readonly key: number
  encode(writer: Writer, record: MetadataRecord): void
  decode(reader: Reader): MetadataRecord
}

function codec<K extends Kind, Q extends Struct>(
  schema: Api<Q>,
  toWire: (record: RecordOf<K>) => Encodable<Q>,
  fromWire: (value: Decoded<Q>) => RecordOf<K>,
): Codec {
  const { request: bodyCodec } = codecsOf(schema)
  return {
    key: schema.key,
    encode: (writer, record) =>
      bodyCodec(recordVersion).encode(writer, toWire(record as RecordOf<K>)),
    decode: reader => fromWire(bodyCodec(recordVersion).decode(reader)),
  }
}

const codecs: Readonly<Record<Kind, Codec>> = {
  registerBroker: codec<'registerBroker', (typeof schemas.registerBroker)['request']>(
    schemas.registerBroker,
    record => ({
      ...record,
      logDirState: record.logDirState ? [record.logDirState] : [],
      schemasTopic: record.schemasTopic ?? '',
      settings: record.settings ?? null,
      endpoints: record.endpoints.map(endpoint => ({
        ...endpoint,
        securityProtocol: securityProtocols.indexOf(endpoint.securityProtocol),
      })),
    }),
    ({ logDirState, schemasTopic, hasUncompactedDefault, settings, ...value }) => ({
      kind: 'registerBroker',
      ...value,
      ...optional('schemasTopic', schemasTopic || null),
      ...(hasUncompactedDefault && { hasUncompactedDefault }),
      ...optional('settings', settings),
      ...optional('logDirState', logDirState[0] ?? null),
      endpoints: value.endpoints.map(endpoint => ({
        ...endpoint,
        securityProtocol: enumValueAt(
          securityProtocols,
          endpoint.securityProtocol,
          'security protocol',
        ),
      })),
    }),
  ),
  unregisterBroker: codec<'unregisterBroker', (typeof schemas.unregisterBroker)['request']>(
    schemas.unregisterBroker,
    record => record,
    value => ({ kind: 'unregisterBroker', ...value }),
  ),
  brokerChange: codec<'brokerChange', (typeof schemas.brokerChange)['request']>(
    schemas.brokerChange,
    record => ({
      ...record,
      logDirState: record.logDirState ? [record.logDirState] : [],
      settings: record.settings ?? null,
      fenced: flagToWire(record.fenced),
      inControlledShutdown: flagToWire(record.inControlledShutdown),
    }),
    ({ logDirState, settings, ...value }) => ({
      kind: 'brokerChange',
      ...value,
      ...optional('logDirState', logDirState[0] ?? null),
      ...optional('settings', settings),
      fenced: flagFromWire(value.fenced),
      inControlledShutdown: flagFromWire(value.inControlledShutdown),
    }),
  ),
  topic: codec<'topic', (typeof schemas.topic)['request']>(
    schemas.topic,
    record => record,
    ({ isNeverCompacted, hasDefaultFactor, ...value }) => ({
      kind: 'topic',
      ...value,
      ...(isNeverCompacted && { isNeverCompacted }),
      ...(hasDefaultFactor && { hasDefaultFactor }),
    }),
  ),
  removeTopic: codec<'removeTopic', (typeof schemas.removeTopic)['request']>(
    schemas.removeTopic,
    record => record,
    value => ({ kind: 'removeTopic', ...value }),
  ),
  partition: codec<'partition', (typeof schemas.partition)['request']>(
    schemas.partition,
    record => ({
      ...record,
      recovering: flagToWire(record.recovering),
      elr: record.elr ?? null,
      lastKnownElr: record.lastKnownElr ?? null,
      incompleteReplicas: record.incompleteReplicas ?? null,
    }),
    // The fields are listed because object rest and spread cost more than decoding the record.
    value => ({
      kind: 'partition',
      topicId: value.topicId,
      partition: value.partition,
      replicas: value.replicas,
      isr: value.isr,
      addingReplicas: value.addingReplicas,
      removingReplicas: value.removingReplicas,
      leader: value.leader,
      leaderEpoch: value.leaderEpoch,
      partitionEpoch: value.partitionEpoch,
      recovering: value.recovering === 1,
      ...(value.elr !== null && { elr: value.elr }),
      ...(value.lastKnownElr !== null && { lastKnownElr: value.lastKnownElr }),
      ...(value.incompleteReplicas !== null && { incompleteReplicas: value.incompleteReplicas }),
      ...(value.hasChosenFactor && { hasChosenFactor: true }),
    }),
  ),
  partitionChange: codec<'partitionChange', (typeof schemas.partitionChange)['request']>(
    schemas.partitionChange,
    record => ({
      topicId: record.topicId,
      partition: record.partition,
      leader: record.leader ?? schemas.leaderUnchanged,
      isr: record.isr ?? null,
      replicas: record.replicas ?? null,
      addingReplicas: record.addingReplicas ?? null,
      removingReplicas: record.removingReplicas ?? null,
      recovering: flagToWire(record.recovering),
      elr: record.elr ?? null,
      lastKnownElr: record.lastKnownElr ?? null,
      incompleteReplicas: record.incompleteReplicas ?? null,
      hasChosenFactor: record.hasChosenFactor ?? false,
    }),
    value => ({
      kind: 'partitionChange',
      topicId: value.topicId,
      partition: value.partition,
      ...(value.leader === schemas.leaderUnchanged ? {} : { leader: value.leader }),
      ...optional('isr', value.isr),
      ...optional('replicas', value.replicas),
      ...optional('addingReplicas', value.addingReplicas),
      ...optional('removingReplicas', value.removingReplicas),
      ...optional('recovering', flagFromWire(value.recovering)),
      ...optional('elr', value.elr),
      ...optional('lastKnownElr', value.lastKnownElr),
      ...optional('incompleteReplicas', value.incompleteReplicas),
      ...(value.hasChosenFactor && { hasChosenFactor: true }),
    }),
  ),
  config: codec<'config', (typeof schemas.config)['request']>(
    schemas.config,
    record => ({
      ...record,
      resourceType: resourceTypes[record.resourceType],
    }),
    value => ({
      kind: 'config',
      ...value,
      resourceType: resourceTypeByCode.get(value.resourceType) ?? throwUnknown('resource type'),
    }),
  ),
  producerIds: codec<'producerIds', (typeof schemas.producerIds)['request']>(
    schemas.producerIds,
    record => record,
    value => ({ kind: 'producerIds', ...value }),
  ),
  replicaDeletion: codec<'replicaDeletion', (typeof schemas.replicaDeletion)['request']>(
    schemas.replicaDeletion,
    record => ({ ...record, state: deletionStates.indexOf(record.state) }),
    value => ({
      kind: 'replicaDeletion',
      ...value,
      state: enumValueAt(deletionStates, value.state, 'deletion state'),
    }),
  ),
  formatVersion: codec<'formatVersion', (typeof schemas.formatVersion)['request']>(
    schemas.formatVersion,
    record => record,
    value => ({ kind: 'formatVersion', ...value }),
  ),
  featureLevel: codec<'featureLevel', (typeof schemas.featureLevel)['request']>(
    schemas.featureLevel,
    record => record,
    value => ({ kind: 'featureLevel', ...value }),
  ),
  acl: codec<'acl', (typeof schemas.acl)['request']>(
    schemas.acl,
    record => record,
    value => ({ kind: 'acl', ...value }),
  ),
  removeAcl: codec<'removeAcl', (typeof schemas.removeAcl)['request']>(
    schemas.removeAcl,
    record => record,
    value => ({ kind: 'removeAcl', ...value }),
  ),
  scramCredential: codec<'scramCredential', (typeof schemas.scramCredential)['request']>(
    schemas.scramCredential,
    record => ({ ...record, mechanism: scramMechanisms[record.mechanism] }),
    value => ({
      kind: 'scramCredential',
      user: value.user,
      mechanism: scramMechanismOf(value.mechanism) ?? throwUnknown('SCRAM mechanism'),
      // A view would keep the whole entry or snapshot in memory.
      salt: Uint8Array.from(value.salt),
      storedKey: Uint8Array.from(value.storedKey),
      serverKey: Uint8Array.from(value.serverKey),
      iterations: value.iterations,
    }),
  ),
  removeScramCredential: codec<
    'removeScramCredential',
    (typeof schemas.removeScramCredential)['request']
  >(
    schemas.removeScramCredential,
    record => ({ ...record, mechanism: scramMechanisms[record.mechanism] }),
    value => ({
      kind: 'removeScramCredential',
      user: value.user,
      mechanism: scramMechanismOf(value.mechanism) ?? throwUnknown('SCRAM mechanism'),
    }),
  ),
  clientQuota: codec<'clientQuota', (typeof schemas.clientQuota)['request']>(
    schemas.clientQuota,
    ({ entity, key, value }) => ({
      entity: toQuotaComponents(entity),
      key,
      value: value ?? 0,
      remove: value === null,
    }),
    ({ entity, key, value, remove }) => ({
      kind: 'clientQuota',
      entity: toQuotaEntity(entity) ?? throwUnknown('entity type'),
      key,
      value: remove ? null : value,
    }),
  ),
  delegationToken: codec<'delegationToken', (typeof schemas.delegationToken)['request']>(
    schemas.delegationToken,
    record => record,
    value => ({ kind: 'delegationToken', ...value }),
  ),
  removeDelegationToken: codec<
    'removeDelegationToken',
    (typeof schemas.removeDelegationToken)['request']
  >(
    schemas.removeDelegationToken,
    record => record,
    value => ({ kind: 'removeDelegationToken', ...value }),
  ),
  scramDecoyKey: codec<'scramDecoyKey', (typeof schemas.scramDecoyKey)['request']>(
    schemas.scramDecoyKey,
    ({ key }) => ({ key }),
    ({ key }) => ({ kind: 'scramDecoyKey', key: new Uint8Array(key) }),
  ),
  initialized: codec<'initialized', (typeof schemas.initialized)['request']>(
    schemas.initialized,
    record => ({ subject: initialSubjects.indexOf(record.subject) }),
    value => ({
      kind: 'initialized',
      subject: enumValueAt(initialSubjects, value.subject, 'subject'),
    }),
  ),
  // The cluster's tiered storage state.
  tier: codec<'tier', (typeof schemas.tier)['request']>(
    schemas.tier,
    ({ tier }) => ({ ...tier, state: tierStates.indexOf(tier.state) }),
    value => ({
      kind: 'tier',
      tier: { ...value, state: enumValueAt(tierStates, value.state, 'tier state') },
    }),
  ),
  remoteLog: codec<'remoteLog', (typeof schemas.remoteLog)['request']>(
    schemas.remoteLog,
    ({ log }) => log,
    log => ({ kind: 'remoteLog', log }),
  ),
  resetRemoteLogs: codec<'resetRemoteLogs', (typeof schemas.resetRemoteLogs)['request']>(
    schemas.resetRemoteLogs,
    record => record,
    value => ({ kind: 'resetRemoteLogs', ...value }),
  ),
  deletedTieredTopic: codec<'deletedTieredTopic', (typeof schemas.deletedTieredTopic)['request']>(
    schemas.deletedTieredTopic,
    record => record,
    value => ({ kind: 'deletedTieredTopic', ...value }),
  ),
  mirror: codec<'mirror', (typeof schemas.mirror)['request']>(
    schemas.mirror,
    ({ topicId, mirror }) => ({ ...mirror, topicId, state: mirrorStates.indexOf(mirror.state) }),
    ({ topicId, ...value }) => ({
      kind: 'mirror',
      topicId,
      mirror: { ...value, state: enumValueAt(mirrorStates, value.state, 'mirror state') },
    }),
  ),
  // `stamp` is the entry's audit header: when and why the entry was written.
  noOp: codec<'noOp', (typeof schemas.noOp)['request']>(
    schemas.noOp,
    ({ stamp }) => (stamp === undefined ? {} : { stamp: encodeAuditHeader(stamp) }),
    value => ({ kind: 'noOp', ...optional('stamp', decodeAuditHeader(value.stamp)) }),
  ),
}

const codecByKey: ReadonlyMap<number, Codec> = new Map(
  Object.values(codecs).map(each => [each.key, each]),
)

function enumValueAt<T>(values: readonly T[], index: number, description: string): T {
  return values[index] ?? throwUnknown(`${description} ${index}`)
}

function throwUnknown(description: string): never {
  throw new ProtocolError(`unknown ${description}`)
}

/** Encodes the payload of one metadata log entry, which is applied atomically. */
export function encodeRecords(records: readonly MetadataRecord[]): Uint8Array {
  const writer = beginFrame(records.length)
  for (const record of records) encodeRecord(writer, record)
  return writer.finishAsBytes()
}

export function beginFrame(recordCount: number): Writer {
  const writer = new Writer()
  writer.uvarint(frameVersion)
  writer.uvarint(recordCount)
  return writer
}

export function encodeRecord(writer: Writer, record: MetadataRecord): void {
  const codecOfKind = codecs[record.kind]
  writer.uvarint(codecOfKind.key)
  writer.uvarint(recordVersion)
  codecOfKind.encode(writer, record)
}

/** Throws ClusterError CORRUPT for a malformed payload or a newer format. */
export const decodeRecords = (payload: Uint8Array): MetadataRecord[] => [...recordsIn(payload)]

/** Works like `decodeRecords`, but holds one record at a time. */
export function* recordsIn(payload: Uint8Array): Generator<MetadataRecord, void> {
  // Every element takes at least one byte, so the payload size bounds their number.
  const reader = new Reader(payload, 0, payload.length, payload.length)
  try {
    if (reader.uvarint() !== frameVersion) throw new ProtocolError('unknown frame version')
    const count = reader.uvarint()
    if (count > reader.remaining)
      throw new ProtocolError(`the payload is too short for ${count} records`)
    for (let index = 0; index < count; index++) yield requireSupportedFormat(decodeRecord(reader))
    if (reader.remaining > 0) throw new ProtocolError(`${reader.remaining} trailing bytes`)
  } catch (error) {
    if (error instanceof AssertionError || error instanceof ClusterError) throw error
    throw new ClusterError('CORRUPT', 'a metadata entry cannot be read', { cause: error })
  }
}

/**
 * The format record precedes all records of that format, even in a snapshot, so an outdated node
 * can fail with a clear message.
 */
function requireSupportedFormat(record: MetadataRecord): MetadataRecord {
  if (record.kind !== 'formatVersion' || record.version <= newestFormatVersion) return record
  throw new ClusterError(
    'CORRUPT',
    `the cluster has format ${record.version}, and this release reads up to ${newestFormatVersion}; upgrade this node to the release that the other nodes run`,
  )
}

function decodeRecord(reader: Reader): MetadataRecord {
  const key = reader.uvarint()
  const version = reader.uvarint()
  if (version !== recordVersion) throw new ProtocolError(`record ${key} has version ${version}`)
  const found = codecByKey.get(key)
  if (found === undefined) throw new ProtocolError(`unknown record ${key}`)
  return found.decode(reader)
}
