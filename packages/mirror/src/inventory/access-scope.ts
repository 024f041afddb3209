/** Decides which ACLs, quotas and users belong to a mirror's selection. */
import { isDeny } from '@trimaran/admin/declarative/access'
import type { QuotaEntity } from '@trimaran/admin/quotas'
import { userPrincipal } from '@trimaran/common'
import type { Selection } from '@trimaran/metadata/mirror-inventory'
import { type Acl, patternTypes, resourceTypes } from '@trimaran/protocol'
import { indexPatterns } from '../plan/selection.ts'
import { isListed } from './items.ts'

/** The default entity is `*`, as in `trimaran quotas`. */
export const quotaName = (entity: QuotaEntity): string =>
  Object.entries(entity)
    .map(([type, name]) => `${type}=${name ?? '*'}`)
    .toSorted()
    .toReversed()
    .join(',')

const everyone = userPrincipal('*')

const patternOf = ({ resourceName, patternType }: Acl): string =>
  patternType === patternTypes.prefixed ? `${resourceName}*` : resourceName

/**
 * A mirror of all topics covers all principals. Otherwise, it covers those with a rule for one of
 * its topics, unless the source's rules are unknown. The target's rules count too, so that a
 * revoked principal is covered.
 */
export function accessScope(
  { topics, exclude }: Selection,
  acls: { readonly source: readonly Acl[]; readonly target: readonly Acl[] },
) {
  const [selected, excluded] = [indexPatterns(topics), indexPatterns(exclude)]
  const items = exclude.filter(each => each.includes(':'))
  const isOnTopic = (acl: Acl): boolean => acl.resourceType === resourceTypes.topic
  const isOnSelectedTopic = (acl: Acl): boolean =>
    isOnTopic(acl) && selected.overlaps(patternOf(acl)) && !excluded.contains(patternOf(acl))
  const coversAll = topics.includes('*')
  const all = [...acls.source, ...acls.target]
  const principals = new Set(all.filter(isOnSelectedTopic).map(each => each.principal))
  const hasPrincipal = (principal: string): boolean => coversAll || principals.has(principal)
  const hasAllUsers = coversAll || acls.source.length === 0 || principals.has(everyone)
  const hasUser = (name: string): boolean => hasAllUsers || principals.has(userPrincipal(name))
  return {
    acl: (acl: Acl): boolean =>
      (isOnTopic(acl) ? isOnSelectedTopic(acl) : hasPrincipal(acl.principal)) &&
      !isListed(items, 'acl', acl.principal),
    user: (name: string): boolean => hasUser(name) && !isListed(items, 'user', name),
    quota: (entity: QuotaEntity): boolean =>
      (typeof entity.user === 'string' ? hasUser(entity.user) : coversAll) &&
      !isListed(items, 'quota', quotaName(entity)),
  }
}

/** Returns the rules in scope, and the DENY rules without which those would allow more. */
export function withRestrictions(acls: readonly Acl[], isInScope: (acl: Acl) => boolean): Acl[] {
  const { own = [], others = [] } = Object.groupBy(acls, acl => (isInScope(acl) ? 'own' : 'others'))
  const keyOf = ({ resourceType }: Acl, principal: string): string => `${resourceType} ${principal}`
  const allowed = own
    .filter(each => !isDeny(each))
    .flatMap(acl => [acl.principal, 'any'].map(each => ({ key: keyOf(acl, each), acl })))
  const indexes = new Map(
    Array.from(
      Map.groupBy(allowed, each => each.key),
      ([key, entries]) => [key, indexPatterns(entries.map(each => patternOf(each.acl)))],
    ),
  )
  const restricts = (deny: Acl): boolean =>
    (deny.principal === everyone ? ['any'] : [deny.principal, everyone]).some(each =>
      indexes.get(keyOf(deny, each))?.overlaps(patternOf(deny)),
    )
  return [...own, ...others.filter(each => isDeny(each) && restricts(each))]
}
