/**
 * Translates `redpanda start ...`, the `command` of compose files written for Redpanda's image. It
 * is also that image's default, so it applies to a service that has only Redpanda's settings.
 */
import { existsSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { basename, join } from 'node:path'
import { isWildcardHost } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import type { ConfigNotice } from '@trimaran/config/notices'
import type { EnvironmentVariables } from './environment.ts'

export interface TranslatedCommand {
  readonly overrides: Readonly<Record<string, string>>
  /** Redpanda's defaults. `KAFKA_*` variables take precedence. */
  readonly defaults: Readonly<Record<string, string>>
  /** The schema registry's port, if no option configures its listeners. */
  readonly defaultRegistryPort: number | null
  /** The `rest.proxy.listener` that the options ask for. It applies only if it can be served. */
  readonly proxyUrls: string | null
  readonly notices: readonly ConfigNotice[]
}

type Option = readonly [name: string, value: string]

const [kafkaPort, rpcPort, registryPort, proxyPort] = [9092, 33_145, 8081, 8082]
const migrationHint =
  'remove the redpanda command, and configure the node with KAFKA_LISTENERS and the other KAFKA_* variables'
const securedMigrationHint =
  'first configure the same listeners, authentication and ACLs with KAFKA_* variables, and only then remove the redpanda command, variables and files'

/** The address options, each with the variable that supplies its default, and its default port. */
const addressOptions = {
  '--kafka-addr': ['REDPANDA_KAFKA_ADDRESS', kafkaPort],
  '--advertise-kafka-addr': ['REDPANDA_ADVERTISE_KAFKA_ADDRESS', kafkaPort],
  '--rpc-addr': ['REDPANDA_RPC_ADDRESS', rpcPort],
  '--advertise-rpc-addr': ['REDPANDA_ADVERTISE_RPC_ADDRESS', rpcPort],
  '--seeds': ['REDPANDA_SEEDS', rpcPort],
  '--schema-registry-addr': ['REDPANDA_SCHEMA_REGISTRY_ADDRESS', registryPort],
  '--pandaproxy-addr': ['REDPANDA_PANDAPROXY_ADDRESS', proxyPort],
} as const

const kafkaKeys: ReadonlyMap<string, string> = new Map([
  ['--node-id', 'node.id'],
  ['node_id', 'node.id'],
  ['rack', 'broker.rack'],
  ['data_directory', 'log.dirs'],
  ['auto_create_topics_enabled', 'auto.create.topics.enable'],
  ['default_topic_partitions', 'num.partitions'],
  ['default_topic_replications', 'default.replication.factor'],
  ['kafka_batch_max_bytes', 'message.max.bytes'],
  ['log_cleanup_policy', 'log.cleanup.policy'],
  ['log_retention_ms', 'log.retention.ms'],
  ['delete_retention_ms', 'log.retention.ms'],
  ['retention_bytes', 'log.retention.bytes'],
])

const securityPattern =
  /sasl|scram|tls|ssl|auth|acl|user|password|oidc|kerberos|audit|fips|cert|nodelete|noproduce/i
/**
 * Redpanda options that have no translation and cannot be ignored: that could bind a wider address
 * than intended, split a cluster, or drop security settings.
 */
const untranslatable = /^(?:--config$|redpanda$|(?:advertised_)?kafka_api|rpc_server|seed_servers)/
const registryProperties = /^schema_registry(?:$|\.schema_registry_api)/
const proxyProperty = /^pandaproxy\.pandaproxy_api(?:\[(\d+)\])?(?:\.(address|port|name))?$/
const configFiles = ['etc/redpanda/redpanda.yaml', 'etc/redpanda/.bootstrap.yaml']
const dataVolume = 'var/lib/redpanda/data'

/** Returns the words after `[rpk] redpanda start`, or null for any other command. */
export function extractRedpandaArguments(command: readonly string[]): readonly string[] | null {
  // Compose files often put an option and its value in one list item.
  const [program = '', ...rest] = command.join(' ').trim().split(/\s+/)
  const args = basename(program) === 'rpk' ? rest : [basename(program), ...rest]
  return args[0] === 'redpanda' && args[1] === 'start' ? args.slice(2) : null
}

/** Whether the container has a variable or a config file that only Redpanda's image reads. */
export function hasRedpandaSettings(environment: EnvironmentVariables, root = '/'): boolean {
  const variables = ['RP_BOOTSTRAP_USER', ...Object.values(addressOptions).map(([name]) => name)]
  return (
    variables.some(name => (environment[name] ?? '') !== '') ||
    configFiles.some(file => existsSync(join(root, file)))
  )
}

/**
 * Throws if a new node would start empty, and without Redpanda's users and ACLs, in place of the
 * broker whose volume is mounted. A node that has data of its own always starts.
 */
export function rejectRedpandaData(dataDirectory: string, root = '/'): void {
  const hasRedpandaData = existsSync(join(root, dataVolume, 'redpanda/controller'))
  if (hasRedpandaData && !existsSync(join(dataDirectory, 'meta.properties')))
    throw new UsageError(
      `/${dataVolume} holds Redpanda's data, which Trimaran cannot read; mount a new volume`,
    )
}

/** `--set redpanda.KEY=VALUE` becomes the option KEY. */
function parseOptions(args: readonly string[]): readonly Option[] {
  if (args.length === 0) return []
  return args
    .join(' ')
    .split(/ (?=--|-[A-Za-z])/)
    .map(text => {
      const option = text
        .replace(/^--set[= ]["']?(?:redpanda\.)?/, '')
        .replace(/^-s[= ]?/, '--seeds=')
      const [name = ''] = option.split(/[= ]/, 1)
      return [name, option.slice(name.length + 1).replaceAll(/^["']|["']$/g, '')]
    })
}

interface Address {
  readonly name: string
  readonly host: string
  readonly port: number
}

const formatHostPort = ({ host, port }: Address): string => `${host}:${port}`
const formatListeners = (addresses: readonly Address[]): string =>
  addresses.map(each => `${each.name}://${formatHostPort(each)}`).join(',')

function parseAddresses(
  option: keyof typeof addressOptions,
  options: readonly Option[],
  environment: EnvironmentVariables,
): readonly Address[] {
  const values = options.filter(([name]) => name === option).map(([, value]) => value)
  if (values.includes('')) throw new UsageError(`redpanda start: ${option} needs an address`)
  const [variable, defaultPort] = addressOptions[option]
  const text = values.join(',') || (environment[variable] ?? '')
  return text
    .split(/[, ]/)
    .filter(item => item !== '')
    .map(item => {
      // A number alone is a port.
      const [, name = 'PLAINTEXT', host, port = defaultPort] =
        /^(?:([\w-]+):\/\/)?(\[[\da-f:.]+\]|[\w.-]*)(?::(\d+))?$/i.exec(
          item.replace(/^(?=\d+$)|(?<=:\/\/)(?=\d+$)/, ':'),
        ) ?? []
      if (host === undefined)
        throw new UsageError(
          `redpanda start: ${option} takes [NAME://]HOST[:PORT], not ${JSON.stringify(item)}`,
        )
      return { name: name.toUpperCase(), host, port: Number(port) }
    })
}

/** Omits each address that another one covers, because their binds would overlap. */
function formatUrls(addresses: readonly Address[]): string {
  const isWildcard = ({ host }: Address): boolean => isWildcardHost(host.replace('[::]', '::'))
  const keyOf = ({ host, port }: Address): string =>
    `${host === 'localhost' ? '127.0.0.1' : host}:${port}`
  const coverOf = (address: Address): Address | undefined =>
    addresses.find(other => other.port === address.port && isWildcard(other)) ??
    addresses.find(other => keyOf(other) === keyOf(address))
  return addresses
    .filter(address => coverOf(address) === address)
    .map(({ host, port }) => `http://${host || '0.0.0.0'}:${port}`)
    .join(',')
}

function translateAddresses(
  options: readonly Option[],
  environment: EnvironmentVariables,
): Pick<TranslatedCommand, 'overrides' | 'defaults'> {
  const read = (option: keyof typeof addressOptions) => parseAddresses(option, options, environment)
  const [listeners, advertised] = [read('--kafka-addr'), read('--advertise-kafka-addr')]
  const rpcAddresses = [...read('--rpc-addr'), ...read('--advertise-rpc-addr')].map(formatHostPort)
  if (read('--seeds').some(seed => !rpcAddresses.includes(formatHostPort(seed))))
    throw new UsageError(
      `redpanda start: --seeds names other nodes, and a cluster needs KAFKA_CONTROLLER_QUORUM_VOTERS; on every node, ${migrationHint}`,
    )
  // A listener that is named after a secure protocol keeps that protocol.
  const protocols = listeners.map(
    ({ name }) => `${name}:${/^(?:SSL|SASL_SSL|SASL_PLAINTEXT)$/.test(name) ? name : 'PLAINTEXT'}`,
  )
  const local = listeners.map(each =>
    isWildcardHost(each.host) ? { ...each, host: '127.0.0.1' } : each,
  )
  return {
    overrides: {
      ...(listeners.length > 0 && { listeners: formatListeners(listeners) }),
      ...(advertised.length > 0 && { 'advertised.listeners': formatListeners(advertised) }),
    },
    defaults: {
      // A single node has no peers, so this port need not be reachable from outside.
      'node.listener': `127.0.0.1:${read('--rpc-addr')[0]?.port ?? rpcPort}`,
      ...(listeners.length > 0 && {
        'listener.security.protocol.map': protocols.join(','),
        'advertised.listeners': formatListeners(local),
      }),
    },
  }
}

function translateRegistry(
  options: readonly Option[],
  environment: EnvironmentVariables,
): Pick<TranslatedCommand, 'overrides' | 'defaultRegistryPort'> {
  const key = 'schema.registry.listener'
  const urls = formatUrls(parseAddresses('--schema-registry-addr', options, environment))
  if (urls !== '') return { overrides: { [key]: urls }, defaultRegistryPort: null }
  // Redpanda's `schema_registry` properties are not translated. If any is set, serve no default
  // registry, because it could bind a wider address than they specify.
  const hasProperties = options.some(([name]) => registryProperties.test(name))
  return { overrides: {}, defaultRegistryPort: hasProperties ? null : registryPort }
}

/**
 * Converts `--set pandaproxy.pandaproxy_api`, the property in Redpanda's config file, to the
 * equivalent options. It is set as a list of objects, or one field at a time.
 */
function proxyPropertyOptions(options: readonly Option[]): Option[] {
  const listeners = new Map<number, Record<string, string>>()
  const set = (index: number, field: string, value: string): unknown =>
    listeners.set(index, { ...listeners.get(index), [field]: value })
  for (const [name, value] of options) {
    const [matched, first = 0, field] = proxyProperty.exec(name) ?? []
    if (matched === undefined) continue
    if (field !== undefined) set(Number(first), field, value)
    else
      for (const [index, object] of (value.match(/\{[^{}]*\}/g) ?? []).entries())
        for (const [, key = '', text = ''] of object.matchAll(/(\w+)["']? *: *["']?([^"', }]+)/g))
          set(Number(first) + index, key, text)
  }
  // A name alone does not ask for an open port.
  const addressed = [...listeners.values()].filter(each => 'address' in each || 'port' in each)
  return addressed.map(({ address = '', port = proxyPort }) => [
    '--pandaproxy-addr',
    `${isIPv6(address) ? `[${address}]` : address}:${port}`,
  ])
}

export const proxyDisabledNotice = (reason: string): ConfigNotice => ({
  level: 'warn',
  message: 'the REST proxy is disabled',
  fields: { reason, hint: 'to enable it, set KAFKA_REST_PROXY_LISTENER' },
})

/** Redpanda serves its proxy by default, but a port that accepts records needs consent here. */
function translateProxy(
  options: readonly Option[],
  environment: EnvironmentVariables,
): { readonly urls: string | null; readonly notices: readonly ConfigNotice[] } {
  try {
    const given = parseAddresses('--pandaproxy-addr', options, environment)
    const urls = formatUrls(
      given.length > 0
        ? given
        : parseAddresses('--pandaproxy-addr', proxyPropertyOptions(options), {}),
    )
    return { urls: urls || null, notices: [] }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return { urls: null, notices: [proxyDisabledNotice(error.message)] }
  }
}

/**
 * Throws if an untranslated option or a Redpanda config file cannot safely be ignored. The
 * errors name options but never their values, which may be secrets.
 */
function rejectUnsafe(
  ignored: readonly Option[],
  environment: EnvironmentVariables,
  root: string,
): void {
  const enablesSecurity = ([name, value]: Option): boolean =>
    // A property's value can hold further properties.
    securityPattern.test(name.startsWith('-') ? name : `${name} ${value}`) &&
    !/^(?:false|none|disabled|\[\])$/i.test(value)
  const security = environment['RP_BOOTSTRAP_USER']
    ? 'RP_BOOTSTRAP_USER'
    : ignored.find(enablesSecurity)?.[0]
  if (security !== undefined)
    throw new UsageError(
      `redpanda start: ${security} is a security setting that Trimaran cannot translate; ${securedMigrationHint}`,
    )
  const unsupported =
    ignored.find(([name]) => untranslatable.test(name))?.[0] ??
    configFiles.map(file => join(root, file)).find(existsSync)
  if (unsupported !== undefined)
    throw new UsageError(
      `redpanda start: Trimaran cannot translate ${unsupported}, which may configure addresses or security; ${securedMigrationHint}`,
    )
}

/** Throws UsageError for settings that can be neither translated nor safely ignored. */
export function translateRedpanda(
  args: readonly string[],
  environment: EnvironmentVariables,
  root = '/',
): TranslatedCommand {
  const options = parseOptions(args)
  const others = options.filter(
    ([name]) => !kafkaKeys.has(name) && !Object.hasOwn(addressOptions, name),
  )
  // A proxy listener's properties can include its authentication.
  rejectUnsafe(others, environment, root)
  const ignored = others.filter(option => proxyPropertyOptions([option]).length === 0)
  const { overrides, defaults } = translateAddresses(options, environment)
  const registry = translateRegistry(options, environment)
  const proxy = translateProxy(options, environment)
  const mapped = options.flatMap(([name, value]) => {
    const key = kafkaKeys.get(name)
    return key === undefined ? [] : [[key, value] as const]
  })
  const notice: ConfigNotice = {
    level: 'warn',
    message: 'Redpanda options without an equivalent are ignored',
    fields: {
      options: ignored.map(([name]) => name),
      hint: "Redpanda's admin API is not served",
    },
  }
  return {
    overrides: {
      ...overrides,
      ...registry.overrides,
      ...Object.fromEntries(mapped),
    },
    defaults,
    defaultRegistryPort: registry.defaultRegistryPort,
    proxyUrls: proxy.urls,
    notices: [...(ignored.length === 0 ? [] : [notice]), ...proxy.notices],
  }
}
