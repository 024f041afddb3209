import { toPartitionName } from '@trimaran/client/partition-name'
import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount, formatNumber } from '@trimaran/common/tool'
import { type Salvage, salvage } from '@trimaran/mirror/salvage'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, red, table } from '@trimaran/terminal/output'
import type { MirrorCommandOptions, SchemaOptions } from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'
import { connectSchemas } from './registries.ts'

interface Options extends MirrorCommandOptions, SchemaOptions {
  readonly topic: readonly string[]
  readonly dryRun?: boolean
  readonly yes?: boolean
}

function describePlan({ partitions }: Salvage): string {
  const rows = partitions.map(each => [
    toPartitionName(each),
    each.fromOffset,
    formatNumber(each.recordCount),
    formatNumber(each.skippedCount),
  ])
  return [
    table(['PARTITION', 'FROM SOURCE OFFSET', 'TO COPY', 'REWRITTEN SINCE'], rows),
    'The records get new offsets, so consumers receive them after newer ones. A record that its producer has sent again since the failover becomes a duplicate.',
  ].join('\n\n')
}

function describeResult({ partitions, schemaCount }: Salvage, mode: 'planned' | 'done'): string {
  const sum = (field: 'recordCount' | 'skippedCount'): number =>
    partitions.reduce((total, each) => total + each[field], 0)
  const [copy, skip] = mode === 'planned' ? ['Would copy', 'skip'] : ['Copied', 'skipped']
  const skipped =
    sum('skippedCount') > 0
      ? `, and ${skip} ${formatCount(sum('skippedCount'), 'record')} whose keys have newer values`
      : ''
  const schemas = schemaCount > 0 ? `${formatCount(schemaCount, 'schema version')} and ` : ''
  return `${copy} ${schemas}${formatCount(sum('recordCount'), 'record')}${skipped}.`
}

export async function salvageRecords(options: Options): Promise<void> {
  const result = await withMirror(options, async context =>
    salvage(context, {
      ...options,
      topics: options.topic,
      schemas: await connectSchemas(options, context, { isAddOnly: true }),
      confirm(plan) {
        context.onEvent({ kind: 'info', message: describeResult(plan, 'planned') })
        if (plan.partitions.length > 0) printNotice(describePlan(plan))
        return confirm('Append them to the target?', options)
      },
    }),
  )
  if (result.problems.length > 0) process.exitCode = exitCodes.failed
  if (options.json === true) return printJson(result)
  if (options.dryRun === true && result.partitions.length > 0) printLine(describePlan(result))
  for (const each of result.problems) printLine(`${red('error:')} ${printable(each)}`)
  printLine(
    options.dryRun === true
      ? `${describeResult(result, 'planned')} Nothing was changed.`
      : describeResult(result, 'done'),
  )
}
