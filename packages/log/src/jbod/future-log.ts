import { ClusterError, type OpenOptions, type ServingFile } from '@trimaran/common'
import { encodeText, formatEpochs } from '../directory/checkpoints.ts'
import type { LogContext } from '../directory/context.ts'
import { renameForRemoval } from '../directory/directory-entries.ts'
import * as names from '../directory/file-names.ts'
import type { LogState } from '../log-state.ts'
import { corruptionError } from '../segment/batch-scan.ts'
import { systemCodeOf } from '../segment/read-error.ts'
import { createRecordsRead, tryReadAsync } from '../segment/reading.ts'
import type { Segment } from '../segment/segment.ts'

const chunkBytes = 1024 * 1024
/** The last round starts when this little is left, which takes a few milliseconds to copy. */
const lastRoundBytesMax = 4 * chunkBytes
/** If more than this is appended during the last round, that round is abandoned and retried. */
const bufferedBytesMax = 16 * chunkBytes
/** Syncing as the copy grows keeps each fsync short, so that the disk does not appear hung. */
const syncEveryBytes = 32 * chunkBytes
const concurrentSyncsMax = 8

export interface CopyControl {
  /** Waits until the rate limit allows these bytes. */
  throttle(sizeBytes: number): Promise<void>
  /** @throws ClusterError if the copy must not continue */
  check(): void
}

interface SegmentCopy {
  readonly truncationCount: number
  sizeBytes: number
}

/**
 * A copy of a log's files in another directory, made while the log is in use. Appends, retention
 * and truncation continue, and each round copies what the previous one missed. Copying files
 * instead of records preserves the state of producers whose records have expired.
 */
export class FutureLog {
  readonly path: string
  readonly #state: LogState
  readonly #target: LogContext
  readonly #control: CopyControl
  readonly #segments = new Map<Segment, SegmentCopy>()
  /** The names of the indexes and snapshots that were copied since the last truncation. */
  readonly #copiedAuxiliaryFiles = new Set<string>()
  /** The files to sync, with their sizes. Opening a file without its size would block. */
  readonly #unsynced = new Map<string, number>()
  #version: number
  #unsyncedBytes = 0
  #lastWrite: Promise<void> | null = null
  #lastSync: Promise<void> | null = null

  constructor(state: LogState, target: LogContext, control: CopyControl) {
    this.#state = state
    this.#target = target
    this.#control = control
    this.#version = state.segments.version
    this.path = `${target.directory}/${names.futureDirectoryName(state.log)}`
    // A copy from an earlier move may still exist. It was kept because its source had failed.
    if (target.disk.exists(this.path)) renameForRemoval(target, this.path, state.log, 'replaced')
    target.disk.makeDirectory(this.path)
  }

  get sizeBytes(): number {
    return this.#state.segments.all.reduce((sum, each) => sum + this.#copiedBytes(each), 0)
  }

  /** The background syncs in flight. The copy is not durable until they complete. */
  get syncs(): Promise<void> | null {
    return this.#lastSync
  }

