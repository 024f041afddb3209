import { pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { usesTls } from '@trimaran/common'
import { scramAlgorithms, deriveScramKeys, type ScramMechanism } from '@trimaran/protocol'
import { scramIterationsMin } from '@trimaran/metadata'
import {
  type KeyAndCertificate,
  createCertificateAuthority,
  issueCertificate,
} from '@trimaran/security/test-certificates'
import { createHashing } from '@trimaran/runtime/hashing'
import { systemRandom } from '@trimaran/runtime/random'
import { jaasConfig, type Login, type Mechanism } from '@trimaran/local-cluster/secure/credentials'
import {
  loopbackHosts,
  nodeSubject,
  securedSettings,
  defaultAuthentication,
} from '@trimaran/local-cluster/secure/node-settings'
import {
  buildAcls,
  adminUserName,
  defaultUsers,
  randomPassword,
  type UserOptions,
} from '@trimaran/local-cluster/secure/users'
import { formatValue } from '../support/warnings.ts'
import type { Grants, UserCredential } from './access-control.ts'
import { badConfig, isObject } from '../support/arguments.ts'
import type { SecurityOptions } from './options.ts'

/** The name of one of the cluster's users, or an arbitrary username and password. */
export type User = string | { readonly username: string; readonly password: string }

/**
 * The lifetime of OAUTHBEARER tokens. It is below 24.8 days, because clients set a timer for the
 * end of their session and Node's timers overflow there.
 */
const tokenSeconds = 20 * 24 * 3600

/** The certificates, users and passwords of one secured cluster, held in memory only. */
export class ClusterSecurity {
  readonly protocol: NonNullable<SecurityOptions['protocol']>
  /** The security configs for each node. */
  readonly settings: Readonly<Record<string, string>>
  readonly #mechanism: Mechanism | null
  readonly #authority: KeyAndCertificate | null
  readonly #users: ReadonlyMap<string, UserOptions & { readonly password: string }>
  readonly #certificates = new Map<string, KeyAndCertificate>()

  constructor(options: SecurityOptions) {
    const {
      protocol = defaultAuthentication.protocol,
      mechanism = defaultAuthentication.mechanism,
      users = defaultUsers,
    } = options
    this.protocol = protocol
    this.#mechanism = protocol === 'SSL' ? null : mechanism
    this.#authority = usesTls(protocol) ? createCertificateAuthority() : null
    this.#users = new Map(
      Object.entries<UserOptions>({ [adminUserName]: {}, ...users }).map(([name, user]) => [
        name,
        { ...user, password: user.password ?? randomPassword() },
      ]),
    )
    this.settings = {
      ...securedSettings(protocol),
      // Inter-node security is invisible to clients, and six link handshakes take longer than
      // starting a plaintext cluster.
      'node.link.security': 'none',
      ...this.#tlsSettings(),
      ...this.#saslSettings(),
    }
  }

  get userNames(): string[] {
    return [...this.#users.keys()]
  }

  async grants(): Promise<Grants> {
    const users = [...this.#users]
    const mechanism = this.#mechanism
    const isScram = mechanism === 'SCRAM-SHA-256' || mechanism === 'SCRAM-SHA-512'
    return {
      acls: users.flatMap(([name, user]) => buildAcls(name, user)),
      credentials: isScram
        ? await Promise.all(
            users.map(([name, user]) => deriveScramCredential(mechanism, name, user.password)),
          )
        : [],
      quotas: users.flatMap(([user, { quotas = {} }]) => {
        const values = new Map(Object.entries(quotas).filter(([, value]) => value !== undefined))
        return values.size === 0 ? [] : [{ entity: { user }, values }]
      }),
    }
  }

  /**
   * Returns a user's credentials. An OAUTHBEARER token's expiry is relative to `nowMs`, the
   * cluster's time.
   */
  credentialsOf(user: User, nowMs: number): Login {
    if (typeof user !== 'string') return this.#withPassword(user)
    const password = this.#users.get(user)?.password
    if (password === undefined)
      throw badConfig('login', [
        `there is no user ${formatValue(user)}; the users are ${this.userNames.join(', ')}`,
      ])
    const username = user
    if (this.#mechanism === 'OAUTHBEARER')
      return this.#withPassword({ username, password: unsignedToken(username, nowMs) })
    if (this.#mechanism !== null || this.#authority === null)
      return this.#withPassword({ username, password })
    const userCertificate =
      this.#certificates.get(username) ??
      issueCertificate(this.#authority, { subject: username, usages: ['client'] })
    this.#certificates.set(username, userCertificate)
    return {
      protocol: this.protocol,
      username,
      ca: this.#authority.certificate,
      ...userCertificate,
    }
  }

  #withPassword(user: unknown): Login {
    const { username, password } = isObject(user) ? user : {}
    if (typeof username !== 'string' || typeof password !== 'string')
      throw badConfig('login', ['expected a user name or { username, password }'])
    if (this.#mechanism === null)
      throw badConfig('login', [
        'SSL does not use passwords; pass a user name to authenticate by certificate',
      ])
    const trust = this.#authority && { ca: this.#authority.certificate }
    return { protocol: this.protocol, mechanism: this.#mechanism, username, password, ...trust }
  }

  #tlsSettings(): Record<string, string> {
    if (this.#authority === null) return {}
    const node = issueCertificate(this.#authority, { subject: nodeSubject, hosts: loopbackHosts })
    return {
      'ssl.keystore.key': node.key,
      'ssl.keystore.certificate.chain': node.certificate,
      'ssl.truststore.certificates': this.#authority.certificate,
    }
  }

  #saslSettings(): Record<string, string> {
    const mechanism = this.#mechanism
    if (mechanism === null) {
      return {
        'ssl.client.auth': 'required',
        'ssl.principal.mapping.rules': 'RULE:^CN=([^,]*)$/$1/,DEFAULT',
      }
    }
    const passwords = [...this.#users].map(([name, { password }]) => [`user_${name}`, password])
    const optionsByMechanism: Partial<Record<Mechanism, Record<string, string>>> = {
      PLAIN: Object.fromEntries(passwords),
      OAUTHBEARER: { unsecuredLoginStringClaim_sub: adminUserName },
    }
    const prefix = `listener.name.${this.protocol}.${mechanism}`.toLowerCase()
    return {
      'sasl.enabled.mechanisms': mechanism,
      [`${prefix}.sasl.jaas.config`]: jaasConfig(mechanism, optionsByMechanism[mechanism]),
    }
  }
}

async function deriveScramCredential(
  mechanism: ScramMechanism,
  name: string,
  password: string,
): Promise<UserCredential> {
  const [salt, iterations] = [randomBytes(24), scramIterationsMin]
  const algorithm = scramAlgorithms[mechanism]
  const keyBytes = algorithm === 'sha256' ? 32 : 64
  const salted = await promisify(pbkdf2)(password, salt, iterations, keyBytes, algorithm)
  const keys = deriveScramKeys(createHashing(systemRandom()), mechanism, salted)
  return { name, mechanism, salt, iterations, ...keys }
}

function unsignedToken(sub: string, nowMs: number): string {
  const claims = { sub, exp: Math.floor(nowMs / 1000) + tokenSeconds }
  const parts = [{ alg: 'none' }, claims].map(part => Buffer.from(JSON.stringify(part)))
  return `${parts.map(part => part.toString('base64url')).join('.')}.`
}
