/** `trimaran mirror status`. It changes nothing, and does not depend on a running copier. */
import { RequestRound } from '@trimaran/admin/request-round'
import { findBlockingTransactions } from '@trimaran/admin/transaction-snapshot'
import { sleepFor } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { ClusterLogs } from './cluster-logs.ts'
import type { MirrorContext } from './context.ts'
import { readCheckpoints } from './copy/checkpoints.ts'
import { readPositions } from './copy/positions.ts'
import { estimateRemainingMs, isBlocked, lagOf } from './copy/progress.ts'
import { leaderPair, readRoutes, type Route } from './copy/routes.ts'
import type { Stop } from './copy/stops.ts'
import { type CutoverDetails, withDetails } from './cutover/details.ts'
import { findWrongFences } from './cutover/fence.ts'
import { findLaterWrites } from './cutover/later-writes.ts'
import { matchesAny, matchesTopic } from './plan/selection.ts'
import {
  brokerTimeoutMs,
  byPartition,
  failureMessage,
  requestBounds,
  responseProblem,
  withLeader,
} from './requests.ts'
import { describeMirrors, type Mirror } from './target-state.ts'

/** A field is absent if it is unknown or not applicable. */
interface PartitionStatus {
  readonly copiedOffset?: number
  /** The source's high watermark. */
  readonly sourceEndOffset?: number
  readonly lag?: number
  /** The offsets that the source deleted before they were copied, and that the copy skipped. */
  readonly missedOffsets?: number
  readonly stop?: Stop | null
  /** Why the partition could not be inspected, or how its fence contradicts its state. */
  readonly problem?: string | null
  /** The source's last stable offset, if the copy is waiting there for a transaction. */
  readonly blockedOffset?: number | undefined
  blockingTransaction?: string
  /** The offsets that the source has gained since the promotion, if a producer wrote any. */
  readonly laterWrites?: number
  /** The gained offsets that could not be inspected, because the source has deleted them. */
  readonly deletedOffsets?: number | null
}

export interface TopicStatus extends Pick<Mirror, 'name' | 'state'> {
  readonly step: NonNullable<CutoverDetails['step']> | null
  readonly partitions: readonly (PartitionStatus & { readonly partition: number })[]
}

interface MirrorStatus {
  readonly topics: readonly TopicStatus[]
  /** The sum of the known lags. */
  readonly lag: number
  readonly remainingMs: number | null
}

async function observeMirroring(context: MirrorContext, routes: readonly Route[]) {
  const positions = await readPositions(context, routes)
  const hasStop = positions.some(each => typeof each !== 'string' && each.stop !== null)
  const checkpoints = hasStop ? await readCheckpoints(context.target, routes) : []
  return positions.map((position, index): PartitionStatus => {
    if (typeof position === 'string') return { problem: position }
    const { offset: copiedOffset, source } = position
    // If a copier has changed the checkpoint in the meantime, its verdict is the newer one.
    const { version, stop: storedStop } = checkpoints[index] ?? position.checkpoint
    const found = version === position.checkpoint.version ? position.stop : storedStop
    const stop = found && { kind: found.kind, message: found.message }
    const blockedOffset = isBlocked(position) ? source.stable : undefined
    const { missedOffsets } = position.checkpoint
    const progress = { copiedOffset, sourceEndOffset: source.end, lag: lagOf(position) }
    return { ...progress, missedOffsets, stop, blockedOffset }
  })
}

async function observePromoted(context: MirrorContext, routes: readonly Route[]) {
  const sources = await withLeader(context, ['source', routes[0]!.sourceLeaderId], leader =>
    requestBounds(leader, routes),
  )
  const intact = [...new Set(routes.flatMap(each => (each.stop === null ? each.mirror : [])))]
  const topics = new Map(intact.map(each => [each.name, withDetails(each)]))
  const logs = new ClusterLogs(context.source, 'source', intact)
  const observations: PartitionStatus[] = []
  for (const bounds of sources) {
    const topic = topics.get(bounds.topic)
    const problem = responseProblem('source', bounds)
    // Every record in a recreated topic is a later write.
    const copiedOffset = topic?.ends?.[bounds.partition] ?? 0
    const writes =
      problem === null && topic
        ? await findLaterWrites(logs, topic, bounds)
        : { laterWrites: bounds.end }
    const status = { copiedOffset, sourceEndOffset: bounds.end, ...writes }
    observations.push(problem === null ? status : { problem })
  }
  return observations
}

