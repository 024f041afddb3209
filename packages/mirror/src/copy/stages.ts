/** The stages of the copier's pipeline. Each call serves many partitions of the same leader. */
import { formatKafkaError } from '@trimaran/client'
import { freeBuffer } from '@trimaran/common'
import { errorCodes, privateApis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import {
  byPartition,
  failureMessage,
  requestRecords,
  responseProblem,
  withLeader,
} from '../requests.ts'
import { type Checkpoint, writeCheckpoints } from './checkpoints.ts'
import { type Chunk, filterBatches } from './chunks.ts'
import { hasGap } from './gaps.ts'
import { isCurrent, type PartitionCopy, type Session } from './partition-copy.ts'
import { readPositions, type VerifiedPosition } from './positions.ts'
import { onSource, type Route } from './routes.ts'
import {
  acceptGap,
  nextAppend,
  nextCheckpoint,
  recordRejection,
  recordStop,
  skipGap,
} from './transitions.ts'

/** Verifies the partitions' positions, and opens a session for each that may continue. */
export async function openSessions(
  context: MirrorContext,
  copies: readonly PartitionCopy[],
): Promise<void> {
  const routes = copies.map(each => each.route)
  // The groups cannot change the user's decision, and may be unavailable for good.
  const consented = new Set(copies.filter(each => each.hasConsent).map(each => each.route))
  try {
    const decidesGap = (route: Route): boolean => !consented.has(route)
    const positions = await readPositions(context, routes, { decidesGap })
    const updates: { copy: PartitionCopy; route: Route; checkpoint: Checkpoint }[] = []
    const accepted = new Set<PartitionCopy>()
    for (const [index, copy] of copies.entries()) {
      // After a leader change, another call may have been faster.
      if (copy.session !== null) continue
      const route = routes[index] as Route
      const position = positions[index] as VerifiedPosition | string
      if (typeof position === 'string') {
        copy.fail(position)
        continue
      }
      copy.observe(position)
      const { stop, target } = position
      // A failover can still drop what is above the high watermark.
      if (target.highWatermark < target.logEndOffset)
        copy.fail('The target has not replicated the last append yet.')
      else if (stop === null ? !hasGap(position) : copy.retries(stop)) copy.open(route, position)
      else if (stop === null && decidesGap(route))
        updates.push({ copy, route, checkpoint: skipGap(position) })
      else if (stop === null || copy.accepts(stop)) {
        accepted.add(copy)
        updates.push({ copy, route, checkpoint: acceptGap(position) })
      } else if (stop.message === copy.stop?.message) copy.halt(stop)
      else updates.push({ copy, route, checkpoint: recordStop(position, stop) })
    }
    if (context.signal.aborted) return
    await writeCheckpoints(context.target, updates)
    for (const { copy, route, checkpoint } of updates) {
      if (checkpoint.stop !== null) copy.halt(checkpoint.stop)
      else copy.skip(checkpoint)
      if (accepted.has(copy))
        context.onEvent({ kind: 'info', message: `Accepted the gap in ${route.name}.` })
    }
  } catch (error) {
    const message = failureMessage(error)
    for (const copy of copies) if (copy.session === null) copy.fail(message)
  }
}

/** Partitions without a backlog are polled, because a long poll would delay all the others. */
const pollIntervalMs = 250
/** Gives a tiered source time to read from remote storage. */
const backlogWaitMs = 500
/** A few partitions fill a response, so listing all would make the copy quadratic. */
const backlogsPerFetchMax = 64
/** A response may cut off each partition's last batch, so a small share would waste bandwidth. */
const partitionBytesMin = 2 * 1024 * 1024

/**
 * Queues a chunk for the sessions that have waited longest. Returns the bytes fetched, or null if
 * the source withheld the response because of a quota. The connection then delays the next request
 * by the throttle time.
 */
export async function fetchStage(
  context: MirrorContext,
  leaderId: number,
  due: readonly Session[],
  maxBytes: number,
): Promise<number | null> {
  let backlogs = 0
  const sessions = due
    .toSorted((a, b) => a.fetchAtMs - b.fetchAtMs)
    .filter(each => !each.hasBacklog || ++backlogs <= backlogsPerFetchMax)
  const fetches = sessions.map(({ route, fetchOffset }) => ({ ...onSource(route), fetchOffset }))
  const limits = {
    maxBytes,
    maxWaitMs: backlogs > 0 ? backlogWaitMs : 0,
    partitionMaxBytes: Math.max(partitionBytesMin, Math.floor(maxBytes / Math.max(1, backlogs))),
  }
  const requestedAtMs = context.clock.wallMs()
  const results = await withLeader(context, ['source', leaderId, 'fetch'], leader =>
    requestRecords(leader, fetches, limits),
  ).then(byPartition, failureMessage)
  if (typeof results === 'string') {
    for (const { copy } of sessions.filter(isCurrent)) copy.fail(results, { keepsQueue: true })
    return 0
  }
  const times = { requestedAtMs, receivedAtMs: context.clock.wallMs() }
  const nowMs = context.clock.monotonicMs()
  // A common schedule puts all idle partitions into one request.
  const pollAtMs = (Math.floor(nowMs / pollIntervalMs) + 1) * pollIntervalMs
  let fetchedBytes = 0
  for (const [index, session] of sessions.entries()) {
    const result = results.get(session.route.name)
    if (result === undefined || !isCurrent(session)) continue
    const problem = responseProblem('source', result)
    if (problem !== null) {
      session.copy.fail(problem, { keepsQueue: true })
      continue
    }
    const { logStartOffset: start, lastStableOffset: stable, highWatermark: end } = result
    const source = { topic: result.topic, partition: result.partition, start, stable, end }
    const batches = filterBatches(session.route, session.fetchOffset, result)
    const chunk = { ...batches, ...times, source, fetchedBytes: result.records?.length ?? 0 }
    fetchedBytes += chunk.fetchedBytes
    session.hasBacklog = chunk.endOffset < chunk.source.stable
    if (session.hasBacklog && chunk.endOffset === session.fetchOffset && chunk.stop === null) {
      // The response was full, so the partition keeps its turn. The first one always has room.
      if (index === 0)
        session.copy.fail('The source returned no records below its last stable offset.', {
          keepsQueue: true,
        })
      continue
    }
    session.queue.push(chunk)
    session.fetchOffset = chunk.endOffset
    session.fetchAtMs = session.hasBacklog ? nowMs : pollAtMs
  }
  for (const { records } of results.values()) if (records !== null) freeBuffer(records)
  return results.size === 0 ? null : fetchedBytes
}

/** How long one partition with a slow follower can delay the others of its leader. */
const appendTimeoutMs = 5000

/**
 * These errors concern the content of an append, so a retry would get them again. Other errors that
 * Kafka does not call retriable mean that another copier was first, or that the state has changed.
 */
const rejections: ReadonlySet<number> = new Set([
  errorCodes.INVALID_RECORD,
  errorCodes.INVALID_REQUEST,
  errorCodes.OFFSET_OUT_OF_RANGE,
])

/** Stores the checkpoints, appends each session's oldest chunk, and returns the bytes appended. */
export async function appendStage(
  context: MirrorContext,
  leaderId: number,
  sessions: readonly Session[],
  padOffsetOf: (route: Route) => number,
): Promise<number> {
  const steps = sessions.map(session => {
    const { route } = session.copy
    const chunk = session.queue[0] as Chunk
    const checkpoint = nextCheckpoint(route, session.position, chunk)
    const append =
      checkpoint.stop === null
        ? nextAppend(route, session.position, chunk, padOffsetOf(route))
        : null
    return { session, route, chunk, checkpoint, append }
  })
  const partitions = steps.flatMap(each => each.append ?? [])
  let appendedBytes = 0
  try {
    await writeCheckpoints(
      context.target,
      steps.filter(each => each.checkpoint !== each.session.position.checkpoint),
    )
    if (context.signal.aborted) return 0
    const response =
      partitions.length === 0
        ? null
        : await withLeader(context, ['target', leaderId, 'fetch'], leader =>
            leader.request(privateApis.appendAt, { timeoutMs: appendTimeoutMs, partitions }),
          )
    const rejected: { session: Session; route: Route; checkpoint: Checkpoint }[] = []
    let index = 0
    for (const { session, route, chunk, checkpoint, append } of steps) {
      const result = append === null ? undefined : response?.partitions[index++]
      const problem = append === null ? null : responseProblem('target', result)
      if (!isCurrent(session)) continue
      if (checkpoint.stop !== null) session.copy.halt(checkpoint.stop)
      else if (result !== undefined && rejections.has(result.errorCode)) {
        const reason = formatKafkaError(result.errorCode, result.errorMessage)
        rejected.push({
          session,
          route,
          checkpoint: recordRejection(session.position, checkpoint, reason),
        })
      } else if (problem !== null) session.copy.fail(problem)
      else {
        // The response's log end may include another copier's later append.
        const previous = session.position.target
        const end = Math.max(chunk.range?.[1] ?? previous.logEndOffset, append?.padToOffset ?? -1)
        const { logStartOffset } = result ?? previous
        const target = { logStartOffset, logEndOffset: end, highWatermark: end }
        session.copy.advance(session, {
          checkpoint,
          target,
          source: chunk.source,
          offset: chunk.endOffset,
        })
        appendedBytes += chunk.records.length
      }
    }
    await writeCheckpoints(context.target, rejected)
    for (const { session, checkpoint } of rejected) session.copy.halt(checkpoint.stop!)
  } catch (error) {
    const message = failureMessage(error)
    for (const session of sessions.filter(isCurrent)) session.copy.fail(message)
  }
  return appendedBytes
}
