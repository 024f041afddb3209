/** `trimaran mirror status`. It changes nothing, and does not depend on a running copier. */
import { CliError } from '@trimaran/common/tool'
import { type MirrorContext, pause } from './context.ts'
import { readCheckpoints } from './copy/checkpoints.ts'
import { readPositions, readSourceOffsets, type VerifiedPosition } from './copy/positions.ts'
import {
  blockedMessage,
  describeBlocker,
  estimateRemainingMs,
  isBlocked,
  lagOf,
  transactionLookupsMax,
} from './copy/progress.ts'
import { failureMessage, withLeader } from './copy/requests.ts'
import { leaderPair, readRoutes, type Route } from './copy/routes.ts'
import type { Stop } from './copy/stops.ts'
import { Cutover, withDetails } from './cutover/cutover.ts'
import { type CutoverDetails, decodeDetails } from './cutover/details.ts'
import { hasLaterWrites } from './cutover/replay.ts'
import { describeMirrors, type Mirror } from './target-state.ts'

/** Null means unknown or not applicable. */
interface PartitionStatus {
  readonly partition: number
  readonly copiedOffset: number | null
  /** The source's high watermark. */
  readonly sourceEndOffset: number | null
  readonly lag: number | null
  readonly stop: Stop | null
  /** Why the partition could not be inspected. */
  readonly problem: string | null
  readonly blockingTransaction: string | null
  /** The offsets that the source has gained since the promotion, if a producer wrote any. */
  readonly laterWrites: number | null
}

export interface TopicStatus extends Pick<Mirror, 'name' | 'state'> {
  readonly step: NonNullable<CutoverDetails['step']> | null
  readonly partitions: readonly PartitionStatus[]
}

export interface MirrorStatus {
  readonly topics: readonly TopicStatus[]
  /** The sum of the known lags. */
  readonly lag: number
  readonly remainingMs: number | null
}

interface Observation {
  readonly route: Route
  readonly position?: VerifiedPosition
  status: PartitionStatus
}

const unknown = {
  copiedOffset: null,
  sourceEndOffset: null,
  lag: null,
  stop: null,
  problem: null,
  blockingTransaction: null,
  laterWrites: null,
}

const observed = (route: Route, status: Partial<PartitionStatus>): Observation => ({
  route,
  status: { partition: route.partition, ...unknown, ...status },
})

async function observeMirroring(
  context: MirrorContext,
  routes: readonly Route[],
): Promise<Observation[]> {
  const positions = await readPositions(context, routes)
  const hasStop = positions.some(each => typeof each !== 'string' && each.stop !== null)
  const checkpoints = hasStop ? await readCheckpoints(context.target, routes) : []
  return positions.map((position, index) => {
    const route = routes[index] as Route
    if (typeof position === 'string') return observed(route, { problem: position })
    const { offset: copiedOffset, source } = position
    // If a copier has changed the checkpoint in the meantime, its verdict is the newer one.
    const { version, stop: storedStop } = checkpoints[index] ?? position.checkpoint
    const found = version === position.checkpoint.version ? position.stop : storedStop
    const stop = found && { kind: found.kind, message: found.message }
    const status = {
      copiedOffset,
      sourceEndOffset: source.highWatermark,
      lag: lagOf(position),
      stop,
    }
    return { ...observed(route, status), position }
  })
}

async function observePromoted(
  context: MirrorContext,
  routes: readonly Route[],
): Promise<Observation[]> {
  const { sourceLeaderId } = routes[0] as Route
  const offsets = await withLeader(context, ['source', sourceLeaderId, 'data'], leader =>
    readSourceOffsets(leader, routes),
  )
  const mirrors = new Set(routes.map(each => each.mirror))
  const topics = new Map(Array.from(mirrors, each => [each, withDetails(each)]))
  const intact = routes.filter(each => each.stop === null).map(each => topics.get(each.mirror)!)
  const logs = new Cutover(context, intact).source
  const observations: Observation[] = []
  for (const [index, source] of offsets.entries()) {
    const route = routes[index] as Route
    if (typeof source === 'string') {
      observations.push(observed(route, { problem: source }))
      continue
    }
    const topic = topics.get(route.mirror)!
    const { logStartOffset: start, lastStableOffset: stable, highWatermark: end } = source
    // Every record in a new partition or a recreated topic is a later write.
    const copiedOffset = route.stop === null ? (topic.ends?.[route.partition] ?? 0) : 0
    const isWritten =
      end > copiedOffset &&
      (route.stop !== null || (await hasLaterWrites(logs, topic, { ...route, start, stable, end })))
    const laterWrites = isWritten ? end - copiedOffset : 0
    observations.push(observed(route, { copiedOffset, sourceEndOffset: end, laterWrites }))
  }
  return observations
}

