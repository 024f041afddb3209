/**
 * The metadata records for ACLs, SCRAM credentials, client quotas and delegation tokens, and their
 * representation in the image.
 */
import type { Principal, Uuid } from '@trimaran/common'
import type { Acl, ScramCredential, ScramMechanism } from '@trimaran/protocol'

export type { Acl, ScramCredential, ScramMechanism }

/**
 * A component is null for the default entity, and absent if it does not apply. `ip` cannot be
 * combined with the others.
 */
export interface QuotaEntity {
  readonly user?: string | null
  readonly clientId?: string | null
  readonly ip?: string | null
}

export interface ClientQuota {
  readonly entity: QuotaEntity
  /** The keys are Kafka's, e.g. `producer_byte_rate`. The map is sorted and never empty. */
  readonly values: ReadonlyMap<string, number>
}

/**
 * A token's password is derived from its ID and `delegation.token.secret.key`, and is never stored.
 */
export interface DelegationToken {
  readonly tokenId: string
  readonly owner: Principal
  readonly requester: Principal
  readonly renewers: readonly Principal[]
  readonly issueTimestampMs: number
  readonly expiryTimestampMs: number
  readonly maxTimestampMs: number
}

export type SecurityRecord =
  | ({ readonly kind: 'acl'; readonly id: Uuid } & Acl)
  | { readonly kind: 'removeAcl'; readonly id: Uuid }
  | ({
      readonly kind: 'scramCredential'
      readonly user: string
      readonly mechanism: ScramMechanism
    } & ScramCredential)
  | {
      readonly kind: 'removeScramCredential'
      readonly user: string
      readonly mechanism: ScramMechanism
    }
  /** Written together with the first credential. */
  | { readonly kind: 'scramDecoyKey'; readonly key: Uint8Array }
  | {
      readonly kind: 'clientQuota'
      readonly entity: QuotaEntity
      readonly key: string
      /** Null removes the quota. */
      readonly value: number | null
    }
  /** A record with a known id replaces the token. */
  | ({ readonly kind: 'delegationToken' } & DelegationToken)
  | { readonly kind: 'removeDelegationToken'; readonly tokenId: string }
  /**
   * Marks the users or ACLs from a node's configuration as bootstrapped, which happens only once.
   */
  | { readonly kind: 'initialized'; readonly subject: InitialSubject }

export const initialSubjects = ['scramCredentials', 'acls'] as const
export type InitialSubject = (typeof initialSubjects)[number]

/** A component of an entity in Kafka's requests and records. */
export interface QuotaComponent {
  readonly entityType: string
  readonly entityName: string | null
}

/** Kafka's types of components, with their fields in `QuotaEntity`. */
export const quotaEntityFields: ReadonlyMap<string, keyof QuotaEntity> = new Map([
  ['user', 'user'],
  ['client-id', 'clientId'],
  ['ip', 'ip'],
] as const)

export const toQuotaComponents = (entity: QuotaEntity): QuotaComponent[] =>
  [...quotaEntityFields].flatMap(([entityType, field]) => {
    const entityName = entity[field]
    return entityName === undefined ? [] : [{ entityType, entityName }]
  })

/** Returns undefined if a component is of an unknown type. */
export function toQuotaEntity(components: readonly QuotaComponent[]): QuotaEntity | undefined {
  const entity: { -readonly [K in keyof QuotaEntity]: QuotaEntity[K] } = {}
  for (const { entityType, entityName } of components) {
    const field = quotaEntityFields.get(entityType)
    if (field === undefined) return undefined
    entity[field] = entityName
  }
  return entity
}

/**
 * Returns the key of an entity in `Image.clientQuotas`. Names may hold any character, so JSON
 * separates them.
 */
export const quotaEntityKey = ({ user, clientId, ip }: QuotaEntity): string =>
  JSON.stringify({ user, clientId, ip })
