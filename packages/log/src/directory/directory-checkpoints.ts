import { runToCompletion, scanInSteps } from '@trimaran/common'
import type { ServingDisk, LogEvent, Offset, Steps } from '@trimaran/common'
import type { PartitionLog } from '../partition-log.ts'
import type { LogCheckpoints } from '../recovery/recovery.ts'
import { type CheckpointEntry, parseOffsets } from './checkpoints.ts'
import type { LogContext, LogIdentity, PartitionLogView } from './context.ts'
import {
  firstDirtyOffsetsFileName,
  highWatermarksFileName,
  logStartOffsetsFileName,
  recoveryPointsFileName,
} from './file-names.ts'
import { OffsetTable } from './offset-table.ts'

/**
 * Delay before checkpointing a new log start offset. It is short, because records that a client
 * deleted must not reappear after a crash. Deletions within the delay share one write.
 */
const startCheckpointDelayMs = 1000

/** A checkpoint file with one offset per partition, cached in memory. */
class OffsetsFile {
  readonly #disk: ServingDisk
  readonly #path: string
  readonly #offsets = new OffsetTable()
  #isDirty = false
  /** An offset has decreased since the last write, so the file is ahead of the cache. */
  hasUnwrittenDecrease = false
  /** Partitions deleted since the last write. */
  #deletedKeys = new Set<string>()
  /**
   * The partitions removed by each in-flight write. The file on disk lists them until that write
   * completes.
   */
  readonly #deletionsInFlight = new Set<ReadonlySet<string>>()

  constructor(disk: ServingDisk, path: string, logEvent: LogEvent) {
    this.#disk = disk
    this.#path = path
    if (!disk.exists(path)) return
    const entries = parseOffsets(disk.readFile(path))
    if (entries === null) {
      // This is safe: recovery scans more, and the high watermark and log start offset start lower.
      logEvent('warn', 'checkpoint unreadable', { path })
      return
    }
    for (const entry of entries) this.#offsets.set(entry.topicName, entry.partition, entry.offset)
  }

  get(topicName: string, partition: number): Offset {
    return this.#offsets.get(topicName, partition) ?? 0
  }

  /** A missing entry means offset 0, so empty logs need no entry. */
  set(topicName: string, partition: number, offset: Offset): void {
    const previous = this.get(topicName, partition)
    if (previous === offset) return
    this.hasUnwrittenDecrease ||= offset < previous
    this.#offsets.set(topicName, partition, offset)
    this.#isDirty = true
  }

