import {
  type Clock,
  type NodeId,
  type Offset,
  type QuorumChange,
  schedulerOf,
  type Steps,
} from '@trimaran/common'
import type { MetadataLog } from '@trimaran/controller'
import {
  encodeRecords,
  encodeSnapshotInSlices,
  type MetadataEntry,
  type MetadataLoader,
  type MetadataRecord,
  type Settings,
  type AuditHeader,
  type Image,
} from '@trimaran/metadata'
import type { RaftDriver } from '@trimaran/raft'
import type { ReplicatedEvents } from './replicated-events.ts'

/**
 * Take a snapshot after this many entries even if they are small, to bound the replay at startup.
 * The count grows in proportion if more than `defaultSnapshotBytes` are configured.
 */
const snapshotEntryCount = 50_000
const defaultSnapshotBytes = 20 * 1024 * 1024
/**
 * A snapshot is deferred while a change that spans several entries is partly applied, but for at
 * most this many commits. Fencing a broker with 100,000 partitions takes 200.
 */
const snapshotDelayMax = 1000
/** Encoding a snapshot record takes about 1 µs. */
const recordsPerStep = 100
export const snapshotSliceRecords = 500
/**
 * The pause between two slices. A snapshot truncates the log before it, which forces a node that is
 * still fetching there to load the entire snapshot. The larger the snapshot, the more time the
 * other nodes get to pass its offset: at least 2 s for a million records.
 */
const snapshotSlicePauseMs = 1

/**
 * Adapts the Raft log to a log of metadata records. The controller appends to it, committed entries
 * go to the loader, and snapshots of the loader's image periodically replace them.
 */
export class QuorumMetadataLog implements MetadataLog {
  readonly #raft: RaftDriver
  readonly #loader: MetadataLoader
  readonly #events: ReplicatedEvents
  readonly #snapshotBytes: number
  readonly #clock: Clock
  /** The image whose snapshot is being encoded. */
  #encoding: Image | null = null
  #sinceSnapshot = { bytes: 0, entries: 0, delays: 0 }

  constructor(
    raft: RaftDriver,
    loader: MetadataLoader,
    events: ReplicatedEvents,
    settings: Settings,
    clock: Clock,
  ) {
    this.#clock = clock
    this.#raft = raft
    this.#loader = loader
    this.#events = events
    this.#snapshotBytes = settings.number('metadata.log.max.record.bytes.between.snapshots')
  }

  get nextOffset(): Offset {
    return this.#raft.core.state.log.endOffset
  }

  get nodeId(): NodeId {
    return this.#raft.core.state.nodeId
  }

  get voterIds(): readonly NodeId[] {
    return this.#raft.status.voters.map(({ nodeId }) => nodeId)
  }

  /** Returns the leader and voter changes at the end of the log, for the next audit header. */
  unreportedChanges(): readonly QuorumChange[] {
    return this.#raft.trailingControlChanges()
  }

  /**
   * Appends one entry. Its first record carries `stamp`, the audit header with the time and the
   * cause of the change.
   */
  append(
    records: readonly MetadataRecord[],
    stamp: AuditHeader,
  ): ReturnType<MetadataLog['append']> {
    const proposal = this.#raft.propose([encodeRecords([{ kind: 'noOp', stamp }, ...records])])
    return proposal && { offset: proposal.baseOffset, endOffset: proposal.endOffset }
  }

  *committed(entries: readonly MetadataEntry[], endOffset: Offset): Steps {
    yield* this.#loader.applyInSteps(entries, endOffset)
    const since = this.#sinceSnapshot
    for (const { payload } of entries) since.bytes += payload.length
    since.entries += entries.length
    if (this.#encoding !== null) return
    const entriesMax = snapshotEntryCount * Math.max(1, this.#snapshotBytes / defaultSnapshotBytes)
    if (since.bytes < this.#snapshotBytes && since.entries < entriesMax) return
    // A node that starts from a snapshot taken here would miss journal events: those of a partly
    // applied change, or of an election that the controller has not yet recorded in an entry's
    // audit header.
    const wouldHideEvents =
      this.#events.hasUnfinishedChange || entries.at(-1)?.offset !== endOffset - 1
    if (wouldHideEvents && since.delays++ < snapshotDelayMax) return
    this.#sinceSnapshot = { bytes: 0, entries: 0, delays: 0 }
    const { image } = this.#loader
    this.#encoding = image
    const job = {
      name: 'metadata snapshot',
      sliceStepsMax: snapshotSliceRecords / recordsPerStep,
      pauseMs: snapshotSlicePauseMs,
      isCancelled: () => this.#encoding !== image,
    }
    schedulerOf(this.#clock).start(job, this.#saveSnapshot(image))
  }

  /** Images are immutable, so later entries can be applied between slices. */
  *#saveSnapshot(image: Image): Steps {
    const snapshot = yield* encodeSnapshotInSlices(image, recordsPerStep)
    this.#encoding = null
    this.#raft.saveSnapshot(snapshot, image.endOffset)
  }

  /** Discards the state derived from earlier entries, before a snapshot replaces them. */
  reset(): void {
    this.#encoding = null
    this.#events.reset()
    this.#sinceSnapshot = { bytes: 0, entries: 0, delays: 0 }
  }
}
