/**
 * Heartbeat v0–4: keeps a member's session alive and signals rebalances with REBALANCE_IN_PROGRESS.
 * v3 adds static members (KIP-345).
 *
 * As in Kafka, heartbeats succeed while the group is loading, since the member could not act on an
 * error.
 */
import { apis } from '@trimaran/protocol'
import { requireGroupAccess } from '../access/rules.ts'
import { handler } from '../dispatch/handler.ts'

export const heartbeat = handler({
  api: apis.heartbeat,
  versions: { min: 0, max: 4 },
  access: requireGroupAccess('read'),
  handle: async (request, context) => {
    const { errorCode } = await context.groups.heartbeat(request)
    return { errorCode }
  },
  errorResponse: (_request, errorCode) => ({ errorCode }),
})
