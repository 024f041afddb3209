import type { Task } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { Api, RequestOf, ResponseOf } from '@trimaran/protocol'
import type { Access, AccessResult } from '../access/rules.ts'
import type { AdminContext, HandlerContext } from './context.ts'

/** The inclusive range of supported versions, as advertised by ApiVersions. */
export interface VersionRange {
  readonly min: number
  readonly max: number
}

/** A handler's result, possibly after time slices and waits in any order. */
export type Outcome<Response> = Response | Promise<Response | Sliced<Response>> | Sliced<Response>
export type Sliced<Response> = Task<Response | Promise<Response | Sliced<Response>>>

/** A type-erased handler, for handler tables. `C` is the context that it needs. */
export interface Handler<C = HandlerContext> {
  readonly api: Api
  readonly versions: VersionRange
  readonly access: (request: never, context: AdminContext) => AccessResult<unknown, unknown>
  readonly authorizesByImage?: boolean
  /** Returns null if there is no response (acks=0). May throw CloseConnection. */
  readonly handle: (request: unknown, context: C) => unknown
  readonly errorResponse: (request: never, errorCode: number, image: Image) => unknown
}

/**
 * Defines the handler and supported versions of an API. A handler returns the error codes of the
 * newest version; `error-versions.ts` translates them for older ones.
 */
export function handler<A extends Api, C = HandlerContext>(definition: {
  readonly api: A
  readonly versions: VersionRange
  /** The required permissions (see `access/rules.ts`), which the dispatcher enforces. */
  readonly access: Access<RequestOf<A>, ResponseOf<A>>
  /** Set if `access` is valid only for the topics of the metadata image that it has read. */
  readonly authorizesByImage?: boolean
  /**
   * A handler whose work grows with the request or the cluster is a generator, which runs in time
   * slices. Unless the API changes state, it stops when its client leaves.
   */
  readonly handle: (request: RequestOf<A>, context: C) => Outcome<ResponseOf<A> | null>
  /**
   * Builds the response for a request that fails entirely, in any version, like Kafka's
   * `getErrorResponse`. Used for authorization failures and for fault injection (`failNext`).
   */
  readonly errorResponse: (request: RequestOf<A>, errorCode: number, image: Image) => ResponseOf<A>
}): Handler<C> {
  return definition as Handler<C>
}
