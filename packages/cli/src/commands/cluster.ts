/**
 * `trimaran cluster up`, `add` and `down`, which manage a development cluster whose nodes are
 * processes on this machine.
 */
import { formatCount, CliError, parseOverrides, UsageError } from '@trimaran/common/tool'
import { printable } from '@trimaran/common/printable'
import { withUserEdits } from '@trimaran/local-cluster/processes/node-config'
import {
  endpointOf,
  fetchStatus,
  isInternalTopicName,
} from '@trimaran/local-cluster/processes/node-status'
import {
  hasAbortedShutdown,
  killNodeSync,
  stopCluster,
} from '@trimaran/local-cluster/processes/processes'
import {
  withRegistry,
  type RegistryOptions,
} from '@trimaran/local-cluster/processes/registry-ports'
import {
  mergeNodeSettings,
  redactSettings,
  prepareTieredStorage,
  withOverrides,
  type Settings,
} from '@trimaran/local-cluster/processes/settings'
import { printIgnoredVariables } from '@trimaran/local-cluster/processes/shell-environment'
import { joinNode, newCluster, startNodes } from '@trimaran/local-cluster/processes/startup'
import {
  formatBootstrapServers,
  clientPropertiesFile,
  defaultDirectory,
  readPid,
  readState,
  registryUrlsOf,
  requireNode,
  requireState,
  secretsDirectoryOf,
  writeState,
  type LocalClusterState,
  type LocalNode,
} from '@trimaran/local-cluster/processes/state'
import {
  ownsForeground,
  releaseForeground,
  claimForeground,
} from '@trimaran/local-cluster/processes/terminal'
import {
  composeCommand,
  formatDirFlag,
  isRunning,
  requireLocalNodes,
  searchContainers,
} from '../find-cluster.ts'
import {
  bold,
  dim,
  printJson,
  printLine,
  printNotice,
  printWarning,
} from '@trimaran/terminal/output'
import type { Command } from 'commander'
import { onInterrupt } from '@trimaran/runtime/platform/interrupts'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import type { ClusterCommandOptions, LocalCommandOptions } from '../program/options.ts'
import { type ConsoleLink, localConsoleLink } from './console-link.ts'

interface UpOptions extends LocalCommandOptions, RegistryOptions {
  readonly nodes: number
  readonly port: number
  readonly logDirs: number
  readonly detach?: boolean
  readonly secure?: boolean
  readonly tieredStorage?: string
  readonly override: readonly string[]
}

export async function up(options: UpOptions, command: Command): Promise<void> {
  const existing = readState(options.dir)
  if (existing !== null && options.secure === true && existing.isSecured !== true) {
    throw new UsageError(
      `The cluster in ${options.dir} was created without --secure. Use another --dir for a new cluster, or delete this one first: trimaran cluster down --wipe${formatDirFlag(options.dir)}`,
    )
  }
  if (existing !== null) warnOfIgnoredOptions(existing, options, command)
  const {
    state: edited,
    edits,
    warnings,
  } = existing === null
    ? { state: await createLocalCluster(options), edits: [], warnings: [] }
    : await withUserEdits(options.dir, existing)
  const before = withRegistry(edited, options)
  const tiering = prepareTieredStorage(before, options)
  const state = withOverrides(before, [...tiering, ...options.override])
  const toStart = state.nodes.filter(node => readPid(options.dir, node.id) === null)
  const changesRegistry = registryUrlsOf(edited).join() !== registryUrlsOf(state).join()
  if (changesRegistry && toStart.length < state.nodes.length) {
    throw new CliError(
      `To change the schema registry, stop the cluster first: trimaran cluster down${formatDirFlag(options.dir)}`,
    )
  }
  if (toStart.length === 0) {
    throw new CliError(
      `The cluster in ${options.dir} is already running. See: trimaran cluster status --dir ${quoteArgument(options.dir)}`,
    )
  }
  await printIgnoredVariables()
  for (const warning of warnings) printWarning(warning)
  if (state.settings?.['log.dirs'] !== undefined)
    printWarning('--override log.dirs has no effect. Use --dir and --log-dirs.')
  if (edits.length > 0) {
    printNotice(`Keeping manual edits to the nodes' server.properties: ${edits.join('; ')}`)
  }
  const interrupt = options.detach === true ? null : interruptSignal()
  // A second Ctrl-C exits before the nodes can be stopped.
  const killIfInterrupted = (): void => {
    if (interrupt?.aborted === true) for (const { id } of toStart) killNodeSync(options.dir, id)
  }
  process.once('exit', killIfInterrupted)
  const startedMs = performance.now()
  await startNodes(options.dir, before, toStart, ({ id }) =>
    mergeNodeSettings(state, requireNode(state, id)),
  ).catch(async (error: unknown) => {
    if (interrupt?.aborted === true) await stopCluster(options.dir, state)
    throw (await containerPortConflict(toStart)) ?? error
  })
  process.off('exit', killIfInterrupted)
  const tookMs = performance.now() - startedMs
  // Save the settings only after a successful start, so that invalid ones cannot block later
  // starts.
  writeState(options.dir, state)
  if (options.detach === true) releaseForeground(options.dir)
  else claimForeground(options.dir)
  printStartupSummary(options, state, {
    tookMs,
    settings: await redactSettings(state.settings),
    topicCount: existing === null ? null : await fetchTopicCount(options.dir, state),
    consoleLink: await localConsoleLink(options.dir, state),
  })
  if (interrupt !== null) await stopOnSignal(options.dir, interrupt)
}

