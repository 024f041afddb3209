/**
 * The records of a streams group in `__consumer_offsets`, in Kafka's format. A null value is a
 * tombstone.
 */
import {
  Reader,
  type RecordValueOf,
  streamsGroupCurrentMemberAssignmentRecord as currentAssignmentSchema,
  streamsGroupMemberMetadataRecord as memberSchema,
  streamsGroupMetadataRecord as epochSchema,
  streamsGroupTargetAssignmentMemberRecord as targetSchema,
  streamsGroupTargetAssignmentMetadataRecord as targetEpochSchema,
  streamsGroupTopologyRecord as topologySchema,
} from '@trimaran/protocol'
import {
  type CurrentAssignment,
  type MemberState,
  type OwnedPartitions,
  OwnedPartitionsBuilder,
} from '../reconciliation/current-assignment.ts'
import type { GroupEpoch, KeyedRecord, TargetEpoch } from '../reconciliation/reconciling-group.ts'
import type { EncodedRecord } from '../shard/stored-state.ts'
import {
  entriesOf,
  listByRole,
  type TaskKey,
  type TaskLists,
  type Tasks,
  toTaskLists,
} from './tasks.ts'
import { createTopology, type Topology } from './topology.ts'

export type StreamsMember = RecordValueOf<typeof memberSchema>
export type StreamsEpoch = GroupEpoch & Partial<RecordValueOf<typeof epochSchema>>

export type StreamsRecord =
  | KeyedRecord<'streamsEpoch', StreamsEpoch>
  | KeyedRecord<'streamsTargetEpoch', TargetEpoch>
  | KeyedRecord<'streamsTopology', Topology>
  | KeyedRecord<'streamsMember', StreamsMember>
  | KeyedRecord<'streamsTarget', Tasks>
  | KeyedRecord<'streamsCurrentAssignment', CurrentAssignment<TaskKey>>

const stateCodes: Readonly<Record<MemberState, number>> = {
  stable: 1,
  unrevoked: 2,
  unreleased: 3,
  unknown: 127,
}
const states = new Map(
  Object.entries(stateCodes).map(([state, code]) => [code, state as MemberState]),
)

export function encodeStreamsRecord(record: StreamsRecord): EncodedRecord {
  const { kind, groupId, key: memberId, value } = record
  switch (kind) {
    case 'streamsEpoch':
      return {
        key: epochSchema.encodeKey({ groupId }),
        value: value && epochSchema.encodeValue(value),
      }
    case 'streamsTargetEpoch':
      return {
        key: targetEpochSchema.encodeKey({ groupId }),
        value:
          value &&
          targetEpochSchema.encodeValue({
            assignmentEpoch: value.epoch,
            assignmentTimestamp: value.timestampMs,
          }),
      }
    case 'streamsTopology':
      return {
        key: topologySchema.encodeKey({ groupId }),
        value: value && topologySchema.encodeValue(value),
      }
    case 'streamsMember':
      return {
        key: memberSchema.encodeKey({ groupId, memberId }),
        value: value && memberSchema.encodeValue(value),
      }
    case 'streamsTarget':
      return {
        key: targetSchema.encodeKey({ groupId, memberId }),
        value: value && targetSchema.encodeValue(toTaskLists(value)),
      }
    case 'streamsCurrentAssignment':
      return {
        key: currentAssignmentSchema.encodeKey({ groupId, memberId }),
        value: value && encodeCurrentAssignment(value),
      }
    default:
      return kind satisfies never
  }
}

/** Throws ProtocolError. */
export function decodeStreamsRecord(
  key: Uint8Array,
  bytes: Uint8Array | null,
): StreamsRecord | null {
  const keyOf = (schema: {
    decodeKey(key: Uint8Array): { groupId: string; memberId?: string }
  }) => {
    const { groupId, memberId = '' } = schema.decodeKey(key)
    return { groupId, key: memberId }
  }
  switch (new Reader(key).int16()) {
    case epochSchema.type:
      return {
        kind: 'streamsEpoch',
        ...keyOf(epochSchema),
        value: bytes && epochSchema.decodeValue(bytes),
      }
    case targetEpochSchema.type: {
      const stored = bytes && targetEpochSchema.decodeValue(bytes)
      const value = stored && {
        epoch: stored.assignmentEpoch,
        timestampMs: stored.assignmentTimestamp,
      }
      return { kind: 'streamsTargetEpoch', ...keyOf(targetEpochSchema), value }
    }
    case topologySchema.type: {
      const value = bytes && createTopology(topologySchema.decodeValue(bytes))
      return { kind: 'streamsTopology', ...keyOf(topologySchema), value }
    }
    case memberSchema.type:
      return {
        kind: 'streamsMember',
        ...keyOf(memberSchema),
        value: bytes && memberSchema.decodeValue(bytes),
      }
    case targetSchema.type:
      return { kind: 'streamsTarget', ...keyOf(targetSchema), value: bytes && decodeTarget(bytes) }
    case currentAssignmentSchema.type: {
      const value = bytes && decodeCurrentAssignment(bytes)
      return { kind: 'streamsCurrentAssignment', ...keyOf(currentAssignmentSchema), value }
    }
    default:
      return null
  }
}

const decodeTarget = (bytes: Uint8Array): Tasks =>
  new Map(
    entriesOf(targetSchema.decodeValue(bytes)).map(([key, { partitions }]) => [
      key,
      partitions.toSorted((a, b) => a - b),
    ]),
  )

function encodeCurrentAssignment(current: CurrentAssignment<TaskKey>): Uint8Array {
  const toLists = (owned: OwnedPartitions<TaskKey>) =>
    listByRole(owned, (subtopologyId, epochs, role) => ({
      subtopologyId,
      partitions: [...epochs.keys()],
      assignmentEpochs: role === 'active' ? [...epochs.values()] : null,
    }))
  const revoking = toLists(current.revoking)
  return currentAssignmentSchema.encodeValue({
    memberEpoch: current.epoch,
    previousMemberEpoch: current.previousEpoch,
    state: stateCodes[current.state],
    ...toLists(current.assigned),
    activeTasksPendingRevocation: revoking.activeTasks,
    standbyTasksPendingRevocation: revoking.standbyTasks,
    warmupTasksPendingRevocation: revoking.warmupTasks,
  })
}

function decodeCurrentAssignment(bytes: Uint8Array): CurrentAssignment<TaskKey> {
  const stored = currentAssignmentSchema.decodeValue(bytes)
  const fromLists = (lists: TaskLists<(typeof stored.activeTasks)[number]>) => {
    const owned = new OwnedPartitionsBuilder<TaskKey>()
    for (const [key, { partitions, assignmentEpochs }] of entriesOf(lists)) {
      // Only active tasks have assignment epochs, because only they commit offsets.
      for (const [index, partition] of partitions.entries())
        owned.put(key, partition, assignmentEpochs?.[index] ?? Math.max(stored.memberEpoch, 0))
    }
    return owned
  }
  return {
    epoch: stored.memberEpoch,
    previousEpoch: stored.previousMemberEpoch,
    state: states.get(stored.state) ?? 'unknown',
    assigned: fromLists(stored),
    revoking: fromLists({
      activeTasks: stored.activeTasksPendingRevocation,
      standbyTasks: stored.standbyTasksPendingRevocation,
      warmupTasks: stored.warmupTasksPendingRevocation,
    }),
  }
}
