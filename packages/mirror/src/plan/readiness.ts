/** Finds what would otherwise be discovered during the downtime. It changes nothing. */
import { type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import type { MirrorContext } from '../context.ts'
import { failureMessage } from '../requests.ts'
import { checkGroups } from './groups.ts'

export interface ReadinessOptions {
  /** The names of the topics that are to be promoted. */
  readonly topics: readonly string[]
  /** The user's `--topic` patterns. Only matching topics are reported as not being mirrored. */
  readonly patterns?: readonly string[] | undefined
}

/**
 * Returns nothing without topics. A check that fails, or lacks a permission or an API, returns a
 * warning. No issue blocks the copy, and an `error` means that `promote` would be rejected now.
 */
export async function checkReadiness(
  { source }: MirrorContext,
  { topics }: ReadinessOptions,
): Promise<PlanIssue[]> {
  if (topics.length === 0) return []
  return checkGroups(source, new Set(topics)).catch((error: unknown) => [
    planWarning(`Cannot check the source's groups: ${failureMessage(error)}`),
  ])
}
