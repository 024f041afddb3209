/**
 * Checks the files of a log that hold no records, and rebuilds bad ones in place. A file that the
 * log rewrites during its check is skipped.
 */
import type { Offset } from '@trimaran/common'
import { crc32c } from '@trimaran/protocol'
import { decodeText, encodeText, epochsChecksum, formatEpochs } from '../directory/checkpoints.ts'
import * as names from '../directory/file-names.ts'
import { failDirectoryOnError, type LogState } from '../log-state.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { snapshotOffsets } from '../producers/snapshots.ts'
import { hasCorruptEntry, HeaderJournal } from '../segment/header-journal.ts'
import { isAccessError } from '../segment/read-error.ts'
import { type ReadTask, readWholeFile } from '../segment/reading.ts'
import { contentCrc, type SegmentSummary } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import { isRecordFault } from './segment-check.ts'

/** An index, snapshot, metadata file or directory that was corrupt, unreadable or missing. */
export interface BadFile {
  readonly path: string
  readonly isRepaired: boolean
}

const indexKinds = [
  ['index', 'offsets', 'offsetsCrc'],
  ['timeindex', 'times', 'timesCrc'],
  ['txnindex', 'aborted', 'abortedCrc'],
] as const

/** Returns a file's correct content, or null if the file is to be removed. */
type Rebuild = () => ReadTask<Uint8Array | null> | Uint8Array | null

export class DerivedFileCheck {
  checkedBytes = 0
  /** True if files were left unchecked or unrepaired, because the check became outdated. */
  wasInterrupted = false
  readonly #state: LogState
  readonly #segment: Segment
  readonly #version: number
  readonly #bad = new Map<string, Rebuild | null>()

  constructor(state: LogState, segment: Segment) {
    this.#state = state
    this.#segment = segment
    this.#version = state.segments.version
  }

  /** True if truncation, compaction, retention or a move has interrupted the check. */
  get isOutdated(): boolean {
    return this.#state.segments.version !== this.#version || this.#segment.file.isClosed
  }

  async find({ includesLogFiles }: { readonly includesLogFiles: boolean }): Promise<void> {
    if (this.#segment.file.isPending) return
    await this.#read(() => this.#checkSegmentFiles())
    await this.#read(() => this.#checkJournal())
    if (includesLogFiles) await this.#read(() => this.#checkLogFiles())
    this.wasInterrupted = this.isOutdated
  }

  async repair(): Promise<BadFile[]> {
    const badFiles: BadFile[] = []
    for (const [path, rebuild] of this.#bad) {
      const isRepaired = rebuild !== null && (await this.#tryRepair(path, rebuild))
      if (this.isOutdated && !isRepaired) {
        this.wasInterrupted = true
        break
      }
      if (!this.#bad.has(path)) continue
      this.#state.context.logEvent('warn', 'corrupt derived file found', { path, isRepaired })
      badFiles.push({ path, isRepaired })
    }
    return badFiles
  }

  async #read<T>(begin: () => ReadTask<T>): Promise<T | null> {
    const isOutdated = (): boolean => this.isOutdated
    return this.#state.segments.readAsync(function* () {
      return isOutdated() ? null : yield* begin()
    })
  }

  *#readFile(path: string): ReadTask<Uint8Array | null> {
    const bytes = yield* readWholeFile(this.#state.context.disk, path)
    this.checkedBytes += bytes?.length ?? 0
    return bytes
  }

