import { type Clock, waitAtMost } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { ModernGroupContext } from './modern/group-type.ts'
import {
  describeGroupError,
  describeShareGroup,
  heartbeat,
  heartbeatError,
  isStateMissing,
  resumeHeartbeat,
  validateRequest,
  initialize,
  alterOffsets,
  offsetChangeError,
  deleteOffsets,
  describeError,
  describeOffsets,
} from './share-groups.lazy.ts'
import type {
  AlterShareOffsetsRequest,
  AlterShareOffsetsResponse,
  DeleteShareOffsetsRequest,
  DeleteShareOffsetsResponse,
  DescribedShareGroup,
  DescribeShareOffsetsRequest,
  DescribeShareOffsetsResponse,
  ShareHeartbeatRequest,
  ShareHeartbeatResponse,
} from './share/requests.ts'

/**
 * How long a heartbeat waits for its partitions' share state to be initialized, including the
 * creation of the state topic.
 */
const initializationWaitMsMax = 1000

/**
 * Entry points for share group requests. The promises never reject; errors are returned in the
 * responses.
 */
export class ShareGroups {
  readonly #coordinator: GroupCoordinator
  readonly #clock: Clock

  constructor(coordinator: GroupCoordinator, clock: Clock) {
    this.#coordinator = coordinator
    this.#clock = clock
  }

  async heartbeat(request: ShareHeartbeatRequest): Promise<ShareHeartbeatResponse> {
    const { groupId } = request
    const problem = validateRequest(request)
    if (problem !== null) return heartbeatError(errorCodes.INVALID_REQUEST, problem)
    const response = await this.#coordinator.decide(groupId, heartbeatError, context =>
      heartbeat(context, request),
    )
    if (!('deferredOn' in response)) return response
    const context = response.deferredOn
    // An initialization that was already in progress may not include this member's topics.
    const initialized = initialize(context, groupId).then(() =>
      isStateMissing(context, groupId) ? initialize(context, groupId) : undefined,
    )
    await waitAtMost(this.#clock, initializationWaitMsMax, initialized)
    return context.run(groupId, heartbeatError, () => resumeHeartbeat(context, request))
  }

  describe(groupId: string): Promise<DescribedShareGroup> {
    const errorResponse = (errorCode: number) => describeGroupError(groupId, errorCode)
    if (groupId === '') return Promise.resolve(errorResponse(errorCodes.INVALID_GROUP_ID))
    return this.#coordinator.decide(groupId, errorResponse, context => ({
      response: describeShareGroup(context, groupId),
    }))
  }

  describeOffsets(request: DescribeShareOffsetsRequest): Promise<DescribeShareOffsetsResponse> {
    return this.#withGroupContext(request, describeError, describeOffsets)
  }

  alterOffsets(request: AlterShareOffsetsRequest): Promise<AlterShareOffsetsResponse> {
    return this.#withGroupContext(request, offsetChangeError, alterOffsets)
  }

  deleteOffsets(request: DeleteShareOffsetsRequest): Promise<DeleteShareOffsetsResponse> {
    return this.#withGroupContext(request, offsetChangeError, deleteOffsets)
  }

  /** Calls `serve` with the context of the group's shard, if this broker coordinates the group. */
  async #withGroupContext<Request extends { readonly groupId: string }, Response>(
    request: Request,
    errorResponse: (errorCode: number) => NoInfer<Response>,
    serve: (context: ModernGroupContext, request: Request) => Promise<Response>,
  ): Promise<Response> {
    if (request.groupId === '') return errorResponse(errorCodes.INVALID_GROUP_ID)
    const context = await this.#coordinator.decide<ModernGroupContext | number>(
      request.groupId,
      code => code,
      response => ({ response }),
    )
    return typeof context === 'number' ? errorResponse(context) : serve(context, request)
  }
}
