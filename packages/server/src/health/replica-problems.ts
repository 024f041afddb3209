/**
 * Lists a node's replicas that need attention. A stray is a log that the node has quarantined
 * instead of deleting it. `isLoss` means that it has committed records that the partition lost, and
 * `setAsideAtMs` is when it was quarantined.
 */
import type { StrayStatus } from '@trimaran/broker'
import type { ReplicaProblem } from '@trimaran/diagnostics/health-snapshot'
import type { StatusSources } from '../node/status/node-status.ts'

/** Bounds a DescribeNode response. The limit is per kind, so that no kind hides another. */
const problemsMax = 1000

type PartitionName = Pick<ReplicaProblem, 'topic' | 'partition'>

export function replicaProblems(
  corrupt: readonly PartitionName[],
  strays: readonly StrayStatus[],
  inFullDirs: readonly PartitionName[],
): ReplicaProblem[] {
  const list = (kind: string, all: readonly (PartitionName & Partial<StrayStatus>)[]) =>
    all.slice(0, problemsMax).map(({ topic, partition, setAsideAtMs }) => ({
      topic,
      partition,
      kind,
      timeMs: Math.floor(setAsideAtMs ?? -1),
    }))
  const quarantined = strays.filter(each => each.isLoss)
  const restored = strays.filter(each => each.restoredAtMs !== null)
  return [
    ...list('corrupt', corrupt),
    ...list('quarantined', quarantined),
    ...list('restored', restored),
    ...list('logDirFull', inFullDirs),
  ]
}

export const collectReplicaProblems = ({ broker, logDirs }: StatusSources): ReplicaProblem[] =>
  broker === null
    ? []
    : replicaProblems(
        broker.replicas
          .incompleteReplicas()
          .map(({ topicName, partition }) => ({ topic: topicName, partition })),
        broker.replicas.strays(),
        logDirs?.replicasInFullDirs(problemsMax) ?? [],
      ).concat(broker.requestStalls.list(), broker.shares.deadLetterStalls())
