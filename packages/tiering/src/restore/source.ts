/** Chooses which tier to restore. A bucket can have several: each is one cluster's key prefix. */
import type { ObjectStore } from '@trimaran/common/object-store'
import { findMetadataBackup, type MetadataBackup, topicBackupsPrefix } from '../backup/format.ts'
import { hasObjects, listDirectories } from '../format/discovery.ts'
import { topicsPrefix } from '../format/keys.ts'
import { readIntactOwner, readOwner } from '../ownership/owner-object.ts'
import { objectLocation } from '../format/document.ts'

/** A restore that cannot start until the operator changes something. */
export class RestoreError extends Error {
  override readonly name = 'RestoreError'
}

export interface RestoreSource {
  readonly tierId: string
  readonly backup: MetadataBackup
}

async function readSource(store: ObjectStore, tierId: string): Promise<RestoreSource | null> {
  const backup = await findMetadataBackup(store, tierId)
  return backup && { tierId, backup }
}

const hasRecords = async (store: ObjectStore, tierId: string): Promise<boolean> =>
  (await hasObjects(store, topicsPrefix(tierId))) || hasObjects(store, topicBackupsPrefix(tierId))

/**
 * True if another tier has taken this one over. Without a takeover, nothing distinguishes a real
 * restore from a trial, so the operator must choose.
 */
async function isSuperseded(
  store: ObjectStore,
  { tierId }: RestoreSource,
  all: readonly RestoreSource[],
): Promise<boolean> {
  if (!isInherited(tierId, all)) return false
  const owner = await readIntactOwner(store, tierId)
  return owner !== null && owner.tierId !== tierId && all.some(each => each.tierId === owner.tierId)
}

const isInherited = (tierId: string, all: readonly RestoreSource[]): boolean =>
  all.some(({ backup }) => backup.inherited.some(({ id }) => id === tierId))

function warnIfCopy(
  { tierId, backup }: RestoreSource,
  all: readonly RestoreSource[],
  warnings: string[],
): void {
  const parent = backup.inherited.at(-1)
  if (parent === undefined || !all.some(each => each.tierId === parent.id)) return
  warnings.push(
    `Tier ID ${tierId} continues ${parent.id} after a restore, fork or quorum recovery. If that was only a trial, use --tier ${parent.id}.`,
  )
}

function describeChoices(sources: readonly RestoreSource[]): string {
  const newestMs = Math.max(...sources.map(({ backup }) => backup.writtenWallMs))
  const lines = sources.map(({ tierId, backup }) => {
    const minutes = Math.ceil((newestMs - backup.writtenWallMs) / 60_000)
    const age = minutes === 0 ? 'newest backup' : `backup ${minutes} minute(s) older`
    const parent = backup.inherited.at(-1)
    const origin = parent === undefined ? '' : `, derived from ${parent.id}`
    return `  ${tierId}: cluster ${backup.clusterId}, ${backup.topicCount} topic(s), ${age}${origin}`
  })
  return lines.join('\n')
}

/** @throws RestoreError unless exactly one tier qualifies */
export async function chooseSource(
  store: ObjectStore,
  requestedId: string | null,
  warnings: string[],
): Promise<RestoreSource> {
  const sources: RestoreSource[] = []
  const withRecords = new Set<RestoreSource>()
  for await (const tierId of listDirectories(store, '')) {
    if (requestedId !== null && tierId !== requestedId) continue
    const source = await readSource(store, tierId)
    const isUsed = await hasRecords(store, tierId)
    if (source !== null) {
      sources.push(source)
      if (isUsed || source.backup.inherited.length > 0) withRecords.add(source)
    } else if (isUsed && (await readOwner(store, tierId))?.tierId === tierId) {
      warnings.push(
        `The bucket has records under tier ID ${tierId}, but they cannot be restored without a metadata backup.`,
      )
    }
  }
  // Prefer tiers with records, because the new cluster also has a metadata backup as soon as a
  // client has created an empty topic in it.
  for (const source of sources) if (isInherited(source.tierId, sources)) withRecords.add(source)
  const candidates: RestoreSource[] = []
  for (const source of withRecords.size > 0 ? withRecords : sources)
    if (!(await isSuperseded(store, source, sources))) candidates.push(source)
  if (candidates.length > 1)
    throw new RestoreError(
      `${objectLocation(store, '')} has backups of several clusters. Choose one with --tier:\n${describeChoices(candidates)}`,
    )
  const [chosen] = candidates
  if (chosen !== undefined) {
    if (requestedId === null) warnIfCopy(chosen, sources, warnings)
    return chosen
  }
  const problem =
    requestedId === null
      ? `${objectLocation(store, '')} has no backup. Check that this cluster has the bucket and key prefix of the lost one.`
      : `${objectLocation(store, '')} has no backup under tier ID ${requestedId}. Omit --tier to search the bucket.`
  throw new RestoreError([problem, ...warnings].join(' '))
}
