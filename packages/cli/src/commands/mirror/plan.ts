import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount } from '@trimaran/common/tool'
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

export async function plan(options: PlanCommandOptions): Promise<void> {
  const planned = await withMirror(options, async context => {
    const schemas = await connectSchemas(options, context)
    if (schemas === undefined && options.skipSchemas !== true)
      printNotice('Schemas are not copied without --source-registry.')
    return planMirror(context, { ...options, topics: options.topic, schemas })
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
  printLine('ACLs and quotas are not copied. Review them with trimaran mirror export-access.\n')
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
