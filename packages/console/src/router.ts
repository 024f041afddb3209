/**
 * Handles the console's requests. It does not depend on sockets, so a node's worker and
 * `serveConsole` use the same router.
 */
import type { ClusterClient } from '@trimaran/client'
import { productVersion } from '@trimaran/common/tool'
import { explainActionFailure } from './action-failure.ts'
import {
  jsonResponse,
  jsonText,
  ndjsonContentType,
  type HttpRequest,
  type HttpResponse,
} from './http-messages.ts'
import type { ConsoleEnvironment } from './environment.ts'
import { type Field, flag, optional, shape, text } from './input.ts'
import { staticFileResponse } from './static-files.ts'
import {
  permissionDenied,
  type ErrorBody,
  toErrorBody,
  HttpError,
  toHttpError,
  TooManyRequests,
} from './http-error.ts'
import { apiPrefix, parseBody, mergeRawInput, findRoute } from './requests.ts'
import {
  firstDeniedPermission,
  isWithinPermissionLimit,
  type Permission,
  permissionText,
} from './permissions.ts'
import { basisDigest, requireSameBasis } from './preview-basis.ts'
import type { ConcurrencyLimit, Route, RouteTable, RequestContext } from './route.ts'
import { backgroundSamplers, routes } from './routes.ts'
import { createClient, Scopes } from './scopes.ts'
import { type Session, sessionHasEnded, Sessions, type RequestUser } from './sessions.ts'

const streams: ConcurrencyLimit = { max: 16, name: 'streams' }
const anything: Field<unknown> = { read: value => value }
const actionBody = shape({
  input: optional(anything, {}),
  preview: flag(),
  confirm: optional(text({ mayBeEmpty: true })),
  /** A script that has not requested a preview omits it. Only the body's size limits it. */
  basis: optional(text({ bytesMax: Infinity })),
})
const credential = optional(text({ bytesMax: 4096, mayBeEmpty: true }))
const loginBody = shape({ code: credential, user: credential, password: credential })

/** The state of one request in the router. */
interface RequestState {
  readonly path: string
  readonly request: HttpRequest
  readonly signal: AbortSignal
  /** Aborts `signal`, with the `HttpError` to send. */
  readonly cancellation: AbortController
  /** Set once the input has been parsed. */
  permissions: readonly Permission[]
}

export class Router {
  readonly #environment: ConsoleEnvironment
  readonly #routes: RouteTable
  readonly #sessions: Sessions
  readonly #scopes: Scopes
  readonly #running = new Map<ConcurrencyLimit, number>()
  /** Oldest first. */
  readonly #streamCalls = new Set<RequestState>()
  /** The users of running streams and downloads, which can outlast a session. */
  readonly #longCalls = new Map<RequestState, RequestUser>()

  constructor(environment: ConsoleEnvironment) {
    this.#environment = environment
    this.#routes = { ...routes, ...environment.extraRoutes }
    this.#sessions = new Sessions(environment)
    this.#scopes = new Scopes(environment)
    if (environment.settings.isAlwaysOn)
      for (const create of backgroundSamplers) this.#scopes.pollerScope?.shared(create)
  }

  readonly handleRequest = async (
    request: HttpRequest,
    signal: AbortSignal,
  ): Promise<HttpResponse> => {
    const cancellation = new AbortController()
    if (signal.aborted) cancellation.abort()
    else signal.addEventListener('abort', () => cancellation.abort())
    const call: RequestState = {
      path: request.url.split('?', 1)[0] ?? '',
      request,
      signal: cancellation.signal,
      cancellation,
      permissions: [],
    }
    try {
      return await this.#dispatch(call)
    } catch (error) {
      const failure = this.#errorToFailure(call, error)
      const response = jsonResponse(failure.status, failure)
      if (!(error instanceof TooManyRequests)) return response
      const headers = { ...response.headers, 'retry-after': String(error.retryAfterSeconds) }
      return { ...response, headers }
    }
  }

  get canShedLoad(): boolean {
    return this.#streamToShed() !== undefined
  }

  /**
   * The oldest stream of each route is never cancelled, so any request can complete on its own,
   * even beside an idle live tail.
   */
  #streamToShed(): RequestState | undefined {
    const calls = [...this.#streamCalls]
    return calls.findLast(call => calls.find(({ path }) => path === call.path) !== call)
  }

  /** Cancels the newest stream to free its memory. */
  shedLoad(): void {
    const message =
      'This console is short of memory. Try again when other searches and downloads have ' +
      'finished, or raise memory.limit.bytes.'
    this.#streamToShed()?.cancellation.abort(new HttpError(503, message))
  }

