import type { Offset } from '@trimaran/common'
import type { MetadataLog } from '@trimaran/controller'
import {
  encodeRecords,
  encodeSnapshot,
  type MetadataEntry,
  type MetadataLoader,
  type MetadataRecord,
  type Settings,
} from '@trimaran/metadata'
import type { RaftDriver, Snapshot } from '@trimaran/raft'

/** After this many entries a snapshot is taken even if they are small, so that a start replays no more than this. */
const snapshotEntryCount = 50_000

/**
 * The quorum's log as a log of metadata records. The controller appends to it, committed entries go to the loader, and
 * from time to time a snapshot of the loader's image replaces them.
 */
export class QuorumMetadataLog implements MetadataLog {
  readonly #raft: RaftDriver
  readonly #loader: MetadataLoader
  readonly #snapshotBytes: number
  #sinceSnapshot = { bytes: 0, entries: 0 }

  constructor(raft: RaftDriver, loader: MetadataLoader, settings: Settings) {
    this.#raft = raft
    this.#loader = loader
    this.#snapshotBytes = settings.number('metadata.log.max.record.bytes.between.snapshots')
  }

  get nextOffset(): Offset {
    return this.#raft.status.logEndOffset
  }

  append(records: readonly MetadataRecord[]): ReturnType<MetadataLog['append']> {
    const proposal = this.#raft.propose([encodeRecords(records)])
    return proposal && { offset: proposal.baseOffset, endOffset: proposal.endOffset }
  }

  committed(entries: readonly MetadataEntry[], endOffset: Offset): void {
    this.#loader.committed(entries, endOffset)
    const since = this.#sinceSnapshot
    for (const { payload } of entries) since.bytes += payload.length
    since.entries += entries.length
    if (since.bytes < this.#snapshotBytes && since.entries < snapshotEntryCount) return
    this.#sinceSnapshot = { bytes: 0, entries: 0 }
    const { image } = this.#loader
    this.#raft.saveSnapshot(encodeSnapshot(image), image.endOffset)
  }

  snapshotLoaded({ state, id }: Pick<Snapshot, 'state' | 'id'>): void {
    this.#loader.snapshotLoaded(state, id.endOffset)
    this.#sinceSnapshot = { bytes: 0, entries: 0 }
  }
}
