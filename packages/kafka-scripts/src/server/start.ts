import { spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isWildcardHost } from '@trimaran/common'
import { parseProperties } from '@trimaran/config/properties-file'
import { StaticConfigResolver } from '@trimaran/config/provider-references'
import type { StartedNode } from '@trimaran/server/run-node'
import { RetriableError } from '@trimaran/client'
import { scriptNodeEnvironment } from '@trimaran/local-cluster/processes/shell-environment'
import { mallocSettings, threadPoolSettings } from '@trimaran/local-cluster/processes/processes'
import { UsageError, parseOverrides } from '@trimaran/common/tool'
import { readText } from '../cluster.ts'
import { flag, repeatable, single } from '../options.ts'
import {
  isRegistered,
  recordProgress,
  writeRunningNodeFile,
  runningNodes,
  type RunningNode,
} from '../running-nodes.ts'
import type { Script, ScriptContext } from '../script.ts'
import { logDirectory } from './directories.ts'
import { readFormatArguments } from '@trimaran/config/format-arguments'
import {
  usesZookeeperDiscovery,
  unusedRemoteZookeeperWarning,
  localPeerSettings,
} from './zookeeper-mode.ts'
import { withClient } from '@trimaran/terminal/with-client'

/**
 * How long to wait for a daemon. A node with a large log takes longer and keeps starting in the
 * background.
 */
const startupTimeoutMs = 10_000
const pollEveryMs = 20
/** How long a node that has a quorum may take to serve clients. */
const servingTimeoutMs = 5_000

/**
 * kafka-server-start.sh starts a node from a server.properties, in the foreground or as a daemon.
 */
export const serverStart: Script = {
  purpose:
    'Starts a node: kafka-server-start.sh [-daemon] server.properties [--override key=value]*',
  takesPositionals: true,
  options: {
    daemon: flag('Run the node in the background, and return once it has started.'),
    override: repeatable('A setting that overrides the file: key=value.'),
    name: single('Ignored. It applies only to the JVM.'),
    loggc: flag('Ignored. It applies only to the JVM.'),
  },
  run: async (options, context) => {
    const [file, ...others] = options.positionals
    if (file === undefined || others.length > 0)
      throw new UsageError(
        'USAGE: kafka-server-start.sh [-daemon] server.properties [--override property=value]*',
      )
    // Read the file before a daemon starts: an error belongs at the terminal, not in the daemon's
    // log.
    const inFile = parseProperties(readText(file), file)
    const overrides = Object.fromEntries(parseOverrides(options.all('override')))
    const properties = new StaticConfigResolver(
      new Map([...inFile, ...Object.entries(overrides)]),
    ).properties()
    const usesDiscovery = await usesZookeeperDiscovery(properties)
    const notice = usesDiscovery ? null : unusedRemoteZookeeperWarning(properties)
    if (notice !== null) process.stderr.write(`${notice}\n`)
    const logs = logDirectory(context)
    if (options.has('daemon')) return startDaemon(context, logs)
    await runInForeground({ file, overrides, properties, logs, usesDiscovery })
    return 0
  },
}

const outFileName = 'kafkaServer.out'

async function startDaemon(context: ScriptContext, logs: string): Promise<number> {
  const outFile = join(logs, outFileName)
  const out = openSync(outFile, 'a')
  const args = context.args.filter(arg => !/^--?daemon$/.test(arg))
  const child = spawn(process.execPath, [process.argv[1] ?? '', 'script', context.name, ...args], {
    detached: true,
    stdio: ['ignore', out, out],
    env: { ...mallocSettings, ...threadPoolSettings, ...process.env },
  })
  closeSync(out)
  child.unref()
  const deadlineMs = performance.now() + startupTimeoutMs
  while (child.exitCode === null && child.signalCode === null) {
    const nodes = child.pid !== undefined && isRegistered(child.pid) ? await runningNodes() : []
    const node = nodes.find(({ pid }) => pid === child.pid)
    if (node !== undefined) {
      await warnIfAwaitingQuorum(node)
      return 0
    }
    if (performance.now() > deadlineMs) {
      process.stderr.write(`The node is still starting; see ${outFile} for progress.\n`)
      return 0
    }
    await sleep(pollEveryMs)
  }
  const last = readFileSync(outFile, 'utf8').trimEnd().split('\n').at(-1) ?? ''
  process.stderr.write(
    `The node exited: ${parseLogMessage(last)}\nSee ${outFile} for the full log.\n`,
  )
  return 1
}