  /** The logins of all sessions, streams and downloads. */
  get logins(): readonly Pick<RequestUser, 'passwordId' | 'security'>[] {
    return [...this.#sessions.logins, ...this.#longCalls.values()]
  }

  /** Ends the sessions, streams and downloads of a password that was changed or deleted. */
  revokePassword(passwordId: string): void {
    this.#sessions.revokePassword(passwordId)
    this.#cancelCalls(user => user.passwordId === passwordId)
  }

  #cancelCalls(hasEnded: (user: RequestUser) => boolean): void {
    for (const [call, user] of this.#longCalls)
      if (hasEnded(user)) call.cancellation.abort(sessionHasEnded())
  }

  close(): Promise<void> {
    return this.#scopes.close()
  }

  #errorToFailure({ path, permissions, signal }: RequestState, error: unknown): ErrorBody {
    const httpError = toHttpError(
      signal.reason instanceof HttpError ? signal.reason : error,
      permissions,
    )
    if (httpError !== null) return toErrorBody(httpError)
    if (!signal.aborted) this.#environment.onInternalError(path, error)
    return { status: 500, error: 'Internal error in the console. See its log for details.' }
  }

  async #dispatch(call: RequestState): Promise<HttpResponse> {
    const { path, request } = call
    if (!path.startsWith('/api/'))
      return staticFileResponse(await this.#environment.assets(), path, request)
    if (path === `${apiPrefix}session`)
      return jsonResponse(200, await this.#resolveSession(request))
    if (path === `${apiPrefix}login`) return jsonResponse(200, await this.#logIn(request))
    if (path === `${apiPrefix}logout`) {
      parseBody(request)
      this.#sessions.logOut(request)
      this.#cancelCalls(user => user.hasEnded())
      return jsonResponse(200, await this.#resolveSession({ ...request, authorization: '' }))
    }
    const identity = await this.#sessions.authenticate(request)
    const [route, segments] = findRoute(this.#routes, path)
    if (route.kind === 'action')
      return jsonResponse(200, await this.#runAction(call, identity, route))
    const input = shape(route.input).read(mergeRawInput(request, segments), '')
    call.permissions = route.permissions?.(input) ?? []
    const limitError = this.#checkPermissionLimit(identity, call.permissions)
    if (limitError !== null) throw limitError
    if (route.kind === 'get') {
      const context = this.#createRequestContext(
        identity,
        this.#scopes.forUser(identity).client,
        call.signal,
      )
      return jsonResponse(200, await route.handle(context, input))
    }
    this.#acquireSlots(
      call.signal,
      route.concurrency === undefined ? [streams] : [route.concurrency, streams],
    )
    this.#longCalls.set(call, identity)
    call.signal.addEventListener('abort', () => this.#longCalls.delete(call))
    const client = createClient(this.#environment, identity)
    call.signal.addEventListener('abort', () => void client.close())
    const context = this.#createRequestContext(identity, client, call.signal)
    if (route.kind === 'stream') return this.#stream(call, identity, route.lines(context, input))
    const { name, type, chunks } = await route.file(context, input)
    const disposition = `attachment; filename="${name.replaceAll(/[^\w.-]/g, '_')}"`
    const headers = { 'content-type': type, 'content-disposition': disposition }
    return { status: 200, headers, body: this.#streamChunks(call, chunks) }
  }

  async #resolveSession(request: HttpRequest): Promise<Session> {
    const { settings, policy, isLab = false } = this.#environment
    const sessions = this.#sessions
    // A user whose session has expired may still have guest access, so retry without credentials.
    const identity = await sessions
      .authenticate(request)
      .catch(() => sessions.authenticate({ ...request, authorization: '' }))
      .catch(() => null)
    return {
      principal: identity?.principal ?? null,
      isLoggedIn: identity?.isLoggedIn ?? false,
      ceiling: identity === null ? [] : identity.ceiling,
      login: sessions.login,
      howToLogIn: sessions.howToLogIn,
      needsPrivacy: policy.hasSasl,
      isReadOnly: settings.isReadOnly,
      nodeId: settings.nodeId,
      version: identity === null ? '' : productVersion,
      lab: isLab,
    }
  }

  async #logIn(request: HttpRequest): Promise<Session & { readonly token: string }> {
    const { code, user = '', password = '' } = loginBody.read(parseBody(request), '')
    const token =
      code === undefined
        ? await this.#sessions.logInByPassword({ user, password }, request)
        : this.#sessions.logInByCode(code)
    return {
      token,
      ...(await this.#resolveSession({ ...request, authorization: `Bearer ${token}` })),
    }
  }

  /**
   * Enforces the limit on what guests and users of a read-only console may do (`identity.ceiling`).
   * Brokers that the console reaches over TCP do not know about this limit. A user with a limit can
   * run no action (`isChange`), whatever permissions the action declares.
   */
  #checkPermissionLimit(
    identity: RequestUser,
    permissions: readonly Permission[],
    isChange = false,
  ): HttpError | null {
    const permission = permissions.find(each => !isWithinPermissionLimit(identity.ceiling, each))
    if (identity.ceiling === null || (permission === undefined && !isChange)) return null
    const missing = permission && permissionText(permission)
    if (this.#environment.settings.isReadOnly && (isChange || identity.isLoggedIn))
      return new HttpError(403, 'This console is read-only (console.read.only).', missing)
    const loginText =
      missing === undefined
        ? 'You must log in to do this.'
        : `You must log in, because this requires ${missing}.`
    return new HttpError(403, `${loginText} ${this.#sessions.howToLogIn}`, missing)
  }

  #createRequestContext(
    identity: RequestUser,
    client: ClusterClient,
    signal: AbortSignal,
  ): RequestContext {
    const scope = () => this.#scopes.pollerScope ?? this.#scopes.forUser(identity)
    const { settings } = this.#environment
    const admin = settings.adminCommandConfig
    const isAdmin = admin?.principals.includes(identity.principal) === true
    return {
      client,
      signal,
      settings: isAdmin ? { ...settings, commandConfig: admin.path } : settings,
      principal: identity.principal,
      permissionLimit: identity.ceiling,
      builtInRegistry: this.#environment.builtInRegistry?.(identity) ?? null,
      isTrimaran: () => scope().isTrimaran(),
      extraEvents: () => scope().extraEvents(),
      shared: create => scope().shared(create),
      denialReason: async permissions => {
        const limitError = this.#checkPermissionLimit(identity, permissions)
        if (limitError !== null) return limitError.message
        const permission = await firstDeniedPermission(client, permissions)
        return permission && permissionDenied(permission).message
      },
    }
  }

  async #runAction(
    call: RequestState,
    identity: RequestUser,
    route: Route & { kind: 'action' },
  ): Promise<unknown> {
    const body = actionBody.read(parseBody(call.request), '')
    const input = shape(route.input).read(body.input, '')
    call.permissions = route.permissions(input)
    const limitError = this.#checkPermissionLimit(identity, call.permissions, true)
    if (limitError !== null && !body.preview) throw limitError
    const client = createClient(this.#environment, identity, !body.preview)
    // A started action continues after the client disconnects, to avoid a partial change.
    const signal = body.preview ? call.signal : new AbortController().signal
    const context = this.#createRequestContext(identity, client, signal)
    let hasStarted = false
    try {
      const preview = await route.preview(context, input)
      if (body.preview)
        return {
          ...preview,
          basis: basisDigest(preview),
          refusal: limitError?.message ?? (await context.denialReason(call.permissions)),
        }
      if (body.basis !== undefined) requireSameBasis(preview, body.basis)
      if (preview.confirm !== undefined && preview.confirm !== body.confirm)
        throw new HttpError(
          409,
          `This cannot be undone. Confirm it with the name ${preview.confirm}.`,
        )
      hasStarted = true
      return await route.run(context, input, preview)
    } catch (error) {
      // The action's client would retry for another 30 s.
      const { client: reader } = this.#scopes.forUser(identity)
      throw await explainActionFailure({ ...context, client: reader }, error, hasStarted)
    } finally {
      void client.close()
    }
  }

  #acquireSlots(signal: AbortSignal, limits: readonly ConcurrencyLimit[]): void {
    signal.throwIfAborted()
    const count = (change: number): void => {
      for (const limit of limits) this.#running.set(limit, (this.#running.get(limit) ?? 0) + change)
    }
    const full = limits.find(limit => (this.#running.get(limit) ?? 0) >= limit.max)
    if (full !== undefined) {
      const message = `This console is already running ${full.max} ${full.name}. Try again when one has finished.`
      throw new HttpError(429, message)
    }
    count(1)
    signal.addEventListener('abort', () => count(-1))
  }

  async #stream(
    call: RequestState,
    identity: RequestUser,
    lines: AsyncIterable<unknown>,
  ): Promise<HttpResponse> {
    const iterator = lines[Symbol.asyncIterator]()
    this.#streamCalls.add(call)
    call.signal.addEventListener('abort', () => this.#streamCalls.delete(call))
    // The route's `finally` must run even if the body is never read.
    call.signal.addEventListener('abort', () => void iterator.return?.().catch(() => {}))
    const first = await iterator.next()
    const failed = (error: unknown): ErrorBody => this.#errorToFailure(call, error)
    async function* body(): AsyncGenerator<string> {
      try {
        for (let line = first; line.done !== true; line = await iterator.next()) {
          call.signal.throwIfAborted()
          if (identity.hasEnded()) throw sessionHasEnded()
          yield `${jsonText(line.value)}\n`
        }
        // A cancelled stream must not look complete.
        call.signal.throwIfAborted()
      } catch (error) {
        yield `${jsonText(failed(error))}\n`
      }
    }
    // Disable nginx's response buffering, which would delay the lines.
    const headers = { 'content-type': ndjsonContentType, 'x-accel-buffering': 'no' }
    return { status: 200, headers, body: body() }
  }

  /** An error aborts the connection, so that a partial file is not mistaken for a complete one. */
  async *#streamChunks(call: RequestState, chunks: AsyncIterable<string> | Iterable<string>) {
    try {
      for await (const chunk of chunks) {
        call.signal.throwIfAborted()
        yield chunk
      }
      call.signal.throwIfAborted()
    } catch (error) {
      throw new Error(this.#errorToFailure(call, error).error, { cause: error })
    }
  }
}
