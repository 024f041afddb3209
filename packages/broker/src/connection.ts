/** The listener describes a client connection with this. Handlers may keep state by `id` until `onClose`. */
export interface ConnectionContext {
  readonly id: number
  /** The listener that accepted the connection. Metadata answers with the endpoints of the same one. */
  readonly listenerName: string
  readonly remoteAddress: string
  readonly closed: boolean
  /** When the request that is being handled arrived, on the node's monotonic clock. */
  readonly requestSinceMs?: number
  /** Calls `gone` once when the connection is gone. Returns a function that removes the callback. */
  onClose(gone: () => void): () => void
  /** The client names its software in ApiVersions v3 and later (KIP-511). */
  clientSoftware?: { readonly name: string; readonly version: string }
  /** This is set while produces of the connection wait for a transaction coordinator: see `inConnectionOrder`. */
  pendingProduce?: Promise<void> | undefined
}

/** The connection must be closed without an answer; nothing else of the node is concerned. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection'
}
