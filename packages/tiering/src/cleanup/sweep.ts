/**
 * Deletes the unreferenced objects of one partition or one deleted topic. A tier is one cluster's
 * key prefix in the bucket; an inherited tier is an earlier one that it still reads after a
 * restore, fork or quorum recovery.
 */
import type { LeaderEpoch } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { RemoteLog } from '@trimaran/metadata'
import { listDirectories } from '../format/discovery.ts'
import { listKeys } from '../format/document.ts'
import {
  manifestsPrefix,
  pagesPrefix,
  type ParsedKey,
  parseKey,
  partitionPrefix,
  segmentsPrefix,
  sequencePrefix,
} from '../format/keys.ts'
import { readManifest } from '../format/manifest.ts'
import { LiveSegments } from './live-segments.ts'

/** At 50 ms per request, this many concurrent deletions reach the sweeper's request rate. */
const deletionsPerBatch = 10
/**
 * Expired segments come first in a listing, so a partial sweep skips ahead to `tailSequence` after
 * this many live keys. They usually fit in the same page of the listing.
 */
const headKeysMax = 500

export interface SweepPorts {
  /** Its `delete` checks the ownership of the tier. */
  readonly store: ObjectStore
  readonly reportUnknown: (key: string) => void
}

export interface SweptPartition {
  readonly log: RemoteLog
  /** The partition's leader epoch in the same image as `log`. */
  readonly leaderEpoch: LeaderEpoch
  readonly ownTierId: string
  readonly tierIds: readonly string[]
  /** Below this sequence number, the sweep lists only the oldest segments. 0 lists all of them. */
  readonly tailSequence: number
}

type IsGarbage = (key: ParsedKey) => boolean | Promise<boolean>

export async function sweepPartition(ports: SweepPorts, partition: SweptPartition): Promise<void> {
  const { log, leaderEpoch, tailSequence } = partition
  const manifest =
    log.manifestKey === null ? null : await readManifest(ports.store, log.manifestKey)
  const documents = new Set([log.manifestKey, ...(manifest?.pages ?? []).map(({ key }) => key)])
  // Sweep the cluster's own tier first, so that an ownership conflict over an inherited tier does
  // not block it.
  for (const tierId of partition.tierIds.toReversed()) {
    const segments = manifest === null ? null : new LiveSegments(ports.store, manifest)
    // An object of an upload that may still be committed is not garbage.
    const isCommittable = (key: ParsedKey): boolean =>
      tierId === partition.ownTierId &&
      key.sequence > log.sequence &&
      key.leaderEpoch >= leaderEpoch
    await sweepPrefix(ports, partitionPrefix(tierId, log.topicId, log.partition), tailSequence, {
      document: key => !isCommittable(key) && !documents.has(key.reference),
      segment: async key => !isCommittable(key) && (await segments?.has(key)) !== true,
    })
  }
}

/** Returns the number of deleted objects. */
export async function sweepTopic(ports: SweepPorts, topicPrefix: string): Promise<number> {
  const everything = { document: () => true, segment: () => true }
  let count = 0
  for await (const name of listDirectories(ports.store, topicPrefix)) {
    const prefix = `${topicPrefix}${name}/`
    if (/^\d+$/.test(name)) count += await sweepPrefix(ports, prefix, 0, everything)
    else ports.reportUnknown(prefix)
  }
  return count
}

/**
 * Deletes manifests first, one at a time and oldest first. If it is interrupted, a restore
 * therefore finds either no manifest, or the newest one with all its data.
 */
async function sweepPrefix(
  ports: SweepPorts,
  prefix: string,
  tailSequence: number,
  isGarbage: { readonly document: IsGarbage; readonly segment: IsGarbage },
): Promise<number> {
  const { store } = ports
  const manifests = listGarbage(ports, manifestsPrefix(prefix), isGarbage.document, 0)
  const pages = listGarbage(ports, pagesPrefix(prefix), isGarbage.document, 0)
  const segments = listGarbage(ports, segmentsPrefix(prefix), isGarbage.segment, tailSequence)
  return (
    (await deleteKeys(store, manifests, 1)) +
    (await deleteKeys(store, pages, deletionsPerBatch)) +
    (await deleteKeys(store, segments, deletionsPerBatch))
  )
}

async function* listGarbage(
  ports: SweepPorts,
  prefix: string,
  isGarbage: IsGarbage,
  tailSequence: number,
  options: { readonly startAfter?: string } = {},
): AsyncGenerator<string> {
  let liveCount = 0
  for await (const key of listKeys(ports.store, prefix, options)) {
    const parsed = key.includes('/', prefix.length) ? null : parseKey(key)
    if (parsed === null) ports.reportUnknown(key)
    else if (await isGarbage(parsed)) yield key
    else if (++liveCount >= headKeysMax && parsed.sequence < tailSequence) {
      const startAfter = prefix + sequencePrefix(tailSequence)
      return yield* listGarbage(ports, prefix, isGarbage, 0, { startAfter })
    }
  }
}

async function deleteKeys(
  store: ObjectStore,
  keys: AsyncIterable<string>,
  batchSize: number,
): Promise<number> {
  const batch: string[] = []
  const flush = (): Promise<unknown> => Promise.all(batch.splice(0).map(key => store.delete(key)))
  let count = 0
  for await (const key of keys) {
    count++
    if (batch.push(key) === batchSize) await flush()
  }
  await flush()
  return count
}
