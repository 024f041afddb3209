/**
 * The health rules for nodes that are down and partitions that are unavailable. Each returns a
 * description of the problem with suggested fixes (`remedies`), or null.
 */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { brokenLinksText, reportedLinks } from '../broken-links.ts'
import { sharesPartition } from '../history/causes.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import { activeConditions, partitionsWhere, type ClusterState } from '../cluster-state.ts'
import {
  sortedUnique,
  pluralize,
  formatNumber,
  isInternalTopic,
  displayName,
  partitionCount,
  partitionsWithVerb,
  formatApproximateDuration,
  formatTopicNames,
} from '../format.ts'
import {
  type HealthRule,
  diskConditionEvents,
  startEventsOf,
  nodeConditionEvents,
  partitionConditionEvents,
  nodesWithVerb,
  downNodesText,
  underReplicatedText,
  failureRiskText,
} from './finding.ts'
import { corruptLeaderRemedies } from './replicas.ts'
import { diskStateText } from '../disk-names.ts'
import { fullDisks, slowDisks } from './disks.ts'
import { attributeToLogDirs, offlineLogDirs, offlineLogDirsOf } from './offline-log-dirs.ts'

const replicasOf = (
  { snapshot }: ClusterState,
  topics: readonly TopicPartitions[],
): Set<NodeId> => {
  const names = new Set(topics.map(({ name }) => name))
  const matchingTopics = (snapshot?.topics ?? []).filter(({ name }) => names.has(name))
  return new Set(
    matchingTopics.flatMap(each => each.partitions.flatMap(({ replicas }) => replicas)),
  )
}

export const isolatedNode: HealthRule = (cluster, remedies) => {
  const { snapshot, history, lacksQuorum, nowMs } = cluster
  const viaNodeId = snapshot?.viaNodeId ?? null
  const others = (snapshot?.nodes ?? []).filter(({ id }) => id !== viaNodeId)
  if (
    viaNodeId === null ||
    !lacksQuorum ||
    others.length === 0 ||
    others.some(each => each.isResponsive)
  )
    return null
  // Peers that have stopped or refuse connections suggest a lost quorum instead of a partition.
  const failureModes = startEventsOf(activeConditions(history, 'nodeDown')).map(
    each => each.kind === 'node.away' && each.facts.how,
  )
  if (failureModes.some(failureMode => failureMode !== 'silent' && failureMode !== 'cutOff'))
    return null
  const symptoms = nodeConditionEvents(cluster, 'noQuorum', [viaNodeId])
  const age =
    symptoms[0] === undefined
      ? 'may be stale'
      : `is ${formatApproximateDuration(nowMs - symptoms[0].time)} old`
  return {
    rule: 'cutOff',
    severity: 'bad',
    label: 'Node isolated',
    sentence: `Node ${viaNodeId} cannot reach any other node.`,
    symptoms: [],
    why: 'Either it is isolated by a network partition, or all other nodes are unresponsive.',
    note: `Its view of the cluster ${age}.`,
    remedies: [
      {
        text: `Query another node, and check the network of node ${viaNodeId}.`,
        command: remedies.localCommand('why'),
      },
    ],
  }
}

export const noQuorum: HealthRule = (cluster, remedies) => {
  const { lacksQuorum, voters, downNodes, snapshot, history } = cluster
  if (!lacksQuorum) return null
  const downVoters = voters.filter(id => downNodes.includes(id))
  const liveVoterCount = voters.length - downVoters.length
  const blockedCount =
    snapshot &&
    partitionCount(partitionsWhere(snapshot, ({ isr }) => isr.some(id => downNodes.includes(id))))
  const writes = blockedCount
    ? `Writes with acks=all, and by default with acks=1, fail on ${pluralize(blockedCount, 'partition')}. `
    : ''
  const symptoms = nodeConditionEvents(cluster, 'nodeDown', downVoters)
  return {
    rule: 'noQuorum',
    severity: 'bad',
    label: 'No quorum',
    sentence:
      voters.length === 0
        ? 'The cluster has no active controller.'
        : liveVoterCount * 2 > voters.length
          ? 'The quorum has no leader, although a majority of its voters is running.'
          : `No quorum leader can be elected: ${liveVoterCount} of ${pluralize(voters.length, 'voter')} ${liveVoterCount === 1 ? 'is' : 'are'} available.`,
    symptoms: [...startEventsOf(activeConditions(history, 'noQuorum')), ...symptoms.toReversed()],
    why: downNodesText(cluster),
    note: `${writes}Leaders, topics and configs cannot change.`,
    remedies:
      downVoters.length === 0
        ? [
            ...voters.flatMap(node => remedies.forLinksTo(node)),
            {
              text: 'An election takes a few seconds. If this persists, check the network between the voters.',
              command: null,
            },
          ]
        : [
            ...downVoters.flatMap(node => remedies.forDownNode(node)),
            ...(liveVoterCount * 2 > voters.length ? [] : [remedies.forLostQuorum()]),
          ],
  }
}

