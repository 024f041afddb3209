import type { Steps } from '@trimaran/common'
import {
  alterPartitionReassignments,
  decideMembership,
  updateFeatures,
} from './administration.lazy.ts'
import { alterPartition } from './partitions/alter-partition.ts'
import { unregisterBroker } from './brokers/brokers.ts'
import type { Cluster, Command, Decision } from './cluster.ts'
import { alterConfigs } from './configs/configs.ts'
import { replicasDeleted } from './topics/deletion.ts'
import { electLeaders, reportReplicas } from './partitions/elections.ts'
import { alterMirrors } from './mirror.lazy.ts'
import type { MutationQuotas } from './topics/mutation-quotas.ts'
import { allocateProducerIds } from './producer-ids.ts'
import { decideSecurity } from './security/security.ts'
import type { RequestKind, ResponseOf } from './term.ts'
import { decideTier } from './tiering.lazy.ts'
import { createPartitions, createTopics, deleteTopics } from './topics/topics.ts'

/** Registrations and heartbeats change the broker's session, so the controller handles them. */
type StatelessCommand = Exclude<Command, { readonly kind: 'registerBroker' | 'heartbeat' }>

/** Routes a request to its handler. */
export function* decideRequest(
  cluster: Cluster,
  mutations: MutationQuotas,
  command: StatelessCommand,
): Steps<Decision<ResponseOf<RequestKind>>> {
  switch (command.kind) {
    case 'alterPartition':
      return alterPartition(cluster, command.request)
    case 'reportReplicas':
      return reportReplicas(cluster, command.request)
    case 'replicasDeleted':
      return replicasDeleted(cluster, command.request)
    case 'allocateProducerIds':
      return allocateProducerIds(cluster, command.request)
    case 'createTopics':
      return yield* mutations.decide(cluster, command.request, createTopics)
    case 'deleteTopics':
      return yield* mutations.decide(cluster, command.request, deleteTopics)
    case 'createPartitions':
      return yield* mutations.decide(cluster, command.request, createPartitions)
    case 'alterConfigs':
      return yield* alterConfigs(cluster, command.request)
    case 'updateFeatures':
      return updateFeatures(cluster, command.request)
    case 'alterMirrors':
      return alterMirrors(cluster, command.request)
    case 'electLeaders':
      return yield* electLeaders(cluster, command.request)
    case 'alterPartitionReassignments':
      return alterPartitionReassignments(cluster, command.request)
    case 'unregisterBroker':
      return yield* unregisterBroker(cluster, command.request)
    case 'addRaftVoter':
    case 'removeRaftVoter':
    case 'unregisterController':
      return decideMembership(cluster, command)
    case 'describeQuorum':
      return { records: [], response: cluster.config.describeQuorum() }
    case 'createTier':
    case 'commitRemoteLog':
    case 'advanceRemoteStart':
    case 'updateTier':
    case 'adoptRemoteLogs':
    case 'forgetTieredTopic':
    case 'beginRestore':
    case 'restoreMetadata':
      return decideTier(cluster, command)
    default:
      return yield* decideSecurity(cluster, command.kind, command.request)
  }
}
