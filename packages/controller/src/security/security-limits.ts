/** Limits on security records, which every node keeps in memory. */
import type { CallOutcome } from '@trimaran/metadata'
import { type Decision, failure } from '../cluster.ts'

/**
 * Applies separately to ACLs, users and quota entities. At about 300 bytes each, that is 30 MB per
 * kind.
 */
export const securityItemsMax = 100_000

export const tooManyItems = (itemName: string): CallOutcome =>
  failure(
    'POLICY_VIOLATION',
    `The cluster would have more than ${securityItemsMax} ${itemName}. Remove some first.`,
  )

/** Rejects the entire request. */
export const rejectRequest = (
  outcome: CallOutcome,
): Decision<CallOutcome & { readonly results: never[] }> => ({
  records: [],
  response: { ...outcome, results: [] },
})
