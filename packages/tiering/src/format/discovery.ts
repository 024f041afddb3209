/**
 * Finds a partition's state in the bucket when the metadata are stale or lost. A tier is one
 * cluster's key prefix in the bucket.
 */
import type { TopicId } from '@trimaran/common'
import {
  isMissingOrCorrupt,
  type ObjectStore,
  ObjectStoreError,
} from '@trimaran/common/object-store'
import { nullIfLost } from '../operational-error.ts'
import { listKeys } from './document.ts'
import { manifestsPrefix, type ParsedKey, parseKey, partitionPrefix } from './keys.ts'
import {
  firstObjectKey,
  type Manifest,
  readIndex,
  readManifest,
  readPage,
  type SegmentEntry,
  segmentObjectKeys,
} from './manifest.ts'

export async function hasObjects(store: ObjectStore, prefix: string): Promise<boolean> {
  return (await listKeys(store, prefix).next()).done !== true
}

/**
 * Yields the path components directly below the prefix, such as tier IDs or topic IDs. SeaweedFS
 * also lists directories whose objects have all been deleted.
 */
export async function* listDirectories(store: ObjectStore, prefix: string): AsyncGenerator<string> {
  for await (const key of listKeys(store, prefix, { isShallow: true }))
    if (key.endsWith('/')) yield key.slice(prefix.length, -1)
}

/** Returns the partitions that have a directory below a topic's prefix. */
export async function listPartitionNumbers(store: ObjectStore, prefix: string): Promise<number[]> {
  const numbers: number[] = []
  for await (const name of listDirectories(store, prefix))
    if (/^\d{1,6}$/.test(name)) numbers.push(Number(name))
  return numbers
}

/**
 * Returns the last of the tiers that has any object. A tier is empty until it becomes active.
 */
export async function findLastWrittenTier(
  store: ObjectStore,
  tierIds: readonly string[],
): Promise<string | null> {
  for (const id of tierIds.toReversed()) if (await hasObjects(store, `${id}/`)) return id
  return null
}

/**
 * Returns the newest manifest in the last of `tierIds` (oldest first) that was written to. Earlier
 * tiers are not searched: their clusters may have kept writing a different history.
 *
 * Callers keep the RemoteLog that they already have if the result is null or its sequence number is
 * not higher, as after tiering was disabled. A corrupt manifest is an error, because falling back
 * to an older one would silently lose records.
 */
export async function findNewestManifest(
  store: ObjectStore,
  tierIds: readonly string[],
  topicId: TopicId,
  partition: number,
): Promise<Manifest | null> {
  const tierId = tierIds.length === 1 ? tierIds[0] : await findLastWrittenTier(store, tierIds)
  if (tierId === undefined || tierId === null) return null
  const keys = await listCandidates(store, partitionPrefix(tierId, topicId, partition))
  if (keys.length < 2) return keys[0] === undefined ? null : readManifest(store, keys[0])

  // The leader retried the upload, and any of these manifests may be the committed one. Replicas
  // may have deleted the local records that it covers, so prefer the longest, unless garbage
  // collection has already deleted some of its objects.
  let best: { manifest: Manifest; isComplete: boolean } | null = null
  for (const key of keys) {
    const manifest = await readManifest(store, key)
    const isLonger = best === null || hasLaterOffsets(manifest, best.manifest)
    if (best?.isComplete === true && !isLonger) continue
    const isComplete = await hasAllUploadedObjects(store, manifest)
    if (isComplete || (isLonger && best?.isComplete !== true)) best = { manifest, isComplete }
  }
  return best?.manifest ?? null
}

const hasLaterOffsets = ({ log }: Manifest, { log: other }: Manifest): boolean =>
  (log.endOffset - other.endOffset || log.startOffset - other.startOffset) > 0

/**
 * Lists the manifests with the highest sequence number, and among those the highest leader epoch. A
 * new leader reuses a sequence number only if its predecessor did not commit it.
 */
async function listCandidates(store: ObjectStore, prefix: string): Promise<string[]> {
  const all: ParsedKey[] = []
  for await (const key of listKeys(store, manifestsPrefix(prefix))) {
    const parsed = parseKey(key)
    if (parsed?.reference === key) all.push(parsed)
  }
  all.sort((a, b) => a.sequence - b.sequence || a.leaderEpoch - b.leaderEpoch)
  const last = all.at(-1)
  if (last === undefined) return []
  // After an undetected rollback to a disk snapshot, the abandoned history has higher sequence
  // numbers until it is swept, but lower leader epochs and earlier times.
  const ofLastLeader = all.reduce((a, b) => (b.leaderEpoch >= a.leaderEpoch ? b : a))
  const timeOf = async ({ reference }: ParsedKey): Promise<number | undefined> =>
    (await readManifest(store, reference).catch(nullIfLost))?.writtenWallMs
  const isAbandoned =
    ofLastLeader !== last &&
    ((await timeOf(ofLastLeader)) ?? Infinity) > ((await timeOf(last)) ?? Infinity)
  const { sequence, leaderEpoch } = isAbandoned ? ofLastLeader : last
  return all
    .filter(each => each.sequence === sequence && each.leaderEpoch === leaderEpoch)
    .map(each => each.reference)
}

const isUploadedWith =
  ({ log }: Manifest) =>
  ({ key }: SegmentEntry): boolean =>
    parseKey(key)?.sequence === log.sequence

/**
 * True if the manifest was written after garbage collection had deleted its partition's objects.
 * Nothing from earlier uploads is left then, which distinguishes it from a live partition that has
 * lost an object.
 */
export async function isGarbageCollected(store: ObjectStore, manifest: Manifest): Promise<boolean> {
  const isOwn = isUploadedWith(manifest)
  try {
    const segments = [...manifest.segments]
    for (const page of manifest.pages.filter(isOwn)) segments.push(...(await readPage(store, page)))
    const earlierKeys = [
      ...manifest.pages.filter(page => !isOwn(page)).map(({ key }) => key),
      ...segments.filter(segment => !isOwn(segment)).map(firstObjectKey),
    ]
    for (const key of earlierKeys) if ((await store.get(key)) !== null) return false
    return earlierKeys.length > 0 || !(await hasAllUploadedObjects(store, manifest))
  } catch (error) {
    if (!isMissingOrCorrupt(error)) throw error
    return error.reason === 'missing'
  }
}

/** Checks the objects that were uploaded together with the manifest. */
async function hasAllUploadedObjects(store: ObjectStore, manifest: Manifest): Promise<boolean> {
  const isOwn = isUploadedWith(manifest)
  try {
    for (const page of manifest.pages.filter(isOwn)) await readPage(store, page)
    for (const segment of manifest.segments.filter(isOwn)) {
      const chunks = await readIndex(store, segment)
      const missing = new Set(segmentObjectKeys(segment, chunks.length))
      for await (const key of listKeys(store, segment.key)) missing.delete(key)
      if (missing.size > 0) return false
    }
    return true
  } catch (error) {
    if (error instanceof ObjectStoreError && error.reason === 'missing') return false
    throw error
  }
}
