import { ClusterError, readRegions, requireBytes, withOpenRegions } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import {
  apis,
  codecsOf,
  decodeRequestHeader,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  errorInfo,
  ProtocolError,
  Reader,
  responseReader,
  supports,
} from '@trimaran/protocol'
import type { Api, RequestHeader } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { LoggedRequest } from '../fault-api.ts'
import { testkitClientId } from '../client-id.ts'
import type { IncomingRequest } from '../request-faults.ts'
import { apiNameOf, type Body, resourcesOf } from './selector.ts'

/** An encoded response, or null for a produce request with `acks=0`. */
export type Response = readonly Uint8Array[] | null

type LogEntry = { -readonly [Key in keyof LoggedRequest]: LoggedRequest[Key] }

const sizeBytes = 4
const authenticationApis = new Set(['apiVersions', 'saslHandshake', 'saslAuthenticate'])

/** For each connection with a held request, the requests that arrived after it. */
const queues = new WeakMap<object, ((isDropped: boolean) => void)[]>()

/** Runs `start` once no earlier request is held, because Kafka executes requests in order. */
export function inConnectionOrder<T>(connection: object, start: () => Promise<T>): Promise<T> {
  const queue = queues.get(connection)
  if (queue === undefined) return start()
  return new Promise((resolve, reject) => {
    queue.push(isDropped => {
      if (isDropped) reject(new CloseConnection('an earlier request was dropped'))
      else resolve(inConnectionOrder(connection, start))
    })
  })
}

/** A decoded client request, and the ways in which a fault can respond to it. */
export class Exchange {
  readonly entry: LogEntry
  readonly metadata: Image
  readonly #incoming: IncomingRequest
  readonly #header: RequestHeader
  readonly #receivedBody: Body
  /** A fault may replace it before the request is forwarded. */
  body: Body

  /** Returns null for a request that faults must not affect. */
  static of(incoming: IncomingRequest, atMs: number): Exchange | null {
    const { frame, connection, nodeId } = incoming
    const metadata = incoming.image()
    try {
      const reader = new Reader(frame)
      const header = decodeRequestHeader(reader)
      const { clientId, apiVersion: version } = header
      const api = apiNameOf(header.apiKey)
      if (api === undefined || clientId === testkitClientId) return null
      // An unauthenticated client must not get a response to any other API, even an injected one.
      if (connection.principal === null && !authenticationApis.has(api)) return null
      const definition: Api = apis[api]
      if (!supports(definition, version)) return null
      const body = codecsOf(definition).request(version).decode(reader) as Body
      const request = { atMs, nodeId, api, version, clientId, ...resourcesOf(api, body, metadata) }
      const entry: LogEntry = { ...request, outcome: 'pending', errors: [], fault: null }
      return new Exchange(incoming, { header, body, metadata, entry })
    } catch (error) {
      // The broker reports a malformed request.
      if (error instanceof ProtocolError) return null
      throw error
    }
  }

  private constructor(
    incoming: IncomingRequest,
    decoded: { header: RequestHeader; body: Body; metadata: Image; entry: LogEntry },
  ) {
    this.#incoming = incoming
    this.#header = decoded.header
    this.body = this.#receivedBody = decoded.body
    this.metadata = decoded.metadata
    this.entry = decoded.entry
  }

  get connection(): IncomingRequest['connection'] {
    return this.#incoming.connection
  }

  get api(): Api {
    return apis[this.entry.api]
  }

  /** Executes the request, or another one in its place. */
  async forward(body: Body = this.body): Promise<Response> {
    const { node, connection, frame } = this.#incoming
    const encode = (): Uint8Array =>
      Buffer.concat(
        encodeRequest(this.api, this.entry.version, this.#header, body as never),
      ).subarray(sizeBytes)
    const parts = await node.handle(connection, body === this.#receivedBody ? frame : encode())
    return parts && withOpenRegions(parts, readRegions).catch(closeIfUnreadable)
  }

  /** Calls `proceed` after `wait`. Until then, later requests on the connection wait too. */
  async hold(wait: Promise<unknown>, proceed: () => Promise<Response>): Promise<Response> {
    const { connection, gate } = this.#incoming
    const queue: ((isDropped: boolean) => void)[] = []
    queues.set(connection, queue)
    let response: Promise<Response> | null = null
    try {
      await gate.deferResult(wait)
      if (connection.closed) throw new CloseConnection('closed while its request was held')
      // `proceed` may hold the request again, with a new queue.
      queues.delete(connection)
      response = proceed()
    } finally {
      if (response === null) queues.delete(connection)
      for (const resume of queue) resume(response === null)
    }
    return response
  }

  encode(body: Body): Response {
    const { apiVersion, correlationId } = this.#header
    return requireBytes(encodeResponse(this.api, apiVersion, correlationId, body as never))
  }

  decode(response: readonly Uint8Array[]): Body {
    const reader = responseReader(Buffer.concat(response).subarray(sizeBytes))
    return decodeResponse(this.api, this.entry.version, reader).body as Body
  }

  /** Returns the names of the errors at any level of a response. */
  errorsIn(response: Response): string[] {
    // An ApiVersions error can be encoded in another version than the request's.
    if (response === null || this.entry.api === 'apiVersions') return []
    return [...new Set(errorCodesIn(this.decode(response)))].map(code => errorInfo(code).name)
  }
}

const errorCodesIn = (body: Body): number[] =>
  Object.entries(body).flatMap(([name, value]) => {
    if (/errorCode$/i.test(name)) return value === 0 ? [] : [value as number]
    return Array.isArray(value) && typeof value[0] === 'object' ? value.flatMap(errorCodesIn) : []
  })

function closeIfUnreadable(error: unknown): never {
  throw error instanceof ClusterError ? new CloseConnection(error.message) : error
}
