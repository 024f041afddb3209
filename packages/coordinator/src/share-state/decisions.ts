/** The share coordinator's state transitions for one share partition, as pure functions. */
import { assert } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  type LogCheckpoint,
  type SharePartitionKey,
  shareStateError,
  type ShareStateOperation,
  type ShareStateResult,
} from './operations.ts'
import {
  isStorable,
  type ShareSnapshot,
  type ShareStateRecord,
  type StoredShareState,
  withUpdateApplied,
} from './records.ts'
import { countCompleteRecords, advancingBatches } from './state-batches.ts'
import { effectiveCheckpoint, truncateState } from './truncation.ts'

/** The result is returned once the record, if any, is committed. */
export interface Decision {
  readonly record: ShareStateRecord | null
  readonly result: ShareStateResult
}

interface DecisionContext {
  readonly nowMs: number
  readonly updatesPerSnapshot: number
}

const { NONE, INVALID_REQUEST, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH } = errorCodes

const withoutRecord = (errorCode: number): Decision => ({
  record: null,
  result: shareStateError(errorCode),
})

export function decide(
  state: StoredShareState | undefined,
  operation: ShareStateOperation,
  context: DecisionContext,
): Decision {
  const { kind, stateEpoch, leaderEpoch } = operation
  if (state === undefined) {
    if (kind === 'initialize' || kind === 'reset') return createState(operation, 0, context)
    // A deposed coordinator may be unaware of state that its successor created. Write a tombstone
    // before reporting that there is none, because only the current coordinator can commit it.
    if (kind === 'read') {
      const { groupId, topicId, partition } = operation
      const key = { groupId, topicId, partition }
      return { ...withoutRecord(INVALID_REQUEST), record: { kind: 'snapshot', key, value: null } }
    }
    return withoutRecord(kind === 'write' ? INVALID_REQUEST : NONE)
  }
  const { key, value } = state
  const unchanged = { record: null, result: toResult(value, operation) }
  const rewound = operation.truncation ? truncateState(value, operation.truncation) : null
  switch (kind) {
    case 'initialize':
      return unchanged
    case 'summarize':
      return { record: null, result: toResult(rewound ?? value, operation) }
    case 'reset':
      if (stateEpoch < value.stateEpoch) return withoutRecord(FENCED_STATE_EPOCH)
      if (stateEpoch === value.stateEpoch) return unchanged
      return createState(operation, value.snapshotEpoch + 1, context)
    case 'delete':
      return { ...withoutRecord(NONE), record: { kind: 'snapshot', key, value: null } }
    case 'read':
      if (leaderEpoch < value.leaderEpoch) return withoutRecord(FENCED_LEADER_EPOCH)
      if (rewound !== null) {
        const after = { ...rewound, leaderEpoch }
        const record = buildSnapshotRecord(key, after, context.nowMs)
        return { record, result: toResult(after, operation) }
      }
      // Write even if the epoch is unchanged: only a commit proves that no other coordinator has
      // newer state.
      return applyUpdate(state, { ...operation, startOffset: -1, batches: [] }, context)
    case 'write':
      if (leaderEpoch < value.leaderEpoch) return withoutRecord(FENCED_LEADER_EPOCH)
      // A recreated group reuses state epochs, so the state epoch alone cannot fence a write meant
      // for the old group. A leader always reads before it writes, which stores its leader epoch. A
      // higher leader epoch in a write therefore means that the state was recreated since that
      // read.
      if (stateEpoch !== value.stateEpoch || leaderEpoch > value.leaderEpoch)
        return withoutRecord(FENCED_STATE_EPOCH)
      if (!operation.batches.every(isStorable)) return withoutRecord(INVALID_REQUEST)
      return applyUpdate(state, operation, context)
    default:
      return kind satisfies never
  }
}

export const buildSnapshotRecord = (
  key: SharePartitionKey,
  value: ShareSnapshot,
  nowMs: number,
): ShareStateRecord => ({
  kind: 'snapshot',
  key,
  value: { ...value, snapshotEpoch: (value.snapshotEpoch + 1) & int32Max, writeTimestamp: nowMs },
})

const int32Max = 0x7fff_ffff

/**
 * The most state batches in one snapshot: at 20 bytes each, they fit in the default
 * max.message.bytes. More are possible only with a much higher record lock limit. Updates are then
 * written instead of a snapshot, because a rejected write would leave the share partition stuck.
 */
const batchesPerSnapshotMax = 50_000

function createState(
  operation: ShareStateOperation,
  snapshotEpoch: number,
  { nowMs }: DecisionContext,
): Decision {
  const { groupId, topicId, partition, stateEpoch, startOffset } = operation
  const value = {
    snapshotEpoch: snapshotEpoch & int32Max,
    stateEpoch,
    leaderEpoch: -1,
    startOffset,
    deliveryCompleteCount: 0,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
    checkpoint: operation.checkpoint ?? null,
  }
  const key = { groupId, topicId, partition }
  return { record: { kind: 'snapshot', key, value }, result: toResult(value, operation) }
}

function applyUpdate(
  { key, value: before, updateCount }: StoredShareState,
  operation: ShareStateOperation,
  { nowMs, updatesPerSnapshot }: DecisionContext,
): Decision {
  const startOffset = Math.max(before.startOffset, operation.startOffset)
  const change = {
    snapshotEpoch: before.snapshotEpoch,
    leaderEpoch: operation.leaderEpoch,
    startOffset,
    deliveryCompleteCount: 0,
    stateBatches: advancingBatches(before.stateBatches, operation.batches, startOffset),
    checkpoint: nextCheckpoint(before, operation),
  }
  const uncounted = withUpdateApplied(before, change)
  const { stateBatches } = uncounted
  assert(
    stateBatches.every(
      ({ firstOffset }, index) =>
        firstOffset > (stateBatches[index - 1]?.lastOffset ?? startOffset - 1),
    ),
    'the state batches of a share partition must be sorted and not below its start offset',
  )
  const deliveryCompleteCount = Math.min(countCompleteRecords(stateBatches), int32Max)
  const after = { ...uncounted, deliveryCompleteCount }
  return {
    record:
      updateCount >= updatesPerSnapshot && stateBatches.length <= batchesPerSnapshotMax
        ? buildSnapshotRecord(key, after, nowMs)
        : { kind: 'update', key, value: { ...change, deliveryCompleteCount } },
    result: toResult(after, operation),
  }
}

/** Returns null to keep the stored checkpoint, which a delayed write must not replace. */
function nextCheckpoint(
  before: ShareSnapshot,
  { checkpoint }: ShareStateOperation,
): LogCheckpoint | null {
  if (!before.checkpoint) return checkpoint ?? effectiveCheckpoint(before)
  if (!checkpoint) return null
  const { endOffset, epochs } = before.checkpoint
  const addsEpochs = checkpoint.endOffset === endOffset && epochs.length === 0
  return checkpoint.endOffset > endOffset || addsEpochs ? checkpoint : null
}

function toResult(value: ShareSnapshot, { kind }: ShareStateOperation): ShareStateResult {
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = value
  const batches = kind === 'read' ? value.stateBatches : []
  const checkpoint = kind === 'read' || kind === 'summarize' ? effectiveCheckpoint(value) : null
  return {
    errorCode: NONE,
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    batches,
    checkpoint,
  }
}
