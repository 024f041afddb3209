/**
 * Turns request bytes into response bytes: parses the header and body, authorizes, runs the handler
 * and encodes the result. A malformed request closes only its own connection. Handlers report all
 * other problems with error codes.
 *
 * Each stage calls the next one directly, so a small request needs no task. A stage that needs more
 * than one step returns the rest of the request as a task, which runs as a job of the scheduler. A
 * connection's requests reach their handlers in order, which pipelined Produce requests rely on.
 */
import {
  AssertionError,
  awaited,
  isTask,
  JobCancelled,
  type ResponsePart,
  type Scheduler,
  schedulerOf,
  type Steps,
  type Task,
  unexpectedErrorFields,
} from '@trimaran/common'
import {
  ProtocolError,
  type Reader,
  apis,
  checkRequestNames,
  decodeRequestHeader,
  encodeResponse,
  errorCodes,
  errorInfo,
  isPrivateKey,
  requestReader,
  responseWriter,
  serverCodecOf,
  type Api,
  type ErrorTranslator,
  type RequestHeader,
  type ServerCodec,
  Writer,
} from '@trimaran/protocol'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import { type Caller, unrestricted } from '../access/caller.ts'
import { AccessControl, authorize } from '../access/access-control.ts'
import { type Restricted, resultOf } from '../access/rules.ts'
import { listAdvertisedApis, apiVersions, type AdvertisedApi } from '../api/18-api-versions.ts'
import type { AdminServices, RequestOrigin } from './context.ts'
import type { Handler } from './handler.ts'
import { errorTranslator } from './error-versions.ts'
import { type FetchResponse, isInvalidRegion, withoutInvalidRegions } from './invalid-regions.ts'
import type { RequestMetrics } from '../metrics/metrics.ts'
import { ClientQuotas, type RequestQuota } from '../quotas/client-quotas.ts'
import { readOnlyApiKeys } from './read-only-apis.ts'
import { RequestJob } from './request-job.ts'

/** The size of the API key, version and correlation id, which start the header in every version. */
const headerStartBytes = 8
/** A client ID can have 32,767 characters. */
const loggedClientIdLengthMax = 256
/** Like the read-only APIs, these stop when their client leaves. */
const logReadApiKeys: ReadonlySet<number> = new Set([apis.fetch.key, apis.listOffsets.key])
/**
 * A simulated clock with slices this short interrupts even the smallest request. With longer ones,
 * the simulator takes the same path as a real node.
 */
const shortSliceStepsMax = 16

interface Entry<S> {
  readonly handler: Handler<S & RequestOrigin>
  readonly metrics: RequestMetrics
  /** True if the handler may stop when its client leaves. */
  readonly isRead: boolean
  /** Indexed by version, and built on first use. */
  readonly formats: Format[]
}

interface Format {
  readonly codec: ServerCodec
  readonly errors: ErrorTranslator
}

type Response = readonly ResponsePart[] | null
/** The stages of a request that are left after one of them needs more than one step. */
type Rest = Task<Response | Promise<Response>>
type Progress = Response | Promise<Response> | Rest

/** What is kept of a request until its response. */
interface Exchange<S> {
  readonly entry: Entry<S>
  readonly format: Format
  readonly header: RequestHeader
  readonly job: RequestJob
  readonly arrivedMs: number
  readonly startMs: number
  readonly requestBytes: number
  /** The connection's `pendingDispatch` when this request arrived. */
  readonly earlier: Promise<boolean> | undefined
  quota: RequestQuota | null
  mergeResponse: ((response: unknown) => unknown) | null
  /** The body of a Fetch response, which may have to be encoded again. */
  fetched: FetchResponse | null
  /** True once the handler has returned, even if it returned a task or a promise. */
  isHandled: boolean
  isFailed: boolean
  /** The top-level error code of the response. */
  errorCode: number
}

export class Dispatcher<S extends AdminServices> {
  readonly quotas: ClientQuotas
  readonly #services: S
  readonly #accessControl: AccessControl
  readonly #entries = new Map<number, Entry<S>>()
  readonly #advertised: readonly AdvertisedApi[]
  readonly #scheduler: Scheduler
  /** Small responses are encoded in one step, so they share a writer and its buffer. */
  readonly #smallResponses = new Writer()
  #requestCount = 0