/** Returns the status of a partition whose leaders cannot or need not be queried. */
function statusFromRoute({ mirror, stop, problem, ...route }: Route): PartitionStatus | null {
  if (mirror.state === 'mirroring')
    return stop !== null ? { stop } : problem === null ? null : { problem }
  if (stop?.kind === 'other-cluster')
    return { problem: `The source is not the cluster ${mirror.sourceClusterId}. Check --source.` }
  // After the promotion, users may delete the source topic or add partitions to the target.
  if (stop?.kind === 'deleted' || route.isOnlyOnTarget) return { laterWrites: 0 }
  return route.sourceLeaderId < 0 ? { problem } : null
}

async function takeSample(context: MirrorContext, topics: readonly string[]) {
  const all = await describeMirrors(context.target)
  const mirrors = all.filter(({ name }) => topics.length === 0 || matchesAny(topics, name))
  const missing = topics.filter(pattern => !all.some(({ name }) => matchesTopic(pattern, name)))
  if (missing.length > 0) throw new CliError(`The target has no mirror of ${missing.join(', ')}.`)
  const followed = mirrors.filter(({ state }) => state === 'mirroring' || state === 'promoted')
  const routes = await readRoutes(context, followed)
  const observations = new Map(routes.map(route => [route.name, statusFromRoute(route) ?? {}]))
  const available = routes.filter(route => statusFromRoute(route) === null)
  const groups = Map.groupBy(available, route => `${route.mirror.state} ${leaderPair(route)}`)
  await Promise.all(
    Array.from(groups.values(), async group => {
      const observe = group[0]?.mirror.state === 'mirroring' ? observeMirroring : observePromoted
      const results = await observe(context, group).catch((error: unknown) =>
        group.map(() => ({ problem: failureMessage(error) })),
      )
      for (const [index, each] of results.entries()) observations.set(group[index]!.name, each)
    }),
  )
  const intact = available.filter(each => !each.stop && !observations.get(each.name)?.problem)
  const fences = await findWrongFences(context.source, new Set(intact.map(each => each.mirror)))
  for (const { name, topic } of intact.filter(each => fences.has(each.topic)))
    observations.set(name, { ...observations.get(name), problem: fences.get(topic)! })
  const statuses = [...observations.values()]
  const lag = statuses.reduce((sum, each) => sum + (each.lag ?? 0), 0)
  const isHealthy = statuses.every(each => !each.stop && !each.problem)
  return { mirrors, routes, observations, lag, isHealthy, atMs: context.clock.monotonicMs() }
}

type Sample = Awaited<ReturnType<typeof takeSample>>

/** Names the transactions that block both samples, if the source's version and ACLs allow it. */
async function nameBlockers({ source }: MirrorContext, first: Sample, last: Sample): Promise<void> {
  const offsetIn = (sample: Sample, name: string) => sample.observations.get(name)?.blockedOffset
  const blocked = last.routes.filter(
    ({ name }) => offsetIn(last, name) === (offsetIn(first, name) ?? -1),
  )
  if (blocked.length === 0) return
  const { topics } = await source.metadata([...new Set(blocked.map(each => each.topic))])
  const found = await findBlockingTransactions(new RequestRound(source, brokerTimeoutMs), topics)
  const open = found.blockingTransactions
  const oldest = byPartition(open.toSorted((a, b) => b.startOffset - a.startOffset))
  for (const { name } of blocked) {
    const { producer, transactionalId, startOffset = offsetIn(last, name) } = oldest.get(name) ?? {}
    let message = `Waiting for the open transaction at offset ${startOffset}`
    if (producer) message += `, producer ID ${producer.producerId}`
    if (transactionalId) message += `, transactional ID ${JSON.stringify(transactionalId)}`
    last.observations.get(name)!.blockingTransaction = `${message}.`
  }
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
  if (!isSettled) await sleepFor(context.clock, sampleIntervalMs)
  const last = isSettled ? first : await takeSample(context, topics)
  await nameBlockers(context, first, last)
  const routes = Map.groupBy(last.routes, each => each.topic)
  const statusOf = ({ name, partition }: Route) => ({ partition, ...last.observations.get(name) })
  return {
    topics: last.mirrors.map(withDetails).map(({ name, state, step = null }) => ({
      name,
      state,
      step,
      partitions: routes.get(name)?.map(statusOf) ?? [],
    })),
    lag: last.lag,
    remainingMs: last.isHealthy ? estimateRemainingMs(first, last) : null,
  }
}
