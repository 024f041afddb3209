import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount } from '@trimaran/common/tool'
import { parseItemPatterns } from '@trimaran/mirror/inventory/items'
import { parsePrincipalMap } from '@trimaran/mirror/plan/access-script'
import { type MirrorPlan, planMirror } from '@trimaran/mirror/plan/plan'
import {
  dim,
  printJson,
  printLine,
  printNotice,
  red,
  table,
  yellow,
} from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'
import type {
  MirrorCommandOptions,
  SchemaOptions,
  SelectionOptions,
} from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'
import { connectSchemas } from './registries.ts'

export type PlanCommandOptions = MirrorCommandOptions & SelectionOptions & SchemaOptions

const colors = { error: red, warning: yellow, info: dim }

export const printIssue = ({ level, message }: MirrorPlan['issues'][number]): void =>
  printLine(`${colors[level](`${level}:`)} ${printable(message)}`)

export function selectionOf({ topic, exclude, principalMap: file }: SelectionOptions) {
  return {
    topics: topic,
    exclude: parseItemPatterns('--exclude', exclude, ['user', 'acl', 'quota']),
    principalMap:
      file === undefined ? undefined : Object.fromEntries(parsePrincipalMap(readText(file), file)),
  }
}

export async function plan(options: PlanCommandOptions): Promise<void> {
  const planned = await withMirror(options, async context => {
    const schemas = await connectSchemas(options, context)
    if (schemas === undefined && options.skipSchemas !== true)
      printNotice('Schemas are not copied without --source-registry.')
    return planMirror(context, { ...options, ...selectionOf(options), schemas })
  })
  const { issues } = planned
  const errorCount = issues.filter(({ level }) => level === 'error').length
  if (errorCount > 0) process.exitCode = exitCodes.failed
  if (options.json === true) return printJson(planned)
  printLine(
    printable(`From cluster ${planned.sourceClusterId} to cluster ${planned.targetClusterId}`),
  )
  if (planned.topics.length > 0) printTopics(planned)
  printLine()
  printLine(
    'Passwords cannot be copied. To copy ACLs and quotas, pass --sync-access to trimaran mirror run, or review them with trimaran mirror export-access. trimaran mirror status names the differences.\n',
  )
  for (const issue of issues) printIssue(issue)
  printLine(
    errorCount > 0
      ? `The plan has ${formatCount(errorCount, 'error')}. Nothing was changed.`
      : 'Nothing was changed. To start the copy, run trimaran mirror run with the same options.',
  )
}

function printTopics({ topics }: MirrorPlan): void {
  const rows = topics.map(each => [
    each.name,
    each.action,
    each.partitionCount,
    each.replicationFactor,
    each.minInSyncReplicas,
  ])
  printLine(`\n${table(['TOPIC', 'ACTION', 'PARTITIONS', 'REPLICAS', 'MIN ISR'], rows)}`)
}
