import { ClusterError, type LogEvent, unexpectedErrorFields, type Steps } from '@trimaran/common'
import { securityOperations } from './security/security.ts'
import type { RequestKind } from './term.ts'

/** User operations, each of which is written as one atomic entry. */
export const userOperations: ReadonlySet<RequestKind> = new Set([
  'createTopics',
  'deleteTopics',
  'createPartitions',
  'alterConfigs',
  'updateFeatures',
  'alterMirrors',
  'alterPartitionReassignments',
  'beginRestore',
  'restoreMetadata',
  ...securityOperations,
])

/** The requests whose content a client chooses. */
export const clientRequests: ReadonlySet<RequestKind> = new Set([
  ...userOperations,
  'electLeaders',
  'unregisterBroker',
  'unregisterController',
  'addRaftVoter',
  'removeRaftVoter',
  'describeQuorum',
])

/**
 * Fails only the request if its decision throws, which is safe because a decision writes nothing.
 * Otherwise the client's retries would stop one controller after another.
 */
export function* isolateDecision<T>(
  kind: RequestKind,
  logEvent: LogEvent,
  decision: Steps<T>,
): Steps<T> {
  try {
    return yield* decision
  } catch (cause) {
    if (cause instanceof ClusterError || !clientRequests.has(kind)) throw cause
    const fields = unexpectedErrorFields(`the controller (${kind})`, cause)
    logEvent('error', 'controller request failed', fields)
    throw new ClusterError('RPC_INVALID', 'internal error in the controller', { cause })
  }
}
