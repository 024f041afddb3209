import { ClusterError, dataLossReportWindowMs, type Offset, Semaphore } from '@trimaran/common'
import type { LogContext, LogIdentity } from '../directory/context.ts'
import { parseSegmentFileName, suffixedDirectoryName } from '../directory/file-names.ts'
import { isAccessError } from '../segment/read-error.ts'
import {
  draftMetadataFileName,
  isExpirable,
  formatStrayMetadata,
  containsLostRecords,
  parseStrayName,
  parseStrayMetadata,
  type StrayMetadata,
  type StrayReason,
  strayMetadataFileName,
} from './stray-metadata.ts'

/** A stray directory (`…-stray`) in a data directory, holding quarantined records. */
export interface Stray extends StrayMetadata {
  readonly path: string
}

/** The fields that are available only if the log could be opened. */
interface OpenLog {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly sizeBytes: number
}

/**
 * An expiring directory is kept for the default topic retention, which gives an operator a week to
 * notice missing records.
 */
const expiringAgeMaxMs = 7 * 24 * 3_600_000
/** Beyond either of these limits, the oldest expiring directories are removed early. */
const expiringBytesMax = 1024 * 1024 * 1024
const expiringCountMax = 1000
/**
 * Minimum age before removal, even beyond the limits: a truncated tail may contain acknowledged
 * records, and the restore of a directory may have failed.
 */
const expiringAgeMinMs = 24 * 3_600_000
/**
 * Operators restore and remove directories while the node runs. The directories that may hold lost
 * records are polled at this interval, and all directories once a minute.
 */
const pollIntervalMs = 1000
const directoriesPerPoll = 200
const pollsPerSweep = 60
/** Tails copied concurrently. Each holds three descriptors and a 1 MiB chunk. */
const concurrentCopiesMax = 8

const expiringSinceMs = ({ restoredAtMs, setAsideAtMs }: Stray): number =>
  restoredAtMs ?? setAsideAtMs ?? 0

/**
 * The stray directories of one data directory. Only those for which `isExpirable` is true are
 * removed automatically.
 */
export class StrayDirectories {
  readonly copySlots = new Semaphore(concurrentCopiesMax)
  /** Disk space reserved for copies in progress. */
  copyingBytes = 0
  readonly #context: LogContext
  readonly #directory: string
  readonly #byPath = new Map<string, Stray>()
  /** `stray.json` is re-read only if its directory has been modified. */
  readonly #modifiedAtMs = new WeakMap<Stray, number | null>()
  #pollCount = 0
  #isWatching = false

  constructor(context: LogContext, directory: string) {
    this.#context = context
    this.#directory = directory
  }

  all(): Iterable<Stray> {
    return this.#byPath.values()
  }

