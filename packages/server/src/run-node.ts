import { openSync, readFileSync } from 'node:fs'
import module from 'node:module'
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodes } from '@trimaran/common/error-codes'
import { decodeTextFile } from '@trimaran/common/text-file'
import { loadConfig, type ServerConfig } from '@trimaran/config/server-config'
import { parseConsoleConfig } from '@trimaran/config/console-config'
import {
  checkPrimaryDirectory,
  formatOrVerifyDirectory,
  storedClusterId,
} from '@trimaran/config/data-directory'
import { saveNoInitialControllers } from '@trimaran/config/format-arguments'
import { withSavedCredentials } from '@trimaran/config/initial-security'
import type { Environment } from '@trimaran/config/environment'
import {
  ClusterError,
  LogLevels,
  programmingErrorFields,
  unexpectedErrorFields,
} from '@trimaran/common'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import type { HostPort, LogEvent, Random } from '@trimaran/common'
import { ensureConsoleKey } from './console/key-file.ts'
import { LazyConsole, type ConsoleNode } from './console/lazy-console.ts'
import { reportBlockedRecovery, waitForDirectories } from './directories/directory-waits.ts'
import type { FaultInjector } from './faults/fault-injector.ts'
import { storedDiscoveryState, type StoredDiscoveryState } from '@trimaran/config/zookeeper'
import type { DiscoveryPorts } from '@trimaran/zookeeper-discovery/ports'
import { StartupDiskSpace } from './directories/startup-disk-space.ts'
import type { ClusterNode } from './node.ts'
import { checkDoorsBeforeStart, requireClosedDoors } from './exposure/decide.ts'
import { collectSockets } from './exposure/sockets.ts'
import { loadHttpAccess, writeLocalToken } from './http/http-access.ts'
import { type HttpServer, serveHttp } from './http/http-server.ts'
import { InternalErrors } from './process/internal-errors.ts'
import { NodeHost } from './node-host.ts'
import { openDiskStorage } from './directories/node-storage.ts'
import type { LifecycleProgress } from './process/lifecycle-progress.ts'
import {
  stopSignal,
  trackCatchUp,
  trackProgress,
  waitUntilUnfenced,
} from './process/process-lifecycle.ts'
import type { ProgressListener } from './process/process-lifecycle.ts'
import { serveRestarts } from './process/restarts.ts'
import { systemClock } from '@trimaran/runtime/clock'
import { exitImmediately } from '@trimaran/runtime/exit-immediately'
import {
  limitGarbage,
  optimizeEarly,
  releaseMemoryWhenIdle,
  tuneHeapGrowth,
} from '@trimaran/runtime/heap-memory'
import { lowerV8WorkerPriority } from '@trimaran/runtime/v8-workers'
import { joinLoggers, type Logger, openLogger } from '@trimaran/runtime/logger'
import { useChunkArchive } from '@trimaran/runtime/chunk-archive'
import { keepProgramCached } from '@trimaran/runtime/program-cache'
import { systemRandom } from '@trimaran/runtime/random'
import { loadLevel } from '@trimaran/storage/quorum-store/load-level'

export interface RunNodeOptions {
  /**
   * The path of a server.properties file. If null, only the environment and the overrides apply.
   */
  readonly configFile: string | null
  readonly overrides: Readonly<Record<string, string>>
  readonly environment: Environment
  /** The values of `--add-scram`. */
  readonly addScram?: readonly string[] | undefined
  /** A file that receives a copy of every log line. */
  readonly logFile?: string
  /** The file to which stdout may be redirected. If it is, the file is rotated like `logFile`. */
  readonly outputFile?: string
  /**
   * Called once the HTTP listener is up, which can be long before a node with large logs has
   * started.
   */
  readonly onHttp?: (address: HostPort) => void
  /** The file for the token with which the tools of the node's user make local HTTP requests. */
  readonly localTokenFile?: string
  /** What started this node, so that the console suggests the right commands. */
  readonly startedBy?: ConsoleNode['startedBy']
  /** The administrator's client properties file, which the console names to super users. */
  readonly commandConfig?: string | undefined
  readonly onStarted?: (node: StartedNode) => void
  /** Called every few seconds while a slow startup or shutdown makes progress. */
  readonly onProgress?: ProgressListener
  /**
   * While it returns true, the node does not transfer its leaderships at shutdown, and fences other
   * nodes only when their sessions expire.
   */
  readonly isClusterStopping?: () => boolean
}

