/**
 * Formats the plan of `strays restore`: which quarantined records are restored, skipped or lost.
 * Quarantined records are those that a node moved to a `*-stray` directory instead of deleting
 * them.
 */
import { formatCount } from '@trimaran/common/tool'
import { table } from '@trimaran/terminal/output'
import { type RestorePlan, totalCounts } from './plan.ts'

const listStrayPaths = ({ comparisons }: RestorePlan): string[] =>
  comparisons.flatMap(({ log }) => log.directories.map(({ path }) => path))

const countCorruptRanges = ({ comparisons }: RestorePlan): number =>
  comparisons.reduce((sum, { log }) => sum + log.summary.corruptRangeCount, 0)

/** Returns the plan for `--json`. Its field names are part of the public interface. */
export function planJson(plan: RestorePlan) {
  const { missing, ...otherCounts } = totalCounts([plan])
  return {
    topic: plan.target.name,
    partition: plan.partition,
    folders: listStrayPaths(plan),
    lacking: missing,
    ...otherCounts,
    damagedPlaces: countCorruptRanges(plan),
  }
}

export function planLines(plans: readonly RestorePlan[]): string[] {
  const rows = plans.map(plan => {
    const { missing, present } = totalCounts([plan])
    return [plan.target.name, plan.partition, listStrayPaths(plan).length, missing, present]
  })
  const { missing, aborted, open, deleted, superseded, pastRetention, uncompared } =
    totalCounts(plans)
  const corruptRanges = plans.reduce((sum, plan) => sum + countCorruptRanges(plan), 0)
  const records = (amount: number): string => formatCount(amount, 'record')
  const notes: readonly (readonly [amount: number, text: string])[] = [
    [
      missing,
      'The records are appended with their original keys, headers and timestamps, but get new offsets:\n' +
        'consumers see them after newer records, and receive duplicates if they read them before.',
    ],
    [uncompared, uncomparedWarning(plans)],
    [aborted, `Skipped: ${records(aborted)} of aborted transactions.`],
    [
      open,
      `Skipped: ${records(open)} of transactions with no commit or abort marker. Use --with-open-transactions to include them.`,
    ],
    [
      deleted,
      `Skipped: ${records(deleted)} below the log start offset, treated as deleted. Use --with-deleted to include them.`,
    ],
    [
      superseded,
      `Skipped: ${records(superseded)} of compacted topics, whose keys have newer values.`,
    ],
    [
      corruptRanges,
      `Skipped: ${formatCount(corruptRanges, 'corrupt range')}, whose records are lost unless the partition or another directory has them. For details: trimaran dump-log DIRECTORY`,
    ],
    [
      pastRetention,
      `Retention will soon delete ${records(pastRetention)} again, so their directories are kept. Increase retention.ms first, or restore into another topic with --to.`,
    ],
  ]
  return [
    table(['TOPIC', 'PARTITION', 'DIRECTORIES', 'TO RESTORE', 'ALREADY PRESENT'], rows),
    '',
    ...notes.filter(([amount]) => amount > 0).map(([, text]) => text),
    ...[...Map.groupBy(plans, ({ target }) => target).values()].flatMap(topicLines),
  ]
}

export function confirmationText(plans: readonly RestorePlan[]): string {
  const { missing, uncompared } = totalCounts(plans)
  const duplicates =
    uncompared > 0 ? `, and may create ${formatCount(uncompared, 'duplicate')}` : ''
  return `This writes ${formatCount(missing, 'record')}${duplicates}.`
}

function uncomparedWarning(plans: readonly RestorePlan[]): string {
  return [
    `Of the records to restore, ${formatCount(totalCounts(plans).uncompared, 'record')} could not be compared, because the log start offset has passed the`,
    'offsets where the partition may have had them. Restoring them may create duplicates, for example of',
    'records that a producer resent and a consumer has processed. To inspect them first, use --topic and --to.',
    ...plans.flatMap(plan => {
      const { uncompared } = totalCounts([plan])
      return uncompared === 0
        ? []
        : [`  ${plan.target.name}-${plan.partition}: ${formatCount(uncompared, 'record')}`]
    }),
  ].join('\n')
}

function topicLines(plans: readonly RestorePlan[]): string[] {
  const last = plans.findLast(plan => totalCounts([plan]).missing > 0)
  if (last === undefined) return []
  const { name, topicId, partitionCount, isCompacted, keepsTimestamps } = last.target
  const partitions = formatCount(last.partition + 1, 'partition')
  if (topicId === null)
    return [
      `${name} is created with ${partitions} and unlimited retention. For other settings, create it first.`,
    ]
  return [
    last.partition >= partitionCount &&
      `${name} is expanded to ${partitions}, which changes the mapping of keys to partitions.`,
    isCompacted &&
      `${name} is compacted. Stop its producers first. A deleted key reappears if its tombstone has been compacted away.`,
    !keepsTimestamps && `${name} has LogAppendTime, so the records get new timestamps.`,
  ].filter(line => line !== false)
}
