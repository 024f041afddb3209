/**
 * Builds a node's validated configuration. In this file, `given` is the merged input of all config
 * sources, and `properties` is what the node runs with: its known keys plus derived defaults.
 */
import { createHash } from 'node:crypto'
import { ClusterError, uuidFromBytes } from '@trimaran/common'
import type { HostPort, LogLevel, NodeId, Uuid } from '@trimaran/common'
import { type InitialSecurity, settingDef, Settings } from '@trimaran/metadata'
import { allOptionVariables, parseSystemProperties } from '@trimaran/security/jaas'
import { type JvmTrustStore, readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { isProviderKey, redactResolved } from '@trimaran/security/config-providers'
import { hungTimeoutMs } from '@trimaran/storage/hung-disk-detector'
import { authorizerNotices } from './security/authorizer-notices.ts'
import { parseConsoleConfig } from './console-config.ts'
import type { ListenerLimits } from './limits/listener-limits.ts'
import { dropInvalidEmptyValues } from './sources/empty-values.ts'
import type { Environment } from './sources/environment.ts'
import { rejectIgnoredRetention } from './keys/ignored-retention.ts'
import { checkIgnoredSecurity } from './keys/ignored-security.ts'
import { initialAclNotices } from './initial-acls.lazy.ts'
import { bindLoopbackByDefault, resolveHttpAddress } from './network/implicit-addresses.ts'
import { parseInitialSecurity } from './bootstrap/initial-security.ts'
import { type InitialTopic, parseInitialTopics } from './bootstrap/initial-topics.ts'
import { applyJvmOptions } from './jvm.lazy.ts'
import { checkKeys } from './keys/known-keys.ts'
import {
  type LinkSecurityConfig,
  buildLinkSecurityConfig,
} from './security/link-security-config.ts'
import { splitList, nodeIdMax, parseVoters, type VoterAddress } from './network/listeners.ts'
import type { BindAddress } from '@trimaran/runtime/addresses'
import {
  type MemoryBudgets,
  memoryBudgets,
  requestBytesLimit,
} from '@trimaran/runtime/memory-budgets'
import { fitToMemory } from './limits/fit-to-memory.ts'
import { type MergedSources, mergeSources } from './sources/merge-sources.ts'
import {
  resolveAddresses,
  type NodeAddresses,
  withLegacyDefaultPort,
} from './network/node-addresses.ts'
import { resolveCordonedLogDirs, resolveLogDirs } from './directories/log-dirs.ts'
import { badConfig, type ConfigNotice } from './notices.ts'
import type { ObjectStoreConfig } from './object-store-config.ts'
import { resolveObjectStore } from './tiering.lazy.ts'
import { applyOrdinal } from './sources/ordinal.ts'
import { dropPlaceholders } from './sources/placeholders.ts'
import { type DiscoveryConfig, resolveDiscovery, zookeeperNotices } from './quorum/zookeeper.ts'
import { mustJoinQuorum } from './directories/format-arguments.ts'
import { type QuorumConfig, resolveQuorum } from './quorum/quorum-config.ts'
import { readRackFile } from './sources/rack-file.ts'
import {
  parseServiceListener,
  proxyService,
  type ServiceListener,
} from './network/http-services.ts'
import { parseRegistryListener } from './network/registry-listener.ts'
import { type SaslListenerConfig, resolveSaslListeners } from './security/sasl.ts'

/** The port of a JMX exporter agent, on which the node serves only /metrics. */
export interface ExporterListener extends HostPort {
  /** The agent's file requires authentication or TLS, which then applies to local requests too. */
  readonly isProtected: boolean
}

export interface ServerConfig extends NodeAddresses {
  readonly nodeId: NodeId
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  /**
   * Null unless configured or derived from the voters. A single node then generates an id on first
   * startup.
   */
  readonly clusterId: Uuid | null
  /** The initial voters of a new quorum; empty for a node that joins an existing one. */
  readonly voters: readonly VoterAddress[]
  /** The quorum addresses for a joining node; otherwise empty. */
  readonly bootstrapServers: readonly HostPort[]
  /** Set if a new node must not bootstrap `voters` without more proof that it is the first. */
  readonly bootstrapDoubt?: QuorumConfig['bootstrapDoubt']
  /** Settings for ZooKeeper-based discovery; null if a quorum is configured. */
  readonly discovery: DiscoveryConfig | null
  /**
   * The client listener whose port also accepts inter-node connections. Only ZooKeeper-based
   * discovery sets it.
   */
  readonly sharedListenerName: string | null
  /** The security settings of the links (connections) between nodes. */
  readonly links: LinkSecurityConfig
  readonly httpListener: BindAddress | null
  readonly exporterListeners?: readonly ExporterListener[]
  /** Null if this node serves no schema registry. */
  readonly registryListener: ServiceListener | null
  /** Null if this node serves no REST proxy. */
  readonly proxyListener: ServiceListener | null
  /** Null unless this node is a broker with tiered storage. It may contain credentials. */
  readonly objectStore?: ObjectStoreConfig | null
  /**
   * If false, `clusterId` applies only to a new directory, because the voter list that it is
   * derived from may change.
   */
  readonly isClusterIdGiven: boolean
  /** The first log directory, which also holds the node's identity and journal. */
  readonly dataDirectory: string
  /** The absolute paths of all log directories, starting with `dataDirectory`. */
  readonly logDirs: readonly string[]
  readonly replacedLogDirIds: readonly string[]
  /** How long startup waits for one call on a log directory after the first. */
  readonly logDirTimeoutMs?: number
  readonly metadataDirectory: string
  /** This node's SASL listeners, by name. */
  readonly sasl: ReadonlyMap<string, SaslListenerConfig>
  readonly jvmTrustStore: JvmTrustStore | undefined
  readonly limits: ListenerLimits
  readonly memory: MemoryBudgets
  readonly logLevel: LogLevel | 'silent'
  readonly logFormat: 'json' | 'text'
  /**
   * The known keys that are set, plus the defaults that differ from Kafka's. `Settings` reads them.
   */
  readonly properties: ReadonlyMap<string, string>
  /** The keys that the user has set. The other keys of `properties` are defaults or derived. */
  readonly configuredKeys?: ReadonlySet<string>
  /** Whether the node sets V8 flags and triggers garbage collections (heap-memory.ts). */
  readonly tunesV8: boolean
  /** Whether fault injection is enabled (faults/). */
  readonly testFaults: boolean
  /**
   * Overrides the advertised addresses of peers, to route links through fault injection proxies.
   */
  readonly testPeerAddresses: readonly VoterAddress[]
  readonly initialTopics: readonly InitialTopic[]
  readonly initialSecurity: InitialSecurity
  /** True if the node joins its bootstrap servers because of --no-initial-controllers. */
  readonly mustJoinQuorum: boolean
  /** Notices to log once the logger exists. */
  readonly notices: readonly ConfigNotice[]
}

export interface ConfigSources {
  /** Values for keys that no other source has, such as those of a container image. */
  readonly defaults?: Readonly<Record<string, string>>
  /** Text of a server.properties file. */
  readonly file?: string
  readonly environment?: Environment
  /** The variables for config providers; by default `environment` on top of this process's. */
  readonly providerEnvironment?: Environment
  readonly overrides?: Readonly<Record<string, string>>
  /** The values of `--add-scram`. */
  readonly addScram?: readonly string[] | undefined
  /** The value of `process.constrainedMemory()`, if the node does not share its process. */
  readonly constrainedBytes?: number
}

/**
 * The default of `log.dirs`. It differs from Kafka's /tmp/kafka-logs, which many systems clear at
 * boot.
 */
const defaultDataDirectory = 'data'

/**
 * Later sources win: defaults, file, environment, overrides. Throws BAD_CONFIG with the key and its
 * valid values.
 */
export function loadConfig(sources: ConfigSources): ServerConfig {
  const merged = mergeSources(sources)
  try {
    const built = buildConfig(sources, merged)
    // An empty value usually leaves a key unset, and then the node may derive it.
    const isSet = ([key, value]: [string, string]) =>
      value.trim() !== '' || built.properties.get(key) === ''
    const configuredKeys = new Set([...merged.resolved].filter(isSet).map(([key]) => key))
    const config = { ...built, configuredKeys }
    const notices = [
      ...config.notices,
      ...(config.properties.get('initial.acls') ? initialAclNotices(config.properties) : []),
    ]
    const registryListener = parseRegistryListener(config, notices)
    const proxyListener = parseServiceListener(proxyService, config, notices)
    const { variables } = merged.fromEnvironment
    const base = { ...config, registryListener, proxyListener, notices }
    const complete = hasJvmOptions(variables) ? applyJvmOptions(base, variables) : base
    const consoleNotices: ConfigNotice[] = []
    parseConsoleConfig(complete, consoleNotices)
    return { ...complete, notices: [...complete.notices, ...consoleNotices] }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const message = redactResolved(error.message, merged.original, merged.resolved)
    throw message === error.message ? error : new ClusterError(error.code, message)
  }
}

const hasJvmOptions = (variables: Environment): boolean =>
  Object.keys(variables).some(
    name => allOptionVariables.includes(name) || /^(?:KAFKA_)?(?:JMX|LOG4J)_/.test(name),
  )

type BaseConfig = Omit<ServerConfig, 'registryListener' | 'proxyListener'>

function buildConfig(sources: ConfigSources, merged: MergedSources): BaseConfig {
  const { given, fromEnvironment, areListenersDerived, isHttpGiven, givenId, notices } =
    readSources(sources, merged)
  const nodeId = givenId ?? 1
  const { formatArguments, createTopics, createTopicsSeparator } = fromEnvironment
  const quorum = resolveQuorum(given, nodeId, notices, formatArguments)
  const { voters, joinAddresses, bootstrapDoubt } = quorum
  const roles = parseRoles(given, nodeId, quorum, notices)
  const isStandalone = voters === null && joinAddresses.length === 0
  const membership = { ...quorum, nodeId, roles, isStandalone }
  const addresses = bindLoopbackByDefault(resolveAddresses(given, membership, notices), merged)
  const { listeners, isSecured } = addresses
  const sasl = resolveSaslListeners(given, fromEnvironment.variables, addresses, notices)
  const voterSet = voters ?? (isStandalone ? [{ nodeId, ...addresses.nodeAdvertised }] : [])
  const isSoleVoter = roles.broker && voterSet.length === 1 && voterSet[0]?.nodeId === nodeId
  const properties = knownProperties(given)
  properties.set('node.id', String(nodeId))
  notices.push(...fitToMemory(properties, sources.constrainedBytes ?? 0))
  const directories = resolveDirectories(given)
  notices.push(...resolveCordonedLogDirs(properties, directories.logDirs))
  const node = { properties, isBroker: roles.broker, logDirs: directories.logDirs, notices }
  const store = hasObjectStoreKeys(given) ? resolveObjectStore(merged, node) : { objectStore: null }
  const settings = new Settings(properties)
  const memory = memoryBudgets(settings)
  const isContainer = fromEnvironment.properties.has('zookeeper.connect')
  const nodeContext = { nodeId, isIdGiven: givenId !== null, isContainer, ...addresses }
  const discovery = isStandalone ? resolveDiscovery(given, nodeContext) : null
  const givenClusterId = fromEnvironment.clusterId ?? given.get('cluster.id') ?? null
  return {
    nodeId,
    roles,
    clusterId: resolveClusterId(givenClusterId, voters),
    isClusterIdGiven: givenClusterId !== null,
    voters: voterSet,
    bootstrapServers: joinAddresses,
    bootstrapDoubt,
    mustJoinQuorum: joinAddresses.length > 0 && mustJoinQuorum(given, formatArguments),
    discovery,
    sharedListenerName: null,
    ...addresses,
    listeners: areListenersDerived && !isSecured ? withLegacyDefaultPort(listeners) : listeners,
    links: buildLinkSecurityConfig(given, {
      ...addresses,
      sasl,
      discovery,
      isSoleVoter,
      controllers: [...voterSet, ...joinAddresses],
    }),
    httpListener: resolveHttpAddress(given, isHttpGiven, addresses),
    sasl,
    ...store,
    jvmTrustStore: readJvmTrustStore(parseSystemProperties(fromEnvironment.variables)),
    ...directories,
    limits: readListenerLimits(settings, memory),
    memory,
    ...parseTestSettings(settings),
    logLevel: parseLogLevel(settings),
    tunesV8: settings.boolean('v8.tuning'),
    logFormat: parseLogFormat(settings),
    properties,
    initialTopics: parseInitialTopics(createTopics, createTopicsSeparator),
    initialSecurity: parseInitialSecurity(given, formatArguments, merged.addScram),
    notices: [
      ...notices,
      ...zookeeperNotices(given, discovery),
      ...authorizerNotices(given),
      ...checkIgnoredSecurity(given, fromEnvironment.variables, { ...addresses, sasl }),
    ],
  }
}

/** Without one of these keys, the code that reads the object store's settings is not loaded. */
const hasObjectStoreKeys = (given: ReadonlyMap<string, string>): boolean =>
  [...given.keys()].some(key => /^(?:rsm\.config|remote\.log\.storage)\./.test(key))

function readSources({ defaults = {} }: ConfigSources, merged: MergedSources) {
  const { fromEnvironment } = merged
  const given = new Map(merged.resolved)
  const emptyValueNotices = dropInvalidEmptyValues(given, defaults)
  const areListenersDerived = fromEnvironment.listeners !== null && !given.has('listeners')
  if (areListenersDerived) given.set('listeners', fromEnvironment.listeners)
  const givenId = applyOrdinal(given, parseNodeId(given))
  const placeholders = dropPlaceholders(given)
  const isHttpGiven = given.has('http.listener')
  setDefaults(given, defaults)
  const notices = [...merged.notices, ...placeholders, ...emptyValueNotices, ...checkKeys(given)]
  rejectIgnoredRetention(given)
  notices.push(...readRackFile(given))
  return { given, fromEnvironment, areListenersDerived, isHttpGiven, givenId, notices }
}

function setDefaults(given: Map<string, string>, defaults: Readonly<Record<string, string>>): void {
  for (const [key, value] of Object.entries(defaults)) {
    // `log.dir` is the older name of `log.dirs`, and a default for `log.dirs` would win over it.
    if (key === 'log.dirs' && given.has('log.dir')) given.delete(key)
    else if (!given.has(key)) given.set(key, value)
  }
}

function parseNodeId(given: ReadonlyMap<string, string>): NodeId | null {
  const parseIdSetting = (key: string): number | null => {
    const text = given.get(key)
    if (text === undefined || text === '' || text === '-1') return null
    const id = Number(text)
    if (!Number.isInteger(id) || id < 0 || id > nodeIdMax)
      throw badConfig(`${key}: '${text}' is not a valid id; use 0 to ${nodeIdMax}`)
    return id
  }
  const [nodeId, brokerId] = [parseIdSetting('node.id'), parseIdSetting('broker.id')]
  if (nodeId !== null && brokerId !== null && nodeId !== brokerId) {
    throw badConfig(
      `node.id is ${nodeId} and broker.id is ${brokerId}, but they are synonyms; keep one of them`,
    )
  }
  return nodeId ?? brokerId
}

function parseRoles(
  given: ReadonlyMap<string, string>,
  nodeId: NodeId,
  { voters, joinAddresses }: QuorumConfig,
  notices: ConfigNotice[],
): ServerConfig['roles'] {
  const isVoter =
    voters === null ? joinAddresses.length === 0 : voters.some(voter => voter.nodeId === nodeId)
  const text = given.get('process.roles') ?? ''
  if (text === '') return { broker: true, controller: isVoter }
  const roleNames = splitList(text)
  const roles = {
    broker: roleNames.includes('broker'),
    controller: roleNames.includes('controller'),
  }
  // A joining node is an observer. With the controller role, it can be promoted to a voter.
  if (joinAddresses.length > 0) return roles
  // All pods of a StatefulSet share one configuration, including the pods that are not voters.
  if (roles.controller && roles.broker && !isVoter) {
    notices.push({
      level: given.has('node.ordinal') ? 'info' : 'warn',
      message: 'controller.quorum.voters does not include this node, so it runs as a broker only',
      fields: {
        hint: 'to add this node as a voter later, set controller.quorum.bootstrap.servers instead',
      },
    })
    return { broker: true, controller: false }
  }
  if (roles.controller && !isVoter) {
    throw badConfig(
      `node ${nodeId} has the controller role, but controller.quorum.voters does not include it; add ${nodeId}@host:port, or, to join a running quorum, set controller.quorum.bootstrap.servers=host:port,… instead`,
    )
  }
  if (!roles.controller && voters === null) {
    throw badConfig(
      'process.roles=broker needs controller.quorum.voters=id@host:port,… or controller.quorum.bootstrap.servers=host:port,… to locate the controllers',
    )
  }
  if (!roles.controller && isVoter) {
    throw badConfig(
      `controller.quorum.voters includes node ${nodeId}, which does not have the controller role; add the role to process.roles, or remove the voter`,
    )
  }
  return roles
}

const knownProperties = (given: ReadonlyMap<string, string>): Map<string, string> =>
  new Map([...given].filter(([key]) => settingDef(key) !== undefined || isProviderKey(key)))

export function resolveDirectories(given: ReadonlyMap<string, string>): Directories {
  const entries = splitList(given.get('log.dirs') ?? given.get('log.dir') ?? defaultDataDirectory)
  const [dataDirectory] = entries
  if (dataDirectory === undefined)
    throw badConfig('log.dirs is empty; set it to the data directory')
  const metadataDirectory = given.get('metadata.log.dir') ?? `${dataDirectory}/quorum`
  const logDirTimeoutMs = hungTimeoutMs(new Settings(given))
  const logDirs = resolveLogDirs(entries, metadataDirectory, logDirTimeoutMs)
  const replacedLogDirIds = splitList(given.get('replaced.log.dir.ids') ?? '')
  return { dataDirectory, metadataDirectory, logDirs, replacedLogDirIds, logDirTimeoutMs }
}

type Directories = Pick<
  ServerConfig,
  'dataDirectory' | 'metadataDirectory' | 'logDirs' | 'replacedLogDirIds' | 'logDirTimeoutMs'
>

/**
 * Without a configured id, derives one from the voters, so that all nodes with the same voters
 * agree.
 */
function resolveClusterId(
  given: string | null,
  voters: readonly VoterAddress[] | null,
): Uuid | null {
  if (given !== null) {
    // Kafka and Bitnami's images accept any text, such as the output of `openssl rand -base64 16`.
    if (/^[A-Za-z0-9_+/=-]{1,64}$/.test(given)) return given
    throw badConfig(
      `cluster id '${given}' is not valid; generate one with 'kafka-storage random-uuid'`,
    )
  }
  if (voters === null) return null
  const text = voters.map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`).join(',')
  return uuidFromBytes(createHash('sha256').update(text).digest().subarray(0, 16))
}

function readListenerLimits(settings: Settings, memory: MemoryBudgets): ListenerLimits {
  return {
    requestMaxBytes: settings.number('socket.request.max.bytes'),
    queuedMaxBytes: requestBytesLimit(settings, memory),
    unreadResponseMaxBytes: memory.responseBytes,
    connectionsMaxIdleMs: settings.number('connections.max.idle.ms'),
  }
}

function parseTestSettings(
  settings: Settings,
): Pick<ServerConfig, 'testFaults' | 'testPeerAddresses'> {
  const testFaults = settings.boolean('test.faults')
  const key = 'test.peer.addresses'
  const peers = settings.text(key) ?? ''
  if (!testFaults && peers !== '') {
    throw badConfig(`${key} is for tests and requires test.faults=true`)
  }
  return { testFaults, testPeerAddresses: parseVoters(peers, key) }
}

const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const

function parseLogFormat(settings: Settings): 'json' | 'text' {
  const text = settings.text('log.format')
  if (text === 'json' || text === 'text') return text
  throw badConfig(`log.format: '${text}' is not one of json, text`)
}

function parseLogLevel(settings: Settings): LogLevel | 'silent' {
  const text = settings.text('log.level')
  const level = levels.find(known => known === text?.toLowerCase())
  if (level === undefined)
    throw badConfig(`log.level: '${text}' is not one of ${levels.join(', ')}`)
  return level
}