/** Warns if the node is waiting for a quorum, which would otherwise go unnoticed. */
async function warnIfAwaitingQuorum({
  isBroker,
  isSecured,
  bootstrapServer,
}: RunningNode): Promise<void> {
  // A secured node would log this request as an authentication failure.
  if (!isBroker || isSecured === true) return
  const client = { bootstrapServer, retryTimeoutMs: servingTimeoutMs }
  await withClient(client, connected => connected.metadata([])).catch((error: unknown) => {
    if (error instanceof RetriableError)
      process.stderr.write(`The node is running. ${error.message}\n`)
  })
}

/** Extracts the human-readable message from a JSON log line. */
function parseLogMessage(line: string): string {
  try {
    const { err, msg } = JSON.parse(line) as { err?: { message?: string }; msg?: string }
    return err?.message ?? msg ?? line
  } catch {
    return line
  }
}

interface ForegroundOptions {
  readonly file: string
  readonly overrides: Readonly<Record<string, string>>
  /** The settings of the file, with the overrides applied. */
  readonly properties: ReadonlyMap<string, string>
  readonly logs: string
  /** True if the node discovers its peers through a real ZooKeeper. */
  readonly usesDiscovery: boolean
}

async function runInForeground({
  file,
  overrides,
  properties,
  logs,
  usesDiscovery,
}: ForegroundOptions): Promise<void> {
  const peerSettings = usesDiscovery ? {} : await localPeerSettings(properties)
  const { runNode } = await import('@trimaran/server/run-node')
  await runNode({
    configFile: file,
    // `localPeerSettings` has already used zookeeper.connect, so the node must not connect to it.
    overrides: {
      ...peerSettings,
      ...overrides,
      ...(!usesDiscovery && { 'zookeeper.connect': '' }),
    },
    // Kafka itself does not take settings from the environment; only its images do.
    environment: {
      ...scriptNodeEnvironment(),
      STORAGE_FORMAT_ARGS: readFormatArguments(properties),
    },
    logFile: join(logs, 'server.log'),
    outputFile: join(logs, outFileName),
    onProgress: recordProgress,
    onStarted: node => {
      void warnIfAwaitingQuorum(
        registerRunningNode(node, properties.get('zookeeper.connect') ?? null),
      )
      if (peerSettings['controller.quorum.bootstrap.servers'] !== undefined) void node.becomeVoter()
    },
  })
}

/**
 * Registers a node so that the other scripts on this machine can find it, and returns its entry.
 */
export function registerRunningNode(
  { config, clusterId, endpoints }: StartedNode,
  zookeeper: string | null,
): RunningNode {
  const [first] = config.listeners
  const hasSpecificHost = first !== undefined && !isWildcardHost(first.host)
  const host = hasSpecificHost ? first.host : '127.0.0.1'
  const node: RunningNode = {
    pid: process.pid,
    nodeId: config.nodeId,
    clusterId,
    isController: config.roles.controller,
    isBroker: config.roles.broker,
    bootstrapServer: `${host}:${first?.port ?? endpoints[0]?.port ?? 0}`,
    isSecured: (config.securityProtocols.get(first?.name ?? '') ?? 'PLAINTEXT') !== 'PLAINTEXT',
    nodeAddress: `${config.nodeAdvertised.host}:${config.nodeAdvertised.port}`,
    zookeeper,
    // `hasMet` is the stored name for "discovered its peers through ZooKeeper".
    hasMet: config.discovery?.ensemble != null,
  }
  void writeRunningNodeFile(node)
  return node
}
