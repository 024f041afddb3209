import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import type { Controller } from '@trimaran/controller'
import type { Image } from '@trimaran/metadata'
import type { RaftDriver, RaftStatus } from '@trimaran/raft'

const controllerGauges = [
  ['ActiveControllerCount', 'activeControllerCount', '1 on the active controller'],
  ['ActiveBrokerCount', 'activeBrokerCount', 'Brokers that are not fenced'],
  ['FencedBrokerCount', 'fencedBrokerCount', 'Brokers that are fenced'],
  ['GlobalTopicCount', 'globalTopicCount', 'Topics of the cluster'],
  ['GlobalPartitionCount', 'globalPartitionCount', 'Partitions of the cluster'],
  ['OfflinePartitionsCount', 'offlinePartitionsCount', 'Partitions without a leader'],
  [
    'PreferredReplicaImbalanceCount',
    'preferredReplicaImbalanceCount',
    'Partitions that their first replica does not lead',
  ],
  ['TopicsToDeleteCount', 'topicsToDeleteCount', 'Topics being deleted'],
  ['ReplicasToDeleteCount', 'replicasToDeleteCount', 'Replicas being deleted'],
  [
    'ReplicasIneligibleToDeleteCount',
    'replicasIneligibleToDeleteCount',
    'Replicas being deleted on brokers that cannot be reached',
  ],
  ['PendingAnswerCount', 'pendingResponseCount', 'Answers that wait for the quorum'],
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
  gauge('current-leader', 'Node that leads the quorum; -1: none known', now => now.leaderId ?? -1)
  gauge('current-epoch', 'Epoch of the quorum', now => now.epoch)
  gauge('high-watermark', 'End of what the quorum has committed', now => now.highWatermark)
  gauge('log-end-offset', 'End of the quorum log here', now => now.logEndOffset)
  gauge('number-of-voters', 'Voters of the quorum', now => now.voters.length)
  gauge(
    'nodes-of-other-histories',
    'Peers whose quorum was founded apart',
    now => now.strangers.size,
  )
  gauge('stands-aside', '1 while the node takes no part in any quorum', now =>
    now.asideBecause === null ? 0 : 1,
  )
  gauge('format-version', 'Format of the metadata that all nodes read', () => image().formatVersion)
  // Strimzi's dashboard expects the state as a label, and a series only for the present state.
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
