/**
 * The operations behind `trimaran tier confirm-move`. A cluster that starts from copied files
 * cannot know whether it has moved or is a clone, so it suspends deletions until the operator
 * says which.
 */
import type { TierContext } from '../context.ts'
import { deleteObject } from '../deletion/rule.ts'
import { deletionsSuspendedError, readConflictMarker } from './conflict-markers.ts'
import { conflictKey } from './owner-object.ts'
import type { Ownership } from './ownership.ts'
import { requireTier } from './takeover.ts'
import { activeTier } from './tier-updates.ts'

type Verifier = Pick<Ownership, 'verify'>

/**
 * Returns true if only the confirmation of a move is missing for deletions. Throws if another
 * cluster has used the tier, because a takeover must then check what it would lose.
 */
export async function isMoveUnconfirmed(
  context: TierContext,
  ownership: Verifier,
): Promise<boolean> {
  // A copy writes its marker only after it has waited for a running original.
  await ownership.verify()
  const { id } = activeTier(context)
  const marker = await readConflictMarker(context.store, id)
  if (marker === null) return false
  const error = deletionsSuspendedError(context.store, id, marker)
  if (error.reason !== 'copied') throw error
  return true
}

/** Resumes deletions. An original that starts later suspends them again, like any other clone. */
export async function confirmMove(
  context: TierContext,
  ownership: Verifier,
  expectedId: string,
): Promise<void> {
  const isUnconfirmed = await isMoveUnconfirmed(context, ownership)
  requireTier(activeTier(context), expectedId)
  if (!isUnconfirmed) return
  await deleteObject(context, conflictKey(expectedId), { kind: 'control' })
  context.monitor.clear('ownership', null)
}
