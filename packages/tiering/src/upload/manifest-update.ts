import { type Offset, partitionKey } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { epochStartsOf } from '@trimaran/log/tiering'
import {
  hasRemoteRecords,
  packedTierFormatVersion,
  remoteEpochsMax,
  type RemoteLog,
} from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import {
  manifestsPrefix,
  newObjectName,
  pagesPrefix,
  partitionPrefix,
  segmentsPrefix,
} from '../format/keys.ts'
import { encodeManifest, type Manifest, readManifest } from '../format/manifest.ts'
import { requireAccepted, brokerIdentity } from '../ownership/tier-updates.ts'
import type { Leadership } from './leadership.ts'
import {
  appendSegment,
  copyInheritedPages,
  dropSegmentsBelow,
  type SegmentList,
  computeManifestTotals,
} from './manifest-edits.ts'
import { SegmentUpload, type UploadedSegment, type UploadRange } from './segment-upload.ts'

const controllerTimeoutMs = 5_000

/**
 * Writes a partition's next manifest and commits it to the cluster metadata through the controller.
 * The manifest drops the segments below the start offset, and appends `range` if there is one.
 * After a failure, `run` resumes where it stopped. A commit with an unknown outcome is repeated
 * unchanged, so a leader proposes only one manifest per sequence number. `tierId` is the cluster's
 * key prefix in the bucket.
 */
export class ManifestUpdate {
  readonly #context: TierContext
  readonly #leadership: Leadership
  readonly #tierId: string
  readonly #base: RemoteLog
  readonly #upload: SegmentUpload | null
  readonly #epochs: RemoteLog['epochs']
  #uploaded: UploadedSegment | null = null
  #manifest: Manifest | null = null
  #isManifestStored = false

  constructor(
    context: TierContext,
    leadership: Leadership,
    {
      tierId,
      base,
      range,
    }: { readonly tierId: string; readonly base: RemoteLog; readonly range: UploadRange | null },
  ) {
    const { log } = leadership
    this.#context = context
    this.#leadership = leadership
    this.#tierId = tierId
    this.#base = base
    this.#upload = range && new SegmentUpload(context, log, this.#newKey(segmentsPrefix), range)
    this.#epochs = epochsAfter(base, log, range)
  }

  /** False once the metadata has this update, or something that supersedes it. */
  get isPending(): boolean {
    const { tier, remoteLogs } = this.#context.image()
    const base = this.#base
    const current = remoteLogs.get(partitionKey(base.topicId, base.partition)) ?? base
    return tier?.id === this.#tierId && current.sequence === base.sequence
  }

  /** The log start offset in the new manifest, or 0 until that is built. */
  get startOffset(): Offset {
    return this.#manifest?.log.startOffset ?? 0
  }

  /** Resolves with true once committed, and with false if the update must be abandoned. */
  async run(): Promise<boolean> {
    const { store, controller } = this.#context
    const { isCurrent, leaderEpoch, verifyOwnership } = this.#leadership
    const shouldContinue = (): boolean => isCurrent() && this.isPending
    await verifyOwnership()
    if (!shouldContinue()) return false
    if (this.#upload !== null) {
      this.#uploaded ??= await this.#upload.run(shouldContinue)
      if (this.#uploaded === null) return false
    }
    const manifest = (this.#manifest ??= await this.#buildManifest())
    if (!shouldContinue()) return false
    const { log } = manifest
    if (!this.#isManifestStored)
      await store.put(log.manifestKey as string, [encodeManifest(manifest)])
    this.#isManifestStored = true
    await verifyOwnership()
    if (!shouldContinue()) return false
    const request = { ...brokerIdentity(this.#context), tierId: this.#tierId, leaderEpoch, log }
    requireAccepted(
      await controller.request('commitRemoteLog', request, controllerTimeoutMs),
      'commit an upload',
    )
    return true
  }

  async #buildManifest(): Promise<Manifest> {
    const { store, clock, config, image } = this.#context
    const base = this.#base
    const uploaded = this.#uploaded
    // Use the newest start offset, so that DeleteRecords can skip a missing manifest or page.
    const startOffset = Math.max(
      image().remoteLogs.get(partitionKey(base.topicId, base.partition))?.startOffset ?? 0,
      hasRemoteRecords(base) ? 0 : (uploaded?.entry.baseOffset ?? 0),
    )
    const canTrim = image().formatVersion >= packedTierFormatVersion
    const writer = { store, canTrim, newPageKey: () => this.#newKey(pagesPrefix) }
    let list: SegmentList = { pages: [], segments: [] }
    let compactedEndOffset = Math.max(
      base.compactedEndOffset,
      this.#upload?.range.compactedEndOffset ?? 0,
    )
    let discardedSequence =
      base.manifestKey === null && base.sequence > 0 ? base.sequence : undefined
    if (base.manifestKey !== null && startOffset < base.endOffset) {
      const previous = await readManifest(store, base.manifestKey)
      discardedSequence = previous.discardedSequence
      // The metadata that a release before 0.5.0 stored lacks this offset.
      compactedEndOffset = Math.max(compactedEndOffset, previous.log.compactedEndOffset)
      list = await dropSegmentsBelow(writer, previous, startOffset)
    }
    list = await copyInheritedPages(writer, list, this.#tierId)
    if (uploaded !== null && uploaded.entry.endOffset > startOffset)
      list = await appendSegment(writer, list, uploaded.entry, config().segmentsPerPage)
    const log: RemoteLog = {
      ...base,
      compactedEndOffset,
      sequence: base.sequence + 1,
      manifestKey: this.#newKey(manifestsPrefix),
      startOffset,
      endOffset: uploaded?.entry.endOffset ?? base.endOffset,
      ...computeManifestTotals(list),
      epochs: this.#epochs,
      abortedProducerIds: (uploaded ?? base).abortedProducerIds,
    }
    return {
      topicName: this.#leadership.log.topicName,
      writtenWallMs: clock.wallMs(),
      log,
      ...list,
      discardedSequence,
    }
  }

  #newKey(kindPrefix: (prefix: string) => string): string {
    const { topicId, partition, sequence } = this.#base
    const name = newObjectName(sequence + 1, this.#leadership.leaderEpoch, this.#context.random)
    return kindPrefix(partitionPrefix(this.#tierId, topicId, partition)) + name
  }
}

/** Adds the epochs of `range`, and drops those that end at or below the start offset. */
function epochsAfter(
  base: RemoteLog,
  log: PartitionLog,
  range: UploadRange | null,
): RemoteLog['epochs'] {
  const epochs = hasRemoteRecords(base) ? [...base.epochs] : []
  for (const start of range === null ? [] : epochStartsOf(log)) {
    const isNew = start.epoch > (epochs.at(-1)?.epoch ?? -1)
    if (isNew && start.startOffset < (range?.endOffset ?? 0)) epochs.push(start)
  }
  const first = epochs.findLastIndex(({ startOffset }) => startOffset <= base.startOffset)
  return epochs.slice(Math.max(0, first)).slice(-remoteEpochsMax)
}

/** Commits a new log start offset. It needs no object store. */
export async function advanceStartOffset(
  context: TierContext,
  { log: { topicId, partition }, leaderEpoch }: Leadership,
  startOffset: Offset,
): Promise<void> {
  const request = { ...brokerIdentity(context), topicId, partition, leaderEpoch, startOffset }
  requireAccepted(
    await context.controller.request('advanceRemoteStart', request, controllerTimeoutMs),
    'advance the log start offset',
  )
}
