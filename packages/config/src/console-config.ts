/** Parses the web console's settings, and decides how its users authenticate. */
import { usesSasl } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { badConfig, type ConfigNotice } from './notices.ts'
import { hasSecret } from './security/secrets.ts'
import type { ServerConfig } from './server-config.ts'

const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

export interface ConsoleConfig {
  /** The listener to which console requests are attributed; null if the node is not a broker. */
  readonly listenerName: string | null
  /** The SASL mechanisms with which Kafka users can log in to the console. */
  readonly mechanisms: readonly (typeof passwordMechanisms)[number][]
  /**
   * Whether the console accepts login links that are signed with the node's access key (the file
   * `console.key`). With SASL or ACLs there is neither a key nor `console.user`: users log in with
   * their Kafka credentials.
   */
  readonly hasAccessKey: boolean
  /** The clients that may use the console without logging in. */
  readonly anonymousAccess: 'anybody' | 'this machine' | 'nobody'
  /** Requests addressed to localhost have full access without a login. */
  readonly hasAnonymousWrite: boolean
  readonly account: { readonly user: string; readonly password: string } | null
  readonly isReadOnly: boolean
  readonly isAlwaysOn: boolean
  readonly schemaRegistryUrl: string | null
  readonly schemaDir: string | null
}

type ConsoleContext = Pick<
  ServerConfig,
  | 'properties'
  | 'listeners'
  | 'securityProtocols'
  | 'sasl'
  | 'links'
  | 'httpListener'
  | 'exporterListeners'
>

type HttpContext = Pick<ServerConfig, 'properties' | 'links' | 'sasl' | 'listeners'>

/** Whether requests need `http.token` for everything but health probes and the console. */
export const requiresHttpToken = ({ properties, links }: HttpContext): boolean =>
  hasSecret(properties, 'http.token') || links.isAnythingSecured

/** False if TLS only encrypts, so that every local user has full access at the Kafka ports. */
const restrictsAccess = ({ properties, links, sasl, listeners }: HttpContext): boolean =>
  // A controller-only node does not know how the brokers are secured.
  listeners.length === 0 ||
  hasSecret(properties, 'http.token') ||
  hasSecret(properties, 'node.link.secret') ||
  links.authorizer !== null ||
  sasl.size > 0 ||
  [...properties].some(
    ([key, value]) => key.endsWith('ssl.client.auth') && !/^(?:none|)$/i.test(value.trim()),
  )

/**
 * Whether local requests are exempt from the token. By default a node that restricts access exempts
 * none, because they can come from any local user, or through a proxy that looks like one.
 */
export const trustsLoopback = (context: HttpContext): boolean =>
  (context.properties.get('http.trust.loopback')?.trim() ?? '') === ''
    ? !(requiresHttpToken(context) && restrictsAccess(context))
    : new Settings(context.properties).boolean('http.trust.loopback')

const enabledPasswordMechanisms = ({ sasl }: ConsoleContext, listenerName: string | null) =>
  passwordMechanisms.filter(name =>
    sasl.get(listenerName ?? '')?.mechanisms.some(each => each.name === name),
  )

/**
 * Returns the listener to which console requests are attributed. The inter-broker listener is the
 * last choice, because the console shows this listener's address in commands for clients.
 */
function chooseListener(
  context: ConsoleContext,
  configuredName: string,
  usesKafkaUsers: boolean,
): string | null {
  const { listeners, links, properties } = context
  const names = listeners
    .map(({ name }) => name)
    .toSorted((a, b) => Number(a === links.interBroker.name) - Number(b === links.interBroker.name))
  if (configuredName !== '' && !names.includes(configuredName))
    throw badConfig(
      `console.listener.name: ${configuredName} is not one of this node's client listeners (${names.join(', ')})`,
    )
  if (configuredName !== '' || !usesKafkaUsers) return configuredName || (names[0] ?? null)
  // A password alone must not grant access through a listener that also requires a certificate.
  const requiresCertificate = (name: string): boolean =>
    properties.get(`listener.name.${name.toLowerCase()}.ssl.client.auth`)?.trim().toLowerCase() ===
    'required'
  return (
    names.find(
      name => enabledPasswordMechanisms(context, name).length > 0 && !requiresCertificate(name),
    ) ?? null
  )
}

