/** Decides which ACLs, quotas and users belong to a mirror's selection. */
import type { QuotaEntity } from '@trimaran/admin/quotas'
import { userPrincipal } from '@trimaran/common'
import type { Selection } from '@trimaran/metadata/mirror-inventory'
import { type Acl, patternTypes, resourceTypes } from '@trimaran/protocol'
import { isListed } from './items.ts'

/** The default entity is `*`, as in `trimaran quotas`. */
export const quotaName = (entity: QuotaEntity): string =>
  Object.entries(entity)
    .map(([type, name]) => `${type}=${name ?? '*'}`)
    .toSorted()
    .toReversed()
    .join(',')

/** Tests names against many patterns, most of which are plain names. */
function indexPatterns(patterns: readonly string[]) {
  const names = new Set(patterns)
  const prefixes = patterns.flatMap(each => (each.endsWith('*') ? each.slice(0, -1) : []))
  const contains = (pattern: string): boolean =>
    names.has(pattern) || prefixes.some(prefix => pattern.startsWith(prefix))
  const overlaps = (pattern: string): boolean =>
    contains(pattern) ||
    (pattern.endsWith('*') && patterns.some(each => each.startsWith(pattern.slice(0, -1))))
  return { contains, overlaps }
}

const patternOf = ({ resourceName, patternType }: Acl): string =>
  patternType === patternTypes.prefixed ? `${resourceName}*` : resourceName

/**
 * A mirror of all topics covers all principals. Otherwise, it covers those with a rule for one of
 * its topics. `acls` are the rules of both clusters, so that a revoked principal is covered too.
 */
export function accessScope({ topics, exclude }: Selection, acls: readonly Acl[]) {
  const [selected, excluded] = [indexPatterns(topics), indexPatterns(exclude)]
  const isOnTopic = (acl: Acl): boolean => acl.resourceType === resourceTypes.topic
  const isOnSelectedTopic = (acl: Acl): boolean =>
    isOnTopic(acl) && selected.overlaps(patternOf(acl)) && !excluded.contains(patternOf(acl))
  const coversAll = topics.includes('*')
  const principals = new Set(acls.filter(isOnSelectedTopic).map(each => each.principal))
  const hasPrincipal = (principal: string): boolean => coversAll || principals.has(principal)
  const hasUser = (name: string): boolean =>
    hasPrincipal(userPrincipal(name)) || principals.has(userPrincipal('*'))
  return {
    acl: (acl: Acl): boolean =>
      (isOnTopic(acl) ? isOnSelectedTopic(acl) : hasPrincipal(acl.principal)) &&
      !isListed(exclude, 'acl', acl.principal),
    user: (name: string): boolean => hasUser(name) && !isListed(exclude, 'user', name),
    quota: (entity: QuotaEntity): boolean =>
      (coversAll || (typeof entity.user === 'string' && hasUser(entity.user))) &&
      !isListed(exclude, 'quota', quotaName(entity)),
  }
}
