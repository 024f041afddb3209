/** Every node keeps all security records in memory, so their numbers have limits. */
import type { Outcome } from '@trimaran/metadata'
import { type Decision, failure } from './cluster.ts'

/** The most ACLs, the most users, and the most entities with quotas. At some 300 bytes each that is 30 MB of a kind. */
export const securityItemsMax = 100_000

export const tooManyItems = (what: string): Outcome =>
  failure(
    'POLICY_VIOLATION',
    `The cluster would have more than ${securityItemsMax} ${what}. Remove some first.`,
  )

/** Refuses a request as a whole. */
export const refused = (outcome: Outcome): Decision<Outcome & { readonly results: never[] }> => ({
  records: [],
  response: { ...outcome, results: [] },
})
