import type { ConfigNotice } from '../notices.ts'
import { translateBitnamiTls } from '../security/tls-keys.ts'

/**
 * These KAFKA_ variables are for the JVM, the image's scripts or the orchestrator, not for the
 * broker.
 */
const nonBrokerVariables = new Set(
  `BASE_DIR CERTIFICATE_PASSWORD CERTS_DIR CLIENT_PASSWORDS CLIENT_USERS CONF_DIR CONF_FILE CREATE_TOPICS
   CLIENT_LISTENER_NAME CLIENT_SASL_MECHANISM CONTROLLER_PASSWORD CONTROLLER_USER
   CREATE_TOPICS_SEPARATOR DATA_DIR DEBUG ENABLE_KRAFT EXTRA_FLAGS GC_LOG_OPTS HEAP_OPTS HOME INITIAL_CONTROLLERS INITSCRIPTS_DIR INTER_BROKER_PASSWORD INTER_BROKER_USER JMX_HOSTNAME JMX_OPTS
   JMX_PORT JVM_PERFORMANCE_OPTS KRAFT_CLUSTER_ID LOG MOUNTED_CONF_DIR OPTS SCRAM_IMAGE SKIP_KRAFT_STORAGE_INIT
   VERSION VOLUME_DIR`.split(/\s+/),
)
/** Variables with these prefixes are not for the broker either. */
const nonBrokerPrefixes = ['LOG4J_', 'TLS_', 'ZOOKEEPER_TLS_', 'PORT_', 'SERVICE_', 'CMD_']

/**
 * Kubernetes sets these for each service whose name starts with kafka, such as kafka-0 or
 * kafka-bootstrap.
 */
const kubernetesServiceVariable = /_SERVICE_(?:HOST$|PORT(?:$|_))|_PORT_\d+_(?:TCP|UDP|SCTP)(?:$|_)/

export type Environment = Readonly<Record<string, string | undefined>>

export interface EnvironmentConfig {
  readonly properties: ReadonlyMap<string, string>
  /** All variables, without quotes around their values. */
  readonly variables: Environment
  readonly clusterId: string | null
  /**
   * KAFKA_CREATE_TOPICS of the wurstmeister image, as written:
   * `name:partitions:replicas[:policy],…`
   */
  readonly createTopics: string
  /**
   * The value of KAFKA_CREATE_TOPICS_SEPARATOR. If it is empty, commas and newlines separate the
   * topics.
   */
  readonly createTopicsSeparator: string
  /**
   * The listeners derived from the advertised ones if none are set; null to use the broker default.
   */
  readonly listeners: string | null
  readonly notices: readonly ConfigNotice[]
  /**
   * Extra arguments for `kafka-storage format`: the apache/kafka image's STORAGE_FORMAT_ARGS, or
   * Bitnami's initial controllers.
   */
  readonly formatArguments: string
}

/**
 * Reads properties from variables as the common images do. `KAFKA_LOG_DIRS` (apache/kafka,
 * wurstmeister) and `KAFKA_CFG_LOG_DIRS` (bitnami) are `log.dirs`; `__` is `_` and `___` is `-`. If
 * both forms are set, KAFKA_CFG_ wins, because it cannot be anything but a property.
 */
