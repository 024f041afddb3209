import {
  type BrokerEpoch,
  concatBytes,
  noEpoch,
  type Offset,
  runToCompletion,
  type Steps,
} from '@trimaran/common'
import type { LogContext, LogIdentity, PartitionLogView } from './context.ts'
import {
  encodeLines,
  firstRecordEndOffset,
  joinBlock,
  formatBlock,
  removalLine,
  toInventoryKey,
  type InventoryEntry,
  type InventoryLogId,
  logLine,
  type InventoryHeader,
  headerLine,
  journalsLine,
  trackingLine,
} from './inventory-file.ts'

/** New log end offsets are collected for this long and then recorded in one write. */
const recordDelayMinMs = 100
/**
 * Recording an end offset takes about 2 µs per log. The delay grows with the number of logs to keep
 * that under 2% of CPU time.
 */
const recordDelayPerLogMs = 0.1
/** The file is rewritten when it exceeds four times its initial size plus this many bytes. */
const rewriteSlackBytes = 1024 * 1024
/** About 0.2 ms of work. */
const logsPerStep = 100

/**
 * The log inventory: a file that lists the logs that have a directory, with their end offsets, so
 * that the next startup can detect missing data. Checkpoints cannot serve this purpose: they are up
 * to a minute old and have no topic ids.
 *
 * Entries are appended without fsync, so the list is complete after a process kill but may be stale
 * after a power loss. A recorded end offset has always been written to the log's files. It
 * decreases only on truncation or when data loss is accepted.
 *
 * The exception is a log's first entry, which is synced before the log's first write. This
 * "first-write tracking" lets a leader election after data loss distinguish a log that never had
 * records from one that lost them all.
 */
export class Inventory {
  readonly #context: LogContext
  readonly #path: string
  readonly #logs = new Map<string, InventoryEntry>()
  readonly #appendedLogs = new Set<PartitionLogView>()
  /** Logs whose first record is announced, but not appended yet. */
  readonly #announcedLogs = new Set<InventoryLogId>()
  #tracksFirstWrites = false
  /**
   * Logs that the previous process listed with end offset 0. They may have lost their first
   * records.
   */
  #possiblyWritten: readonly InventoryEntry[] = []
  #header: InventoryHeader = { brokerEpoch: noEpoch, isClosed: false }
  /** Null until this process has written the file. */
  #sizeBytes: number | null = null
  #sizeBytesMax = 0
  /** During a rewrite, the blocks that the old file has received since the rewrite began. */
  #laterBlocks: Uint8Array[] | null = null
  #recordDelayMs = recordDelayMinMs

  constructor(context: LogContext, path: string) {
    this.#context = context
    this.#path = path
  }

