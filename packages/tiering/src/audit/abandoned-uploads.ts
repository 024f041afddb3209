/**
 * Reports uploads that the metadata do not list, after a disk rollback, an unclean election or a
 * quorum recovery. The sweeper finds them too, but only after the delete delay, and it skips keys
 * that may still be committed. This audit only reads, so it runs as soon as a replica leads.
 */
import {
  type LeaderEpoch,
  nextRunMs,
  type Offset,
  partitionKey,
  Semaphore,
  sleepFor,
  type TopicId,
} from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { emptyRemoteLog, partitionOf, type RemoteLog, type Tier } from '@trimaran/metadata'
import {
  abandonedSegments,
  abandonedSegmentWarnings,
  type KeptSegment,
  type KeptSegments,
  logKeptSegments,
} from '../cleanup/kept-segments.ts'
import { isDiscarded, LiveSegments, readListedManifest } from '../cleanup/live-segments.ts'
import type { Sweeper } from '../cleanup/sweeper.ts'
import type { TierContext } from '../context.ts'
import type { OffsetRange } from '../deletion/rule.ts'
import { readChunk } from '../format/chunk.ts'
import { listKeys } from '../format/document.ts'
import {
  chunkKey,
  type ParsedKey,
  parseKey,
  partitionPrefix,
  segmentsPrefix,
} from '../format/keys.ts'
import { type Manifest, readIndex, type SegmentEntry } from '../format/manifest.ts'
import { isOperationalError, isTransientError } from '../operational-error.ts'
import { compareSegment } from '../ownership/compare-records.ts'
import type { Ownership } from '../ownership/ownership.ts'
import { findSkippedCopies } from '../ownership/tier-ancestry.ts'
import { activeTier } from '../ownership/tier-updates.ts'
import { orLoss } from './check.ts'
import { describeSegment } from './surviving-segments.ts'

/** A tiered partition that this broker leads. */
export interface AuditedLeader {
  readonly topicId: TopicId
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly log: { readonly logEndOffset: Offset }
  /** True if the local log has other batches than `uploaded` at the same offsets of the range. */
  readonly contradicts: (uploaded: Uint8Array, range: OffsetRange) => Promise<boolean>
}

interface Result {
  readonly topicId: TopicId
  readonly leaderEpoch: LeaderEpoch
  readonly sequence: number
  readonly atMs: number
  /** Null for a segment that can be compared only after later uploads. */
  readonly kept: KeptSegments
}

export class AbandonedUploads {
  readonly #context: TierContext
  readonly #ownership: Ownership
  readonly #leaders: () => AuditedLeader[]
  /** Keyed by `partitionKey`. */
  readonly #results = new Map<string, Result>()
  /** By `partitionKey`: when the search last failed, so that it cannot hold up the others. */
  readonly #failedAtMs = new Map<string, number>()
  #copies: { readonly ids: readonly string[]; readonly atMs: number } | null = null
  #tierId: string | null = null
  #failureLoggedMs = -Infinity
  #hasNewLeader = false
  /** Passes run one at a time. */
  readonly #passes = new Semaphore(1)
  #isPassQueued = false

  constructor(context: TierContext, ownership: Ownership, leaders: () => AuditedLeader[]) {
    this.#context = context
    this.#ownership = ownership
    this.#leaders = leaders
  }

