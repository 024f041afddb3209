/**
 * Writes backups of the cluster metadata to the cluster's tier. A tier is one cluster's key prefix
 * in the bucket; an inherited tier is an earlier one that it still reads after a restore, fork or
 * quorum recovery.
 */
import { schedulerOf } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { encodeSnapshotInSlices, enforcesSubnets, type Image, type Tier } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { encodeDocument, encodeJson } from '../format/document.ts'
import { readOwner } from '../ownership/owner-object.ts'
import { activeTier } from '../ownership/tier-updates.ts'
import {
  backupSuffix,
  findNewestBackup,
  type MetadataBackup,
  metadataPrefix,
  newBackupName,
  readMetadataBackup,
  retentionDefaults,
  type StaticConfig,
} from './format.ts'

/** A change to these fields may revoke access, so it is backed up immediately. */
const accessFields = ['acls', 'scramCredentials', 'delegationTokens'] as const
/**
 * A change to these fields is backed up within a task interval. Operators change them rarely, and a
 * restore cannot infer them from other objects.
 */
const adminFields = ['configs', 'featureLevels', 'clientQuotas', ...accessFields] as const
/**
 * These fields change with every election, upload or block of producer IDs, so their backup waits
 * for half the recovery point objective.
 */
const routineFields = ['topicsById', 'remoteLogs', 'nextProducerId'] as const

function hasAdminChange(before: Image, after: Image): boolean {
  if (before.tier?.id !== after.tier?.id) return true
  if (adminFields.some(field => before[field] !== after[field])) return true
  if (before.topicsById === after.topicsById) return false
  for (const { id, partitions } of after.topicsById.values())
    if (before.topicsById.get(id)?.partitions.length !== partitions.length) return true
  return before.topicsById.size !== after.topicsById.size
}

/**
 * Backs up the cluster metadata. The holder of the tier's ownership lease does so periodically, but
 * any broker may, because the backup of a newer image always has a higher key.
 */
export class MetadataBackupWriter {
  readonly #context: TierContext
  readonly #staticConfig: StaticConfig
  #backedUpImage: Image | null = null
  #writtenKey: string | null = null
  #upToDateAtMs: number

  constructor(context: TierContext, staticConfig: StaticConfig) {
    this.#context = context
    this.#staticConfig = staticConfig
    this.#upToDateAtMs = context.clock.monotonicMs()
  }

  /** The key of the last backup that this writer has completed. */
  get writtenKey(): string | null {
    return this.#writtenKey
  }

  /** Makes a backup due now, because the bucket has lost the last one. */
  rewrite(): void {
    this.#backedUpImage = null
  }

  get hasAccessChange(): boolean {
    const [backedUp, image] = [this.#backedUpImage, this.#context.image()]
    // Enforcing subnets gives a stored DENY its effect without a change to the ACLs.
    if (backedUp === null || enforcesSubnets(backedUp) !== enforcesSubnets(image)) return true
    return accessFields.some(field => backedUp[field] !== image[field])
  }

  pendingAgeMs(): number {
    const [backedUp, image] = [this.#backedUpImage, this.#context.image()]
    const nowMs = this.#context.clock.monotonicMs()
    if (
      backedUp !== null &&
      routineFields.every(field => backedUp[field] === image[field]) &&
      !hasAdminChange(backedUp, image)
    )
      this.#upToDateAtMs = nowMs
    return nowMs - this.#upToDateAtMs
  }

  get hasWritten(): boolean {
    return this.#backedUpImage !== null
  }

  needsBackup(): boolean {
    if (this.#backedUpImage === null || hasAdminChange(this.#backedUpImage, this.#context.image()))
      return true
    return this.pendingAgeMs() >= this.#context.config().recoveryPointMs / 2
  }

  async write(verifyOwnership: () => Promise<void>): Promise<void> {
    const context = this.#context
    const { clock, store } = context
    await verifyOwnership()
    const [image, tier] = [context.image(), activeTier(context)]
    const [startedMs, writtenWallMs] = [clock.monotonicMs(), clock.wallMs()]
    const previousKey = await findNewestBackup(store, metadataPrefix(tier.id))
    // A cluster that has never had a topic may be waiting for a restore, which replaces its tier.
    if (previousKey !== null || image.topicsById.size > 0) {
      const name =
        metadataPrefix(tier.id) + newBackupName(tier.lease.counter, image.endOffset, context.random)
      const backup: MetadataBackup = {
        clusterId: context.clusterId,
        writtenWallMs,
        metadataOffset: image.endOffset,
        snapshotKey: `${name}.snapshot`,
        topicCount: image.topicsById.size,
        hasAuthorizer: this.#staticConfig.hasAuthorizer,
        initialSalts: this.#staticConfig.credentials?.initialSalts() ?? [],
        retentionDefaults: retentionDefaults(image, this.#staticConfig),
        inherited: await this.#inheritedTokens(tier, previousKey),
      }
      const snapshot = await schedulerOf(clock).run(
        { name: 'backup' },
        encodeSnapshotInSlices(image, 1),
      )
      if (context.image().tier?.id !== tier.id) return
      await store.put(backup.snapshotKey, [encodeDocument('metadata', snapshot)])
      await verifyOwnership()
      if (context.image().tier?.id !== tier.id) return
      await store.put(name + backupSuffix, [encodeJson('metadata-backup', backup)])
      this.#writtenKey = name + backupSuffix
    }
    this.#backedUpImage = image
    this.#upToDateAtMs = startedMs
  }

  async #inheritedTokens(
    tier: Tier,
    previousKey: string | null,
  ): Promise<MetadataBackup['inherited']> {
    const { store, logEvent } = this.#context
    if (tier.inherited.length === 0) return []
    try {
      if (previousKey !== null) return (await readMetadataBackup(store, previousKey)).inherited
      return await Promise.all(
        tier.inherited.map(async ({ id }) => ({
          id,
          token: (await readOwner(store, id))?.token ?? null,
        })),
      )
    } catch (err) {
      if (!(err instanceof ObjectStoreError) || err.reason !== 'corrupt') throw err
      logEvent(
        'warn',
        'cannot read which earlier clusters this backup continues, so a restore may need --tier ID to select it',
        { err },
      )
      return tier.inherited.map(({ id }) => ({ id, token: null }))
    }
  }
}
