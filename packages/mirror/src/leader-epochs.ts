/**
 * Keeps the leader epochs of mirrors at or above those of their sources, because a client that has
 * seen an epoch ignores metadata with a lower one.
 */
import { splitIntoChunks } from '@trimaran/admin/request-round'
import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { noEpoch } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { mirroredEpochMax } from '@trimaran/metadata'
import { privateApis } from '@trimaran/protocol'
import type { MirrorContext } from './context.ts'
import { listNames, namesOf } from './rejection.ts'
import {
  describeMirrors,
  type Mirror,
  MirrorConflictError,
  requestLeaderEpochs,
} from './target-state.ts'

export interface PartitionEpoch extends AssignedPartition {
  readonly topicId: string
  readonly leaderEpoch: number
}

/** The controller raises about this many epochs by one for each request. */
const partitionsPerRequest = 500
const progressIntervalMs = 1000

export const partitionsOf = (mirrors: readonly Mirror[]) =>
  mirrors.flatMap(({ name: topic, topicId, partitionCount: length }) =>
    Array.from({ length }, (_, partition) => ({ topic, topicId, partition })),
  )

export async function readSourceEpochs(
  source: ClusterClient,
  mirrors: readonly Mirror[],
): Promise<PartitionEpoch[]> {
  if (mirrors.length === 0) return []
  const { clusterId, topics } = await source.metadata(namesOf(mirrors))
  const epochs = new Map<string, number>()
  for (const { name, partitions } of topics)
    for (const { partitionIndex, leaderEpoch } of partitions)
      epochs.set(partitionName(name ?? '', partitionIndex), leaderEpoch)
  const ofSource = mirrors.filter(each => each.sourceClusterId === (clusterId ?? ''))
  return partitionsOf(ofSource).map(each => ({
    ...each,
    leaderEpoch: epochs.get(toPartitionName(each)) ?? noEpoch,
  }))
}

const isReachable = ({ leaderEpoch }: PartitionEpoch): boolean => leaderEpoch <= mirroredEpochMax

/**
 * Raises the target's epochs to the given ones, and returns the results in the same order, or null
 * if the target cannot do that. Those that are `behind` have no leader, or one that is recovering.
 * @throws MirrorConflictError if a topic is not mirroring
 */
export async function raiseLeaderEpochs(
  { target, clock, signal, onEvent }: MirrorContext,
  requested: readonly PartitionEpoch[],
): Promise<{ current: PartitionEpoch[]; behind: PartitionEpoch[] } | null> {
  const wanted = requested.map(each =>
    isReachable(each) ? each : { ...each, leaderEpoch: noEpoch },
  )
  const current = new Map<PartitionEpoch, number>()
  const isBehind = (each: PartitionEpoch): boolean => current.get(each)! < each.leaderEpoch
  let reportedAtMs = clock.monotonicMs()
  for (const [index, chunk] of [...splitIntoChunks(wanted, partitionsPerRequest)].entries())
    for (let pending = chunk; pending.length > 0; pending = pending.filter(isBehind)) {
      if (signal.aborted) throw new CliError('The command was interrupted.')
      if (clock.monotonicMs() - reportedAtMs >= progressIntervalMs) {
        reportedAtMs = clock.monotonicMs()
        const count = index * partitionsPerRequest + chunk.length - pending.length
        const message = `Raising the leader epochs to the source's: ${count} of ${wanted.length}`
        onEvent({ kind: 'progress', message })
      }
      const epochs = await requestLeaderEpochs(target, pending)
      if (epochs === null) return null
      if (pending.every((each, at) => current.get(each) === epochs[at])) break
      for (const [at, each] of pending.entries()) current.set(each, epochs[at]!)
    }
  return {
    current: wanted.map(each => ({ ...each, leaderEpoch: current.get(each)! })),
    behind: wanted.filter(isBehind),
  }
}

async function hasOldBroker(target: ClusterClient): Promise<boolean> {
  for (const { nodeId } of (await target.metadata([])).brokers)
    if (((await target.broker(nodeId)).versionOf(privateApis.alterMirrors) ?? 0) < 1) return true
  return false
}

const oldNodeWarning =
  "The target has nodes of release 0.6.0. Upgrade them before the promotion. Otherwise, a consumer that stores its position with a leader epoch may repeat or skip records, the target may reuse the source's producer IDs, and Flink may fail to restore a savepoint."

/** Changes nothing. Only a request shows the release of the controller. */
export async function warnAboutOldNodes({ target, onEvent }: MirrorContext): Promise<void> {
  const isCurrent =
    (await requestLeaderEpochs(target, [])) !== null &&
    !(await target.retry(() => hasOldBroker(target)))
  if (!isCurrent) onEvent({ kind: 'warning', message: oldNodeWarning })
}

/**
 * Raises the epochs of the topics that are mirroring, so that little is left for their promotion.
 * Returns warnings about what a promotion could not keep valid.
 */
export async function followLeaderEpochs(
  context: MirrorContext,
  topics: readonly string[],
): Promise<string[]> {
  const { source, target } = context
  const mirrors = (await describeMirrors(target, topics)).filter(each => each.state === 'mirroring')
  const wanted = await readSourceEpochs(source, mirrors)
  try {
    const result = await raiseLeaderEpochs(context, wanted)
    if (result === null || (await target.retry(() => hasOldBroker(target)))) return [oldNodeWarning]
  } catch (error) {
    // A topic was promoted or deleted meanwhile. The others follow in the next call.
    if (!(error instanceof MirrorConflictError)) throw error
  }
  const names = listNames(wanted.filter(each => !isReachable(each)).map(toPartitionName))
  if (names === '') return []
  return [
    `The source's leader epoch exceeds ${mirroredEpochMax} in ${names}. Consumers that store their positions outside Kafka must resume on the target without the epoch.`,
  ]
}
