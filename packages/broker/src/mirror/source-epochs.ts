/**
 * Lets clients resume at positions that have a leader epoch of a mirror's source. The log has only
 * the target's epochs, so all epochs up to the promotion are reported as ending where the last one
 * does. Replicas are unaffected, because they compare epochs through Fetch.
 */
import { type LeaderEpoch, noEpoch } from '@trimaran/common'
import { parseMirrorDetails, type TopicMirror } from '@trimaran/metadata'
import type { ReplicaManager } from '@trimaran/replication'

type Lookup = ReplicaManager['reads']['offsetForLeaderEpoch']

/** The details of a topic grow with its partitions, so they are parsed once. */
const parsedEpochs = new WeakMap<TopicMirror, unknown>()

/** Null unless a promotion has stored them. */
export function epochsAtPromotion(mirror: TopicMirror): readonly unknown[] | null {
  if (!parsedEpochs.has(mirror)) parsedEpochs.set(mirror, parseMirrorDetails(mirror).epochs)
  const epochs = parsedEpochs.get(mirror)
  return Array.isArray(epochs) ? epochs : null
}

function lastEpochBeforePromotion(mirror: TopicMirror, partition: number): LeaderEpoch {
  if (mirror.state === 'mirroring') return Infinity
  const epoch = epochsAtPromotion(mirror)?.[partition]
  return Number.isInteger(epoch) ? (epoch as LeaderEpoch) : noEpoch
}

export function findMirroredEpochEnd(
  replicas: ReplicaManager,
  mirror: TopicMirror,
  request: Parameters<Lookup>[0],
): ReturnType<Lookup> {
  const { topicId, partition, leaderEpoch } = request
  // The replica can be behind the metadata, and would not know a later epoch than its own.
  const lastEpoch = Math.min(
    lastEpochBeforePromotion(mirror, partition),
    replicas.partition(topicId, partition)?.leaderEpoch ?? noEpoch,
  )
  if (leaderEpoch < 0 || leaderEpoch >= lastEpoch)
    return replicas.reads.offsetForLeaderEpoch(request)
  const end = replicas.reads.offsetForLeaderEpoch({ ...request, leaderEpoch: lastEpoch })
  return { ...end, leaderEpoch: Math.min(end.leaderEpoch, leaderEpoch) }
}
