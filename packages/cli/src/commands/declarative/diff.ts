import { aclJson, aclText } from '@trimaran/admin/acl-text'
import { inactiveSubnetProblem } from '@trimaran/admin/declarative/apply-access'
import {
  describeChange,
  planCluster,
  withoutDeletions,
  type Change,
  type Plan,
} from '@trimaran/admin/declarative/plan'
import type { ParsedFile } from '@trimaran/admin/declarative/yaml-file'
import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount } from '@trimaran/common/tool'
import { printJson, printLine } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../../program/options.ts'
import { readClusterFile } from './cluster-file.ts'

export const changeJson = (change: Change): object => ({
  ...change,
  ...('acl' in change && { acl: aclJson(change.acl), isFirstOnCluster: undefined }),
  ...(change.kind === 'createTopic' && { configs: Object.fromEntries(change.configs) }),
  description: describeChange(change),
})

/** Describes the differences that `apply` cannot remove. */
export const describeConflicts = ({ conflicts, inactiveAcls }: Plan, file: ParsedFile): string[] =>
  [
    ...conflicts.map(
      ({ topic, key, message }) =>
        `${file.locate(['topics', topic, key])}: topic ${topic}: ${message}`,
    ),
    ...inactiveAcls.map(acl => `${aclText(acl)}: ${inactiveSubnetProblem}`),
  ].map(line => printable(line))

export async function diff(fileName: string, options: ClientCommandOptions): Promise<void> {
  const file = readClusterFile(fileName)
  const plan = await withClient(options, client => planCluster(client, file.desired))
  const conflicts = describeConflicts(plan, file)
  const count = plan.changes.length + conflicts.length
  if (count > 0) process.exitCode = exitCodes.partialFailure
  if (options.json === true)
    return printJson({ hasDrift: count > 0, changes: plan.changes.map(changeJson), conflicts })
  if (count === 0) return printLine('The cluster matches the file.')
  printLine([...plan.changes.map(describeChange), ...conflicts].join('\n'))
  const needsPrune = withoutDeletions(plan.changes).kept > 0
  printLine(
    `\n${formatCount(count, 'difference')}.${needsPrune ? ' Deletions need apply --prune.' : ''}`,
  )
}
