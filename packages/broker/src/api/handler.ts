import type { Image } from '@trimaran/metadata'
import type { Api, RequestOf, ResponseOf } from '@trimaran/protocol'
import type { Access, AccessResult } from '../access/rules.ts'
import type { AdminContext, HandlerContext } from './context.ts'

/** The inclusive range of supported versions, as advertised by ApiVersions. */
export interface VersionRange {
  readonly min: number
  readonly max: number
}

/** A type-erased handler, for handler tables. `C` is the context that it needs. */
export interface Handler<C = HandlerContext> {
  readonly api: Api
  readonly versions: VersionRange
  readonly access: (request: never, context: AdminContext) => AccessResult<unknown, unknown>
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
  readonly handle: (
    request: RequestOf<A>,
    context: C,
  ) => ResponseOf<A> | null | Promise<ResponseOf<A> | null>
  /**
   * Builds the response for a request that fails entirely, in any version, like Kafka's
   * `getErrorResponse`. Used for authorization failures and for fault injection (`failNext`).
   */
  readonly errorResponse: (request: RequestOf<A>, errorCode: number, image: Image) => ResponseOf<A>
}): Handler<C> {
  return definition as Handler<C>
}