/** What other processes on this machine need to find a node. */
export interface StartedNode {
  readonly config: ServerConfig
  readonly clusterId: string
  readonly endpoints: readonly HostPort[]
  readonly logEvent: LogEvent
  /** Resolves when the controller has unfenced the broker. */
  whenServing(): Promise<void>
  /**
   * Makes the node a voter once the cluster has three brokers, unless there are already three
   * voters.
   */
  becomeVoter(): Promise<void>
}

/**
 * How long a shutdown waits for a node that is still starting. Most nodes finish sooner and then
 * shut down gracefully. A long log recovery is abandoned.
 */
const openingGraceMs = 5_000
/**
 * How long a new sole voter waits before it bootstraps a quorum, in case it belongs to an existing
 * one. That quorum's members reconnect at least every 200 ms, so this allows two attempts.
 */
const bootstrapDelayMs = 500

/**
 * Runs one node in this process until SIGTERM or SIGINT. Resolves after a clean shutdown. An
 * invariant violation, a failed fsync or a second signal exits the process with a nonzero code.
 */
export async function runNode(options: RunNodeOptions): Promise<void> {
  await runConfiguredNode(loadNodeConfig(options), options)
}

export function loadNodeConfig(options: RunNodeOptions): ServerConfig {
  return loadConfig({
    ...(options.configFile === null ? {} : { file: readConfigFile(options.configFile) }),
    environment: options.environment,
    overrides: options.overrides,
    addScram: options.addScram,
    constrainedBytes: process.constrainedMemory(),
  })
}

/** Like `runNode`, for a caller that has already loaded the configuration. */
export async function runConfiguredNode(
  config: ServerConfig,
  options: Omit<RunNodeOptions, 'configFile' | 'overrides' | 'environment' | 'addScram'>,
): Promise<void> {
  enlargeThreadPool(config.logDirs.length)
  useChunkArchive()
  const roles = [config.roles.broker ? 'broker' : '', config.roles.controller ? 'controller' : '']
  await announceDirectories(config)
  const stored = storedDiscovery(config)
  // A broker without a configured ID gets one during ZooKeeper discovery.
  const nodeId = stored === null || config.discovery?.isIdGiven ? config.nodeId : stored.nodeId
  const base = {
    ...(nodeId !== null && { nodeId }),
    roles: roles.filter(role => role !== '').join(','),
  }
  const isLazy = config.logLevel === 'silent'
  const loggerOn = (descriptor: number, path: string | undefined): Logger =>
    openLogger({ level: 'trace', format: config.logFormat, base, descriptor, path, isLazy })
  const loggers = [loggerOn(1, options.outputFile)]
  const logLevels = new LogLevels(config.logLevel)
  const joined = joinLoggers(loggers)
  const logger = { ...joined, logEvent: logLevels.filter(joined.logEvent) }
  try {
    const { logFile } = options
    if (logFile !== undefined) loggers.push(loggerOn(openSync(logFile, 'a'), logFile))
  } catch (err) {
    logger.logEvent('warn', 'log file cannot be opened', { err })
  }
  const fatalErrors: FatalErrorRecorder = { write: () => {} }
  const die = dieOnUnhandledErrors(logger, fatalErrors)
  const progress = trackProgress(logger, options.onProgress)
  const stopRequested = stopSignal(logger, progress)
  // A hung secondary directory blocks a thread, which `process.exit` would wait for.
  const exit: (code: number) => never = code =>
    config.logDirs.length > 1 ? exitImmediately(code) : process.exit(code)
  const openOptions = { die, fatalErrors, stored, progress, logLevels, ...options }
  const opening = open(config, logger, openOptions).catch((error: unknown): never => {
    logger.logEvent('fatal', fatalMessage, programmingErrorFields('startup', error))
    fatalErrors.write(error, 'startup')
    logger.flush()
    exit(1)
  })
  const shutdown = await Promise.race([
    opening,
    stopRequested.then(() => sleep(openingGraceMs, null)),
  ])
  if (shutdown === null) {
    // Log recovery is still running, which the next start repeats, or a directory is hung.
    logger.logEvent('info', 'node stopped during startup')
    logger.flush()
    return exitImmediately(0)
  }
  await stopRequested
  await shutdown()
  progress.end('stopping')
  logger.logEvent('info', 'node stopped')
  // A pipe that nobody reads or a hung directory blocks a thread, which `process.exit` waits for.
  if (!(await logger.drained()) || config.logDirs.length > 1) exitImmediately(0)
  // Remaining handles, such as idle timers or a monitoring connection, must not keep the process
  // alive.
  setImmediate(() => process.exit(0))
}