  /** `hasLoadedAcls` returns false during startup, while the metadata image may still be stale. */
  constructor(
    services: S,
    handlers: readonly Handler<S & RequestOrigin>[],
    hasLoadedAcls = (): boolean => true,
  ) {
    this.#services = services
    this.#scheduler = schedulerOf(services.clock)
    this.quotas = new ClientQuotas(services)
    this.#accessControl = new AccessControl(services, hasLoadedAcls)
    for (const handler of [...handlers, apiVersions(() => this.#advertised)]) {
      this.#entries.set(handler.api.key, {
        handler,
        metrics: services.metrics.forApi(handler.api.key, handler.api.name),
        isRead: readOnlyApiKeys.has(handler.api.key) || logReadApiKeys.has(handler.api.key),
        formats: [],
      })
    }
    this.#advertised = listAdvertisedApis([...this.#entries.values()].map(entry => entry.handler))
  }

  /** The list that ApiVersions returns, derived from the handler table. */
  get advertised(): readonly AdvertisedApi[] {
    return this.#advertised.filter(({ apiKey }) => !isPrivateKey(apiKey))
  }

  /**
   * `frame` is a request without its size prefix. Resolves with the size-prefixed response, or null
   * if there is none. Rejects with CloseConnection if the connection must be closed, or
   * AssertionError if an invariant of replicated state is violated.
   */
  handle(
    connection: ConnectionContext,
    frame: Uint8Array,
  ): Promise<readonly ResponsePart[] | null> {
    const startMs = this.#services.clock.monotonicMs()
    try {
      if (connection.sasl?.awaitsRawMessage === true) {
        const response = connection.sasl.authenticateRaw(frame, this.#services)
        return response.catch((error: unknown) => this.#reject(error, apis.saslAuthenticate))
      }
      const parsed = this.#parse(connection, frame, startMs)
      if (parsed.kind === 'responded') return Promise.resolve(parsed.response)
      const { entry, header, reader } = parsed
      connection.clientId = header.clientId
      entry.metrics.queueTime.record(startMs - (connection.requestSinceMs ?? startMs))
      const job = new RequestJob(entry.handler.api, connection)
      // Read the size now, because the handler may transfer or free the request buffer.
      const requestBytes = frame.length
      const exchange = {
        entry,
        format: formatOf(entry, header.apiVersion),
        header,
        job,
        arrivedMs: connection.requestArrivedMs ?? startMs,
        startMs,
        requestBytes,
        earlier: connection.pendingDispatch,
        quota: null,
        mergeResponse: null,
        fetched: null,
        isHandled: false,
        isFailed: false,
        errorCode: errorCodes.NONE,
      }
      const response = this.#start(exchange, frame, reader)
      if (!job.isDispatched && connection.hasFailed !== true) job.delayLaterRequests()
      return Promise.resolve(response)
    } catch (error) {
      connection.hasFailed = true
      return Promise.resolve().then(() => this.#reject(error))
    }
  }

  #start(exchange: Exchange<S>, frame: Uint8Array, reader: Reader): Response | Promise<Response> {
    try {
      exchange.job.onSliceStart(exchange.startMs)
      return this.#continue(exchange, exchange.startMs, this.#decode(exchange, frame, reader))
    } catch (error) {
      failUnlessHandled(exchange)
      return Promise.resolve().then(() => this.#fail(exchange, error))
    }
  }

  /** Accounts for the stages that ran since `startMs` as for a slice, and schedules the rest. */
  #continue(
    exchange: Exchange<S>,
    startMs: number,
    progress: Progress,
  ): Response | Promise<Response> {
    const { job } = exchange
    const endMs = this.#services.clock.monotonicMs()
    this.#scheduler.report(job, startMs, endMs - startMs)
    void job.onSliceEnd(endMs, 1, false)
    return isTask(progress) ? this.#schedule(exchange, progress) : progress
  }

  #schedule(exchange: Exchange<S>, rest: Rest): Response | Promise<Response> {
    const { job } = exchange
    const started =
      job.stage === 'decoding' && job.client.isSliceOver
        ? this.#scheduler.enqueue(job, rest)
        : this.#scheduler.run(job, rest)
    // A promise adopts the promise that the task returns.
    const response = started as Response | Promise<Response>
    if (!(response instanceof Promise)) return response
    return response.catch((error: unknown) => this.#fail(exchange, error))
  }

  /** The stage is a method, because a closure would cost an allocation even without a task. */
  *#andThen<Result>(
    exchange: Exchange<S>,
    task: Task<Result>,
    nextStage: (exchange: Exchange<S>, result: Result) => Progress,
  ): Rest {
    const progress = nextStage.call(this, exchange, yield* task)
    return isTask(progress) ? yield* progress : progress
  }

  #decode(exchange: Exchange<S>, frame: Uint8Array, reader: Reader): Progress {
    const mayStart =
      exchange.earlier === undefined &&
      exchange.job.client.isSliceOver !== true &&
      (this.#services.clock.sliceSteps?.() ?? Infinity) > shortSliceStepsMax
    const request = mayStart ? exchange.format.codec.decodeSmallRequest(reader) : undefined
    if (request === undefined) return this.#decodeInSteps(exchange, requestReader(frame))
    checkRequestNames(request, reader)
    return this.#authorize(exchange, request)
  }

  *#decodeInSteps(exchange: Exchange<S>, reader: Reader): Rest {
    const { earlier } = exchange
    try {
      // `hasFailed` cannot decide this, because a later request may have set it.
      if (earlier !== undefined && !(yield* awaited(earlier)))
        throw new CloseConnection('an earlier request has failed')
      decodeRequestHeader(reader)
      const request = yield* exchange.format.codec.decodeRequest(reader)
      checkRequestNames(request, reader)
      yield
      const progress = this.#authorize(exchange, request)
      return isTask(progress) ? yield* progress : progress
    } catch (error) {
      failUnlessHandled(exchange)
      throw error
    }
  }

