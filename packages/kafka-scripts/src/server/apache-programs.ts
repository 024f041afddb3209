/** Scripts that launch Apache Kafka's Java programs, which are ordinary clients of the cluster. */
import { CliError } from '@trimaran/common/tool'
import type { Script } from '../script.ts'
import { launch, type JavaProgram } from './java.ts'

const worker = (title: string, name: string, artifact: string, className: string): JavaProgram => ({
  title,
  name,
  artifact,
  mainClass: `org.apache.kafka.connect.${className}`,
  heapOption: '-Xmx2G',
  logLevel: 'INFO',
  log4jConfigFile: 'connect-log4j2.properties',
})

const trogdorProgram = (className: string, logLevel: JavaProgram['logLevel']): JavaProgram => ({
  title: 'Trogdor',
  name: 'trogdor',
  artifact: 'trogdor',
  mainClass: `org.apache.kafka.trogdor.${className}`,
  heapOption: '-Xmx256M',
  logLevel,
})

const connect = 'Kafka Connect'
const standalone = worker(connect, 'connectStandalone', 'connect-runtime', 'cli.ConnectStandalone')
const distributed = worker(
  connect,
  'connectDistributed',
  'connect-runtime',
  'cli.ConnectDistributed',
)
const mirror = worker('MirrorMaker 2', 'mirrorMaker', 'connect-mirror', 'mirror.MirrorMaker')
const pluginPath: JavaProgram = {
  title: 'The Connect plugin path tool',
  name: 'connectPluginPath',
  artifact: 'kafka-tools',
  mainClass: 'org.apache.kafka.tools.ConnectPluginPath',
  heapOption: '-Xmx2G',
  logLevel: 'WARN',
}
const internalTopics: JavaProgram = {
  ...pluginPath,
  title: 'The Connect internal topics tool',
  name: 'connectInternalTopics',
  mainClass: 'org.apache.kafka.tools.ConnectInternalTopics',
  since: '4.4',
}
const trogdorActions = new Map([
  ['agent', trogdorProgram('agent.Agent', 'INFO')],
  ['coordinator', trogdorProgram('coordinator.Coordinator', 'INFO')],
  ['client', trogdorProgram('coordinator.CoordinatorClient', 'WARN')],
  ['agent-client', trogdorProgram('agent.AgentClient', 'WARN')],
])

export const apachePrograms: readonly JavaProgram[] = [
  standalone,
  distributed,
  mirror,
  pluginPath,
  internalTopics,
  ...trogdorActions.values(),
]

const isHelpFlag = (arg: string | undefined): boolean => /^(-h|--help|help)$/.test(arg ?? '')

function printHelp(purpose: string, usage: string): number {
  process.stdout.write(`${purpose}\n\nUSAGE: ${usage}\n`)
  return 0
}

function createScript(program: JavaProgram, purpose: string, usage: string): Script {
  return {
    purpose,
    options: {},
    skipsParsing: true,
    run: async (_, context) => {
      if (isHelpFlag(context.args[0])) return printHelp(purpose, `${context.name}.sh ${usage}`)
      const isDaemon = context.args[0] === '-daemon'
      const args = context.args.slice(isDaemon ? 1 : 0)
      if (args.length === 0) throw new CliError(`USAGE: ${context.name}.sh ${usage}`)
      return launch(program, { args, isDaemon }, context)
    },
  }
}

export const connectStandalone = createScript(
  standalone,
  "Starts one worker of Apache's Kafka Connect, which keeps its offsets in a file.",
  '[-daemon] connect-standalone.properties [connector.properties]*',
)

export const connectDistributed = createScript(
  distributed,
  "Starts a worker of Apache's Kafka Connect, which shares its connectors with the others of its group.",
  '[-daemon] connect-distributed.properties',
)

export const connectMirrorMaker = createScript(
  mirror,
  "Starts Apache's MirrorMaker 2, which copies topics, their settings and the offsets of groups.",
  '[-daemon] connect-mirror-maker.properties [--clusters NAME…]',
)

export const connectPluginPath = createScript(
  pluginPath,
  "Lists the plugins of Kafka Connect, or writes their manifests, with Apache's tool.",
  'list|sync-manifests --plugin-path PATH',
)

export const connectInternalTopics = createScript(
  internalTopics,
  "Creates the config, offset and status topics of Kafka Connect, with Apache's tool.",
  'create --worker-config connect-distributed.properties',
)

const trogdorUsage = `trogdor.sh ${[...trogdorActions.keys()].join('|')} [options]. ACTION --help lists the options.`

export const trogdor: Script = {
  purpose: "Starts a part of Apache's Trogdor, which runs workloads against a cluster.",
  options: {},
  skipsParsing: true,
  run: async (_, context) => {
    const [action = 'help', ...args] = context.args
    if (isHelpFlag(action)) return printHelp(trogdor.purpose, trogdorUsage)
    const program = trogdorActions.get(action)
    if (program === undefined)
      throw new CliError(`Trogdor has no action "${action}". USAGE: ${trogdorUsage}`)
    return launch(program, { args, isDaemon: false }, context)
  },
}