/**
 * Logs the paths before their first use, and waits until the essential ones respond. The node's
 * logger cannot do that, because its node ID may be stored on a hung volume.
 */
async function announceDirectories(config: ServerConfig): Promise<void> {
  const { logLevel, logFormat, logDirs, dataDirectory, metadataDirectory } = config
  const logger = openLogger({ level: logLevel, format: logFormat, base: {} })
  logger.logEvent('info', 'opening directories', { logDirs, metadataDirectory })
  logger.flush()
  await waitForDirectories([dataDirectory, metadataDirectory], {
    ...config,
    logEvent: logger.logEvent,
  })
  logger.flush()
}

/**
 * Returns null unless the node uses ZooKeeper discovery, or did so before `zookeeper.connect` was
 * removed.
 */
function storedDiscovery(config: ServerConfig): StoredDiscoveryState | null {
  if (config.discovery === null) return null
  try {
    const stored = storedDiscoveryState(config)
    return stored.role === null && config.discovery.ensemble === null ? null : stored
  } catch {
    // Claiming the directory hits the same error later, when it can be logged.
    return null
  }
}

/**
 * The size of libuv's thread pool. Its threads mostly wait for the disk, and cost little memory.
 * Under full load, the default of four at least doubles a light client's p99.
 */
const threadPoolSize = 16
/**
 * Extra pool threads for each additional log directory. This is the most I/O calls that one
 * directory has in flight (write-behind/descriptors.ts), so a hung disk cannot block the others.
 */
const threadsPerLogDir = 32

/**
 * Enlarges libuv's thread pool. Call it early, because Node reads the size when the pool is first
 * used. With the default of four threads, small writes would queue behind other clients' large
 * writes and behind every fsync.
 */
function enlargeThreadPool(logDirCount: number): void {
  const size = Number((process.env['UV_THREADPOOL_SIZE'] ??= String(threadPoolSize)))
  if (logDirCount > 1)
    process.env['UV_THREADPOOL_SIZE'] = String(size + threadsPerLogDir * (logDirCount - 1))
}

