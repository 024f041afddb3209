import type { Principal, SecurityProtocol } from '@trimaran/common'
import type { SaslSession } from './sasl/session.ts'
import type { Ceiling } from './access/caller.ts'

/** The memory that the records of a connection's fetch may take. All connections of a node share one budget. */
export interface RecordRoom {
  /**
   * Reserves room before records are read, and returns how many bytes of them the response may have. The first batch is
   * read whole, so `batchBytes` are reserved if that is more. Without room it returns 0, and calls `granted` as soon as
   * the next call will succeed.
   */
  reserve(wantedBytes: number, batchBytes: number, granted: () => void): number
  /** Ends the reservation, or the wait for one. `sizeBytes` stay reserved until the listener has the response. */
  keep(sizeBytes: number): void
}

/** The listener describes a client connection with this. Handlers may keep state by `id` until `onClose`. */
export interface ConnectionContext {
  readonly id: number
  /** The listener that accepted the connection. Metadata answers with the endpoints of the same one. */
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  /** On a listener with SASL it is null until the client has logged in. Once set, it never changes. */
  principal: Principal | null
  /** True if the client has logged in with a delegation token. The principal is then the owner of the token. */
  isTokenSession?: boolean
  /** Each connection of a listener with SASL has this. */
  sasl?: SaslSession | undefined
  /** Without a ceiling only the ACLs restrict the connection. It never changes. */
  readonly ceiling?: Ceiling | undefined
  /** The console's own sampler, which only its ceiling restricts. It has no user whose ACLs could count. */
  readonly isObserver?: boolean
  readonly remoteAddress: string
  readonly closed: boolean
  /** When the request that is being handled arrived, on the node's monotonic clock. */
  readonly requestSinceMs?: number
  /** Set when the client is over a quota. While it returns more than 0, the listener hands over no further request. */
  mutedForMs?: (() => number) | undefined
  readonly recordRoom?: RecordRoom | undefined
  /** Calls `gone` once when the connection is gone. Returns a function that removes the callback. */
  onClose(gone: () => void): () => void
  /** The client names its software in ApiVersions v3 and later (KIP-511). */
  clientSoftware?: { readonly name: string; readonly version: string }
  /** The client id of the last request. */
  clientId?: string | null
  /** This is set while produces of the connection wait for a thread or a transaction coordinator: see `inConnectionOrder`. */
  pendingProduce?: Promise<void> | undefined
}

/** The connection must be closed without an answer; nothing else of the node is concerned. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection'
}
