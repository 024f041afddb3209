/**
 * ConsumerGroupHeartbeat v0–1: joins, stays in or leaves a consumer group, and returns the member's
 * assignment (KIP-848). v1 adds regex subscriptions and client-generated member ids (KIP-1082).
 *
 * Unlike Kafka, the response may shorten the heartbeat interval during a rebalance.
 */
import { consumerHeartbeat, consumerHeartbeatError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { requireGroupAndSubscriptionAccess } from '../access/rules.ts'
import { clientHost } from '../groups/client-host.ts'
import { handler } from '../dispatch/handler.ts'
import { trackHeartbeatDelivery } from '../groups/heartbeat-delivery.ts'

const firstVersionWithClientGeneratedId = 1

export const consumerGroupHeartbeat = handler({
  api: apis.consumerGroupHeartbeat,
  versions: { min: 0, max: 1 },
  access: requireGroupAndSubscriptionAccess,
  handle: (request, { groups, header, connection, caller }) =>
    trackHeartbeatDelivery(connection, mayFollowFailure =>
      consumerHeartbeat(groups, {
        ...request,
        mayFollowFailure,
        clientId: header.clientId ?? '',
        clientHost: clientHost(connection.remoteAddress),
        clientSoftware: Object.values(connection.clientSoftware ?? {}).join(' '),
        choosesMemberId: header.apiVersion >= firstVersionWithClientGeneratedId,
        mayDescribe: topic => caller.isAllowed('describe', 'topic', topic),
      }),
    ),
  errorResponse: (_request, errorCode) => consumerHeartbeatError(errorCode),
})