export function readConfigFile(path: string): string {
  try {
    return decodeTextFile(readFileSync(path))
  } catch (error) {
    throw new Error(`cannot read the configuration file ${path}: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

const fatalMessage = 'node stops at once'

/** Records a fatal error in the journal. It is a no-op until the journal is open. */
interface FatalErrorRecorder {
  write: (error: unknown, phase?: 'startup') => void
}

/** Logs unhandled errors and exits, because the process state can no longer be trusted. */
function dieOnUnhandledErrors(
  logger: Logger,
  fatalErrors: FatalErrorRecorder,
): (error: unknown) => never {
  const die = (error: unknown): never => {
    logger.logEvent('fatal', fatalMessage, unexpectedErrorFields('the process', error))
    return exitImmediately(1, () => {
      logger.flush()
      fatalErrors.write(error)
    })
  }
  process.on('uncaughtException', die)
  process.on('unhandledRejection', die)
  return die
}

interface OpenOptions extends Pick<
  RunNodeOptions,
  'onHttp' | 'localTokenFile' | 'onStarted' | 'startedBy' | 'commandConfig' | 'isClusterStopping'
> {
  readonly die: (error: unknown) => never
  readonly fatalErrors: FatalErrorRecorder
  readonly logLevels: LogLevels
  readonly progress: LifecycleProgress
  readonly stored: StoredDiscoveryState | null
}

/** Resolves to the function that shuts the node down gracefully. */
async function open(
  initialConfig: ServerConfig,
  logger: Logger,
  options: OpenOptions,
): Promise<() => Promise<void>> {
  const { stored, onHttp, localTokenFile } = options
  const startMs = performance.now()
  const internalErrors = new InternalErrors(systemClock, logger.logEvent)
  const { logEvent } = internalErrors
  for (const { level, message, fields } of initialConfig.notices) logEvent(level, message, fields)
  await checkDoorsBeforeStart(initialConfig)
  // On an unsupported platform, fail before writing to the data directory.
  await loadLevel()
  const random = systemRandom()
  const space = new StartupDiskSpace(initialConfig, logEvent)
  const faults = initialConfig.testFaults ? await openFaults(logger, random) : null
  let host: NodeHost | null = null
  let lazyConsole: LazyConsole | null = null
  const node = (): ClusterNode | null => host?.node ?? null
  // Start HTTP first, so that liveness probes succeed while the node waits or recovers its logs.
  const http = await startHttp(initialConfig, {
    faults,
    node,
    getConsole: () => lazyConsole,
    logEvent,
    onHttp,
    localTokenFile,
  })
  const reportWait = http?.reportWait ?? (() => {})
  const ports = { random, logEvent, host: () => host, reportWait, requireClosedDoors }
  const { config, clusterId } = await initializeIdentity(initialConfig, stored, space, ports)
  // No other node can have a newly generated cluster ID, so such a node need not wait for an
  // existing quorum before it bootstraps.
  const isNewCluster = initialConfig.clusterId === null && stored?.isNew !== false
  const start = async (): Promise<readonly [NodeHost, ClusterNode]> => {
    const hostContext = { config, clusterId, random, logEvent, space, faults, isNewCluster }
    host = await openHost(hostContext, internalErrors, options)
    if (http !== null) host.warningSources.add(http)
    // Write the console key before the node serves, because `cluster up` reads it at that point.
    const openConsole = await prepareConsole(config, logEvent, options)
    const started = reportBlockedRecovery(config, host.start.bind(host, config.voters))
    lazyConsole = openConsole(host, http?.port ?? null)
    await host.listener.openDeferredPorts()
    return [host, started]
  }
  const [{ endpoints, boundPorts }, first] = await start()
  await startExporterPorts(config, node, logEvent)
  // Write the compile cache now instead of at exit. That frees its copy in memory, and leaves a
  // cache even if the node is killed.
  module.flushCompileCache?.()
  if (config.tunesV8 && canUsePrivateApi('v8-flags')) tuneV8(random, config.memory)
  keepProgramCached(config.memory)
  logEvent('info', 'node started', {
    clusterId,
    endpoints: endpoints.map(({ listener, host: name, port }) => `${listener}://${name}:${port}`),
    nodePort: boundPorts.nodes,
    dataDirectory: config.dataDirectory,
    elapsedMs: Math.round(performance.now() - startMs),
    metadataOffset: first.image.endOffset,
  })
  afterStart(first, { config, clusterId, endpoints, logEvent }, options)
  const stop = async (handOver: boolean): Promise<void> => {
    const closing = [lazyConsole?.close(), host?.shutdown({ handOver })]
    lazyConsole = null
    await Promise.all(closing)
    host = null
  }
  const stopRestarts = await serveRestarts({ config, logEvent, node, stop, start })
  return async () => {
    await stopRestarts()
    await host?.shutdown({ handOver: options.isClusterStopping?.() !== true })
  }
}

interface HostContext extends Pick<StartedNode, 'config' | 'clusterId' | 'logEvent'> {
  readonly random: Random
  readonly space: StartupDiskSpace
  readonly faults: FaultInjector | null
  readonly isNewCluster: boolean
}

