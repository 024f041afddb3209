/** The terminal's side of `mirror promote --source-lost`. */
import { toPartitionName } from '@trimaran/client/partition-name'
import { formatDuration } from '@trimaran/common/duration'
import { printable } from '@trimaran/common/printable'
import { formatCount, formatNumber } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/mirror/context'
import { listNames } from '@trimaran/mirror/rejection'
import {
  type Failover,
  failOver,
  type FailoverOptions,
  rehearseFailover,
} from '@trimaran/mirror/standby/failover'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, table } from '@trimaran/terminal/output'
import type { SchemaOptions } from '../../program/mirror-options.ts'
import type { ClientCommandOptions } from '../../program/options.ts'
import { withMirror } from './connect.ts'
import { lazyTargetRegistry } from './registries.ts'
import { printRehearsal } from './rehearsal.ts'

interface Options
  extends
    SchemaOptions,
    Pick<FailoverOptions, 'allowSplitGroups' | 'allowStopped' | 'leaveBehind'>,
    ClientCommandOptions {
  readonly topic: readonly string[]
  readonly yes?: boolean
}

export const formatAge = (ageMs: number | null): string =>
  ageMs === null ? 'unknown' : formatDuration(ageMs)

export const oldest = (ages: readonly (number | null)[]): number | null =>
  ages.reduce((a, b) => (a === null || b === null ? null : Math.max(a, b)), 0)

function lossTable({ partitions }: Failover): string {
  const hasStops = partitions.some(each => each.stop !== null)
  const rows = partitions.map(each => [
    toPartitionName(each),
    each.copiedOffset,
    each.lag === null ? 'unknown' : formatNumber(each.lag),
    formatAge(each.lagAgeMs),
    formatAge(each.groupOffsetsAgeMs),
    ...(hasStops ? [each.stop ?? '-'] : []),
  ])
  const head = ['PARTITION', 'COPIED TO', 'LAST KNOWN LAG', 'LAG AGE', 'GROUP OFFSETS AGE']
  return table(hasStops ? [...head, 'STOPPED'] : head, rows)
}

/** The figures of a topic that the source has deleted would only hide those of the others. */
function livePartitions({ partitions }: Failover): Failover['partitions'] {
  const live = partitions.filter(each => each.stop !== 'deleted')
  return live.length > 0 ? live : partitions
}

function describeLag(failover: Failover): string {
  const partitions = livePartitions(failover)
  const known = partitions.filter(each => each.lag !== null)
  const lag = known.reduce((sum, each) => sum + each.lag!, 0)
  const unknownCount = partitions.length - known.length
  return [
    known.length > 0 &&
      `The target lacks ${formatCount(lag, 'offset')} that the source is known to have had, and whatever the source accepted within the age of that figure (up to ${formatAge(oldest(known.map(each => each.lagAgeMs)))}).`,
    unknownCount > 0 &&
      `The lag of ${formatCount(unknownCount, 'partition')} is unknown, so any number of records may be missing there.`,
  ]
    .filter(Boolean)
    .join(' ')
}

function* describeRisks(failover: Failover) {
  const { groups, clampedOffsets, leftBehind, inventoryAgeMs } = failover
  const partitions = livePartitions(failover)
  const deleted = new Set(
    failover.partitions.flatMap(at => (at.stop === 'deleted' ? at.topic : [])),
  )
  if (deleted.size > 0)
    yield `The source had deleted ${listNames([...deleted])}. The copies are promoted too, so delete those that you do not need.`
  const others = leftBehind.length > 0 ? 'Further topics' : 'Topics'
  yield inventoryAgeMs === null
    ? 'The target has no inventory of the source, so any number of topics, users, ACLs and quotas may be missing.'
    : `${others}, users, ACLs and quotas that changed on the source in the last ${formatAge(inventoryAgeMs)} may differ. Passwords are never compared.`
  yield 'A transaction can be incomplete across partitions: its records can be present in one and missing in another. A group can also be past input records whose results were not copied.'
  if (partitions.some(each => each.groupOffsetsAgeMs === null))
    yield 'Where the age of the group offsets is unknown, they may never have been copied.'
  yield `The target has the offsets of ${formatCount(groups.length, 'group')}. Consumers read again what they consumed after those were copied. A group without offsets starts where its auto.offset.reset says, and skips the copied records if that is latest.`
  for (const [isNew, affected] of Map.groupBy(clampedOffsets, at => at.previousOffset === null)) {
    const names = listNames(affected.map(at => `"${at.groupId}" in ${toPartitionName(at)}`))
    yield isNew
      ? `These groups have offsets only for other partitions of the topic, and start at the first record: ${names}.`
      : `These group offsets are outside the copied records, and are clamped to them: ${names}.`
  }
  const schemasAgeMs = oldest(partitions.flatMap(each => each.schemasAgeMs ?? []))
  if (partitions.some(each => each.schemasAgeMs !== null))
    yield `Schemas that were registered in the last ${formatAge(schemasAgeMs)} may be missing. Their IDs can be assigned to other schemas, so copied records that use them may be decoded incorrectly.`
  yield 'New records reuse the missing offsets, so check applications that store offsets elsewhere.'
  yield 'This command cannot fence the source. If it returns, keep all applications away from it. trimaran mirror back will not be possible.'
}

/** Returns a function that prints the result, after the progress line has been cleared. */
export async function promoteWithoutSource(options: Options, context: MirrorContext) {
  let isDescribed = false
  const result = await failOver(context, {
    ...options,
    topics: options.topic,
    targetRegistry: lazyTargetRegistry(options),
    confirm(failover) {
      // The question is on stderr too, and stdout may be reserved for JSON.
      const print = options.json === true ? printNotice : printLine
      print(`${lossTable(failover)}\n`)
      for (const each of [describeLag(failover), ...describeRisks(failover)]) print(printable(each))
      isDescribed = true
      const question = 'Promote without the source?'
      return confirm(question, options)
    },
  })
  return (): void => {
    if (options.json === true) return printJson(result)
    if (!isDescribed && result.partitions.length > 0)
      printLine(`${lossTable(result)}\n\n${describeLag(result)}`)
    printLine(
      `Promoted ${formatCount(result.topics.length, 'topic')}. Start the applications on ${options.bootstrapServer}.`,
    )
  }
}

export async function rehearseWithoutSource(options: Options): Promise<void> {
  const own = { ...options, topics: options.topic, targetRegistry: lazyTargetRegistry(options) }
  const result = await withMirror(options, context => rehearseFailover(context, own), {
    skipsSource: true,
  })
  const effects = [`\n${lossTable(result)}\n`, describeLag(result), ...describeRisks(result)]
  printRehearsal(result, effects, options)
}
