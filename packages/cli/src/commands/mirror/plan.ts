import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount, formatNumber } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/kafka-import/mirror/context'
import { type MirrorPlan, planMirror } from '@trimaran/kafka-import/mirror/plan/plan'
import { blocksCopy, listNames } from '@trimaran/kafka-import/mirror/plan/plan-issues'
import { prepareTarget } from '@trimaran/kafka-import/mirror/plan/prepare'
import { recordSchemaCopy } from '@trimaran/kafka-import/mirror/plan/schema-record'
import { printJson, printLine, red, table, yellow } from '@trimaran/terminal/output'
import type {
  MirrorCommandOptions,
  SchemaOptions,
  SelectionOptions,
} from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'
import { checkSchemas } from './schemas/registries.ts'

type Options = MirrorCommandOptions & SelectionOptions & SchemaOptions

async function planWithSchemas(context: MirrorContext, options: Options) {
  const topicPlan = await planMirror(context, { ...options, topics: options.topic })
  const schemaPlan = await checkSchemas(options, context)
  const schemas = schemaPlan && {
    versionCount: schemaPlan.inventory.versions.size,
    missingVersionCount: schemaPlan.imports.length,
    changedSettingCount: schemaPlan.configs.length,
  }
  return { ...topicPlan, schemas, issues: [...topicPlan.issues, ...(schemaPlan?.issues ?? [])] }
}

export async function planAndPrepare(
  context: MirrorContext,
  options: Options,
): Promise<MirrorPlan> {
  const planned = await planWithSchemas(context, options)
  // The schema copier prints its own warnings.
  for (const { message } of planned.issues.filter(
    each => !blocksCopy(each) && each.kind !== 'schemas',
  ))
    context.onEvent({ kind: 'warning', message })
  for (const message of describeOmissions(planned)) context.onEvent({ kind: 'info', message })
  await prepareTarget(context, planned)
  if (planned.schemas !== null) await recordSchemaCopy(context)
  return planned
}

export async function plan(options: Options): Promise<void> {
  const planned = await withMirror(options, context => planWithSchemas(context, options))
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

function describeOmissions({ topics, skippedTopics }: MirrorPlan): string[] {
  const dropped = topics.flatMap(({ name, droppedKeys }) => droppedKeys.map(key => ({ name, key })))
  const lines = Array.from(
    Map.groupBy(dropped, each => each.key),
    ([key, uses]) => `Config ${key} is not copied: ${listNames(uses.map(each => each.name))}.`,
  )
  return skippedTopics.length === 0
    ? lines
    : [`Topics not selected: ${listNames(skippedTopics)}.`, ...lines]
}
