/** Describes a running cluster as a cluster file. */
import * as yaml from 'yaml'
import type { ClusterClient } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { type Acl, patternTypes, resourceTypes } from '@trimaran/protocol'
import { aclText, formatOperation } from '../security/acl-text.ts'
import { aclKey, findInactiveSubnets } from '../security/acls.ts'
import type { Quotas } from '../security/quotas.ts'
import { scramIterations, type ScramUser } from '../security/users.ts'
import { entityText, isDeny } from './access.ts'
import {
  checkAcls,
  defaultMechanism,
  expandRule,
  FileMistake,
  resourceKeys,
  type ScopeKind,
} from './desired-state.ts'
import type { AclRule, ClusterFile, QuotaEntry, TopicEntry, UserEntry } from './file-schema.ts'
import { read } from './plan.ts'
import { listTopics } from './scope.ts'
import { isThrottle, type ActualTopic } from './topics.ts'
import { validateFile } from './yaml-file.ts'

export interface ExportedState {
  readonly topics: readonly ActualTopic[]
  readonly acls: readonly Acl[]
  readonly quotas: readonly Quotas[]
  readonly users: readonly ScramUser[]
}

const single = (items: string[]): string | string[] => (items.length === 1 ? items[0]! : items)

const sortedObject = <Value>(entries: Iterable<readonly [string, Value]>) =>
  Object.fromEntries([...entries].toSorted(([a], [b]) => (a < b ? -1 : 1)))

/** Values that a reader would spell differently, such as 1.0, remain text. */
function toConfigValue(text: string): string | number | boolean {
  if (text === 'true' || text === 'false') return text === 'true'
  return /^-?\d/.test(text) && String(Number(text)) === text ? Number(text) : text
}

function toTopicEntry({ partitions, replicationFactor, overrides }: ActualTopic): TopicEntry {
  const configs = [...overrides].flatMap(([key, { value }]) =>
    value === null || isThrottle(key) ? [] : [[key, toConfigValue(value)] as const],
  )
  return {
    partitions,
    replicationFactor,
    ...(configs.length > 0 && { config: sortedObject(configs) }),
  }
}

/** The ACLs differ only in their operation. */
function toRule(acls: readonly Acl[], names: readonly string[], isExact: boolean): AclRule {
  const [acl] = acls as [Acl]
  const isPrefix = acl.patternType === patternTypes.prefixed
  const key = Object.entries(resourceKeys).find(([, type]) => type === acl.resourceType)?.[0]
  const patterns = names.map(name => (isPrefix && !isExact ? `${name}*` : name))
  return {
    [isDeny(acl) ? 'deny' : 'allow']: single(acls.map(each => formatOperation(each.operation))),
    ...(acl.resourceType === resourceTypes.cluster
      ? { cluster: true }
      : { [key ?? 'unknown']: single(patterns) }),
    ...(acl.host !== '*' && { host: acl.host }),
    ...(isExact && { exact: isPrefix ? 'prefixed' : 'literal' }),
  }
}

/** True if the usual syntax passes the checks, and yields exactly this ACL. */
function isOrdinary(acl: Acl, isPrincipalExact: boolean): boolean {
  try {
    const [expanded] = expandRule(toRule([acl], [acl.resourceName], false), acl.principal)
    if (expanded === undefined || aclKey(expanded) !== aclKey(acl)) return false
    return checkAcls([acl], isPrincipalExact) === null
  } catch (error) {
    if (error instanceof UsageError) return false
    throw error
  }
}

/** Merges the operations on a resource, and then the resources that have the same operations. */
function toRules(acls: readonly Acl[], unusual: ReadonlySet<Acl>): AclRule[] {
  const shapeOf = (acl: Acl): string =>
    JSON.stringify([
      acl.permissionType,
      acl.resourceType,
      acl.patternType,
      acl.host,
      unusual.has(acl),
    ])
  const byResource = Map.groupBy(acls, acl => shapeOf(acl) + acl.resourceName).values()
  const byOperations = Map.groupBy(
    byResource,
    each => shapeOf(each[0]!) + each.map(acl => acl.operation).join(),
  )
  return [...byOperations.values()].map(resources => {
    const names = resources.map(([acl]) => acl!.resourceName)
    return toRule(resources[0]!, names, unusual.has(resources[0]![0]!))
  })
}

/** The prefix keeps a user named `Group:a` apart from the principal `Group:a`. */
const userKey = (name: string): string => (name.includes(':') ? `User:${name}` : name)

function toPasswordEntry({ name, credentials }: ScramUser, variables: Set<string>): UserEntry {
  const base = `PASSWORD_${name.toUpperCase().replaceAll(/[^A-Z\d]/g, '_')}`
  let env = base
  for (let suffix = 2; variables.has(env); suffix++) env = `${base}_${suffix}`
  variables.add(env)
  const listed = credentials.map(({ mechanism, iterations }) => ({
    mechanism,
    ...(iterations !== scramIterations.min && { iterations }),
  }))
  const isDefault = JSON.stringify(listed) === JSON.stringify([{ mechanism: defaultMechanism }])
  return {
    password: { env },
    ...(!isDefault && { credentials: listed as UserEntry['credentials'] }),
  }
}

