import { ClusterError, type Offset, Slots } from '@trimaran/common'
import type { LogContext, LogIdentity } from '../directory/context.ts'
import { parseSegmentFileName, retiredDirectoryName } from '../directory/file-names.ts'
import {
  draftNoteFileName,
  expires,
  formatStrayNote,
  isLoss,
  parseStrayName,
  parseStrayNote,
  type StrayNote,
  type StrayReason,
  strayNoteFileName,
} from './stray-note.ts'

/** A folder `…-stray` of a data directory. */
export interface Stray extends StrayNote {
  readonly path: string
}

/** What a log knows of itself if it could be opened. */
interface OpenLog {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly sizeBytes: number
}

/** A folder that expires stays for the default retention of a topic: an operator has a week to miss its records. */
const expiringAgeMaxMs = 7 * 24 * 3_600_000
/** Beyond either of these bounds, the oldest of such folders go earlier. */
const expiringBytesMax = 1024 * 1024 * 1024
const expiringCountMax = 1000
/** A tail may have acknowledged records, and a restore may have gone wrong. Both stay this long even beyond the bounds. */
const expiringAgeMinMs = 24 * 3_600_000
/** Operators restore and remove folders while the node runs. It looks at some this often, and at all once a minute. */
const lookIntervalMs = 1000
const foldersPerLook = 200
const looksPerSweep = 60
/** Tails that are copied at a time. Each holds three descriptors and a chunk of 1 MiB. */
const copiesAtOnce = 8

const expiringSinceMs = ({ restoredAtMs, setAsideAtMs }: Stray): number =>
  restoredAtMs ?? setAsideAtMs ?? 0

/** The folders `…-stray` of one data directory. Only those that `expires` names are removed without an operator. */
export class StrayFolders {
  readonly copies = new Slots(copiesAtOnce)
  /** The size of the copies that have been granted room and are not done. */
  copyingBytes = 0
  readonly #context: LogContext
  readonly #directory: string
  readonly #byPath = new Map<string, Stray>()
  /** A note is read again only if its folder has changed. */
  readonly #modifiedAtMs = new WeakMap<Stray, number | null>()
  #lookCount = 0
  #isWatching = false

  constructor(context: LogContext, directory: string) {
    this.#context = context
    this.#directory = directory
  }

  all(): Iterable<Stray> {
    return this.#byPath.values()
  }

  /** Takes in an entry of the data directory at the start, if it is such a folder. It waits for the disk. */
  open(name: string): void {
    const named = parseStrayName(name)
    if (named === null) return
    const { disk } = this.#context
    const path = `${this.#directory}/${name}`
    const names = disk.list(path)
    if (names.includes(draftNoteFileName)) return this.#context.removeDirectory(path)
    let sizeBytes = 0
    let bytes: Uint8Array | null = null
    try {
      for (const each of names) {
        if (parseSegmentFileName(each)?.kind !== 'log') continue
        const file = disk.open(`${path}/${each}`)
        sizeBytes += file.sizeBytes
        file.close()
      }
      if (names.includes(strayNoteFileName)) bytes = disk.readFile(`${path}/${strayNoteFileName}`)
    } catch (error) {
      // A folder that is not served must not keep the node from starting.
      if (!(error instanceof ClusterError)) throw error
      this.#context.logEvent('warn', 'stray folder cannot be read', { path, err: error })
    }
    const note = parseStrayNote(bytes, { ...named, sizeBytes })
    if (sizeBytes === 0 && !expires(note)) return
    this.add(path, note)
    if (isLoss(note))
      this.#context.logEvent('warn', 'committed records lie aside', { path, ...note })
  }