  /**
   * Registers an entry of the data directory at startup, if it is a stray directory. Blocks on the
   * disk.
   */
  open(name: string): void {
    const parsedName = parseStrayName(name)
    if (parsedName === null) return
    const { disk } = this.#context
    const path = `${this.#directory}/${name}`
    let sizeBytes = 0
    let bytes: Uint8Array | null = null
    try {
      const names = disk.list(path)
      if (names.includes(draftMetadataFileName)) return this.#context.removeDirectory(path)
      for (const each of names) {
        if (parseSegmentFileName(each)?.kind !== 'log') continue
        const file = disk.open(`${path}/${each}`)
        sizeBytes += file.sizeBytes
        file.close()
      }
      if (names.includes(strayMetadataFileName))
        bytes = disk.readFile(`${path}/${strayMetadataFileName}`)
    } catch (error) {
      // An unreadable stray directory must not prevent startup.
      if (!(error instanceof ClusterError)) throw error
      this.#context.logEvent('warn', 'cannot read a stray directory of quarantined records', {
        path,
        err: error,
      })
    }
    const metadata = parseStrayMetadata(bytes, { ...parsedName, sizeBytes })
    if (sizeBytes === 0 && !isExpirable(metadata)) return
    this.add(path, metadata)
    if (containsLostRecords(metadata))
      this.#context.logEvent('warn', 'stray folder contains committed records', {
        path,
        ...metadata,
      })
  }

  /**
   * Returns an unused stray directory path for part of a log. The timestamp prevents reuse of a
   * removed directory's path.
   */
  newPath({ topicName, topicId, partition }: LogIdentity): string {
    for (let timestampMs = this.#context.clock.wallMs(); ; timestampMs++) {
      const unique = `${topicId}.${timestampMs}`
      const name = suffixedDirectoryName({ topicName, partition, unique, suffix: 'stray' })
      const path = `${this.#directory}/${name}`
      if (!this.#context.disk.exists(path)) return path
    }
  }

  /**
   * Quarantines an entire log by renaming its directory. `stray.json` is written first, so that a
   * crash cannot leave a stray directory without it.
   */
  quarantineLog(
    { from, to }: { readonly from: string; readonly to: string },
    log: LogIdentity & Partial<OpenLog> & { readonly error?: ClusterError },
    reason: StrayReason,
  ): void {
    const { disk, clock, logEvent } = this.#context
    const metadata = {
      reason,
      topic: log.topicName,
      topicId: reason === 'unidentified' ? null : log.topicId,
      partition: log.partition,
      setAsideAtMs: clock.wallMs(),
      firstOffset: log.logStartOffset ?? null,
      endOffset: log.logEndOffset ?? null,
      // The whole log is quarantined, so there is no truncation offset.
      cutToOffset: null,
      highWatermark: null,
      sizeBytes: log.sizeBytes ?? null,
      restoredAtMs: null,
    }
    // A failed write into an inaccessible directory would fail the whole log directory.
    const isInaccessible = isAccessError(log.error)
    // `from` may be a plain file that occupies the name of a partition directory being created.
    const hasFiles = isInaccessible || disk.list(from).length > 0
    if (hasFiles && !isInaccessible)
      disk.replaceFile(`${from}/${strayMetadataFileName}`, formatStrayMetadata(metadata))
    disk.rename(from, to)
    if (hasFiles && metadata.sizeBytes !== 0) this.add(to, metadata)
    const fields = { directory: from, now: to, reason }
    logEvent('warn', 'log quarantined', fields)
  }

  add(path: string, metadata: StrayMetadata): void {
    this.#byPath.set(path, { ...metadata, path })
    if (this.#isWatching) return
    this.#isWatching = true
    this.#schedulePoll()
  }

  #schedulePoll(): void {
    this.#context.schedule(pollIntervalMs, () => {
      void this.#poll().then(() => {
        this.#isWatching = this.#byPath.size > 0 && !this.#context.isStopped
        if (this.#isWatching) this.#schedulePoll()
      })
    })
  }

  async #poll(): Promise<void> {
    const isSweep = ++this.#pollCount % pollsPerSweep === 0
    if (isSweep) this.expire({ isSpaceLow: false })
    const all = [...this.all()]
    const permanent = all.filter(stray => !isExpirable(stray))
    const lossesFirst = permanent.sort(
      (a, b) => Number(containsLostRecords(b)) - Number(containsLostRecords(a)),
    )
    // After an unclean election, a tail can hold the lost records.
    const sinceMs = this.#context.clock.wallMs() - dataLossReportWindowMs
    const recentTails = all.filter(
      ({ reason, restoredAtMs, setAsideAtMs }) =>
        reason === 'tail' && restoredAtMs === null && (setAsideAtMs ?? 0) > sinceMs,
    )
    const watched = [...lossesFirst, ...recentTails].slice(0, directoriesPerPoll)
    for (const stray of isSweep ? all : watched) await this.#refresh(stray)
  }

  async #refresh(stray: Stray): Promise<void> {
    const { disk } = this.#context
    const { path } = stray
    const metadataPath = `${path}/${strayMetadataFileName}`
    try {
      const modifiedAtMs = await disk.modifiedAtMsAsync(path)
      if (modifiedAtMs === this.#modifiedAtMs.get(stray)) return
      this.#modifiedAtMs.set(stray, modifiedAtMs)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#byPath.delete(path)
      return
    }
    try {
      if (!disk.exists(metadataPath)) return
      const { restoredAtMs } = parseStrayMetadata(await disk.readFileAsync(metadataPath), stray)
      if (restoredAtMs !== stray.restoredAtMs) this.#byPath.set(path, { ...stray, restoredAtMs })
    } catch (error) {
      // If `stray.json` has become unreadable, keep the last known state.
      if (!(error instanceof ClusterError)) throw error
    }
  }

  expire({ isSpaceLow }: { readonly isSpaceLow: boolean }): void {
    const nowMs = this.#context.clock.wallMs()
    const newestFirst = [...this.all()]
      .filter(isExpirable)
      .sort((a, b) => expiringSinceMs(b) - expiringSinceMs(a))
    let sizeBytes = 0
    for (const [index, stray] of newestFirst.entries()) {
      sizeBytes += stray.sizeBytes ?? 0
      const ageMs = nowMs - expiringSinceMs(stray)
      const isOverLimit = isSpaceLow || sizeBytes > expiringBytesMax || index >= expiringCountMax
      // An 'outdated' replica missed deletions by compaction, and was rebuilt from the leader's
      // log.
      const canExpireEarly = stray.reason === 'outdated' || ageMs >= expiringAgeMinMs
      if (ageMs < expiringAgeMaxMs && !(isOverLimit && canExpireEarly)) continue
      this.#byPath.delete(stray.path)
      this.#context.removeDirectory(stray.path)
      this.#context.logEvent('info', 'expired stray directory of quarantined records deleted', {
        path: stray.path,
      })
    }
  }
}
