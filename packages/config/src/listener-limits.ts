export interface ConnectionLimits {
  /** The value of `socket.request.max.bytes`. */
  readonly requestMaxBytes: number
  /** The value of `connections.max.idle.ms`. If it is negative, idle connections stay open. */
  readonly connectionsMaxIdleMs: number
  /** How long a connection may be without progress after the client has sent FIN. */
  readonly halfClosedMaxMs?: number
}

export interface ListenerLimits extends ConnectionLimits {
  /** The value of `queued.max.request.bytes`, which limits the requests held, unfinished ones included. */
  readonly queuedMaxBytes: number
  /** The limit on all clients' unread response bytes. */
  readonly unreadMaxBytes: number
}
