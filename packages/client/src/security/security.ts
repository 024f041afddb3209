import type { SecureContextOptions } from 'node:tls'

export { isSecurityProperty } from './security-keys.ts'

/**
 * The TLS and SASL settings of a client; `{}` means PLAINTEXT. It is plain data that can be passed
 * to a worker thread, and it contains secrets. TLS contexts, salted passwords and tokens are cached
 * per object, so share one object between clients.
 */
export interface ClientSecurity {
  readonly tls?: ClientTls
  readonly sasl?: PasswordLogin | BearerLogin
  /** Warnings to show to the user, for example that the client certificate expires soon. */
  readonly warnings?: readonly string[]
}

export interface ClientTls {
  /** The trusted CAs (by default Node's) and the client certificate. */
  readonly context: SecureContextOptions
  /**
   * What is verified: the certificate chain and the broker's host name (`hostName`, the default),
   * only the chain (`authority`), or nothing.
   */
  readonly verifies?: 'hostName' | 'authority' | 'nothing'
}

export interface PasswordLogin {
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
  readonly username: string
  readonly password: string
  /** If true, the username is a delegation token id and the password is its HMAC. */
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

/** A token file that another program refreshes. It is read on every authentication. */
export interface TokenFile {
  readonly file: string
}

/** An unsigned token, for test brokers only. */
export interface UnsecuredToken {
  readonly claims: Readonly<Record<string, unknown>>
  readonly lifetimeSeconds: number
}

/**
 * Reads Java or librdkafka client properties and the keystores that they reference. If
 * `sasl.jaas.config` is not set, the `KafkaClient` section of the JAAS file in
 * `environment.KAFKA_OPTS` is used. Config provider references are resolved, with `environment`
 * overriding this process's variables.
 * @throws ClientError naming the invalid property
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
