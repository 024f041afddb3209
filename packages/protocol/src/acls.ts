import { parseSubnet } from './subnets.ts'

/** ACL codes, as used in requests and in the metadata. `any` and `match` occur only in filters. */
export const aclOperations = {
  any: 1,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const

export const resourceTypes = {
  any: 1,
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
} as const

export const patternTypes = { any: 1, match: 2, literal: 3, prefixed: 4 } as const

export const aclPermissions = { any: 1, deny: 2, allow: 3 } as const

/** The name of the one resource of type `cluster`. */
export const clusterResourceName = 'kafka-cluster'

/**
 * Allows or denies a principal, connecting from a host, one operation on the resources that match a
 * pattern.
 */
export interface Acl {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

/**
 * Returns Kafka's name for a code of one of the tables above, e.g. `CLUSTER_ACTION`; `UNKNOWN` if
 * it has none.
 */
export function aclCodeName(codes: Readonly<Record<string, number>>, code: number): string {
  const name = Object.keys(codes).find(each => codes[each] === code) ?? 'unknown'
  return name.replaceAll(/[A-Z]/g, '_$&').toUpperCase()
}

const { read, write, create, alter, describe, describeConfigs, alterConfigs } = aclOperations
const configs = [describeConfigs, alterConfigs]

/** The operations that ACL tools offer for each resource type, in addition to ALL. */
export const operationsByResourceType: Readonly<Record<number, readonly number[]>> = {
  [resourceTypes.topic]: [read, write, create, aclOperations.delete, alter, describe, ...configs],
  [resourceTypes.group]: [read, aclOperations.delete, describe, ...configs],
  [resourceTypes.cluster]: [
    create,
    alter,
    describe,
    aclOperations.clusterAction,
    ...configs,
    aclOperations.idempotentWrite,
  ],
  [resourceTypes.transactionalId]: [write, describe, aclOperations.twoPhaseCommit],
  [resourceTypes.delegationToken]: [describe],
  [resourceTypes.user]: [aclOperations.createTokens, aclOperations.describeTokens],
}

export const isOperationOf = (resourceType: number, operation: number): boolean =>
  operation === aclOperations.all ||
  operationsByResourceType[resourceType]?.includes(operation) === true

/** True if the host is meant as a subnet (CIDR), whether or not it is valid. */
export const hasSubnet = ({ host }: Pick<Acl, 'host'>): boolean => host.includes('/')

export const hasValidSubnet = ({ host }: Pick<Acl, 'host'>): boolean => parseSubnet(host) !== null

/** The level of `metadata.version` from which Kafka accepts subnets: 4.4-IV1. */
export const subnetAclsMetadataVersion = 32

/**
 * The feature level that is 1 once a Trimaran cluster enforces subnets. ApiVersions reports it only
 * to Trimaran's client, and UpdateFeatures cannot change it.
 */
export const subnetAclsFeature = 'trimaran.subnet.acls'
