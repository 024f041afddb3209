import { usesSasl } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { badConfig, type ConfigNotice } from './notices.ts'
import type { ServerConfig } from './server-config.ts'

const passwordMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

export interface ConsoleConfig {
  /** The listener to which console requests are attributed; null if the node is not a broker. */
  readonly listenerName: string | null
  /** The SASL mechanisms with which Kafka users can log in to the console. */
  readonly mechanisms: readonly (typeof passwordMechanisms)[number][]
  /**
   * Whether the console accepts an access key. With SASL or ACLs there is neither a key nor
   * `console.user`: users log in with their Kafka credentials.
   */
  readonly hasKey: boolean
  /** Who may use the console without logging in. */
  readonly admits: 'anybody' | 'this machine' | 'nobody'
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
  'properties' | 'listeners' | 'securityProtocols' | 'sasl' | 'links' | 'httpListener'
>

const mechanismsOf = ({ sasl }: ConsoleContext, listenerName: string | null) =>
  passwordMechanisms.filter(name =>
    sasl.get(listenerName ?? '')?.mechanisms.some(each => each.name === name),
  )

/**
 * Prefers other listeners to the inter-broker one, because the console shows commands for clients.
 */
function listenerOf(place: ConsoleContext, named: string, usesKafkaUsers: boolean): string | null {
  const { listeners, links, properties } = place
  const names = listeners
    .map(({ name }) => name)
    .toSorted((a, b) => Number(a === links.interBroker.name) - Number(b === links.interBroker.name))
  if (named !== '' && !names.includes(named))
    throw badConfig(
      `console.listener.name: ${named} is not one of this node's client listeners (${names.join(', ')})`,
    )
  if (named !== '' || !usesKafkaUsers) return named || (names[0] ?? null)
  // A password alone must not grant access through a listener that also requires a certificate.
  const wantsCertificate = (name: string): boolean =>
    properties.get(`listener.name.${name.toLowerCase()}.ssl.client.auth`)?.trim().toLowerCase() ===
    'required'
  return names.find(name => mechanismsOf(place, name).length > 0 && !wantsCertificate(name)) ?? null
}

function registryUrlOf(text: string): string | null {
  if (text === '' || /^https?:$/.test(URL.parse(text)?.protocol ?? '')) return text || null
  throw badConfig('console.schema.registry.url must start with http:// or https://')
}

/** Returns null if the console is disabled on this node. Throws BAD_CONFIG. */
export function consoleConfigOf(
  place: ConsoleContext,
  notices: ConfigNotice[] = [],
): ConsoleConfig | null {
  const { properties, links, listeners, securityProtocols } = place
  const settings = new Settings(properties)
  const text = (key: string): string => properties.get(key)?.trim() ?? ''
  const withoutEffect = (keys: readonly string[], reason: string): void => {
    const given = keys.filter(key => key !== 'console.enable' && text(key) !== '')
    const phrase = `configuration keys without effect: ${reason}`
    if (given.length > 0) notices.push({ level: 'warn', phrase, fields: { keys: given } })
  }
  if (place.httpListener === null || !settings.boolean('console.enable')) {
    const keys = [...properties.keys()].filter(key => key.startsWith('console.'))
    withoutEffect(keys, 'the console needs http.listener and console.enable')
    if (place.httpListener === null) withoutEffect(['http.ssl.enable'], 'http.listener is not set')
    return null
  }
  const [user, password] = [text('console.user'), text('console.password')]
  if ((user === '') !== (password === ''))
    throw badConfig('console.user and console.password must be set together; set both or neither')
  const usesKafkaUsers =
    links.authorizer !== null ||
    listeners.some(({ name }) => usesSasl(securityProtocols.get(name) ?? 'PLAINTEXT'))
  if (usesKafkaUsers)
    withoutEffect(
      ['console.user', 'console.password'],
      'with SASL or ACLs, console users log in with their Kafka credentials',
    )
  const listenerName = listenerOf(
    place,
    text('console.listener.name').toUpperCase(),
    usesKafkaUsers,
  )
  // A controller does not know how the brokers' listeners are secured.
  const hasKey = !usesKafkaUsers && (listenerName !== null || !links.isAnythingSecured)
  const hasToken = text('http.token') !== '' || text('http.token.file') !== ''
  const hasTls = listeners.some(({ name }) => securityProtocols.get(name) === 'SSL')
  const trustsLoopback = settings.boolean('http.trust.loopback')
  const isSecured = hasToken || links.isAnythingSecured
  const needsLogin = !hasKey || hasTls || user !== '' || (isSecured && !trustsLoopback)
  const admits = needsLogin ? 'nobody' : isSecured ? 'this machine' : 'anybody'
  const wantsAnonymousWrite = settings.boolean('console.anonymous.write')
  const hasAnonymousWrite = wantsAnonymousWrite && admits === 'anybody' && trustsLoopback
  if (wantsAnonymousWrite && !hasAnonymousWrite)
    withoutEffect(['console.anonymous.write'], 'a node with security settings requires a login')
  return {
    listenerName,
    mechanisms: mechanismsOf(place, listenerName),
    hasKey,
    admits,
    hasAnonymousWrite,
    account: hasKey && user !== '' ? { user, password } : null,
    isReadOnly: settings.boolean('console.read.only'),
    isAlwaysOn: settings.boolean('console.always.on'),
    schemaRegistryUrl: registryUrlOf(text('console.schema.registry.url')),
    schemaDir: text('console.schema.dir') || null,
  }
}
