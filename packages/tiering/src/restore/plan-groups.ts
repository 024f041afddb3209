/** Rewinds the restored groups to the newest checkpoint whose data the restore includes. */
import { partitionKey } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import {
  type Checkpoint,
  type CheckpointFile,
  type GroupPosition,
  logStart,
  newestPositions,
  readCheckpointFiles,
} from '../backup/checkpoints.ts'
import { isGroupStateTopic, readPartitionBackup } from '../backup/format.ts'
import {
  findEarlierGenerations,
  hasRecordsAfter,
  keptGenerationsMax,
  type StoredBackup,
} from '../backup/generations.ts'
import { isInTier } from '../format/keys.ts'
import { planBackup, readBackups } from './find-backup.ts'
import type { PlanContext, PlannedPartition, PlannedTopic } from './partition-source.ts'

/** Merges the files of all brokers. Without one, groups are only rewound further. */
export async function readCheckpoints(
  store: ObjectStore,
  tierId: string,
  warnings: string[],
): Promise<Pick<PlanContext, 'checkpoints' | 'backedUp'>> {
  const files = await readCheckpointFiles(store, tierId, ({ message }) => warnings.push(message))
  return {
    checkpoints: [...files.values()].flatMap(file => file.checkpoints),
    backedUp: new Set([...files.values()].flatMap(file => file.backedUp)),
  }
}

/**
 * Yields each `TOPIC:PARTITION` of which the restore lacks a record that existed at the checkpoint,
 * unless it was excluded.
 */
function* laggingPartitions(
  search: PlanContext,
  topics: ReadonlyMap<string, PlannedTopic>,
  checkpoint: Checkpoint,
): Generator<string> {
  const isNewer = checkpoint.metadataOffset > search.backup.metadataOffset
  for (const [id, offsets] of Object.entries(checkpoint.highWatermarks)) {
    const { name = id, coverage = 'none', partitions = [] } = topics.get(id) ?? {}
    // Later metadata show that the topic was deleted, or is no longer uploaded.
    if (coverage === 'none' && !isNewer) continue
    if (coverage === 'excluded' || search.excluded.has(id)) continue
    for (const [index, offset] of offsets.entries()) {
      const { isExcluded = false, stableOffset = 0 } = partitions[index] ?? {}
      if (!isExcluded && offset > stableOffset) yield `${name}:${index}`
    }
  }
}

/** Returns the backup that still has the commits at the position, or else the closest one. */
async function findBackupAt(
  search: PlanContext,
  newest: StoredBackup,
  position: GroupPosition,
): Promise<StoredBackup> {
  const prefix = newest.key.slice(0, newest.key.lastIndexOf('/') + 1)
  async function* completeBackups(): AsyncGenerator<StoredBackup> {
    for await (const each of readBackups(search, prefix, keptGenerationsMax))
      if (each.error === null) yield each
  }
  return (await findEarlierGenerations(newest, completeBackups(), position)).at(-1) ?? newest
}

export async function planGroups(
  search: PlanContext,
  topics: readonly PlannedTopic[],
): Promise<{
  topics: PlannedTopic[]
  groupOffsetsTimeMs?: number | null
  rewindingPartitions?: string[]
  mayGroupsSkipInput?: true
}> {
  const { store, warnings } = search
  const byId = new Map(topics.map(topic => [topic.id, topic]))
  const isCovered = (checkpoint: Checkpoint): boolean =>
    laggingPartitions(search, byId, checkpoint).next().done === true
  const positions = newestPositions(search.checkpoints.filter(isCovered))
  const initial = newestPositions(search.checkpoints.filter(each => each.metadataOffset === 0))
  let oldestMs = Infinity
  let lacksCheckpoints = false
  const rewind = async (topicId: string, planned: PlannedPartition): Promise<PlannedPartition> => {
    const { backupKey: key, partition } = planned
    if (key === undefined || planned.sizeBytes === 0) return planned
    const backup = await readPartitionBackup(store, key)
    lacksCheckpoints ||= !backup.hasCheckpoints
    // A restored cluster's later checkpoints describe its rewound log, not the inherited backup.
    const applicable = isInTier(key, search.tierId) || initial.size === 0 ? positions : initial
    const { position = logStart, checkpoint } =
      applicable.get(partitionKey(topicId, partition)) ?? {}
    if (!backup.hasCheckpoints || !hasRecordsAfter(backup, position)) return planned
    const chosen =
      position.offset === 0
        ? { key, backup }
        : await findBackupAt(search, { key, backup }, position)
    oldestMs = Math.min(oldestMs, checkpoint?.wallMs ?? -Infinity, chosen.backup.writtenWallMs)
    return { ...planBackup(partition, chosen.key, chosen.backup), rewindTo: position }
  }
  for (const topic of topics.filter(({ name }) => isGroupStateTopic(name))) {
    const partitions = []
    for (const each of topic.partitions) partitions.push(await rewind(topic.id, each))
    byId.set(topic.id, { ...topic, partitions })
  }
  if (lacksCheckpoints)
    warnings.push(
      'An earlier release backed up the group offsets, so they may be newer than the restored ' +
        'records. Rewind the groups that write to other topics with trimaran groups reset.',
    )
  // The first checkpoint that could not be used shows which partitions are furthest behind.
  const blocked = search.checkpoints
    .toSorted((a, b) => a.wallMs - b.wallMs)
    .find(each => each.wallMs >= oldestMs && !isCovered(each))
  return {
    topics: [...byId.values()],
    ...(blocked && { rewindingPartitions: [...laggingPartitions(search, byId, blocked)] }),
    ...(lacksCheckpoints ? { mayGroupsSkipInput: true } : {}),
    ...(oldestMs < Infinity && { groupOffsetsTimeMs: oldestMs === -Infinity ? null : oldestMs }),
  }
}

/** The restored state is consistent, so it is the first checkpoint of the restored cluster. */
export function initialCheckpoints(
  topics: readonly PlannedTopic[],
  wallMs: number,
): CheckpointFile {
  const positions: Record<string, GroupPosition> = {}
  const backedUp: string[] = []
  for (const { id, name, leaderEpoch, partitions } of topics) {
    for (const { partition, backupKey, rewindTo, endOffset } of partitions) {
      const key = partitionKey(id, partition)
      if (backupKey !== undefined) backedUp.push(key)
      if (isGroupStateTopic(name))
        positions[key] = rewindTo ?? { leaderEpoch: leaderEpoch - 1, offset: endOffset }
    }
  }
  return { checkpoints: [{ wallMs, metadataOffset: 0, positions, highWatermarks: {} }], backedUp }
}
