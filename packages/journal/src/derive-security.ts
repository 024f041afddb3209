/**
 * Derives events for ACLs, users, quotas, tokens and the metadata format. Facts are copied field by
 * field, so that credential keys can never leak into an event.
 */
import type { AclFacts } from '@trimaran/common'
import { type Image, type MetadataRecord, quotaEntityKey } from '@trimaran/metadata'
import { cut, type Drafts } from './derive-drafts.ts'

/** One request may write 10,000 records. An event lists this many and counts all of them. */
const namedMax = 20

const withOne = <T>(list: readonly T[], item: T): readonly T[] =>
  list.length < namedMax ? [...list, item] : list

export function deriveSecurity(drafts: Drafts, record: MetadataRecord, before: Image): void {
  const { asked } = drafts
  if (record.kind === 'acl' || record.kind === 'removeAcl') {
    const acl = record.kind === 'acl' ? record : before.acls.get(record.id)
    if (acl === undefined) return
    const kind = record.kind === 'acl' ? 'acl.created' : 'acl.deleted'
    const { facts } = drafts.of(kind, {}, '', () => ({ ...asked, count: 0, acls: [] }))
    facts.count++
    facts.acls = withOne(facts.acls, factsOf(acl))
  } else if (record.kind === 'scramCredential' || record.kind === 'removeScramCredential') {
    const { user: name, mechanism } = record
    const isKnown = before.scramCredentials.get(name)?.has(mechanism) === true
    const change = record.kind !== 'scramCredential' ? 'deleted' : isKnown ? 'replaced' : 'created'
    const { facts } = drafts.of('user.changed', {}, '', () => ({ ...asked, count: 0, users: [] }))
    facts.count++
    facts.users = withOne(facts.users, { name: cut(name), mechanism, change })
  } else if (record.kind === 'clientQuota') {
    const { entity, key, value: to } = record
    const from = before.clientQuotas.get(quotaEntityKey(entity))?.values.get(key) ?? null
    const { facts } = drafts.of('quota.changed', {}, '', () => ({ ...asked, count: 0, quotas: [] }))
    facts.count++
    const names = Object.entries(entity).map(([part, name]) => [part, cut(name as string | null)])
    facts.quotas = withOne(facts.quotas, { entity: Object.fromEntries(names), key, from, to })
  } else if (record.kind === 'delegationToken' || record.kind === 'removeDelegationToken') {
    const isKnown = before.delegationTokens.has(record.tokenId)
    const change = record.kind !== 'delegationToken' ? 'removed' : isKnown ? 'renewed' : 'created'
    drafts.of('token.changed', {}, change, () => ({ ...asked, change, count: 0 })).facts.count++
  } else if (record.kind === 'featureLevel') {
    const { name, level } = record
    drafts.of('feature.changed', {}, name, () => ({ ...asked, name, level }))
  } else if (record.kind === 'formatVersion') {
    drafts.of('format.raised', {}, '', () => ({ version: record.version }))
  }
}

const factsOf = (acl: AclFacts): AclFacts => ({
  resourceType: acl.resourceType,
  resourceName: cut(acl.resourceName),
  patternType: acl.patternType,
  principal: cut(acl.principal),
  host: cut(acl.host),
  operation: acl.operation,
  permissionType: acl.permissionType,
})