  /** Returns a free path for a part of a log. The time in it keeps it from being given again after a removal. */
  newPath({ topicName, topicId, partition }: LogIdentity): string {
    for (let stamp = this.#context.clock.wallMs(); ; stamp++) {
      const unique = `${topicId}.${stamp}`
      const name = retiredDirectoryName({ topicName, partition, unique, suffix: 'stray' })
      const path = `${this.#directory}/${name}`
      if (!this.#context.disk.exists(path)) return path
    }
  }

  /** Renames the folder of a whole log. The note is written first, so that no crash leaves the folder without it. */
  moveAside(
    { from, to }: { readonly from: string; readonly to: string },
    log: LogIdentity & Partial<OpenLog>,
    reason: StrayReason,
  ): void {
    const { disk, clock, logEvent } = this.#context
    const note = {
      reason,
      topic: log.topicName,
      topicId: reason === 'unidentified' ? null : log.topicId,
      partition: log.partition,
      setAsideAtMs: clock.wallMs(),
      firstOffset: log.logStartOffset ?? null,
      endOffset: log.logEndOffset ?? null,
      cutToOffset: null,
      highWatermark: null,
      sizeBytes: log.sizeBytes ?? null,
      restoredAtMs: null,
    }
    // Something else than a folder may be in the way of a new log.
    const hasFiles = disk.list(from).length > 0
    if (hasFiles) disk.replaceFile(`${from}/${strayNoteFileName}`, formatStrayNote(note))
    disk.rename(from, to)
    if (hasFiles && note.sizeBytes !== 0) this.add(to, note)
    const fields = { directory: from, now: to, reason }
    logEvent('warn', 'log set aside', fields)
  }

  add(path: string, note: StrayNote): void {
    this.#byPath.set(path, { ...note, path })
    if (this.#isWatching) return
    this.#isWatching = true
    this.#lookLater()
  }

  #lookLater(): void {
    this.#context.later(lookIntervalMs, () => {
      void this.#look().then(() => {
        this.#isWatching = this.#byPath.size > 0 && !this.#context.isStopped
        if (this.#isWatching) this.#lookLater()
      })
    })
  }

  async #look(): Promise<void> {
    const isSweep = ++this.#lookCount % looksPerSweep === 0
    if (isSweep) this.expire({ isRoomShort: false })
    const all = [...this.all()]
    const lasting = all.filter(stray => !expires(stray))
    const lossesFirst = lasting.sort((a, b) => Number(isLoss(b)) - Number(isLoss(a)))
    for (const stray of isSweep ? all : lossesFirst.slice(0, foldersPerLook))
      await this.#lookAt(stray)
  }

  async #lookAt(stray: Stray): Promise<void> {
    const { disk } = this.#context
    const { path } = stray
    const notePath = `${path}/${strayNoteFileName}`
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
      if (!disk.exists(notePath)) return
      const { restoredAtMs } = parseStrayNote(await disk.readFileAsync(notePath), stray)
      if (restoredAtMs !== stray.restoredAtMs) this.#byPath.set(path, { ...stray, restoredAtMs })
    } catch (error) {
      // A folder whose note cannot be read any more stays what it was.
      if (!(error instanceof ClusterError)) throw error
    }
  }

  expire({ isRoomShort }: { readonly isRoomShort: boolean }): void {
    const nowMs = this.#context.clock.wallMs()
    const newestFirst = [...this.all()]
      .filter(expires)
      .sort((a, b) => expiringSinceMs(b) - expiringSinceMs(a))
    let sizeBytes = 0
    for (const [number, stray] of newestFirst.entries()) {
      sizeBytes += stray.sizeBytes ?? 0
      const ageMs = nowMs - expiringSinceMs(stray)
      const isBeyond = isRoomShort || sizeBytes > expiringBytesMax || number >= expiringCountMax
      const mayGoEarly = stray.reason === 'outdated' || ageMs >= expiringAgeMinMs
      if (ageMs < expiringAgeMaxMs && !(isBeyond && mayGoEarly)) continue
      this.#byPath.delete(stray.path)
      this.#context.removeDirectory(stray.path)
      this.#context.logEvent('info', 'stray folder expired', { path: stray.path })
    }
  }
}
