/**
 * What the web console needs from the process that runs it, which is either a node's worker thread
 * or the standalone `trimaran console`.
 */
import type { ClientOptions, ClientSecurity } from '@trimaran/client'
import type { ClusterEvent } from '@trimaran/common'
import type { RegistryTransport } from '@trimaran/registry/rest-client'
import type { PermissionLimit } from './permissions.ts'
import type { ConsoleSettings, RouteTable } from './route.ts'

/** The identity under which a Kafka client acts. */
export interface Identity {
  readonly principal: string
  readonly address: string
  /** The most that this identity may do, regardless of its ACLs. Null means no limit. */
  readonly ceiling: PermissionLimit
  /**
   * A standalone console authenticates every connection with this. The embedded console needs no
   * password after login.
   */
  readonly security?: ClientSecurity | undefined
}

export interface Login extends Pick<Identity, 'principal' | 'security'> {
  /** When the login expires. */
  readonly endsMs: number
  /** Identifies the password that was used, if it can be revoked. See `Router.revokePassword`. */
  readonly passwordId?: string | undefined
}

export interface Account {
  readonly user: string
  readonly password: string
}

/**
 * The console's authentication policy. Users can log in only if at least one of `key`, `account`
 * and `hasSasl` is set.
 */
export interface AuthPolicy {
  /** The clients that have guest access without logging in. */
  readonly anonymousAccess: 'anybody' | 'this machine' | 'nobody'
  /** Requests addressed to localhost have full access without a login. */
  readonly hasAnonymousWrite?: boolean
  /** The principal of guests, and of users who authenticate with the key or the account. */
  readonly principal: string
  /**
   * The console's secret. Scripts send it as a bearer token, and login links are derived from it.
   */
  readonly key: string | null
  /** A single username and password that the console checks itself. */
  readonly account: Account | null
  /** True if the cluster verifies passwords, using SASL. */
  readonly hasSasl: boolean
}

/** Session state that survives a restart of a node's console worker. It is plain data. */
export interface SessionStore {
  /**
   * When the store was created. Login codes issued before then are rejected, since a previous
   * process may already have redeemed them.
   */
  readonly sinceMs: number
  /** Sessions by token digest, oldest first. */
  readonly sessions: Map<string, Login>
  /** The expiry time of each redeemed login code. */
  readonly usedCodes: Map<string, number>
}

export const newSessionStore = (sinceMs = Date.now()): SessionStore => ({
  sinceMs,
  sessions: new Map(),
  usedCodes: new Map(),
})

export interface Asset {
  readonly type: string
  readonly body: string | Uint8Array
}

/** The web console's files by relative path, including `index.html`. */
export type Assets = ReadonlyMap<string, Asset>

/** The environment of the console: embedded in a node's worker, or standalone. */
export interface ConsoleEnvironment {
  readonly settings: ConsoleSettings
  /** See `Scope.memoryBytes`. */
  readonly memoryBytes?: number | undefined
  readonly policy: AuthPolicy
  readonly sessionStore: SessionStore
  /** Called after each change to the session store, so that the caller can persist it. */
  onSessionsChanged?(): void
  assets(): Promise<Assets>
  /**
   * The identity with which the console samples the cluster in the background, on behalf of all
   * users. Null if the console has no credentials of its own.
   */
  readonly pollerIdentity: Identity | null
  clientOptionsFor(identity: Identity): ClientOptions
  /**
   * Returns a transport to the node's built-in schema registry, or null if it has none. The
   * registry authorizes each request as `identity`.
   */
  builtInRegistry?(identity: Identity): RegistryTransport | null
  /**
   * Verifies a password with the cluster, if the policy uses SASL. Returns null if it is rejected.
   */
  logIn(account: Account, address: string): Promise<Login | null>
  /** Reports an internal error, which indicates a bug in the console. */
  onInternalError(path: string, error: unknown): void
  /** The routes and fault injection events that `trimaran lab` adds. */
  readonly extraRoutes?: RouteTable | undefined
  readonly extraEvents?: (() => readonly ClusterEvent[]) | undefined
  readonly isLab?: boolean | undefined
}
