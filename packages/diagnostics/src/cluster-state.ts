/**
 * The cluster state that the health rules evaluate, derived from a live snapshot or from journal
 * events alone. A condition is an unhealthy state that one event starts and another ends.
 */
import { type NodeId, type TopicPartitions, runToCompletion, type Steps } from '@trimaran/common'
import type { Condition, ConditionKind } from './history/conditions.ts'
import type {
  HealthSnapshot,
  NodeSnapshot,
  PartitionSnapshot,
  TopicSnapshot,
} from './health-snapshot.ts'
import { isOffline, isUnderMinIsr, isUnderReplicated } from './partition-health.ts'
import { toPartitionRanges } from '@trimaran/journal/partition-ranges'
import type { EventHistory } from './history/event-history.ts'
import { sortedUnique, isInternalTopic } from './format.ts'

/** The input of each health rule. */
export interface ClusterState {
  readonly history: EventHistory
  /** Null if only events are available. */
  readonly snapshot: HealthSnapshot | null
  readonly nowMs: number
  readonly voters: readonly NodeId[]
  readonly lacksQuorum: boolean
  /** The nodes that the cluster considers down. */
  readonly downNodes: readonly NodeId[]
  readonly offline: readonly TopicPartitions[]
  readonly rejectingWrites: readonly TopicPartitions[]
  /**
   * The under-replicated partitions. `outOfSyncNodes` lists the nodes of their out-of-sync
   * replicas.
   */
  readonly underReplicated: readonly TopicPartitions[]
  readonly outOfSyncNodes: readonly NodeId[]
}

export const activeConditions = ({ conditions }: EventHistory, kind: ConditionKind): Condition[] =>
  conditions.active.filter(each => each.kind === kind)

type PartitionTest = (partition: PartitionSnapshot, topic: TopicSnapshot) => boolean

const partitionsPerStep = 256

function* selectPartitions(
  { topics }: HealthSnapshot,
  test: PartitionTest,
): Steps<TopicPartitions[]> {
  const selected: TopicPartitions[] = []
  let count = 0
  for (const topic of topics) {
    const numbers: number[] = []
    for (const each of topic.partitions) {
      if (test(each, topic)) numbers.push(each.partition)
      if (++count % partitionsPerStep === 0) yield
    }
    if (numbers.length > 0)
      selected.push({ name: topic.name, partitions: toPartitionRanges(numbers) })
  }
  return selected
}

export const partitionsWhere = (snapshot: HealthSnapshot, test: PartitionTest): TopicPartitions[] =>
  runToCompletion(selectPartitions(snapshot, test))

export const isGainingReplicas = ({ addingReplicas = [] }: PartitionSnapshot): boolean =>
  addingReplicas.length > 0

/** Nodes put this prefix before the reason when they reject a peer's connection. */
const rejectionPattern = /(?:^|; )refused: (.+)/s

export const isRejection = (error: string): boolean => rejectionPattern.test(error)

/**
 * True if one of the nodes is too old for the other. The text is the transport's, and is frozen.
 */
export const isOlderRelease = (error: string): boolean => error.includes('runs a release before')

/** True if a dial reached the wrong node, which says nothing about the intended one. */
export const isWrongAddress = (error: string): boolean =>
  /, but (reached (itself|node)|node \d+ responded)/.test(error)

/**
 * Returns the reason if a running node reports that its connection to `node`, which is considered
 * down, was rejected. Only a live process rejects a connection, so this overrides whatever the
 * journal says about the last exit of `node`.
 */
export function findLinkRejection({ snapshot, downNodes }: ClusterState, node: NodeId) {
  for (const { id, unreachable = [] } of snapshot?.nodes ?? []) {
    if (downNodes.includes(id)) continue
    const error = unreachable.find(({ nodeId }) => nodeId === node)?.reason ?? ''
    const [, reason] = rejectionPattern.exec(error) ?? []
    if (reason !== undefined && !isWrongAddress(error)) return { reportedBy: id, reason }
  }
  return null
}

