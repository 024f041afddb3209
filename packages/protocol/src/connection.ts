/** The interface between a listener, which owns the connections, and the request handlers. */
import type { Principal, SecurityProtocol } from '@trimaran/common'
import type { aclOperations, resourceTypes } from './acls.ts'
import type { SaslSession } from './sasl/session.ts'

export { CloseConnection } from './close-connection.ts'

export type Operation = Exclude<keyof typeof aclOperations, 'any' | 'all'>
export type ResourceType = Exclude<keyof typeof resourceTypes, 'any'>

/**
 * An upper bound on a connection's permissions. It applies regardless of ACLs, even without an
 * authorizer. An entry is an operation on any resource (`describe`) or on one resource type
 * (`read topic`). No entry implies another.
 */
export type PermissionCeiling = ReadonlySet<Operation | `${Operation} ${ResourceType}`>

/** A connection's share of the node-wide memory budget for fetched records. */
export interface RecordMemory {
  /**
   * Reserves memory before a read, and returns how many record bytes the response may have. The
   * first batch is always read in full, so at least `batchBytes` are reserved. If no memory is
   * available, returns 0 and calls `onAvailable` once the next call will succeed.
   */
  reserve(wantedBytes: number, batchBytes: number, onAvailable: () => void): number
  /**
   * Releases the reservation or cancels the wait. Only `sizeBytes`, the size of the records that
   * were read, stay reserved until the listener has the response.
   */
  keep(sizeBytes: number): void
}

export interface SlicedRequest {
  readonly apiKey: number
  isCancelled(): boolean
}

/** The node-wide budget for the memory that requests hold between their time slices. */
export interface PartialResponseMemory {
  /** Sets the request's total. Returns a promise if it must wait before it allocates more. */
  hold(request: SlicedRequest, sizeBytes: number): Promise<void> | undefined
  release(request: SlicedRequest): void
}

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
  readonly remotePort?: number | undefined
  /**
   * True once no response can be sent. A client that closes its socket in the ordinary way (FIN)
   * does not set it, because it may still be reading.
   */
  readonly closed: boolean
  /** Set on a reset. Resolves when the listener starts no more of the connection's requests. */
  readonly drained?: Promise<void> | undefined
  /** When the current request became the next to be handled, on the node's monotonic clock. */
  readonly requestSinceMs?: number
  /** When the listener read the first byte of the current request, on the same clock. */
  readonly requestArrivedMs?: number | undefined
  /** True if the requests just before this one have used up the connection's time slice. */
  readonly isSliceOver?: boolean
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
  /** The connection's memory budget for fetched records. */
  readonly recordRoom?: RecordMemory | undefined
  readonly partialResponses?: PartialResponseMemory | undefined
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
  /**
   * Set while the connection's last request has not reached its handler. Resolves with true when it
   * has, or with false if it has failed.
   */
  pendingDispatch?: Promise<boolean> | undefined
}

/** An open connection of a client. Times are on the node's monotonic clock. */
export interface OpenConnection {
  readonly context: ConnectionContext
  readonly openedMs: number
  readonly bytesIn: number
  readonly bytesOut: number
}
