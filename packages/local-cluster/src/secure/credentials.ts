/**
 * Converts credentials to the config format of each client library. Test workers import this
 * module, so it must not load the broker.
 */
import type { ClientSecurity } from '@trimaran/client'
import { formatJaasConfig } from '@trimaran/security/jaas'

/** A SASL mechanism of a secured cluster. */
export type Mechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER'

/**
 * What a client needs to connect and authenticate. Fields that the cluster's protocol does not use
 * are absent.
 */
export interface Login {
  readonly protocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'
  readonly mechanism?: Mechanism
  readonly username?: string
  /** With OAUTHBEARER, this is the token. */
  readonly password?: string
  /** The CA certificate that signed the nodes' certificates, as PEM. */
  readonly ca?: string
  /**
   * With the SSL protocol (mTLS), the user authenticates with this certificate and `key`, both as
   * PEM.
   */
  readonly certificate?: string
  readonly key?: string
}

type WithPassword<Name> = Name extends string
  ? { mechanism: Name; username: string; password: string }
  : never

/**
 * A user's credentials, with ready-made configs for common clients. Broker addresses are not
 * included.
 */
export interface Credentials extends Login {
  /** For `new Kafka({ brokers, ...kafkajs })`. */
  readonly kafkajs: {
    ssl?: { ca: string; cert?: string; key?: string }
    sasl?:
      | WithPassword<'plain' | 'scram-sha-256' | 'scram-sha-512'>
      | { mechanism: 'oauthbearer'; oauthBearerProvider: () => Promise<{ value: string }> }
  }
  /** For kcat's `-X`, and for the clients that are built on librdkafka. */
  readonly librdkafka: Readonly<Record<string, string>>
  /** The contents of a `client.properties` file, for Java clients and `--command-config`. */
  readonly properties: string
}

export const buildCredentials = (login: Login): Credentials => ({
  ...login,
  kafkajs: forKafkajs(login),
  librdkafka: forLibrdkafka(login),
  properties: formatJavaProperties(forJava(login)),
})

function forKafkajs(login: Login): Credentials['kafkajs'] {
  const { mechanism, username = '', password = '', ca, certificate: cert, key } = login
  const tls = ca === undefined ? {} : { ssl: { ca, ...omitUndefined({ cert, key }) } }
  if (mechanism === undefined) return tls
  if (mechanism !== 'OAUTHBEARER') {
    const name = mechanism.toLowerCase() as Lowercase<typeof mechanism>
    return { ...tls, sasl: { mechanism: name, username, password } }
  }
  const oauthBearerProvider = async () => ({ value: password })
  return { ...tls, sasl: { mechanism: 'oauthbearer', oauthBearerProvider } }
}

export function forPlatformatic(login: Login): object {
  const { mechanism, username, password } = login
  const secret = mechanism === 'OAUTHBEARER' ? { token: password } : { username, password }
  return omitUndefined({ tls: forKafkajs(login).ssl, sasl: mechanism && { mechanism, ...secret } })
}

/**
 * Confluent's client accepts certificates only as librdkafka keys. Other settings go under
 * `kafkaJS`, because librdkafka keys would override the caller's `kafkaJS` options.
 */
export function forConfluent(login: Login): object {
  const { ssl, sasl } = forKafkajs(login)
  if (sasl?.mechanism === 'oauthbearer') return forLibrdkafka(login)
  return { ...toPemProperties(login), kafkaJS: omitUndefined({ ssl: ssl && true, sasl }) }
}

const toPemProperties = ({ ca, certificate, key }: Login): Record<string, string> =>
  omitUndefined({ 'ssl.ca.pem': ca, 'ssl.certificate.pem': certificate, 'ssl.key.pem': key })

export function forLibrdkafka(login: Login): Record<string, string> {
  const { protocol, mechanism, username, password } = login
  return omitUndefined({
    'security.protocol': protocol,
    'sasl.mechanism': mechanism,
    ...(mechanism === 'OAUTHBEARER'
      ? {
          'enable.sasl.oauthbearer.unsecure.jwt': 'true',
          'sasl.oauthbearer.config': `principal=${username}`,
        }
      : { 'sasl.username': mechanism && username, 'sasl.password': password }),
    ...toPemProperties(login),
  })
}

/** Certificates are inlined, so the config works from any directory and in a container. */
export function forJava(login: Login): Record<string, string> {
  const { protocol, mechanism, username = '', password = '', ca, certificate, key } = login
  const options =
    mechanism === 'OAUTHBEARER'
      ? { unsecuredLoginStringClaim_sub: username }
      : { username, password }
  return omitUndefined({
    'security.protocol': protocol,
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': mechanism && jaasConfig(mechanism, options),
    'ssl.truststore.type': ca && 'PEM',
    'ssl.truststore.certificates': ca,
    'ssl.keystore.type': key && 'PEM',
    'ssl.keystore.certificate.chain': certificate,
    'ssl.keystore.key': key,
  })
}

const loginModules: Readonly<Record<Mechanism, string>> = {
  PLAIN: 'plain.PlainLoginModule',
  'SCRAM-SHA-256': 'scram.ScramLoginModule',
  'SCRAM-SHA-512': 'scram.ScramLoginModule',
  OAUTHBEARER: 'oauthbearer.OAuthBearerLoginModule',
}

export function jaasConfig(
  mechanism: Mechanism,
  options: Readonly<Record<string, string>> = {},
): string {
  const className = `org.apache.kafka.common.security.${loginModules[mechanism]}`
  return formatJaasConfig({ className, options: new Map(Object.entries(options)) })
}

const escapeLineBreaks = (text: string): string =>
  text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r')

/** Java reads properties files as Latin-1, so non-ASCII characters are escaped. */
export const formatJavaProperties = (settings: Readonly<Record<string, string>>): string =>
  Object.entries(settings)
    .map(([key, value]) => `${key}=${escapeLineBreaks(value.trim())}\n`)
    .join('')
    .replaceAll(/[^\n -~]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)

function omitUndefined<Value>(fields: Record<string, Value | undefined>): Record<string, Value> {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined)
  return Object.fromEntries(entries) as Record<string, Value>
}

/** The token must stay valid when a test moves the cluster's clock by years. */
const tokenSeconds = 100 * 365 * 24 * 3600

/** Returns the settings for the clients of `trimaran/client`. */
export function forTrimaranClient(login: Login): ClientSecurity {
  const { mechanism, username = '', password = '', ca, certificate: cert, key } = login
  const tls = ca === undefined ? {} : { tls: { context: { ca, cert, key } } }
  if (mechanism === undefined) return tls
  if (mechanism !== 'OAUTHBEARER') return { ...tls, sasl: { mechanism, username, password } }
  const token = { claims: { sub: username }, lifetimeSeconds: tokenSeconds }
  return { ...tls, sasl: { mechanism, token } }
}
