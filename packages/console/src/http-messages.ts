/**
 * HTTP requests and responses as plain data, so that they can be passed between a node's threads.
 */

export interface HttpRequest {
  readonly method: string
  readonly url: string
  readonly authorization: string
  readonly contentType: string
  readonly acceptsGzip: boolean
  readonly ifNoneMatch: string
  readonly body: string
  /** The peer address, used for ACL checks and login throttling. */
  readonly address: string
  /** The client address from forwarding headers, or empty. It is never used for authorization. */
  readonly forwardedFor: string
  /** True if the server listens only on loopback and the request did not pass through a proxy. */
  readonly isLocal: boolean
  /**
   * True if the Host header names localhost. Unlike `isLocal`, this also holds through a published
   * container port.
   */
  readonly isAddressedToLocalhost: boolean
  /**
   * True if the browser uses HTTPS or localhost, so a password does not cross the network in
   * cleartext.
   */
  readonly isSecureTransport: boolean
}

export interface HttpResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Uint8Array | AsyncIterable<string>
}

/** Never rejects. `signal` is aborted when the response is complete or the client disconnects. */
export type RequestHandler = (request: HttpRequest, signal: AbortSignal) => Promise<HttpResponse>

/**
 * The content type of streamed responses (newline-delimited JSON). Each chunk of such a body
 * consists of complete lines. Empty lines are keep-alives.
 */
export const ndjsonContentType = 'application/x-ndjson'

export const jsonText = (value: unknown): string =>
  JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? String(each) : each))

export const jsonResponse = (status: number, value: unknown): HttpResponse => ({
  status,
  headers: { 'content-type': 'application/json' },
  body: `${jsonText(value)}\n`,
})

export const errorResponse = (status: number, error: string): HttpResponse =>
  jsonResponse(status, { error, status })

export const isBuffered = (body: HttpResponse['body']): body is string | Uint8Array =>
  typeof body === 'string' || body instanceof Uint8Array
