import type { SecureContextOptions } from 'node:tls'

export { isSecurityProperty } from './security-keys.ts'

/**
 * Says how a client encrypts and logs in; `{}` is PLAINTEXT. It is plain data, so a thread can be given it, and it holds
 * secrets. What is costly to derive from it is kept as long as the object lives, so use one object for all clients.
 */
export interface ClientSecurity {
  readonly tls?: ClientTls
  readonly sasl?: PasswordLogin | BearerLogin
  /** What the user should hear about the properties, such as that the client's certificate ends soon. */
  readonly warnings?: readonly string[]
}

export interface ClientTls {
  /** The authorities that are trusted, and the client's own certificate. By default Node's authorities are trusted. */
  readonly context: SecureContextOptions
  /** By default the broker's certificate must be of a trusted authority and name the broker's host. */
  readonly verifies?: 'hostName' | 'authority' | 'nothing'
}

export interface PasswordLogin {
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
  readonly username: string
  readonly password: string
  /** The name is the id of a delegation token, and the password its HMAC. */
  readonly isDelegationToken?: boolean
}

export interface BearerLogin {
  readonly mechanism: 'OAUTHBEARER'
  readonly token: TokenEndpoint | TokenFile | UnsecuredToken
  readonly extensions?: Readonly<Record<string, string>>
}

/** An identity provider that grants tokens for client credentials (RFC 6749, 4.4). */
export interface TokenEndpoint {
  readonly url: string
  readonly clientId: string
  readonly clientSecret: string
  readonly scope?: string
  readonly tls?: ClientTls
  readonly timeoutMs?: number
}

/** This file is read for each login, since another program renews it. */
export interface TokenFile {
  readonly file: string
}

/** A token without a signature, which only a broker for tests takes. */
export interface UnsecuredToken {
  readonly claims: Readonly<Record<string, unknown>>
  readonly lifetimeSeconds: number
}

/**
 * Reads Kafka's client properties, as Java or librdkafka spells them, and the key stores that they name. Without
 * `sasl.jaas.config`, the section `KafkaClient` of the JAAS file that `KAFKA_OPTS` of `environment` names counts.
 * Config provider references are resolved, with `environment` on top of this process's variables.
 * @throws ClientError that names the property that is wrong
 */
export async function clientSecurityOf(
  properties: ReadonlyMap<string, string> | Readonly<Record<string, string>>,
  environment: Readonly<Record<string, string | undefined>> = {},
): Promise<ClientSecurity> {
  const all: ReadonlyMap<string, string> =
    properties instanceof Map ? properties : new Map(Object.entries(properties))
  const protocol = all.get('security.protocol')?.trim().toUpperCase() ?? 'PLAINTEXT'
  if (protocol === 'PLAINTEXT') return {}
  const { readSecurity } = await import('./security-properties.ts')
  return readSecurity(all, environment)
}
