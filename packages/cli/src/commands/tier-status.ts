/**
 * `trimaran tier status`: shows the state of tiered storage. A tier is one cluster's prefix in the
 * tiered storage bucket, named after its tier ID. A restored, recovered or cloned cluster inherits
 * earlier tiers, which are read-only until it takes them over.
 */
import { hasAuthorizer } from '@trimaran/admin/acls'
import { describeNodes, type NodeDescriptions } from '@trimaran/admin/nodes'
import { buildTierReport, type TierReport } from '@trimaran/admin/tier-report'
import { must } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { formatBytes } from '@trimaran/common/format'
import { tierErrorText, tierFailureText } from '@trimaran/diagnostics/findings/tier'
import { formatDuration } from '@trimaran/diagnostics/format'
import { dim, printJson, printLine, printWarning, red, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { fetchTopicMetadata } from './topics.ts'

const enableHint = (topic: string): string =>
  `trimaran configs alter topic ${topic} --set remote.storage.enable=true`

export async function status(
  names: readonly string[],
  options: ClientCommandOptions,
): Promise<void> {
  await withClient(options, async client => {
    const topics = await fetchTopicMetadata(client, names)
    const query = { topics: names.length === 0 ? null : names, includeReplicas: true }
    const described = await describeNodes(client, query)
    const report = buildTierReport(described, topics)
    if (report === null) throw new CliError(explainMissingReport(described))
    const untiered = names.find(name => !report.topics.some(({ topic }) => topic === name))
    if (untiered !== undefined)
      throw new CliError(`Topic "${untiered}" is not tiered. To tier it: ${enableHint(untiered)}`)
    if (options.json === true) printJson(report)
    else {
      const mayHideTopics = report.topics.length === 0 && (await hasAuthorizer(client))
      printReport(report, names.length > 0, mayHideTopics)
    }
    for (const id of report.unavailableNodes)
      printWarning(
        `Node ${id} did not report its tiered storage status, so its replicas and backups are not included.`,
      )
    if (report.unavailableNodes.length > 0) process.exitCode = exitCodes.partialFailure
  })
}

/** Explains why no broker reported on tiered storage. */
function explainMissingReport({ nodes, unsupported }: NodeDescriptions): string {
  if (nodes.size === 0)
    return unsupported.length > 0
      ? 'This command needs a Trimaran cluster that supports tiered storage.'
      : 'No broker responded in time. See: trimaran why'
  return [...nodes.values()].some(({ node }) => node === null)
    ? 'This command needs DESCRIBE on the cluster.'
    : 'Tiered storage is disabled. Set remote.log.storage.system.enable=true and configure a bucket on every broker. If you have, search the log for "tiered storage is disabled", which gives the reason.'
}

/**
 * The recovery point here is that of disaster recovery (RPO): the age of the oldest change that a
 * restore from the bucket would lose.
 */
function printReport(report: TierReport, listsPartitions: boolean, mayHideTopics: boolean): void {
  const { tierId, state, location, recoveryPointAgeMs: ageMs, recoveryPointTargetMs } = report
  const field = (name: string, value: string): void => printLine(name.padEnd(16) + printable(value))
  if (location !== null) field('Store', location)
  field('Tier', tierId === null ? 'not created yet' : `${tierId} (${state})`)
  for (const { id, isTakenOver } of report.inherited)
    field('Inherited tier', `${id} (${isTakenOver ? 'taken over' : 'read-only'})`)
  const age = ageMs === null ? 'unknown' : ageMs === 0 ? 'current' : `${formatDuration(ageMs)} ago`
  field('Recovery point', `${age} (target ${formatDuration(recoveryPointTargetMs)})`)
  const exempt = report.topics
    .filter(each => each.isExemptFromRecoveryPoint)
    .map(each => each.topic)
  if (exempt.length > 0) field('Not covered', `${exempt.join(', ')} (uploads disabled or delayed)`)
  printLine()
  if (report.topics.length === 0) {
    const scope = mayHideTopics ? ' that you are authorized to describe' : ''
    printLine(`No topic${scope} is tiered. To tier one: ${enableHint('NAME')}`)
  } else {
    printLine(listsPartitions ? partitionTable(report) : topicTable(report))
    const local = listsPartitions ? "the leader's replica" : 'all replicas'
    printLine(
      dim(`LOCAL is the size of ${local}. PENDING is not uploaded yet, and LAG is its age.`),
    )
  }
  printFailures(report)
}

/**
 * Prints one error per operation and reason, because an object store outage affects every node in
 * the same way.
 */
function printFailures({ failures }: TierReport): void {
  for (const group of Map.groupBy(failures, each => `${each.operation}/${each.reason}`).values()) {
    const first = must(group[0], 'a group of failures is empty')
    const ids = group.map(({ nodeId }) => nodeId)
    printLine(`\n${red(tierFailureText(first, ids))}`)
    const error = tierErrorText(first)
    if (error !== null) printLine(`  Node ${first.nodeId}: ${error}`)
  }
}

type Sizes = Record<'localBytes' | 'remoteBytes' | 'pendingBytes' | 'pendingAgeMs', number | null>

const sizeHeaders = ['LOCAL', 'REMOTE', 'PENDING', 'LAG']

const sizeCells = ({ localBytes, remoteBytes, pendingBytes, pendingAgeMs }: Sizes): string[] => [
  ...[localBytes, remoteBytes, pendingBytes].map(bytes =>
    bytes === null ? '-' : formatBytes(bytes),
  ),
  pendingAgeMs === null ? '-' : formatDuration(pendingAgeMs),
]

const topicTable = ({ topics }: TierReport): string =>
  table(
    ['TOPIC', 'PARTITIONS', ...sizeHeaders],
    topics.map(each => [each.topic, each.partitions.length, ...sizeCells(each)]),
  )

const partitionTable = ({ topics }: TierReport): string =>
  table(
    ['PARTITION', 'LEADER', 'START', 'LOCAL START', 'TIERED END', 'END', ...sizeHeaders],
    topics.flatMap(({ topic, partitions }) =>
      partitions.map(each => [
        `${topic}-${each.partition}`,
        each.leader < 0 ? 'none' : each.leader,
        each.logStartOffset ?? '-',
        each.localStartOffset ?? '-',
        each.tieredEndOffset ?? '-',
        each.highWatermark ?? '-',
        ...sizeCells(each),
      ]),
    ),
  )
