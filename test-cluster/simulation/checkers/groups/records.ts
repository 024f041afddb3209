/**
 * Decodes the records of consumer, share and streams groups and of share partitions using Kafka's
 * schemas, independently of the broker's decoders.
 */
import type { Offset, TopicId } from '@trimaran/common'
import { type DecodedRecord, Reader } from '@trimaran/protocol'
import {
  type Process,
  readArray,
  readStreamsMember,
  readTasks,
  readTopology,
  type Topology,
} from './streams-records.ts'

export const shareStateTopic = '__share_group_state'
export const deadLetterTopic = 'dlq.queue'

export type GroupType = 'consumer' | 'share' | 'streams'

/** `topicId/partition`. In a streams group, the name of a task takes its place. */
export type PartitionName = string

export const partitionName = (of: { topicId: TopicId; partition: number }): PartitionName =>
  `${of.topicId}/${of.partition}`

export const partitionNames = (
  topics: readonly { readonly topicId: TopicId; readonly partitions: readonly number[] }[],
): PartitionName[] =>
  topics
    .flatMap(({ topicId, partitions }) => partitions.map(partition => `${topicId}/${partition}`))
    .toSorted()

export function parsePartitionName(name: PartitionName): { topicId: TopicId; partition: number } {
  const [topicId = '', partition] = name.split('/')
  return { topicId, partition: Number(partition) }
}

/**
 * Identifies the member that committed an offset. Clients put it in the offset metadata because the
 * record has no field for it.
 */
export interface Signature {
  readonly memberId: string
  readonly epoch: number
  readonly topicId: TopicId
}

export const signatureText = ({ memberId, epoch, topicId }: Signature): string =>
  `${topicId} ${epoch} ${memberId}`

export function readSignature(metadata: string | null): Signature | null {
  const [, topicId, epoch, memberId] = /^(\S+) (\S+) (.+)$/.exec(metadata ?? '') ?? []
  if (topicId === undefined || memberId === undefined) return null
  return { memberId, epoch: Number(epoch), topicId }
}

export interface Current {
  readonly epoch: number
  readonly previousEpoch: number
  readonly isStable: boolean
  readonly assigned: readonly PartitionName[]
  readonly revoking: readonly PartitionName[]
}

export interface MemberMetadata {
  readonly instanceId: string | null
  /** This is null except in a streams group. */
  readonly process: Process | null
}

export interface Commit {
  readonly offset: Offset
  readonly signature: Signature | null
}

interface Keyed<Kind, Value> {
  readonly kind: Kind
  readonly group: string
  /** This is null in a tombstone. */
  readonly value: Value | null
}

interface OfMember {
  readonly memberId: string
}

export type OffsetRecord = Keyed<'offset', Commit> & {
  readonly topic: string
  readonly partition: number
}

export type MembershipRecord = { readonly type: GroupType } & (
  | Keyed<'epoch', number>
  | Keyed<'targetEpoch', number>
  | Keyed<'topology', Topology>
  | (Keyed<'member', MemberMetadata> & OfMember)
  | (Keyed<'target', readonly PartitionName[]> & OfMember)
  | (Keyed<'current', Current> & OfMember)
)

const membershipKeys = new Map<number, readonly [GroupType, MembershipRecord['kind']]>([
  [3, ['consumer', 'epoch']],
  [5, ['consumer', 'member']],
  [6, ['consumer', 'targetEpoch']],
  [7, ['consumer', 'target']],
  [8, ['consumer', 'current']],
  [10, ['share', 'member']],
  [11, ['share', 'epoch']],
  [12, ['share', 'targetEpoch']],
  [13, ['share', 'target']],
  [14, ['share', 'current']],
  [17, ['streams', 'epoch']],
  [19, ['streams', 'member']],
  [20, ['streams', 'targetEpoch']],
  [21, ['streams', 'target']],
  [22, ['streams', 'current']],
  [23, ['streams', 'topology']],
])

