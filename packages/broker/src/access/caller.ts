import { aclOperations, errorCodes, type resourceTypes } from '@trimaran/protocol'

export type Operation = Exclude<keyof typeof aclOperations, 'any' | 'all'>
export type ResourceType = Exclude<keyof typeof resourceTypes, 'any'>

/**
 * The most that a connection may do, whatever the ACLs say and also without an authorizer. An entry is an operation on
 * every resource, like `describe`, or on those of one type, like `read topic`. No entry implies another.
 */
export type Ceiling = ReadonlySet<Operation | `${Operation} ${ResourceType}`>

/**
 * Tells what the sender of one request may do. All its answers follow from the ACLs as they were when the request
 * arrived. The cluster needs no name.
 */
export interface Caller {
  /** Returns NONE, or the error code for a resource of that type. The audit log gets the decision. */
  check(operation: Operation, type: ResourceType, name?: string): number
  /** Answers without a line in the audit log: for what filters a list, or is the first of two ways to be allowed. */
  may(operation: Operation, type: ResourceType, name?: string): boolean
  /** True if the operation is allowed on at least one resource of the type. */
  mayOnAny(operation: Operation, type: ResourceType): boolean
}

/** The caller of every request where there is neither an authorizer nor a ceiling. */
export const unrestricted: Caller = {
  check: () => errorCodes.NONE,
  may: () => true,
  mayOnAny: () => true,
}

export const denialCodes: Readonly<Record<ResourceType, number>> = {
  topic: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  group: errorCodes.GROUP_AUTHORIZATION_FAILED,
  cluster: errorCodes.CLUSTER_AUTHORIZATION_FAILED,
  transactionalId: errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  delegationToken: errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  user: errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
}

/** The authorized operations in the response to a request that has not asked for them. */
export const notAsked = -2_147_483_648

const configOperations = ['describeConfigs', 'alterConfigs'] as const
const operationsOn = {
  topic: ['read', 'write', 'create', 'delete', 'alter', 'describe', ...configOperations],
  group: ['read', 'delete', 'describe', ...configOperations],
  cluster: ['create', 'alter', 'describe', 'clusterAction', 'idempotentWrite', ...configOperations],
} as const satisfies Partial<Record<ResourceType, readonly Operation[]>>

/** Returns a bit for each operation that is allowed (KIP-430). The cluster tells them only to those who may describe it. */
export function authorizedOperations(
  caller: Caller,
  type: keyof typeof operationsOn,
  name?: string,
): number {
  if (type === 'cluster' && !caller.may('describe', type)) return 0
  let bits = 0
  for (const operation of operationsOn[type]) {
    if (caller.may(operation, type, name)) bits |= 1 << aclOperations[operation]
  }
  return bits
}
