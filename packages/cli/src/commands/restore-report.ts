/**
 * Prints what `trimaran restore` would restore from a tiered storage bucket. A tier is one
 * cluster's prefix in the tiered storage bucket, named after its tier ID.
 */
import { formatBytes } from '@trimaran/common/format'
import type { RestoredTopic, RestoreReport } from '@trimaran/tiering/restore/report'
import { formatCount } from '@trimaran/common/tool'
import { printLine, printWarning, table } from '@trimaran/terminal/output'

/**
 * The coordinators' internal topics. They have 50 partitions each, so the report omits the empty
 * ones.
 */
const coordinatorTopics: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__share_group_state',
])

const formatTime = (timeMs: number | null): string =>
  timeMs === null ? 'never' : new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z')

/**
 * `coverage` is `tiered` if the records stay in the bucket, and `backup` if they are downloaded.
 * With `none` or `excluded`, the topic is restored without records.
 */
function rowsOf({ name, coverage, partitions }: RestoredTopic): (string | number)[][] {
  if (coverage === 'none' || coverage === 'excluded') return []
  return partitions
    .filter(
      ({ sizeBytes, isExcluded }) =>
        sizeBytes > 0 || isExcluded === true || !coordinatorTopics.has(name),
    )
    .map(each => [
      name,
      each.partition,
      each.isExcluded ? 'excluded' : coverage,
      each.startOffset,
      each.endOffset,
      formatBytes(each.sizeBytes),
      formatTime(each.uploadTimeMs),
    ])
}

/** `--json` has all names. */
const laggingNamesMax = 10

export function printRestoreReport(report: RestoreReport): void {
  const { topics } = report
  printLine(
    `Cluster ${report.sourceClusterId}, tier ID ${report.sourceTierId} in ${report.location}`,
  )
  const contents = [
    formatCount(topics.length, 'topic'),
    formatCount(report.aclCount, 'ACL'),
    formatCount(report.userCount, 'user'),
  ]
  printLine(`Metadata as of ${formatTime(report.metadataTimeMs)}: ${contents.join(', ')}`)
  const rows = topics.flatMap(rowsOf)
  if (rows.length > 0)
    printLine(
      `\n${table(['TOPIC', 'PARTITION', 'SOURCE', 'START', 'END', 'SIZE', 'UPLOADED'], rows)}\n`,
    )
  const labels = { none: 'Not covered (neither tiered nor compacted)', excluded: 'Excluded' }
  for (const [coverage, label] of Object.entries(labels)) {
    const names = topics.filter(topic => topic.coverage === coverage).map(({ name }) => name)
    if (names.length > 0) printLine(`${label}, and restored without records: ${names.join(', ')}`)
  }
  for (const { name, partitions } of topics) {
    for (const { partition, abortedTransactions: aborted } of partitions)
      if (aborted?.[0] !== undefined)
        printLine(
          `Partly uploaded, and restored as aborted: ${formatCount(aborted.length, 'transaction')} in ${name}:${partition}, from offset ${aborted[0].firstOffset}`,
        )
  }
  const { groupOffsetsTimeMs: timeMs } = report
  if (timeMs !== undefined)
    printLine(
      `Groups are rewound ${timeMs === null ? 'as far as the log start offsets' : `to ${formatTime(timeMs)} or later`}, because their ` +
        'newer output may be lost. To keep their newest offsets, add --latest-offsets.',
    )
  const { rewindingPartitions: lagging = [] } = report
  if (lagging.length > 0) {
    const more = lagging.length - laggingNamesMax
    printLine(
      `The uploads that are furthest behind force this rewind: ${lagging.slice(0, laggingNamesMax).join(', ')}` +
        `${more > 0 ? ` and ${more} more` : ''}. To rewind only for the other partitions, add ` +
        `--exclude-partition ${lagging[0]}, which restores it without any records.`,
    )
  }
  for (const warning of report.warnings) printWarning(warning)
}
