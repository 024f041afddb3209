import { CliError } from '@trimaran/common/tool'
import type { Script } from '../script.ts'

/** The scripts by class name. The packages changed from release to release, the class names hardly did. */
const scriptOfClass: Readonly<Record<string, string>> = {
  AclCommand: 'kafka-acls',
  BrokerApiVersionsCommand: 'kafka-broker-api-versions',
  ClientMetricsCommand: 'kafka-client-metrics',
  ClusterTool: 'kafka-cluster',
  ConfigCommand: 'kafka-configs',
  ConnectDistributed: 'connect-distributed',
  ConnectStandalone: 'connect-standalone',
  ConsoleConsumer: 'kafka-console-consumer',
  ConsoleProducer: 'kafka-console-producer',
  ConsumerGroupCommand: 'kafka-consumer-groups',
  ConsumerPerformance: 'kafka-consumer-perf-test',
  DelegationTokenCommand: 'kafka-delegation-tokens',
  DeleteRecordsCommand: 'kafka-delete-records',
  DumpLogSegments: 'kafka-dump-log',
  EndToEndLatency: 'kafka-e2e-latency',
  FeatureCommand: 'kafka-features',
  GetOffsetShell: 'kafka-get-offsets',
  GroupsCommand: 'kafka-groups',
  JmxTool: 'kafka-jmx',
  Kafka: 'kafka-server-start',
  LeaderElectionCommand: 'kafka-leader-election',
  LogDirsCommand: 'kafka-log-dirs',
  MetadataQuorumCommand: 'kafka-metadata-quorum',
  MetadataShell: 'kafka-metadata-shell',
  MirrorMaker: 'kafka-mirror-maker',
  PreferredReplicaLeaderElectionCommand: 'kafka-preferred-replica-election',
  ProducerPerformance: 'kafka-producer-perf-test',
  QuorumPeerMain: 'zookeeper-server-start',
  ReassignPartitionsCommand: 'kafka-reassign-partitions',
  ReplicaVerificationTool: 'kafka-replica-verification',
  SimpleConsumerShell: 'kafka-simple-consumer-shell',
  StorageTool: 'kafka-storage',
  StreamsResetter: 'kafka-streams-application-reset',
  TopicCommand: 'kafka-topics',
  TransactionsCommand: 'kafka-transactions',
  VerifiableConsumer: 'kafka-verifiable-consumer',
  VerifiableProducer: 'kafka-verifiable-producer',
  ZooKeeperMainWithTlsSupportForKafka: 'zookeeper-shell',
}

/** kafka-run-class.sh runs the script that does what a class of Kafka's does. */
export const runClass: Script = {
  purpose:
    'Runs the tool that a class of Kafka stands for: kafka-run-class.sh kafka.tools.GetOffsetShell …',
  takesAnything: true,
  options: {},
  run: async (_, { args }) => {
    const at = args.findIndex(arg => !arg.startsWith('-'))
    const className = args[at] ?? ''
    const name = scriptOfClass[className.split('.').at(-1) ?? '']
    if (name === undefined) {
      const what =
        className === '' ? 'No class is named' : `${className} is Java, and cannot run here`
      const known = Object.keys(scriptOfClass).join(', ')
      throw new CliError(`${what}. These classes have a counterpart: ${known}.`)
    }
    const { runScript } = await import('../run.ts')
    return runScript(name, args.slice(at + 1))
  },
}
