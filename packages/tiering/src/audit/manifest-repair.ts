import { backoffMs, type Offset, partitionKey, sleepFor } from '@trimaran/common'
import { nextSealedEndOffset } from '@trimaran/log/tiering'
import type { RemoteLog } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import {
  manifestsPrefix,
  newObjectName,
  pagesPrefix,
  partitionPrefix,
  segmentsPrefix,
} from '../format/keys.ts'
import { encodeManifest, type SegmentEntry } from '../format/manifest.ts'
import { IncompleteLogError } from '../monitor.ts'
import { isTransientError } from '../operational-error.ts'
import {
  activeTier,
  brokerIdentity,
  requireAccepted,
  waitForImage,
} from '../ownership/tier-updates.ts'
import type { Leadership } from '../upload/leadership.ts'
import { appendSegment, computeManifestTotals, type SegmentList } from '../upload/manifest-edits.ts'
import { SegmentUpload } from '../upload/segment-upload.ts'
import { clipSegment, rebuildSegments } from './rebuild.ts'

/** A repair that fails starts from the beginning, so it outlasts half a minute of store errors. */
const retriesMax = 10
const retryFirstMs = 100
const retryMaxMs = 5_000

/**
 * Commits one manifest that replaces lost objects, without changing the log's offsets. No other
 * upload of the partition may run meanwhile.
 */
export class ManifestRepair {
  readonly #context: TierContext
  readonly #leadership: Leadership
  readonly #base: RemoteLog
  readonly #tierId: string

  constructor(context: TierContext, leadership: Leadership, base: RemoteLog) {
    this.#context = context
    this.#leadership = leadership
    this.#base = base
    this.#tierId = activeTier(context).id
  }

  /** Replaces a lost manifest or page with a list of the segments that the bucket still has. */
  async rebuild(): Promise<void> {
    const { segments, isChanged } = await rebuildSegments(this.#context, this.#base)
    if (isChanged) await this.#commit(segments)
  }

  /**
   * Uploads the local records again, from the segment that contains `offset`. That includes the
   * intact segments after it, because a manifest must list segments in the order of their uploads.
   */
  async uploadFrom(offset: Offset): Promise<void> {
    const { log } = this.#leadership
    const { segments: old } = await rebuildSegments(this.#context, this.#base)
    const { startOffset, compactedEndOffset } = this.#base
    // All compacted offsets must come from one replica.
    const firstOffset =
      offset < compactedEndOffset ? Math.max(startOffset, log.logStartOffset) : offset
    const first = old.find(each => each.endOffset > firstOffset)
    if (first === undefined || log.logStartOffset >= first.endOffset) return
    const fromOffset = Math.max(first.baseOffset, log.logStartOffset)
    if (startOffset < fromOffset && fromOffset < compactedEndOffset)
      throw new IncompleteLogError(
        'CORRUPT',
        `${log.directory} has only some of the compacted records below offset ` +
          `${compactedEndOffset}. Elect another leader, restore the lost objects, or discard ` +
          `the records below offset ${log.logStartOffset} with kafka-delete-records.`,
      )
    const segments = old
      .filter(each => each.baseOffset < fromOffset && fromOffset > startOffset)
      .map(each => clipSegment(each, fromOffset))
    for (let baseOffset = fromOffset; baseOffset < this.#base.endOffset;) {
      const segment = await this.#uploadNext(old, baseOffset)
      if (segment === null) return
      segments.push({ ...segment, isRepair: true })
      baseOffset = segment.endOffset
    }
    await this.#commit(segments)
  }

  /**
   * Uploads about one local segment, in place of whole remote ones, so that their sizes compare.
   */
  async #uploadNext(old: SegmentEntry[], baseOffset: Offset): Promise<SegmentEntry | null> {
    const { log } = this.#leadership
    if (!this.#shouldContinue() || baseOffset < log.logStartOffset) return null
    const sealedEnd = nextSealedEndOffset(log, baseOffset) ?? Infinity
    const overlapping = old.filter(it => it.endOffset > baseOffset && it.baseOffset < sealedEnd)
    const unsized = overlapping.findIndex(each => each.isLost || each.baseOffset < baseOffset)
    const replaced = unsized < 0 ? overlapping : overlapping.slice(0, unsized)
    const last = replaced.at(-1) ?? (overlapping[0] as SegmentEntry)
    const endOffset = last.isLost ? Math.min(last.endOffset, sealedEnd) : last.endOffset
    const range = { baseOffset, endOffset, producers: null }
    const segment = await this.#upload(
      new SegmentUpload(this.#context, log, this.#newKey(segmentsPrefix), range),
    )
    const sizeBytes = replaced.reduce((sum, it) => sum + (it.isClipped ? 0 : it.sizeBytes), 0)
    if (segment === null || segment.sizeBytes >= sizeBytes) return segment
    throw new IncompleteLogError(
      'CORRUPT',
      `${log.directory} has fewer records at offsets ${baseOffset} to ${endOffset - 1} than were ` +
        'uploaded, so it cannot replace them. Elect another leader, or restore the lost objects.',
    )
  }

  async #upload(upload: SegmentUpload): Promise<SegmentEntry | null> {
    for (let failures = 0; this.#shouldContinue(); failures++) {
      try {
        return (await upload.run(() => this.#shouldContinue()))?.entry ?? null
      } catch (error) {
        if (!isTransientError(error) || failures === retriesMax) throw error
        await sleepFor(this.#context.clock, backoffMs(retryFirstMs, failures, retryMaxMs))
      }
    }
    return null
  }

  async #commit(segments: readonly SegmentEntry[]): Promise<void> {
    const context = this.#context
    const { store, clock, config } = context
    const { log: local, leaderEpoch, verifyOwnership } = this.#leadership
    const writer = { store, newPageKey: () => this.#newKey(pagesPrefix) }
    let list: SegmentList = { pages: [], segments: [] }
    for (const each of segments)
      list = await appendSegment(writer, list, each, config().segmentsPerPage)
    const manifestKey = this.#newKey(manifestsPrefix)
    const sequence = this.#base.sequence + 1
    const log = { ...this.#base, sequence, manifestKey, ...computeManifestTotals(list) }
    const manifest = { topicName: local.topicName, writtenWallMs: clock.wallMs(), log, ...list }
    await verifyOwnership()
    if (!this.#shouldContinue()) return
    await store.put(manifestKey, [encodeManifest(manifest)])
    const request = { ...brokerIdentity(context), tierId: this.#tierId, leaderEpoch, log }
    requireAccepted(await context.controller.request('commitRemoteLog', request), 'commit a repair')
    context.monitor.reportRepair(local, manifestKey)
    await waitForImage(context, () => !this.#shouldContinue())
  }

  #shouldContinue(): boolean {
    const { tier, remoteLogs } = this.#context.image()
    const { topicId, partition, sequence } = this.#base
    return (
      this.#leadership.isCurrent() &&
      tier?.id === this.#tierId &&
      remoteLogs.get(partitionKey(topicId, partition))?.sequence === sequence
    )
  }

  #newKey(kindPrefix: (prefix: string) => string): string {
    const { topicId, partition, sequence } = this.#base
    const name = newObjectName(sequence + 1, this.#leadership.leaderEpoch, this.#context.random)
    return kindPrefix(partitionPrefix(this.#tierId, topicId, partition)) + name
  }
}
