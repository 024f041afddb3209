/**
 * Derives journal events for ACLs, users, quotas, tokens and the metadata format. An event's fields
 * (`facts`) are copied one by one, so that credential keys can never leak into an event.
 */
import type { AclFacts } from '@trimaran/common'
import {
  isAdoptionLevel,
  isSchemaIdLevel,
  type Image,
  type MetadataRecord,
  quotaEntityKey,
} from '@trimaran/metadata'
import { truncateText, type EventDrafts } from './derive-drafts.ts'

/** One request may write 10,000 records. An event lists this many and counts all of them. */
const listedMax = 20

const appendIfBelowLimit = <T>(list: readonly T[], item: T): readonly T[] =>
  list.length < listedMax ? [...list, item] : list

export function deriveSecurity(drafts: EventDrafts, record: MetadataRecord, before: Image): void {
  const { clientFacts } = drafts
  if (record.kind === 'acl' || record.kind === 'removeAcl') {
    const acl = record.kind === 'acl' ? record : before.acls.get(record.id)
    if (acl === undefined) return
    const kind = record.kind === 'acl' ? 'acl.created' : 'acl.deleted'
    const { facts } = drafts.getOrCreate(kind, {}, '', () => ({
      ...clientFacts,
      count: 0,
      acls: [],
    }))
    facts.count++
    facts.acls = appendIfBelowLimit(facts.acls, aclFacts(acl))
  } else if (record.kind === 'scramCredential' || record.kind === 'removeScramCredential') {
    const { user: name, mechanism } = record
    const isKnown = before.scramCredentials.get(name)?.has(mechanism) === true
    const change = record.kind !== 'scramCredential' ? 'deleted' : isKnown ? 'replaced' : 'created'
    const { facts } = drafts.getOrCreate('user.changed', {}, '', () => ({
      ...clientFacts,
      count: 0,
      users: [],
    }))
    facts.count++
    facts.users = appendIfBelowLimit(facts.users, { name: truncateText(name), mechanism, change })
  } else if (record.kind === 'clientQuota') {
    const { entity, key, value: to } = record
    const from = before.clientQuotas.get(quotaEntityKey(entity))?.values.get(key) ?? null
    const { facts } = drafts.getOrCreate('quota.changed', {}, '', () => ({
      ...clientFacts,
      count: 0,
      quotas: [],
    }))
    facts.count++
    const names = Object.entries(entity).map(([part, name]) => [
      part,
      truncateText(name as string | null),
    ])
    facts.quotas = appendIfBelowLimit(facts.quotas, {
      entity: Object.fromEntries(names),
      key,
      from,
      to,
    })
  } else if (record.kind === 'delegationToken' || record.kind === 'removeDelegationToken') {
    const isKnown = before.delegationTokens.has(record.tokenId)
    const change = record.kind !== 'delegationToken' ? 'removed' : isKnown ? 'renewed' : 'created'
    drafts.getOrCreate('token.changed', {}, change, () => ({ ...clientFacts, change, count: 0 }))
      .facts.count++
  } else if (
    record.kind === 'featureLevel' &&
    !isSchemaIdLevel(record.name) &&
    !isAdoptionLevel(record.name)
  ) {
    const { name, level } = record
    drafts.getOrCreate('feature.changed', {}, name, () => ({ ...clientFacts, name, level }))
  } else if (record.kind === 'formatVersion') {
    drafts.getOrCreate('format.raised', {}, '', () => ({ version: record.version }))
  }
}

const aclFacts = (acl: AclFacts): AclFacts => ({
  resourceType: acl.resourceType,
  resourceName: truncateText(acl.resourceName),
  patternType: acl.patternType,
  principal: truncateText(acl.principal),
  host: truncateText(acl.host),
  operation: acl.operation,
  permissionType: acl.permissionType,
})
