/**
 * How an area declares its routes. It exports one object, and `routes.ts` lists that:
 *
 *     export const topicRoutes = {
 *       topics: get({ input: paging, answer: async (visit, page) => pageOf(await topicRows(visit), page) }),
 *       'records/follow': stream({ input: { topic: text() }, async *lines(visit, { topic }) {} }),
 *       'actions/delete-topic': action({ input: { topic: text() }, needs, preview, run }),
 *     }
 *
 * A key is a path under `/api/v1/`. Names travel in the query, since a group may be called `..`. A key that begins
 * with `/` is a whole path, whose segments like `:topic` are fields too. What only reads also takes its fields as the
 * JSON body of a POST. Answers are plain JSON: no Map, no bytes; a bigint is sent as a string.
 */
import type { ClusterClient } from '@trimaran/client'
import type { ClusterEvent } from '@trimaran/common'
import type { Fields, Input, Sent } from './input.ts'
import type { Ceiling, Need } from './rights.ts'

export interface ConsoleSettings {
  /** The node that serves the page; null for a console apart from the nodes. */
  readonly nodeId: number | null
  /** The address at which the user's commands reach the cluster. */
  readonly bootstrapServers: string
  /** What runs the nodes, so that advice can name the right command. */
  readonly startedBy: 'cluster up' | 'container' | 'unknown'
  readonly isReadOnly: boolean
  readonly isAlwaysOn: boolean
  readonly schemaRegistryUrl: string | null
  readonly schemaDir: string | null
}

/** What lives longer than a request, such as the sampler, gets this. */
export interface Scope {
  /**
   * It may describe everything and read no record, so **filter what it has learned for each visitor**. A console that
   * has no login of its own has a scope for each user instead, with that user's client.
   */
  readonly client: ClusterClient
  /** It is aborted when the scope ends. */
  readonly signal: AbortSignal
  readonly settings: ConsoleSettings
  /** False for another Kafka, which has neither DescribeEvents nor DescribeNode. */
  isTrimaran(): Promise<boolean>
  /** Events that no node knows, such as the faults of the lab. */
  moreEvents(): readonly ClusterEvent[]
}

/** One request of one user. */
export interface Visit extends Scope {
  /**
   * The user's client; the router closes it. It retries for 3 s, or 30 s in an action. The `get`s of a user share one,
   * so they must send nothing that waits, such as a fetch at the end of a log. All else has a client of its own.
   */
  readonly client: ClusterClient
  /** It is aborted when the page has gone, or the answer is complete. */
  readonly signal: AbortSignal
  readonly principal: string
  readonly ceiling: Ceiling
  /** Returns the sentence for a button that this user may not press; null if nothing is known to be missing. */
  whyNot(needs: readonly Need[]): Promise<string | null>
  /** Returns what `make` has made when it was first given here, so `make` must be the same function each time. */
  shared<T>(make: (scope: Scope) => T): T
}

interface Declared<F extends Fields> {
  readonly input: F
  /** The router refuses what is above the ceiling, and names one of these if the cluster denies a request. */
  needs?(input: Input<F>): readonly Need[]
}

export interface Get<F extends Fields, Answer> extends Declared<F> {
  readonly kind: 'get'
  answer(visit: Visit, input: Input<F>): Promise<Answer>
}

/** Routes that name the same object share its places. */
export interface AtOnce {
  readonly max: number
  /** What they are called in the refusal, as in `searches`. */
  readonly name: string
}

export interface Stream<F extends Fields, Line> extends Declared<F> {
  readonly kind: 'stream'
  readonly atOnce?: AtOnce
  /**
   * Each value is a line of JSON, and the next is asked for when the page has taken it. No line may have the key
   * `error`: what is thrown before the first line is an HTTP status, and later a last line that is a `Failure`.
   */
  lines(visit: Visit, input: Input<F>): AsyncIterable<Line>
}

export interface File {
  /** The router replaces all but letters, digits, `.`, `-` and `_`. */
  readonly name: string
  readonly type: string
  readonly chunks: AsyncIterable<string> | Iterable<string>
}

export interface Download<F extends Fields> extends Declared<F> {
  readonly kind: 'download'
  readonly atOnce?: AtOnce
  file(visit: Visit, input: Input<F>): Promise<File>
}

export interface Preview {
  /** What will happen. */
  readonly sentences: readonly string[]
  readonly warnings?: readonly string[]
  /** The command that does the same, as `equalCommand` makes it. It never has a password. */
  readonly command: string
  /** What loses records asks the user to type this name. The router does not run the action without it. */
  readonly confirm?: string
}

export interface Outcome {
  /** What has happened. */
  readonly sentence: string
}

/**
 * `POST actions/NAME` takes `{input, preview: true}` and answers with a `Previewed`, or `{input, confirm}` and answers
 * with the outcome. The router makes a preview before each run, so what `preview` refuses is never run.
 */
export interface Action<F extends Fields, P extends Preview, O extends Outcome> {
  readonly kind: 'action'
  readonly input: F
  needs(input: Input<F>): readonly Need[]
  /** It changes nothing. */
  preview(visit: Visit, input: Input<F>): Promise<P>
  run(visit: Visit, input: Input<F>, preview: P): Promise<O>
}

/** `refusal` says why this user cannot run the action. */
export type Previewed<P extends Preview = Preview> = P & { readonly refusal: string | null }

export type Route =
  | Get<Fields, unknown>
  | Stream<Fields, unknown>
  | Download<Fields>
  | Action<Fields, Preview, Outcome>
export type RouteTable = Readonly<Record<string, Route>>

export const get = <F extends Fields, Answer>(
  route: Omit<Get<F, Answer>, 'kind'>,
): Get<F, Answer> => ({ kind: 'get', ...route })

export const stream = <F extends Fields, Line>(
  route: Omit<Stream<F, Line>, 'kind'>,
): Stream<F, Line> => ({ kind: 'stream', ...route })

export const download = <F extends Fields>(route: Omit<Download<F>, 'kind'>): Download<F> => ({
  kind: 'download',
  ...route,
})

export const action = <F extends Fields, P extends Preview, O extends Outcome>(
  route: Omit<Action<F, P, O>, 'kind'>,
): Action<F, P, O> => ({ kind: 'action', ...route })

/** The paths of a table's routes of one kind. */
export type PathOf<Table, Kind extends Route['kind']> = {
  [P in keyof Table & string]: Table[P] extends { readonly kind: Kind } ? P : never
}[keyof Table & string]

/** What the page sends to a route. */
export type SentTo<R> = R extends { readonly input: infer F extends Fields } ? Sent<F> : never

/** The answer of a `get`, a line of a `stream`, or the outcome of an `action`. */
export type AnswerFrom<R> = R extends { answer(...given: never): Promise<infer Answer> }
  ? Answer
  : R extends { lines(...given: never): AsyncIterable<infer Line> }
    ? Line
    : R extends { run(...given: never): Promise<infer O> }
      ? O
      : never

export type PreviewFrom<R> = R extends {
  preview(...given: never): Promise<infer P extends Preview>
}
  ? Previewed<P>
  : never
