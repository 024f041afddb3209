import { ClusterError } from '@trimaran/common'
import { isMissingOrCorrupt, ObjectStoreError } from '@trimaran/common/object-store'
import { TierError } from './monitor.ts'

/** True for failures that a retry may overcome. Any other error is a bug, and must propagate. */
export const isOperationalError = (error: unknown): boolean =>
  error instanceof ObjectStoreError || error instanceof TierError || error instanceof ClusterError

/** True for failures of the object store that end without action by an operator. */
export const isTransientError = (error: unknown): boolean =>
  error instanceof ObjectStoreError &&
  ['unavailable', 'timeout', 'throttled'].includes(error.reason)

/** A `catch` handler that treats a missing or corrupt object as absent. */
export function nullIfLost(error: unknown): null {
  if (isMissingOrCorrupt(error)) return null
  throw error
}