function parseRegistryUrl(text: string): string | null {
  if (text === '' || /^https?:$/.test(URL.parse(text)?.protocol ?? '')) return text || null
  throw badConfig('console.schema.registry.url must start with http:// or https://')
}

/** Returns null if the console is disabled on this node. Throws BAD_CONFIG. */
export function parseConsoleConfig(
  context: ConsoleContext,
  notices: ConfigNotice[] = [],
): ConsoleConfig | null {
  const { properties, links, listeners, securityProtocols } = context
  const settings = new Settings(properties)
  const text = (key: string): string => properties.get(key)?.trim() ?? ''
  const warnIfSet = (keys: readonly string[], reason: string): void => {
    const setKeys = keys.filter(key => key !== 'console.enable' && text(key) !== '')
    const message = `configuration keys without effect: ${reason}`
    if (setKeys.length > 0) notices.push({ level: 'warn', message, fields: { keys: setKeys } })
  }
  if (context.httpListener === null || !settings.boolean('console.enable')) {
    const keys = [...properties.keys()].filter(key => key.startsWith('console.'))
    warnIfSet(keys, 'the console needs http.listener and console.enable')
    if (context.httpListener === null && !context.exporterListeners?.length)
      warnIfSet(['http.ssl.enable'], 'http.listener is not set')
    return null
  }
  const [user, password] = [text('console.user'), text('console.password')]
  if ((user === '') !== (password === ''))
    throw badConfig('console.user and console.password must be set together; set the missing one')
  const usesKafkaUsers =
    links.authorizer !== null ||
    listeners.some(({ name }) => usesSasl(securityProtocols.get(name) ?? 'PLAINTEXT'))
  if (usesKafkaUsers)
    warnIfSet(
      ['console.user', 'console.password'],
      'with SASL or ACLs, console users log in with their Kafka credentials',
    )
  const listenerName = chooseListener(
    context,
    text('console.listener.name').toUpperCase(),
    usesKafkaUsers,
  )
  // A controller-only node does not know how the brokers' listeners are secured, so it accepts an
  // access key only if its own configuration has no security settings.
  const hasAccessKey = !usesKafkaUsers && (listenerName !== null || !links.isAnythingSecured)
  const hasTls = listeners.some(({ name }) => securityProtocols.get(name) === 'SSL')
  const trustsLocal = trustsLoopback(context)
  const isSecured = requiresHttpToken(context)
  const needsLogin = !hasAccessKey || hasTls || user !== '' || (isSecured && !trustsLocal)
  const anonymousAccess = needsLogin ? 'nobody' : isSecured ? 'this machine' : 'anybody'
  const isAnonymousWriteRequested = settings.boolean('console.anonymous.write')
  const hasAnonymousWrite =
    isAnonymousWriteRequested && anonymousAccess === 'anybody' && trustsLocal
  if (isAnonymousWriteRequested && !hasAnonymousWrite)
    warnIfSet(['console.anonymous.write'], 'a node with security settings requires a login')
  return {
    listenerName,
    mechanisms: enabledPasswordMechanisms(context, listenerName),
    hasAccessKey,
    anonymousAccess,
    hasAnonymousWrite,
    account: hasAccessKey && user !== '' ? { user, password } : null,
    isReadOnly: settings.boolean('console.read.only'),
    isAlwaysOn: settings.boolean('console.always.on'),
    schemaRegistryUrl: parseRegistryUrl(text('console.schema.registry.url')),
    schemaDir: text('console.schema.dir') || null,
  }
}
