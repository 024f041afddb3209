/**
 * The operations behind `trimaran tier confirm-move`. A cluster that starts from copied files
 * cannot know whether it has moved or is a clone, so it suspends deletions until the operator
 * says which.
 */
import type { TierContext } from '../context.ts'
import {
  deletionsSuspendedError,
  expireConflictMarker,
  readConflictMarker,
  type StoredMarker,
} from './conflict-markers.ts'
import type { Ownership } from './ownership.ts'
import { requireTier } from './takeover.ts'
import { activeTier, tierContentionError, updateAttemptsMax } from './tier-updates.ts'

type Verifier = Pick<Ownership, 'verify'>

async function readCopyMarker(
  context: TierContext,
  ownership: Verifier,
): Promise<StoredMarker | null> {
  // A copy writes its marker only after it has waited for a running original.
  await ownership.verify()
  const { id } = activeTier(context)
  const stored = await readConflictMarker(context.store, id)
  if (stored === null) return null
  const error = deletionsSuspendedError(context.store, id, stored.marker)
  if (error.reason !== 'copied') throw error
  return stored
}

/**
 * Returns true if only the confirmation of a move is missing for deletions. Throws if another
 * cluster has used the tier, because a takeover must then check what it would lose.
 */
export async function isMoveUnconfirmed(
  context: TierContext,
  ownership: Verifier,
): Promise<boolean> {
  return (await readCopyMarker(context, ownership)) !== null
}

/** Resumes deletions. An original that starts later suspends them again, like any other clone. */
export async function confirmMove(
  context: TierContext,
  ownership: Verifier,
  expectedId: string,
): Promise<void> {
  for (let attempt = 0; attempt < updateAttemptsMax; attempt++) {
    const stored = await readCopyMarker(context, ownership)
    requireTier(activeTier(context), expectedId)
    if (stored === null) return
    // An original that has just returned changes the marker, which the next attempt reports.
    if (await expireConflictMarker(context, expectedId, stored))
      return context.monitor.clear('ownership', null)
  }
  throw tierContentionError()
}
