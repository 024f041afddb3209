import { type BrokerEpoch, noEpoch, type Offset } from '@trimaran/common'
import type { LogContext, LogIdentity, LogOwner } from './context.ts'
import {
  formatBlock,
  goneLine,
  keyOf,
  type ListedLog,
  type ListedName,
  logLine,
  type Stamp,
  stampLine,
  trackingLine,
} from './inventory-file.ts'

/** The ends of logs that have grown are noted after this delay, in one write. */
const noteDelayMinMs = 100
/** A note takes some 2 µs per log. With many logs it waits longer, and so takes 2 % of the time at most. */
const noteDelayPerLogMs = 0.1
/** The file is written anew when it has this much more than four times its first size. */
const slackBytes = 1024 * 1024

/**
 * Lists the logs that have a directory, and how far each has reached. The next start holds the files against it.
 * Checkpoints cannot serve for that: they are up to a minute old, and know no topic ids.
 *
 * Notes are appended and not synced, so the list is complete after a kill, and may be behind after a loss of power. An
 * end in it is one that the log's files have had. It falls only with a truncation, or when a loss is accepted.
 *
 * The exception is a log's first entry, which is synced before the log's first write. That lets a
 * recovery election distinguish a log that never had records from one that lost them all.
 */
export class Inventory {
  readonly #context: LogContext
  readonly #path: string
  readonly #logs = new Map<string, ListedLog>()
  readonly #grown = new Set<LogOwner>()
  #tracksFirstWrites = false
  /** Logs that the last process listed without an end. They may have lost their first records. */
  #possiblyWritten: readonly ListedLog[] = []
  #stamp: Stamp = { brokerEpoch: noEpoch, isClosed: false }
  /** This is null until this process has written the file. */
  #sizeBytes: number | null = null
  #sizeBytesMax = 0
  #noteDelayMs = noteDelayMinMs

  constructor(context: LogContext, path: string) {
    this.#context = context
    this.#path = path
  }

  /** Replaces the list, durably. */
  replace(stamp: Stamp, logs: Iterable<ListedLog>): void {
    this.#stamp = stamp
    this.#grown.clear()
    this.#logs.clear()
    for (const log of [...this.#possiblyWritten, ...logs]) this.#logs.set(keyOf(log), log)
    this.#rewrite()
  }

  /** Continues the tracking of the last process. Call it before the first `replace`. */
  resumeTracking(possiblyWritten: readonly ListedLog[]): void {
    this.#tracksFirstWrites = true
    this.#possiblyWritten = possiblyWritten
  }

  /** Declares that no empty log here has lost records that an election still needs. */
  startTracking(): void {
    this.#possiblyWritten = []
    if (this.#tracksFirstWrites) return
    this.#tracksFirstWrites = true
    this.#rewrite()
  }

  isKnownEmpty(log: LogOwner): boolean {
    return this.#tracksFirstWrites && log.logEndOffset === 0 && !this.#logs.has(keyOf(log))
  }

  /**
   * Delays writes to `directory` until the log is listed durably. Other new logs wait in memory
   * during the sync, and then share the next one.
   */
  beforeFirstWrite(log: LogIdentity, directory: string): void {
    if (!this.#tracksFirstWrites) return
    const { disk, pendingFiles } = this.#context
    if (!this.#logs.has(keyOf(log))) {
      const waiting = [...this.#grown].filter(each => !each.isClosed && each.writtenEndOffset === 0)
      const lines = [log, ...waiting].flatMap(each => this.#raised(each, 0) ?? [])
      this.#append(lines, { isSynced: true })
      pendingFiles.pauseUntil(disk.settled(this.#path))
    }
    disk.inOrder(directory, this.#path)
  }

  beginLife(brokerEpoch: BrokerEpoch): void {
    this.#stamp = { brokerEpoch, isClosed: false }
    this.#append([stampLine(this.#stamp)])
  }

  /** Notes that the log has reached `endOffset`, unless more is noted. */
  raise(log: LogIdentity, endOffset: Offset): void {
    const line = this.#raised(log, endOffset)
    if (line !== null) this.#append([line])
  }

  #raised({ topicId, topicName, partition }: LogIdentity, endOffset: Offset): string | null {
    const listed = { topicId, topicName, partition, startOffset: 0, endOffset }
    const key = keyOf(listed)
    if (endOffset <= (this.#logs.get(key)?.endOffset ?? -1)) return null
    this.#logs.set(key, listed)
    return logLine(listed)
  }

  /** Notes that the log ends at `endOffset` on purpose. */
  lower(log: LogIdentity, endOffset: Offset, { isSynced = false } = {}): void {
    const listed = this.#logs.get(keyOf(log))
    if (listed === undefined || (listed.endOffset <= endOffset && listed.loss === undefined)) return
    const lowered = { ...listed, endOffset: Math.min(endOffset, listed.endOffset), loss: undefined }
    this.#logs.set(keyOf(log), lowered)
    this.#append([logLine(lowered)], { isSynced })
  }

  remove(log: ListedName): void {
    if (this.#logs.delete(keyOf(log))) this.#append([goneLine(log)])
  }

  /** Every append calls this, so it does next to nothing. */
  grew(log: LogOwner): void {
    if (this.#grown.size === 0) this.#noteLater()
    this.#grown.add(log)
  }

  #noteLater(): void {
    this.#context.later(this.#noteDelayMs, () => {
      if (this.#context.failed !== null) return
      try {
        this.#noteEnds()
      } catch (error) {
        this.#context.fail(error, this.#path)
      }
    })
  }

  #noteEnds(): void {
    this.#noteDelayMs = Math.max(noteDelayMinMs, this.#grown.size * noteDelayPerLogMs)
    const lines: string[] = []
    for (const log of this.#grown) {
      const line =
        log.isClosed || log.writtenEndOffset === 0 ? null : this.#raised(log, log.writtenEndOffset)
      if (line !== null) lines.push(line)
      if (log.isClosed || log.writtenEndOffset >= log.logEndOffset) this.#grown.delete(log)
    }
    if (lines.length > 0) this.#append(lines)
    if (this.#grown.size > 0) this.#noteLater()
  }

  #append(lines: readonly string[], { isSynced = false } = {}): void {
    const sizeBytes = this.#sizeBytes
    if (sizeBytes === null || sizeBytes > this.#sizeBytesMax) return this.#rewrite()
    const block = formatBlock(lines)
    const file = this.#context.disk.open(this.#path, { sizeBytes })
    try {
      file.append([block])
      if (isSynced) file.queueSync()
    } finally {
      file.close()
    }
    this.#sizeBytes = sizeBytes + block.length
  }

  #rewrite(): void {
    const header = [stampLine(this.#stamp), ...(this.#tracksFirstWrites ? [trackingLine] : [])]
    const block = formatBlock([...header, ...Array.from(this.#logs.values(), logLine)])
    this.#context.disk.replaceFile(this.#path, block)
    this.#sizeBytes = block.length
    this.#sizeBytesMax = 4 * block.length + slackBytes
  }
}
