// packages/cli/src/scripts/admin/index.ts
const notSupported = () => import("./not-supported.js");
const elections = () => import("./leader-election.js");
const adminScripts = {
	"kafka-acls": async () => (await notSupported()).acls,
	"kafka-broker-api-versions": async () => (await import("./broker-api-versions.js")).brokerApiVersions,
	"kafka-client-metrics": async () => (await notSupported()).clientMetrics,
	"kafka-cluster": async () => (await import("./cluster-tool.js")).clusterTool,
	"kafka-configs": async () => (await import("./configs3.js")).configs,
	"kafka-consumer-groups": async () => (await import("./consumer-groups.js")).consumerGroups,
	"kafka-delegation-tokens": async () => (await notSupported()).delegationTokens,
	"kafka-delete-records": async () => (await import("./delete-records.js")).deleteRecords,
	"kafka-features": async () => (await import("./features.js")).features,
	"kafka-get-offsets": async () => (await import("./get-offsets.js")).getOffsets,
	"kafka-groups": async () => (await import("./groups-tool.js")).groupsTool,
	"kafka-leader-election": async () => (await elections()).leaderElection,
	"kafka-log-dirs": async () => (await import("./log-dirs.js")).logDirs,
	"kafka-metadata-quorum": async () => (await import("./metadata-quorum.js")).metadataQuorum,
	"kafka-preferred-replica-election": async () => (await elections()).preferredReplicaElection,
	"kafka-reassign-partitions": async () => (await import("./reassign-partitions.js")).reassignPartitions,
	"kafka-share-groups": async () => (await notSupported()).shareGroups,
	"kafka-streams-application-reset": async () => (await import("./streams-reset.js")).streamsReset,
	"kafka-streams-groups": async () => (await notSupported()).streamsGroups,
	"kafka-topics": async () => (await import("./topics3.js")).topics,
	"kafka-transactions": async () => (await import("./transactions2.js")).transactions
};
// packages/cli/src/scripts/data/index.ts
const share = async () => (await import("./share-consumer.js")).shareConsumer;
const dataScripts = {
	"kafka-console-consumer": async () => (await import("./console-consumer.js")).consoleConsumer,
	"kafka-console-producer": async () => (await import("./console-producer.js")).consoleProducer,
	"kafka-console-share-consumer": share,
	"kafka-consumer-perf-test": async () => (await import("./consumer-perf-test.js")).consumerPerfTest,
	"kafka-e2e-latency": async () => (await import("./e2e-latency.js")).e2eLatency,
	"kafka-mirror-maker": async () => (await import("./mirror-maker.js")).mirrorMaker,
	"kafka-producer-perf-test": async () => (await import("./producer-perf-test.js")).producerPerfTest,
	"kafka-replica-verification": async () => (await import("./replica-verification.js")).replicaVerification,
	"kafka-share-consumer-perf-test": share,
	"kafka-simple-consumer-shell": async () => (await import("./simple-consumer-shell.js")).simpleConsumerShell,
	"kafka-verifiable-consumer": async () => (await import("./verifiable-consumer.js")).verifiableConsumer,
	"kafka-verifiable-producer": async () => (await import("./verifiable-producer.js")).verifiableProducer,
	"kafka-verifiable-share-consumer": share
};
// packages/cli/src/scripts/server/index.ts
const notHere = () => import("./not-here.js");
const connect = async () => (await notHere()).connect;
const serverScripts = {
	"kafka-server-start": async () => (await import("./start3.js")).serverStart,
	"kafka-server-stop": async () => (await import("./stop.js")).serverStop,
	"kafka-storage": async () => (await import("./storage.js")).storage,
	"kafka-dump-log": async () => (await import("./dump-log3.js")).dumpLog,
	"kafka-run-class": async () => (await import("./run-class.js")).runClass,
	"zookeeper-shell": async () => (await import("./zookeeper-shell.js")).zookeeperShell,
	"zookeeper-server-start": async () => (await notHere()).zookeeperStart,
	"zookeeper-server-stop": async () => (await notHere()).zookeeperStop,
	"kafka-metadata-shell": async () => (await notHere()).metadataShell,
	"kafka-jmx": async () => (await notHere()).jmx,
	trogdor: async () => (await notHere()).trogdor,
	"connect-distributed": connect,
	"connect-standalone": connect,
	"connect-mirror-maker": connect,
	"connect-plugin-path": connect
};
// packages/cli/src/scripts/table.ts
const scripts = {
	...adminScripts,
	...dataScripts,
	...serverScripts
};
export { scripts };

//# sourceMappingURL=table.js.map