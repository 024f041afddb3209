/** The users of a throw-away cluster and their rights, as `startCluster({ security })` and `cluster up --secure` make them. */
import { randomBytes } from 'node:crypto'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  clusterResourceName,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'

/** An operation of an ACL, by Kafka's name in camel case. */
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
 * Allows or denies operations on resources, as one call of `kafka-acls --add` does: `{ allow: 'read', topic: 'orders',
 * group: 'billing' }`. The name `*` is every resource of its kind, and a name that ends in `*` is a prefix.
 */
export interface AclOptions {
  readonly allow?: AclOperation | readonly AclOperation[]
  readonly deny?: AclOperation | readonly AclOperation[]
  readonly topic?: string | readonly string[]
  readonly group?: string | readonly string[]
  readonly transactionalId?: string | readonly string[]
  readonly cluster?: boolean
}

/** A user's quotas on each broker, by Kafka's keys. */
export interface QuotaOptions {
  readonly producer_byte_rate?: number
  readonly consumer_byte_rate?: number
  readonly request_percentage?: number
  readonly controller_mutation_rate?: number
}

/** A user of a secured cluster. */
export interface UserOptions {
  /** By default a random one. */
  readonly password?: string
  /** All that the user may do; `[]` is nothing. Without it, the user may use every topic, group and transactional id. */
  readonly acls?: readonly AclOptions[]
  readonly quotas?: QuotaOptions
}

/** Every secured cluster has this super user. */
export const administrator = 'admin'

export const defaultUsers: Readonly<Record<string, UserOptions>> = {
  alice: {},
  bob: { acls: [{ allow: 'read', topic: '*', group: '*' }] },
}

export const defaultUserNames: readonly string[] = [administrator, ...Object.keys(defaultUsers)]

const defaultAcls: readonly AclOptions[] = [
  { allow: 'all', topic: '*', group: '*', transactionalId: '*' },
]

export const namedResources = ['topic', 'group', 'transactionalId'] as const

/** Hex needs no quoting in a shell, a JAAS text or a URL. */
export const randomPassword = (): string => randomBytes(16).toString('hex')

export function aclsOf(user: string, { acls = defaultAcls }: UserOptions): Acl[] {
  if (user === administrator) return []
  return acls.flatMap(options =>
    resourcesOf(options).flatMap(resource =>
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

function resourcesOf(options: AclOptions): Resource[] {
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
