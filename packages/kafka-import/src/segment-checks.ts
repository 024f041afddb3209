/** Reports what a node's first start would do with corrupt or expired segments. */
import { formatBytes } from '@trimaran/common/format'
import type { ServerConfig } from '@trimaran/config/server-config'
import { highWatermarksFileName, recoveryPointsFileName } from '@trimaran/log/directory/file-names'
import { effectiveTopicConfig, type TopicConfig } from '@trimaran/metadata'
import { planError, type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import type { PartitionDirectory } from './partition-directories.ts'
import { completeReplicas } from './partition-state.ts'
import { type ScannedSegment, scanSegments } from './segment-scan.ts'
import type { Translator } from './translator.ts'

/** Kafka applies retention every five minutes, so recently expired segments are normal. */
const expiryMarginMs = 60 * 60 * 1000

export function verifySegments(
  partitionDirectories: readonly PartitionDirectory[],
  translator: Translator,
  { nodeId, properties }: Pick<ServerConfig, 'nodeId' | 'properties'>,
  onProgress: (verifiedBytes: number, totalBytes: number) => void,
): PlanIssue[] {
  const states = new Map(translator.kafkaPartitions())
  const configOf = (topic: string): TopicConfig =>
    effectiveTopicConfig(translator.image, properties, topic, nodeId)
  const totalBytes = partitionDirectories.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  const expiredBytesByTopic = new Map<string, number>()
  const issues: PlanIssue[] = []
  let doneBytes = 0
  for (const directory of partitionDirectories) {
    const { name, topicName, topicId } = directory
    const segments = scanSegments(directory, bytes => onProgress(doneBytes + bytes, totalBytes))
    onProgress((doneBytes += directory.sizeBytes), totalBytes)
    const state = states.get(name)
    const isAssigned = state?.topicId === topicId && state.replicas.includes(nodeId)
    const isOnlyCopy = isAssigned && completeReplicas(state).every(id => id === nodeId)
    const config = configOf(topicName)
    issues.push(...checkCorruption(directory, segments, { isOnlyCopy, config }))
    const bytes = isAssigned ? expiredBytes(segments, config) : 0
    if (bytes > 0)
      expiredBytesByTopic.set(topicName, bytes + (expiredBytesByTopic.get(topicName) ?? 0))
  }
  for (const [topic, bytes] of expiredBytesByTopic) {
    const message = `Topic ${topic} has ${formatBytes(bytes)} of records that Kafka has kept, but that retention.ms=${configOf(topic).retentionMs} will delete. If that is not intended, copy Kafka's log.retention.* and log.cleanup.policy settings.`
    issues.push(planWarning(message))
  }
  return issues
}

/** Reveals a lost retention setting even if Kafka's configuration is not available. */
function expiredBytes(
  segments: readonly ScannedSegment[],
  { cleanupPolicy, retentionMs }: TopicConfig,
): number {
  if (retentionMs < 0 || !cleanupPolicy.includes('delete')) return 0
  const limitMs = Date.now() - retentionMs - expiryMarginMs
  let bytes = 0
  for (const { maxTimestampMs, sizeBytes } of segments) {
    if (maxTimestampMs < 0 || maxTimestampMs >= limitMs) break
    bytes += sizeBytes
  }
  return bytes
}

function checkCorruption(
  { name, checkpoints }: PartitionDirectory,
  segments: readonly ScannedSegment[],
  { isOnlyCopy, config }: { readonly isOnlyCopy: boolean; readonly config: TopicConfig },
): PlanIssue[] {
  const corrupt = segments.flatMap(each => (each.corruption ? { ...each, ...each.corruption } : []))
  const [first, last] = [corrupt[0], corrupt.at(-1)]
  if (first === undefined || last === undefined) return []
  const { path, position, offset, problem, endOffset } = first
  const recoveryPoint = checkpoints.get(recoveryPointsFileName) ?? 0
  const wasFlushed = offset < recoveryPoint || endOffset <= recoveryPoint
  const isTail =
    !first.hasLaterBatches &&
    segments.every(each => each.endOffset <= endOffset || each.sizeBytes === 0)
  // A torn write, a write in progress or preallocated space.
  if (!wasFlushed && isTail) return []
  const count = corrupt.length === 1 ? 'a corrupt segment' : `${corrupt.length} corrupt segments`
  const subject = `Partition ${name} has ${count}: ${problem} in ${path} at byte ${position} (offset ${offset}).`
  if (!wasFlushed && offset >= (checkpoints.get(highWatermarksFileName) ?? 0)) {
    const message = `${subject} Kafka had not flushed that offset, so the log will be truncated there, as Kafka would.`
    return [planWarning(message)]
  }
  if (!isOnlyCopy) {
    const message = `${subject} This replica cannot be used until it is rebuilt. Check that another in-sync replica is imported without this warning.`
    return [planWarning(message)]
  }
  const deletion =
    last.endOffset < Infinity && config.cleanupPolicy.includes('delete')
      ? `, or delete the records before offset ${last.endOffset} with kafka-delete-records`
      : ''
  const message = `${subject} No other replica is in the ISR or ELR, so the partition would be offline. Restore the file from a backup${deletion}. To lose only the corrupt batches, import with --skip-verification, and run trimaran elect --type unclean for the partition after startup.`
  return [planError(message)]
}
