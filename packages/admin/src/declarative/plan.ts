/** Compares a cluster with a cluster file, and applies the differences. */
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { type Acl, apis, trimaranSoftwareName } from '@trimaran/protocol'
import { requireSuccess, ResponseError } from '../client.ts'
import { aclKey, findInactiveSubnets } from '../security/acls.ts'
import {
  describeAccessChange,
  planAccess,
  readAcls,
  readQuotas,
  readUsers,
  type AccessChange,
  type Removable,
} from './access.ts'
import { applyAccess, type ApplyOptions, type Failure } from './apply-access.ts'
import type { DesiredState } from './desired-state.ts'
import { loginOf } from './lockout.ts'
import { listTopics, matcherOf, topicMatcherOf } from './scope.ts'
import {
  applyTopics,
  describeTopicChange,
  findInheritedValues,
  findTopics,
  isThrottle,
  planTopics,
  readTopics,
  type TopicChange,
  type TopicConflict,
} from './topics.ts'

export type Change = AccessChange | TopicChange

export interface Plan {
  /** In the order in which they are applied, including those that delete something. */
  readonly changes: readonly Change[]
  readonly conflicts: readonly TopicConflict[]
  /** The ACLs of the file that have no effect on this cluster. */
  readonly inactiveAcls: readonly Acl[]
  /** All ACLs of the cluster, or null if it has no authorizer or the file needs none. */
  readonly acls: readonly Acl[] | null
}

export const isTopicChange = (change: Change): change is TopicChange => 'topic' in change

export const describeChange = (change: Change): string =>
  isTopicChange(change) ? describeTopicChange(change) : describeAccessChange(change)

const isAccessRemoval = ({ kind }: Change): boolean => kind.startsWith('remove')

/** Returns the changes without those that need `--prune`, and the number of items that stay. */
export function withoutDeletions(changes: readonly Change[]): { changes: Change[]; kept: number } {
  let kept = 0
  const remaining = changes.flatMap((change): Change[] => {
    if (change.kind === 'alterConfigs') {
      const configs = change.configs.filter(({ value }) => value !== null)
      kept += change.configs.length - configs.length
      return configs.length === 0 ? [] : [{ ...change, configs }]
    }
    if (change.kind !== 'deleteTopic' && !isAccessRemoval(change)) return [change]
    kept++
    return []
  })
  return { changes: remaining, kept }
}

/** Names what could not be read, and the permission that reading it requires. */
async function explainFailure<T>(
  noun: string,
  permission: string,
  reading: Promise<T>,
): Promise<T> {
  try {
    return await reading
  } catch (error) {
    if (!(error instanceof ResponseError)) throw error
    throw new CliError(`Cannot read the ${noun}, which requires ${permission}: ${error.message}`)
  }
}

export const read = {
  acls: (client: ClusterClient) =>
    explainFailure('ACLs', 'DESCRIBE on the cluster', readAcls(client)),
  quotas: (client: ClusterClient) =>
    explainFailure('quotas', 'DESCRIBE_CONFIGS on the cluster', readQuotas(client)),
  users: (client: ClusterClient) =>
    explainFailure('users', 'DESCRIBE on the cluster', readUsers(client)),
  topics: (client: ClusterClient, topics: readonly TopicMetadata[]) =>
    explainFailure('topic configs', 'DESCRIBE_CONFIGS on each topic', readTopics(client, topics)),
}

async function compareTopics(
  client: ClusterClient,
  { topics: desired, scope }: DesiredState,
  acls: readonly Acl[] | null,
) {
  const inScope = scope.topics.length === 0 ? [] : await listTopics(client, scope.topics, acls)
  const isInScope = topicMatcherOf(scope.topics)
  const others = desired.map(({ name }) => name).filter(name => !isInScope(name))
  const named = await explainFailure('topics', 'DESCRIBE on each', findTopics(client, others))
  const actual = await read.topics(client, [...inScope, ...named])
  const isExtra = (topic: string, key: string): boolean => isInScope(topic) && !isThrottle(key)
  const removable = { topic: isInScope, config: isExtra }
  const plan = planTopics(desired, actual, removable)
  const withExtraConfigs = plan.changes
    .filter(
      change =>
        change.kind === 'alterConfigs' && change.configs.some(({ value }) => value === null),
    )
    .map(({ topic }) => topic)
  if (withExtraConfigs.length === 0) return plan
  const inherited = await findInheritedValues(client, withExtraConfigs)
  return planTopics(
    desired,
    actual.map(each => ({
      ...each,
      inherited: new Map([...(each.inherited ?? []), ...(inherited.get(each.name) ?? [])]),
    })),
    removable,
  )
}

