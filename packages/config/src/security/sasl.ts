/** Parses and validates the SASL mechanisms of each listener. */
import { usesSasl } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import type { ScramMechanism } from '@trimaran/protocol'
import { parseJaasConfig, parseSystemProperties } from '@trimaran/security/jaas'
import {
  nonBlank,
  type Settings as Lookup,
  createSettingsLookup,
} from '@trimaran/security/settings'
import type { Environment } from '../sources/environment.ts'
import { classifyIneffectiveKey, saslKey } from '../keys/ineffective-keys.ts'
import type { NodeAddresses } from '../network/node-addresses.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'
import { adviseHandler, parseBearerConfig } from '../oauth.lazy.ts'
import {
  type BearerConfig,
  bearerHandlers,
  handlerKey,
  strimziHandler,
} from '../oauth/sasl-oauth.ts'
import {
  addJaasKeys,
  jaasFileProperty,
  jaasKeyOf,
  jaasMechanismsOf,
  loginModules,
  mechanismsKey,
  readEnabledMechanisms,
  nodeMechanismOf,
} from './sasl-sources.ts'
import { UnusableMechanism } from './sasl-unusable.ts'

export type MechanismConfig = { readonly sessionMaxMs: number } & (
  | { readonly name: 'PLAIN'; readonly passwords: ReadonlyMap<string, string> }
  | { readonly name: ScramMechanism }
  | { readonly name: 'OAUTHBEARER'; readonly bearer: BearerConfig }
)

interface DisabledMechanism {
  readonly name: string
  readonly reason: string
}

export interface SaslListenerConfig {
  /** The mechanisms that are offered. If there are none, the listener rejects every client. */
  readonly mechanisms: readonly MechanismConfig[]
  /** Mechanisms that are configured, but cannot verify credentials. */
  readonly disabled: readonly DisabledMechanism[]
  readonly failureDelayMs: number
  readonly receiveBytesMax: number
}

/** The settings of one mechanism on one listener. */
export interface MechanismSettings {
  readonly jaasKey: string
  /** The options of its login module. */
  readonly options: ReadonlyMap<string, string>
  readonly systemProperties: ReadonlyMap<string, string>
  readonly environment: Environment
  /** All keys of the node's configuration. */
  readonly keys: readonly string[]
  readonly setting: Lookup
  /** Like `setting`, but a blank value does not hide one with a shorter prefix. */
  readonly inheritedSetting: Lookup
  number(key: string): number
  warn(message: string, fields: ConfigNotice['fields']): void
}

const kafkaSecurity = 'org.apache.kafka.common.security'
const builtInHandlers: readonly string[] = [
  `${kafkaSecurity}.plain.internals.PlainServerCallbackHandler`,
  `${kafkaSecurity}.scram.internals.ScramServerCallbackHandler`,
  ...Object.values(bearerHandlers).flat(),
]
/**
 * A `connections.max.reauth.ms` below this causes a warning, because clients re-authenticate
 * several seconds before the SASL session expires (kafkajs: 10 s).
 */
const shortSessionMs = 60_000

/**
 * Returns the settings of each SASL listener on this node, and adds the missing JAAS keys to
 * `properties`. Throws BAD_CONFIG.
 */
export function resolveSaslListeners(
  properties: Map<string, string>,
  environment: Environment,
  { securityProtocols, listeners, interNodePortListenerName }: NodeAddresses,
  notices: ConfigNotice[],
): ReadonlyMap<string, SaslListenerConfig> {
  addJaasKeys(properties, environment, securityProtocols)
  const configs = new Map<string, SaslListenerConfig>()
  for (const [listener, protocol] of securityProtocols) {
    const isServed =
      listener === interNodePortListenerName || listeners.some(({ name }) => name === listener)
    if (!isServed || !usesSasl(protocol)) continue
    const warn: MechanismSettings['warn'] = (message, fields) =>
      void notices.push({ level: 'warn', message, fields: { listener, ...fields } })
    const config = saslListenerConfig(listener, properties, environment, warn)
    configs.set(listener, config)
    const cleartextMechanisms = config.mechanisms
      .map(({ name }) => name)
      .filter(name => !name.startsWith('SCRAM'))
    if (protocol === 'SASL_PLAINTEXT' && cleartextMechanisms.length > 0)
      warn('passwords or tokens are sent unencrypted', {
        mechanisms: cleartextMechanisms,
        hint: 'use SASL_SSL',
      })
  }
  requireUsableListener(listeners.map(({ name }) => configs.get(name)))
  notices.push(...unusedKeyNotices(properties, securityProtocols))
  return configs
}