  #authorize(exchange: Exchange<S>, request: unknown): Progress {
    const { header, job } = exchange
    job.stage = 'authorizing'
    const caller = this.#accessControl.callerOf(job.client, job.name, header)
    exchange.quota = this.quotas.forRequest(job.client, header)
    const context = createContext(this.#services, exchange, caller, this.#requestCount++)
    return caller === unrestricted
      ? this.#callHandler(exchange, request, context, null)
      : this.#authorizeInSteps(exchange, request, context)
  }

  *#authorizeInSteps(exchange: Exchange<S>, request: unknown, context: S & RequestOrigin): Rest {
    try {
      const restricted = yield* authorize(exchange.entry.handler, request, context)
      const progress = this.#callHandler(exchange, request, context, restricted)
      return isTask(progress) ? yield* progress : progress
    } catch (error) {
      failUnlessHandled(exchange)
      throw error
    }
  }

  #callHandler(
    exchange: Exchange<S>,
    request: unknown,
    context: S & RequestOrigin,
    restricted: Restricted<unknown, unknown> | null,
  ): Progress {
    const { entry, job } = exchange
    job.stage = entry.isRead ? 'reading' : 'changing'
    let outcome: unknown
    if (restricted === null) outcome = entry.handler.handle(request, context)
    else if ('response' in restricted) outcome = restricted.response
    else {
      exchange.mergeResponse = restricted.mergeResponse
      outcome = entry.handler.handle(restricted.allowedRequest, context)
    }
    exchange.isHandled = true
    job.onDispatched?.(true)
    return isTask(outcome)
      ? this.#andThen(exchange, outcome, this.#chargeHandler)
      : this.#chargeHandler(exchange, outcome)
  }

  #chargeHandler(exchange: Exchange<S>, outcome: unknown): Progress {
    const { job, quota } = exchange
    if (quota !== null) {
      const nowMs = this.#services.clock.monotonicMs()
      quota.chargeRequest(exchange.requestBytes, nowMs - job.takeBusyMs(nowMs))
    }
    return this.#respond(exchange, outcome)
  }

  /** `outcome` is the handler's response, or a task or promise that leads to it. */
  #respond(exchange: Exchange<S>, outcome: unknown): Progress {
    if (outcome instanceof Promise) return this.#respondAfter(exchange, outcome)
    if (isTask(outcome)) return this.#andThen(exchange, outcome, this.#respond)
    const merged = exchange.mergeResponse === null ? outcome : exchange.mergeResponse(outcome)
    return isTask(merged)
      ? this.#andThen(exchange, merged, this.#encodeResponse)
      : this.#encodeResponse(exchange, merged)
  }

  /** No task waits for the promise, because it would retain the request and need a timer. */
  #respondAfter(exchange: Exchange<S>, outcome: Promise<unknown>): Promise<Response> {
    return outcome.then(
      body => this.#resume(exchange, body),
      (error: unknown) => this.#fail(exchange, error),
    )
  }

  #resume(exchange: Exchange<S>, body: unknown): Response | Promise<Response> {
    try {
      const startMs = this.#services.clock.monotonicMs()
      exchange.job.onSliceStart(startMs)
      const response = this.#continue(exchange, startMs, this.#respond(exchange, body))
      return exchange.job.apiKey === apis.fetch.key
        ? this.#dropInvalidRegions(exchange, response)
        : response
    } catch (error) {
      return this.#fail(exchange, error)
    }
  }

  /**
   * This check follows the task, because other jobs may run in the rest of its last slice. Each
   * repetition removes at least one region.
   */
  #dropInvalidRegions(
    exchange: Exchange<S>,
    response: Response | Promise<Response>,
  ): Response | Promise<Response> {
    if (response instanceof Promise) {
      return response
        .then(parts => this.#dropInvalidRegions(exchange, parts))
        .catch((error: unknown) => this.#fail(exchange, error))
    }
    if (exchange.fetched === null || response?.some(isInvalidRegion) !== true) return response
    const body = withoutInvalidRegions(exchange.fetched)
    const encoded = this.#scheduler.run(exchange.job, resultOf(this.#encode(exchange, body)))
    return this.#dropInvalidRegions(exchange, encoded)
  }

  #encodeResponse(exchange: Exchange<S>, body: unknown): Progress {
    const { job, quota } = exchange
    job.stage = 'encoding'
    // Handlers omit the throttle time, so it is 0 unless a quota sets it.
    const encoded =
      body === null ? null : this.#encode(exchange, quota?.respond(body, each => each) ?? body)
    exchange.errorCode = exchange.format.errors.errorCode(errorCodeIn(body))
    return isTask(encoded)
      ? this.#andThen(exchange, encoded, this.#finish)
      : this.#finish(exchange, encoded)
  }

  #encode(exchange: Exchange<S>, body: unknown): Response | Steps<Response> {
    const { entry, format, header, job } = exchange
    const { api } = entry.handler
    if (job.apiKey === apis.fetch.key) exchange.fetched = body as FetchResponse
    const shared = this.#smallResponses
    try {
      responseWriter(api, header.apiVersion, header.correlationId, shared)
      if (format.codec.encodeSmallResponse(shared, body, format.errors)) return shared.finishFrame()
    } finally {
      shared.discard()
    }
    const writer = responseWriter(api, header.apiVersion, header.correlationId)
    // The records of a fetch have their own reservation.
    if (job.apiKey !== apis.fetch.key && job.apiKey !== apis.shareFetch.key) job.output = writer
    return encodeInSteps(format.codec.encodeResponse(writer, body, format.errors), writer)
  }

  #finish(exchange: Exchange<S>, response: Response): Response {
    const nowMs = this.#services.clock.monotonicMs()
    exchange.quota?.chargeEncoding(exchange.job.takeBusyMs(nowMs))
    const { errorCode } = exchange
    this.#recordMetrics(exchange, response, errorCode, nowMs)
    if (this.#services.logLevels?.isEnabled('debug', 'requests') === true)
      this.#logRequest(exchange, response, errorCode, nowMs)
    return response
  }

  #fail(exchange: Exchange<S>, error: unknown): never {
    const { job, entry, header } = exchange
    // A task that returned a promise sees that promise's failure again.
    if (exchange.isFailed) throw error
    exchange.isFailed = true
    job.releaseMemory()
    job.onDispatched?.(false)
    if (error instanceof JobCancelled) {
      // A client could otherwise escape its quota by disconnecting.
      this.quotas.forRequest(job.client, header)?.chargeWorkerTime(job.busyMs)
      throw new CloseConnection('the client has disconnected')
    }
    // Encoding changes no state, so not even an assertion failure stops the node.
    if (job.stage === 'encoding') this.#reject(this.#closeAfter(error, `${job.name} responses`))
    this.#reject(error, job.stage === 'decoding' ? undefined : entry.handler.api)
  }

  #parse(connection: ConnectionContext, frame: Uint8Array, nowMs: number): Parsed<S> {
    if (frame.length < headerStartBytes)
      throw new CloseConnection(`request header too short: ${frame.length} bytes`)
    const reader = requestReader(frame)
    const apiKey = reader.int16()
    const apiVersion = reader.int16()
    if (connection.sasl !== undefined) connection.sasl.checkRequestAllowed(apiKey, nowMs)
    else if (connection.principal === null)
      throw new CloseConnection('the client has not authenticated')
    const entry = this.#entries.get(apiKey)
    if (entry === undefined) throw new CloseConnection(`unknown api key ${apiKey}`)
    const { min, max } = entry.handler.versions
    if (apiVersion < min || apiVersion > max) {
      if (apiKey !== apis.apiVersions.key) {
        throw new CloseConnection(`${entry.handler.api.name} v${apiVersion} is not supported`)
      }
      return { kind: 'responded', response: this.#unsupportedVersionResponse(reader.int32()) }
    }
    reader.position = 0
    const header = decodeRequestHeader(reader)
    return { kind: 'request', entry, header, reader }
  }

  /**
   * KIP-511: an unsupported ApiVersions version gets a v0 response that lists only ApiVersions
   * itself. Given the full table, franz-go would not retry and would never discover the features.
   */
  #unsupportedVersionResponse(correlationId: number): readonly ResponsePart[] {
    return encodeResponse(apis.apiVersions, 0, correlationId, {
      errorCode: errorCodes.UNSUPPORTED_VERSION,
      apiKeys: this.#advertised.filter(({ apiKey }) => apiKey === apis.apiVersions.key),
    })
  }

  #recordMetrics(
    { entry: { handler, metrics }, requestBytes, startMs }: Exchange<S>,
    response: Response,
    errorCode: number,
    nowMs: number,
  ): void {
    metrics.requests.add()
    metrics.requestBytes.add(requestBytes)
    metrics.totalTime.record(nowMs - startMs)
    if (response !== null) for (const part of response) metrics.responseBytes.add(part.length)
    if (errorCode !== errorCodes.NONE)
      this.#services.metrics.countError(handler.api.name, errorInfo(errorCode).name)
  }

  /** Unlike Kafka, this omits the bodies, which can contain records and credentials. */
  #logRequest(exchange: Exchange<S>, response: Response, errorCode: number, nowMs: number): void {
    const { header, job, requestBytes, startMs } = exchange
    const fields = {
      api: job.name,
      apiVersion: header.apiVersion,
      correlationId: header.correlationId,
      clientId: header.clientId?.slice(0, loggedClientIdLengthMax) ?? null,
      principal: job.client.principal,
      client: job.client.remoteAddress,
      listener: job.client.listenerName,
      requestBytes,
      responseBytes: response?.reduce((sum, part) => sum + part.length, 0) ?? 0,
      elapsedMs: Math.round((nowMs - startMs) * 1000) / 1000,
      ...(errorCode !== errorCodes.NONE && { error: errorInfo(errorCode).name }),
    }
    this.#services.logEvent('debug', 'request completed', fields, 'requests')
  }

  /**
   * An assertion failure in a handler that uses replicated state propagates and stops the node.
   * Any other error closes only its connection, because a client must not be able to stop a broker.
   */
  #reject(error: unknown, api?: Api): never {
    this.#services.metrics.rejectedRequests.add()
    if (error instanceof CloseConnection) throw error
    if (error instanceof AssertionError && api && !readOnlyApiKeys.has(api.key)) throw error
    if (error instanceof ProtocolError) throw new CloseConnection(error.message, { cause: error })
    throw this.#closeAfter(error, api ? `${api.name} requests` : 'request decoding')
  }

  #closeAfter(error: unknown, place: string): CloseConnection {
    this.#services.logEvent('error', 'request failed', unexpectedErrorFields(place, error))
    return new CloseConnection('internal error while handling the request', { cause: error })
  }
}

