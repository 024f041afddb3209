import type { ClientOptions, ClientSecurity } from '@trimaran/client'
import type { ClusterEvent } from '@trimaran/common'
import type { RegistryTransport } from '@trimaran/registry/rest-client'
import type { PermissionCeiling } from './permissions.ts'
import type { ConsoleSettings, RouteTable } from './route.ts'

/** The identity under which a Kafka client acts. */
export interface Identity {
  readonly principal: string
  readonly address: string
  readonly ceiling: PermissionCeiling
  /**
   * A standalone console authenticates every connection with this. The embedded console needs no
   * password after login.
   */
  readonly security?: ClientSecurity | undefined
}

export interface Login extends Pick<Identity, 'principal' | 'security'> {
  readonly endsMs: number
}

export interface Account {
  readonly user: string
  readonly password: string
}

/**
 * The console's authentication policy. Without `key`, `account` or `hasSasl`, login is impossible.
 */
export interface AuthPolicy {
  /** The clients that have guest access without logging in. */
  readonly admits: 'anybody' | 'this machine' | 'nobody'
  /** Requests addressed to localhost have full access without a login. */
  readonly hasAnonymousWrite?: boolean
  /** The principal of guests, and of users who authenticate with the key or the account. */
  readonly principal: string
  readonly key: string | null
  readonly account: Account | null
  /** True if the cluster verifies passwords, using SASL. */
  readonly hasSasl: boolean
}

/** Session state that survives a restart of a node's console worker. It is plain data. */
export interface SessionStore {
  /** Older login codes are rejected, since a previous process may already have redeemed them. */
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
  readonly policy: AuthPolicy
  readonly memory: SessionStore
  /** Called after each change to the session store, so that the caller can persist it. */
  remember?(): void
  assets(): Promise<Assets>
  /**
   * The identity of the scope shared by all users; null if the console has no credentials of its
   * own.
   */
  readonly observer: Identity | null
  optionsOf(identity: Identity): ClientOptions
  /** Connects to the node's schema registry, if it has one, which authorizes each request. */
  builtInRegistry?(identity: Identity): RegistryTransport | null
  /**
   * Verifies a password with the cluster, if the policy uses SASL. Returns null if it is rejected.
   */
  logIn(account: Account, address: string): Promise<Login | null>
  /** Reports an internal error, which indicates a bug in the console. */
  onInternalError(path: string, error: unknown): void
  readonly moreRoutes?: RouteTable | undefined
  readonly moreEvents?: (() => readonly ClusterEvent[]) | undefined
  readonly isLab?: boolean | undefined
}