export function readEnvironment(rawEnvironment: Environment): EnvironmentConfig {
  const { environment, unquoted } = normalizeEnvironment(rawEnvironment)
  const plain = new Map<string, string>()
  const prefixed = new Map<string, string>()
  for (const [name, value] of Object.entries(environment)) {
    if (value === undefined || !name.startsWith('KAFKA_')) continue
    const suffix = name.slice('KAFKA_'.length)
    if (suffix.startsWith('CFG_'))
      prefixed.set(toBitnamiConfigKey(suffix.slice('CFG_'.length)), value.trim())
    else if (isSetting(suffix, value)) plain.set(toConfigKey(suffix), value.trim())
  }
  const clusterId =
    environment['CLUSTER_ID'] ??
    environment['KAFKA_CLUSTER_ID'] ??
    environment['KAFKA_KRAFT_CLUSTER_ID']
  plain.delete('cluster.id')
  return {
    properties: new Map([...plain, ...prefixed, ...translateBitnamiTls(environment)]),
    variables: environment,
    createTopics: environment['KAFKA_CREATE_TOPICS']?.trim() ?? '',
    listeners: listenersFromAdvertised(plain),
    createTopicsSeparator: environment['KAFKA_CREATE_TOPICS_SEPARATOR'] ?? '',
    formatArguments: buildBitnamiFormatArguments(environment),
    clusterId: clusterId === undefined || clusterId.trim() === '' ? null : clusterId.trim(),
    notices: unquoted.length === 0 ? [] : [unquotedNotice(unquoted)],
  }
}

/** Bitnami's image passes KAFKA_INITIAL_CONTROLLERS to `kafka-storage format`. */
function buildBitnamiFormatArguments(environment: Environment): string {
  const initial = environment['KAFKA_INITIAL_CONTROLLERS']?.replaceAll(/\s/g, '') ?? ''
  const formatArguments = environment['STORAGE_FORMAT_ARGS'] ?? ''
  return initial === ''
    ? formatArguments
    : `${formatArguments} --initial-controllers ${initial}`.trim()
}

/**
 * Strips what editors add to env files and some tools pass through: a byte-order mark before the
 * first name, a carriage return after each value, and surrounding quotes.
 */
function normalizeEnvironment(rawEnvironment: Environment): {
  readonly environment: Environment
  readonly unquoted: readonly string[]
} {
  const environment: Record<string, string> = {}
  const unquoted: string[] = []
  for (const [name, value] of Object.entries(rawEnvironment)) {
    if (value === undefined) continue
    const key = name.trim()
    const text = value.trim()
    const [, , inner] = /^(["'])(.*)\1$/s.exec(text) ?? []
    if (inner !== undefined && /^(KAFKA_|CLUSTER_ID$)/.test(key)) unquoted.push(key)
    environment[key] = inner ?? text
  }
  return { environment, unquoted }
}

const unquotedNotice = (names: readonly string[]): ConfigNotice => ({
  level: 'info',
  message: 'removed surrounding quotes from environment variables',
  fields: { names },
})

/**
 * Without `listeners`, the Apache and Confluent images listen on every advertised port. Returns
 * null in all other cases: a plain broker listens on 9092, and so does Bitnami's image.
 */
function listenersFromAdvertised(plain: ReadonlyMap<string, string>): string | null {
  const advertised = plain.get('advertised.listeners') ?? ''
  if (advertised === '' || (plain.get('listeners') ?? '') !== '') return null
  return withoutHosts(advertised)
}

export const withoutHosts = (listeners: string): string =>
  listeners.replaceAll(/:\/\/[^,]*:/g, '://:')

function isSetting(suffix: string, value: string): boolean {
  // Kubernetes sets KAFKA_PORT=tcp://… for a service that is called kafka.
  if (nonBrokerVariables.has(suffix) || /^(?:tcp|udp|sctp):\/\//.test(value)) return false
  if (kubernetesServiceVariable.test(suffix)) return false
  return !nonBrokerPrefixes.some(prefix => suffix.startsWith(prefix))
}

const toConfigKey = (name: string): string =>
  name
    .toLowerCase()
    .replaceAll('___', '-')
    .replaceAll('__', '\u0000')
    .replaceAll('_', '.')
    .replaceAll('\u0000', '_')
    // As in Bitnami's image, the names of these two protocols keep their underscore.
    .replaceAll(/sasl\.(?=ssl$|plaintext$)/g, 'sasl_')

/**
 * Bitnami's image also keeps the underscore when a listener is named after one of these protocols.
 */
const toBitnamiConfigKey = (name: string): string =>
  toConfigKey(name).replace(/^listener\.name\.sasl\.(?=(?:ssl|plaintext)\.)/, 'listener.name.sasl_')
