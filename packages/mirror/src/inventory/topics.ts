/** Finds the selected topics of the source that are not being copied. */
import { ResponseError } from '@trimaran/admin/client'
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import { hasAuthorizer } from '@trimaran/admin/acls'
import { RequestRound } from '@trimaran/admin/request-round'
import type { ClusterClient, KafkaConnection } from '@trimaran/client'
import type { Difference, Selection } from '@trimaran/metadata/mirror-inventory'
import { apis, errorCodes } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { isSameTopic } from '../plan/decision.ts'
import { selectTopics, type TopicPatterns } from '../plan/selection.ts'
import { Rejection } from '../rejection.ts'
import { brokerTimeoutMs, listTopics, mayDescribeCluster } from '../requests.ts'
import { describeMirrors, findDeleted, type Mirror } from '../target-state.ts'

export interface TopicListing {
  readonly sourceClusterId: string
  readonly available: Awaited<ReturnType<typeof listTopics>>['topics']
  /** All mirrors of the target. */
  readonly mirrors: readonly Mirror[]
}

export async function readListing({ source, target }: MirrorContext): Promise<TopicListing> {
  const { clusterId: sourceClusterId, topics: available } = await listTopics(source)
  return { sourceClusterId, available, mirrors: await describeMirrors(target) }
}

/** Comparing with another cluster at the source's address would replace what is known. */
export function requireSource({ sourceClusterId }: TopicListing, expected: string): void {
  if (sourceClusterId !== expected)
    throw new Rejection(`The source is cluster ${sourceClusterId} instead of ${expected}.`)
}

/**
 * Divides the topics that match the patterns. `unmirrored` have no mirror, `replaced` have one that
 * is not a copy of the current topic, and the mirrors of `finished` have become ordinary topics.
 */
export async function divideTopics(
  target: ClusterClient,
  { sourceClusterId, available, mirrors }: TopicListing,
  patterns: TopicPatterns,
) {
  const byName = new Map(mirrors.map(each => [each.name, each]))
  const { names } = selectTopics([...available.values()], [], patterns)
  const stateless = names.filter(name => !byName.has(name))
  const unmirrored = stateless.length === 0 ? [] : await findDeleted(target, stateless)
  const replaced = names.filter(name => {
    const mirror = byName.get(name)
    if (mirror === undefined) return false
    if (mirror.state === 'returned' || mirror.sourceClusterId !== sourceClusterId) return true
    return !isSameTopic(mirror, available.get(name)!)
  })
  const finished = [...new Set(stateless).difference(new Set(unmirrored))]
  return { names, unmirrored, replaced, finished }
}

/** Managed services withhold them. The manual states that hidden topics then go unnoticed. */
async function readLogDirs(broker: KafkaConnection) {
  if (broker.versionOf(apis.describeLogDirs) === null) return []
  return describeLogDirs(broker, null).catch((error: unknown) => {
    if (error instanceof ResponseError) return []
    throw error
  })
}

/**
 * Metadata omits the topics that the user may not describe. Kafka lists them in its log directories
 * for a user with DESCRIBE on the cluster, which is the only way to learn that they are missing.
 */
async function findHidden(source: ClusterClient, listing: TopicListing, patterns: TopicPatterns) {
  if ((await source.anyBroker()).versionOf(apis.describeAcls) === null) return []
  if (!(await hasAuthorizer(source)) || !(await mayDescribeCluster(source))) return []
  const round = new RequestRound(source, brokerTimeoutMs)
  const lists = await Promise.all(
    (await source.metadata([])).brokers.map(({ nodeId }) => round.request(nodeId, readLogDirs)),
  )
  const stored = lists.flatMap(each => each ?? []).flatMap(each => each.replicas)
  const unlisted = new Set(stored.map(each => each.topic)).difference(listing.available)
  const candidates = Array.from(unlisted, name => ({ name, isInternal: false }))
  const { names } = selectTopics(candidates, [], patterns)
  // The topic may also have been created since the listing, or be in deletion.
  const { topics } = await source.metadata(names)
  return topics.flatMap(({ name, errorCode }) =>
    errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED ? (name ?? []) : [],
  )
}

const reasons = {
  hidden: 'The source user may not describe the topic. Grant it READ and DESCRIBE_CONFIGS.',
  replaced:
    "The target's topic is not a copy of the source's current one. Save the records that you need, and delete it on the target, so that trimaran mirror run copies it again.",
  unmirrored:
    'The topic is not being mirrored. To copy it, start or restart trimaran mirror run, and add it to any --topic options.',
  assumed:
    "The topic is not being mirrored, and the target has no record of the mirror's selection. Restart trimaran mirror run with --topic '*', or with a --topic for each topic that it is to copy.",
}

/** `causes` explains why a topic has no mirror, if the caller knows. */
export async function compareTopics(
  { source, target }: MirrorContext,
  listing: TopicListing,
  selection: Selection,
  causes: ReadonlyMap<string, string> = new Map(),
): Promise<{ count: number; differences: Difference[] }> {
  const { names, unmirrored, replaced } = await divideTopics(target, listing, selection)
  const hidden = await source.retry(() => findHidden(source, listing, selection))
  const fallback = selection.isAssumed ? reasons.assumed : reasons.unmirrored
  return {
    count: names.length + hidden.length,
    differences: [
      ...unmirrored.map(name => ({ name, reason: causes.get(name) ?? fallback })),
      ...replaced.map(name => ({ name, reason: reasons.replaced })),
      ...hidden.map(name => ({ name, reason: reasons.hidden })),
    ],
  }
}
