/** The messages between the REST proxy and its HTTP listener, which are in different threads. */

/** The authenticated user and the IP address of its connection. ACLs apply to both. */
export interface Caller {
  readonly principal: string
  readonly address: string
}

export interface ProxyRequest {
  readonly caller: Caller
  readonly method: string
  /** The path and query string, still percent-encoded. */
  readonly url: string
  readonly contentType: string
  /** The proxy overwrites these bytes. */
  readonly body: Uint8Array
}

export interface ProxyResponse {
  readonly status: number
  readonly body: string
  readonly retryAfterSeconds?: number
}

/**
 * The largest request body, and the most that its records may take once encoded. It holds three
 * records of the default `max.message.bytes` in base64.
 */
export const bodyBytesMax = 4 << 20
