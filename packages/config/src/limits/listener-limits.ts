export interface ConnectionLimits {
  /** The value of `socket.request.max.bytes`. */
  readonly requestMaxBytes: number
  /** The value of `connections.max.idle.ms`. If it is negative, idle connections stay open. */
  readonly connectionsMaxIdleMs: number
  /** How long a half-closed connection (the client sent FIN) may stay open without progress. */
  readonly halfClosedMaxMs?: number
}

export interface ListenerLimits extends ConnectionLimits {
  /** The value of `queued.max.request.bytes`. Partially received requests count too. */
  readonly queuedMaxBytes: number
  /** The limit on response bytes that clients have not yet read, across all connections. */
  readonly unreadResponseMaxBytes: number
}
