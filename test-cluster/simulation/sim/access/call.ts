/**
 * Types and helpers for the `*-calls.ts` files, which list the permissions that each API requires
 * in Kafka.
 */
import type { Image } from '@trimaran/metadata'
import { aclOperations, errorCodes } from '@trimaran/protocol'
import type { Api, IncomingResponseOf, OutgoingRequestOf } from '@trimaran/protocol'
import type { Operation, ResourceType, ReferenceAuthorizer } from './reference-authorizer.ts'

export interface Topic {
  readonly name: string
  readonly id: string
}

/** The resources of a request. APIs that take a single group or transactional ID use the first. */
export interface RequestTargets {
  readonly version: number
  readonly topics: readonly Topic[]
  readonly groups: readonly [string, ...string[]]
  readonly transactionalIds: readonly [string, ...string[]]
  /** The broker or voter that the request would remove. */
  readonly nodeId: number
  readonly session?: { readonly sessionId: number; readonly sessionEpoch: number } | undefined
}

/** A request, with the node's state when it was dispatched. */
export interface AuthorizationContext extends RequestTargets {
  readonly oracle: ReferenceAuthorizer
  readonly image: Pick<Image, 'topicsById' | 'topicsByName'>
  readonly isAtController: boolean
  /** True if the node may have had other ACLs by the time it responded. */
  readonly haveAclsChanged?: boolean
}

/**
 * The error code for the whole request, or its denied items as `path code`. NONE and an empty list
 * mean that nothing is denied.
 */
export type Denials = number | readonly string[]

export interface Call<A extends Api = Api> {
  readonly api: A
  /** Distinguishes calls to the same API. */
  readonly variant?: string
  readonly since?: number
  request(targets: RequestTargets): OutgoingRequestOf<A>
  denials(scene: AuthorizationContext): Denials
  /** True if a cluster permission allows the response to name any resource. */
  seesAll?(scene: AuthorizationContext): boolean
  /** The response has the ID of each requested topic that the client may read, as in Kafka 4.3. */
  readonly returnsReadableTopicIds?: boolean
  /** An additional check: returns a value from the response and its expected value. */
  also?(scene: AuthorizationContext, response: IncomingResponseOf<A>): readonly [unknown, unknown]
}

export const call = <A extends Api>(api: A, row: Omit<Call<A>, 'api'>): Call =>
  ({ api, ...row }) as unknown as Call

export const formatCallName = ({ api, variant }: Call): string =>
  variant === undefined ? api.name : `${api.name} ${variant}`

export const denialCodes = {
  topic: errorCodes.TOPIC_AUTHORIZATION_FAILED,
  group: errorCodes.GROUP_AUTHORIZATION_FAILED,
  cluster: errorCodes.CLUSTER_AUTHORIZATION_FAILED,
  transactionalId: errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  user: errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
} as const satisfies Partial<Record<ResourceType, number>>

/** Returns NONE, or the code of the denial. */
export const need = (
  { oracle }: AuthorizationContext,
  operation: Operation,
  type: keyof typeof denialCodes,
  name?: string,
): number => (oracle.may(operation, type, name) ? errorCodes.NONE : denialCodes[type])

export const needsCluster =
  (operation: Operation) =>
  (scene: AuthorizationContext): number =>
    need(scene, operation, 'cluster')

export const needsGroup =
  (operation: Operation) =>
  (scene: AuthorizationContext): number =>
    need(scene, operation, 'group', scene.groups[0])

export const needsTransaction = (scene: AuthorizationContext): number =>
  need(scene, 'write', 'transactionalId', scene.transactionalIds[0])

export const needsNothing = (): number => errorCodes.NONE

export const eachNamed = (names: readonly string[], codeOf: (name: string) => number): string[] =>
  names.flatMap(name => (codeOf(name) === errorCodes.NONE ? [] : [`${name} ${codeOf(name)}`]))

export const toTopicNames = ({ topics }: RequestTargets): string[] => topics.map(({ name }) => name)

/** Every request names these partitions of each topic. */
export const partitions = [0, 1]

/** Unknown topic IDs require no permission. */
export const eachPartition = (
  scene: AuthorizationContext,
  operation: Operation,
  isById = false,
): string[] =>
  scene.topics
    .filter(({ id }) => !isById || scene.image.topicsById.has(id))
    .filter(({ name }) => !scene.oracle.may(operation, 'topic', name))
    .flatMap(({ name, id }) =>
      partitions.map(at => `${isById ? id : name}/${at} ${denialCodes.topic}`),
    )

const operationsOn = {
  topic: [
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describeConfigs',
    'alterConfigs',
  ],
  group: ['read', 'delete', 'describe', 'describeConfigs', 'alterConfigs'],
  cluster: [
    'create',
    'alter',
    'describe',
    'clusterAction',
    'describeConfigs',
    'alterConfigs',
    'idempotentWrite',
  ],
} as const

export function operationBits(
  { oracle }: AuthorizationContext,
  type: keyof typeof operationsOn,
  name?: string,
): number {
  if (type === 'cluster' && !oracle.may('describe', type)) return 0
  return operationsOn[type]
    .filter(operation => oracle.may(operation, type, name))
    .reduce((bits, operation) => bits + 2 ** aclOperations[operation], 0)
}
