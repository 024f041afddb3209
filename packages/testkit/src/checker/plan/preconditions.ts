/**
 * What faults require of an application. One that has done all its work without some kind of
 * request cannot be affected by that fault. If the request may only have been missed, the fault is
 * untested.
 */
import type { Facts, Fault, Precondition } from './fault.ts'

const needs =
  (holds: (facts: Facts) => boolean, lack: string): Precondition =>
  facts =>
    holds(facts) ? null : { reason: `the application ${lack}` }

const fetches = ({ inputs }: Facts): boolean => inputs.length > 0
const hasCommitted = (facts: Facts): boolean =>
  facts.groups.some(({ commits }) => commits) || (facts.usesTransactions && fetches(facts))

export const connects: Precondition = needs(facts => facts.hasConnected, 'sends no requests')
export const transacts: Precondition = needs(
  facts => facts.usesTransactions,
  'uses no transactions',
)
export const writes: Precondition = needs(facts => facts.outputs.length > 0, 'writes no records')

export const reads: Precondition = facts =>
  needs(fetches, facts.usesShareGroups ? 'uses a share group' : 'fetches no input records')(facts)

export const hasInput: Precondition = ({ spec }) =>
  spec?.inputs.length === 0 ? { reason: 'the spec has no input' } : null

export const works: Precondition = facts => writes(facts) && reads(facts)

export const joins: Precondition = facts =>
  reads(facts) ??
  needs(({ groups }) => groups.some(({ protocol }) => protocol !== null), 'joins no group')(facts)

export const joinsClassicGroup: Precondition = facts =>
  joins(facts) ??
  needs(
    ({ groups }) => groups.some(({ protocol }) => protocol === 'classic'),
    'does not use the classic group protocol',
  )(facts)

/** Holds unless the application may commit later than the run without faults has waited. */
export const commitIsKnown: Precondition = facts => {
  if (hasCommitted(facts) || !facts.mayCommit || facts.deniesCommits) return null
  return facts.asserts === null
    ? {
        reason: 'the test ended before the application committed',
        fix: 'End it with cluster.assert',
      }
    : {
        reason: `the application committed no offsets in ${facts.evidenceTimeoutMs} ms`,
        fix: 'If it commits later than that, raise evidenceTimeoutMs. If it never commits, set commits: false',
      }
}

export const commits: Precondition = facts =>
  reads(facts) ?? commitIsKnown(facts) ?? needs(hasCommitted, 'commits no offsets')(facts)

export const needsCommit = ({ requires, prefers, triggers }: Fault): boolean =>
  [...(requires ?? []), prefers].some(each => each === commits || each === commitIsKnown) ||
  triggers?.includes('offsets') === true
