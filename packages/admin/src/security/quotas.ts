import type { ClusterClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { requireSuccess } from '../client.ts'

export const quotaEntityTypes = ['user', 'client-id', 'ip'] as const
export type QuotaEntityType = (typeof quotaEntityTypes)[number]

/** The clients that a quota applies to. A null name means the default for that type. */
export type QuotaEntity = { readonly [Type in QuotaEntityType]?: string | null }

/**
 * The quota keys for users and client ids. IP addresses only support `connection_creation_rate`.
 */
export const clientQuotaKeys = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
] as const
export const ipQuotaKey = 'connection_creation_rate'

export interface Quotas {
  readonly entity: QuotaEntity
  readonly values: Readonly<Record<string, number>>
}

const matchTypes = { exact: 0, default: 1, any: 2 }

/** Matches entities with these types. An undefined name matches every entity of its type. */
export type QuotaFilter = readonly (readonly [QuotaEntityType, string | null | undefined])[]

/** If `isStrict` is set, entities with additional types are excluded. */
export async function describeQuotas(
  client: ClusterClient,
  filter: QuotaFilter,
  isStrict: boolean,
): Promise<Quotas[]> {
  const components = filter.map(([entityType, name]) => ({
    entityType,
    matchType: matchTypes[name === undefined ? 'any' : name === null ? 'default' : 'exact'],
    match: name ?? null,
  }))
  const response = await client.request(apis.describeClientQuotas, { components, strict: isStrict })
  requireSuccess(response)
  const order = ({ entity }: Quotas): string =>
    JSON.stringify(quotaEntityTypes.map(type => entity[type]))
  return (response.entries ?? [])
    .map(({ entity, values }) => ({
      entity: Object.fromEntries(entity.map(each => [each.entityType, each.entityName])),
      values: Object.fromEntries(values.map(({ key, value }) => [key, value])),
    }))
    .toSorted((a, b) => (order(a) < order(b) ? -1 : 1))
}

export const toQuotaFilter = (entity: QuotaEntity): QuotaFilter =>
  quotaEntityTypes.filter(type => type in entity).map(type => [type, entity[type]])

/** The value null removes a quota. */
export async function alterQuotas(
  client: ClusterClient,
  entity: QuotaEntity,
  changes: readonly (readonly [key: string, value: number | null])[],
): Promise<void> {
  const entry = {
    entity: toQuotaFilter(entity).map(([entityType, name]) => ({
      entityType,
      entityName: name ?? null,
    })),
    ops: changes.map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
  }
  const request = { entries: [entry], validateOnly: false }
  for (const each of (await client.request(apis.alterClientQuotas, request)).entries)
    requireSuccess(each)
}