type Parsed<S> =
  | { readonly kind: 'responded'; readonly response: readonly ResponsePart[] }
  | {
      readonly kind: 'request'
      readonly entry: Entry<S>
      readonly header: RequestHeader
      /** Positioned at the body. */
      readonly reader: Reader
    }

function* encodeInSteps(steps: Steps, writer: Writer): Steps<Response> {
  yield* steps
  return writer.finishFrame()
}

/** The requests behind one that has not reached its handler must not overtake it. */
function failUnlessHandled<S>({ job, isHandled }: Exchange<S>): void {
  if (!isHandled) job.client.hasFailed = true
}

/** Creates a request's handler context. The services are its prototype, so they are not copied. */
function createContext<S extends AdminServices>(
  services: S,
  { job, header, arrivedMs, quota }: Exchange<S>,
  caller: Caller,
  requestNumber: number,
): S & RequestOrigin {
  const context = Object.create(services) as S & {
    -readonly [K in keyof RequestOrigin]: RequestOrigin[K]
  }
  context.connection = job.client
  context.arrivedMs = arrivedMs
  context.header = header
  context.requestNumber = requestNumber
  context.isRateCounted = false
  context.caller = caller
  context.quota = quota
  return context
}

const formatOf = <S>(entry: Entry<S>, apiVersion: number): Format =>
  (entry.formats[apiVersion] ??= {
    codec: serverCodecOf(entry.handler.api, apiVersion),
    errors: errorTranslator(entry.handler.api, apiVersion),
  })

/** The top-level error code of a response. Handlers count per-item errors themselves. */
function errorCodeIn(body: unknown): number {
  if (typeof body !== 'object' || body === null || !('errorCode' in body)) return errorCodes.NONE
  return typeof body.errorCode === 'number' ? body.errorCode : errorCodes.NONE
}
