import { CliError } from '@trimaran/common/tool'
import type { Script, ScriptContext } from '../script.ts'
import { apachePrograms } from './apache-programs.ts'
import { buildClassPath, classPathEntryNames } from './jars.ts'
import { launch, type JavaProgram } from './java.ts'

/**
 * Maps Kafka's tool classes to scripts by simple name, since their packages differ between
 * releases.
 */
const scriptOfClass: Readonly<Record<string, string>> = {
  AclCommand: 'kafka-acls',
  BrokerApiVersionsCommand: 'kafka-broker-api-versions',
  ClientMetricsCommand: 'kafka-client-metrics',
  ClusterTool: 'kafka-cluster',
  ConfigCommand: 'kafka-configs',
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

const usage = 'USAGE: kafka-run-class.sh [-daemon] [-name NAME] [-loggc] CLASS [options]'

/**
 * Returns the script that implements one of Kafka's tool classes. Checks the package too, since a
 * user's class may have the same simple name as one of Kafka's.
 */
function scriptFor(className: string): string | undefined {
  const [, last = ''] =
    /^(?:(?:kafka|org\.apache\.(?:kafka|zookeeper))\.(?:\w+\.)*)?(\w+)$/.exec(className) ?? []
  return Object.hasOwn(scriptOfClass, last) ? scriptOfClass[last] : undefined
}

function parse(all: readonly string[]) {
  const args = [...all]
  let isDaemon = false
  let name: string | undefined
  for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
    if (arg === '-daemon') isDaemon = true
    else if (arg === '-name') name = args.shift()
    else if (arg === '-loggc') process.stderr.write('notice: -loggc has no effect.\n')
    else if (arg.startsWith('-')) throw new CliError(`${arg} is not an option. ${usage}`)
    else return { className: arg, args, isDaemon, name }
  }
  throw new CliError(`No class was specified. ${usage}`)
}

function resolveProgram(className: string, context: ScriptContext): JavaProgram {
  if (classPathEntryNames(buildClassPath(context)).length === 0) {
    const builtInClasses = Object.keys(scriptOfClass).join(', ')
    throw new CliError(
      `Cannot run ${className}: there are no jars in libs or CLASSPATH. These classes are built in: ${builtInClasses}.`,
    )
  }
  return {
    title: className,
    mainClass: className,
    artifact: null,
    name: className,
    heapOption: '-Xmx256M',
    logLevel: 'WARN',
  }
}

/**
 * kafka-run-class.sh maps Kafka's tool classes to the equivalent scripts, and runs any other class
 * in Java.
 */
export const runClass: Script = {
  purpose: 'Runs a Kafka tool by its class name: kafka-run-class.sh kafka.tools.GetOffsetShell …',
  skipsParsing: true,
  options: {},
  run: async (_, context) => {
    if (context.args[0] === '--help') {
      process.stdout.write(`${runClass.purpose}\n\n${usage}\n`)
      return 0
    }
    const { className, args, isDaemon, name } = parse(context.args)
    // Check these first, since MirrorMaker 2 has the same simple name as the old MirrorMaker.
    const apache = apachePrograms.find(({ mainClass }) => mainClass === className)
    const script = apache === undefined ? scriptFor(className) : undefined
    if (script !== undefined)
      return context.runScript(script, isDaemon ? ['-daemon', ...args] : args)
    const program = apache ?? resolveProgram(className, context)
    return launch({ ...program, name: name ?? program.name }, { args, isDaemon }, context)
  },
}