  /** Replaces the list, durably. */
  replace(header: InventoryHeader, logs: Iterable<InventoryEntry>): void {
    this.#header = header
    this.#appendedLogs.clear()
    this.#logs.clear()
    for (const log of [...this.#possiblyWritten, ...logs]) this.#logs.set(toInventoryKey(log), log)
    runToCompletion(this.#rewriteInSteps())
  }

  /**
   * Continues the previous process's tracking of first writes. Call it before the first `replace`.
   */
  resumeTracking(possiblyWritten: readonly InventoryEntry[]): void {
    this.#tracksFirstWrites = true
    this.#possiblyWritten = possiblyWritten
  }

  /**
   * Starts first-write tracking, after which an unlisted log is known to be empty. Call it only
   * when no pending election depends on records that an empty log here may have lost.
   */
  startTracking(): void {
    this.#possiblyWritten = []
    if (this.#tracksFirstWrites) return
    this.#tracksFirstWrites = true
    runToCompletion(this.#rewriteInSteps())
  }

  isKnownEmpty(log: PartitionLogView): boolean {
    return this.#tracksFirstWrites && log.logEndOffset === 0 && !this.#logs.has(toInventoryKey(log))
  }

  /**
   * Delays writes to `directory` until the log is listed durably. Other new logs wait in memory
   * during the sync, and then share the next one.
   */
  beforeFirstWrite(log: LogIdentity, directory: string): void {
    if (!this.#tracksFirstWrites) return
    const { disk, pendingFiles } = this.#context
    if (!this.#logs.has(toInventoryKey(log))) {
      const otherNewLogs = [...this.#appendedLogs].filter(
        each => !each.isClosed && each.writtenEndOffset === 0,
      )
      const lines = [log, ...otherNewLogs].flatMap(each => this.#advanceEndOffset(each, 0) ?? [])
      this.#append(lines, { isSynced: true })
      pendingFiles.pauseUntil(disk.settled(this.#path))
    }
    disk.inOrder(directory, this.#path)
  }

  beginIncarnation(brokerEpoch: BrokerEpoch): void {
    this.#header = { brokerEpoch, isClosed: false }
    this.#append([headerLine(this.#header)])
  }

  /** Records that the log has reached `endOffset`, unless a higher offset is already recorded. */
  raiseEndOffset(log: LogIdentity, endOffset: Offset): void {
    const line = this.#advanceEndOffset(log, endOffset)
    if (line !== null) this.#append([line])
  }

  /** Replaces one log's entry, durably. */
  record(log: InventoryEntry): void {
    this.#logs.set(toInventoryKey(log), log)
    this.#append([logLine(log)], { isSynced: true })
  }

  /** Lists the first record before it is written, because a power loss may erase its directory. */
  announceFirstWrite(log: LogIdentity): void {
    const line = this.#advanceEndOffset(log, firstRecordEndOffset, true)
    if (line !== null) this.#append([line])
    // If the file's creation was deferred, the append came first, and its write starts next.
    const appended = log as PartitionLogView
    if (this.#appendedLogs.has(appended))
      this.#context.schedule(0, () => this.#confirmFirstWrite(appended))
    else this.#announcedLogs.add(log)
  }

  #advanceEndOffset(
    { topicId, topicName, partition }: LogIdentity,
    endOffset: Offset,
    isFirstWritePending = false,
  ): string | null {
    const entry = { topicId, topicName, partition, startOffset: 0, endOffset, isFirstWritePending }
    const key = toInventoryKey(entry)
    const listed = this.#logs.get(key)
    const confirmsFirstWrite =
      listed?.isFirstWritePending === true && endOffset > 0 && !isFirstWritePending
    if (endOffset <= (listed?.endOffset ?? -1) && !confirmsFirstWrite) return null
    this.#logs.set(key, entry)
    return logLine(entry)
  }

  /** Records that the log was intentionally shortened to `endOffset`. */
  lowerEndOffset(log: LogIdentity, endOffset: Offset, { isSynced = false } = {}): void {
    const entry = this.#logs.get(toInventoryKey(log))
    if (entry === undefined || (entry.endOffset <= endOffset && entry.loss === undefined)) return
    const lowered = { ...entry, endOffset: Math.min(endOffset, entry.endOffset), loss: undefined }
    this.#logs.set(toInventoryKey(log), lowered)
    this.#append([logLine(lowered)], { isSynced })
  }

  remove(log: InventoryLogId): void {
    this.#announcedLogs.delete(log)
    if (this.#logs.delete(toInventoryKey(log))) this.#append([removalLine(log)])
  }

  /** The log has moved, so its later appends do not belong to this directory. */
  stopRecording(log: PartitionLogView): void {
    this.#announcedLogs.delete(log)
    this.#appendedLogs.delete(log)
  }

  /** Called on every append, so it must stay cheap. */
  onAppend(log: PartitionLogView): void {
    if (this.#appendedLogs.size === 0) this.#scheduleRecording()
    this.#appendedLogs.add(log)
    if (this.#announcedLogs.size > 0 && this.#announcedLogs.delete(log))
      this.#confirmFirstWrite(log)
  }

  /**
   * Records the first write as soon as it completes. After a kill, an announcement without this
   * confirmation is no evidence of a loss. The acknowledgement does not wait for this line.
   */
  #confirmFirstWrite(log: PartitionLogView): void {
    const confirm = (): void => {
      if (log.isClosed || log.writtenEndOffset === 0 || !this.#appendedLogs.has(log)) return
      this.#failOnError(() => this.raiseEndOffset(log, log.writtenEndOffset))
    }
    const { pendingWrite } = log
    if (pendingWrite === null) confirm()
    // A failure is reported where the write was made.
    else pendingWrite.then(confirm, () => {})
  }

  #scheduleRecording(): void {
    this.#context.schedule(this.#recordDelayMs, () => this.#startJob(this.#recordEndOffsets()))
  }

  #startJob(steps: Steps): void {
    this.#context.startJob('log inventory', steps, this.#path)
  }

  #failOnError(write: () => void): void {
    if (this.#context.failed !== null) return
    try {
      write()
    } catch (error) {
      this.#context.fail(error, this.#path)
    }
  }

  *#recordEndOffsets(): Steps {
    this.#recordDelayMs = Math.max(recordDelayMinMs, this.#appendedLogs.size * recordDelayPerLogMs)
    const logs = [...this.#appendedLogs]
    for (let start = 0; start < logs.length; start += logsPerStep) {
      if (start > 0) yield
      this.#recordEndOffsetsOf(logs.slice(start, start + logsPerStep))
    }
    if (this.#appendedLogs.size > 0) this.#scheduleRecording()
  }

  /** The lines are appended in the same step, so that they cannot overwrite a truncation's. */
  #recordEndOffsetsOf(logs: readonly PartitionLogView[]): void {
    const lines: string[] = []
    for (const log of logs) {
      if (!this.#appendedLogs.has(log)) continue
      const line =
        log.isClosed || log.writtenEndOffset === 0
          ? null
          : this.#advanceEndOffset(log, log.writtenEndOffset)
      if (line !== null) lines.push(line)
      if (log.isClosed || log.writtenEndOffset >= log.logEndOffset) this.#appendedLogs.delete(log)
    }
    if (lines.length > 0) this.#append(lines)
  }

  #append(lines: readonly string[], { isSynced = false } = {}): void {
    const sizeBytes = this.#sizeBytes
    if (sizeBytes === null) return runToCompletion(this.#rewriteInSteps())
    const block = formatBlock(lines)
    const file = this.#context.disk.open(this.#path, { sizeBytes })
    try {
      file.append([block])
      if (isSynced) file.queueSync()
    } finally {
      file.close()
    }
    this.#sizeBytes = sizeBytes + block.length
    if (this.#laterBlocks !== null) this.#laterBlocks.push(block)
    else if (sizeBytes > this.#sizeBytesMax) this.#startJob(this.#rewriteInSteps())
  }

  /** Writes the list as of the first step, followed by the changes since then. */
  *#rewriteInSteps(): Steps {
    const laterBlocks: Uint8Array[] = (this.#laterBlocks = [])
    const header = [headerLine(this.#header), ...(this.#tracksFirstWrites ? [trackingLine] : [])]
    const parts = [encodeLines([...header, journalsLine])]
    const entries = [...this.#logs.values()]
    for (let start = 0; start < entries.length; start += logsPerStep) {
      if (start > 0) yield
      // A later rewrite has superseded this one.
      if (this.#laterBlocks !== laterBlocks) return
      parts.push(encodeLines(entries.slice(start, start + logsPerStep).map(logLine)))
    }
    this.#laterBlocks = null
    const block = joinBlock(parts)
    const content = concatBytes([block, ...laterBlocks])
    this.#context.disk.replaceFile(this.#path, content)
    this.#sizeBytes = content.length
    this.#sizeBytesMax = 4 * block.length + rewriteSlackBytes
  }
}