  delete(topicName: string, partition: number): void {
    if (!this.#offsets.delete(topicName, partition)) return
    this.#deletedKeys.add(toPartitionKey(topicName, partition))
    this.#isDirty = true
  }

  /** The last step writes the entries as they are then, so it never undoes another write. */
  *writeInSteps(): Steps {
    if (this.#isDirty) yield* this.#offsets.encodeChanges()
    this.write()
  }

  write(): void {
    if (!this.#isDirty) return
    // Recovery trusts the checkpoint, so it must not reach the disk before the compaction or
    // deletion that it records.
    this.#disk.inOrder(this.#path)
    this.#disk.replaceFile(this.#path, this.#offsets.encode())
    this.#isDirty = false
    this.hasUnwrittenDecrease = false
    const keys = this.#deletedKeys
    if (keys.size === 0) return
    this.#deletedKeys = new Set()
    this.#deletionsInFlight.add(keys)
    void this.#disk.settled(this.#path).then(() => this.#deletionsInFlight.delete(keys))
  }

  /**
   * Queues a write that removes the partition from the file. Returns whether the file on disk may
   * still list it.
   */
  deleteDurably(topicName: string, partition: number): boolean {
    this.delete(topicName, partition)
    const key = toPartitionKey(topicName, partition)
    if (!this.#deletedKeys.has(key)) return [...this.#deletionsInFlight].some(keys => keys.has(key))
    this.write()
    return true
  }

  entries(): Iterable<CheckpointEntry> {
    return this.#offsets.entries()
  }
}

const toPartitionKey = (topicName: string, partition: number): string => `${topicName} ${partition}`

/**
 * The checkpoint files of a data directory. A checkpointed recovery point covers only durable
 * bytes: it advances after a flush, and after a truncation it is lowered before the next append.
 *
 * Periodic checkpoints run in time slices. Each step stores what it reads from a log directly in
 * the cache, where a truncation or deletion before the write corrects it.
 */
export class DirectoryCheckpoints {
  readonly #disk: ServingDisk
  readonly #recoveryPoints: OffsetsFile
  readonly #highWatermarks: OffsetsFile
  readonly #logStartOffsets: OffsetsFile
  readonly #firstDirtyOffsets: OffsetsFile
  #isStartCheckpointScheduled = false

  constructor(disk: ServingDisk, directory: string, logEvent: LogEvent) {
    const file = (name: string): OffsetsFile =>
      new OffsetsFile(disk, `${directory}/${name}`, logEvent)
    this.#disk = disk
    this.#recoveryPoints = file(recoveryPointsFileName)
    this.#highWatermarks = file(highWatermarksFileName)
    this.#logStartOffsets = file(logStartOffsetsFileName)
    this.#firstDirtyOffsets = file(firstDirtyOffsetsFileName)
  }

  offsetsOf({
    topicName,
    partition,
  }: Omit<LogIdentity, 'topicId'>): Omit<
    LogCheckpoints,
    'previousEndOffset' | 'areAllWritesPresent' | 'isClean' | 'isInInventory' | 'hasCurrentJournals'
  > {
    return {
      recoveryPoint: this.#recoveryPoints.get(topicName, partition),
      logStartOffset: this.#logStartOffsets.get(topicName, partition),
      highWatermark: this.#highWatermarks.get(topicName, partition),
      firstDirtyOffset: this.#firstDirtyOffsets.get(topicName, partition),
    }
  }

  highWatermark(topicName: string, partition: number): Offset {
    return this.#highWatermarks.get(topicName, partition)
  }

  /** Returns the partitions that have a high watermark or a recovery point, each once. */
  *partitions(): Generator<Omit<LogIdentity, 'topicId'>> {
    for (const { topicName, partition, offset } of this.#highWatermarks.entries())
      if (offset > 0) yield { topicName, partition }
    for (const { topicName, partition } of this.#recoveryPoints.entries())
      if (this.highWatermark(topicName, partition) === 0) yield { topicName, partition }
  }

  /**
   * Corrects the entries of a truncated log. `open` is that log, unless it is being recovered.
   * The other logs' entries can only be behind, and updating them all would stall the event loop.
   */
  onTruncated(log: PartitionLogView, open: PartitionLog | undefined): void {
    this.#lowerHighWatermark(log)
    this.lowerRecoveryPoint(log, open === undefined ? [] : [open])
  }

  /**
   * Lowers the checkpointed high watermark to the end of a truncated log. Otherwise, after a power
   * loss, recovery would mistake the truncation for data loss.
   */
  #lowerHighWatermark({ topicName, partition, logEndOffset }: PartitionLogView): void {
    if (this.highWatermark(topicName, partition) > logEndOffset)
      this.#highWatermarks.set(topicName, partition, logEndOffset)
    if (this.#highWatermarks.hasUnwrittenDecrease) this.#highWatermarks.write()
  }

  /**
   * Clamps each high watermark to its log's offset range, and writes the file if any decreased. A
   * log for which `mayBeRestored` is true may have been restored from a backup and contain records
   * that were later truncated, so none of its records count as committed.
   */
  clampHighWatermarks(
    logs: Iterable<PartitionLog>,
    mayBeRestored: (log: PartitionLog) => boolean,
  ): void {
    for (const log of logs) {
      const { topicName, partition, logStartOffset } = log
      const stored = this.highWatermark(topicName, partition)
      const offsetMax = mayBeRestored(log) ? logStartOffset : log.logEndOffset
      const clamped = Math.min(Math.max(stored, logStartOffset), offsetMax)
      this.#highWatermarks.set(topicName, partition, clamped)
    }
    if (this.#highWatermarks.hasUnwrittenDecrease) this.#highWatermarks.write()
  }

  /** The next checkpoint writes it. */
  setHighWatermark({ topicName, partition, offset }: CheckpointEntry): void {
    this.#highWatermarks.set(topicName, partition, offset)
  }

  writeHighWatermark(entry: CheckpointEntry): void {
    this.setHighWatermark(entry)
    this.#highWatermarks.write()
  }

  writeHighWatermarksInSteps(): Steps {
    return this.#highWatermarks.writeInSteps()
  }

  /** `logs` must be a live iterator, which skips a log that is removed between two steps. */
  *writeOffsetsInSteps(logs: Iterable<PartitionLog>): Steps {
    yield* scanInSteps(logs, log => {
      if (!log.isOnDisk) return
      const { topicName, partition, firstDirtyOffset } = log
      this.#recoveryPoints.set(topicName, partition, log.recoveryPoint)
      this.#firstDirtyOffsets.set(topicName, partition, firstDirtyOffset)
      if (firstDirtyOffset === 0) this.#firstDirtyOffsets.delete(topicName, partition)
      this.#recordStartOffset(log)
    })
    yield* this.#firstDirtyOffsets.writeInSteps()
    yield* this.#logStartOffsets.writeInSteps()
    yield* this.#recoveryPoints.writeInSteps()
  }

  scheduleLogStarts(context: LogContext, logs: { values(): Iterable<PartitionLog> }): void {
    if (this.#isStartCheckpointScheduled) return
    this.#isStartCheckpointScheduled = true
    context.schedule(startCheckpointDelayMs, () => {
      this.#isStartCheckpointScheduled = false
      context.startJob('checkpoint', this.#writeLogStarts(logs.values()))
    })
  }

  *#writeLogStarts(logs: Iterable<PartitionLog>): Steps {
    yield* scanInSteps(logs, log => log.isOnDisk && this.#recordStartOffset(log))
    yield* this.#logStartOffsets.writeInSteps()
  }

  #recordStartOffset(log: PartitionLog): void {
    const { topicName, partition } = log
    if (log.startsInsideSegment)
      return this.#logStartOffsets.set(topicName, partition, log.logStartOffset)
    // Without the entry, only the segment file names preserve the log start offset, so they must be
    // durable before the entry is removed.
    if (this.#logStartOffsets.get(topicName, partition) > 0) {
      this.#disk.queueDirectorySync(log.directory)
      this.#logStartOffsets.hasUnwrittenDecrease = true
    }
    this.#logStartOffsets.delete(topicName, partition)
  }

  /**
   * Rewrites the checkpoints if the recovery point, first dirty offset or log start offset is ahead
   * of a truncated log, because recovery trusts them.
   */
  lowerRecoveryPoint(log: PartitionLogView, logs: Iterable<PartitionLog>): void {
    const { recoveryPoint, firstDirtyOffset, logStartOffset } = this.offsetsOf(log)
    const isCheckpointAhead =
      this.#recoveryPoints.hasUnwrittenDecrease ||
      this.#firstDirtyOffsets.hasUnwrittenDecrease ||
      this.#logStartOffsets.hasUnwrittenDecrease ||
      recoveryPoint > log.recoveryPoint ||
      firstDirtyOffset > log.firstDirtyOffset ||
      logStartOffset > log.logStartOffset
    if (isCheckpointAhead) runToCompletion(this.writeOffsetsInSteps(logs))
  }

  /**
   * Removes a log's checkpoints before a new log reuses its name, so that the new log does not
   * inherit the old offsets after a crash. Returns whether the new log must wait for that write.
   */
  removeDurably(topicName: string, partition: number): boolean {
    const files = [
      this.#recoveryPoints,
      this.#highWatermarks,
      this.#logStartOffsets,
      this.#firstDirtyOffsets,
    ]
    return files.map(file => file.deleteDurably(topicName, partition)).includes(true)
  }

  forget(topicName: string, partition: number): void {
    this.#recoveryPoints.delete(topicName, partition)
    this.#highWatermarks.delete(topicName, partition)
    this.#logStartOffsets.delete(topicName, partition)
    this.#firstDirtyOffsets.delete(topicName, partition)
  }
}
