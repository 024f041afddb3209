/**
 * ShareGroupHeartbeat v1: a member joins a share group, stays in it or leaves it, and learns its partitions (KIP-932).
 *
 * A heartbeat that finds partitions without state is answered when that is made, after a second at the latest. So a
 * member has its partitions with the answer to its join, where Kafka's has them a heartbeat later.
 */
import { apis } from '@trimaran/protocol'
import { needsGroupAndSubscription } from '../access/rules.ts'
import { clientHost } from './client-host.ts'
import { handler } from './handler.ts'

export const shareGroupHeartbeat = handler({
  api: apis.shareGroupHeartbeat,
  versions: { min: 1, max: 1 },
  access: needsGroupAndSubscription,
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