function toQuotaEntry({ entity, values }: Quotas): QuotaEntry {
  if (Object.values(entity).includes('*'))
    throw new CliError(
      `The quota of ${entityText(entity)} cannot be exported, because * stands for the default in a cluster file. Delete it, or omit the quotas with --only.`,
    )
  const names = Object.entries(entity).map(([type, name]) => [
    type === 'client-id' ? 'clientId' : type,
    type === 'user' && name !== null ? userKey(name) : (name ?? '*'),
  ])
  return { ...Object.fromEntries(names), ...sortedObject(Object.entries(values)) } as QuotaEntry
}

/** Also returns the ACLs that fail the checks, which the file marks as exact. */
export function toClusterFile(state: ExportedState, kinds: readonly ScopeKind[]) {
  const users = new Map<string, UserEntry>()
  const extend = (key: string, entry: UserEntry) => users.set(key, { ...users.get(key), ...entry })
  const variables = new Set<string>()
  for (const user of state.users) extend(userKey(user.name), toPasswordEntry(user, variables))
  const unusual = new Set(state.acls.filter(acl => !isOrdinary(acl, true)))
  for (const [principal, acls] of Map.groupBy(state.acls, acl => acl.principal)) {
    const name = /^User:(.+)/s.exec(principal)?.[1]
    const isExact =
      name === undefined || acls.some(acl => !unusual.has(acl) && !isOrdinary(acl, false))
    extend(name === undefined ? `principal ${principal}` : userKey(name), {
      ...(isExact && { principal }),
      acls: toRules(acls, unusual),
    })
  }
  const quotas: QuotaEntry[] = []
  for (const entry of state.quotas.map(toQuotaEntry)) {
    const { user, ...limits } = entry
    if (user === undefined || user === '*' || 'clientId' in entry) quotas.push(entry)
    else extend(user, { quotas: limits })
  }
  const file: ClusterFile = {
    scope: Object.fromEntries(kinds.map(kind => [kind, '*'])),
    ...(state.topics.length > 0 && {
      topics: sortedObject(state.topics.map(each => [each.name, toTopicEntry(each)])),
    }),
    ...(users.size > 0 && { users: sortedObject(users) }),
    ...(quotas.length > 0 && { quotas }),
  }
  try {
    validateFile(file)
  } catch (error) {
    if (!(error instanceof FileMistake)) throw error
    throw new CliError(
      `A cluster file cannot express this item. Omit its kind with --only. ${error.message}`,
    )
  }
  return { file, unusual: [...unusual] }
}

/** Throws if one of the kinds cannot be read completely. */
export async function exportCluster(client: ClusterClient, kinds: readonly ScopeKind[]) {
  const has = (kind: ScopeKind): boolean => kinds.includes(kind)
  const acls = has('acls') || has('topics') ? await read.acls(client) : null
  const state: ExportedState = {
    topics: has('topics')
      ? await read.topics(client, await listTopics(client, ['*', '_*'], acls))
      : [],
    acls: has('acls') ? (acls ?? []) : [],
    quotas: has('quotas') ? await read.quotas(client) : [],
    users: has('users') ? await read.users(client) : [],
  }
  // Without an authorizer, the file knows nothing about ACLs, and must not prune them elsewhere.
  const { file, unusual } = toClusterFile(
    state,
    kinds.filter(kind => kind !== 'acls' || acls !== null),
  )
  const warnings = [
    ...unusual.map(acl => `This ACL may not match what it appears to name: ${aclText(acl)}`),
    ...(await findInactiveSubnets(client, state.acls)).map(
      acl =>
        `This cluster does not enforce this ACL's subnet, but another one may: ${aclText(acl)}`,
    ),
    ...state.topics.flatMap(({ name, overrides }) =>
      [...overrides]
        .filter(([, { value }]) => value === null)
        .map(([key]) => `The config ${key} of topic ${name} is sensitive, and was not exported.`),
    ),
  ]
  return { file, state, warnings }
}

/** Each rule takes one line, unless it has many names. Those get one each, for readable diffs. */
export function formatClusterFile(file: ClusterFile): string {
  const document = new yaml.Document(file, { aliasDuplicateObjects: false })
  const isShort = (node: unknown): boolean =>
    yaml.isScalar(node) ||
    (yaml.isSeq(node) && node.items.length <= 4 && node.items.every(yaml.isScalar))
  yaml.visit(document, {
    // Without quotes, this name would be a merge key.
    Scalar: (_, node) => void (node.value === '<<' && (node.type = 'QUOTE_SINGLE')),
    Seq: (_, node) => void (node.flow = isShort(node)),
    Map(key, node) {
      node.flow = typeof key === 'number' && node.items.every(({ value }) => isShort(value))
    },
  })
  return document.toString({ lineWidth: 0, singleQuote: true, flowCollectionPadding: true })
}
