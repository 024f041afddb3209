/** `trimaran mirror status`. It changes nothing, and does not depend on a running copier. */
import { RequestRound } from '@trimaran/admin/request-round'
import { findBlockingTransactions } from '@trimaran/admin/transaction-snapshot'
import { toPartitionName } from '@trimaran/client/partition-name'
import { sleepFor } from '@trimaran/common'
import { planWarning } from '@trimaran/metadata/migration/plan-issues'
import { isOutdated } from '@trimaran/metadata/mirror-inventory'
import { observationAgeMs } from '@trimaran/metadata/mirror-observation'
import { ClusterLogs } from './cluster-logs.ts'
import type { MirrorContext } from './context.ts'
import { readCheckpoints } from './copy/checkpoints.ts'
import { readPositions } from './copy/positions.ts'
import { estimateRemainingMs, isBlocked, lagOf } from './copy/progress.ts'
import { leaderPair, readRoutes, type Route } from './copy/routes.ts'
import { withDetails } from './cutover/details.ts'
import { findWrongFences } from './cutover/fence.ts'
import { findLaterWrites } from './cutover/later-writes.ts'
import { takeInventory } from './inventory/current.ts'
import { listItems } from './inventory/items.ts'
import { divideTopics, readListing } from './inventory/topics.ts'
import { checkReadiness } from './plan/readiness.ts'
import {
  brokerTimeoutMs,
  byPartition,
  failureMessage,
  requestBounds,
  responseProblem,
  withLeader,
} from './requests.ts'
import { compareReturnedSource } from './standby/divergence.ts'
import { readObservations } from './standby/observations.ts'
import { partitionsOf } from './status/recorded.ts'
import {
  findMirrors,
  type MirrorStatus,
  type PartitionStatus,
  type TopicStatus,
  toInventoryStatus,
  toTopicStatus,
} from './status/report.ts'
import type { Mirror } from './target-state.ts'

export { recordedStatus } from './status/recorded.ts'
export type { MirrorStatus, TopicStatus }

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

type Observer = (context: MirrorContext, routes: readonly Route[]) => Promise<PartitionStatus[]>

/** After a failover the source is not fenced, and was expected to be ahead of the target. */
function observerOf(mirror: Mirror): Observer {
  if (mirror.state === 'mirroring') return observeMirroring
  return withDetails(mirror).sourceLostAtMs === undefined ? observePromoted : compareReturnedSource
}