function rejectedWritesText(
  { snapshot }: ClusterState,
  topics: readonly TopicPartitions[],
): string {
  const count = partitionCount(topics)
  const userTopics = topics.filter(({ name }) => !isInternalTopic(name))
  const [only] = topics
  if (only === undefined || topics.length > 1) {
    const names = formatTopicNames(userTopics.length > 0 ? userTopics : topics, 2)
    return `${pluralize(count, 'partition')} reject writes, ${userTopics.length < topics.length && userTopics.length > 0 ? 'including those of' : 'in'} ${names}.`
  }
  const all = snapshot?.topics.find(({ name }) => name === only.name)?.partitions.length
  if (all === undefined) return `${partitionsWithVerb(topics, 'rejects', 'reject')} writes.`
  const share =
    count === all ? '' : ` on ${formatNumber(count)} of its ${pluralize(all, 'partition')}`
  return `${displayName(only.name)} rejects writes${share}.`
}

export const writesRejected: HealthRule = (cluster, remedies) => {
  const { rejectingWrites, history, outOfSyncNodes, snapshot } = cluster
  if (rejectingWrites.length === 0) return null
  const rejections = partitionConditionEvents(cluster, 'writesRejected', rejectingWrites)
  const full = fullDisks(cluster)
  const logDirs = offlineLogDirsOf(cluster, rejectingWrites)
  const symptoms =
    rejections.length > 0
      ? rejections
      : [...minIsrCauses(cluster), ...diskConditionEvents(cluster, 'diskFull', full)]
  const changes = symptoms
    .flatMap(({ id }) => history.chainOf(id))
    .filter(({ kind }) => kind === 'config.changed')
  const replicaHosts = replicasOf(cluster, rejectingWrites)
  const hostsReplica = (id: NodeId): boolean => snapshot === null || replicaHosts.has(id)
  const corruption = corruptLeaderRemedies(cluster, remedies, rejectingWrites)
  return {
    rule: 'writesRefused',
    severity: 'bad',
    label: 'Writes rejected',
    sentence: rejectedWritesText(cluster, rejectingWrites),
    topics: rejectingWrites,
    logDirs,
    symptoms: attributeToLogDirs(cluster, logDirs, symptoms),
    why:
      downNodesText(cluster) ??
      (full.length > 0
        ? diskStateText(full, 'full')
        : 'Fewer replicas are in sync than min.insync.replicas requires.'),
    remedies: [
      ...changes.slice(0, 1).flatMap(change => remedies.forCause(change)),
      ...sortedUnique([...outOfSyncNodes, ...full.map(({ node }) => node)])
        .filter(hostsReplica)
        .flatMap(node => outOfSyncRemedies(cluster, remedies, node, corruption.length > 0)),
      ...corruption,
    ],
  }
}

/**
 * Returns the events that took partitions below min.insync.replicas. Used when no write has been
 * rejected yet.
 */
function minIsrCauses(cluster: ClusterState): HistoryEvent[] {
  const shrinks = partitionConditionEvents(
    cluster,
    'outOfSync',
    cluster.rejectingWrites,
  ).toReversed()
  const change = cluster.history.events.findLast(
    each =>
      each.kind === 'config.changed' &&
      each.time > (shrinks[0]?.time ?? Infinity) &&
      each.facts.changes?.some(({ key }) => key === 'min.insync.replicas') === true &&
      (each.facts.resource !== 'topic' ||
        sharesPartition(each.about, { topics: cluster.rejectingWrites })),
  )
  return change === undefined ? shrinks : [change, ...shrinks]
}

function outOfSyncRemedies(
  cluster: ClusterState,
  remedies: Remedies,
  node: NodeId,
  isLeaderCorrupt = false,
): Remedy[] {
  if (cluster.downNodes.includes(node)) return remedies.forDownNode(node)
  const linkRemedies = remedies.forLinksTo(node)
  if (linkRemedies.length > 0) return linkRemedies
  const isOnNode = (disk: { readonly node: NodeId }): boolean => disk.node === node
  const offline = offlineLogDirsOf(cluster, cluster.underReplicated).filter(isOnNode)
  const diskRemedies = [
    ...offline.flatMap(dir => remedies.forOfflineLogDir(dir)),
    ...fullDisks(cluster)
      .filter(isOnNode)
      .flatMap(disk => remedies.forFullDisk(disk)),
  ]
  if (diskRemedies.length > 0) return diskRemedies
  const slow = slowDisks(cluster).filter(isOnNode)
  if (slow.length > 0) return slow.flatMap(disk => remedies.forSlowDisk(disk))
  // A follower cannot fetch past the leader's corrupt records.
  if (cluster.snapshot === null || isLeaderCorrupt) return []
  const command = remedies.clientCommand('topics describe', null, '--under-replicated-partitions')
  return [{ text: `Node ${node} rejoins the ISR automatically once it has caught up.`, command }]
}

