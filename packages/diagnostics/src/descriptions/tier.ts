/**
 * Describes failures of tiered storage. A tier is a cluster's key prefix in the bucket. Two
 * clusters share one by accident if one was cloned or restored from the other.
 */
import { capitalizeFirst, displayName, formatDuration } from '../format.ts'
import type { Describers } from './description.ts'

const operationTexts = new Map([
  ['upload', 'uploads to tiered storage'],
  ['read', 'reads from tiered storage'],
  ['bootstrap', 'replica bootstraps from tiered storage'],
  ['confirm', 'checks of tiered storage before local deletions'],
  ['audit', 'audits of tiered storage'],
  ['integrity', 'integrity checks of tiered storage'],
  ['prune', 'deletions of old backups'],
  ['restore', 'restores from tiered storage'],
  ['delete', 'deletions from tiered storage'],
  ['ownership', 'ownership checks of tiered storage'],
  ['backup', 'backups to tiered storage'],
  ['retention', 'retention checks of tiered storage'],
])

const reasonTexts = new Map([
  ['unavailable', 'the object store is unavailable'],
  ['timeout', 'requests to the object store time out'],
  ['throttled', 'the object store is throttling requests'],
  ['denied', 'the object store denies access'],
  ['misconfigured', 'the object store is misconfigured'],
  ['missing', 'an object is missing'],
  ['corrupt', 'an object is corrupt'],
  ['notOwner', 'the cluster has not confirmed that it owns its prefix in the bucket'],
  ['copied', 'the cluster started from copied files, and the move is not confirmed'],
  ['controller', 'requests to the controller fail'],
  ['localLog', 'a local log has a storage error'],
  ['incompleteLog', "the leader's log cannot replace objects that the bucket has lost"],
])

/** Returns a plural noun phrase. */
export const tierOperationText = (operation: string): string =>
  operationTexts.get(operation) ?? `tiered storage operations (${displayName(operation)})`

export const tierReasonText = (reason: string): string =>
  reasonTexts.get(reason) ?? displayName(reason)

export const isTierConflict = (failure: { operation: string; reason: string }): boolean =>
  failure.operation === 'ownership' && failure.reason === 'notOwner'

export const tierDescribers: Describers<'tier.failing' | 'tier.recovered'> = {
  'tier.failing': ({ node, facts }) =>
    isTierConflict(facts)
      ? {
          sentence: `Node ${node} detected another cluster that uses the same prefix in the bucket`,
          severity: 'bad',
          rule: 'Neither cluster deletes objects while both claim the prefix.',
        }
      : {
          sentence: `${capitalizeFirst(tierOperationText(facts.operation))} failed on node ${node}`,
          detail: tierReasonText(facts.reason),
          severity: 'warn',
          next:
            facts.reason === 'copied'
              ? 'Deletions from the bucket are suspended until you confirm the move or fork the tier.'
              : 'They are retried automatically.',
        },
  'tier.recovered': ({ node, facts }) => ({
    sentence: `${capitalizeFirst(tierOperationText(facts.operation))} no longer fail on node ${node}`,
    detail: `after ${formatDuration(facts.failedMs)}`,
    severity: 'good',
  }),
}
