/**
 * A batch's checksum covers neither its base offset nor its leader epoch. An open log confirms them
 * with its offset index and epoch cache, but recovery derives those from the batches. A segment's
 * header journal therefore records each batch whose offset or epoch does not follow from the
 * previous batch. An entry is written before its batch, and a flush syncs it first. The operating
 * system may write back unflushed pages in any order, so a power loss can keep a batch without its
 * entry. Only a successor distinguishes that from corruption (journal-check.ts), so the entry of a
 * batch that stays the last one is synced without waiting for a flush (flusher.ts).
 *
 *     position int32, batch CRC int32, base offset int64, leader epoch int32, entry CRC int32
 *
 * The file is optional, and may begin in the middle of its segment.
 */
import { emptyBytes, type Offset, type ServingDisk } from '@trimaran/common'
import { type BatchHeader, crc32c, int32At, setInt32, setInt64 } from '@trimaran/protocol'
import { batchBaseOffset } from '@trimaran/protocol/records'
import { headerJournalName } from '../directory/file-names.ts'
import type { EpochStart } from '../leader-epochs.ts'
import { openTruncatedTo } from './file-pool.ts'
import { IndexEntries } from './index-entries.ts'
import { type ReadTask, readWholeFile } from './reading.ts'

const entryBytes = 24
const entryCrcAt = 20
/**
 * Beyond this many entries, only epoch changes are recorded. An active segment rolls at half of
 * that, so this affects compacted segments, whose offset index confirms their gaps.
 */
const gapEntriesMax = 128 * 1024

/** The intact entries of a journal file. */
export interface StoredJournal {
  readonly entries: Uint8Array
  readonly entryBytes: number
  /** False if later entries are corrupt or were omitted. */
  readonly isComplete: boolean
  /** The leader epoch checkpoint. A backup can have a newer copy of it than of the journal. */
  readonly checkpoint?: readonly EpochStart[] | null
}

/** Both properties change when the log moves to another log directory. */
export interface LogLocation {
  readonly context: { readonly disk: ServingDisk }
  readonly directory: string
}

const noEntries = (): IndexEntries =>
  IndexEntries.empty('', entryBytes, { createsFileIfEmpty: false })

export class HeaderJournal {
  readonly #location: LogLocation
  readonly #baseOffset: Offset
  /** In memory only while the segment is being written. */
  #entries = noEntries()
  /** −1 if the end of the last batch is unknown, so that the next one is recorded. */
  #nextOffset: Offset = -1
  /** The leader epoch of the last batch, if `#nextOffset` is known. */
  #lastEpoch = -1
  #dependsOnLastEntry = false
  #fileBytes = 0
  #writeCount = 0
  #syncedWriteCount = 0

  constructor(location: LogLocation, baseOffset: Offset) {
    this.#location = location
    this.#baseOffset = baseOffset
  }

