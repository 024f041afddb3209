import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount, formatNumber } from '@trimaran/common/tool'
import {
  describeOmissions,
  type MirrorPlan,
  planMirror,
} from '@trimaran/kafka-import/mirror/plan/plan'
import { printJson, printLine, red, table, yellow } from '@trimaran/terminal/output'
import type {
  MirrorCommandOptions,
  SchemaOptions,
  SelectionOptions,
} from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'
import { connectSchemas } from './schemas/registries.ts'

export type PlanCommandOptions = MirrorCommandOptions & SelectionOptions & SchemaOptions

export async function plan(options: PlanCommandOptions): Promise<void> {
  const planned = await withMirror(options, async context => {
    const schemas = await connectSchemas(options, context)
    return planMirror(context, { ...options, topics: options.topic, schemas })
  })
  const { schemas, issues } = planned
  const errorCount = issues.filter(({ level }) => level === 'error').length
  if (errorCount > 0) process.exitCode = exitCodes.failed
  if (options.json === true) return printJson(planned)
  printLine(
    printable(`From cluster ${planned.sourceClusterId} to cluster ${planned.targetClusterId}`),
  )
  if (planned.topics.length > 0) printTopics(planned)
  printLine()
  for (const text of describeOmissions(planned)) printLine(printable(text))
  if (schemas !== null)
    printLine(
      `Schemas: ${formatNumber(schemas.missingVersionCount)} of ${formatCount(schemas.versionCount, 'version')} and ${formatCount(schemas.changedSettingCount, 'compatibility setting')} to copy.`,
    )
  else if (options.skipSchemas !== true)
    printLine('Schemas are not copied without --source-registry.')
  printLine('ACLs and quotas are not copied. Review them with trimaran mirror export-access.\n')
  for (const { level, message } of issues)
    printLine(`${(level === 'error' ? red : yellow)(`${level}:`)} ${printable(message)}`)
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
