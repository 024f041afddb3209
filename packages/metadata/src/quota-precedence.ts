import type { Image } from './image-types.ts'
import { type QuotaEntity, quotaEntityKey } from './security-records.ts'

/** The quota of one kind that holds for a client. */
export interface QuotaInForce {
  readonly value: number
  /** The key of the entity that has the quota. */
  readonly entityKey: string
  /** Clients with the same key share the quota. It is the JSON of `[entityKey, user, clientId]`. */
  readonly bucketKey: string
}

/** A client id may have 32 kB, and is kept with its bucket. Ids that agree in this many characters share one. */
const clientIdLengthMax = 128

/**
 * Finds the most specific entity that has the key, in Kafka's order. A quota of a user is shared by all client ids of
 * that user, and one of a client id by all users. A default gives each name a quota of its own.
 */
export function quotaInForce(
  { clientQuotas }: Pick<Image, 'clientQuotas'>,
  key: string,
  client: { readonly user: string; readonly clientId: string },
): QuotaInForce | null {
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