function openHost(
  { config, clusterId, random, logEvent, space, faults, isNewCluster }: HostContext,
  internalErrors: InternalErrors,
  { die, fatalErrors, isClusterStopping, logLevels, progress }: OpenOptions,
): Promise<NodeHost> {
  return NodeHost.open({
    config,
    clusterId,
    clock: systemClock,
    random,
    logEvent,
    logLevels,
    internalErrors,
    ownsProcess: true,
    defersClientPorts: true,
    openStorage: async () => {
      const onDiskFull = { ballast: space.quorumBallast, logEvent }
      const storageOptions = { ...config, clusterId, random, onFailure: die, onDiskFull, logEvent }
      const hasMemoryForThread = config.memory.threadCount > 0
      const opened = await space.retryWhileFull(() =>
        openDiskStorage({ ...storageOptions, hasMemoryForThread }),
      )
      const storage = { ...opened, ballast: space.logBallast }
      fatalErrors.write = storage.flushOnFatalError
      return faults?.wrap(storage) ?? storage
    },
    wrapObjectStore: faults?.wrapObjectStore.bind(faults),
    onFatal: die,
    onProgress: progress.report,
    isClusterStopping,
    reclaimsLeadership: true,
    bootstrapDelayMs: isNewCluster ? 0 : bootstrapDelayMs,
  })
}

function afterStart(
  node: ClusterNode,
  started: Omit<StartedNode, 'whenServing' | 'becomeVoter'>,
  { stored, onStarted, progress }: OpenOptions,
): void {
  const { config, logEvent } = started
  const whenServing = (): Promise<void> => waitUntilUnfenced(node)
  const becomeVoter = async (): Promise<void> =>
    (await import('@trimaran/zookeeper-discovery/voters')).becomeVoter(node, config.nodeId)
  void trackCatchUp(node, progress)
  if (stored !== null) void becomeVoter()
  onStarted?.({ ...started, whenServing, becomeVoter })
  if (config.initialTopics.length > 0) void createInitialTopics(config, node, logEvent)
}

/** Determines the node ID and cluster ID, and stores them in the data directory. */
async function initializeIdentity(
  initialConfig: ServerConfig,
  stored: StoredDiscoveryState | null,
  space: StartupDiskSpace,
  ports: DiscoveryPorts,
): Promise<{ readonly config: ServerConfig; readonly clusterId: string }> {
  const secondaryClusterId = checkPrimaryDirectory(initialConfig)
  if (initialConfig.bootstrapDoubt !== undefined)
    await (await import('./process/bootstrap-proof.ts')).waitForBootstrapProof(initialConfig, ports)
  const discovered =
    stored === null || initialConfig.discovery === null
      ? null
      : await (
          await import('@trimaran/zookeeper-discovery/discovery')
        ).discoverCluster(initialConfig, initialConfig.discovery, stored, ports)
  const config = withSavedCredentials(discovered?.config ?? initialConfig)
  const expectedClusterId = resolveExpectedClusterId(
    config,
    storedClusterId(config.dataDirectory) ?? secondaryClusterId,
  )
  const { clusterId } = await space.retryWhileFull(() => {
    if (config.mustJoinQuorum) saveNoInitialControllers(config.dataDirectory)
    const expected = { ...config, clusterId: expectedClusterId }
    return formatOrVerifyDirectory(config.dataDirectory, expected, ports.random, discovered?.role)
  })
  discovered?.startPolling()
  return { config, clusterId }
}

async function prepareConsole(
  config: ServerConfig,
  logEvent: LogEvent,
  { startedBy = 'unknown', commandConfig }: OpenOptions,
): Promise<(host: NodeHost, port: number | null) => LazyConsole | null> {
  const consoleConfig = parseConsoleConfig(config)
  if (consoleConfig === null) return () => null
  const noKey = (err: unknown): null => {
    logEvent('warn', 'cannot create the console key, so login links will not work', { err })
    return null
  }
  const key = consoleConfig.hasAccessKey
    ? await ensureConsoleKey(config.dataDirectory).catch(noKey)
    : null
  return (host, port) => {
    host.consolePort = port
    return new LazyConsole({ config, consoleConfig, host, key, startedBy, commandConfig, logEvent })
  }
}

interface HttpOptions {
  readonly getConsole: () => LazyConsole | null
  readonly onHttp: RunNodeOptions['onHttp'] | undefined
  readonly localTokenFile: string | undefined
  readonly faults: FaultInjector | null
  readonly node: () => ClusterNode | null
  readonly logEvent: LogEvent
}

