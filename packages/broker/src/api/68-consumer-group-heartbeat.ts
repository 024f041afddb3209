/**
 * ConsumerGroupHeartbeat v0–1: a member joins a consumer group, stays in it or leaves it, and learns its partitions
 * (KIP-848). v1 patterns, and the client chooses its member id (KIP-1082).
 *
 * While the group rebalances, the answer may name a shorter interval than the configured one, which Kafka's never does.
 */
import { consumerHeartbeat, consumerHeartbeatError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { needsGroupAndSubscription } from '../access/rules.ts'
import { clientHost } from './client-host.ts'
import { handler } from './handler.ts'

const firstVersionWithOwnId = 1

export const consumerGroupHeartbeat = handler({
  api: apis.consumerGroupHeartbeat,
  versions: { min: 0, max: 1 },
  access: needsGroupAndSubscription,
  handle: (request, { groups, header, connection, caller }) =>
    consumerHeartbeat(groups, {
      ...request,
      clientId: header.clientId ?? '',
      clientHost: clientHost(connection.remoteAddress),
      clientSoftware: Object.values(connection.clientSoftware ?? {}).join(' '),
      choosesMemberId: header.apiVersion >= firstVersionWithOwnId,
      mayDescribe: topic => caller.may('describe', 'topic', topic),
    }),
  errorResponse: (_request, errorCode) => consumerHeartbeatError(errorCode),
})
