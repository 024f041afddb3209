/**
 * OffsetFetch v1–10: returns a group's committed offsets, or −1 without an error if there is none.
 *
 * - From v2, null topics means all topics. v5 adds the leader epoch, v7 requireStable (KIP-447), v8
 *   batched groups with per-group errors (KIP-709), v9 the member id and epoch (checked only by
 *   consumer groups), and v10 topic ids (KIP-848).
 * - v1 has no group-level error field, so every partition carries the error.
 * - A group's offsets are read in one step, so a commit is visible entirely or not at all.
 * - Partitions of an unknown topic id get UNKNOWN_TOPIC_ID.
 * - Duplicate groups and partitions beyond the `DuplicateBudget` get INVALID_REQUEST.
 */
import type { Steps } from '@trimaran/common'
import { consumerOffsetsTopic } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach, filterResponse, type AccessResult } from '../access/rules.ts'
import { failAllPartitions, fetchOffsets } from '../groups.lazy.ts'
import { type AdminContext, type HandlerContext, withFixedImage } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { confirmMetadata, isResigning } from '../metadata/stale-reads.ts'

type Request = RequestOf<typeof apis.offsetFetch>
type Response = ResponseOf<typeof apis.offsetFetch>

const firstVersionWithGroups = 8

export const offsetFetch = handler({
  api: apis.offsetFetch,
  versions: { min: 1, max: 10 },
  access: (request, context) =>
    context.header.apiVersion >= firstVersionWithGroups
      ? authorizeGroups(request, context)
      : context.caller.check('describe', 'group', request.groupId) ||
        authorizeTopics(request, context),
  handle: (request, context) =>
    context.leaderLease.isRequired
      ? fetchConfirmed(request, context)
      : fetchOffsets(request, withFixedImage(context)),
  errorResponse,
})

/**
 * Fetches the offsets only after confirming that this broker is still the coordinator, and
 * otherwise returns NOT_COORDINATOR. This is needed under fast failure detection, which can replace
 * a coordinator before it notices. Stale offsets would make the group process records again.
 */
async function fetchConfirmed(
  request: Request,
  context: HandlerContext,
): Promise<Response | Steps<Response>> {
  const isConfirmed = await confirmMetadata(context)
  const topic = context.image().topicsByName.get(consumerOffsetsTopic)
  const isStale = topic?.partitions.some(({ partition }) =>
    isResigning({ topicId: topic.id, partition }, context),
  )
  return isConfirmed && !isStale
    ? fetchOffsets(request, withFixedImage(context))
    : errorResponse(request, errorCodes.NOT_COORDINATOR)
}

function errorResponse({ topics, groups }: Request, errorCode: number): Response {
  return {
    topics: failAllPartitions(topics ?? [], errorCode),
    errorCode,
    groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode })),
  }
}

function authorizeTopics(
  request: Request,
  { caller }: AdminContext,
): AccessResult<Request, Response> {
  if (request.topics !== null) {
    return authorizeEach(request, 'topics', 'topics', ({ name }) =>
      caller.check('describe', 'topic', name),
    )
  }
  return filterResponse<Request, Response, 'topics'>(request, 'topics', ({ name }) =>
    caller.isAllowed('describe', 'topic', name ?? ''),
  )
}

/** The handler gets the allowed groups, and `fetchGroup` checks their topics. */
const authorizeGroups = (
  request: Request,
  { caller }: AdminContext,
): AccessResult<Request, Response> =>
  authorizeEach(request, 'groups', 'groups', ({ groupId }) =>
    caller.check('describe', 'group', groupId),
  )
