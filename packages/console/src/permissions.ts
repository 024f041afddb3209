/** The ACL permissions that console routes require, and checks of whether a user has them. */
import type { ClusterClient } from '@trimaran/client'
import { aclCodeName, aclOperations, apis, type resourceTypes } from '@trimaran/protocol'

export type Operation = Exclude<keyof typeof aclOperations, 'any' | 'all'>
export type ResourceType = Exclude<keyof typeof resourceTypes, 'any'>

/**
 * A required permission. The name is omitted for the cluster, and may be omitted by list routes.
 */
export type Permission = readonly [operation: Operation, type: ResourceType, name?: string]

/**
 * An upper bound on a user's permissions, regardless of ACLs. Each entry allows an operation on all
 * resources or on one type. Null means no limit.
 */
export type PermissionLimit = readonly (Operation | `${Operation} ${ResourceType}`)[] | null

export const permissionLimits = {
  /** A remote guest on an unsecured cluster sees only names and metrics. */
  guest: ['describe'],
  /** Excludes READ on groups, which would allow offset commits. */
  reader: ['describe', 'describeConfigs', 'read topic'],
} as const satisfies Record<string, PermissionLimit>

/** True if the limit allows the permission. The cluster's ACLs may still deny it. */
export const isWithinPermissionLimit = (
  limit: PermissionLimit,
  [operation, type]: Permission,
): boolean => limit === null || limit.includes(operation) || limit.includes(`${operation} ${type}`)

/** Returns, for example, `READ on topic orders`. */
export function permissionText([operation, type, name]: Permission): string {
  const kind = type.replaceAll(/[A-Z]/g, ' $&').toLowerCase()
  const resource =
    type === 'cluster' ? 'the cluster' : name === undefined ? `${kind}s` : `${kind} ${name}`
  return `${aclCodeName(aclOperations, aclOperations[operation])} on ${resource}`
}

/** The value that brokers return when authorized operations are not reported (KIP-430). */
const notReported = -2_147_483_648

/**
 * Returns the first permission that the broker reports as missing. It checks only existing topics
 * and the cluster, since querying a group could create the offsets topic. Anything else is
 * authorized when the actual request is made.
 */
export async function firstDeniedPermission(
  client: ClusterClient,
  permissions: readonly Permission[],
): Promise<Permission | null> {
  const names = permissions.flatMap(([, type, name]) => (type === 'topic' && name ? [name] : []))
  const [topics, cluster] = await Promise.all([
    names.length === 0 ? null : topicOperations(client, names),
    permissions.some(([, type]) => type === 'cluster') ? clusterOperations(client) : notReported,
  ])
  const isDenied = ([operation, type, name = '']: Permission): boolean => {
    // A topic's permissions do not decide this, since CREATE on the cluster also allows creating
    // it.
    if (operation === 'create') return false
    const bits = type === 'cluster' ? cluster : type === 'topic' ? topics?.get(name) : undefined
    return (
      bits !== undefined && bits !== notReported && (bits & (1 << aclOperations[operation])) === 0
    )
  }
  return permissions.find(isDenied) ?? null
}

async function topicOperations(client: ClusterClient, names: readonly string[]) {
  const { topics } = await client.request(apis.metadata, {
    topics: [...new Set(names)].map(name => ({ name })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
  })
  const reported = topics.filter(topic => topic.errorCode === 0)
  return new Map(reported.map(topic => [topic.name, topic.topicAuthorizedOperations]))
}

async function clusterOperations(client: ClusterClient): Promise<number> {
  if ((await client.anyBroker()).versionOf(apis.describeCluster) === null) return notReported
  const { clusterAuthorizedOperations: bits } = await client.request(apis.describeCluster, {
    includeClusterAuthorizedOperations: true,
    endpointType: 1,
    includeFencedBrokers: false,
  })
  // Treat 0 as not reported: brokers return it to a user without DESCRIBE on the cluster, who may
  // still have other permissions on it.
  return bits === 0 ? notReported : bits
}