  get #path(): string {
    return `${this.#location.directory}/${headerJournalName(this.#baseOffset)}`
  }

  get #disk(): ServingDisk {
    return this.#location.context.disk
  }

  get content(): Uint8Array {
    return this.#entries.content
  }

  get isFull(): boolean {
    return this.#entries.count >= gapEntriesMax / 2
  }

  /** True if recovery would reject the last batch without its entry. A first batch needs none. */
  get dependsOnLastEntry(): boolean {
    return this.#dependsOnLastEntry
  }

  /** Receives consecutive batches, and changes only memory. */
  add(header: BatchHeader, position: number): void {
    const entries = this.#entries
    const { baseOffset, partitionLeaderEpoch: epoch } = header
    const isImplied =
      baseOffset === this.#nextOffset
        ? entries.count > 0 && epoch === this.#lastEpoch
        : entries.count >= gapEntriesMax &&
          epoch === int32At(entries.bytes, (entries.count - 1) * entryBytes + 16)
    this.#lastEpoch = epoch
    this.#nextOffset = header.lastOffset + 1
    this.#dependsOnLastEntry = !isImplied && position > 0
    if (isImplied) return
    const at = entries.push()
    const { bytes } = entries
    setInt32(bytes, at, position)
    setInt32(bytes, at + 4, header.crc)
    setInt64(bytes, at + 8, baseOffset)
    setInt32(bytes, at + 16, epoch)
    setInt32(bytes, at + entryCrcAt, entryCrc(bytes, at))
  }

  /** Like `add`, but keeps the redundant entries of `stored`, which then needs no rewrite. */
  addRecovered(header: BatchHeader, position: number, { entries }: StoredJournal): void {
    const at = this.#entries.count * entryBytes
    if (at < entries.length && int32At(entries, at) === position) this.#nextOffset = -1
    this.add(header, position)
  }

  /** Appends the new entries to the file, without a sync. */
  write(): void {
    const sizeBytes = this.#fileBytes
    if (this.#entries.count * entryBytes === sizeBytes) return
    const file =
      sizeBytes === 0
        ? openTruncatedTo(this.#disk, this.#path, 0)
        : this.#disk.open(this.#path, { sizeBytes })
    try {
      file.append([this.content.slice(sizeBytes)])
    } finally {
      file.close()
    }
    this.#fileBytes = this.content.length
    this.#writeCount++
  }

  /**
   * Stores the entries for batches that may be durable already. The file is replaced atomically,
   * because a part of it would make the last batch appear corrupt.
   */
  save(stored?: StoredJournal): void {
    const { content } = this
    this.#fileBytes = 0
    // Without any gap, a wrong offset has no room, so the entry need not be durable.
    const hasGap = content.length > 0 && batchBaseOffset(content, 8) !== this.#baseOffset
    if (content.length <= entryBytes && !hasGap && !this.#disk.exists(this.#path))
      return this.write()
    this.#fileBytes = content.length
    // A killed process may not have synced the file.
    if (stored?.isComplete && Buffer.compare(stored.entries, content) === 0) this.#writeCount++
    else this.#disk.replaceFile(this.#path, content.slice())
  }

  *read(): ReadTask<StoredJournal> {
    const bytes = yield* readWholeFile(this.#disk, this.#path)
    if (bytes === null) return { entries: emptyBytes, entryBytes, isComplete: false }
    const end = intactBytes(bytes)
    const isComplete = end === bytes.length && end < gapEntriesMax * entryBytes
    return { entries: bytes.subarray(0, end), entryBytes, isComplete }
  }

  /** Prepares for appends to a segment that was reopened or truncated at `position`. */
  resume(stored: StoredJournal, position: number): void {
    const kept = new Uint8Array(stored.isComplete ? stored.entries : emptyBytes)
    const entries = (this.#entries = IndexEntries.fromFile('', entryBytes, kept) ?? noEntries())
    entries.truncateTo(entries.countWhile(at => int32At(kept, at) < position))
    this.#nextOffset = -1
    this.#fileBytes = this.content.length
    if (!stored.isComplete || this.#fileBytes < kept.length) this.save()
  }

  /** Continues the journal that a scan of the same segment has saved. */
  takeOver(scanned: HeaderJournal): void {
    this.#entries = scanned.#entries
    this.#fileBytes = scanned.#fileBytes
    this.#writeCount++
  }

  get needsSync(): boolean {
    return this.#syncedWriteCount < this.#writeCount && this.#disk.exists(this.#path)
  }

  async sync(): Promise<void> {
    const writeCount = this.#writeCount
    const file = this.#disk.open(this.#path, { sizeBytes: this.#fileBytes })
    await file.sync().finally(() => file.close())
    this.#syncedWriteCount = Math.max(this.#syncedWriteCount, writeCount)
  }

  /** Frees the entries of a sealed segment. */
  unload(): void {
    this.#entries = noEntries()
  }

  remove(): void {
    if (this.#disk.exists(this.#path)) this.#disk.removeFile(this.#path)
  }
}

/** A partial last entry is not corruption, because it may be in the middle of its append. */
export const hasCorruptEntry = (journal: Uint8Array): boolean =>
  intactBytes(journal) + entryBytes <= journal.length

function intactBytes(journal: Uint8Array): number {
  let end = 0
  while (end + entryBytes <= journal.length) {
    if (int32At(journal, end + entryCrcAt) !== entryCrc(journal, end)) break
    end += entryBytes
  }
  return end
}

const entryCrc = (bytes: Uint8Array, at: number): number =>
  crc32c(bytes.subarray(at, at + entryCrcAt)) | 0