async function createLocalCluster(options: UpOptions): Promise<LocalClusterState> {
  const { nodes, port, logDirs, secure, dir } = options
  const state = newCluster(nodes, port, logDirs)
  if (secure !== true) return state
  const { requireNoSecrets } = await import('@trimaran/local-cluster/processes/secured')
  requireNoSecrets(dir)
  return { ...state, isSecured: true }
}

/**
 * Returns the connection option for a suggested command. A secured cluster needs `--dir`, because
 * `-b` supplies no credentials.
 */
const connectionOption = (
  state: LocalClusterState,
  directory: string,
  port: number | undefined,
): string => (state.isSecured === true ? formatDirFlag(directory) : ` -b 127.0.0.1:${port}`)

/** Warns that `--nodes`, `--port` and `--log-dirs` apply only to a new cluster. */
function warnOfIgnoredOptions(
  state: LocalClusterState,
  options: UpOptions,
  command: Command,
): void {
  const { nodes, logDirCount = 1 } = state
  if (command.getOptionValueSource('logDirs') === 'cli' && options.logDirs !== logDirCount)
    printWarning(
      `--log-dirs has no effect: the cluster in ${options.dir} already exists, with ${logDirCount} per node. Use another --dir to create a new cluster.`,
    )
  const port = nodes[0]?.port
  // Rerunning the original command after `cluster add` should not warn.
  const initialNodes = nodes.filter(({ joined }) => joined !== true)
  const acceptedValues = { nodes: [nodes.length, initialNodes.length], port: [port] }
  for (const key of ['nodes', 'port'] as const) {
    if (command.getOptionValueSource(key) !== 'cli' || acceptedValues[key].includes(options[key]))
      continue
    printWarning(
      `--${key} has no effect: the cluster in ${options.dir} already exists, with ${formatCount(nodes.length, 'node')} starting at port ${port}. Use another --dir to create a new cluster.`,
    )
  }
}

/** Returns a specific error if this directory's containers are using the nodes' ports. */
async function containerPortConflict(nodes: readonly LocalNode[]): Promise<CliError | null> {
  const { cluster } = await searchContainers()
  const container = cluster?.nodes.find(
    ({ state, port }) => state !== 'down' && nodes.some(node => node.port === port),
  )
  if (cluster === null || container === undefined) return null
  return new CliError(
    `Port ${container.port} is in use by the container ${container.name}, so a cluster is already running here. Use it, stop it with "${composeCommand(cluster)} down", or choose other ports with --port.`,
  )
}

/** Returns the number of non-internal topics, or null if the node does not respond. */
async function fetchTopicCount(
  directory: string,
  { nodes }: LocalClusterState,
): Promise<number | null> {
  const status = await fetchStatus(endpointOf(directory, nodes[0] as LocalNode))
  if (status === null) return null
  const names = status.partitions
    .map(({ topic }) => topic)
    .filter(name => !isInternalTopicName(name))
  return new Set(names).size
}

