/**
 * JoinGroup v0–9: joins a classic group and waits for the next generation.
 *
 * - v1 adds the rebalance timeout, v4 MEMBER_ID_REQUIRED (KIP-394), v5 static members (KIP-345), v7
 *   the protocol type and a null protocol on errors (KIP-559), v8 the reason (KIP-800), and v9
 *   skipAssignment (KIP-814).
 * - v0 is supported because old librdkafka uses it to detect group support (KAFKA-19444).
 *
 * In a consumer group (KIP-848), the response is immediate and there is no group leader.
 */
import { apis } from '@trimaran/protocol'
import { requireGroupAccess } from '../access/rules.ts'
import { clientHost } from '../groups/client-host.ts'
import { handler } from '../dispatch/handler.ts'

const firstVersionWithRequiredId = 4
const firstVersionWithSkip = 9

export const joinGroup = handler({
  api: apis.joinGroup,
  versions: { min: 0, max: 9 },
  access: requireGroupAccess('read'),
  handle: async (request, context) => {
    const { apiVersion, clientId } = context.header
    const response = await context.groups.joinGroup({
      groupId: request.groupId,
      memberId: request.memberId,
      groupInstanceId: request.groupInstanceId,
      clientId: clientId ?? '',
      clientHost: clientHost(context.connection.remoteAddress),
      sessionTimeoutMs: request.sessionTimeoutMs,
      rebalanceTimeoutMs: request.rebalanceTimeoutMs,
      protocolType: request.protocolType,
      protocols: request.protocols,
      reason: request.reason,
      requireKnownMemberId: apiVersion >= firstVersionWithRequiredId,
      supportsSkippingAssignment: apiVersion >= firstVersionWithSkip,
    })
    return { ...response }
  },
  errorResponse: ({ memberId }, errorCode) => ({
    errorCode,
    generationId: -1,
    protocolName: '',
    leader: '',
    memberId,
    members: [],
  }),
})
