/** The words in which each handler declares what its request needs. `gate.ts` enforces them. */
import { errorCodes } from '@trimaran/protocol'
import type { AdminContext } from '../api/handler.ts'
import type { Operation } from './caller.ts'

/**
 * Decides about a request before its handler sees it. A rule changes nothing and does not wait. It is not called where
 * there is neither an authorizer nor a ceiling.
 */
export type Access<Request, Response> = (
  request: Request,
  context: AdminContext,
) => Verdict<Request, Response>

/**
 * NONE lets the request pass, and any other code refuses it with the handler's `errorResponse`. So `a || b` demands
 * both.
 */
export type Verdict<Request, Response> = number | Restriction<Request, Response>

/** Is given the handler's `errorResponse`, and says what the handler gets and what the client does. */
export type Restriction<Request, Response> = (
  fail: (request: Request, errorCode: number) => Response,
) => Restricted<Request, Response>

export type Restricted<Request, Response> =
  /** The handler is not called. */
  | { readonly response: Response }
  /** The handler gets `rest`, and the client what `joined` makes of its response. */
  | { readonly rest: Request; readonly joined: (response: Response) => Response }

/** For a request that any client may send. */
export const needsNothing = (): number => errorCodes.NONE

/** For a request whose handler walks through the topics itself, and asks `context.caller` about each. */
export const checkedByHandler = (): number => errorCodes.NONE

export const needsCluster =
  (operation: Operation) =>
  (_request: unknown, { caller }: AdminContext): number =>
    caller.check(operation, 'cluster')

export const needsGroup =
  (operation: Operation) =>
  ({ groupId }: { readonly groupId: string }, { caller }: AdminContext): number =>
    caller.check(operation, 'group', groupId)

/** For the heartbeat of a consumer group or a share group, whose answer tells of the topics that it subscribes to. */
export const needsGroupAndSubscription = (
  request: { readonly groupId: string; readonly subscribedTopicNames: readonly string[] | null },
  { caller }: AdminContext,
): number =>
  (request.subscribedTopicNames ?? []).reduce(
    (errorCode, name) => errorCode || caller.check('describe', 'topic', name),
    caller.check('read', 'group', request.groupId),
  )

/** Refuses a request with a response of the rule's own making. */
export const answered =
  <Request, Response>(response: NoInfer<Response>): Restriction<Request, Response> =>
  () => ({ response })

/** Lets a request pass, and takes out of its response what the caller may not see. */
export const showing =
  <Request, Response>(
    request: Request,
    visible: (response: Response) => NoInfer<Response>,
  ): Restriction<Request, Response> =>
  () => ({ rest: request, joined: visible })

type ListName<T> = {
  [K in keyof T]-?: NonNullable<T[K]> extends readonly unknown[] ? K : never
}[keyof T]
type ItemOf<List> = List extends readonly (infer Item)[] ? Item : never
type Lists = Readonly<Record<PropertyKey, readonly unknown[] | null | undefined>>

/**
 * Decides about each item of the request's list `asked`. `check` returns NONE, an error code, or the item's answer. The
 * handler gets the allowed items, and is not called if there are none. The answers to the others are added to the
 * response's list `told`.
 */
export function each<Request, Response, Asked extends keyof Request>(
  request: Request,
  asked: Asked,
  told: NoInfer<ListName<Response>>,
  check: (item: ItemOf<Request[Asked]>) => number | NoInfer<ItemOf<Response[ListName<Response>]>>,
): Verdict<Request, Response> {
  const items = ((request as Lists)[asked] ?? []) as readonly ItemOf<Request[Asked]>[]
  const outcomes = items.map(check)
  if (outcomes.every(outcome => outcome === errorCodes.NONE)) return errorCodes.NONE
  return fail => {
    const allowed = items.filter((_item, at) => outcomes[at] === errorCodes.NONE)
    const denied = outcomes.flatMap((outcome, at) => {
      if (outcome === errorCodes.NONE) return []
      if (typeof outcome !== 'number') return [outcome]
      return (fail({ ...request, [asked]: [items[at]] }, outcome) as Lists)[told] ?? []
    })
    const joined = joining<Response>(told, denied)
    if (allowed.length > 0) return { rest: { ...request, [asked]: allowed }, joined }
    return { response: joined(fail({ ...request, [asked]: [] }, errorCodes.NONE)) }
  }
}

/** This closure is made apart from the request, so that a response that waits does not hold the request's bytes. */
const joining =
  <Response>(told: keyof Response, denied: readonly unknown[]) =>
  (response: Response): Response => ({
    ...response,
    [told]: [...((response as Lists)[told] ?? []), ...denied],
  })

/** Decides about each of the request's `topics` by its `name`, for a response that has `topics` too. */
export const eachTopic = <
  Request extends { readonly topics: readonly { readonly name: string }[] },
  Response extends { readonly topics: readonly unknown[] },
>(
  operation: Operation,
  request: Request,
  { caller }: AdminContext,
): Verdict<Request, Response> =>
  each<Request, Response, 'topics'>(request, 'topics', 'topics' as ListName<Response>, topic =>
    caller.check(operation, 'topic', (topic as { readonly name: string }).name),
  )

/** Checks a topic that is named by its id. An id that this node does not know is refused: it has no name to check. */
export function checkTopicId(operation: Operation, topicId: string, context: AdminContext): number {
  const topic = context.image().topicsById.get(topicId)
  if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  return context.caller.check(operation, 'topic', topic.name)
}
