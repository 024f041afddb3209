/**
 * The only objects in a tier (one cluster's key prefix in the bucket) that are overwritten: `owner`
 * holds the ownership lease (lease.ts), `conflict` shows that another cluster uses the tier
 * (conflict-markers.ts), and `probe` tests conditional writes.
 */
import { randomUuid } from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import type { Image, Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { decodeJson, encodeJson } from '../format/document.ts'
import { nullIfLost } from '../operational-error.ts'

export const ownerKey = (tierId: string): string => `${tierId}/owner`
export const conflictKey = (tierId: string): string => `${tierId}/conflict`

/**
 * What the bucket had when a tier's owner object was created. It orders tiers without comparing the
 * clocks of different clusters.
 */
export interface TierOrigin {
  /** By tier ID: the token in each inherited tier's owner object, if that was readable. */
  readonly inheritedTokens: Readonly<Record<string, string>>
  /** The other tiers with a common ancestor that a copy of some disks had created. */
  readonly copyIds: readonly string[]
}

export interface Owner {
  /**
   * The lease token. It never repeats, so neither does the object's version, and a delayed
   * conditional PUT always fails.
   */
  readonly token: string
  /** The token that this version replaced. Earlier releases omit it. */
  readonly previousToken?: string | undefined
  /** The writer's tier. It differs from the tier in the key after `trimaran tier take-over`. */
  readonly tierId: string
  /** The earlier tiers that the writer still reads, after a restore, fork or quorum recovery. */
  readonly inheritedIds: readonly string[]
  /** The first log directory of each broker. A restored copy of the cluster has other ones. */
  readonly directoryIds: readonly string[]
  /** When the writer's first version of this object was written. */
  readonly createdWallMs: number
  readonly writtenWallMs: number
  /** How often the writer renews its lease. Earlier releases omit it. */
  readonly taskIntervalMs?: number
  /** The tier was created by a node that had started from copied files. */
  readonly isCreatedByCopy?: boolean | undefined
  /** Absent if the tier inherits none or could not read them. Earlier releases drop it. */
  readonly origin?: TierOrigin | undefined
}

export const directoryIdsOf = ({ brokers }: Image): string[] =>
  [...brokers.values()].flatMap(({ logDirs }) => logDirs.slice(0, 1))

export function encodeOwner(
  context: TierContext,
  tier: Tier,
  token: string,
  previous: Owner | null = null,
  origin = previous?.origin,
): Uint8Array {
  const writtenWallMs = context.clock.wallMs()
  const owner: Owner = {
    token,
    previousToken: previous?.token,
    tierId: tier.id,
    inheritedIds: tier.inherited.map(({ id }) => id),
    directoryIds: directoryIdsOf(context.image()),
    createdWallMs: previous?.createdWallMs ?? writtenWallMs,
    writtenWallMs,
    taskIntervalMs: context.config().taskIntervalMs,
    isCreatedByCopy: previous === null ? context.mayBeClone : previous.isCreatedByCopy,
    origin,
  }
  return encodeJson('owner', owner)
}

export type StoredOwner = Owner & { readonly version: string }

export const readIntactOwner = (store: ObjectStore, tierId: string): Promise<StoredOwner | null> =>
  readOwner(store, tierId).catch(nullIfLost)

export async function readOwner(store: ObjectStore, tierId: string): Promise<StoredOwner | null> {
  const key = ownerKey(tierId)
  const object = await store.get(key)
  if (object === null) return null
  try {
    const owner = decodeJson('owner', object.bytes, store.location + key) as Owner
    return { ...owner, version: object.version }
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error
    const message = `${error.message} Alternatively, \`trimaran tier take-over\` replaces it.`
    throw new ObjectStoreError(error.reason, message)
  }
}

/**
 * Throws unless the store enforces conditional PUTs. Some S3-compatible stores ignore the
 * conditions, which would let two clusters both renew the lease. Others always reject them, so
 * that no cluster could.
 */
export async function probeConditionalWrites(context: TierContext, tierId: string): Promise<void> {
  const { store, random } = context
  const key = `${tierId}/probe`
  const writeOnce = (version: string | null): Promise<boolean> =>
    store.putIf(key, encodeJson('probe', randomUuid(random)), version)
  // MinIO sometimes resets a connection during the probe. Stores do not retry conditional writes.
  const write = (version: string | null): Promise<boolean> =>
    writeOnce(version).catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError) || error.reason !== 'unavailable') throw error
      return writeOnce(version)
    })

  const unsupported = (problem: string): ObjectStoreError =>
    new ObjectStoreError(
      'misconfigured',
      `The object store at ${store.location} ${problem}. Tiered storage ` +
        'needs If-Match and If-None-Match on PUT. Upgrade the store, or use another one.',
    )

  const isCreated = await write(null)
  const object = await store.get(key)
  if (object === null)
    throw unsupported(isCreated ? 'does not return a new object' : 'rejects a valid If-None-Match')
  // The write may also lose to another broker's probe, but the version has then changed.
  if (!(await write(object.version)) && (await store.get(key))?.version === object.version)
    throw unsupported('rejects a valid If-Match')
  if (!(await write(object.version)) && !(await write(null))) return
  throw unsupported('does not enforce conditional writes')
}
