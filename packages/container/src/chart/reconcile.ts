/**
 * Reconciles a cluster's users, ACLs, quotas and topics with the Helm values. Every step is
 * idempotent.
 */
import {
  aclText,
  pairOperations,
  toUserPrincipal,
  parseAclResources,
} from '@trimaran/admin/acl-text'
import { aclKey, createAcls, deleteAcls, describeAcls } from '@trimaran/admin/acls'
import { errorMessageOf, type ItemStatus } from '@trimaran/admin/client'
import {
  alterConfigs,
  configSources,
  describeConfigs,
  topicResource,
  type ConfigChange,
} from '@trimaran/admin/configs'
import { alterQuotas } from '@trimaran/admin/quotas'
import { createPartitions, createTopics } from '@trimaran/admin/topics'
import { deleteCredential, describeUsers, isScramMechanism } from '@trimaran/admin/users'
import {
  formatKafkaError,
  RetriableError,
  type ClusterClient,
  type TopicMetadata,
} from '@trimaran/client'
import { adminUserName } from '@trimaran/local-cluster/secure/users'
import { printable } from '@trimaran/common/printable'
import { CliError } from '@trimaran/common/tool'
import { aclPermissions, errorCodes, errorInfo, type Acl } from '@trimaran/protocol'
import { formatErrorMessage, printLine } from '@trimaran/terminal/output'
import type { ManagedResources, ReleaseValues, DesiredAcl, DesiredTopic } from './release-state.ts'

type DesiredState = Pick<ReleaseValues, 'users' | 'topics'>

/** The controller accepts at most 10,000 records per request. */
const aclsPerRequest = 1000

const toArray = (words: string | readonly string[] = []): string[] => [words].flat()

function buildAcls(user: string, rule: DesiredAcl): Acl[] {
  const names = {
    topic: toArray(rule.topic),
    group: toArray(rule.group),
    transactionalId: toArray(rule.transactionalId),
    cluster: rule.cluster === true,
  }
  const entry = { principal: toUserPrincipal(user), host: '*' }
  try {
    return (['allow', 'deny'] as const)
      .filter(permission => rule[permission] !== undefined)
      .flatMap(permission =>
        pairOperations(parseAclResources(names, true), toArray(rule[permission]).join(',')).map(
          each => ({
            ...each,
            ...entry,
            permissionType: aclPermissions[permission],
          }),
        ),
      )
  } catch (error) {
    throw new CliError(`users.${user}.acls: ${formatErrorMessage(error)}`)
  }
}

const toConfigEntries = ({ config = {} }: DesiredTopic): [key: string, value: string][] =>
  Object.entries(config).flatMap(([key, value]) => (value === null ? [] : [[key, String(value)]]))

