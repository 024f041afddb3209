/**
 * Turns the bytes of a request into the bytes of its answer: header, version, body, gate, handler, answer. A request that
 * cannot be parsed closes its connection, and only that one. Any other mistake is answered with an error code by the
 * handler.
 *
 * Everything up to the handler's first wait happens inside the call, so that the effects of one connection's requests
 * have the order of the requests, although none waits for an earlier answer.
 */
import { AssertionError } from '@trimaran/common'
import {
  ProtocolError,
  Reader,
  apis,
  codecsOf,
  decodeRequestHeader,
  encodeResponse,
  errorCodes,
  errorInfo,
  isPrivateKey,
  type Api,
} from '@trimaran/protocol'
import type { Caller } from './access/caller.ts'
import { Gate, handleAllowed } from './access/gate.ts'
import { advertised, apiVersions, type AdvertisedApi } from './api/18-api-versions.ts'
import type { AdminServices, Handler, RequestHeader, RequestOrigin } from './api/handler.ts'
import { CloseConnection, type ConnectionContext } from './connection.ts'
import type { RequestMetrics } from './metrics.ts'
import { ClientQuotas, type RequestQuota } from './quotas/client-quotas.ts'

/** The size of key, version and correlation id, with which the header of every version begins. */
const headerStartBytes = 8

interface Entry<S> {
  readonly handler: Handler<S & RequestOrigin>
  readonly decode: (version: number, reader: Reader) => unknown
  readonly metrics: RequestMetrics
}

export class Dispatcher<S extends AdminServices> {
  readonly quotas: ClientQuotas
  readonly #services: S
  readonly #gate: Gate
  readonly #entries = new Map<number, Entry<S>>()
  readonly #advertised: readonly AdvertisedApi[]

  /** `knowsAcls` is false while the image may be from long before the node's start. */
  constructor(
    services: S,
    handlers: readonly Handler<S & RequestOrigin>[],
    knowsAcls = (): boolean => true,
  ) {
    this.#services = services
    this.quotas = new ClientQuotas(services)
    this.#gate = new Gate(services, knowsAcls)
    for (const handler of [...handlers, apiVersions(() => this.#advertised)]) {
      const codecs = codecsOf(handler.api)
      this.#entries.set(handler.api.key, {
        handler,
        decode: (version, reader) => codecs.request(version).decode(reader),
        metrics: services.metrics.ofApi(handler.api.key, handler.api.name),
      })
    }
    this.#advertised = advertised([...this.#entries.values()].map(entry => entry.handler))
  }

  /** ApiVersions answers with this list, which is made from the table of handlers. */
  get advertised(): readonly AdvertisedApi[] {
    return this.#advertised.filter(({ apiKey }) => !isPrivateKey(apiKey))
  }

