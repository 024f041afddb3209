/** `trimaran verify`: runs the scrubber's checks on all replicas now, and compares the replicas. */
import {
  type Comparison,
  type PartitionReport,
  type ReplicaReport,
  type UncheckedReason,
  type VerifyProgress,
  type VerifyReport,
  verifyTopics,
} from '@trimaran/admin/verify'
import { exitCodes } from '@trimaran/common/tool'
import { formatDuration, formatNodeList, formatSize, pluralize } from '@trimaran/diagnostics/format'
import { green, printJson, printLine, red, yellow } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { ProgressLine } from './progress-line.ts'

const redrawIntervalMs = 100
const namedPartitionsMax = 3

const uncheckedTexts: Readonly<Record<UncheckedReason, string>> = {
  unreachable: 'the node did not respond',
  unsupported: 'the node runs an older release; upgrade it',
  offline: 'the log is offline, was moved or deleted, or is being rebuilt',
  diskStalled: 'the disk is not responding',
  damaged: 'the node has already found the log corrupt or incomplete',
  outOfSync: 'the replica is out of sync or being rebuilt',
  failed: 'the check failed',
}

export async function verify(topics: string[], options: ClientCommandOptions): Promise<void> {
  const line = new ProgressLine()
  let drawnMs = 0
  const onProgress = ({ finishedCount, partitionCount, checkedBytes }: VerifyProgress): void => {
    if (performance.now() - drawnMs < redrawIntervalMs) return
    drawnMs = performance.now()
    const total = pluralize(partitionCount, 'partition')
    line.update(`Verifying: ${finishedCount} of ${total} done, ${formatSize(checkedBytes)} read`)
  }
  const report = await withClient(options, client =>
    verifyTopics(client, { topics, onProgress }).finally(() => line.clear()),
  )
  if (options.json === true) printJson(report)
  else printLine(reportLines(report).join('\n'))
  if (report.status === 'corrupt') process.exitCode = exitCodes.partialFailure
  else if (report.status === 'incomplete') process.exitCode = exitCodes.failed
}

function reportLines(report: VerifyReport): string[] {
  const { partitions, checkedBytes, elapsedMs, hasHiddenTopics } = report
  const details = [
    ...partitions.flatMap(findingLines),
    ...bucketLines('The metadata backup', report.metadataBackup),
    ...uncheckedLines(report),
  ]
  if (hasHiddenTopics)
    details.push(
      'Not verified: the topics that you may not describe (needs DESCRIBE on all topics).',
    )
  const compared = partitions.filter(({ comparison }) => comparison.result === 'equal')
  return [
    ...details,
    ...(details.length > 0 ? [''] : []),
    `Read ${formatSize(checkedBytes)} of ${pluralize(partitions.length, 'partition')} in ${formatDuration(elapsedMs)}.`,
    ...(report.status === 'ok' && compared.length > 0
      ? [
          `The replicas of ${pluralize(compared.length, 'partition')} match. Compacted offsets are not compared.`,
        ]
      : []),
    ...conclusionLines(report),
  ]
}

function findingLines({
  topic,
  partition,
  replicas,
  comparison,
  bucket,
}: PartitionReport): string[] {
  const name = `${topic}-${partition}`
  const lines = replicas.flatMap(({ nodeId, badRanges, badFiles }) => [
    ...badRanges.map(
      ({ fromOffset, toOffset, message }) =>
        `${name} on node ${nodeId}: offsets ${fromOffset} to ${toOffset - 1} cannot be read: ${message}`,
    ),
    ...badFiles.map(
      ({ path, isRepaired }) =>
        `${name} on node ${nodeId}: ${path} was corrupt or missing, and ${isRepaired ? 'has been repaired' : 'could not be repaired'}.`,
    ),
  ])
  lines.push(...bucketLines(name, bucket))
  const difference = comparisonText(comparison)
  return difference === null ? lines : [...lines, `${name}: ${difference}`]
}

function bucketLines(name: string, bucket: ReplicaReport | undefined): string[] {
  if (bucket === undefined) return []
  return [
    ...bucket.badRanges.map(({ fromOffset, toOffset, message }) =>
      fromOffset < 0
        ? message
        : `offsets ${fromOffset} to ${toOffset - 1} cannot be read: ${message}`,
    ),
    ...bucket.badFiles.map(({ path }) => `${path} was corrupt or missing, and has been repaired.`),
  ].map(text => `${name} in the bucket: ${text}`)
}

function comparisonText(comparison: Comparison): string | null {
  if (comparison.result === 'interrupted') return 'the replicas changed during their comparison.'
  if (!('groups' in comparison)) return null
  const sides = comparison.groups.map(ids => formatNodeList(ids)).join(' versus ')
  return comparison.result === 'mismatch'
    ? `the replicas have different records at offset ${comparison.offset} (${sides}).`
    : `only some replicas have offset ${comparison.offset} (${sides}). That is harmless if the topic was once compacted.`
}

/** Groups the replicas by node and reason, because a node that is down may have thousands. */
function uncheckedLines({ partitions, metadataBackup }: VerifyReport): string[] {
  const uncheckedOf = (name: string, report: ReplicaReport | undefined) =>
    report?.unchecked && report.badRanges.length === 0 && report.nodeId >= 0
      ? [{ nodeId: report.nodeId, name, ...report.unchecked }]
      : []
  const all = partitions.flatMap(({ topic, partition, replicas, bucket }) => [
    ...replicas.flatMap(replica => uncheckedOf(`${topic}-${partition}`, replica)),
    ...uncheckedOf(`${topic}-${partition} in the bucket`, bucket),
  ])
  all.push(...uncheckedOf('the metadata backup', metadataBackup))
  return [...Map.groupBy(all, each => `${each.nodeId} ${each.reason}`).values()].map(group => {
    const { nodeId, reason, message } = group[0]!
    const names = group.slice(0, namedPartitionsMax).map(({ name }) => name)
    const more = group.length > names.length ? ` and ${group.length - names.length} more` : ''
    const cause = `${uncheckedTexts[reason] ?? reason}${message === '' ? '' : `: ${message}`}`
    return `Not verified on node ${nodeId}: ${names.join(', ')}${more} (${cause}).`
  })
}

function conclusionLines({ status, partitions }: VerifyReport): string[] {
  if (status === 'ok') return [green('No corruption was found.')]
  const corruptCount = partitions.filter(each => each.status === 'corrupt').length
  const place = corruptCount > 0 ? pluralize(corruptCount, 'partition') : 'the metadata backup'
  const lines = [
    status === 'corrupt'
      ? red(`Corruption was found in ${place}.`)
      : yellow('The verification is incomplete. See trimaran why, then verify again.'),
  ]
  if (partitions.some(({ replicas }) => replicas.some(each => each.badRanges.length > 0)))
    lines.push('A corrupt replica is rebuilt if others have intact copies. See: trimaran why')
  if (partitions.some(({ bucket }) => bucket !== undefined && bucket.badRanges.length > 0))
    lines.push('What the bucket has lost is uploaded again if a disk has it. See: trimaran why')
  if (partitions.some(({ comparison }) => 'groups' in comparison))
    lines.push(
      'Replicas that differ are not repaired automatically. Compare them with trimaran dump-log.',
      'To replace one, stop its node, move the partition directory out of the log directory, and',
      'start the node while the correct replica leads.',
    )
  return lines
}
