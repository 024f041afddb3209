import { CliError } from "./tool.js";
// packages/cli/src/scripts/server/run-class.ts
const scriptOfClass = {
	AclCommand: "kafka-acls",
	BrokerApiVersionsCommand: "kafka-broker-api-versions",
	ClientMetricsCommand: "kafka-client-metrics",
	ClusterTool: "kafka-cluster",
	ConfigCommand: "kafka-configs",
	ConnectDistributed: "connect-distributed",
	ConnectStandalone: "connect-standalone",
	ConsoleConsumer: "kafka-console-consumer",
	ConsoleProducer: "kafka-console-producer",
	ConsumerGroupCommand: "kafka-consumer-groups",
	ConsumerPerformance: "kafka-consumer-perf-test",
	DelegationTokenCommand: "kafka-delegation-tokens",
	DeleteRecordsCommand: "kafka-delete-records",
	DumpLogSegments: "kafka-dump-log",
	EndToEndLatency: "kafka-e2e-latency",
	FeatureCommand: "kafka-features",
	GetOffsetShell: "kafka-get-offsets",
	GroupsCommand: "kafka-groups",
	JmxTool: "kafka-jmx",
	Kafka: "kafka-server-start",
	LeaderElectionCommand: "kafka-leader-election",
	LogDirsCommand: "kafka-log-dirs",
	MetadataQuorumCommand: "kafka-metadata-quorum",
	MetadataShell: "kafka-metadata-shell",
	MirrorMaker: "kafka-mirror-maker",
	PreferredReplicaLeaderElectionCommand: "kafka-preferred-replica-election",
	ProducerPerformance: "kafka-producer-perf-test",
	QuorumPeerMain: "zookeeper-server-start",
	ReassignPartitionsCommand: "kafka-reassign-partitions",
	ReplicaVerificationTool: "kafka-replica-verification",
	SimpleConsumerShell: "kafka-simple-consumer-shell",
	StorageTool: "kafka-storage",
	StreamsResetter: "kafka-streams-application-reset",
	TopicCommand: "kafka-topics",
	TransactionsCommand: "kafka-transactions",
	VerifiableConsumer: "kafka-verifiable-consumer",
	VerifiableProducer: "kafka-verifiable-producer",
	ZooKeeperMainWithTlsSupportForKafka: "zookeeper-shell"
};
const runClass = {
	purpose: "Runs the tool that a class of Kafka stands for: kafka-run-class.sh kafka.tools.GetOffsetShell …",
	takesAnything: true,
	options: {},
	run: async (_, { args }) => {
		const at = args.findIndex((arg) => !arg.startsWith("-"));
		const className = args[at] ?? "";
		const name = scriptOfClass[className.split(".").at(-1) ?? ""];
		if (name === void 0) {
			const what = className === "" ? "No class is named" : `${className} is Java, and cannot run here`;
			const known = Object.keys(scriptOfClass).join(", ");
			throw new CliError(`${what}. These classes have a counterpart: ${known}.`);
		}
		const { runScript } = await import("./run.js");
		return runScript(name, args.slice(at + 1));
	}
};
export { runClass };

//# sourceMappingURL=run-class.js.map