/**
 * The JSON file in which ACLs and quotas are reviewed. It is not a script, because the names in it
 * come from the source cluster.
 */
import { isIP } from 'node:net'
import { aclJson, codeName } from '@trimaran/admin/acl-text'
import { clientQuotaKeys, ipQuotaKey, quotaEntityTypes, type Quotas } from '@trimaran/admin/quotas'
import { UsageError } from '@trimaran/common/tool'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'

export interface Access {
  readonly acls: readonly Acl[]
  readonly quotas: readonly Quotas[]
}

const userPrefix = 'User:'
const isUser = (principal: unknown): principal is string =>
  typeof principal === 'string' && principal.startsWith(userPrefix) && principal !== userPrefix

function requireObject(
  value: unknown,
  where: string,
  keys?: readonly string[],
): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new UsageError(`${where} must be a JSON object.`)
  const unknown = Object.keys(value).find(key => keys?.includes(key) === false)
  if (unknown === undefined) return value as Record<string, unknown>
  throw new UsageError(
    `${where} has the unknown field "${unknown}". Valid fields: ${keys?.join(', ')}.`,
  )
}

function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new UsageError(`${file} is not valid JSON: ${(error as Error).message}`)
  }
}

export const parsePrincipalMap = (text: string, file: string): Map<string, string> =>
  new Map(
    Object.entries(requireObject(parseJson(text, file), file)).map(([from, to]) => {
      // Mapping a user to the wildcard would grant its permissions to everyone.
      if (isUser(to) && to !== 'User:*') return [from, to]
      throw new UsageError(`${file} must map "${from}" to one user, such as "User:alice".`)
    }),
  )

export function mapPrincipals(access: Access, principals: ReadonlyMap<string, string>) {
  const unused = new Set(principals.keys())
  const map = (principal: string): string => {
    unused.delete(principal)
    return principals.get(principal) ?? principal
  }
  const acls = access.acls.map(acl => {
    const namesUser =
      acl.resourceType === resourceTypes.user && acl.patternType === patternTypes.literal
    const resourceName = namesUser ? map(acl.resourceName) : acl.resourceName
    return { ...acl, resourceName, principal: map(acl.principal) }
  })
  const quotas = access.quotas.map(({ entity, values }) => {
    if (typeof entity.user !== 'string') return { entity, values }
    return {
      entity: { ...entity, user: map(userPrefix + entity.user).slice(userPrefix.length) },
      values,
    }
  })
  return { acls, quotas, unused: [...unused] }
}

/** Writes one entry per line, for review with `grep` and `diff`. */
export function formatAccess({ acls, quotas }: Access): string {
  const lines = (items: readonly object[]): string =>
    items.map(each => `\n    ${JSON.stringify(each)}`).join(',')
  const text = `{\n  "acls": [${lines(acls.map(aclJson))}\n  ],\n  "quotas": [${lines(quotas)}\n  ]\n}\n`
  // Windows PowerShell reencodes redirected output, which would change names outside ASCII.
  return text.replaceAll(
    /[^\n -~]/g,
    unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

/** @throws UsageError naming the first entry that the target would reject or not enforce */
export function parseAccess(text: string, file: string): Access {
  const { acls = [], quotas = [] } = requireObject(parseJson(text, file), file, ['acls', 'quotas'])
  if (!Array.isArray(acls) || !Array.isArray(quotas))
    throw new UsageError(`"acls" and "quotas" in ${file} must be lists.`)
  const entities = new Set<string>()
  return {
    acls: acls.map((each, index) => parseAcl(each, `ACL ${index + 1} in ${file}`)),
    quotas: quotas.map((each, index) =>
      parseQuotas(each, `Quota ${index + 1} in ${file}`, entities),
    ),
  }
}

const aclFields = [
  'permission',
  'principal',
  'operation',
  'resourceType',
  'resourceName',
  'patternType',
  'host',
]

function parseAcl(value: unknown, where: string): Acl {
  const fields = requireObject(value, where, aclFields)
  const { principal, resourceName, host } = fields
  const invalid = (field: string, expected: string): UsageError =>
    new UsageError(
      `${where}: "${field}" must be ${expected}, not ${JSON.stringify(fields[field])}.`,
    )
  const codeOf = (field: string, codes: Readonly<Record<string, number>>): number => {
    const valid = Object.values(codes).filter(
      code => !['any', 'match', 'unknown'].includes(codeName(codes, code)),
    )
    const found = valid.find(code => codeName(codes, code) === fields[field])
    if (found !== undefined) return found
    throw invalid(field, `one of ${valid.map(code => codeName(codes, code)).join(', ')}`)
  }
  // A DENY for another principal type or for an address range would never match.
  if (!isUser(principal)) throw invalid('principal', 'User:NAME')
  if (typeof host !== 'string' || (host !== '*' && isIP(host) === 0))
    throw invalid('host', '* or one IP address')
  if (typeof resourceName !== 'string' || resourceName === '')
    throw invalid('resourceName', 'a name')
  return {
    principal,
    host,
    resourceName,
    resourceType: codeOf('resourceType', resourceTypes),
    patternType: codeOf('patternType', patternTypes),
    operation: codeOf('operation', aclOperations),
    permissionType: codeOf('permission', aclPermissions),
  }
}

function parseQuotas(value: unknown, where: string, entities: Set<string>): Quotas {
  const fields = requireObject(value, where, ['entity', 'values'])
  const entity = requireObject(fields['entity'], `${where}: "entity"`, quotaEntityTypes)
  const values = requireObject(
    fields['values'],
    `${where}: "values"`,
    'ip' in entity ? [ipQuotaKey] : clientQuotaKeys,
  )
  if (Object.values(entity).some(name => name !== null && typeof name !== 'string'))
    throw new UsageError(`${where}: an entity name must be a string, or null for the default.`)
  if (Object.values(values).some(amount => typeof amount !== 'number'))
    throw new UsageError(`${where}: all values must be numbers.`)
  const key = JSON.stringify(entity, [...quotaEntityTypes])
  if (entities.has(key))
    throw new UsageError(`${where} repeats the entity ${key}. Merge the entries.`)
  entities.add(key)
  return { entity, values } as Quotas
}