/**
 * Throws if every client listener uses SASL and has no usable mechanism, because such a broker must
 * not lead partitions. An `undefined` entry is a listener without SASL.
 */
function requireUsableListener(configs: readonly (SaslListenerConfig | undefined)[]): void {
  const reason = configs[0]?.disabled[0]?.reason
  const isUnusable = (config: SaslListenerConfig | undefined): boolean =>
    config?.mechanisms.length === 0
  if (reason !== undefined && configs.every(isUnusable)) throw badConfig(reason)
}

function unusedKeyNotices(
  properties: ReadonlyMap<string, string>,
  protocols: NodeAddresses['securityProtocols'],
): ConfigNotice[] {
  const isUnused = (key: string): boolean => {
    const { listener, mechanism, name } = saslKey.exec(key)?.groups ?? {}
    if (name === undefined || properties.get(key) === '' || classifyIneffectiveKey(key) !== null)
      return false
    if (name === 'sasl.jaas.config' && mechanism === undefined) return true
    const matchingListeners = [...protocols].filter(
      ([listenerName, protocol]) =>
        usesSasl(protocol) && (listener?.toUpperCase() ?? listenerName) === listenerName,
    )
    return !matchingListeners.some(
      ([listenerName]) =>
        mechanism === undefined ||
        jaasMechanismsOf(properties, listenerName).includes(mechanism.toUpperCase()),
    )
  }
  const keys = [...properties.keys()].filter(isUnused)
  if (keys.length === 0) return []
  const message =
    'configuration keys without effect: they apply to no enabled mechanism of a SASL listener'
  const hint = `check listener.security.protocol.map and ${mechanismsKey}; a JAAS config needs a key like ${jaasKeyOf('out', 'plain')}`
  return [{ level: 'warn', message, fields: { keys, hint } }]
}

const numberSetting = (setting: Lookup, key: string): number => {
  const value = setting(key)?.value
  return new Settings(new Map(value === undefined ? [] : [[key, value]])).number(key)
}

function resolveListenerMechanisms(
  listener: string,
  properties: ReadonlyMap<string, string>,
  environment: Environment,
  warn: MechanismSettings['warn'],
): Pick<SaslListenerConfig, 'mechanisms' | 'disabled'> {
  const enabledKey = createSettingsLookup(properties, listener)(mechanismsKey)?.key ?? mechanismsKey
  const unsupported = (problem: string): string =>
    `${enabledKey}: listener ${listener} ${problem}; use one or more of ${[...loginModules.keys()].join(', ')}`
  const mechanisms: MechanismConfig[] = []
  const disabled: DisabledMechanism[] = []
  const disable = (name: string, { message: reason }: UnusableMechanism): void => {
    if (name === nodeMechanismOf(properties, listener)) throw badConfig(reason)
    disabled.push({ name, reason })
    warn('SASL mechanism disabled', { mechanism: name, reason })
  }
  const names = readEnabledMechanisms(properties, listener)
  const nonBlankProperties = new Map([...properties].filter(([, value]) => value.trim() !== ''))
  // GSSAPI is Kafka's default.
  if (names.length === 0) disable('GSSAPI', new UnusableMechanism(unsupported('has no mechanism')))
  for (const name of names) {
    const mechanismLookup = createSettingsLookup(properties, `${listener}.${name}`, listener)
    const jaasKey = jaasKeyOf(listener, name)
    try {
      if (!loginModules.has(name)) throw new UnusableMechanism(unsupported(`cannot offer ${name}`))
      const settings: MechanismSettings = {
        jaasKey,
        options: parseLoginModuleOptions(name, jaasKey, properties.get(jaasKey) ?? ''),
        systemProperties: parseSystemProperties(environment),
        environment,
        keys: [...properties.keys()],
        setting: key => nonBlank(mechanismLookup(key)),
        inheritedSetting: createSettingsLookup(nonBlankProperties, `${listener}.${name}`, listener),
        number: key => numberSetting(mechanismLookup, key),
        warn,
      }
      mechanisms.push(mechanismConfig(name, settings))
    } catch (error) {
      if (!(error instanceof UnusableMechanism)) throw error
      disable(name, error)
    }
  }
  return { mechanisms, disabled }
}

