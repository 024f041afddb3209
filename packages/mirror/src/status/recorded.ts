/** `trimaran mirror status` without the source: what the copier has recorded on the target. */
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { mergeSections } from '@trimaran/metadata/mirror-inventory'
import {
  type MirrorObservation,
  observationAgeMs,
  observedLag,
} from '@trimaran/metadata/mirror-observation'
import type { MirrorContext } from '../context.ts'
import { type Checkpoint, readCheckpoints } from '../copy/checkpoints.ts'
import { listRecordedItems } from '../inventory/items.ts'
import { readInventories } from '../inventory/store.ts'
import { namesOf } from '../rejection.ts'
import { byPartition } from '../requests.ts'
import { readLastKnown, readObservations } from '../standby/observations.ts'
import { describeMirrors, type Mirror } from '../target-state.ts'
import { findMirrors, type MirrorStatus, toInventoryStatus, toTopicStatus } from './report.ts'

type Recorded = AssignedPartition & MirrorObservation

export const partitionsOf = ({ name, partitionCount }: Mirror): AssignedPartition[] =>
  Array.from({ length: partitionCount }, (_, partition) => ({ topic: name, partition }))

async function findOffline(target: ClusterClient, mirrors: readonly Mirror[]) {
  const { topics } = await target.metadata(namesOf(mirrors))
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(each => each.leaderId < 0)
      .map(each => ({ topic: name ?? '', partition: each.partitionIndex })),
  )
}

/**
 * The figures are those that a failover would report. Reading them waits for all leaders of a
 * topic, so one with an offline partition gets the copier's last observations instead.
 */
async function readFigures(
  target: ClusterClient,
  mirrors: readonly Mirror[],
  offline: readonly AssignedPartition[],
): Promise<Recorded[]> {
  const degraded = new Set(offline.map(each => each.topic))
  const available = mirrors.filter(each => !degraded.has(each.name))
  const others = mirrors.filter(each => degraded.has(each.name)).flatMap(partitionsOf)
  const observations = await readObservations(target, others)
  return [
    ...(await readLastKnown(target, available)),
    ...others.map((each, index) => ({ ...each, ...observations[index]! })),
  ]
}

/** An observation has only the kind of a stop, and not every stop is stored in the checkpoint. */
function findStop(recorded: Recorded, { stop }: Checkpoint) {
  if (stop !== null) return { kind: stop.kind, message: stop.message }
  if (recorded.stop === null) return null
  const message = `${toPartitionName(recorded)} had stopped copying (${recorded.stop}). With a reachable --source, this command shows the cause and the fix.`
  return { kind: recorded.stop, message }
}

async function readPartitions({ target, clock }: MirrorContext, mirrors: readonly Mirror[]) {
  if (mirrors.length === 0) return []
  const offline = await findOffline(target, mirrors)
  const figures = await readFigures(target, mirrors, offline)
  const checkpoints = await readCheckpoints(target, figures)
  const offlineByName = byPartition(offline)
  const nowMs = clock.wallMs()
  return figures.map((recorded, index) => {
    const { topic, partition } = recorded
    const checkpoint = checkpoints[index]!
    const isOffline = offlineByName.has(partitionName(topic, partition))
    const status = {
      partition,
      copiedOffset: recorded.copiedOffset ?? undefined,
      sourceEndOffset: recorded.sourceEndOffset ?? undefined,
      lag: observedLag(recorded) ?? undefined,
      lagAgeMs: observationAgeMs(recorded.observedAtMs, nowMs),
      groupOffsetsAgeMs: observationAgeMs(recorded.groupOffsetsAtMs, nowMs),
      missedOffsets: checkpoint.missedOffsets,
      stop: findStop(recorded, checkpoint),
      problem: isOffline ? 'The partition has no leader on the target.' : undefined,
    }
    return { topic, status }
  })
}

/** Describes the given topics, or all mirrors. `context.source` is never used. */
export async function recordedStatus(
  context: MirrorContext,
  patterns: readonly string[] = [],
): Promise<MirrorStatus> {
  const mirrors = await findMirrors(context.target, patterns)
  const mirroring = mirrors.filter(each => each.state === 'mirroring')
  const byTopic = Map.groupBy(await readPartitions(context, mirroring), each => each.topic)
  const topics = mirrors.map(mirror =>
    toTopicStatus(mirror, byTopic.get(mirror.name)?.map(each => each.status) ?? []),
  )
  if (mirroring.length === 0) return { isSourceChecked: false, topics }
  const inventories = await readInventories(context.target, await describeMirrors(context.target))
  const [sections, items] = [mergeSections(inventories), listRecordedItems(inventories)]
  const inventory = toInventoryStatus(sections, items, patterns, context.clock.wallMs())
  return { isSourceChecked: false, topics, ...inventory }
}
