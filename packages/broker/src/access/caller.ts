import { aclOperations, errorCodes } from '@trimaran/protocol'
import type { Operation, ResourceType } from '@trimaran/protocol/connection'

/**
 * Authorizes the sender of one request, using the ACLs in effect when the request arrived. `name`
 * is omitted for the cluster resource.
 */
export interface Caller {
  /** Returns NONE or the resource type's authorization error, and writes to the audit log. */
  check(operation: Operation, type: ResourceType, name?: string): number
  /**
   * Checks without audit logging. Use it to filter lists, or for the first of two alternative
   * permissions.
   */
  isAllowed(operation: Operation, type: ResourceType, name?: string): boolean
  /** True if the operation is allowed on at least one resource of the type. */
  isAllowedOnAny(operation: Operation, type: ResourceType): boolean
}

/**
 * The caller that may do everything. Used if there is no authorizer, and the connection has no
 * upper bound on its permissions.
 */
export const unrestricted: Caller = {
  check: () => errorCodes.NONE,
  isAllowed: () => true,
  isAllowedOnAny: () => true,
}

export const denialCodes: Readonly<Record<ResourceType, number>> = {
  topic: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  group: errorCodes.GROUP_AUTHORIZATION_FAILED,
  cluster: errorCodes.CLUSTER_AUTHORIZATION_FAILED,
  transactionalId: errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  delegationToken: errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  user: errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
}

/** The authorized operations value to return when the request did not ask for it. */
export const operationsNotRequested = -2_147_483_648

const configOperations = ['describeConfigs', 'alterConfigs'] as const
const operationsByResourceType = {
  topic: ['read', 'write', 'create', 'delete', 'alter', 'describe', ...configOperations],
  group: ['read', 'delete', 'describe', ...configOperations],
  cluster: ['create', 'alter', 'describe', 'clusterAction', 'idempotentWrite', ...configOperations],
} as const satisfies Partial<Record<ResourceType, readonly Operation[]>>

/**
 * Returns the bit field of authorized operations (KIP-430). For the cluster resource, it is 0
 * unless the caller has DESCRIBE.
 */
export function authorizedOperations(
  caller: Caller,
  type: keyof typeof operationsByResourceType,
  name?: string,
): number {
  if (type === 'cluster' && !caller.isAllowed('describe', type)) return 0
  let bits = 0
  for (const operation of operationsByResourceType[type]) {
    if (caller.isAllowed(operation, type, name)) bits |= 1 << aclOperations[operation]
  }
  return bits
}
