import { formatList } from '@trimaran/common/format'
import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount, formatNumber } from '@trimaran/common/tool'
import { describeMissed } from '@trimaran/mirror/copy/missed-offsets'
import { formatLag, isMostlyBlocked } from '@trimaran/mirror/copy/progress'
import { describeItem, pluralOf } from '@trimaran/mirror/inventory/items'
import { listNames, namesOf } from '@trimaran/mirror/rejection'
import {
  type MirrorStatus,
  mirrorStatus,
  recordedStatus,
  type TopicStatus,
} from '@trimaran/mirror/status'
import { findUnconfirmed } from '@trimaran/mirror/target-state'
import { printJson, printLine, red, table } from '@trimaran/terminal/output'
import type { OptionalSourceOptions } from '../../program/mirror-options.ts'
import { SourceError, withMirror } from './connect.ts'
import { formatAge, oldest } from './failover.ts'
import { printIssue } from './plan.ts'

function* findNotes({ name, state, partitions, ...topic }: TopicStatus) {
  const unfinished = (command: string): string =>
    `${name}: trimaran mirror ${command} has not finished. Run it again if it was interrupted.`
  const { unfinishedCommand: command, lastKnownState } = topic
  if (state === 'preparing') yield unfinished('run')
  else if (command?.endsWith('--cancel')) yield unfinished(command)
  else if (command)
    yield `${unfinished(command)} Until then, or until --cancel, both clusters may reject writes.`
  if (topic.isLocked)
    yield `${name}: trimaran mirror back has locked the group offsets. If that command has exited, going back needs --break-lock.`
  if (lastKnownState !== undefined)
    yield `${name}: its last known state was ${lastKnownState}, which may precede a lost promotion or return.`
  yield* describeMissed(partitions.map(each => ({ missedOffsets: 0, ...each, topic: name })))
  for (const { partition, blockingTransaction, deletedOffsets } of partitions) {
    if (blockingTransaction) yield `${name}-${partition}: ${blockingTransaction}`
    if (deletedOffsets)
      yield `${name}-${partition}: the source has deleted ${formatCount(deletedOffsets, 'offset')} that it gained after the promotion. They may have been transaction markers, replayed records or writes of an application.`
  }
}

function toRow({ name, state, partitions }: TopicStatus) {
  if (state !== 'mirroring') return [name, state, '-', '-', '-']
  const lag = partitions.reduce((sum, each) => sum + (each.lag ?? Number.NaN), 0)
  const stoppedCount = partitions.filter(each => each.stop).length
  const lagText = Number.isNaN(lag) ? 'unknown' : formatNumber(lag)
  const ageMs = oldest(partitions.map(each => each.groupOffsetsAgeMs ?? null))
  return [name, state, lagText, `${stoppedCount} of ${partitions.length}`, formatAge(ageMs)]
}

function findErrors({ name, partitions }: TopicStatus): string[] {
  const listPartitions = (list: typeof partitions): string =>
    listNames(list.map(each => `${name}-${each.partition}`))
  const errors = [...new Set(partitions.flatMap(at => (at.stop ?? at.divergence)?.message ?? []))]
  for (const [problem, affected] of Map.groupBy(partitions, each => each.problem))
    if (problem) errors.push(`${listPartitions(affected)}: ${problem}`)
  for (const { partition, laterWrites, copiedOffset } of partitions) {
    if (!laterWrites) continue
    errors.push(
      `${name}-${partition}: the source has grown by ${formatCount(laterWrites, 'offset')} since ` +
        'the promotion. Move any remaining producers to the target, and inspect the source ' +
        `from offset ${copiedOffset} on. Records that trimaran mirror back wrote there are ` +
        'already on the target, but any others are not.',
    )
  }
  return errors
}

const describeUncopied = (names: readonly string[]): string =>
  `These topics of the source are not mirrored: ${listNames(names)}. Unless you have already done so, copy those that you need with trimaran mirror salvage --topic NAME before you erase the source.`

/** A stopped topic is also in the inventory, with the same message. */
function describeDifferences({ topics, differences = [] }: MirrorStatus): string[] {
  const stopped = new Set(namesOf(topics.filter(each => each.partitions.some(at => at.stop))))
  return differences.filter(at => at.kind !== 'topic' || !stopped.has(at.name)).map(describeItem)
}

