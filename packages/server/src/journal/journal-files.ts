import { closeSync, openSync, writeSync } from 'node:fs'
import * as fs from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { EventPage, EventQuery } from '@trimaran/broker'
import {
  type ClusterEvent,
  type EventId,
  type LogEvent,
  programmingErrorFields,
} from '@trimaran/common'
import {
  fileNameOf,
  lastTimeOf,
  latestEventVersions,
  serializeEvent,
  type JournalStream,
  journalStreamOf,
  journalStreams,
} from '@trimaran/journal/file-format'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import { measureVolume } from '@trimaran/storage/volume-size'
import {
  type JournalStore,
  queryPageBytesMax,
  recentEventBytesMax,
  type StartRecord,
} from './journal.ts'
import { claimJournalDirectory, type JournalOwner, writeOwner } from './journal-owner.ts'
import {
  blocksBefore,
  fileNumbers,
  journalDirectoryName,
  readReserve,
  reserveFileName,
} from './read-files.ts'

const mebibyte = 1024 * 1024
const filesPerStream = 4
/**
 * The size at which each stream rolls to a new file. With four files per stream, the journal takes
 * up to 64 MiB. On a volume below 8 GiB the files are smaller, and together take 1/128 of it.
 */
const fileBytesMax: Readonly<Record<JournalStream, number>> = {
  metadata: 8 * mebibyte,
  node: 4 * mebibyte,
  clients: 4 * mebibyte,
}
const fullSizeVolumeBytes = 8192 * mebibyte
/**
 * The journal stops appending when less free space than this would remain, which leaves it for Raft
 * votes and checkpoints. It is twice the level at which `DiskSpace` rejects all other writes.
 */
const freeBytesMin = mebibyte
/**
 * The size of the reserve file, which is preallocated so that the latest events (about 100) can be
 * stored even on a full disk.
 */
const reserveBytes = 32 * 1024
/** Write queue limit per stream. Beyond it, the oldest lines are dropped. */
const queuedBytesMax = 2 * mebibyte
/**
 * Events come in bursts, which are batched into one write. A killed process loses at most the
 * events of this interval.
 */
const batchDelayMs = 20
const retryMs = 1000
/**
 * An event that keeps being updated is appended again after a quarter of its age, so an hour of
 * updates takes about 35 lines.
 */
const amendAfterShare = 1 / 4
const amendedCountMax = 4096
/** The longest time that shutdown waits for a hung disk. */
const closeMaxMs = 2000
/** A query scans at most this much before it returns, possibly with only a cursor. */
const scanBytesMax = 4 * mebibyte

export interface JournalFilesOptions {
  readonly dataDirectory: string
  readonly owner: Pick<JournalOwner, 'clusterId' | 'directoryId'>
  readonly logEvent: LogEvent
  readonly volume?: () => Promise<{ readonly totalBytes: number; readonly usableBytes: number }>
}

interface StreamFile {
  number: number
  sizeBytes: number
  /** The file may end in a partial line, after a crash or a failed write. */
  mayBeTorn: boolean
  readonly queuedLines: string[]
  queuedBytes: number
}

/**
 * Stores the event journal in the `events` subdirectory of a data directory. Events are divided
 * into three streams (metadata, node and clients), each with its own rolling files. This class
 * bypasses the node's `Disk`: writes are asynchronous and not fsynced, and no failure halts the
 * node. The caller holds the lock on the data directory.
 */
export class JournalFiles implements JournalStore {
  readonly #options: JournalFilesOptions
  readonly #directory: string
  readonly #files = { metadata: newFile(), node: newFile(), clients: newFile() }
  readonly #storedEvents = new Map<JournalStream, ReturnType<JournalStore['takeStoredEvents']>>()
  readonly #amended = new Map<EventId, { event: ClusterEvent; readonly dueMs: number }>()
  #start: StartRecord | null = null
  #isOwnerWritten = false
  #isReserveClean = false
  #isOpen = false
  #timer: { readonly handle: NodeJS.Timeout; readonly dueMs: number } | null = null
  #writing: Promise<void> | null = null
  #reading: Promise<void> = Promise.resolve()
  #isFailing = false
  #droppedCount = 0
  #isClosed = false

