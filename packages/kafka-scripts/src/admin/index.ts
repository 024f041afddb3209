import type { ScriptLoaders } from '../script.ts'

const notSupported = () => import('./not-supported.ts')
const elections = () => import('./leader-election.ts')

export const adminScripts: ScriptLoaders = {
  'kafka-acls': async () => (await import('./acls.ts')).acls,
  'kafka-broker-api-versions': async () =>
    (await import('./broker-api-versions.ts')).brokerApiVersions,
  'kafka-client-metrics': async () => (await notSupported()).clientMetrics,
  'kafka-cluster': async () => (await import('./cluster-tool.ts')).clusterTool,
  'kafka-configs': async () => (await import('./configs.ts')).configs,
  'kafka-consumer-groups': async () => (await import('./consumer-groups.ts')).consumerGroups,
  'kafka-delegation-tokens': async () => (await import('./delegation-tokens.ts')).delegationTokens,
  'kafka-delete-records': async () => (await import('./delete-records.ts')).deleteRecords,
  'kafka-features': async () => (await import('./features.ts')).features,
  'kafka-get-offsets': async () => (await import('./get-offsets.ts')).getOffsets,
  'kafka-groups': async () => (await import('./groups-tool.ts')).groupsTool,
  'kafka-leader-election': async () => (await elections()).leaderElection,
  'kafka-log-dirs': async () => (await import('./log-dirs.ts')).logDirs,
  'kafka-metadata-quorum': async () => (await import('./metadata-quorum.ts')).metadataQuorum,
  'kafka-preferred-replica-election': async () => (await elections()).preferredReplicaElection,
  'kafka-reassign-partitions': async () =>
    (await import('./reassign-partitions.ts')).reassignPartitions,
  'kafka-share-groups': async () => (await import('./share-groups.ts')).shareGroups,
  'kafka-streams-application-reset': async () => (await import('./streams-reset.ts')).streamsReset,
  'kafka-streams-groups': async () => (await import('./streams-groups.ts')).streamsGroups,
  'kafka-topics': async () => (await import('./topics.ts')).topics,
  'kafka-transactions': async () => (await import('./transactions.ts')).transactions,
}
