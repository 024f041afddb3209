/** The records of `__share_group_state`, and the state built by replaying them. */
import type { LeaderEpoch, Offset } from '@trimaran/common'
import { ProtocolError, shareSnapshotRecord, shareUpdateRecord } from '@trimaran/protocol'
import type { RecordCodec, StoredState } from '../shard/stored-state.ts'
import {
  isArchivingState,
  type LogCheckpoint,
  type SharePartitionKey,
  sharePartitionName,
  type StateBatch,
} from './operations.ts'
import { normalizeBatches, overlayBatches } from './state-batches.ts'

export interface ShareUpdate {
  readonly snapshotEpoch: number
  /** In an update, −1 in this field or in `startOffset` means unchanged. */
  readonly leaderEpoch: LeaderEpoch
  readonly startOffset: Offset
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
  /** Null in an update if it is unchanged. */
  readonly checkpoint: LogCheckpoint | null
}

export interface ShareSnapshot extends ShareUpdate {
  readonly stateEpoch: number
  readonly createTimestamp: number
  readonly writeTimestamp: number
}

/** A snapshot replaces the state of its share partition, and a null value deletes it. */
export type ShareStateRecord = { readonly key: SharePartitionKey } & (
  | { readonly kind: 'snapshot'; readonly value: ShareSnapshot | null }
  | { readonly kind: 'update'; readonly value: ShareUpdate | null }
)

export const shareStateCodec: RecordCodec<ShareStateRecord> = {
  encode: ({ kind, key, value }) =>
    kind === 'snapshot'
      ? {
          key: shareSnapshotRecord.encodeKey(key),
          value: value && shareSnapshotRecord.encodeValue(value),
        }
      : {
          key: shareUpdateRecord.encodeKey(key),
          value: value && shareUpdateRecord.encodeValue(value),
        },
  decode: (key, value) => {
    if (key[0] !== 0) return null
    switch (key[1]) {
      case shareSnapshotRecord.type:
        return {
          kind: 'snapshot',
          key: shareSnapshotRecord.decodeKey(key),
          value: value && validateBatches(shareSnapshotRecord.decodeValue(value)),
        }
      case shareUpdateRecord.type:
        return {
          kind: 'update',
          key: shareUpdateRecord.decodeKey(key),
          value: value && validateBatches(shareUpdateRecord.decodeValue(value)),
        }
      default:
        return null
    }
  },
}

function validateBatches<V extends ShareUpdate>(value: V): V {
  if (!value.stateBatches.every(isStorable))
    throw new ProtocolError('a share partition has a state batch with invalid offsets or counts')
  return { ...value, stateBatches: normalizeBatches(value.stateBatches) }
}

const deliveryCountMax = 0x7fff

export const isStorable = ({ firstOffset, lastOffset, deliveryCount }: StateBatch): boolean =>
  firstOffset >= 0 &&
  firstOffset <= lastOffset &&
  lastOffset < Number.MAX_SAFE_INTEGER &&
  deliveryCount >= 0 &&
  deliveryCount <= deliveryCountMax

export interface StoredShareState {
  readonly key: SharePartitionKey
  /** The last snapshot with all later updates applied. */
  readonly value: ShareSnapshot
  readonly updateCount: number
}

export function withUpdateApplied(state: ShareSnapshot, update: ShareUpdate): ShareSnapshot {
  const startOffset = update.startOffset < 0 ? state.startOffset : update.startOffset
  return {
    ...state,
    leaderEpoch: update.leaderEpoch < 0 ? state.leaderEpoch : update.leaderEpoch,
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    checkpoint: update.checkpoint ?? state.checkpoint,
    stateBatches: overlayBatches(state.stateBatches, update.stateBatches, startOffset),
  }
}

export class StoredShareStates implements StoredState<ShareStateRecord> {
  /** Keyed by `sharePartitionName`. */
  readonly byName = new Map<string, StoredShareState>()
  /** The share partitions with records that wait for the dead-letter queue, by the same key. */
  readonly archiving = new Map<string, SharePartitionKey>()

  replay({ kind, key, value }: ShareStateRecord): void {
    const name = sharePartitionName(key)
    if (value === null) this.byName.delete(name)
    else if (kind === 'snapshot') this.byName.set(name, { key, value, updateCount: 0 })
    else {
      // Pruning may have removed this update's snapshot. In that case a newer snapshot or a
      // tombstone follows.
      const state = this.byName.get(name)
      if (state === undefined) return
      const updateCount = state.updateCount + 1
      this.byName.set(name, {
        key: state.key,
        value: withUpdateApplied(state.value, value),
        updateCount,
      })
    }
    const batches = this.byName.get(name)?.value.stateBatches
    if (batches?.some(each => isArchivingState(each.deliveryState))) this.archiving.set(name, key)
    else this.archiving.delete(name)
  }
}