  *#checkSegmentFiles(): ReadTask<void> {
    const { segments } = this.#state
    const segment = this.#segment
    const next = segments.all[segments.floorIndex(segment.baseOffset) + 1]
    const stored = next === undefined ? null : yield* this.#checkEndSnapshot(next.baseOffset)
    for (const [kind, name, crcName] of indexKinds) {
      const expectedCrc = (): number | undefined => {
        const loaded = segment.indexes?.[name]
        if (loaded === undefined) return (segment.summary ?? stored)?.[crcName]
        return loaded.isDirty ? undefined : contentCrc(loaded)
      }
      const expected = expectedCrc()
      if (expected === undefined) continue
      const path = names.segmentFilePath(segments.directory, segment.baseOffset, kind)
      const bytes = yield* this.#readFile(path)
      // An empty index has the checksum 0, and needs no file.
      const actual = bytes === null ? 0 : crc32c(bytes)
      if (actual === expected || expectedCrc() !== expected) continue
      const bad = this.#bad
      bad.set(path, function* () {
        const rebuilt = (yield* segments.readIndexes(segment))[name]
        // The crash recovery of earlier releases left outdated summaries, so the file may be right.
        if (contentCrc(rebuilt) === actual) bad.delete(path)
        return Uint8Array.from(rebuilt.content)
      })
    }
  }

  /** A missing journal is not an error, because earlier releases wrote none. */
  *#checkJournal(): ReadTask<void> {
    const { segments, context } = this.#state
    const segment = this.#segment
    const path = `${segments.directory}/${names.headerJournalName(segment.baseOffset)}`
    const bytes = yield* this.#readFile(path)
    if (bytes === null ? !context.disk.exists(path) : !hasCorruptEntry(bytes)) return
    this.#bad.set(path, function* () {
      if (segment === segments.active) return segment.journal.content.slice()
      const rebuilt = new HeaderJournal(segments, segment.baseOffset)
      yield* segment.scan({ from: 0, readsHeadersOnly: true }, ({ header, position }) => {
        rebuilt.add(header, position)
        return true
      })
      return rebuilt.content.slice()
    })
  }

  /** Returns the segment's summary, which is in the snapshot at its end. */
  *#checkEndSnapshot(offset: Offset): ReadTask<SegmentSummary | null> {
    const state = this.#state
    const { segments } = state
    const segment = this.#segment
    const path = names.segmentFilePath(segments.directory, offset, 'snapshot')
    const bytes = yield* this.#readFile(path)
    const snapshot = bytes && decodeProducerSnapshot(bytes)
    if (snapshot !== null) return snapshot.summary
    this.#bad.set(path, function* () {
      const { states } = yield* segments.snapshotContentAt(offset)
      if (!segment.file.isClosed) yield* segments.readIndexes(segment)
      if (segment.file.isClosed) return null
      const summary = failDirectoryOnError(state, () => segments.finalizeIndexes(segment))
      const epochsCrc = epochsChecksum(
        state.epochs.starts.filter(each => each.startOffset < offset),
      )
      return encodeProducerSnapshot(states, { summary, epochsCrc })
    })
    return null
  }

  *#checkLogFiles(): ReadTask<void> {
    const { segments, context, epochs, log } = this.#state
    const { directory } = segments

    const epochsPath = `${directory}/${names.epochsFileName}`
    const writtenEpochs = (): string | null =>
      epochs.isDirty ? null : decodeText(formatEpochs(epochs.starts))
    const expected = writtenEpochs()
    const stored = decodeText((yield* this.#readFile(epochsPath)) ?? formatEpochs([]))
    if (expected !== null && stored !== expected && writtenEpochs() === expected)
      this.#bad.set(epochsPath, () => formatEpochs(epochs.starts))

    const metadataPath = `${directory}/${names.metadataFileName}`
    const alias = context.directoryNames.needsAlias(log) ? log.topicName : null
    const text = decodeText((yield* this.#readFile(metadataPath)) ?? new Uint8Array())
    const hasName = alias === null || names.topicNameInMetadata(text) === alias
    if (names.parsePartitionMetadata(text) !== log.topicId || !hasName)
      this.#bad.set(metadataPath, () =>
        encodeText(names.formatPartitionMetadata(log.topicId, alias)),
      )

    for (const offset of this.#listSnapshots()) yield* this.#checkOtherSnapshot(offset)
  }

  #listSnapshots(): Offset[] {
    const { context, segments } = this.#state
    try {
      return snapshotOffsets(context.disk, segments.directory)
    } catch (error) {
      if (!isAccessError(error)) throw error
      // Retrying would keep the scrubber from ever reaching the other logs.
      this.#bad.set(segments.directory, null)
      return []
    }
  }

  /**
   * Checks a snapshot at which no segment ends: that of the last shutdown, or the one at the start
   * of the log. It cannot be rebuilt. The log ignores it if it is corrupt, so it is removed.
   */
  *#checkOtherSnapshot(offset: Offset): ReadTask<void> {
    const { segments, context } = this.#state
    const index = segments.floorIndex(offset)
    if (index < 0 || (index > 0 && segments.at(index).baseOffset === offset)) return
    const path = names.segmentFilePath(segments.directory, offset, 'snapshot')
    const bytes = yield* this.#readFile(path)
    if (!context.disk.exists(path)) return
    // An unreadable file may be intact.
    if (bytes === null) this.#bad.set(path, null)
    else if (decodeProducerSnapshot(bytes) === null) this.#bad.set(path, () => null)
  }

  async #tryRepair(path: string, rebuild: Rebuild): Promise<boolean> {
    try {
      return (await this.#read(() => this.#repair(path, rebuild))) === true
    } catch (error) {
      // The records that the file is derived from are bad too, which their own check reports.
      if (isRecordFault(error)) return false
      throw error
    }
  }

  *#repair(path: string, rebuild: Rebuild): ReadTask<boolean> {
    const { disk, diskCapacity, failed } = this.#state.context
    // A write to a full disk would fail the log directory.
    if (diskCapacity.state !== 'hasRoom' || failed !== null) return false
    const result = rebuild()
    const content = result === null || result instanceof Uint8Array ? result : yield* result
    if (this.isOutdated) return false
    failDirectoryOnError(this.#state, () => {
      // A new file also leaves any bad sector behind.
      if (content !== null) disk.replaceFile(path, content)
      else if (disk.exists(path)) disk.removeFile(path)
    })
    return true
  }
}
