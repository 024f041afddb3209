/**
 * Handles the console's requests. It does not depend on sockets, so a node's worker and
 * `serveConsole` use the same router.
 */
import type { ClusterClient } from '@trimaran/client'
import { productVersion } from '@trimaran/common/tool'
import { jsonReply, jsonText, linesType, type Question, type Reply } from './exchange.ts'
import type { Host } from './host.ts'
import { type Field, flag, optional, shape, text } from './input.ts'
import { pageFileReply } from './page-files.ts'
import { denied, type Failure, failureOf, Refusal, refusalOf } from './refusal.ts'
import { apiPrefix, bodyOf, givenOf, routeOf } from './requests.ts'
import { firstDenied, isBelowCeiling, type Need, needText } from './rights.ts'
import type { AtOnce, Route, RouteTable, Visit } from './route.ts'
import { alwaysOn, routes } from './routes.ts'
import { clientOf, Scopes } from './scopes.ts'
import { type Session, sessionHasEnded, Sessions, type Visitor } from './sessions.ts'

const streams: AtOnce = { max: 16, name: 'streams' }
const anything: Field<unknown> = { read: value => value }
const actionBody = shape({
  input: optional(anything, {}),
  preview: flag(),
  confirm: optional(text({ mayBeEmpty: true })),
})
const credential = optional(text({ bytesMax: 4096, mayBeEmpty: true }))
const loginBody = shape({ code: credential, user: credential, password: credential })

/** The state of one request in the router. */
interface Call {
  readonly path: string
  readonly question: Question
  readonly signal: AbortSignal
  /** Set once the input has been parsed. */
  needs: readonly Need[]
}

export class Router {
  readonly #host: Host
  readonly #routes: RouteTable
  readonly #sessions: Sessions
  readonly #scopes: Scopes
  readonly #running = new Map<AtOnce, number>()

  constructor(host: Host) {
    this.#host = host
    this.#routes = { ...routes, ...host.moreRoutes }
    this.#sessions = new Sessions(host)
    this.#scopes = new Scopes(host)
    if (host.settings.isAlwaysOn) for (const make of alwaysOn) this.#scopes.observer?.shared(make)
  }

  readonly answer = async (question: Question, signal: AbortSignal): Promise<Reply> => {
    const call: Call = { path: question.url.split('?', 1)[0] ?? '', question, signal, needs: [] }
    try {
      return await this.#answer(call)
    } catch (error) {
      const failure = this.#failureOf(call, error)
      return jsonReply(failure.status, failure)
    }
  }

  close(): Promise<void> {
    return this.#scopes.close()
  }

