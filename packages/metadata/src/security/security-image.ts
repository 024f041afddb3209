/** Replays security records into an image, and generates them from an image for snapshots. */
import { assert, unreachable, type Uuid } from '@trimaran/common'
import { createEditor } from '../image/image.ts'
import type { SecurityImage } from '../image/image-types.ts'
import type { MapEditor } from '../image/persistent-map.ts'
import { quotaEntityKey } from './security-records.ts'
import type {
  Acl,
  ClientQuota,
  DelegationToken,
  InitialSubject,
  ScramCredential,
  ScramMechanism,
  SecurityRecord,
} from './security-records.ts'

const sorted = <K extends string, V>(entries: Iterable<[K, V]>): [K, V][] =>
  [...entries].toSorted(([a], [b]) => (a < b ? -1 : 1))

/** Returns a sorted copy of the map with the key set, or removed if the value is null. */
function withEntry<K extends string, V>(
  map: ReadonlyMap<K, V> | undefined,
  key: K,
  value: V | null,
): ReadonlyMap<K, V> {
  const copy = new Map(map)
  if (value === null) copy.delete(key)
  else copy.set(key, value)
  return new Map(sorted(copy))
}

/** The security state of an image under construction. */
export class MutableSecurityImage implements SecurityImage {
  readonly acls: MapEditor<Uuid, Acl>
  readonly scramCredentials: MapEditor<string, ReadonlyMap<ScramMechanism, ScramCredential>>
  readonly clientQuotas: MapEditor<string, ClientQuota>
  readonly delegationTokens: MapEditor<string, DelegationToken>
  scramDecoyKey: Uint8Array | null
  initialized: readonly InitialSubject[]

  constructor(base: SecurityImage) {
    this.acls = createEditor(base.acls)
    this.scramCredentials = createEditor(base.scramCredentials)
    this.clientQuotas = createEditor(base.clientQuotas)
    this.delegationTokens = createEditor(base.delegationTokens)
    this.scramDecoyKey = base.scramDecoyKey
    this.initialized = base.initialized
  }

  protected freezeSecurity(): SecurityImage {
    return {
      acls: this.acls.freeze(),
      scramCredentials: this.scramCredentials.freeze(),
      clientQuotas: this.clientQuotas.freeze(),
      delegationTokens: this.delegationTokens.freeze(),
      scramDecoyKey: this.scramDecoyKey,
      initialized: this.initialized,
    }
  }

  replaySecurity(record: SecurityRecord): void {
    switch (record.kind) {
      case 'acl': {
        const { kind: _kind, id, ...acl } = record
        assert(!this.acls.has(id), `ACL id ${id} is already in use`)
        return void this.acls.set(id, acl)
      }
      case 'removeAcl':
        return assert(this.acls.delete(record.id), `ACL ${record.id} does not exist`)
      case 'scramCredential': {
        const { kind: _kind, user, mechanism, ...credential } = record
        return this.#setCredential(user, mechanism, credential)
      }
      case 'removeScramCredential':
        assert(
          this.scramCredentials.get(record.user)?.has(record.mechanism) === true,
          'cannot remove a SCRAM credential that does not exist',
        )
        return this.#setCredential(record.user, record.mechanism, null)
      case 'scramDecoyKey':
        this.scramDecoyKey = record.key
        return
      case 'clientQuota': {
        const key = quotaEntityKey(record.entity)
        const values = withEntry(this.clientQuotas.get(key)?.values, record.key, record.value)
        if (values.size === 0) return void this.clientQuotas.delete(key)
        return void this.clientQuotas.set(key, { entity: record.entity, values })
      }
      case 'delegationToken': {
        const { kind: _kind, ...token } = record
        return void this.delegationTokens.set(token.tokenId, token)
      }
      case 'removeDelegationToken':
        return assert(
          this.delegationTokens.delete(record.tokenId),
          'cannot remove an unknown token',
        )
      case 'initialized':
        assert(
          !this.initialized.includes(record.subject),
          `${record.subject} are already initialized`,
        )
        this.initialized = [...this.initialized, record.subject].toSorted()
        return
      default:
        unreachable(record)
    }
  }

  #setCredential(user: string, mechanism: ScramMechanism, value: ScramCredential | null): void {
    const credentials = withEntry(this.scramCredentials.get(user), mechanism, value)
    if (credentials.size === 0) this.scramCredentials.delete(user)
    else this.scramCredentials.set(user, credentials)
  }
}

/**
 * Returns the records that rebuild the image's security state. The maps already iterate in a
 * deterministic order, and sorting 100,000 entries would block the event loop.
 */
export function* securityRecords(image: SecurityImage): Iterable<SecurityRecord> {
  for (const subject of image.initialized) yield { kind: 'initialized', subject }
  for (const [id, acl] of image.acls) yield { kind: 'acl', id, ...acl }
  if (image.scramDecoyKey !== null) yield { kind: 'scramDecoyKey', key: image.scramDecoyKey }
  for (const [user, credentials] of image.scramCredentials) {
    for (const [mechanism, credential] of credentials) {
      yield { kind: 'scramCredential', user, mechanism, ...credential }
    }
  }
  for (const [, { entity, values }] of image.clientQuotas) {
    for (const [key, value] of values) yield { kind: 'clientQuota', entity, key, value }
  }
  for (const [, token] of image.delegationTokens) {
    yield { kind: 'delegationToken', ...token }
  }
}