/** Adds a node, which joins as a broker and as a quorum observer. */
export async function add(
  options: ClusterCommandOptions & { readonly override: readonly string[] },
): Promise<void> {
  const { directory: dir, state } = await requireLocalNodes(
    options.dir,
    () =>
      'To add a node, add a service to the compose file. This command only works with `trimaran cluster up`.',
  )
  if (state.nodes.every(node => readPid(dir, node.id) === null)) {
    throw new CliError(
      `The cluster in ${dir} is not running. Start it with: trimaran cluster up --dir ${quoteArgument(dir)}`,
    )
  }
  await printIgnoredVariables()
  const settings = Object.fromEntries(parseOverrides(options.override))
  const { id, port } = await joinNode(dir, state, settings)
  const connectionFlag = connectionOption(state, dir, port)
  if (options.json === true) printJson({ id, bootstrapServer: `127.0.0.1:${port}` })
  else {
    printLine(`${bold(`Node ${id} is running`)} as a broker on 127.0.0.1:${port}.`)
    printLine(dim(`To make it a quorum voter: trimaran quorum add --id ${id}${connectionFlag}`))
    printLine(dim(`To move partitions to it: trimaran rebalance${connectionFlag}`))
  }
}

function printStartupSummary(
  options: UpOptions,
  state: LocalClusterState,
  {
    tookMs,
    settings,
    topicCount,
    consoleLink,
  }: {
    readonly consoleLink: ConsoleLink | null
    readonly tookMs: number
    readonly settings: Settings
    /** Null if the cluster is new. */
    readonly topicCount: number | null
  },
): void {
  const bootstrapServers = formatBootstrapServers(state.nodes)
  const registryUrls = registryUrlsOf(state)
  if (options.json === true) {
    printJson({
      clusterId: state.clusterId,
      bootstrapServers,
      ...(consoleLink !== null && { consoleUrl: consoleLink.url }),
      ...(registryUrls.length > 0 && { registryUrls }),
      directory: options.dir,
      readyAfterMs: Math.round(tookMs),
      settings,
      ...(state.isSecured === true && { clientProperties: clientPropertiesFile(options.dir) }),
    })
    return
  }
  const dir = formatDirFlag(options.dir)
  const port = state.nodes[0]?.port
  const server =
    port === 9092 && state.isSecured !== true ? '' : connectionOption(state, options.dir, port)
  printLine(
    `${bold(`${formatCount(state.nodes.length, 'node')} up`)} after ${(tookMs / 1000).toFixed(2)} s ${dim(`(cluster ${state.clusterId}, data in ${options.dir})`)}`,
  )
  printLine(
    topicCount === null
      ? 'Created a new cluster with no topics.'
      : `Restarted with ${formatCount(topicCount, 'topic')}.`,
  )
  printLine()
  printLine(`  bootstrap.servers  ${bold(bootstrapServers)}`)
  if (registryUrls.length > 0) printLine(`  schema registry    ${bold(registryUrls.join(','))}`)
  if (consoleLink !== null) printLine(`  console            ${consoleLink.link}`)
  for (const [key, value] of Object.entries(settings)) {
    printLine(
      `  ${printable(`${key}=${value}`)}  ${dim(`(reset with: up -o ${quoteArgument(key)})`)}`,
    )
  }
  if (state.isSecured === true) printCredentials(options.dir, `127.0.0.1:${port}`)
  printLine()
  const replicas = `--replication-factor ${Math.min(3, state.nodes.length)}`
  printLine(`  npx trimaran topics create orders --partitions 6 ${replicas}${server}`)
  printLine(`  npx trimaran cluster status --watch${dir}`)
  printLine(`  npx trimaran cluster kill --leader-of orders${dir}`)
  printLine(`  npx trimaran chaos run${dir}`)
  printLine()
  printLine(
    options.detach === true
      ? dim(`To stop the cluster: trimaran cluster down${dir}`)
      : dim('Ctrl-C stops the cluster. The data is kept.'),
  )
}