/** Returns the resources that the Helm values define. Throws for an ACL that could never apply. */
export function managedResources({ users, topics }: DesiredState): ManagedResources {
  const userEntries = Object.entries(users)
  return {
    users: Object.keys(users).filter(user => user !== adminUserName),
    acls: userEntries.flatMap(([user, { acls = [] }]) =>
      acls.flatMap(rule => buildAcls(user, rule)),
    ),
    quotas: userEntries.flatMap(([user, { quotas = {} }]) =>
      Object.keys(quotas).map(key => [user, key] as const),
    ),
    configs: Object.entries(topics).flatMap(([name, topic]) =>
      toConfigEntries(topic).map(([key]) => [name, key] as const),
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

async function sendInChunks(
  acls: readonly Acl[],
  verb: string,
  send: (part: Acl[]) => Promise<unknown>,
) {
  for (let start = 0; start < acls.length; start += aclsPerRequest) {
    const part = acls.slice(start, start + aclsPerRequest)
    await send(part)
    for (const acl of part) printLine(printable(`${verb}: ${aclText(acl)}`))
  }
}

export async function reconcileAccess(
  client: ClusterClient,
  desired: DesiredState,
  removed: ManagedResources,
): Promise<void> {
  // Add DENY rules first and delete them last, so that access never exceeds what the old or new
  // values allow.
  const denyRank = (acl: Acl): number => Number(acl.permissionType === aclPermissions.deny)
  const missing = without(managedResources(desired).acls, await describeAcls(client), aclKey)
  const added = missing.toSorted((a, b) => denyRank(b) - denyRank(a))
  const deleted = removed.acls.toSorted((a, b) => denyRank(a) - denyRank(b))
  await sendInChunks(added, 'Added', part => createAcls(client, part))
  await sendInChunks(deleted, 'Deleted', part => deleteAcls(client, part))
  for (const [user, { quotas }] of Object.entries(desired.users))
    if (quotas !== undefined) await alterQuotas(client, { user }, Object.entries(quotas))
  for (const [user, key] of removed.quotas) await alterQuotas(client, { user }, [[key, null]])
  for (const { name, credentials } of await describeUsers(client)) {
    if (!removed.users.includes(name)) continue
    for (const { mechanism } of credentials)
      if (isScramMechanism(mechanism)) await deleteCredential(client, name, mechanism)
    printLine(`Deleted user ${name}.`)
  }
}

/** Prints `successMessage` on success, or returns the error. Throws if the error is retriable. */
function collectErrors(statuses: readonly ItemStatus[], successMessage: string): string[] {
  const failed = statuses.find(({ errorCode }) => errorCode !== errorCodes.NONE)
  if (failed === undefined) {
    printLine(printable(successMessage))
    return []
  }
  const { errorCode } = failed
  const text = formatKafkaError(errorCode, errorMessageOf(failed))
  if (errorInfo(errorCode).retriable || errorCode === errorCodes.TOPIC_ALREADY_EXISTS)
    throw new RetriableError(text, true)
  return [text]
}

async function reconcilePartitions(
  client: ClusterClient,
  name: string,
  { partitions }: TopicMetadata,
  { partitions: count = partitions.length, replicationFactor }: DesiredTopic,
): Promise<string[]> {
  const problems: string[] = []
  // A partition has extra replicas during a reassignment, so use the minimum.
  const currentFactor = partitions.reduce(
    (least, each) => Math.min(least, each.replicaNodes.length),
    Infinity,
  )
  if (replicationFactor !== undefined && replicationFactor !== currentFactor) {
    problems.push(
      `it has ${currentFactor} replicas, not ${replicationFactor}. Change the replication factor with trimaran reassign first, or omit replicationFactor.`,
    )
  }
  if (count < partitions.length)
    problems.push(`it has ${partitions.length} partitions and cannot be reduced to ${count}.`)
  if (count <= partitions.length) return problems
  const grown = await createPartitions(client, [{ name, count, assignments: null }])
  return [...problems, ...collectErrors(grown, `Topic ${name} now has ${count} partitions.`)]
}

async function reconcileConfigs(
  client: ClusterClient,
  name: string,
  desired: readonly ConfigChange[],
): Promise<string[]> {
  if (desired.length === 0) return []
  const [described] = await describeConfigs(client, [topicResource(name)])
  const topicOverrides =
    described?.configs.filter(each => each.configSource === configSources.topic) ?? []
  const changes = desired.filter(
    ([key, value]) => (topicOverrides.find(each => each.name === key)?.value ?? null) !== value,
  )
  if (changes.length === 0) return []
  const text = changes.map(([key, value]) => `${key}=${value ?? '(default)'}`).join(', ')
  return collectErrors(
    await alterConfigs(client, [topicResource(name)], changes),
    `Topic ${name}: ${text}`,
  )
}

/**
 * Applies every change that the cluster accepts and returns the errors. Topics removed from the
 * values are not deleted.
 */
export async function reconcileTopics(
  client: ClusterClient,
  { topics }: DesiredState,
  removed: ManagedResources,
): Promise<string[]> {
  const { topics: found } = await client.metadata(Object.keys(topics))
  const existing = new Map(
    found.filter(each => each.partitions.length > 0).map(each => [each.name, each]),
  )
  const reconcile = async (name: string, desired: DesiredTopic): Promise<string[]> => {
    const [topic, configs] = [existing.get(name), toConfigEntries(desired)]
    if (topic === undefined)
      return collectErrors(
        await createTopics(client, [{ ...desired, name, configs }]),
        `Created topic ${name}.`,
      )
    const resets = removed.configs
      .filter(([topicName]) => topicName === name)
      .map(([, key]) => [key, null] as const)
    return [
      ...(await reconcilePartitions(client, name, topic, desired)),
      ...(await reconcileConfigs(client, name, [...configs, ...resets])),
    ]
  }
  const problems: string[] = []
  for (const [name, desired] of Object.entries(topics))
    problems.push(...(await reconcile(name, desired)).map(text => `topics.${name}: ${text}`))
  return problems
}