/** Returns the status of a partition whose leaders cannot or need not be queried. */
function statusFromRoute({
  mirror,
  stop,
  problem,
  ...route
}: Route): Partial<PartitionStatus> | null {
  if (mirror.state === 'mirroring')
    return stop !== null ? { stop } : problem === null ? null : { problem }
  if (route.isOtherCluster)
    return { problem: `The source is not the cluster ${mirror.sourceClusterId}. Check --source.` }
  // After the promotion, users may delete the source topic or add partitions to the target.
  if (route.isAbsentOnSource) return { laterWrites: 0 }
  return route.sourceLeaderId < 0 ? { problem } : null
}

async function takeSample(context: MirrorContext, topics: readonly string[]) {
  const mirrors = await describeMirrors(context.target, topics.length === 0 ? null : topics)
  const names = new Set(mirrors.map(each => each.name))
  const missing = topics.filter(name => !names.has(name))
  if (missing.length > 0) throw new CliError(`The target has no mirror of ${missing.join(', ')}.`)
  const routes = await readRoutes(
    context,
    mirrors.filter(({ state }) => state === 'mirroring' || state === 'promoted'),
  )
  const observations = new Map(
    routes.map(route => [route.name, observed(route, statusFromRoute(route) ?? {})]),
  )
  const available = routes.filter(route => statusFromRoute(route) === null)
  const groups = Map.groupBy(available, route => `${route.mirror.state} ${leaderPair(route)}`)
  await Promise.all(
    Array.from(groups.values(), async group => {
      const observe = group[0]?.mirror.state === 'mirroring' ? observeMirroring : observePromoted
      const results = await observe(context, group).catch((error: unknown) =>
        group.map(route => observed(route, { problem: failureMessage(error) })),
      )
      for (const each of results) observations.set(each.route.name, each)
    }),
  )
  const statuses = Array.from(observations.values(), each => each.status)
  const lag = statuses.reduce((sum, each) => sum + (each.lag ?? 0), 0)
  const isHealthy = statuses.every(each => each.stop === null && each.problem === null)
  return { mirrors, observations, lag, isHealthy, atMs: context.clock.monotonicMs() }
}

/** A second sample gives the rate, and shows whether a failure or a transaction persists. */
const sampleIntervalMs = 1000

/** Describes the given topics, or all mirrors. */
export async function mirrorStatus(
  context: MirrorContext,
  topics: readonly string[] = [],
): Promise<MirrorStatus> {
  const first = await takeSample(context, topics)
  const isSettled = first.lag === 0 && first.isHealthy
  if (!isSettled) await pause(context, sampleIntervalMs)
  const last = isSettled ? first : await takeSample(context, topics)
  let lookups = 0
  for (const [name, each] of last.observations) {
    const { route, position } = each
    const earlier = first.observations.get(name)?.position
    if (position === undefined || !isBlocked(position)) continue
    const offset = position.source.lastStableOffset
    if (offset !== earlier?.source.lastStableOffset) continue
    const blockingTransaction =
      ++lookups > transactionLookupsMax
        ? `${blockedMessage(offset)}.`
        : await describeBlocker(context.source, route, offset)
    each.status = { ...each.status, blockingTransaction }
  }
  const byTopic = Map.groupBy(last.observations.values(), each => each.route.topic)
  return {
    topics: last.mirrors
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, state, details }) => ({
        name,
        state,
        step: decodeDetails(details).step ?? null,
        partitions: (byTopic.get(name) ?? []).map(each => each.status),
      })),
    lag: last.lag,
    remainingMs: last.isHealthy ? estimateRemainingMs(first, last) : null,
  }
}