  /** Includes the sweeper's findings, because only it lists objects whose PUT completed late. */
  warnings(sweeper: Sweeper): string[] {
    const segments = abandonedSegmentWarnings(this.#context.image(), [
      this.#results,
      sweeper.results,
    ])
    const copies = (this.#copies?.ids ?? []).map(
      id =>
        `The bucket has records under tier ID ${id} that this cluster does not serve. A copy of ` +
        "this cluster's disks uploaded them while this cluster was stopped. If that was " +
        `production, run "trimaran restore --tier ${id}" on a new cluster to read them. If it ` +
        'was a trial, move or delete that prefix.',
    )
    return [...segments, ...copies]
  }

  async run(): Promise<void> {
    const { clock, config, image, isStopped } = this.#context
    let token: string | null = null
    while (!isStopped()) {
      const { tier } = image()
      // Without renewals, the store is down or another cluster owns the tier.
      if (tier?.state === 'active' && ![token, null].includes(tier.lease.token)) {
        token = tier.lease.token
        await this.#passes.run(() => this.#auditTier(tier))
      }
      const nowMs = clock.monotonicMs()
      await sleepFor(clock, nextRunMs(nowMs, config().taskIntervalMs) - nowMs)
    }
  }

  onElected(): void {
    this.#hasNewLeader = true
  }

  /** Audits the replicas that were elected since the last call, without waiting for a renewal. */
  async auditNewLeaders(): Promise<void> {
    const { image } = this.#context
    if (!this.#hasNewLeader || this.#isPassQueued || image().tier?.state !== 'active') return
    this.#hasNewLeader = false
    this.#isPassQueued = true
    try {
      await this.#ownership.verify()
      await this.#passes.run(() => this.#auditTier(activeTier(this.#context)))
    } catch (error) {
      // The ownership check reports the cause, and the pass after the next renewal catches up.
      if (!isOperationalError(error)) throw error
    } finally {
      this.#isPassQueued = false
    }
  }

  async #auditTier(tier: Tier): Promise<void> {
    if (this.#tierId !== tier.id) {
      this.#tierId = tier.id
      this.#copies = null
      this.#results.clear()
    }
    const leaders = new Map(
      this.#leaders().map(each => [partitionKey(each.topicId, each.partition), each]),
    )
    for (const key of this.#results.keys()) if (!leaders.has(key)) this.#results.delete(key)
    for (const [key, atMs] of this.#failedAtMs) if (this.#isDue(atMs)) this.#failedAtMs.delete(key)
    if (!(await this.#attempt(this.#auditCopies(tier)))) return
    for (const [key, leader] of leaders) {
      if (this.#failedAtMs.has(key)) continue
      const onFailure = () => this.#failedAtMs.set(key, this.#context.clock.monotonicMs())
      const audit = this.#auditPartition(tier, key, leader).catch((error: unknown) => {
        // The objects of a deleted topic disappear during its audit.
        const isDeleted = !this.#context.image().topicsById.has(leader.topicId)
        if (!isDeleted || !isOperationalError(error)) throw error
      })
      if (!(await this.#attempt(audit, onFailure))) return
    }
  }

  /**
   * Returns false if the pass should end. Failures are only logged, because the ownership check
   * reports outages, and the other audits report lost objects.
   */
  async #attempt(work: Promise<void>, onFailure?: () => void): Promise<boolean> {
    const { isStopped, logEvent, clock } = this.#context
    try {
      await work
    } catch (err) {
      if (!isOperationalError(err)) throw err
      onFailure?.()
      if (!isStopped() && this.#isDue(this.#failureLoggedMs)) {
        this.#failureLoggedMs = clock.monotonicMs()
        logEvent('warn', 'the search for unreferenced uploads failed and will be retried', { err })
      }
      if (isTransientError(err)) return false
    }
    return !isStopped()
  }

  /** Findings are rechecked as often as the sweeper runs, because an operator may delete them. */
  #isDue(lastMs: number): boolean {
    return this.#context.clock.monotonicMs() - lastMs >= this.#context.config().deleteDelayMs
  }

  async #auditCopies(tier: Tier): Promise<void> {
    if (!this.#ownership.isLeaseHolder) {
      this.#copies = null
      return
    }
    const last = this.#copies
    if (last !== null && (last.ids.length === 0 || !this.#isDue(last.atMs))) return
    const ids = await findSkippedCopies(this.#context, tier)
    this.#copies = { ids, atMs: this.#context.clock.monotonicMs() }
  }

  async #auditPartition(tier: Tier, key: string, leader: AuditedLeader): Promise<void> {
    const { store, image, clock } = this.#context
    const { topicId, partition, leaderEpoch } = leader
    const log = image().remoteLogs.get(key) ?? emptyRemoteLog(topicId, partition)
    const last = this.#results.get(key)
    // Another history ended before this leader epoch began, so one listing finds all its segments.
    const isListed = last?.leaderEpoch === leaderEpoch
    if (isListed) {
      const isComparable = last.sequence !== log.sequence && [...last.kept.values()].includes(null)
      if (last.kept.size === 0 || !(isComparable || this.#isDue(last.atMs))) return
    }
    const keys = isListed
      ? last.kept.keys()
      : listKeys(store, segmentsPrefix(partitionPrefix(tier.id, topicId, partition)))
    const kept = await this.#findUnlisted(keys, log, leader, isListed ? last.kept : undefined)
    // A later leader's uploads may be beyond this replica's log end.
    if (partitionOf(image(), topicId, partition)?.leaderEpoch !== leaderEpoch) return
    const abandoned = abandonedSegments(kept, log)
    // To a clone that is about to lose the lease, its original's uploads look abandoned.
    if (abandoned.length > 0) await this.#ownership.verify()
    logKeptSegments(this.#context, log, kept, last?.kept)
    this.#results.set(key, {
      topicId,
      leaderEpoch,
      sequence: log.sequence,
      atMs: clock.monotonicMs(),
      kept,
    })
  }

  async #findUnlisted(
    keys: Iterable<string> | AsyncIterable<string>,
    log: RemoteLog,
    leader: AuditedLeader,
    previous: KeptSegments | undefined,
  ): Promise<KeptSegments> {
    const { store } = this.#context
    const kept: KeptSegments = new Map()
    let manifest: Manifest | undefined
    let live: LiveSegments | undefined
    let reference: string | undefined
    for await (const objectKey of keys) {
      const key = parseKey(objectKey)
      if (key === null || key.reference === reference) continue
      reference = key.reference
      manifest ??= await readListedManifest(store, log)
      if (isDiscarded(manifest, key.sequence)) continue
      live ??= new LiveSegments(store, manifest)
      if (await live.has(key)) continue
      const result = await this.#classify(
        key,
        { ...manifest, log },
        leader,
        previous?.get(reference),
      )
      if (result !== 'harmless') kept.set(reference, result)
    }
    return kept
  }

  async #classify(
    { reference }: ParsedKey,
    manifest: Manifest,
    leader: AuditedLeader,
    known: KeptSegment | null | undefined,
  ): Promise<KeptSegment | null | 'harmless'> {
    const { store } = this.#context
    const { log } = manifest
    const segment = await orLoss(() => describeSegment(store, reference, 0))
    if (segment instanceof ObjectStoreError || segment.endOffset <= log.startOffset)
      return 'harmless'
    const { baseOffset, endOffset } = segment
    const different = { baseOffset, endOffset, reason: 'different' } as const
    // Only committed records are uploaded, so the leader has all that its own history uploaded.
    if (known || endOffset > leader.log.logEndOffset) return different
    const result = await compareSegment(store, manifest, segment, [log.startOffset, log.endOffset])
    if (result === 'different') return different
    if (endOffset <= log.endOffset) return result === 'unknown' ? null : 'harmless'
    return (await this.#contradictsLocalLog(segment, leader)) ? different : null
  }

  /** Histories do not converge again, so the segment's last chunk is enough. */
  async #contradictsLocalLog(segment: SegmentEntry, leader: AuditedLeader): Promise<boolean> {
    const { store } = this.#context
    const result = await orLoss(async () => {
      const index = await readIndex(store, segment)
      const last = index.at(-1)
      if (last === undefined) return false
      const { records } = await readChunk(store, chunkKey(segment.key, index.length - 1), last)
      return leader.contradicts(records, last)
    })
    return result === true
  }
}