  get #remainingBytes(): number {
    return this.#state.segments.sizeBytes - this.sizeBytes
  }

  #copiedBytes(segment: Segment): number {
    const copy = this.#segments.get(segment)
    return copy?.truncationCount === segment.file.truncationCount ? copy.sizeBytes : 0
  }

  /**
   * Calls `switchOver` at an instant at which the copy equals the log. Its last writes and syncs
   * are then queued, but not complete.
   */
  async catchUp(switchOver: () => void): Promise<void> {
    await this.#copyRound({ isThrottled: true })
    await this.#syncAll()
    for (;;) {
      await this.#copyRound({ isThrottled: true })
      if (this.#remainingBytes <= lastRoundBytesMax && (await this.#tryLastRound(switchOver)))
        return
    }
  }

  /** Buffers new appends while the rest is copied, so that the log never has to pause. */
  async #tryLastRound(switchOver: () => void): Promise<boolean> {
    const { segments } = this.#state
    const { active, version } = segments
    const { file } = active
    const buffered: Uint8Array[] = []
    let bufferedBytes = 0
    file.onAppend = (parts, sizeBytes) => {
      bufferedBytes += sizeBytes
      if (bufferedBytes <= bufferedBytesMax)
        for (const part of parts) buffered.push(new Uint8Array(part))
    }
    try {
      await this.#copyRound({ isThrottled: false })
    } finally {
      file.onAppend = null
    }
    this.#control.check()
    const isSameLog = segments.active === active && segments.version === version
    if (!isSameLog || bufferedBytes > bufferedBytesMax || this.#remainingBytes !== bufferedBytes)
      return false
    this.#append(logFileName(active), this.#copiedBytes(active), buffered)
    this.#writeRemainingFiles()
    switchOver()
    return true
  }

  #writeRemainingFiles(): void {
    const { context, segments, epochs, log } = this.#state
    this.#removeOutdated()
    for (const name of context.disk.list(segments.directory))
      if (names.isMarkerPath(name) || name === names.upgradedFileName) this.#append(name, 0, [])
    const alias = this.#target.directoryNames.needsAlias(log) ? log.topicName : null
    const metadata = encodeText(names.formatPartitionMetadata(log.topicId, alias))
    this.#append(names.metadataFileName, 0, [metadata])
    const { baseOffset, journal } = segments.active
    this.#append(names.headerJournalName(baseOffset), 0, [journal.content.slice()])
    this.#append(names.epochsFileName, 0, [formatEpochs(epochs.starts)])
    for (const [name, sizeBytes] of this.#unsynced)
      this.#withFile(name, { sizeBytes }, file => file.queueSync())
    this.#unsynced.clear()
    this.#target.disk.queueDirectorySync(this.path)
  }

  discard(): void {
    const target = this.#target
    this.#unsynced.clear()
    try {
      target.removeDirectory(renameForRemoval(target, this.path, this.#state.log, 'delete'))
    } catch (error) {
      target.fail(error, this.path)
    }
  }

  /** Copies the files as they are when it is called. */
  async #copyRound({ isThrottled }: { readonly isThrottled: boolean }): Promise<void> {
    this.#control.check()
    this.#removeOutdated()
    const auxiliaryFiles = this.#auxiliaryFileNames().filter(
      name => !this.#copiedAuxiliaryFiles.has(name),
    )
    const ends = this.#state.segments.all.map(segment => [segment, segment.sizeBytes] as const)
    for (const [segment, end] of ends) await this.#copySegment(segment, end, isThrottled)
    for (const name of auxiliaryFiles) await this.#copyAuxiliaryFile(name)
  }

  /**
   * Returns the names of the index and snapshot files to copy. The active segment's indexes are
   * left out, because they are in memory until it is sealed.
   */
  #auxiliaryFileNames(): string[] {
    const { context, segments } = this.#state
    return context.disk.list(segments.directory).filter(name => {
      if (names.isHeaderJournalPath(name))
        return name !== names.headerJournalName(segments.active.baseOffset)
      const parsed = names.parseSegmentFileName(name)
      if (parsed === null || parsed.kind === 'log') return false
      return parsed.kind === 'snapshot' || parsed.baseOffset !== segments.active.baseOffset
    })
  }

  #removeOutdated(): void {
    for (const [segment, copy] of this.#segments) {
      if (isCurrent(segment, copy)) continue
      this.#segments.delete(segment)
      this.#remove(logFileName(segment))
    }
    const { version } = this.#state.segments
    const current = new Set(version === this.#version ? this.#auxiliaryFileNames() : [])
    this.#version = version
    for (const name of this.#copiedAuxiliaryFiles) if (!current.has(name)) this.#remove(name)
  }

  #remove(name: string): void {
    const { disk } = this.#target
    this.#copiedAuxiliaryFiles.delete(name)
    this.#unsynced.delete(name)
    if (disk.exists(`${this.path}/${name}`)) disk.removeFile(`${this.path}/${name}`)
  }

  async #copySegment(segment: Segment, end: number, isThrottled: boolean): Promise<void> {
    const { file } = segment
    if (file.isClosed) return
    const name = logFileName(segment)
    let copy = this.#segments.get(segment)
    if (copy === undefined) {
      this.#segments.set(segment, (copy = { truncationCount: file.truncationCount, sizeBytes: 0 }))
      this.#append(name, 0, [])
    }
    for (const limit = Math.min(end, file.sizeBytes); copy.sizeBytes < limit;) {
      const lengthBytes = Math.min(chunkBytes, limit - copy.sizeBytes)
      if (isThrottled) await this.#control.throttle(lengthBytes)
      if (!isCurrent(segment, copy)) return
      const read = createRecordsRead(file, copy.sizeBytes, lengthBytes)
      const outcome = await tryReadAsync(read, this.#state.segments)
      await this.#applyBackpressure()
      if (!isCurrent(segment, copy)) return
      if ('error' in outcome) throw outcome.error
      if (outcome.value.length < lengthBytes)
        throw corruptionError(file.path, 'incomplete batch', copy.sizeBytes + outcome.value.length)
      this.#append(name, copy.sizeBytes, [outcome.value])
      copy.sizeBytes += lengthBytes
    }
  }

  async #copyAuxiliaryFile(name: string): Promise<void> {
    const { context, segments } = this.#state
    const path = `${segments.directory}/${name}`
    this.#copiedAuxiliaryFiles.add(name)
    if (!context.disk.exists(path)) return
    const bytes = await context.disk.readFileAsync(path).catch((error: unknown) => {
      // The log rebuilds a missing index or snapshot.
      const isMissing = error instanceof ClusterError && systemCodeOf(error) === 'ENOENT'
      if (isMissing || !context.disk.exists(path)) return null
      throw error
    })
    await this.#applyBackpressure()
    if (bytes !== null) this.#append(name, 0, [bytes])
  }

  /** Applies backpressure: at most one write and one round of syncs overlap with the next read. */
  async #applyBackpressure(): Promise<void> {
    await this.#lastWrite
    if (this.#unsyncedBytes >= syncEveryBytes) {
      await this.#lastSync
      this.#lastSync = this.#syncAll()
      // The next `await` reports the error.
      this.#lastSync.catch(() => undefined)
    }
    this.#control.check()
  }

  #append(name: string, sizeBytes: number, parts: readonly Uint8Array[]): void {
    this.#withFile(name, { create: true, sizeBytes }, file => {
      if (parts.length > 0) file.append(parts)
      this.#lastWrite = file.written
      this.#unsynced.set(name, file.sizeBytes)
    })
    for (const part of parts) this.#unsyncedBytes += part.length
  }

  async #syncAll(): Promise<void> {
    const waiting = [...this.#unsynced.keys()]
    this.#unsyncedBytes = 0
    await this.#lastSync
    while (waiting.length > 0)
      await Promise.all(waiting.splice(0, concurrentSyncsMax).map(name => this.#sync(name)))
  }

  async #sync(name: string): Promise<void> {
    const sizeBytes = this.#unsynced.get(name)
    if (sizeBytes === undefined) return
    this.#unsynced.delete(name)
    const file = this.#target.disk.open(`${this.path}/${name}`, { sizeBytes })
    await file.sync().finally(() => file.close())
  }

  #withFile(name: string, options: OpenOptions, use: (file: ServingFile) => void): void {
    const file = this.#target.disk.open(`${this.path}/${name}`, options)
    try {
      use(file)
    } finally {
      file.close()
    }
  }
}

const logFileName = ({ baseOffset }: Segment): string => names.segmentFileName(baseOffset, 'log')

const isCurrent = ({ file }: Segment, copy: SegmentCopy): boolean =>
  !file.isClosed && file.truncationCount === copy.truncationCount
