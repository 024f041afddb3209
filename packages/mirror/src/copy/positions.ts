/** Reads where partitions stand on both clusters, and decides whether their copy may continue. */
import { toPartitionName } from '@trimaran/client/partition-name'
import type { MirrorContext } from '../context.ts'
import {
  byPartition,
  failureMessage,
  type LogBounds,
  requestBounds,
  requestEpochEnds,
  requestMirrorEnds,
  responseProblem,
  withLeader,
} from '../requests.ts'
import { type Checkpoint, readCheckpoints, resumeOffset } from './checkpoints.ts'
import { isCompactedEpoch } from './compacted-epochs.ts'
import { checkGaps, hasGap } from './gaps.ts'
import { onSource, type Route } from './routes.ts'
import { isGap, isRejected, isUnreadable, type Stop, stopOf } from './stops.ts'

interface TargetOffsets {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
}

export interface Position {
  readonly checkpoint: Checkpoint
  readonly source: LogBounds
  readonly target: TargetOffsets
  /** Every committed source record below this offset is on the target. */
  readonly offset: number
}

type EpochEnd = Awaited<ReturnType<typeof requestEpochEnds>>[number]

/** `epochEnd` is the source's end of the checkpoint's epoch, if it has epochs. */
export const isTruncated = (
  { epoch, readEndOffset }: Checkpoint,
  source: LogBounds,
  epochEnd: EpochEnd | undefined,
): boolean =>
  epochEnd === undefined
    ? source.end < (readEndOffset ?? 0)
    : epochEnd.leaderEpoch !== epoch || epochEnd.endOffset < (readEndOffset ?? 0)

function findStop(route: Route, position: Position, epochEnd: EpochEnd | undefined): Stop | null {
  const { checkpoint, source, target, offset } = position
  const { stop } = checkpoint
  const readEndOffset = checkpoint.readEndOffset ?? 0
  if (stop !== null && !isGap(stop) && !isUnreadable(stop) && !isRejected(stop)) return stop
  if (target.logEndOffset > readEndOffset) return stopOf('no-checkpoint', route)
  const hasDiverged = isTruncated(checkpoint, source, epochEnd)
  if (hasDiverged) return stopOf('truncated', route, readEndOffset)
  // `checkGaps` decides about any other gap.
  if (hasGap(position)) return stop?.needsConsent ? stop : null
  // An append that was in flight at the time of the stop may have delivered the missing records.
  return stop?.offset === offset ? stop : null
}

/** Without a stop, the copy may skip a gap below the source's log start, if that was decided. */
export type VerifiedPosition = Position & { readonly stop: Stop | null }

type Result = VerifiedPosition | string

/** If the groups are unavailable, so are the partitions with a gap, but not the others. */
async function decideGaps(
  { source }: MirrorContext,
  routes: readonly Route[],
  results: Result[],
  decidesGap: (route: Route) => boolean,
): Promise<Result[]> {
  const isUndecided = (each: Result, index: number): each is VerifiedPosition =>
    typeof each !== 'string' && each.stop === null && hasGap(each) && decidesGap(routes[index]!)
  const undecided = results.flatMap((each, index) =>
    isUndecided(each, index) ? { ...each, sourceTopicId: routes[index]!.mirror.sourceTopicId } : [],
  )
  if (undecided.length === 0) return results
  const stops = await checkGaps(source, undecided).catch(failureMessage)
  return results.map((each, index) => {
    if (!isUndecided(each, index)) return each
    if (typeof stops === 'string') return stops
    return { ...each, stop: stops.get(toPartitionName(each.source)) ?? null }
  })
}

/**
 * Returns each partition's position, or the reason why it is unavailable. All routes must have the
 * same leaders. A concurrent copier can cause a spurious stop, but it also changes the checkpoint's
 * version, so the caller must confirm that version before reporting a stop.
 */
export async function readPositions(
  context: MirrorContext,
  routes: readonly Route[],
  { decidesGap = (_route: Route): boolean => true } = {},
): Promise<Result[]> {
  const { sourceLeaderId, targetLeaderId } = routes[0] as Route
  const checkpoints = await readCheckpoints(context.target, routes)
  const epochs = routes.map((route, index) => ({
    ...onSource(route),
    leaderEpoch: checkpoints[index]!.epoch,
  }))
  const [sources, epochEnds] = await withLeader(context, ['source', sourceLeaderId], leader =>
    Promise.all([
      requestBounds(leader, routes),
      requestEpochEnds(leader, epochs).then(byPartition),
    ]),
  )
  const partitions = routes.map(route => ({ ...route, topicId: route.mirror.topicId }))
  const targets = await withLeader(context, ['target', targetLeaderId], leader =>
    requestMirrorEnds(leader, partitions),
  )
  const verify = async (route: Route, index: number): Promise<Result> => {
    const [checkpoint, source, target] = [checkpoints[index]!, sources[index]!, targets[index]!]
    const epochEnd = epochEnds.get(route.name)
    const problem =
      responseProblem('source', source) ??
      responseProblem('target', target) ??
      (epochEnd && responseProblem('source', epochEnd))
    if (typeof problem === 'string') return problem
    // A deposed leader that has not noticed it lacks newer epochs, which is not a truncation.
    if (epochEnd !== undefined && (route.sourceEpoch < checkpoint.epoch || epochEnd.endOffset < 0))
      return `The source's leader does not know leader epoch ${checkpoint.epoch}.`
    const offset =
      checkpoint.readEndOffset === null
        ? source.start
        : resumeOffset(checkpoint, target.logEndOffset)
    const position = { checkpoint, source, target, offset }
    const stop = findStop(route, position, epochEnd)
    if (stop?.kind !== 'truncated' || epochEnd === undefined) return { ...position, stop }
    const isIntact = await isCompactedEpoch(context, route, position, epochEnd).catch(
      failureMessage,
    )
    if (typeof isIntact === 'string') return isIntact
    const known = { ...epochEnd, leaderEpoch: checkpoint.epoch }
    return { ...position, stop: isIntact ? findStop(route, position, known) : stop }
  }
  const results = await Promise.all(routes.map(verify))
  return decideGaps(context, routes, results, decidesGap)
}
