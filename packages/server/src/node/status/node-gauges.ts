import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import type { Controller } from '@trimaran/controller'
import type { Image } from '@trimaran/metadata'
import type { RaftDriver, RaftStatus } from '@trimaran/raft'

const controllerGauges = [
  ['ActiveControllerCount', 'activeControllerCount', '1 on the active controller'],
  ['ActiveBrokerCount', 'activeBrokerCount', 'Brokers that are not fenced'],
  ['FencedBrokerCount', 'fencedBrokerCount', 'Brokers that are fenced'],
  ['GlobalTopicCount', 'globalTopicCount', 'Topics in the cluster'],
  ['GlobalPartitionCount', 'globalPartitionCount', 'Partitions in the cluster'],
  ['OfflinePartitionsCount', 'offlinePartitionsCount', 'Partitions without a leader'],
  [
    'PreferredReplicaImbalanceCount',
    'preferredReplicaImbalanceCount',
    'Partitions not led by their preferred leader',
  ],
  ['TopicsToDeleteCount', 'topicsToDeleteCount', 'Topics being deleted'],
  ['ReplicasToDeleteCount', 'replicasToDeleteCount', 'Replicas being deleted'],
  [
    'ReplicasIneligibleToDeleteCount',
    'replicasIneligibleToDeleteCount',
    'Replicas pending deletion on unreachable brokers',
  ],
  ['PendingAnswerCount', 'pendingResponseCount', 'Responses waiting for a quorum commit'],
] as const

const quorumRoles = [
  'unattached',
  'follower',
  'prospective',
  'candidate',
  'leader',
  'resigned',
] as const satisfies readonly RaftStatus['role'][]

export function registerNodeGauges(
  registry: MetricsRegistry,
  raft: RaftDriver,
  controller: Controller | null,
  image: () => Image,
): void {
  const quorum = (name: string, help: string) => bean('kafka.server', 'raft-metrics', name, help)
  const gauge = (name: string, help: string, read: (status: RaftStatus) => number): void =>
    registry.gauge(quorum(name, help), () => read(raft.status))
  gauge(
    'current-leader',
    'ID of the quorum leader, or -1 if unknown',
    current => current.leaderId ?? -1,
  )
  gauge('current-epoch', 'Current quorum epoch', current => current.epoch)
  gauge('high-watermark', 'High watermark of the metadata log', current => current.highWatermark)
  gauge('log-end-offset', 'End offset of the local metadata log', current => current.logEndOffset)
  gauge('number-of-voters', 'Voters in the quorum', current => current.voters.length)
  gauge(
    'nodes-of-other-histories',
    'Peers whose quorum was bootstrapped separately',
    current => current.foreignPeers.size,
  )
  gauge('stands-aside', '1 while the node has withdrawn from the quorum', current =>
    current.withdrawalReason === null ? 0 : 1,
  )
  gauge(
    'format-version',
    'Metadata format version that all nodes support',
    () => image().formatVersion,
  )
  // Strimzi's dashboard expects the state as a label, with a series only for the current state.
  for (const role of quorumRoles) {
    registry.gauge(
      quorum('current-state', 'Role of this node in the quorum'),
      () => (raft.status.role === role ? 1 : Number.NaN),
      { current_state: role },
    )
  }
  if (controller === null) return
  for (const [name, count, help] of controllerGauges) {
    registry.gauge(
      bean('kafka.controller', 'KafkaController', name, help),
      () => controller.metrics[count],
    )
  }
}
