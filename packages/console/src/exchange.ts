/** An HTTP request and its answer as plain data, so that they can pass between a node's threads. */

export interface Question {
  readonly method: string
  readonly url: string
  readonly authorization: string
  readonly contentType: string
  readonly acceptsGzip: boolean
  readonly ifNoneMatch: string
  readonly body: string
  /** The address that the ACLs see, and by which failed logins are slowed. */
  readonly address: string
  /** The client according to forwarding headers, or empty. It grants nothing. */
  readonly forwardedFor: string
  /** The server listens on loopback only, and no proxy stands before it. */
  readonly isLocal: boolean
  /** Unlike `isLocal`, this also holds through a published container port. */
  readonly isAddressedToLocalhost: boolean
  /** The browser speaks HTTPS or to its own machine, so a password does not cross a network in the clear. */
  readonly isPrivate: boolean
}

export interface Reply {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Uint8Array | AsyncIterable<string>
}

/** `signal` is aborted when the answer is complete or the page has gone. It never rejects. */
export type Answerer = (question: Question, signal: AbortSignal) => Promise<Reply>

/** Each chunk of such a body is whole lines, and an empty line means nothing. */
export const linesType = 'application/x-ndjson'

export const jsonText = (value: unknown): string =>
  JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? String(each) : each))

export const jsonReply = (status: number, value: unknown): Reply => ({
  status,
  headers: { 'content-type': 'application/json' },
  body: `${jsonText(value)}\n`,
})

export const failedReply = (status: number, error: string): Reply =>
  jsonReply(status, { error, status })

export const isWhole = (body: Reply['body']): body is string | Uint8Array =>
  typeof body === 'string' || body instanceof Uint8Array
