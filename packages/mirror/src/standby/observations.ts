/** Stores the copier's observations of the source, and reads them without the source. */
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { type AssignedPartition, type ClusterClient, RetriableError } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import {
  decodeObservation,
  encodeObservation,
  type MirrorObservation,
  observationGroupId,
  observedLag,
} from '@trimaran/metadata/mirror-observation'
import { ClusterLogs } from '../cluster-logs.ts'
import { readCheckpoints, resumeOffset } from '../copy/checkpoints.ts'
import type { Route } from '../copy/routes.ts'
import { withDetails } from '../cutover/details.ts'
import { byPartition, fetchGroupOffsets, requestMirrorEnds } from '../requests.ts'
import { commitMirrorOffsets, type Mirror } from '../target-state.ts'

/** Returns the observations in the order of `partitions`. */
export async function readObservations(
  client: ClusterClient,
  partitions: readonly AssignedPartition[],
): Promise<MirrorObservation[]> {
  if (partitions.length === 0) return []
  const target = { client, side: 'target' } as const
  const stored = byPartition(await fetchGroupOffsets(target, observationGroupId, partitions))
  return partitions.map(each => decodeObservation(stored.get(toPartitionName(each))?.metadata))
}

/** A commit must fit into a batch of 1 MiB, and a record with a long topic name takes 500 bytes. */
const observationsPerCommitMax = 1000

/** @throws MirrorConflictError if a topic has changed since its route was read */
export async function writeObservations(
  target: ClusterClient,
  updates: readonly { readonly route: Route; readonly observation: MirrorObservation }[],
): Promise<void> {
  for (const chunk of splitIntoChunks(updates, observationsPerCommitMax)) {
    const byMirror = Map.groupBy(chunk, each => each.route.mirror)
    const topics = Array.from(byMirror, ([mirror, own]) => ({
      ...mirror,
      partitions: own.map(({ route: { partition }, observation }) => ({
        partition,
        offset: 0,
        metadata: encodeObservation(observation),
      })),
    }))
    await commitMirrorOffsets(target, observationGroupId, topics)
  }
}

/** An observation, with the target's current position instead of the observed one. */
export interface LastKnown extends AssignedPartition, MirrorObservation {
  readonly copiedOffset: number
  /** The offsets that the source had at `observedAtMs` and the target lacks, or null if unknown. */
  readonly lag: number | null
  readonly logStartOffset: number
  /** The high watermark. It is below `copiedOffset` after markers and aborted records. */
  readonly logEndOffset: number
}

/** A new leader's high watermark is too low at first, so this waits for the records that it has. */
async function readReplicatedEnds(logs: ClusterLogs) {
  const partitions = await logs.partitions()
  const first = await logs.requestLeaders(partitions, requestMirrorEnds)
  return logs.client.retry(async () => {
    const ends = await logs.requestLeaders(partitions, requestMirrorEnds)
    const behind = ends.find(
      (each, index) => each.highWatermark < Math.min(each.logEndOffset, first[index]!.logEndOffset),
    )
    if (behind === undefined) return ends
    const message = `${toPartitionName(behind)} has unreplicated records on the target. Check its replicas.`
    throw new RetriableError(message, true)
  })
}

/**
 * Returns what the target alone knows about each partition, sorted by topic and partition. For a
 * promoted topic, `copiedOffset` and `lag` are those at the promotion.
 */
export async function readLastKnown(
  target: ClusterClient,
  mirrors: readonly Mirror[],
): Promise<LastKnown[]> {
  if (mirrors.length === 0) return []
  const topics = new Map(mirrors.map(each => [each.name, withDetails(each)]))
  const ends = await readReplicatedEnds(new ClusterLogs(target, 'target', mirrors))
  const checkpoints = await readCheckpoints(target, ends)
  const observations = await readObservations(target, ends)
  return ends.map(({ topic, partition, logStartOffset, highWatermark }, index): LastKnown => {
    const [checkpoint, observation] = [checkpoints[index]!, observations[index]!]
    const promotionEnds = topics.get(topic)?.ends
    const copiedOffset = promotionEnds
      ? (promotionEnds[partition] ?? 0)
      : resumeOffset(checkpoint, highWatermark)
    return {
      topic,
      partition,
      ...observation,
      copiedOffset,
      lag: observedLag({ ...observation, copiedOffset }),
      stop: checkpoint.stop?.kind ?? observation.stop,
      logStartOffset,
      logEndOffset: highWatermark,
    }
  })
}
