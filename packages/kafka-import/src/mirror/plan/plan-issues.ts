import { CliError } from '@trimaran/common/tool'
import type { ImportIssue } from '../../issues.ts'

export interface PlanIssue extends ImportIssue {
  readonly kind:
    | 'selection'
    | 'renaming'
    | 'internalTopic'
    | 'sameCluster'
    | 'severalSources'
    | 'unverifiedSource'
    | 'messageFormat'
    | 'recreatedTopic'
    | 'writesOnBothSides'
    | 'nonEmptyTarget'
    | 'target'
    | 'config'
    | 'permission'
    | 'unchecked'
    | 'shareGroup'
    | 'schemas'
}

const issueOfLevel =
  (level: PlanIssue['level']) =>
  (kind: PlanIssue['kind'], message: string): PlanIssue => ({ level, kind, message })

export const planError = issueOfLevel('error')
export const planWarning = issueOfLevel('warning')

/**
 * The copy can start despite the other errors: share groups need to be drained only for the
 * promotion, and the copier stops just the partitions of a recreated topic.
 */
export const blocksCopy = ({ level, kind }: PlanIssue): boolean =>
  level === 'error' && kind !== 'shareGroup' && kind !== 'recreatedTopic'

export class PlanRejectedError extends CliError {
  readonly issues: readonly PlanIssue[]

  constructor(issues: readonly PlanIssue[]) {
    super(issues.map(({ message }) => message).join('\n'))
    this.issues = issues
  }
}

export function rejectIfBlocked(issues: readonly PlanIssue[]): void {
  if (issues.some(blocksCopy)) throw new PlanRejectedError(issues.filter(blocksCopy))
}

const listedNamesMax = 10

export function listNames(names: readonly string[]): string {
  const omitted = names.length - listedNamesMax
  return names.slice(0, listedNamesMax).join(', ') + (omitted > 0 ? ` and ${omitted} more` : '')
}
