/**
 * The deletion rule of tiered storage. Every deletion of an object, or of a tiered topic's local
 * records, is decided here. `deletion-rule.test.ts` fails if other code deletes either.
 */
import type { Clock, Offset } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'

/** Covers the local I/O or the rate-limited requests between a confirmation and its deletion. */
export const confirmationAgeMaxMs = 60_000

/** `endOffset` is exclusive. */
export interface OffsetRange {
  readonly baseOffset: Offset
  readonly endOffset: Offset
}

/** The object store's own evidence of an intact copy. Metadata never yields one. */
export interface Confirmation {
  /** The monotonic time at which the check ended. */
  readonly atMs: number
}

export type Deletion =
  /** A marker, a probe or a restore job, none of which holds user data. */
  | { readonly kind: 'control' }
  /** The user gave up the data, by retention, DeleteRecords, disabling or deleting the topic. */
  | { readonly kind: 'requested' }
  /** An upload that this cluster never committed, so that no replica has relied on it. */
  | { readonly kind: 'uncommitted' }
  /** A manifest, page or backup that a newer one replaces. */
  | { readonly kind: 'replaced'; readonly copy: Confirmation | null }
  | {
      readonly kind: 'records'
      readonly range: OffsetRange
      /** The committed log start offset. The user gave up the records below it. */
      readonly startOffset: Offset
      readonly copy: (Confirmation & OffsetRange) | null
    }

export const isRecent = (copy: Confirmation | null, nowMs: number): boolean =>
  copy !== null && nowMs - copy.atMs <= confirmationAgeMaxMs

/** Allows a deletion only if the user asked for it, or another copy was recently confirmed. */
export function mayDelete(deletion: Deletion, nowMs: number): boolean {
  switch (deletion.kind) {
    case 'control':
    case 'requested':
    case 'uncommitted':
      return true
    case 'replaced':
      return isRecent(deletion.copy, nowMs)
    case 'records': {
      const { range, startOffset, copy } = deletion
      const liveFrom = Math.max(range.baseOffset, startOffset)
      if (liveFrom >= range.endOffset) return true
      if (copy === null || !isRecent(copy, nowMs)) return false
      return copy.baseOffset <= liveFrom && range.endOffset <= copy.endOffset
    }
  }
}

/** Deletes an object if the rule allows it. Resolves with false if the object is kept. */
export async function deleteObject(
  { store, clock }: { readonly store: Pick<ObjectStore, 'delete'>; readonly clock: Clock },
  key: string,
  deletion: Deletion,
): Promise<boolean> {
  if (!mayDelete(deletion, clock.monotonicMs())) return false
  await store.delete(key)
  return true
}