function findRejectingWrites(snapshot: HealthSnapshot): Steps<TopicPartitions[]> {
  const full = new Set(snapshot.nodes.filter(each => each.hasFullDisk).map(({ id }) => id))
  const inFullLogDirs = new Set(
    snapshot.nodes.flatMap(({ id, replicaProblems }) =>
      replicaProblems
        .filter(({ kind }) => kind === 'logDirFull')
        .map(({ topic, partition }) => `${id} ${partition} ${topic}`),
    ),
  )
  return selectPartitions(
    snapshot,
    (each, { name, minInSync }) =>
      isUnderMinIsr(each, minInSync) ||
      (full.size + inFullLogDirs.size > 0 &&
        each.leader >= 0 &&
        !isInternalTopic(name) &&
        each.isr.some(
          id =>
            full.has(id) ||
            (inFullLogDirs.size > 0 && inFullLogDirs.has(`${id} ${each.partition} ${name}`)),
        )),
  )
}

export function* stateFromSnapshotInSteps(
  history: EventHistory,
  snapshot: HealthSnapshot,
): Steps<ClusterState> {
  const { voters = [], hasLeader = true, missing = [] } = snapshot.quorum ?? {}
  const nodesWithOutage = new Set(activeConditions(history, 'nodeDown').map(({ node }) => node))
  const isDown = ({ id, isResponsive }: NodeSnapshot): boolean =>
    isResponsive !== true && (nodesWithOutage.has(id) || missing.includes(id))
  const downVoters = snapshot.nodes.filter(each => voters.includes(each.id) && isDown(each))
  // A leader that has lost its majority takes a few seconds to notice.
  const lacksQuorum = !hasLeader || (voters.length > 0 && downVoters.length * 2 >= voters.length)
  // While there is a controller, its fencing decides which brokers are down, regardless of which
  // ones this client can reach.
  const downNodes = snapshot.nodes
    .filter(
      each =>
        each.isFenced ||
        (each.isResponsive === null ? isDown(each) : lacksQuorum && !each.isResponsive),
    )
    .map(({ id }) => id)
  const outOfSyncReplicas = ({ replicas, isr }: PartitionSnapshot): NodeId[] =>
    replicas.filter(id => !isr.includes(id))
  // The new replicas of a reassignment are expected to be out of sync. Not every snapshot
  // lists them, but the journal shows the reassignments too.
  const reassigning = history.conditions.partitionsIn(activeConditions(history, 'reassigning'))
  const reassigningByTopic = new Map(
    reassigning.map(({ name, partitions = [] }) => [name, partitions]),
  )
  const outOfSyncNodes = new Set<NodeId>()
  const underReplicated = yield* selectPartitions(snapshot, (each, { name }) => {
    if (!isUnderReplicated(each)) return false
    const isReassigning = reassigningByTopic
      .get(name)
      ?.some(([from, to]) => from <= each.partition && each.partition <= to)
    const newReplicas = isGainingReplicas(each)
      ? each.addingReplicas
      : isReassigning
        ? each.replicas
        : []
    const ids = outOfSyncReplicas(each).filter(
      id => downNodes.includes(id) || !newReplicas?.includes(id),
    )
    for (const id of ids) outOfSyncNodes.add(id)
    return ids.length > 0
  })
  return {
    history,
    snapshot,
    nowMs: snapshot.nowMs,
    voters,
    lacksQuorum,
    downNodes,
    offline: yield* selectPartitions(snapshot, each => isOffline(each, downNodes)),
    rejectingWrites: yield* findRejectingWrites(snapshot),
    underReplicated,
    outOfSyncNodes: sortedUnique(outOfSyncNodes),
  }
}

export function stateFromEvents(history: EventHistory, nowMs: number): ClusterState {
  const partitionsIn = (kind: ConditionKind): TopicPartitions[] =>
    history.conditions.partitionsIn(activeConditions(history, kind))
  const downNodes = sortedUnique(activeConditions(history, 'nodeDown').map(({ node }) => node))
  const latest = history.events.findLast(
    each => each.kind === 'quorum.voters' || each.kind === 'quorum.lost',
  )
  const voters = latest?.facts.voters ?? []
  const liveVoters = voters.filter(id => !downNodes.includes(id))
  const leaderless = new Set(activeConditions(history, 'noQuorum').map(({ node }) => node))
  return {
    history,
    snapshot: null,
    nowMs,
    voters,
    lacksQuorum:
      voters.length > 0 && liveVoters.filter(id => !leaderless.has(id)).length * 2 <= voters.length,
    downNodes,
    offline: partitionsIn('offline'),
    rejectingWrites: partitionsIn('writesRejected'),
    underReplicated: partitionsIn('outOfSync'),
    outOfSyncNodes: sortedUnique(activeConditions(history, 'outOfSync').map(({ node }) => node)),
  }
}
