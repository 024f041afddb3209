/**
 * StreamsGroupHeartbeat v0–1: joins, stays in or leaves a streams group, and returns the member's
 * tasks (KIP-1071). Missing internal topics are created with the client's permissions.
 *
 * - The cluster's first streams group raises the metadata format.
 * - Unlike Kafka, the response may shorten the heartbeat interval during a rebalance.
 * - Topology descriptions (KIP-1331) are never requested, as in Kafka without a plugin.
 */
import { streamsHeartbeatError } from '@trimaran/coordinator'
import { apis } from '@trimaran/protocol'
import { requireGroupAccess } from '../access/rules.ts'
import { streamsHeartbeatIn } from '../streams-groups.lazy.ts'
import { handler } from '../dispatch/handler.ts'

export const streamsGroupHeartbeat = handler({
  api: apis.streamsGroupHeartbeat,
  versions: { min: 0, max: 1 },
  // The handler checks DESCRIBE on the topology's topics, once it has validated their names.
  access: requireGroupAccess('read'),
  handle: (request, context) => streamsHeartbeatIn(context, request),
  errorResponse: (_request, errorCode) => streamsHeartbeatError(errorCode),
})
