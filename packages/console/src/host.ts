import type { ClientOptions, ClientSecurity } from '@trimaran/client'
import type { ClusterEvent } from '@trimaran/common'
import type { Ceiling } from './rights.ts'
import type { ConsoleSettings, RouteTable } from './route.ts'

/** A client acts under this. */
export interface Identity {
  readonly principal: string
  readonly address: string
  readonly ceiling: Ceiling
  /** A console apart from the nodes logs in with this on each connection. A node needs no password after the login. */
  readonly security?: ClientSecurity | undefined
}

export interface Login extends Pick<Identity, 'principal' | 'security'> {
  readonly endsMs: number
}

export interface Account {
  readonly user: string
  readonly password: string
}

/** Says who gets in. With neither `key`, `account` nor `hasSasl`, nobody can log in. */
export interface Policy {
  /** The visitors that may look without a login. */
  readonly admits: 'anybody' | 'this machine' | 'nobody'
  /** Requests addressed to localhost have full access without a login. */
  readonly hasAnonymousWrite?: boolean
  /** The principal of whoever is admitted, has the key or knows the account. */
  readonly principal: string
  readonly key: string | null
  readonly account: Account | null
  /** The cluster checks the password. */
  readonly hasSasl: boolean
}

/** What outlives a node's worker. It is plain data. */
export interface Memory {
  /** Codes that are older were for an earlier process, which may have seen them used. */
  readonly sinceMs: number
  /** The sessions by the digest of their token, the oldest first. */
  readonly sessions: Map<string, Login>
  /** When each used code would have ended. */
  readonly usedCodes: Map<string, number>
}

export const newMemory = (sinceMs = Date.now()): Memory => ({
  sinceMs,
  sessions: new Map(),
  usedCodes: new Map(),
})

export interface Asset {
  readonly type: string
  readonly body: string | Uint8Array
}

/** The files of the page by their relative path; `index.html` is the page itself. */
export type Assets = ReadonlyMap<string, Asset>

/** What differs between the console in a node's worker and one that stands apart. */
export interface Host {
  readonly settings: ConsoleSettings
  readonly policy: Policy
  readonly memory: Memory
  /** This is called after each change of `memory`. */
  remember?(): void
  assets(): Promise<Assets>
  /** The identity of the scope that all visitors share; null if the console has no login of its own. */
  readonly observer: Identity | null
  optionsOf(identity: Identity): ClientOptions
  /** Asks the cluster, if the policy has SASL. Returns null if the cluster refuses the password. */
  logIn(account: Account, address: string): Promise<Login | null>
  /** Hears of a mistake of the console itself. */
  onMistake(path: string, error: unknown): void
  readonly moreRoutes?: RouteTable | undefined
  readonly moreEvents?: (() => readonly ClusterEvent[]) | undefined
  readonly isLab?: boolean | undefined
}
