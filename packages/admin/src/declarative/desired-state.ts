/** Translates a cluster file, or the Helm values, into single topics, ACLs, quotas and users. */
import { isIP } from 'node:net'
import { UsageError } from '@trimaran/common/tool'
import {
  type Acl,
  aclPermissions,
  clusterResourceName,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { findAclMistake } from '@trimaran/protocol/acl-mistakes'
import {
  isUsableHost,
  pairOperations,
  parseOperation,
  parsePattern,
  toUserPrincipal,
} from '../security/acl-text.ts'
import type { AclResource } from '../security/acls.ts'
import { ipQuotaKey, type QuotaEntity, type Quotas } from '../security/quotas.ts'
import { entityKey, entityText, isDeny, type UserCredentials } from './access.ts'
import type { AclRule, ClusterFile, QuotaEntry, TopicEntry, UserEntry } from './file-schema.ts'
import type { DesiredTopic } from './topics.ts'

export type { TopicEntry, UserEntry }

/** The keys and list indexes that lead to a value of the file. */
export type Path = readonly (string | number)[]

/** A mistake in the file. Whoever parsed the file can find the line from the path. */
export class FileMistake extends UsageError {
  readonly path: Path

  constructor(path: Path, problem: string) {
    const keys = path.filter(key => typeof key === 'string').join('.')
    super(`${keys === '' ? 'The file' : `${keys}:`} ${problem.replace(/\.?$/, '.')}`)
    this.path = path
  }
}

export interface DesiredUser extends UserCredentials {
  readonly path: Path
  /** Absent if the file leaves the user's credentials alone. */
  readonly password: UserEntry['password']
}

export type ScopeKind = keyof NonNullable<ClusterFile['scope']>

export interface DesiredState {
  /** The name patterns of the items that the file describes completely. */
  readonly scope: Readonly<Record<ScopeKind, readonly string[]>>
  readonly topics: readonly DesiredTopic[]
  readonly acls: readonly Acl[]
  readonly quotas: readonly Quotas[]
  readonly users: readonly DesiredUser[]
  /** The ALLOW rules that are unlikely to match. */
  readonly warnings: readonly Pick<FileMistake, 'path' | 'message'>[]
}

export const defaultMechanism = 'SCRAM-SHA-512'

/** The keys of a rule that take resource names. */
export const resourceKeys = {
  topic: resourceTypes.topic,
  group: resourceTypes.group,
  transactionalId: resourceTypes.transactionalId,
  delegationToken: resourceTypes.delegationToken,
  userResource: resourceTypes.user,
} as const

/** A rule multiplies its lists. This many ACLs take about a gigabyte to compare. */
const aclsMax = 1_000_000

const toArray = (words: string | readonly string[] = []): readonly string[] =>
  typeof words === 'string' ? [words] : words

function resourcesOf(rule: AclRule): AclResource[] {
  const patternType = patternTypes[rule.exact ?? 'literal']
  const resources = Object.entries(resourceKeys).flatMap(([key, resourceType]) =>
    toArray(rule[key as keyof typeof resourceKeys]).map(resourceName =>
      rule.exact === undefined
        ? parsePattern(resourceType, resourceName)
        : { resourceType, resourceName, patternType },
    ),
  )
  const cluster = { resourceType: resourceTypes.cluster, resourceName: clusterResourceName }
  return rule.cluster === true ? [...resources, { ...cluster, patternType }] : resources
}

/**
 * Returns why one of the ACLs cannot match what it appears to name, or null. Like `initial.acls`,
 * it throws a `UsageError` instead for a DENY rule, which would leave a resource unprotected.
 */
export function checkAcls(acls: readonly Acl[], isPrincipalExact: boolean): string | null {
  let warning: string | null = null
  for (const acl of acls) {
    if (!isUsableHost(acl.host))
      throw new UsageError(`"${acl.host}" is not an IP address, a subnet such as 10.0.0.0/8, or *.`)
    // A custom principal builder may use other types, but "user" is a misspelling.
    const hasOtherType = isPrincipalExact && !/^\s*user\s*:/i.test(acl.principal)
    const mistake = findAclMistake(hasOtherType ? { ...acl, principal: 'User:*' } : acl, {
      isPrincipalExact,
      isNameExact: false,
      exactPrincipalAdvice: 'if this is the exact name, repeat it as "principal: User:NAME"',
      exactNameAdvice: 'if this is the exact name, add "exact: literal" or "exact: prefixed"',
      resourceAdvice: 'write NAME, PREFIX* or *, or a list of them',
    })
    if (mistake === null) continue
    const problem = `The rule for "${acl.resourceName}" cannot match as intended: ${mistake}.`
    if (isDeny(acl)) throw new UsageError(problem)
    warning ??= problem
  }
  return warning
}

/** Throws a `UsageError` if the rule is incomplete, or its operations do not fit its resources. */
export function expandRule(rule: AclRule, principal: string, countMax = aclsMax): Acl[] {
  const [resources, hosts] = [resourcesOf(rule), toArray(rule.host ?? '*')]
  if (resources.length === 0)
    throw new UsageError('A rule needs a topic, a group, a transactionalId or "cluster: true".')
  const operationCount = toArray(rule.allow).length + toArray(rule.deny).length
  if (operationCount === 0) throw new UsageError('A rule needs "allow" or "deny".')
  if (resources.length * hosts.length * operationCount > countMax)
    throw new UsageError(`The file has more than ${aclsMax} ACLs. Split it, or use prefixes.`)
  const acls: Acl[] = []
  for (const permission of ['deny', 'allow'] as const) {
    const names = toArray(rule[permission])
    if (names.length === 0) continue
    const pairs =
      rule.exact === undefined
        ? pairOperations(resources, names.join(','))
        : resources.flatMap(each =>
            names.map(name => ({ ...each, operation: parseOperation(name) })),
          )
    const permissionType = aclPermissions[permission]
    for (const { resourceType, resourceName, patternType, operation } of pairs)
      for (const host of hosts)
        acls.push({
          resourceType,
          resourceName,
          patternType,
          principal,
          host,
          operation,
          permissionType,
        })
  }
  return acls
}

function at<T>(path: Path, build: () => T): T {
  try {
    return build()
  } catch (error) {
    throw error instanceof UsageError ? new FileMistake(path, error.message) : error
  }
}

function toUser(key: string, { password, credentials, principal }: UserEntry): DesiredUser {
  const name = toUserPrincipal(key).slice('User:'.length)
  if (name === '' || (/^user:/i.test(key) && !key.startsWith('User:')))
    throw new UsageError('Write the user as NAME or User:NAME, which is case-sensitive.')
  if (principal !== undefined && !/^[^:]*:/.test(principal))
    throw new UsageError('The principal needs a type, as in User:alice.')
  if (password === undefined && credentials !== undefined)
    throw new UsageError('A user with credentials needs a password.')
  if (password !== undefined && name === '*')
    throw new UsageError('The name * stands for all users, and cannot have a password.')
  const wanted = credentials ?? (password === undefined ? [] : [{ mechanism: defaultMechanism }])
  if (new Set(wanted.map(each => each.mechanism)).size < wanted.length)
    throw new UsageError('A mechanism is listed twice.')
  return { name, path: ['users', key], password, credentials: wanted }
}

const entityName = (name: string): string | null => (name === '*' ? null : name)

function toQuotas({ user, clientId, ip, ...limits }: QuotaEntry): Quotas {
  const values = limits as Readonly<Record<string, number>>
  const entity: QuotaEntity = {
    ...(user !== undefined && { user: entityName(user.replace(/^User:/, '')) }),
    ...(clientId !== undefined && { 'client-id': entityName(clientId) }),
    ...(ip !== undefined && { ip: entityName(ip) }),
  }
  const keys = Object.keys(values)
  if (Object.keys(entity).length === 0 || keys.length === 0)
    throw new UsageError('A quota needs a user, a clientId or an ip, and at least one limit.')
  if (keys.some(key => (key === ipQuotaKey) !== (ip !== undefined)))
    throw new UsageError(`An ip supports only ${ipQuotaKey}, which needs an ip.`)
  if (ip !== undefined && (Object.keys(entity).length > 1 || (ip !== '*' && isIP(ip) === 0)))
    throw new UsageError('The ip must be one IP address or *, without a user or a clientId.')
  return { entity, values }
}

const toTopic = (name: string, { config, ...sizes }: TopicEntry): DesiredTopic => ({
  ...sizes,
  name,
  // In Helm values, null removes a key that an earlier values file has set.
  configs: Object.entries<string | number | boolean | null>(config ?? {}).flatMap(([key, value]) =>
    value === null ? [] : [[key, String(value)] as const],
  ),
})

/** Throws a `FileMistake` for the mistakes that the schema cannot find. */
export function toDesiredState(file: ClusterFile): DesiredState {
  const [acls, warnings]: [Acl[], FileMistake[]] = [[], []]
  const users = new Map<string, DesiredUser>()
  const quotas = new Map<string, Quotas>()
  const addQuotas = (entry: QuotaEntry): void => {
    const each = toQuotas(entry)
    if (quotas.has(entityKey(each.entity)))
      throw new UsageError(`The quotas of ${entityText(each.entity)} are listed twice.`)
    quotas.set(entityKey(each.entity), each)
  }
  for (const [key, entry] of Object.entries(file.users ?? {})) {
    const { acls: rules, quotas: limits, principal } = entry ?? {}
    const user = at(['users', key], () => toUser(key, entry ?? {}))
    if (users.has(user.name)) throw new FileMistake(user.path, 'This user is listed twice.')
    users.set(user.name, user)
    const owner = principal ?? toUserPrincipal(key)
    for (const [index, rule] of (rules ?? []).entries()) {
      const path = [...user.path, 'acls', index]
      at(path, () => {
        const expanded = expandRule(rule, owner, aclsMax - acls.length)
        const warning =
          rule.exact === undefined ? checkAcls(expanded, principal !== undefined) : null
        if (warning !== null) warnings.push(new FileMistake(path, warning))
        for (const acl of expanded) acls.push(acl)
      })
    }
    if (Object.keys(limits ?? {}).length > 0)
      at([...user.path, 'quotas'], () => {
        if (!/^User:./s.test(owner))
          throw new UsageError(
            'Only a principal of the type User can have quotas here. List them under the top-level key "quotas".',
          )
        addQuotas({ user: owner, ...limits })
      })
  }
  for (const [index, entry] of (file.quotas ?? []).entries())
    at(['quotas', index], () => addQuotas(entry))
  const userPatterns = (kind: ScopeKind) =>
    toArray(file.scope?.[kind]).map(pattern => pattern.replace(/^User:/, ''))
  return {
    scope: {
      topics: toArray(file.scope?.topics),
      acls: userPatterns('acls'),
      quotas: userPatterns('quotas'),
      users: userPatterns('users'),
    },
    topics: Object.entries(file.topics ?? {}).map(([name, topic]) => toTopic(name, topic ?? {})),
    acls,
    quotas: [...quotas.values()],
    users: [...users.values()],
    warnings,
  }
}
