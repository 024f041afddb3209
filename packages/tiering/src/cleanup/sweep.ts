/**
 * Deletes the unreferenced objects of one partition or one deleted topic. A tier is one cluster's
 * key prefix in the bucket; an inherited tier is an earlier one that it still reads after a
 * restore, fork or quorum recovery.
 */
import type { Clock, LeaderEpoch } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { RemoteLog } from '@trimaran/metadata'
import { lossMarkerKey } from '../audit/losses.ts'
import { deleteObject, type Deletion } from '../deletion/rule.ts'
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
import { everything, type Garbage, garbageOf } from './garbage.ts'
import type { KeptSegments } from './kept-segments.ts'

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
  readonly clock: Clock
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
  /** The result of this broker's previous sweep of the partition. */
  readonly previous: KeptSegments | null
}

type Candidate = readonly [key: string, deletion: Deletion]

export async function sweepPartition(
  ports: SweepPorts,
  partition: SweptPartition,
): Promise<KeptSegments> {
  const { log, leaderEpoch, tailSequence, ownTierId, previous } = partition
  const kept: KeptSegments = new Map()
  const garbage = await garbageOf(ports, log, { ownTierId, previous, kept })
  // Sweep the cluster's own tier first, so that an ownership conflict over an inherited tier does
  // not block it.
  for (const tierId of partition.tierIds.toReversed()) {
    // An object of an upload that may still be committed is not garbage.
    const isCommittable = (key: ParsedKey): boolean =>
      tierId === partition.ownTierId &&
      key.sequence > log.sequence &&
      key.leaderEpoch >= leaderEpoch
    const prefix = partitionPrefix(tierId, log.topicId, log.partition)
    const count = await sweepPrefix(ports, prefix, tailSequence, {
      document: async key => (isCommittable(key) ? null : garbage.document(key)),
      segment: async key => {
        const isPending = isCommittable(key)
        // An abandoned history may have used the current leader epoch too.
        if (isPending && (previous?.has(key.reference) ?? true)) kept.set(key.reference, null)
        return isPending ? null : garbage.segment(key)
      },
    })
    if (log.manifestKey === null && count > 0) await deleteLossMarker(ports, prefix)
  }
  return kept
}

/** Returns the number of deleted objects. */
export async function sweepTopic(ports: SweepPorts, topicPrefix: string): Promise<number> {
  let count = 0
  for await (const name of listDirectories(ports.store, topicPrefix)) {
    const prefix = `${topicPrefix}${name}/`
    if (/^\d+$/.test(name)) count += await sweepPrefix(ports, prefix, 0, everything)
    else ports.reportUnknown(prefix)
    await deleteLossMarker(ports, prefix)
  }
  return count
}

async function deleteLossMarker(ports: SweepPorts, prefix: string): Promise<void> {
  const key = lossMarkerKey(prefix)
  if ((await ports.store.get(key)) !== null) await deleteObject(ports, key, { kind: 'control' })
}

/**
 * Deletes manifests first, one at a time and oldest first. If it is interrupted, a restore
 * therefore finds either no manifest, or the newest one with all its data.
 */
async function sweepPrefix(
  ports: SweepPorts,
  prefix: string,
  tailSequence: number,
  garbage: Garbage,
): Promise<number> {
  const manifests = listGarbage(ports, manifestsPrefix(prefix), key => garbage.document(key), 0)
  const pages = listGarbage(ports, pagesPrefix(prefix), key => garbage.document(key), 0)
  const segments = listGarbage(
    ports,
    segmentsPrefix(prefix),
    key => garbage.segment(key),
    tailSequence,
  )
  return (
    (await deleteKeys(ports, manifests, 1)) +
    (await deleteKeys(ports, pages, deletionsPerBatch)) +
    (await deleteKeys(ports, segments, deletionsPerBatch))
  )
}

async function* listGarbage(
  ports: SweepPorts,
  prefix: string,
  classify: Garbage['segment'],
  tailSequence: number,
  options: { readonly startAfter?: string } = {},
): AsyncGenerator<Candidate> {
  let liveCount = 0
  for await (const key of listKeys(ports.store, prefix, options)) {
    const parsed = key.includes('/', prefix.length) ? null : parseKey(key)
    const deletion = parsed && (await classify(parsed))
    if (parsed === null) ports.reportUnknown(key)
    else if (deletion !== null) yield [key, deletion]
    else if (++liveCount >= headKeysMax && parsed.sequence < tailSequence) {
      const startAfter = prefix + sequencePrefix(tailSequence)
      return yield* listGarbage(ports, prefix, classify, 0, { startAfter })
    }
  }
}

async function deleteKeys(
  ports: SweepPorts,
  keys: AsyncIterable<Candidate>,
  batchSize: number,
): Promise<number> {
  const batch: Candidate[] = []
  const flush = (): Promise<unknown> =>
    Promise.all(batch.splice(0).map(each => deleteObject(ports, ...each)))
  let count = 0
  for await (const key of keys) {
    count++
    if (batch.push(key) === batchSize) await flush()
  }
  await flush()
  return count
}
