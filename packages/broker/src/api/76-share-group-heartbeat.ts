/**
 * ShareGroupHeartbeat v1: joins, stays in or leaves a share group, and returns the member's
 * assignment (KIP-932).
 *
 * A heartbeat waits up to one second for uninitialized share partitions. A member therefore gets
 * its assignment in the join response, one heartbeat earlier than with Kafka.
 */
import { apis } from '@trimaran/protocol'
import { requireGroupAndSubscriptionAccess } from '../access/rules.ts'
import { clientHost } from '../groups/client-host.ts'
import { handler } from '../dispatch/handler.ts'

export const shareGroupHeartbeat = handler({
  api: apis.shareGroupHeartbeat,
  versions: { min: 1, max: 1 },
  access: requireGroupAndSubscriptionAccess,
  handle: (request, { shareGroups, header, connection }) =>
    shareGroups.heartbeat({
      ...request,
      clientId: header.clientId ?? '',
      clientHost: clientHost(connection.remoteAddress),
    }),
  errorResponse: (_request, errorCode) => ({
    errorCode,
    errorMessage: null,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  }),
})
