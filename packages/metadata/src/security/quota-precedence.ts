import type { Image } from '../image/image-types.ts'
import { type QuotaEntity, quotaEntityKey } from './security-records.ts'

/** The quota of one kind that applies to a client. */
export interface EffectiveQuota {
  readonly value: number
  /** The key of the entity that has the quota. */
  readonly entityKey: string
  /** Clients with the same key share the quota. It is the JSON of `[entityKey, user, clientId]`. */
  readonly bucketKey: string
}

/**
 * A client ID can be 32 kB and is stored with its bucket, so IDs with the same prefix of this
 * length share a bucket.
 */
const clientIdLengthMax = 128

/**
 * Finds the most specific entity with a quota for the key, in Kafka's order of precedence. A user
 * quota is shared by all of that user's client IDs, and a client ID quota by all users. A default
 * quota applies to each name separately.
 */
export function effectiveQuota(
  { clientQuotas }: Pick<Image, 'clientQuotas'>,
  key: string,
  client: { readonly user: string; readonly clientId: string },
): EffectiveQuota | null {
  const { user, clientId } = client
  const entities: readonly QuotaEntity[] = [
    { user, clientId },
    { user, clientId: null },
    { user },
    { user: null, clientId },
    { user: null, clientId: null },
    { user: null },
    { clientId },
    { clientId: null },
  ]
  for (const entity of entities) {
    const entityKey = quotaEntityKey(entity)
    const value = clientQuotas.get(entityKey)?.values.get(key)
    if (value === undefined) continue
    const bucketKey = JSON.stringify([
      entityKey,
      entity.user === undefined ? '' : user,
      entity.clientId === undefined ? '' : clientId.slice(0, clientIdLengthMax),
    ])
    return { value, entityKey, bucketKey }
  }
  return null
}
