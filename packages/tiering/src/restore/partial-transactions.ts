/**
 * An upload can end in the middle of a committed transaction, and if transactions overlap, every
 * upload does. A restore aborts such transactions. Their chunks are immutable and belong to another
 * cluster, so a new manifest records the aborts.
 */
import { type LeaderEpoch, must } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { RestoredPartition } from './report.ts'
import { restoreProducers } from '@trimaran/log/tiering'
import type { RemoteLog } from '@trimaran/metadata'
import {
  manifestsPrefix,
  pagesPrefix,
  partitionPrefix,
  restoredObjectName,
} from '../format/keys.ts'
import {
  encodeManifest,
  encodePage,
  readManifest,
  readPage,
  readProducerSnapshot,
  type SegmentEntry,
} from '../format/manifest.ts'
import { lostSegment } from './partition-source.ts'
import { withoutLastSegment } from './previous-upload.ts'

export type PartialTransactions = NonNullable<RestoredPartition['abortedTransactions']>

/** Returns them in ascending order of their first offsets. */
export async function findPartialTransactions(
  store: ObjectStore,
  log: RemoteLog,
  lastSegment: SegmentEntry,
): Promise<PartialTransactions> {
  if (lastSegment.isLost) throw lostSegment(store, lastSegment)
  const producers = restoreProducers(await readProducerSnapshot(store, lastSegment), log.endOffset)
  return [...producers.openTransactions()]
    .filter(({ producerId }) => !log.abortedProducerIds.includes(producerId))
    .map(each => ({ producerId: each.producerId, firstOffset: each.currentTransactionFirstOffset }))
}

/**
 * Writes the manifest under the restored cluster's tier ID. Every broker writes the same bytes. The
 * first leader then appends the abort markers.
 */
export async function writeRestoredManifest(
  store: ObjectStore,
  { tierId, leaderEpoch }: { readonly tierId: string; readonly leaderEpoch: LeaderEpoch },
  base: RemoteLog,
  transactions: PartialTransactions,
): Promise<RemoteLog> {
  let manifest = await readManifest(store, must(base.manifestKey, 'the log has a manifest'))
  while (manifest.log.endOffset > base.endOffset)
    manifest = must(await withoutLastSegment(store, manifest), 'the plan ends at a segment')
  const prefix = partitionPrefix(tierId, base.topicId, base.partition)
  const sequence = base.sequence + 1
  const rangesIn = ({ endOffset }: SegmentEntry) =>
    transactions
      .filter(({ firstOffset }) => Math.max(firstOffset, base.startOffset) < endOffset)
      .map(each => ({ ...each, lastOffset: base.endOffset }))
  const amend = (segment: SegmentEntry): SegmentEntry => {
    const aborted = [...(segment.aborted ?? []), ...rangesIn(segment)]
    return aborted.length === 0 ? segment : { ...segment, aborted }
  }
  const pages = [...manifest.pages]
  for (const [index, page] of pages.entries()) {
    if (rangesIn(page).length === 0) continue
    const key = pagesPrefix(prefix) + restoredObjectName(sequence, leaderEpoch, index)
    await store.put(key, [encodePage((await readPage(store, page)).map(amend))])
    pages[index] = { ...page, key }
  }
  const manifestKey = manifestsPrefix(prefix) + restoredObjectName(sequence, leaderEpoch)
  const abortedProducerIds = [
    ...base.abortedProducerIds,
    ...transactions.map(each => each.producerId),
  ]
  const log = { ...base, sequence, manifestKey, abortedProducerIds }
  const segments = manifest.segments.map(amend)
  await store.put(manifestKey, [encodeManifest({ ...manifest, log, pages, segments })])
  return log
}