async function takeSample(context: MirrorContext, patterns: readonly string[]) {
  const mirrors = await findMirrors(context.target, patterns)
  const followed = mirrors.filter(({ state }) => state === 'mirroring' || state === 'promoted')
  const routes = await readRoutes(context, followed)
  const observations = new Map(routes.map(route => [route.name, statusFromRoute(route) ?? {}]))
  const available = routes.filter(route => statusFromRoute(route) === null)
  const observers = new Map(followed.map(each => [each.name, observerOf(each)]))
  const groups = [...Map.groupBy(available, route => observers.get(route.topic)!)].flatMap(
    ([observe, own]) =>
      Array.from(Map.groupBy(own, leaderPair).values(), group => ({ observe, group })),
  )
  await Promise.all(
    groups.map(async ({ observe, group }) => {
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
  const blockedLag = statuses
    .filter(each => each.blockedOffset !== undefined)
    .reduce((sum, each) => sum + (each.lag ?? 0), 0)
  const isHealthy = statuses.every(each => !each.stop && !each.problem && !each.divergence)
  return {
    mirrors,
    routes,
    observations,
    lag,
    blockedLag,
    isHealthy,
    atMs: context.clock.monotonicMs(),
  }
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

/** The observations have a coordinator of their own, whose failure must not hide the lag. */
async function readGroupOffsetsAges({ target, clock }: MirrorContext, { mirrors }: Sample) {
  const partitions = mirrors.filter(each => each.state === 'mirroring').flatMap(partitionsOf)
  const ages = new Map<string, number | undefined>()
  const observations = await readObservations(target, partitions).catch(failureMessage)
  if (typeof observations === 'string')
    return {
      ages,
      issues: [planWarning(`Cannot read the age of the group offsets: ${observations}`)],
    }
  const nowMs = clock.wallMs()
  for (const [index, { groupOffsetsAtMs }] of observations.entries())
    ages.set(toPartitionName(partitions[index]!), observationAgeMs(groupOffsetsAtMs, nowMs))
  return { ages, issues: [] }
}

/** Findings about another cluster, or about a recreated topic, would be misleading. */
const promotableTopics = ({ routes }: Sample): string[] => [
  ...new Set(routes.flatMap(at => (at.mirror.state === 'mirroring' && !at.stop ? at.topic : []))),
]

/** A failure must not hide the comparison of the mirrored topics. */
const findUncopiedTopics = (context: MirrorContext, patterns: readonly string[]) =>
  readListing(context)
    .then(listing => divideTopics(context.target, listing, { topics: patterns }))
    .then(
      ({ unmirrored, replaced }) => ({ uncopiedTopics: [...unmirrored, ...replaced].toSorted() }),
      (error: unknown) => ({
        problem: `Cannot check for uncopied topics: ${failureMessage(error)}`,
      }),
    )

/**
 * The recorded groups and subjects have their own coordinator, whose failure must not hide the lag.
 */
async function compareInventory(
  context: MirrorContext,
  sample: Sample,
  patterns: readonly string[],
) {
  if (promotableTopics(sample).length === 0) return {}
  const sections = await takeInventory(context, patterns).catch(failureMessage)
  if (typeof sections === 'string') return { problem: `Cannot take the inventory: ${sections}` }
  const nowMs = context.clock.wallMs()
  const items = listItems(sections, each => isOutdated(each, nowMs))
  return toInventoryStatus(sections, items, patterns, nowMs)
}

/** The current lag and stops of these mirrors, for a promotion that is only rehearsed. */
export async function samplePartitions(context: MirrorContext, names: readonly string[]) {
  const { lag, observations } = await takeSample(context, names)
  return { lag, partitions: observations }
}

const uncomparedSchemas =
  'This command does not compare the schemas. Before you erase the source, check them with trimaran mirror salvage --dry-run.'

/** A second sample gives the rate, and shows whether a failure or a transaction persists. */
const sampleIntervalMs = 1000

/** Describes the given topics, or all mirrors. */
export async function mirrorStatus(
  context: MirrorContext,
  patterns: readonly string[] = [],
): Promise<MirrorStatus> {
  const first = await takeSample(context, patterns)
  const isSettled = first.lag === 0 && first.isHealthy
  const inventory: Partial<MirrorStatus> = await compareInventory(context, first, patterns)
  const exclude = inventory.differences?.flatMap(at => (at.kind === 'topic' ? at.name : []))
  const [findings] = await Promise.all([
    checkReadiness(context, { topics: promotableTopics(first), patterns, exclude }),
    isSettled ? null : sleepFor(context.clock, sampleIntervalMs),
  ])
  const last = isSettled ? first : await takeSample(context, patterns)
  await nameBlockers(context, first, last)
  const { ages, issues } = await readGroupOffsetsAges(context, last)
  const hasFailedOver = last.mirrors.some(each => withDetails(each).sourceLostAtMs !== undefined)
  const mayLackSchemas = hasFailedOver && last.mirrors.some(each => withDetails(each).copiesSchemas)
  const routes = Map.groupBy(last.routes, each => each.topic)
  const statusOf = ({ name, partition }: Route) => ({
    partition,
    ...last.observations.get(name),
    groupOffsetsAgeMs: ages.get(name),
  })
  return {
    isSourceChecked: true,
    topics: last.mirrors.map(each =>
      toTopicStatus(each, routes.get(each.name)?.map(statusOf) ?? []),
    ),
    lag: last.lag,
    remainingMs: last.isHealthy ? estimateRemainingMs(first, last) : null,
    ...inventory,
    issues: [...issues, ...findings, ...(mayLackSchemas ? [planWarning(uncomparedSchemas)] : [])],
    ...(hasFailedOver && (await findUncopiedTopics(context, patterns))),
  }
}
