import { apis, privateApis } from '@trimaran/protocol'

/**
 * The APIs whose handlers neither read records nor change replicated state. If one fails an
 * assertion, it has left nothing half changed and sends no response, so the node can continue.
 */
export const readOnlyApiKeys: ReadonlySet<number> = new Set(
  [
    apis.apiVersions,
    apis.consumerGroupDescribe,
    apis.describeAcls,
    apis.describeClientQuotas,
    apis.describeCluster,
    apis.describeConfigs,
    apis.describeDelegationToken,
    apis.describeGroups,
    apis.describeLogDirs,
    apis.describeProducers,
    apis.describeQuorum,
    apis.describeShareGroupOffsets,
    apis.describeTopicPartitions,
    apis.describeTransactions,
    apis.describeUserScramCredentials,
    apis.findCoordinator,
    apis.listConfigResources,
    apis.listGroups,
    apis.listPartitionReassignments,
    apis.listTransactions,
    apis.metadata,
    apis.offsetFetch,
    apis.saslAuthenticate,
    apis.saslHandshake,
    apis.shareGroupDescribe,
    apis.streamsGroupDescribe,
    privateApis.describeClientRates,
    privateApis.describeEvents,
    privateApis.describeMirrors,
    privateApis.describeNode,
  ].map(({ key }) => key),
)
