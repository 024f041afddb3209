/** Describes the partitions of which one node of a local cluster has the only complete copy. */
import { partitionName } from '@trimaran/client/partition-name'
import { formatCount } from '@trimaran/common/tool'
import type { ClusterView } from '@trimaran/local-cluster/processes/cluster-view'
import { isInternalTopicName } from '@trimaran/local-cluster/processes/node-status'

const namesMax = 5

function formatPartitions(count: number, names: readonly string[]): string {
  const shown = names
    .toSorted((a, b) => Number(isInternalTopicName(a)) - Number(isInternalTopicName(b)))
    .slice(0, namesMax)
  const list = [...shown, ...(count > shown.length ? ['…'] : [])].join(', ')
  return formatCount(count, 'partition') + (shown.length === 0 ? '' : ` (${list})`)
}

/** Returns the partitions whose running followers are behind, or null if there are none. */
export function laggingPartitionsText({ nodes }: ClusterView, id: number): string | null {
  const { lastCopyCount, lastCopyPartitions = [] } = nodes.find(each => each.id === id) ?? {}
  return lastCopyCount ? formatPartitions(lastCopyCount, lastCopyPartitions) : null
}

/**
 * The node counts only partitions with an unfenced follower, and takes a paused one for running
 * until it is fenced.
 */
function partitionsWithoutSuccessor({ nodes, topics }: ClusterView, id: number): string[] {
  const isRunning = (other: number): boolean =>
    nodes.some(each => each.id === other && each.state === 'running')
  const reported = nodes.find(each => each.id === id)?.lastCopyPartitions ?? []
  return topics
    .flatMap(topic => topic.partitions)
    .filter(({ leader, replicas, isr }) => {
      // An in-sync follower is elected first, even if it is about to be fenced.
      const successors = (isr.length > 1 ? isr : replicas).filter(other => other !== id)
      return leader === id && successors.length > 0 && !successors.some(isRunning)
    })
    .map(({ topic, partition }) => partitionName(topic, partition))
    .filter(name => !reported.includes(name))
}

/** Each result continues the sentence "Stopping node N". */
export function lastCopyImpacts(view: ClusterView, id: number): string[] {
  const lagging = laggingPartitionsText(view, id)
  const names = partitionsWithoutSuccessor(view, id)
  return [
    lagging &&
      `can take ${lagging} offline (or lose records, if unclean elections are enabled), because it has the only complete copy`,
    names.length > 0 &&
      `can take ${formatPartitions(names.length, names)} offline, because it has the only complete copy on a running node`,
  ].filter(each => typeof each === 'string')
}
