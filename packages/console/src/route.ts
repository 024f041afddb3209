/**
 * Route declarations. Each area of the API exports one object, which `routes.ts` lists:
 *
 *     export const topicRoutes = {
 *       topics: get({ input: paging, handle: listTopics }),
 *       'records/follow': stream({ input: { topic: text() }, lines: follow }),
 *       'actions/delete-topic': action({ input: { topic: text() }, permissions, preview, run }),
 *     }
 *
 * A key is a path under `/api/v1/`. Resource names are passed in the query, since a group may be
 * called `..`. A key that starts with `/` is an absolute path, whose segments like `:topic` are
 * also fields. Read-only routes also accept their fields as the JSON body of a POST. Responses are
 * plain JSON, without maps or bytes; a bigint is sent as a string.
 */
import type { ClusterClient } from '@trimaran/client'
import type { ClusterEvent } from '@trimaran/common'
import type { RegistryTransport } from '@trimaran/registry/rest-client'
import type { Fields, Input, Sent } from './input.ts'
import type { PermissionLimit, Permission } from './permissions.ts'

export interface ConsoleSettings {
  /** The node that serves the page; null for a standalone console. */
  readonly nodeId: number | null
  /** The bootstrap address used in the commands shown to the user. */
  readonly bootstrapServers: string
  /** The client properties file for those commands; null if they need neither TLS nor SASL. */
  readonly commandConfig: string | null
  /** The administrator's properties file, which replaces `commandConfig` for these principals. */
  readonly adminCommandConfig?: { readonly path: string; readonly principals: readonly string[] }
  /** How the nodes were started, so that suggested fixes use the right command. */
  readonly startedBy: 'cluster up' | 'container' | 'unknown'
  readonly isReadOnly: boolean
  /** `console.always.on`: sampling starts at startup, instead of on the first request. */
  readonly isAlwaysOn: boolean
  readonly schemaRegistryUrl: string | null
  readonly schemaDir: string | null
  /** Browsing schemas requires READ on this topic. */
  readonly schemasTopic: string
}

/** The context of components that outlive a request, such as the sampler. */
export interface Scope {
  /**
   * This client can describe everything and read no records, so **its results must be filtered for
   * each user**. A console without its own credentials instead has one scope per user, with that
   * user's client.
   */
  readonly client: ClusterClient
  /** Aborted when the scope is closed. */
  readonly signal: AbortSignal
  readonly settings: ConsoleSettings
  /** The console's share of its node's memory limit, if there is one. */
  readonly memoryBytes?: number | undefined
  /** False for other Kafka implementations, which lack DescribeEvents and DescribeNode. */
  isTrimaran(): Promise<boolean>
  /** Events from outside the nodes, such as faults injected by the lab. */
  extraEvents(): readonly ClusterEvent[]
}

/** The context of one request by one user. */
export interface RequestContext extends Scope {
  /**
   * The user's Kafka client, which the router closes. It retries for 3 s, or 30 s in an action. All
   * `get` routes of a user share one client, so they must not send requests that block a
   * connection, such as a fetch at the log end. Each stream, download and action gets its own
   * client.
   */
  readonly client: ClusterClient
  /** Aborted when the client disconnects or the response is complete. */
  readonly signal: AbortSignal
  readonly principal: string
  /** The most that this user may do, regardless of ACLs. Null means no limit. */
  readonly permissionLimit: PermissionLimit
  /** Sends requests to the node's schema registry as this user; null if it has none. */
  readonly builtInRegistry: RegistryTransport | null
  /**
   * Returns the message for a disabled button if the user lacks a permission; null if none is known
   * to be missing.
   */
  denialReason(permissions: readonly Permission[]): Promise<string | null>
  /**
   * Returns the scope's single instance created by `create`. The function is the cache key, so pass
   * the same one each time.
   */
  shared<T>(create: (scope: Scope) => T): T
}

interface RouteDeclaration<F extends Fields> {
  readonly input: F
  /**
   * The required permissions. The router rejects the request if one exceeds the user's limit (see
   * `PermissionLimit`), and names the missing one if the cluster denies a request.
   */
  permissions?(input: Input<F>): readonly Permission[]
}

export interface Get<F extends Fields, Result> extends RouteDeclaration<F> {
  readonly kind: 'get'
  handle(context: RequestContext, input: Input<F>): Promise<Result>
}

/** A concurrency limit, shared by all routes that reference the same object. */
export interface ConcurrencyLimit {
  readonly max: number
  /** The plural noun for the error message, such as `searches`. */
  readonly name: string
}