function* describeInventory({
  inventory,
  differences = [],
}: MirrorStatus): Generator<string, void, void> {
  if (inventory === undefined) return
  if (inventory.length === 0)
    return yield 'The target has no inventory, so any number of topics, users, ACLs and quotas may be missing. trimaran mirror run records one.'
  const rows = inventory.map(({ kind, count, differenceCount, ageMs }) => [
    pluralOf(kind),
    ...[count, differenceCount].map(each => (ageMs === null ? 'unknown' : formatNumber(each))),
    formatAge(ageMs),
  ])
  yield `${table(['INVENTORY', 'ON THE SOURCE', 'DIFFERENCES', 'AGE'], rows)}\n`
  // A failure that has lasted is among the differences.
  const reported = new Set(differences.flatMap(each => (each.name === '*' ? each.kind : [])))
  const failed = inventory.filter(each => each.problem !== null && !reported.has(each.kind))
  for (const [problem, all] of Map.groupBy(failed, each => each.problem))
    yield printable(
      `The last comparison of the ${formatList(all.map(each => pluralOf(each.kind)))} has failed. ${problem}`,
    )
}

const errorsOf = ({ topics, uncopiedTopics = [], problem, ...rest }: MirrorStatus): string[] => [
  ...findUnconfirmed(topics),
  ...topics.flatMap(findErrors),
  ...describeDifferences({ topics, ...rest }),
  ...(uncopiedTopics.length > 0 ? [describeUncopied(uncopiedTopics)] : []),
  ...(problem === undefined ? [] : [problem]),
]

/** Returns nothing unless a topic is being copied. */
function* describeRecorded({ topics }: MirrorStatus) {
  const rows = topics.flatMap(({ name, partitions }) =>
    partitions.map(each => [
      `${name}-${each.partition}`,
      each.lag === undefined ? 'unknown' : formatNumber(each.lag),
      formatAge(each.lagAgeMs ?? null),
      formatAge(each.groupOffsetsAgeMs ?? null),
    ]),
  )
  if (rows.length === 0) return
  yield `${table(['PARTITION', 'LAST KNOWN LAG', 'LAG AGE', 'GROUP OFFSETS AGE'], rows)}\n`
  yield 'The source was not checked. Each lag excludes what the source has accepted within its age, which grows while trimaran mirror run is stopped or cannot reach the source.'
}

function describeLag({ topics, remainingMs = null }: MirrorStatus, lag: number): string {
  const hint =
    ' It did not decrease in the last second. If it keeps growing, check that trimaran mirror run is running.'
  const partitions = topics.flatMap(each => each.partitions)
  const blockedLag = partitions
    .filter(each => each.blockedOffset !== undefined)
    .reduce((sum, each) => sum + (each.lag ?? 0), 0)
  const hasBacklog = lag > 0 && !isMostlyBlocked({ lag, blockedLag })
  return formatLag(lag, remainingMs) + (hasBacklog && remainingMs === null ? hint : '')
}

function printStatus(result: MirrorStatus, errors: readonly string[]): void {
  const { topics, isSourceChecked, lag, issues = [] } = result
  if (topics.length === 0)
    return printLine('The target has no mirrors. Start one with trimaran mirror run.')
  const lagTitle = isSourceChecked ? 'LAG' : 'LAST KNOWN LAG'
  const head = ['TOPIC', 'STATE', lagTitle, 'STOPPED', 'GROUP OFFSETS AGE']
  printLine(`${table(head, topics.map(toRow))}\n`)
  if (!isSourceChecked) for (const text of describeRecorded(result)) printLine(text)
  for (const text of describeInventory(result)) printLine(text)
  const failedOver = topics.filter(each => each.sourceLostAtMs !== undefined)
  if (!isSourceChecked && failedOver.length > 0)
    printLine(
      `${listNames(namesOf(failedOver))}: promoted with --source-lost. If the source returns, keep all applications away from it, and pass it with --source to compare the clusters.`,
    )
  // An error in the findings blocks only the promotion, so it must not look like a failure.
  for (const issue of issues)
    printIssue(issue.level === 'error' ? { ...issue, level: 'warning' } : issue)
  for (const topic of topics) for (const note of findNotes(topic)) printLine(printable(note))
  for (const error of errors) printLine(`${red('error:')} ${printable(error)}`)
  const isCopying = errors.length === describeDifferences(result).length
  if (isCopying && lag !== undefined && topics.some(each => each.state === 'mirroring'))
    printLine(describeLag(result, lag))
}

export async function status(
  options: OptionalSourceOptions & { readonly topic: readonly string[] },
): Promise<void> {
  const { source, topic: patterns } = options
  const readRecorded = () =>
    withMirror(options, context => recordedStatus(context, patterns), { skipsSource: true })
  const readLive = () =>
    withMirror(options, context => mirrorStatus(context, patterns), { failsFast: true })
  const report = (result: MirrorStatus): void => {
    const errors = errorsOf(result)
    if (errors.length > 0) process.exitCode = exitCodes.failed
    if (options.json === true) printJson(result)
    else printStatus(result, errors)
  }
  try {
    report(await (source === undefined ? readRecorded() : readLive()))
  } catch (error) {
    if (error instanceof SourceError) report(await readRecorded())
    throw error
  }
}
