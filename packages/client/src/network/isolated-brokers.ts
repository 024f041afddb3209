/**
 * Finds out before a request whether its broker can forward it to the controller. Retrying after a
 * timeout would be too late, because nobody knows then whether the change was made.
 */
import { type Api, apis, privateApis } from '@trimaran/protocol'
import type { KafkaConnection } from './connection.ts'

export const isForwardedApi = ({ key }: Api): boolean =>
  [
    apis.addRaftVoter,
    apis.alterClientQuotas,
    apis.alterConfigs,
    apis.alterPartitionReassignments,
    apis.alterUserScramCredentials,
    apis.createAcls,
    apis.createDelegationToken,
    apis.createPartitions,
    apis.createTopics,
    apis.deleteAcls,
    apis.deleteTopics,
    apis.describeQuorum,
    apis.electLeaders,
    apis.expireDelegationToken,
    apis.incrementalAlterConfigs,
    apis.listPartitionReassignments,
    apis.removeRaftVoter,
    apis.renewDelegationToken,
    apis.unregisterBroker,
    apis.unregisterController,
    apis.updateFeatures,
    privateApis.alterMirrors,
    privateApis.alterTier,
    privateApis.restoreCluster,
  ].some(each => each.key === key)

/** False for Kafka, which does not report it. */
export async function isIsolated(broker: KafkaConnection, timeoutMs?: number): Promise<boolean> {
  if (broker.versionOf(privateApis.describeNode) === null) return false
  const includes = { includeReplicas: false, includeRates: false, includeClients: false }
  // Only a first page has the node's details, which take a scan of its partitions.
  const request = { topics: [], range: null, ...includes, cursor: { topicName: '', partition: 0 } }
  return (await broker.request(privateApis.describeNode, request, timeoutMs)).isIsolated
}