  private constructor(options: JournalFilesOptions) {
    this.#options = options
    this.#directory = join(options.dataDirectory, journalDirectoryName)
  }

  /**
   * Never rejects. If the directory is unreadable, it is left untouched and events are kept in
   * memory only.
   */
  static async open(options: JournalFilesOptions): Promise<JournalFiles> {
    const files = new JournalFiles(options)
    await files.#load().catch((err: unknown) => {
      options.logEvent(
        'warn',
        'journal cannot be opened, events are kept in memory',
        programmingErrorFields('the event journal', err),
      )
    })
    return files
  }

  async #load(): Promise<void> {
    this.#start = await claimJournalDirectory(this.#directory, this.#options.owner)
    const reserved = await readReserve(this.#directory)
    for (const stream of journalStreams) {
      const streamEvents = reserved.filter(event => journalStreamOf(event) === stream)
      const blocks: (readonly ClusterEvent[])[] = [streamEvents]
      let sizeBytes = 0
      for await (const block of blocksBefore(this.#directory, stream)) {
        blocks.unshift(block.events)
        sizeBytes += block.sizeBytes
        if (sizeBytes >= recentEventBytesMax / 4) break
      }
      const events = latestEventVersions(blocks.flat())
      this.#storedEvents.set(stream, { events, hasOlder: sizeBytes >= recentEventBytesMax / 4 })
      const file = this.#files[stream]
      file.number = (await fileNumbers(this.#directory, stream)).at(-1) ?? 1
      file.sizeBytes = (await fs.stat(this.#currentFilePath(stream)).catch(() => null))?.size ?? 0
      file.mayBeTorn = file.sizeBytes > 0
      for (const event of streamEvents) this.#queue(stream, serializeEvent(event))
    }
    this.#isOpen = true
    // Allocate the reserve file now, before the disk can fill up.
    await this.#write()
  }

  takeStoredEvents(stream: JournalStream): ReturnType<JournalStore['takeStoredEvents']> {
    const stored = this.#storedEvents.get(stream) ?? { events: [], hasOlder: false }
    this.#storedEvents.delete(stream)
    return stored
  }

  replaceStartRecord(start: StartRecord): StartRecord | null {
    const previousStart = this.#start
    this.#start = start
    this.#isOwnerWritten = false
    return previousStart
  }

  append(event: ClusterEvent, line: string): void {
    this.#queue(journalStreamOf(event), line)
    this.#scheduleWrite(this.#isFailing ? retryMs : batchDelayMs)
  }

  amend(event: ClusterEvent): void {
    const pendingUpdate = this.#amended.get(event.id)
    if (pendingUpdate !== undefined) {
      pendingUpdate.event = event
      return
    }
    if (this.#amended.size >= amendedCountMax) this.#queueAmended(Infinity)
    const afterMs = Math.max(batchDelayMs, (lastTimeOf(event) - event.time) * amendAfterShare)
    this.#amended.set(event.id, { event, dueMs: performance.now() + afterMs })
    this.#scheduleWrite(Math.min(afterMs, retryMs))
  }

  /** Reads are serialized, so that together they use one file descriptor and one pool thread. */
  read(query: EventQuery): Promise<EventPage> {
    const page = this.#reading.then(() => this.#read(query))
    this.#reading = page.then(() => {})
    return page
  }

  async #read({ stream, sinceMs, untilMs, cursor }: EventQuery): Promise<EventPage> {
    const [number = Infinity, end = Infinity] = cursor?.split(':').map(Number) ?? []
    const events: ClusterEvent[] = []
    if (!this.#isOpen) return { events, cursor: null }
    let [scannedBytes, foundBytes] = [0, 0]
    try {
      for await (const block of blocksBefore(this.#directory, stream, { number, end })) {
        const newer = block.events.filter(event => lastTimeOf(event) >= sinceMs)
        if (newer.length === 0 && block.events.length > 0) break
        const found = newer.filter(({ time }) => time <= untilMs)
        events.push(...found.reverse())
        scannedBytes += block.sizeBytes
        if (found.length > 0) foundBytes += block.sizeBytes
        if (foundBytes >= (queryPageBytesMax * 3) / 4 || scannedBytes >= scanBytesMax)
          return { events, cursor: `${block.position.number}:${block.position.end}` }
      }
    } catch (err) {
      this.#options.logEvent(
        'debug',
        'journal cannot be read',
        programmingErrorFields('the event journal', err),
      )
    }
    return { events, cursor: null }
  }

  /** Writes the queued events and stops. */
  async close(): Promise<void> {
    this.#queueAmended(Infinity)
    this.#stop()
    await this.#withTimeout(Promise.resolve(this.#writing).then(() => this.#write()))
  }

  /** Stops without writing the queued events, like a killed process. */
  async abandon(): Promise<void> {
    this.#stop()
    await this.#withTimeout(this.#writing ?? Promise.resolve())
  }

  /**
   * Synchronously writes the queued events to the reserve file, for a process that is about to
   * exit.
   */
  flushOnFatalError(): void {
    if (!this.#isOpen || this.#isClosed) return
    this.#queueAmended(Infinity)
    this.#stop()
    try {
      const descriptor = openSync(join(this.#directory, reserveFileName), 'r+')
      writeSync(descriptor, reserveFileContent(this.#newestQueuedLines()), 0, reserveBytes, 0)
      closeSync(descriptor)
    } catch {
      // The fatal error is also in the log, and the process is exiting.
    }
  }

  #stop(): void {
    this.#isClosed = true
    clearTimeout(this.#timer?.handle)
  }

  async #withTimeout(work: Promise<void>): Promise<void> {
    const timeout = new AbortController()
    await Promise.race([work, sleep(closeMaxMs, null, timeout).catch(() => {})])
    timeout.abort()
  }

  #queue(stream: JournalStream, line: string): void {
    const file = this.#files[stream]
    file.queuedLines.push(line)
    file.queuedBytes += line.length
    while (file.queuedBytes > queuedBytesMax && file.queuedLines.length > 1) {
      file.queuedBytes -= (file.queuedLines.shift() as string).length
      this.#droppedCount++
    }
  }

  #queueAmended(nowMs: number): void {
    for (const [id, { event, dueMs }] of this.#amended) {
      if (dueMs > nowMs) continue
      this.#amended.delete(id)
      this.#queue(journalStreamOf(event), serializeEvent(event))
    }
  }

  get #hasQueuedLines(): boolean {
    return journalStreams.some(stream => this.#files[stream].queuedLines.length > 0)
  }

  /** Only one write is in flight, so a hung disk blocks only one pool thread. */
  #scheduleWrite(delayMs: number): void {
    const dueMs = performance.now() + delayMs
    if (this.#isClosed || !this.#isOpen || this.#writing !== null) return
    if (this.#timer !== null && this.#timer.dueMs <= dueMs) return
    clearTimeout(this.#timer?.handle)
    const write = async (): Promise<void> => {
      this.#timer = null
      this.#queueAmended(performance.now())
      if (this.#hasQueuedLines) await (this.#writing = this.#write())
      this.#writing = null
      if (this.#hasQueuedLines && !this.#isFailing) this.#scheduleWrite(batchDelayMs)
      else if (this.#hasQueuedLines || this.#amended.size > 0) this.#scheduleWrite(retryMs)
    }
    this.#timer = { dueMs, handle: setTimeout(() => void write(), delayMs).unref() }
  }

  async #write(): Promise<void> {
    if (!this.#isOpen) return
    const { logEvent, owner } = this.#options
    try {
      const { totalBytes, usableBytes } = await this.#volume()
      const queuedBytes = journalStreams.reduce((sum, s) => sum + this.#files[s].queuedBytes, 0)
      if (usableBytes - queuedBytes < freeBytesMin) throw new Error('the disk is full')
      await fs.mkdir(this.#directory, 0o770).catch(ignoreExists)
      if (!this.#isOwnerWritten) {
        const start = this.#start
        await writeOwner(this.#directory, { ...owner, start })
        this.#isOwnerWritten = start === this.#start
      }
      for (const stream of journalStreams)
        await this.#writeStream(stream, Math.min(1, totalBytes / fullSizeVolumeBytes))
      if (!this.#isReserveClean) await this.#writeReserve(reserveFileContent([]), O_RDWR | O_CREAT)
      this.#isReserveClean = true
      if (this.#isFailing || this.#droppedCount > 0)
        logEvent('info', 'journal writes resumed', { droppedEvents: this.#droppedCount })
      this.#isFailing = false
      this.#droppedCount = 0
    } catch (err) {
      const reason = (err as Error).message
      if (!this.#isFailing) logEvent('warn', 'journal cannot be written', { reason })
      this.#isFailing = true
      this.#isReserveClean = false
      await this.#writeReserve(reserveFileContent(this.#newestQueuedLines()), O_RDWR).catch(
        () => {},
      )
    }
  }

  async #writeStream(stream: JournalStream, scale: number): Promise<void> {
    const file = this.#files[stream]
    const bytesMax = fileBytesMax[stream] * scale
    for (let left = file.queuedLines.length; left > 0 && file.queuedLines.length > 0;) {
      if (file.sizeBytes >= bytesMax) await this.#roll(stream)
      const lines: string[] = []
      let sizeBytes = 0
      for (const line of file.queuedLines) {
        lines.push(line)
        sizeBytes += Buffer.byteLength(line)
        if (file.sizeBytes + sizeBytes >= bytesMax) break
      }
      const text = `${file.mayBeTorn ? '\n' : ''}${lines.join('')}`
      const droppedBefore = this.#droppedCount
      file.mayBeTorn = true
      await fs.appendFile(this.#currentFilePath(stream), text, { mode: 0o640 })
      file.mayBeTorn = false
      file.sizeBytes += sizeBytes
      left -= lines.length
      // Lines stay queued during the write, for `flushOnFatalError`. Some may have been dropped
      // meanwhile.
      const count =
        droppedBefore === this.#droppedCount
          ? lines.length
          : file.queuedLines.indexOf(lines.at(-1) as string) + 1
      for (const line of file.queuedLines.splice(0, count)) file.queuedBytes -= line.length
    }
  }

  async #roll(stream: JournalStream): Promise<void> {
    const file = this.#files[stream]
    const numbers = await fileNumbers(this.#directory, stream)
    for (const number of numbers.slice(0, 1 - filesPerStream))
      await removePath(join(this.#directory, fileNameOf(stream, number)), { force: true })
    Object.assign(file, { number: file.number + 1, sizeBytes: 0, mayBeTorn: false })
  }

  /** Overwrites the file in place, which needs no free space on most file systems. */
  async #writeReserve(content: Buffer, flags: number): Promise<void> {
    const file = await fs.open(join(this.#directory, reserveFileName), flags, 0o640)
    try {
      await file.write(content, 0, reserveBytes, 0)
    } finally {
      await file.close()
    }
  }

  /** Returns the newest queued lines, with the most important ones last. */
  #newestQueuedLines(): string[] {
    const order = ['clients', 'metadata', 'node'] as const
    return order.flatMap(stream => this.#files[stream].queuedLines.slice(-reservedLinesMax))
  }

  async #volume(): Promise<{ readonly totalBytes: number; readonly usableBytes: number }> {
    if (this.#options.volume !== undefined) return this.#options.volume()
    const size = await measureVolume(this.#options.dataDirectory).catch(() => null)
    // Some network and FUSE file systems report no size, or a size of zero.
    return size?.totalBytes ? size : { totalBytes: Infinity, usableBytes: Infinity }
  }

  #currentFilePath(stream: JournalStream): string {
    return join(this.#directory, fileNameOf(stream, this.#files[stream].number))
  }
}

const { O_CREAT, O_RDWR } = fs.constants
/** The most lines that fit in the reserve file. No line is shorter than 128 bytes. */
const reservedLinesMax = reserveBytes / 128

/** Returns the lines that fit, taken from the end of the list and padded with spaces. */
function reserveFileContent(lines: readonly string[]): Buffer {
  let text = ''
  let leftBytes = reserveBytes - 1
  for (const line of lines.toReversed()) {
    const sizeBytes = Buffer.byteLength(line)
    if (sizeBytes > leftBytes) continue
    leftBytes -= sizeBytes
    text = line + text
  }
  return Buffer.from(`${text}${' '.repeat(leftBytes)}\n`)
}

const newFile = (): StreamFile => ({
  number: 1,
  sizeBytes: 0,
  mayBeTorn: false,
  queuedLines: [],
  queuedBytes: 0,
})

/**
 * The mkdir is not recursive, so that the journal never recreates a data directory that has
 * vanished.
 */
function ignoreExists(error: unknown): void {
  if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
}