export interface Stream<F extends Fields, Line> extends RouteDeclaration<F> {
  readonly kind: 'stream'
  readonly concurrency?: ConcurrencyLimit
  /**
   * Yields one value per JSON line, with backpressure. No line may have the key `error`: an error
   * before the first line becomes an HTTP status, and a later one becomes a final `ErrorBody` line.
   */
  lines(context: RequestContext, input: Input<F>): AsyncIterable<Line>
}

export interface File {
  /** The file name. The router replaces characters other than letters, digits, `.`, `-` and `_`. */
  readonly name: string
  readonly type: string
  readonly chunks: AsyncIterable<string> | Iterable<string>
}

export interface Download<F extends Fields> extends RouteDeclaration<F> {
  readonly kind: 'download'
  readonly concurrency?: ConcurrencyLimit
  file(context: RequestContext, input: Input<F>): Promise<File>
}

export interface Preview {
  /** What will happen. */
  readonly sentences: readonly string[]
  readonly warnings?: readonly string[]
  /** The equivalent CLI command, built with `equivalentCommand`. It never contains a password. */
  readonly command: string
  /**
   * For destructive actions, the name that the user must type. The router does not run the action
   * without it.
   */
  readonly confirm?: string
  /**
   * The state that must not change between the preview and the action. The default is the text of
   * `sentences` and `warnings`. Declare it if that text omits relevant state, or has figures that
   * change by themselves, such as a record count.
   */
  readonly basis?: {
    /** The subject of the rejection message, such as `The assignment`. */
    readonly subject: string
  } & (
    | {
        /** Any JSON value. Only its digest is sent. */
        readonly state: unknown
      }
    | {
        /** JSON values that may disappear before the action, but may not change or be added. */
        readonly items: readonly unknown[]
      }
  )
}

export interface ActionResult {
  /** What has happened. */
  readonly sentence: string
}

/**
 * `POST actions/NAME` accepts `{input, preview: true}` and responds with a `PreviewResponse`, or
 * accepts `{input, confirm, basis}` and responds with the result. The router runs `preview` before
 * every `run`, so input that `preview` rejects is never run, and neither is an action whose basis
 * has changed. `run` must apply what that preview computed, instead of reading the state again.
 */
export interface Action<F extends Fields, P extends Preview, O extends ActionResult> {
  readonly kind: 'action'
  readonly input: F
  permissions(input: Input<F>): readonly Permission[]
  /** Must have no side effects. */
  preview(context: RequestContext, input: Input<F>): Promise<P>
  run(context: RequestContext, input: Input<F>, preview: P): Promise<O>
}

export type PreviewResponse<P extends Preview = Preview> = Omit<P, 'basis'> & {
  /** The digest of the preview's basis, which the request to run the action repeats. */
  readonly basis: string
  /** The reason, if any, why this user cannot run the action. */
  readonly refusal: string | null
}

export type Route =
  | Get<Fields, unknown>
  | Stream<Fields, unknown>
  | Download<Fields>
  | Action<Fields, Preview, ActionResult>
export type RouteTable = Readonly<Record<string, Route>>

export const get = <F extends Fields, Result>(
  route: Omit<Get<F, Result>, 'kind'>,
): Get<F, Result> => ({ kind: 'get', ...route })

export const stream = <F extends Fields, Line>(
  route: Omit<Stream<F, Line>, 'kind'>,
): Stream<F, Line> => ({ kind: 'stream', ...route })

export const download = <F extends Fields>(route: Omit<Download<F>, 'kind'>): Download<F> => ({
  kind: 'download',
  ...route,
})

export const action = <F extends Fields, P extends Preview, O extends ActionResult>(
  route: Omit<Action<F, P, O>, 'kind'>,
): Action<F, P, O> => ({ kind: 'action', ...route })

/** The paths of a table's routes of one kind. */
export type PathOf<Table, Kind extends Route['kind']> = {
  [P in keyof Table & string]: Table[P] extends { readonly kind: Kind } ? P : never
}[keyof Table & string]

/** What the page sends to a route. */
export type SentTo<R> = R extends { readonly input: infer F extends Fields } ? Sent<F> : never

/** The response of a `get`, a line of a `stream`, or the result of an `action`. */
export type ResponseFrom<R> = R extends { handle(...given: never): Promise<infer Result> }
  ? Result
  : R extends { lines(...given: never): AsyncIterable<infer Line> }
    ? Line
    : R extends { run(...given: never): Promise<infer O> }
      ? O
      : never

export type PreviewFrom<R> = R extends {
  preview(...given: never): Promise<infer P extends Preview>
}
  ? PreviewResponse<P>
  : never
