/** Exports ACLs and quotas as a script of `trimaran acls` and `trimaran quotas` commands. */
import { aclJson } from '@trimaran/admin/acl-text'
import {
  cliAclWording,
  describeAclMistake,
  describeQuotaMistake,
} from '@trimaran/admin/name-checks'
import { quotaEntityTypes, type Quotas } from '@trimaran/admin/quotas'
import { printable, printableJson, printableShellQuote } from '@trimaran/common/printable'
import { UsageError } from '@trimaran/common/tool'
import { canMatchHost } from '@trimaran/metadata'
import {
  type Acl,
  clusterResourceName,
  hasSubnet,
  isOperationOf,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'

interface Access {
  readonly acls: readonly Acl[]
  readonly quotas: readonly Quotas[]
}

const userPrefix = 'User:'
const isUser = (principal: unknown): principal is string =>
  typeof principal === 'string' && principal.startsWith(userPrefix) && principal !== userPrefix

export function parsePrincipalMap(text: string, file: string): Map<string, string> {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch (error) {
    throw new UsageError(`${file} is not valid JSON: ${(error as Error).message}`)
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw new UsageError(`${file} must be a JSON object.`)
  // A DENY for everyone would then restrict only one user.
  if ('User:*' in parsed) throw new UsageError(`${file} must not map the wildcard "User:*".`)
  for (const [from, to] of Object.entries(parsed))
    // Mapping a user to the wildcard would grant its permissions to everyone.
    if (!isUser(to) || to === 'User:*')
      throw new UsageError(`${file} must map "${from}" to one user, such as "User:alice".`)
  return new Map(Object.entries(parsed))
}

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

/** Returns null if no command has exactly this meaning. */
function aclCommand(entry: Acl): string[] | null {
  if (!canMatchHost(entry) || !isOperationOf(entry.resourceType, entry.operation)) return null
  const acl = aclJson(entry)
  const { permission, principal, operation, resourceType, resourceName: name, patternType } = acl
  if (!isUser(principal)) return null
  const command = ['acls', permission, principal, operation, `--host=${acl.host}`]
  if (describeAclMistake(entry, cliAclWording) !== null) command.push('--exact')
  if (resourceType === 'cluster' && name === clusterResourceName) return [...command, '--cluster']
  if (!['topic', 'group', 'transactional-id'].includes(resourceType)) return null
  if (patternType === 'prefixed') return [...command, `--${resourceType}=${name}*`]
  return patternType === 'literal' ? [...command, `--${resourceType}=${name}`, '--literal'] : null
}

function quotaCommand({ entity, values }: Quotas): string[] | null {
  const names = Object.entries(entity)
  // The command reads `*` as the default entity, and removes `User:` from a name.
  if (names.some(([, name]) => name === '*') || entity.user?.startsWith(userPrefix)) return null
  // A vendor's entity type or key must not become another option of the command.
  if (names.some(([type]) => !quotaEntityTypes.some(each => each === type))) return null
  if (Object.keys(values).some(key => key.startsWith('-'))) return null
  const settings = Object.entries(values).map(each => each.join('='))
  if (describeQuotaMistake(entity) !== null) settings.push('--exact')
  return ['quotas', 'set', ...names.map(([type, name]) => `--${type}=${name ?? '*'}`), ...settings]
}

/** An entry that no command can apply stops the script before any change, as it may be a DENY. */
export function formatAccessScript(
  access: Access,
  enforcesSubnets = false,
): { script: string; unsupported: string[] } {
  const unsupported: string[] = []
  const commands: string[] = []
  const add = (entry: object, words: string[] | null): void => {
    // Control characters could hide a part of the script from its reviewer.
    if (words?.every(word => printable(word) === word))
      commands.push(`trimaran ${words.map(printableShellQuote).join(' ')} "$@"`)
    else unsupported.push(printableJson(JSON.stringify(entry)))
  }
  const entityOf = ({ entity }: Quotas): string => JSON.stringify(entity, [...quotaEntityTypes])
  // The principal map can merge users, whose quotas would overwrite each other.
  for (const merged of Map.groupBy(access.quotas, entityOf).values())
    for (const quotas of merged) add(quotas, merged.length === 1 ? quotaCommand(quotas) : null)
  // A failure must not leave an ALLOW without the DENY that restricts it.
  for (const isAllow of [false, true])
    for (const acl of access.acls)
      if ((aclJson(acl).permission === 'allow') === isAllow)
        // A subnet that had no effect on the source must not gain one without review.
        add(aclJson(acl), hasSubnet(acl) && !enforcesSubnets ? null : aclCommand(acl))
  const rejections = unsupported.map(entry => {
    const advice = `Apply or replace this entry manually, then delete its line: ${entry}`
    return `printf '%s\\n' ${printableShellQuote(advice)} >&2; exit 1`
  })
  return { script: ['#!/bin/sh', 'set -e', ...rejections, ...commands, ''].join('\n'), unsupported }
}
