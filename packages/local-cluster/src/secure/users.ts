/** The users and ACLs that `startCluster({ security })` and `cluster up --secure` create. */
import { randomBytes } from 'node:crypto'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'

/** An ACL operation: Kafka's name in camel case. */
export type AclOperation =
  | 'all'
  | 'read'
  | 'write'
  | 'create'
  | 'delete'
  | 'alter'
  | 'describe'
  | 'clusterAction'
  | 'describeConfigs'
  | 'alterConfigs'
  | 'idempotentWrite'

/**
 * Allows or denies operations on resources, like one `kafka-acls --add` call: `{ allow: 'read',
 * topic: 'orders', group: 'billing' }`. The name `*` matches every resource of its type, and a name
 * that ends in `*` is a prefix.
 */
export interface AclOptions {
  readonly allow?: AclOperation | readonly AclOperation[]
  readonly deny?: AclOperation | readonly AclOperation[]
  readonly topic?: string | readonly string[]
  readonly group?: string | readonly string[]
  readonly transactionalId?: string | readonly string[]
  readonly cluster?: boolean
}

/** A user's per-broker quotas, using Kafka's quota keys. */
export interface QuotaOptions {
  readonly producer_byte_rate?: number
  readonly consumer_byte_rate?: number
  readonly request_percentage?: number
  readonly controller_mutation_rate?: number
}

/** A user of a secured cluster. */
export interface UserOptions {
  /** Defaults to a random password. */
  readonly password?: string
  /**
   * The user's ACLs. `[]` denies everything. By default, the user has full access to every topic,
   * group and transactional ID.
   */
  readonly acls?: readonly AclOptions[]
  readonly quotas?: QuotaOptions
}

/** Every secured cluster has this super user. */
export const adminUserName = 'admin'

export const defaultUsers: Readonly<Record<string, UserOptions>> = {
  alice: {},
  bob: { acls: [{ allow: 'read', topic: '*', group: '*' }] },
}

export const defaultUserNames: readonly string[] = [adminUserName, ...Object.keys(defaultUsers)]

const defaultAcls: readonly AclOptions[] = [
  { allow: 'all', topic: '*', group: '*', transactionalId: '*' },
]

export const namedResources = ['topic', 'group', 'transactionalId'] as const

/** Hex needs no quoting in a shell, a JAAS config or a URL. */
export const randomPassword = (): string => randomBytes(16).toString('hex')

export function buildAcls(user: string, { acls = defaultAcls }: UserOptions): Acl[] {
  if (user === adminUserName) return []
  return acls.flatMap(options =>
    toAclResources(options).flatMap(resource =>
      (['allow', 'deny'] as const).flatMap(permission =>
        [options[permission] ?? []].flat().map(operation => ({
          ...resource,
          principal: `User:${user}`,
          host: '*',
          operation: aclOperations[operation],
          permissionType: aclPermissions[permission],
        })),
      ),
    ),
  )
}

type Resource = Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>

function toAclResources(options: AclOptions): Resource[] {
  const resource = (resourceType: number, name: string): Resource =>
    name !== '*' && name.endsWith('*')
      ? { resourceType, resourceName: name.slice(0, -1), patternType: patternTypes.prefixed }
      : { resourceType, resourceName: name, patternType: patternTypes.literal }
  return [
    ...namedResources.flatMap(kind =>
      [options[kind] ?? []].flat().map(name => resource(resourceTypes[kind], name)),
    ),
    ...(options.cluster === true ? [resource(resourceTypes.cluster, clusterResourceName)] : []),
  ]
}