function printCredentials(directory: string, server: string): void {
  const secrets = secretsDirectoryOf(directory)
  const secretFile = (name: string): string => quoteArgument(`${secrets}/${name}`)
  printLine(`  security.protocol  ${bold('SASL_SSL')}, with SCRAM-SHA-512`)
  printLine(`  users              admin, alice ${dim('(all topics)')}, bob ${dim('(read-only)')}`)
  printLine(`  their passwords    ${secrets}/USER.properties`)
  printLine()
  printLine('trimaran authenticates as admin automatically. For other tools and users:')
  printLine()
  printLine(
    `  kafka-topics.sh --list --bootstrap-server ${server} --command-config ${quoteArgument(clientPropertiesFile(directory))}`,
  )
  printLine(
    `  kcat -L -b ${server} -F ${secretFile('alice.kcat')} -X ssl.ca.location=${secretFile('ca.pem')}`,
  )
  printLine(
    `  npx trimaran topics list --command-config ${secretFile('bob.properties')}${formatDirFlag(directory)}`,
  )
}

/** The nodes are detached, so a Ctrl-C during startup must be remembered until they can stop. */
function interruptSignal(): AbortSignal {
  const interrupt = new AbortController()
  onInterrupt(() => interrupt.abort())
  return interrupt.signal
}

const pollIntervalMs = 1_000

/**
 * Waits for Ctrl-C, then shuts down all running nodes, including restarted and added ones. If
 * another terminal stops or restarts the cluster, that terminal owns the nodes and this one exits
 * without touching them.
 */
function stopOnSignal(directory: string, interrupt: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    let stopping = false
    const exitWithoutStopping = (): void => {
      clearInterval(keepAliveTimer)
      printLine(
        '\nThe cluster was stopped or restarted from another terminal. Exiting without stopping any nodes.',
      )
      resolve()
    }
    // The nodes are detached, so only this timer keeps the process alive.
    const keepAliveTimer = setInterval(() => {
      if (!stopping && !ownsForeground(directory)) exitWithoutStopping()
    }, pollIntervalMs)
    const stop = (): void => {
      stopping = true
      if (!ownsForeground(directory)) {
        exitWithoutStopping()
        return
      }
      printLine('\nStopping…')
      const state = requireState(directory)
      stopCluster(directory, state).then(killed => {
        clearInterval(keepAliveTimer)
        releaseForeground(directory)
        const hasAborted = state.nodes.some(({ id }) => hasAbortedShutdown(directory, id))
        if (killed.length > 0) printLine(`Stopped; had to kill ${killed.join(', ')}.`)
        else printLine(hasAborted ? 'Stopped.' : 'Stopped cleanly.')
        resolve()
      }, reject)
    }
    if (interrupt.aborted) stop()
    else interrupt.addEventListener('abort', stop)
  })
}

export async function down(
  options: ClusterCommandOptions & { readonly wipe?: boolean },
): Promise<void> {
  const composeHint = (compose: string): string =>
    `Stop them with: ${compose} down${options.wipe === true ? ' -v' : ''}`
  // A stopped `cluster up` cluster can be wiped even while containers are running.
  const clusterDirectory =
    options.dir ?? (readState(defaultDirectory) === null ? undefined : defaultDirectory)
  const { directory: dir, state } = await requireLocalNodes(clusterDirectory, composeHint)
  const running = state.nodes.filter(node => readPid(dir, node.id) !== null).map(node => node.id)
  // Release the terminal that started the nodes first, so that it does not report stopping them.
  releaseForeground(dir)
  const killed = await stopCluster(dir, state)
  const wiped = options.wipe ? await (await import('./cluster-wipe.ts')).wipe(dir, state) : null
  if (options.json === true)
    printJson({ stopped: running, killed, wiped: wiped !== null, deleted: wiped?.deleted })
  else {
    printLine(
      `Stopped ${formatCount(running.length, 'node')}${killed.length > 0 ? `, had to kill ${killed.join(', ')}` : ''}.`,
    )
    if (wiped !== null) printLine(wiped.text)
  }
  if (options.dir !== undefined || running.length > 0) return
  const { cluster } = await searchContainers()
  if (cluster !== null && isRunning(cluster))
    process.stderr.write(
      `The containers are still running. ${composeHint(composeCommand(cluster))}\n`,
    )
}