/** Returns null for record types that the group checkers do not use. */
export function readGroupRecord(record: DecodedRecord): OffsetRecord | MembershipRecord | null {
  const key = new Reader(record.key ?? new Uint8Array())
  const keyType = key.int16()
  const group = key.string()
  const reader = record.value && new Reader(record.value)
  const version = reader?.int16() ?? 0
  if (keyType <= 1) {
    const value = reader && readCommit(reader, version)
    return { kind: 'offset', group, topic: key.string(), partition: key.int32(), value }
  }
  const [type, kind] = membershipKeys.get(keyType) ?? []
  if (type === undefined || kind === undefined) return null
  if (kind === 'epoch' || kind === 'targetEpoch')
    return { type, kind, group, value: reader && reader.int32() }
  if (kind === 'topology') return { type, kind, group, value: reader && readTopology(reader) }
  const of = { type, group, memberId: key.string() }
  if (kind === 'target') return { ...of, kind, value: reader && readAssignment(reader, type) }
  if (kind === 'current') return { ...of, kind, value: reader && readCurrent(reader, type) }
  return { ...of, kind, value: reader && readMember(reader, type) }
}

const readMember = (reader: Reader, type: GroupType): MemberMetadata =>
  type === 'streams'
    ? readStreamsMember(reader)
    : { instanceId: type === 'share' ? null : reader.compactNullableString(), process: null }

function readCommit(reader: Reader, version: number): Commit {
  const offset = reader.int64()
  if (version >= 3) reader.int32()
  const metadata = version >= 4 ? reader.compactString() : reader.string()
  return { offset, signature: readSignature(metadata) }
}

const readCurrent = (reader: Reader, type: GroupType): Current => ({
  epoch: reader.int32(),
  previousEpoch: reader.int32(),
  isStable: reader.int8() === (type === 'streams' ? 1 : 0),
  assigned: readAssignment(reader, type),
  revoking: type === 'share' ? [] : readAssignment(reader, type),
})

const readAssignment = (reader: Reader, type: GroupType): PartitionName[] =>
  type === 'streams' ? readTasks(reader) : readPartitions(reader)

const readPartitions = (reader: Reader): PartitionName[] =>
  partitionNames(
    readArray(reader, () => {
      const topic = { topicId: reader.uuid(), partitions: readArray(reader, () => reader.int32()) }
      reader.skipTags()
      return topic
    }),
  )

export interface StateRun {
  readonly first: Offset
  readonly last: Offset
  /** True if the records are acknowledged or archived. */
  readonly isDone: boolean
  /** True if they wait for the dead-letter queue. */
  readonly isArchiving: boolean
  readonly count: number
}

export interface ShareState {
  /** This is null in an update, which only has what has changed since the last record. */
  readonly stateEpoch: number | null
  readonly leaderEpoch: number
  readonly startOffset: Offset
  readonly runs: readonly StateRun[]
}

export interface ShareStateRecord {
  readonly group: string
  readonly topicId: TopicId
  readonly partition: number
  /** This is null in a tombstone. */
  readonly value: ShareState | null
}

const doneStates: ReadonlySet<number> = new Set([2, 4])
const archivingStates: ReadonlySet<number> = new Set([35, 67])

export function readShareState(record: DecodedRecord): ShareStateRecord {
  const key = new Reader(record.key ?? new Uint8Array())
  const isSnapshot = key.int16() === 0
  const of = { group: key.string(), topicId: key.uuid(), partition: key.int32() }
  if (record.value === null) return { ...of, value: null }
  const reader = new Reader(record.value)
  // The version and the snapshot's epoch come first.
  reader.view(2 + 4)
  const stateEpoch = isSnapshot ? reader.int32() : null
  const [leaderEpoch, startOffset] = [reader.int32(), reader.int64()]
  // A snapshot has two timestamps here.
  if (isSnapshot) reader.view(8 + 8)
  const runs = readArray(reader, () => {
    const [first, last] = [reader.int64(), reader.int64()]
    const [state, count] = [reader.int8(), reader.int16()]
    const run = {
      first,
      last,
      isDone: doneStates.has(state),
      isArchiving: archivingStates.has(state),
      count,
    }
    reader.skipTags()
    return run
  })
  return { ...of, value: { stateEpoch, leaderEpoch, startOffset, runs } }
}