function saslListenerConfig(
  listener: string,
  properties: ReadonlyMap<string, string>,
  environment: Environment,
  warn: MechanismSettings['warn'],
): SaslListenerConfig {
  const listenerLookup = createSettingsLookup(properties, listener)
  const { mechanisms, disabled } = resolveListenerMechanisms(
    listener,
    properties,
    environment,
    warn,
  )
  const shortMs = mechanisms
    .map(({ sessionMaxMs }) => sessionMaxMs)
    .find(ms => ms > 0 && ms < shortSessionMs)
  if (shortMs !== undefined)
    warn('some clients fail with SASL sessions shorter than a minute', {
      key: 'connections.max.reauth.ms',
      sessionMs: shortMs,
    })
  const delayKey = 'connection.failed.authentication.delay.ms'
  const failureDelayMs = numberSetting(listenerLookup, delayKey)
  const idleMs = new Settings(properties).number('connections.max.idle.ms')
  if (idleMs >= 0 && failureDelayMs >= idleMs)
    throw badConfig(`${delayKey} must be less than connections.max.idle.ms, which is ${idleMs}`)
  const receiveBytesMax = numberSetting(listenerLookup, 'sasl.server.max.receive.size')
  if (receiveBytesMax <= 0)
    throw badConfig(
      'sasl.server.max.receive.size must be positive; remove the key to use the default of 524288',
    )
  return { mechanisms, disabled, failureDelayMs, receiveBytesMax }
}

function parseLoginModuleOptions(
  mechanism: string,
  jaasKey: string,
  text: string,
): ReadonlyMap<string, string> {
  if (text === '') {
    if (mechanism !== 'PLAIN') return new Map()
    throw new UnusableMechanism(
      `${jaasKey} is not set, so PLAIN has no users; set it to '${loginModules.get(mechanism)} required user_NAME="…";', or add the module to the KafkaServer section of a JAAS file (KAFKA_OPTS=-D${jaasFileProperty}=FILE), or set KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS`,
    )
  }
  const { className, options } = parseJaasConfig(jaasKey, text)
  // Kafka accepts the login module of another mechanism, and finds no users in it.
  if ([...loginModules.values()].includes(className)) return options
  const named = /^[\w.]+LoginModule$/.test(className) ? className : 'its login module'
  throw unloadableClass(jaasKey, named, adviseRemoval(mechanism))
}

/**
 * Never advises falling back to Kafka's default class, which would take the plugin's options at
 * face value: a placeholder as consent to unsigned tokens, or a password's hash as the password.
 */
const adviseRemoval = (mechanism: string): string =>
  `remove ${mechanism} from ${mechanismsKey}, and move its clients to another mechanism`

const unloadableClass = (key: string, className: string, advice: string): UnusableMechanism =>
  new UnusableMechanism(`${key}: ${className} is a Java class and cannot be loaded; ${advice}`)

function mechanismConfig(name: string, settings: MechanismSettings): MechanismConfig {
  const handler = settings.setting(handlerKey)
  const supported = name === 'OAUTHBEARER' ? [...builtInHandlers, strimziHandler] : builtInHandlers
  if (handler !== undefined && !supported.includes(handler.value))
    throw unloadableClass(
      handler.key,
      handler.value,
      name === 'OAUTHBEARER' ? adviseHandler(settings) : adviseRemoval(name),
    )
  const sessionMaxMs = settings.number('connections.max.reauth.ms')
  if (name === 'OAUTHBEARER') return { name, sessionMaxMs, bearer: parseBearerConfig(settings) }
  if (name !== 'PLAIN') return { name: name as ScramMechanism, sessionMaxMs }
  const users = [...settings.options].filter(([option]) => option.startsWith('user_'))
  if (users.length === 0)
    settings.warn('PLAIN has no users, so no client can authenticate with it', {
      key: settings.jaasKey,
      hint: 'add user_NAME="…" for each user',
    })
  const passwords = new Map(
    users.map(([option, password]) => [option.slice('user_'.length), password]),
  )
  return { name, sessionMaxMs, passwords }
}
