/** Building blocks for the handlers' access rules. `access-control.ts` enforces the rules. */
import { filterInSteps, isTask, mapInSteps, type Steps } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Operation } from '@trimaran/protocol/connection'
import type { AdminContext } from '../dispatch/context.ts'

/**
 * Authorizes a request before its handler runs. A rule has no side effects, and takes a step for
 * each item that it checks. It is skipped if nothing restricts the caller: there is no authorizer,
 * and the connection has no fixed permission limit.
 */
export type Access<Request, Response> = (
  request: Request,
  context: AdminContext,
) => AccessResult<Request, Response>

/**
 * NONE allows the request. Any other code denies it with the handler's `errorResponse`, so `a || b`
 * requires both checks to pass.
 */
export type AccessResult<Request, Response> = MaybeSteps<Verdict<Request, Response>>
export type Verdict<Request, Response> = number | Restriction<Request, Response>

type MaybeSteps<Result> = Result | Steps<Result>

export function* resultOf<Result>(value: MaybeSteps<Result>): Steps<Result> {
  return isTask(value) ? yield* value as Steps<Result> : value
}

/**
 * A partial denial. Receives the handler's `errorResponse` and determines what the handler and the
 * client each get.
 */
export type Restriction<Request, Response> = (
  fail: (request: Request, errorCode: number) => Response,
) => MaybeSteps<Restricted<Request, Response>>

export type Restricted<Request, Response> =
  /** The handler is not called. */
  | { readonly response: Response }
  /**
   * The handler receives `allowedRequest`, and `mergeResponse` turns its response into the client's
   * response.
   */
  | {
      readonly allowedRequest: Request
      readonly mergeResponse: (response: Response) => MaybeSteps<Response>
    }

/** For a request that any client may send. */
export const allowAll = (): number => errorCodes.NONE

/** For a request whose handler authorizes each topic itself through `context.caller`. */
export const checkedByHandler = (): number => errorCodes.NONE

export const requireClusterAccess =
  (operation: Operation) =>
  (_request: unknown, { caller }: AdminContext): number =>
    caller.check(operation, 'cluster')

export const requireGroupAccess =
  (operation: Operation) =>
  ({ groupId }: { readonly groupId: string }, { caller }: AdminContext): number =>
    caller.check(operation, 'group', groupId)

/** For consumer and share group heartbeats, whose responses reveal the subscribed topics. */
export function* requireGroupAndSubscriptionAccess(
  request: { readonly groupId: string; readonly subscribedTopicNames: readonly string[] | null },
  { caller }: AdminContext,
): Steps<number> {
  let errorCode = caller.check('read', 'group', request.groupId)
  for (const name of request.subscribedTopicNames ?? []) {
    errorCode ||= caller.check('describe', 'topic', name)
    yield
  }
  return errorCode
}

/** Responds directly, without calling the handler. */
export const respondWith =
  <Request, Response>(response: NoInfer<Response>): Restriction<Request, Response> =>
  () => ({ response })

/** Allows the request, and removes from a list of the response what the caller may not see. */
export const filterResponse =
  <Request, Response, Field extends ListName<Response>>(
    request: Request,
    field: Field,
    isVisible: (item: ItemOf<Response[Field]>) => boolean,
  ): Restriction<Request, Response> =>
  () => ({
    allowedRequest: request,
    *mergeResponse(response: Response): Steps<Response> {
      const items = ((response as Lists)[field] ?? []) as readonly ItemOf<Response[Field]>[]
      return { ...response, [field]: yield* filterInSteps(items, isVisible) }
    },
  })

type ListName<T> = {
  [K in keyof T]-?: NonNullable<T[K]> extends readonly unknown[] ? K : never
}[keyof T]
type ItemOf<List> = List extends readonly (infer Item)[] ? Item : never
type Lists = Readonly<Record<PropertyKey, readonly unknown[] | null | undefined>>

/**
 * Authorizes each item in the request's `requestField` list. `check` returns NONE, an error code,
 * or the item's response. The handler receives the allowed items and is not called if there are
 * none. Results for denied items are appended to the response's `responseField` list.
 */
export function* authorizeEach<Request, Response, RequestField extends keyof Request>(
  request: Request,
  requestField: RequestField,
  responseField: NoInfer<ListName<Response>>,
  check: (
    item: ItemOf<Request[RequestField]>,
  ) => number | NoInfer<ItemOf<Response[ListName<Response>]>>,
): Steps<Verdict<Request, Response>> {
  const items = ((request as Lists)[requestField] ?? []) as readonly ItemOf<Request[RequestField]>[]
  const outcomes = yield* mapInSteps(items, check)
  if (outcomes.every(outcome => outcome === errorCodes.NONE)) return errorCodes.NONE
  return function* (fail): Steps<Restricted<Request, Response>> {
    const allowed: unknown[] = []
    const denied: unknown[] = []
    for (const [index, outcome] of outcomes.entries()) {
      if (outcome === errorCodes.NONE) allowed.push(items[index])
      else if (typeof outcome !== 'number') denied.push(outcome)
      else {
        const response = fail({ ...request, [requestField]: [items[index]] }, outcome)
        denied.push(...((response as Lists)[responseField] ?? []))
      }
      yield
    }
    const mergeResponse = appendDenied<Response>(responseField, denied)
    if (allowed.length > 0)
      return { allowedRequest: { ...request, [requestField]: allowed }, mergeResponse }
    return { response: mergeResponse(fail({ ...request, [requestField]: [] }, errorCodes.NONE)) }
  }
}

/**
 * Returns a function that appends the results of the denied items to a response. It is defined
 * outside `authorizeEach`, so that a pending response does not retain the request bytes.
 */
const appendDenied =
  <Response>(responseField: keyof Response, denied: readonly unknown[]) =>
  (response: Response): Response => ({
    ...response,
    [responseField]: [...((response as Lists)[responseField] ?? []), ...denied],
  })

/** Authorizes each of the request's `topics` by `name`. The response must also have `topics`. */
export const authorizeEachTopic = <
  Request extends { readonly topics: readonly { readonly name: string }[] },
  Response extends { readonly topics: readonly unknown[] },
>(
  operation: Operation,
  request: Request,
  { caller }: AdminContext,
): AccessResult<Request, Response> =>
  authorizeEach<Request, Response, 'topics'>(
    request,
    'topics',
    'topics' as ListName<Response>,
    topic => caller.check(operation, 'topic', (topic as { readonly name: string }).name),
  )

/** Authorizes a topic by id. An unknown id is rejected, because there is no name to check. */
export function checkTopicId(operation: Operation, topicId: string, context: AdminContext): number {
  const topic = context.image().topicsById.get(topicId)
  if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  return context.caller.check(operation, 'topic', topic.name)
}