/** Returns null if the node has no HTTP listener. */
async function startHttp(config: ServerConfig, options: HttpOptions): Promise<HttpServer | null> {
  const httpListener = collectSockets(config).find(({ role }) => role === 'http')
  if (httpListener === undefined) return null
  const { faults, node, getConsole, logEvent, onHttp, localTokenFile } = options
  const consoleOf = httpListener.services.includes('console') ? getConsole : null
  const access = await loadHttpAccess(config, logEvent)
  const serve = (address: HostPort): Promise<HttpServer> =>
    serveHttp(address, node, faults?.handle.bind(faults), access, consoleOf, logEvent)
  const server = await serve(httpListener).catch((error: unknown) => {
    if (httpListener.isDefaultPort !== true) throw error
    return serve({ ...httpListener, port: 0 })
  })
  if (localTokenFile !== undefined) writeLocalToken(localTokenFile, access, logEvent)
  const { port } = server
  const readers = !access.trustsLoopback
    ? 'only requests with http.token'
    : access.token === null
      ? 'localhost; remote clients need http.token'
      : 'localhost, and remote clients with the token'
  logEvent('info', 'http served', {
    host: httpListener.host,
    port,
    ...(access.isSecured && { readers }),
  })
  onHttp?.({ host: httpListener.host, port })
  return server
}

async function startExporterPorts(
  config: ServerConfig,
  node: () => ClusterNode | null,
  logEvent: LogEvent,
): Promise<void> {
  if (config.exporterListeners?.length)
    await (await import('./http/exporter-ports.ts')).serveExporterPorts(config, node, logEvent)
}

function tuneV8(random: Random, memory: ServerConfig['memory']): void {
  tuneHeapGrowth(memory)
  limitGarbage(memory)
  optimizeEarly(memory)
  lowerV8WorkerPriority()
  releaseMemoryWhenIdle(random)
}

/**
 * Returns null if any ID is acceptable. A joining node cannot generate one, because the cluster
 * would reject it.
 */
function resolveExpectedClusterId(
  { bootstrapServers, clusterId, isClusterIdGiven }: ServerConfig,
  stored: string | null,
): string | null {
  const expectedId = isClusterIdGiven ? clusterId : (stored ?? clusterId)
  if (bootstrapServers.length === 0 || expectedId !== null) return expectedId
  throw new ClusterError(
    'BAD_CONFIG',
    'cluster.id is missing: a node that joins a cluster needs its ID; get it from `trimaran quorum status` and set it as CLUSTER_ID or cluster.id',
  )
}

/** Loads fault injection, which only a node with `test.faults` has. */
async function openFaults(logger: Logger, random: Random): Promise<FaultInjector> {
  const faultInjection = await import('./faults/fault-injector.ts')
  const { logEvent } = logger
  logEvent('warn', 'test.faults is set: any process on this machine can make this node lose data')
  const die = (): void => {
    logger.flush()
    process.kill(process.pid, 'SIGKILL')
    // PID 1 in a container ignores a SIGKILL that it sends to itself.
    process.exit(137)
  }
  return new faultInjection.FaultInjector({ random, logEvent, die })
}

/**
 * Waits until there are enough brokers for the largest replication factor, as the wurstmeister
 * image does, then tries once to create each topic.
 */
async function createInitialTopics(
  { initialTopics }: ServerConfig,
  node: ClusterNode,
  logEvent: LogEvent,
): Promise<void> {
  const brokerCountMin = Math.max(1, ...initialTopics.map(topic => topic.replicationFactor))
  await node.whenImage(
    image => [...image.brokers.values()].filter(broker => !broker.fenced).length >= brokerCountMin,
  )
  const response = await node.controllerChannel
    .request('createTopics', {
      validateOnly: false,
      topics: initialTopics.map(topic => ({ ...topic, assignments: [] })),
      client: null,
    })
    .catch((err: unknown) =>
      logEvent('error', 'initial topics not created', unexpectedErrorFields('startup', err)),
    )
  for (const { name, errorCode, errorMessage } of response?.topics ?? []) {
    if (errorCode === errorCodes.TOPIC_ALREADY_EXISTS) continue
    if (errorCode === errorCodes.NONE) logEvent('info', 'initial topic created', { topic: name })
    else logEvent('error', 'initial topic not created', { topic: name, errorCode, errorMessage })
  }
}
