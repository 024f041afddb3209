/**
 * Reconciles a cluster's users, ACLs, quotas and topics with the Helm values, through the planner
 * of `trimaran apply`. The chart deletes only what an earlier revision of the values listed.
 */
import { aclKey } from '@trimaran/admin/acls'
import {
  describeAccessChange,
  planAccess,
  readAcls,
  readQuotas,
  readUsers,
  type UserCredentials,
} from '@trimaran/admin/declarative/access'
import { applyAccess, type Failure } from '@trimaran/admin/declarative/apply-access'
import { toDesiredState } from '@trimaran/admin/declarative/desired-state'
import {
  applyTopics,
  describeTopicChange,
  findTopics,
  planTopics,
  readTopics,
} from '@trimaran/admin/declarative/topics'
import { RetriableError, type ClusterClient } from '@trimaran/client'
import { adminUserName } from '@trimaran/local-cluster/secure/users'
import { printable } from '@trimaran/common/printable'
import { CliError } from '@trimaran/common/tool'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { printLine } from '@trimaran/terminal/output'
import type { ManagedResources, ReleaseValues } from './release-state.ts'

type Values = Pick<ReleaseValues, 'users' | 'topics'>

/** Returns the resources that the Helm values define. Throws for an ACL that could never apply. */
export function managedResources({ users, topics }: Values): ManagedResources {
  const desired = toDesiredState({ users, topics })
  return {
    users: Object.keys(users).filter(user => user !== adminUserName),
    acls: desired.acls,
    quotas: desired.quotas.flatMap(({ entity, values }) =>
      Object.keys(values).map(key => [entity.user ?? '', key] as const),
    ),
    configs: desired.topics.flatMap(({ name, configs }) =>
      configs.map(([key]) => [name, key] as const),
    ),
  }
}

function without<T>(all: readonly T[], others: readonly T[], keyOf: (item: T) => string = String) {
  const keys = new Set(others.map(each => keyOf(each)))
  return all.filter(each => !keys.has(keyOf(each)))
}

/** Returns the resources that are in `before` but not in `after`. */
export const removedResources = (
  before: ManagedResources,
  after: ManagedResources,
): ManagedResources => ({
  users: without(before.users, after.users),
  acls: without(before.acls, after.acls, aclKey),
  quotas: without(before.quotas, after.quotas),
  configs: without(before.configs, after.configs),
})

export const mergeManaged = (a: ManagedResources, b: ManagedResources): ManagedResources => ({
  users: [...a.users, ...b.users],
  acls: [...a.acls, ...b.acls],
  quotas: [...a.quotas, ...b.quotas],
  configs: [...a.configs, ...b.configs],
})

/** The hook then plans again, which also finds a topic that an earlier attempt created. */
function throwIfRetriable(failures: readonly Failure<unknown>[]): void {
  for (const { errorCode = errorCodes.NONE, message } of failures)
    if (errorInfo(errorCode).retriable || errorCode === errorCodes.TOPIC_ALREADY_EXISTS)
      throw new RetriableError(message, true)
}

/** The passwords come from Kubernetes secrets instead of the values. */
export async function reconcileAccess(
  client: ClusterClient,
  { users: entries }: Values,
  users: readonly (UserCredentials & { readonly password: string })[],
  removed: ManagedResources,
): Promise<void> {
  const [acls, quotas] = [new Set(removed.acls.map(aclKey)), new Set(removed.quotas.map(String))]
  const actual = {
    acls: (await readAcls(client)) ?? [],
    quotas: await readQuotas(client),
    users: await readUsers(client),
  }
  const changes = planAccess({ ...toDesiredState({ users: entries }), users }, actual, {
    acl: acl => acls.has(aclKey(acl)),
    quota: (entity, key) => !('client-id' in entity) && quotas.has(String([entity.user, key])),
    user: name => removed.users.includes(name),
  })
  const passwords = new Map(users.map(({ name, password }) => [name, password]))
  const failures = await applyAccess(client, changes, {
    passwordOf: name => passwords.get(name) ?? '',
    onApplied: change => printLine(`Done: ${describeAccessChange(change)}`),
  })
  throwIfRetriable(failures)
  const problems = failures.map(
    ({ change, message }) => `Failed to ${describeAccessChange(change)}: ${printable(message)}`,
  )
  if (problems.length > 0) throw new CliError(problems.join('\n'))
}

/**
 * Applies every change that the cluster accepts and returns the errors. Topics removed from the
 * values are not deleted.
 */
export async function reconcileTopics(
  client: ClusterClient,
  { topics }: Values,
  removed: ManagedResources,
): Promise<string[]> {
  const configs = new Set(removed.configs.map(String))
  const actual = await readTopics(client, await findTopics(client, Object.keys(topics)))
  const { changes, conflicts } = planTopics(toDesiredState({ topics }).topics, actual, {
    config: (topic, key) => configs.has(String([topic, key])),
  })
  const failures = await applyTopics(client, changes, {
    onApplied: change => printLine(`Done: ${describeTopicChange(change)}`),
  })
  throwIfRetriable(failures)
  return [...conflicts, ...failures.map(({ change, message }) => ({ ...change, message }))].map(
    ({ topic, message }) => `topics.${topic}: ${message}`,
  )
}
