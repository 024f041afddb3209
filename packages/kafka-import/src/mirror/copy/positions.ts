/** Reads where partitions stand on both clusters, and decides whether their copy may continue. */
import { groupByTopic } from '@trimaran/admin/partitions'
import { earliest, type KafkaConnection, latest } from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { apis, privateApis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { type Checkpoint, readCheckpoints, resumeOffset } from './checkpoints.ts'
import { responseProblem, withLeader } from './requests.ts'
import type { Route } from './routes.ts'
import { isGap, isUnreadable, type Stop, stops } from './stops.ts'

export interface SourceOffsets {
  readonly logStartOffset: number
  readonly lastStableOffset: number
  readonly highWatermark: number
}

export interface TargetOffsets {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
}

export interface Position {
  readonly checkpoint: Checkpoint
  readonly source: SourceOffsets
  readonly target: TargetOffsets
  /** Every committed source record below this offset is on the target. */
  readonly offset: number
}

interface EpochEnd {
  readonly errorCode: number
  readonly leaderEpoch: number
  readonly endOffset: number
}

/** Returns each partition's offsets, or the reason why they are unavailable. */
export async function readSourceOffsets(
  leader: KafkaConnection,
  routes: readonly Route[],
): Promise<(SourceOffsets | string)[]> {
  const lists = await Promise.all([
    requestOffsets(leader, routes, earliest),
    requestOffsets(leader, routes, latest, { readCommitted: true }),
    requestOffsets(leader, routes, latest),
  ])
  const byName = lists.map(list => new Map(list.map(each => [toPartitionName(each), each])))
  return routes.map(({ name }) => {
    const results = byName.map(each => each.get(name))
    const problem = results.map(each => responseProblem('source', each)).find(each => each !== null)
    const [logStartOffset = 0, lastStableOffset = 0, highWatermark = 0] = results.map(
      each => each?.offset,
    )
    return problem ?? { logStartOffset, lastStableOffset, highWatermark }
  })
}

async function readEpochEnds(
  leader: KafkaConnection,
  routes: readonly Route[],
  checkpoints: readonly Checkpoint[],
): Promise<Map<string, EpochEnd>> {
  const queries = routes
    .map(({ topic, partition, sourceEpoch: currentLeaderEpoch }, index) => {
      const { epoch: leaderEpoch } = checkpoints[index] as Checkpoint
      return { topic, partition, currentLeaderEpoch, leaderEpoch }
    })
    .filter(each => each.leaderEpoch >= 0 && each.currentLeaderEpoch >= 0)
  // The plan accepts a source without epochs only with the user's consent.
  if (queries.length === 0 || leader.versionOf(apis.offsetForLeaderEpoch) === null) return new Map()
  const topics = groupByTopic(queries, each => each).map(({ name, partitions }) => ({
    topic: name,
    partitions,
  }))
  const response = await leader.request(apis.offsetForLeaderEpoch, { replicaId: -1, topics })
  return new Map(
    response.topics.flatMap(({ topic, partitions }) =>
      partitions.map(each => [partitionName(topic, each.partition), each] as const),
    ),
  )
}

function findStop(route: Route, position: Position, epochEnd: EpochEnd | undefined): Stop | null {
  const { checkpoint, source, target, offset } = position
  const { stop, epoch } = checkpoint
  const readEndOffset = checkpoint.readEndOffset ?? 0
  if (stop !== null && !isGap(stop) && !isUnreadable(stop)) return stop
  if (target.logEndOffset > readEndOffset) return stops.noCheckpoint(route)
  const hasDiverged =
    epochEnd === undefined
      ? source.highWatermark < readEndOffset
      : epochEnd.leaderEpoch !== epoch || epochEnd.endOffset < readEndOffset
  if (hasDiverged) return stops.truncated(route, readEndOffset)
  if (offset < source.logStartOffset) return stops.overtaken(route, offset, source.logStartOffset)
  // An append that was in flight at the time of the stop may have delivered the missing records.
  return stop?.offset === offset ? stop : null
}

export type VerifiedPosition = Position & { readonly stop: Stop | null }

/**
 * Returns each partition's position, or the reason why it is unavailable. All routes must have the
 * same leaders. A concurrent copier can cause a spurious stop, but it also changes the checkpoint's
 * version, so the caller must confirm that version before reporting a stop.
 */
export async function readPositions(
  context: MirrorContext,
  routes: readonly Route[],
): Promise<(VerifiedPosition | string)[]> {
  const { sourceLeaderId, targetLeaderId } = routes[0] as Route
  const checkpoints = await readCheckpoints(context.target, routes)
  const [sources, epochEnds] = await withLeader(
    context,
    ['source', sourceLeaderId, 'data'],
    leader =>
      Promise.all([readSourceOffsets(leader, routes), readEpochEnds(leader, routes, checkpoints)]),
  )
  const query = { expectedEndOffset: -1, records: null, padToOffset: -1, logStartOffset: -1 }
  const partitions = routes.map(({ mirror: { topicId }, partition }) => ({
    topicId,
    partition,
    ...query,
  }))
  const targets = await withLeader(context, ['target', targetLeaderId, 'data'], leader =>
    leader.request(privateApis.appendAt, { timeoutMs: 0, partitions }),
  )
  return routes.map((route, index) => {
    const checkpoint = checkpoints[index] as Checkpoint
    const source = sources[index] as SourceOffsets | string
    const epochEnd = epochEnds.get(route.name)
    if (typeof source === 'string') return source
    const problem =
      responseProblem('target', targets.partitions[index]) ??
      (epochEnd && responseProblem('source', epochEnd))
    if (typeof problem === 'string') return problem
    // A deposed leader that has not noticed it lacks newer epochs, which is not a truncation.
    if (epochEnd !== undefined && (route.sourceEpoch < checkpoint.epoch || epochEnd.endOffset < 0))
      return `The source's leader does not know leader epoch ${checkpoint.epoch}.`
    const target = targets.partitions[index] as TargetOffsets
    const offset =
      checkpoint.readEndOffset === null
        ? source.logStartOffset
        : resumeOffset(checkpoint, target.logEndOffset)
    const position = { checkpoint, source, target, offset }
    return { ...position, stop: findStop(route, position, epochEnd) }
  })
}