export const unresponsiveNodes: HealthRule = (cluster, remedies) => {
  const { snapshot, downNodes } = cluster
  const ids = (snapshot?.nodes ?? [])
    .filter(({ id, isResponsive }) => isResponsive === false && !downNodes.includes(id))
    // The `warning` rule reports a TLS or SASL error, which waiting does not resolve.
    .filter(({ warnings }) => warnings.length === 0)
    .map(({ id }) => id)
  if (snapshot === null || ids.length === 0) return null
  const leaderCount = partitionCount(
    partitionsWhere(snapshot, ({ leader }) => ids.includes(leader)),
  )
  const links = reportedLinks(cluster).filter(({ to }) => ids.includes(to))
  return {
    rule: 'unanswered',
    severity: 'warn',
    label: 'No response',
    sentence: `${nodesWithVerb(ids, 'is', 'are')} not responding${leaderCount === 0 ? '' : `, and ${ids.length === 1 ? 'leads' : 'lead'} ${pluralize(leaderCount, 'partition')}`}.`,
    symptoms: nodeConditionEvents(cluster, 'nodeDown', ids),
    why:
      links.length > 0
        ? `The cluster has not fenced it yet. ${brokenLinksText(links)}`
        : 'The cluster has not fenced it. It has just failed, is overloaded, or is unreachable from this client.',
    remedies:
      links.length > 0
        ? sortedUnique(links.map(({ to }) => to)).flatMap(node => remedies.forDownNode(node))
        : [
            {
              text: 'Check again in ten seconds. If the cluster has a quorum, a failed node is fenced by then.',
              command: null,
            },
          ],
  }
}

/**
 * Returns the nodes with warnings. Full disks and log directory problems are left out, because they
 * have their own rules.
 */
const warnedNodes = ({ snapshot }: ClusterState) =>
  snapshot?.nodes
    .map(each => ({
      ...each,
      warnings: each.warnings.filter(text => !text.startsWith('Log directory ')),
    }))
    .filter(each => each.warnings.length > 0 && !each.hasFullDisk) ?? []

export const reducedRedundancy: HealthRule = (cluster, remedies) => {
  const { downNodes, underReplicated, outOfSyncNodes, snapshot } = cluster
  const ids = sortedUnique([...downNodes, ...outOfSyncNodes])
  if (ids.length === 0) return null
  const logDirs = offlineLogDirsOf(cluster, underReplicated)
  const isFromLogDirs = ids.every(id => logDirs.some(({ node }) => node === id))
  const state =
    downNodes.length > 0
      ? `${nodesWithVerb(downNodes, 'is', 'are')} down.`
      : `${nodesWithVerb(outOfSyncNodes, 'is', 'are')} out of sync.`
  const risk = failureRiskText(cluster)
  const hasOutage =
    cluster.lacksQuorum || cluster.offline.length + cluster.rejectingWrites.length > 0
  // A warning can mean that only the absent node has some records, which the ISR does not show.
  const hasWarning = warnedNodes(cluster).length + offlineLogDirs(cluster).length > 0
  return {
    rule: 'fragile',
    severity: 'warn',
    label: risk === null ? 'Degraded' : 'At risk',
    topics: underReplicated,
    sentence: isFromLogDirs
      ? `${underReplicatedText(cluster)}`
      : snapshot === null || hasOutage || hasWarning
        ? `${state.slice(0, -1)}${downNodes.length > 0 && underReplicated.length > 0 ? `, and ${underReplicatedText(cluster)}` : '.'}`
        : `The cluster is available, but ${risk === null ? `${state.charAt(0).toLowerCase()}${state.slice(1)}` : 'cannot tolerate another node failure.'}`,
    symptoms: [
      ...nodeConditionEvents(cluster, 'outOfSync', ids),
      ...nodeConditionEvents(cluster, 'nodeDown', downNodes),
    ],
    why: snapshot === null || risk === null ? null : (downNodesText(cluster) ?? state),
    remedies: ids.flatMap(node => outOfSyncRemedies(cluster, remedies, node)),
  }
}

const warningsMax = 5

export const nodeWarnings: HealthRule = cluster => {
  const warned = warnedNodes(cluster)
  if (warned.length === 0) return null
  const ids = warned.map(({ id }) => id)
  const texts = [...new Set(warned.flatMap(({ warnings }) => warnings))]
  const lines = texts.slice(0, warningsMax).map(text => displayName(text, 1000))
  if (texts.length > warningsMax)
    lines.push(`"trimaran cluster status" lists all ${texts.length} warnings.`)
  return {
    rule: 'warning',
    severity: 'warn',
    label: 'Warning',
    sentence: `${nodesWithVerb(ids, 'has a warning', 'have warnings')}.`,
    symptoms: [],
    // One per line, because a warning can end with a command.
    why: lines.join('\n'),
    remedies: [],
  }
}