  #failureOf({ path, needs, signal }: Call, error: unknown): Failure {
    const refusal = refusalOf(error, needs)
    if (refusal !== null) return failureOf(refusal)
    if (!signal.aborted) this.#host.onMistake(path, error)
    return { status: 500, error: 'Internal error in the console. See its log for details.' }
  }

  async #answer(call: Call): Promise<Reply> {
    const { path, question } = call
    if (!path.startsWith('/api/')) return pageFileReply(await this.#host.assets(), path, question)
    if (path === `${apiPrefix}session`) return jsonReply(200, await this.#sessionOf(question))
    if (path === `${apiPrefix}login`) return jsonReply(200, await this.#logIn(question))
    if (path === `${apiPrefix}logout`) {
      bodyOf(question)
      this.#sessions.logOut(question)
      return jsonReply(200, await this.#sessionOf({ ...question, authorization: '' }))
    }
    const visitor = await this.#sessions.visitorOf(question)
    const [route, segments] = routeOf(this.#routes, path)
    if (route.kind === 'action') return jsonReply(200, await this.#act(call, visitor, route))
    const input = shape(route.input).read(givenOf(question, segments), '')
    call.needs = route.needs?.(input) ?? []
    const above = this.#aboveCeiling(visitor, call.needs)
    if (above !== null) throw above
    if (route.kind === 'get') {
      const visit = this.#visitOf(visitor, this.#scopes.of(visitor).client, call.signal)
      return jsonReply(200, await route.answer(visit, input))
    }
    this.#takePlaces(call.signal, route.atOnce === undefined ? [streams] : [route.atOnce, streams])
    const client = clientOf(this.#host, visitor)
    call.signal.addEventListener('abort', () => void client.close())
    const visit = this.#visitOf(visitor, client, call.signal)
    if (route.kind === 'stream') return this.#stream(call, visitor, route.lines(visit, input))
    const { name, type, chunks } = await route.file(visit, input)
    const disposition = `attachment; filename="${name.replaceAll(/[^\w.-]/g, '_')}"`
    const headers = { 'content-type': type, 'content-disposition': disposition }
    return { status: 200, headers, body: this.#chunksOf(call, chunks) }
  }

  async #sessionOf(question: Question): Promise<Session> {
    const { settings, policy, isLab = false } = this.#host
    const sessions = this.#sessions
    // A user whose session has expired may still have guest access.
    const visitor = await sessions
      .visitorOf(question)
      .catch(() => sessions.visitorOf({ ...question, authorization: '' }))
      .catch(() => null)
    return {
      principal: visitor?.principal ?? null,
      isLoggedIn: visitor?.isLoggedIn ?? false,
      ceiling: visitor === null ? [] : visitor.ceiling,
      login: sessions.login,
      howToLogIn: sessions.howToLogIn,
      needsPrivacy: policy.hasSasl,
      isReadOnly: settings.isReadOnly,
      nodeId: settings.nodeId,
      version: visitor === null ? '' : productVersion,
      lab: isLab,
    }
  }

  async #logIn(question: Question): Promise<Session & { readonly token: string }> {
    const { code, user = '', password = '' } = loginBody.read(bodyOf(question), '')
    const token =
      code === undefined
        ? await this.#sessions.logInByPassword({ user, password }, question)
        : this.#sessions.logInByCode(code)
    return { token, ...(await this.#sessionOf({ ...question, authorization: `Bearer ${token}` })) }
  }

  /**
   * Enforces the ceiling, which brokers cannot do over TCP. Users with a ceiling can run no action,
   * whatever permissions it declares.
   */
  #aboveCeiling(visitor: Visitor, needs: readonly Need[], isChange = false): Refusal | null {
    const need = needs.find(each => !isBelowCeiling(visitor.ceiling, each))
    if (visitor.ceiling === null || (need === undefined && !isChange)) return null
    const missing = need && needText(need)
    if (this.#host.settings.isReadOnly && (isChange || visitor.isLoggedIn))
      return new Refusal(403, 'This console is read-only (console.read.only).', missing)
    const lack =
      missing === undefined
        ? 'You must log in to do this.'
        : `You must log in, because this requires ${missing}.`
    return new Refusal(403, `${lack} ${this.#sessions.howToLogIn}`, missing)
  }

  #visitOf(visitor: Visitor, client: ClusterClient, signal: AbortSignal): Visit {
    const scope = () => this.#scopes.observer ?? this.#scopes.of(visitor)
    return {
      client,
      signal,
      settings: this.#host.settings,
      principal: visitor.principal,
      ceiling: visitor.ceiling,
      isTrimaran: () => scope().isTrimaran(),
      moreEvents: () => scope().moreEvents(),
      shared: make => scope().shared(make),
      whyNot: async needs => {
        const above = this.#aboveCeiling(visitor, needs)
        if (above !== null) return above.message
        const need = await firstDenied(client, needs)
        return need && denied(need).message
      },
    }
  }

  async #act(call: Call, visitor: Visitor, route: Route & { kind: 'action' }): Promise<unknown> {
    const body = actionBody.read(bodyOf(call.question), '')
    const input = shape(route.input).read(body.input, '')
    call.needs = route.needs(input)
    const above = this.#aboveCeiling(visitor, call.needs, true)
    if (above !== null && !body.preview) throw above
    const client = clientOf(this.#host, visitor, !body.preview)
    // A started action continues after the client disconnects, to avoid a partial change.
    const signal = body.preview ? call.signal : new AbortController().signal
    const visit = this.#visitOf(visitor, client, signal)
    try {
      const preview = await route.preview(visit, input)
      if (body.preview)
        return { ...preview, refusal: above?.message ?? (await visit.whyNot(call.needs)) }
      if (preview.confirm !== undefined && preview.confirm !== body.confirm)
        throw new Refusal(
          409,
          `This cannot be undone. Confirm it with the name ${preview.confirm}.`,
        )
      return await route.run(visit, input, preview)
    } finally {
      void client.close()
    }
  }

  #takePlaces(signal: AbortSignal, limits: readonly AtOnce[]): void {
    signal.throwIfAborted()
    const count = (change: number): void => {
      for (const limit of limits) this.#running.set(limit, (this.#running.get(limit) ?? 0) + change)
    }
    const full = limits.find(limit => (this.#running.get(limit) ?? 0) >= limit.max)
    if (full !== undefined) {
      const sentence = `This console is already running ${full.max} ${full.name}. Try again when one has finished.`
      throw new Refusal(429, sentence)
    }
    count(1)
    signal.addEventListener('abort', () => count(-1))
  }

  async #stream(call: Call, visitor: Visitor, lines: AsyncIterable<unknown>): Promise<Reply> {
    const iterator = lines[Symbol.asyncIterator]()
    // The route's `finally` must run even if the body is never read.
    call.signal.addEventListener('abort', () => void iterator.return?.().catch(() => {}))
    const first = await iterator.next()
    const failed = (error: unknown): Failure => this.#failureOf(call, error)
    async function* body(): AsyncGenerator<string> {
      try {
        for (let line = first; line.done !== true; line = await iterator.next()) {
          if (visitor.hasEnded()) throw sessionHasEnded()
          yield `${jsonText(line.value)}\n`
        }
      } catch (error) {
        yield `${jsonText(failed(error))}\n`
      }
    }
    // Without the second header, nginx buffers the stream.
    const headers = { 'content-type': linesType, 'x-accel-buffering': 'no' }
    return { status: 200, headers, body: body() }
  }

  /** An error aborts the connection, so that a partial file is not mistaken for a complete one. */
  async *#chunksOf(call: Call, chunks: AsyncIterable<string> | Iterable<string>) {
    try {
      yield* chunks
    } catch (error) {
      throw new Error(this.#failureOf(call, error).error, { cause: error })
    }
  }
}
