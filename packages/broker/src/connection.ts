import type { Principal, SecurityProtocol } from '@trimaran/common'
import type { RecordMemory } from '@trimaran/replication'
import type { SaslSession } from './sasl/session.ts'
import type { PermissionCeiling } from './access/caller.ts'

/** The listener's view of a client connection. Handlers may keep state by `id` until `onClose`. */
export interface ConnectionContext {
  readonly id: number
  /**
   * The listener that accepted the connection. Metadata responses use this listener's endpoints.
   */
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  /** On a SASL listener, null until the client authenticates. Once set, it never changes. */
  principal: Principal | null
  /**
   * True if the client authenticated with a delegation token. The principal is then the token's
   * owner.
   */
  isTokenSession?: boolean
  /** Set on every connection of a SASL listener. */
  sasl?: SaslSession | undefined
  /**
   * The operations that this connection may perform at most, whatever the ACLs allow. It never
   * changes. If absent, only the ACLs apply.
   */
  readonly ceiling?: PermissionCeiling | undefined
  /**
   * True for internal clients that act for no user: the web console's background polling, and the
   * schema registry. They are limited only by `ceiling`, and not by ACLs.
   */
  readonly isObserver?: boolean
  /** True for the schema registry: throttling it would stall all of its clients. */
  readonly isQuotaExempt?: boolean
  readonly remoteAddress: string
  readonly closed: boolean
  /** When the request that is being handled arrived, on the node's monotonic clock. */
  readonly requestSinceMs?: number
  /**
   * Set when the client exceeds a quota. While it returns more than 0, the listener dispatches no
   * further requests.
   */
  mutedForMs?: (() => number) | undefined
  /**
   * If true, a Fetch response may contain ranges of segment files (`FileRegion`) instead of bytes,
   * for zero-copy transfer.
   */
  readonly acceptsFileRegions?: boolean
  /** The record bytes of the last Fetch response that were sent as file regions. */
  lastFetchRegionBytes?: number
  /** The connection's memory budget for fetched records. */
  readonly recordRoom?: RecordMemory | undefined
  /**
   * Stops counting the freed records of a pending request against `queued.max.request.bytes`. The
   * handler must call the returned function before it responds.
   */
  readonly releaseRequestBytes?: ((sizeBytes: number) => () => void) | undefined
  /** Calls `listener` once when the connection closes. Returns a function that removes it. */
  onClose(listener: () => void): () => void
  /** The client's software name and version, from ApiVersions v3 and later (KIP-511). */
  clientSoftware?: { readonly name: string; readonly version: string }
  /**
   * Set as soon as a request fails in a way that closes the connection. Its promise rejects only
   * later, when the listener would already have dispatched the requests that arrived with it.
   */
  hasFailed?: boolean
  /** The client id of the last request. */
  clientId?: string | null
  /**
   * Set while produce requests on the connection wait for a worker thread or a transaction
   * coordinator. See `inConnectionOrder`.
   */
  pendingProduce?: Promise<void> | undefined
}

/** Closes the connection without a response. The rest of the node is unaffected. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection'
}