  /**
   * `frame` is a request without its size; the result is the answer with it, or null for none. Rejects with
   * CloseConnection when the connection must be closed, with AssertionError when the node is broken.
   */
  handle(connection: ConnectionContext, frame: Uint8Array): Promise<readonly Uint8Array[] | null> {
    const startMs = this.#services.clock.monotonicMs()
    try {
      if (connection.sasl?.awaitsRawMessage === true) {
        const response = connection.sasl.authenticateRaw(frame, this.#services)
        return response.catch((error: unknown) => this.#reject(error))
      }
      const parsed = this.#parse(connection, frame, startMs)
      if (parsed.kind === 'answered') return Promise.resolve(parsed.response)
      const { entry, header, request } = parsed
      connection.clientId = header.clientId
      entry.metrics.queueTime.record(startMs - (connection.requestSinceMs ?? startMs))
      const caller = this.#gate.callerOf(connection, entry.handler.api.name, header)
      const quota = this.quotas.of(connection, header)
      const context = contextOf(this.#services, connection, header, caller, quota)
      // The handler may take the request's bytes away, and they are freed while the answer waits.
      const requestBytes = frame.length
      const outcome = handleAllowed(entry.handler, request, context)
      quota?.handled(requestBytes, startMs)
      const finish = (body: unknown): readonly Uint8Array[] | null => {
        const response = body === null ? null : encode(entry.handler.api, header, body, quota)
        this.#count(
          entry,
          requestBytes,
          response,
          body,
          this.#services.clock.monotonicMs() - startMs,
        )
        return response
      }
      if (!(outcome instanceof Promise)) return Promise.resolve(finish(outcome))
      return outcome.then(finish).catch((error: unknown) => this.#reject(error))
    } catch (error) {
      return Promise.resolve().then(() => this.#reject(error))
    }
  }

  #parse(connection: ConnectionContext, frame: Uint8Array, nowMs: number): Parsed<S> {
    if (frame.length < headerStartBytes)
      throw new CloseConnection(`a header of ${frame.length} bytes`)
    const reader = new Reader(frame)
    const apiKey = reader.int16()
    const apiVersion = reader.int16()
    if (connection.sasl !== undefined) connection.sasl.admit(apiKey, nowMs)
    else if (connection.principal === null)
      throw new CloseConnection('the client has not logged in')
    const entry = this.#entries.get(apiKey)
    if (entry === undefined) throw new CloseConnection(`unknown api key ${apiKey}`)
    const { min, max } = entry.handler.versions
    if (apiVersion < min || apiVersion > max) {
      if (apiKey !== apis.apiVersions.key) {
        throw new CloseConnection(`${entry.handler.api.name} v${apiVersion} is not served`)
      }
      return { kind: 'answered', response: this.#versionsInOldest(reader.int32()) }
    }
    reader.position = 0
    const header = decodeRequestHeader(reader)
    return { kind: 'request', entry, header, request: entry.decode(apiVersion, reader) }
  }

  /**
   * KIP-511: a client that asks in an unknown version is told the versions of ApiVersions, in the oldest encoding. Given
   * the whole table, franz-go would not ask again, and never learn the features.
   */
  #versionsInOldest(correlationId: number): readonly Uint8Array[] {
    return encodeResponse(apis.apiVersions, 0, correlationId, {
      errorCode: errorCodes.UNSUPPORTED_VERSION,
      apiKeys: this.#advertised.filter(({ apiKey }) => apiKey === apis.apiVersions.key),
    })
  }

  #count(
    { handler, metrics }: Entry<S>,
    requestBytes: number,
    response: readonly Uint8Array[] | null,
    body: unknown,
    elapsedMs: number,
  ): void {
    metrics.requests.add()
    metrics.requestBytes.add(requestBytes)
    metrics.totalTime.record(elapsedMs)
    if (response !== null) for (const part of response) metrics.responseBytes.add(part.length)
    const errorCode = errorCodeIn(body)
    if (errorCode !== errorCodes.NONE)
      this.#services.metrics.countError(handler.api.name, errorInfo(errorCode).name)
  }

  /**
   * A broken invariant is passed on and ends the node. Any other error closes the connection that it came from, since
   * no client may have the power to stop a broker.
   */
  #reject(error: unknown): never {
    this.#services.metrics.rejectedRequests.add()
    if (error instanceof AssertionError || error instanceof CloseConnection) throw error
    if (error instanceof ProtocolError) throw new CloseConnection(error.message, { cause: error })
    this.#services.logEvent('error', 'request failed', { err: error })
    throw new CloseConnection('the request failed here', { cause: error })
  }
}

type Parsed<S> =
  | { readonly kind: 'answered'; readonly response: readonly Uint8Array[] }
  | {
      readonly kind: 'request'
      readonly entry: Entry<S>
      readonly header: RequestHeader
      readonly request: unknown
    }

/** Adds a request's origin to the services. They are its prototype, so nothing is copied. */
function contextOf<S extends AdminServices>(
  services: S,
  connection: ConnectionContext,
  header: RequestHeader,
  caller: Caller,
  quota: RequestQuota | null,
): S & RequestOrigin {
  const context = Object.create(services) as S & {
    -readonly [K in keyof RequestOrigin]: RequestOrigin[K]
  }
  context.connection = connection
  context.header = header
  context.caller = caller
  context.quota = quota
  return context
}

/** Handlers leave the throttle time out, so it is 0 unless a quota sets it. */
const encode = (
  api: Api,
  header: RequestHeader,
  body: unknown,
  quota: RequestQuota | null,
): readonly Uint8Array[] =>
  quota === null
    ? encodeResponse(api, header.apiVersion, header.correlationId, body as Record<string, never>)
    : quota.respond(body, throttled => encode(api, header, throttled, null))

/** The error code of the whole answer. Handlers count the errors of single items. */
function errorCodeIn(body: unknown): number {
  if (typeof body !== 'object' || body === null || !('errorCode' in body)) return errorCodes.NONE
  return typeof body.errorCode === 'number' ? body.errorCode : errorCodes.NONE
}