/**
 * Trimaran begins to enforce subnets when it stores the first one, or rejects that request. Only
 * Apache Kafka stores a new subnet that it does not enforce.
 */
async function findInactiveAcls(
  client: ClusterClient,
  desired: readonly Acl[],
  actual: readonly Acl[],
): Promise<Acl[]> {
  const inactive = await findInactiveSubnets(client, desired)
  if (inactive.length === 0) return []
  const software = { clientSoftwareName: trimaranSoftwareName, clientSoftwareVersion: '1' }
  const response = await client.request(apis.apiVersions, software)
  requireSuccess(response)
  if (response.privateApiKeys.length === 0) return inactive
  const stored = new Set(actual.map(aclKey))
  return inactive.filter(acl => stored.has(aclKey(acl)))
}

function removableAccess(client: ClusterClient, { scope, users }: DesiredState): Removable {
  const [hasAcls, hasQuotas, hasUser] = [
    matcherOf(scope.acls),
    matcherOf(scope.quotas),
    matcherOf(scope.users),
  ]
  const unmanaged = new Set(
    users.filter(user => user.password === undefined).map(user => user.name),
  )
  const caller = loginOf(client)?.user
  return {
    acl: ({ principal }) =>
      hasAcls(principal.startsWith('User:') ? principal.slice('User:'.length) : null),
    quota: entity => hasQuotas(entity.user),
    user: name => hasUser(name) && !unmanaged.has(name) && name !== caller,
  }
}

/** Reads only what the file covers. Throws if any of that cannot be read. */
export async function planCluster(client: ClusterClient, desired: DesiredState): Promise<Plan> {
  const { scope } = desired
  const needsAcls = desired.acls.length + scope.acls.length + scope.topics.length > 0
  const needsUsers =
    scope.users.length > 0 || desired.users.some(user => user.password !== undefined)
  const acls = needsAcls ? await read.acls(client) : null
  if (acls === null && desired.acls.length > 0)
    throw new CliError(
      'The file has ACLs, but this cluster has no authorizer. Set authorizer.class.name on its nodes.',
    )
  const actual = {
    acls: acls ?? [],
    quotas: desired.quotas.length + scope.quotas.length > 0 ? await read.quotas(client) : [],
    users: needsUsers ? await read.users(client) : [],
  }
  const access = planAccess(desired, actual, removableAccess(client, desired))
  const { changes, conflicts } = await compareTopics(client, desired, acls)
  return {
    // The new DENY rules cover a topic before it exists, and the old ones until it is deleted.
    changes: [
      ...access.filter(each => !isAccessRemoval(each)),
      ...changes,
      ...access.filter(isAccessRemoval),
    ],
    conflicts,
    inactiveAcls: await findInactiveAcls(client, desired.acls, actual.acls),
    acls,
  }
}

/** Applies the changes of a plan, and returns those that failed. */
export async function applyPlan(
  client: ClusterClient,
  changes: readonly Change[],
  options: Omit<ApplyOptions<Change>, 'earlierFailures' | 'undeletedTopics'>,
): Promise<Failure<Change>[]> {
  const access = changes.filter(change => !isTopicChange(change))
  const additions = access.filter(change => !isAccessRemoval(change))
  const earlierFailures = await applyAccess(client, additions, options)
  const topicFailures = await applyTopics(client, changes.filter(isTopicChange), options)
  const undeletedTopics = topicFailures
    .filter(({ change }) => change.kind === 'deleteTopic')
    .map(({ change }) => change.topic)
  const removalFailures = await applyAccess(client, access.filter(isAccessRemoval), {
    ...options,
    earlierFailures,
    undeletedTopics,
  })
  return [...earlierFailures, ...topicFailures, ...removalFailures]
}
