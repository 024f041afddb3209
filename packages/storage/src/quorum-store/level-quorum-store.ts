import { join } from 'node:path'
import { existsSync, mkdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Level } from 'level'
import { assert, ClusterError, type LogEvent, type Offset } from '@trimaran/common'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import { crc32c } from '@trimaran/protocol'
import type { DurableState, Entry, QuorumStore, QuorumWrite, Snapshot } from '@trimaran/raft'
import type { Ballast } from '../ballast.ts'
import { diskError, isOutOfSpace } from '../disk-errors.ts'
import { hasFreeSpace } from '../free-space-probe.ts'
import { loadLevel } from './load-level.ts'
import { replacementDirectoryName } from './replacement-name.ts'
import { DurableMarker } from './durable-marker.ts'
import {
  corruptionError,
  decodeEntry,
  decodeState,
  emptyStoredState,
  encodeEntry,
  encodeState,
} from './quorum-log-codec.ts'
import type { StoredSnapshotId, StoredState } from './quorum-log-codec.ts'

/**
 * The keys are `e` + 16 digits (entries), `p` + generation and chunk (snapshot chunks), and
 * `state`.
 */
export const stateKey = 'state'
const entryKey = (offset: Offset): string => `e${String(offset).padStart(16, '0')}`
const chunkKey = (generation: number, chunk: number): string =>
  `p${String(generation).padStart(12, '0')}/${String(chunk).padStart(6, '0')}`

/**
 * Snapshots are split into values of this size. LevelDB copies values in 32 KiB blocks and keeps
 * them in memory until flushed.
 */
const snapshotChunkBytes = 1024 * 1024
/** Values per iterator call. Each call is one round trip to the thread pool. */
const entriesPerRead = 1000

/** Retry interval for a write that failed on a full disk. */
const retryEveryMs = 250

export type Database = Level<string, Buffer>
type Operation = { type: 'put'; key: string; value: Buffer } | { type: 'del'; key: string }

/**
 * What the store uses when the disk is full: a ballast file, which reserves space that can be
 * released, and a logger.
 */
export interface DiskFullOptions {
  readonly ballast: Ballast
  readonly logEvent: LogEvent
}

export interface LevelQuorumStoreOptions {
  readonly onDiskFull?: DiskFullOptions | undefined
  readonly directory: string
  /** A write or fsync failed. The node must stop, because the content of the disk is unknown. */
  readonly onFailure: (error: ClusterError) => void
}

/**
 * Stores the Raft log, vote and snapshot in LevelDB. Each durable write is one atomic
 * `batch(…, { sync: true })`, and writes that queue up meanwhile share the next batch. Opening
 * reads and verifies everything; see quorum-log-codec.ts.
 */
export class LevelQuorumStore implements QuorumStore {
  readonly durable: DurableState
  readonly #db: Database
  readonly #marker: DurableMarker
  readonly #onFailure: (error: ClusterError) => void
  readonly #onDiskFull: DiskFullOptions | undefined
  #state: StoredState
  /** Checksums of the entries since the log start. Truncation needs them to continue the chain. */
  readonly #crcs: number[]
  #queue: { readonly operations: readonly Operation[]; readonly done: () => void }[] = []
  #writing: Promise<void> | null = null
  #isStopped = false
  #isClosing = false

  static async open(options: LevelQuorumStoreOptions): Promise<LevelQuorumStore> {
    const { directory } = options
    const Level = await loadLevel()
    const markerPath = join(directory, 'last-durable')
    createPrivateDirectory(directory)
    if (existsSync(join(directory, replacementDirectoryName)))
      (await import('./store-replacement.ts')).finishReplacement(directory, String(Date.now()))
    const durableSequence = DurableMarker.read(markerPath)
    // LevelDB would create this directory, which holds SCRAM keys, readable by everyone.
    mkdirSync(join(directory, 'level'), { recursive: true, mode: 0o750 })
    const db: Database = new Level(join(directory, 'level'), { valueEncoding: 'buffer' })
    await openDatabase(db)
    try {
      const loaded = await load(db)
      verifyMarker(loaded.state, durableSequence, markerPath)
      const marker = new DurableMarker(markerPath, loaded.state.sequence)
      return new LevelQuorumStore(db, marker, loaded, options)
    } catch (error) {
      await db.close()
      throw error instanceof ClusterError ? error : corruptionError(`reading ${directory}`, error)
    }
  }

  private constructor(
    db: Database,
    marker: DurableMarker,
    loaded: Loaded,
    { onFailure, onDiskFull }: LevelQuorumStoreOptions,
  ) {
    this.#onDiskFull = onDiskFull
    this.#db = db
    this.#marker = marker
    this.#onFailure = onFailure
    this.#state = loaded.state
    this.#crcs = loaded.crcs
    this.durable = {
      vote: loaded.state.vote,
      snapshot: loaded.snapshot,
      logStartOffset: loaded.state.logStartOffset,
      entries: loaded.entries,
    }
  }

  write(write: QuorumWrite, done: () => void): void {
    if (this.#isStopped) return
    this.#queue.push({ operations: this.#toOperations(write), done })
    this.#writing ??= this.#drain()
  }

  /** Resolves when all earlier writes are durable and their callbacks have run. */
  async close(): Promise<void> {
    this.#isClosing = true
    while (this.#writing !== null) await this.#writing
    this.#isStopped = true
    await this.#marker.close()
    await this.#db.close()
  }

  /**
   * Leaves the store as a killed process would: queued writes are dropped, and no callback runs.
   */
  async abandon(): Promise<void> {
    this.#isStopped = true
    this.#queue = []
    await this.#writing
    await this.#marker.close()
    await this.#db.close()
  }

  /**
   * Converts a write to database operations. Writes are applied in order, so the next one can build
   * on this state immediately.
   */
  #toOperations({ vote, truncateTo, append, snapshot }: QuorumWrite): Operation[] {
    const operations: Operation[] = []
    if (vote !== undefined) this.#state = { ...this.#state, vote }
    if (truncateTo !== undefined) this.#truncate(truncateTo, operations)
    if (append !== undefined) {
      let { endOffset, endCrc } = this.#state
      assert(
        append.baseOffset === endOffset,
        `cannot append at ${append.baseOffset}: the log ends at ${endOffset}`,
      )
      for (const entry of append.entries) {
        const { bytes, crc } = encodeEntry({ offset: endOffset, previousCrc: endCrc, entry })
        operations.push({ type: 'put', key: entryKey(endOffset), value: bytes })
        this.#crcs.push(crc)
        endOffset++
        endCrc = crc
      }
      this.#state = { ...this.#state, endOffset, endCrc }
    }
    if (snapshot !== undefined) this.#replaceSnapshot(snapshot, operations)
    this.#state = { ...this.#state, sequence: this.#state.sequence + 1 }
    operations.push({ type: 'put', key: stateKey, value: encodeState(this.#state) })
    return operations
  }

  #truncate(to: Offset, operations: Operation[]): void {
    const { logStartOffset, endOffset, startCrc } = this.#state
    const end = Math.max(to, logStartOffset)
    for (let offset = end; offset < endOffset; offset++) {
      operations.push({ type: 'del', key: entryKey(offset) })
    }
    this.#crcs.length = Math.min(this.#crcs.length, end - logStartOffset)
    this.#state = {
      ...this.#state,
      endOffset: Math.min(end, endOffset),
      endCrc: this.#crcs.at(-1) ?? startCrc,
    }
  }

  #replaceSnapshot(snapshot: Snapshot, operations: Operation[]): void {
    const { logStartOffset, endOffset } = this.#state
    const { endOffset: newStart } = snapshot.id
    assert(newStart >= logStartOffset, `snapshot ends at ${newStart}, before the log start`)
    for (let offset = logStartOffset; offset < Math.min(newStart, endOffset); offset++) {
      operations.push({ type: 'del', key: entryKey(offset) })
    }
    const removed = this.#crcs.splice(0, newStart - logStartOffset)
    const gap = newStart > endOffset
    const startCrc =
      newStart === logStartOffset ? this.#state.startCrc : gap ? 0 : (removed.at(-1) ?? 0)
    this.#state = {
      ...this.#state,
      logStartOffset: newStart,
      startCrc,
      endOffset: Math.max(endOffset, newStart),
      endCrc: this.#crcs.at(-1) ?? startCrc,
      snapshot: planSnapshot(snapshot, this.#state.snapshot, operations),
    }
  }

  async #drain(): Promise<void> {
    try {
      while (this.#queue.length > 0) {
        const batch = this.#queue
        this.#queue = []
        const { sequence } = this.#state
        const operations = batch.flatMap(write => write.operations)
        await this.#db
          .batch(operations, { sync: true })
          .catch((error: unknown) => this.#retryWhenSpaceAvailable(operations, error))
        // A killed node must not get completions, because it would respond to its peers.
        if (this.#isStopped) return
        for (const { done } of batch) done()
        // A stale marker is still correct, so a full disk is not fatal here.
        this.#marker
          .advance(sequence)
          .catch((error: unknown) => isOutOfSpace(error) || this.#fail(error))
      }
    } catch (error) {
      this.#fail(error)
    } finally {
      this.#writing = null
    }
  }

  /**
   * Retries a batch once there is free space. After a failed write LevelDB rejects all writes until
   * it is reopened, which drops the torn tail of its log and rewrites the rest to a new file.
   * Applying a batch twice is harmless.
   */
  async #retryWhenSpaceAvailable(operations: Operation[], failure: unknown): Promise<void> {
    if (!isOutOfSpace(failure)) throw failure
    this.#onDiskFull?.logEvent(
      'error',
      'disk is full, the metadata log is waiting for free space',
      {
        err: failure,
      },
    )
    for (;;) {
      if (this.#onDiskFull?.ballast.release() !== true) await sleep(retryEveryMs)
      if (this.#isStopped || this.#isClosing) throw failure
      // Closing the database releases the directory lock, so reopen only when it is likely to
      // succeed.
      if (!(await hasFreeSpace(this.#db.location))) continue
      try {
        await this.#db.close()
        await openDatabase(this.#db)
        await this.#db.batch(operations, { sync: true })
        return this.#onDiskFull?.logEvent('info', 'metadata log writes resumed')
      } catch (error) {
        if (!isOutOfSpace(error)) throw error
      }
    }
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#queue = []
    this.#onFailure(
      error instanceof ClusterError
        ? error
        : diskError('write the metadata log to', 'level', error),
    )
  }
}

function planSnapshot(
  { id, voters, state }: Snapshot,
  before: StoredSnapshotId | null,
  operations: Operation[],
): StoredSnapshotId {
  for (let chunk = 0; before !== null && chunk < before.chunkCount; chunk++) {
    operations.push({ type: 'del', key: chunkKey(before.generation, chunk) })
  }
  const generation = (before?.generation ?? 0) + 1
  const content = Buffer.concat([voters, state])
  let chunkCount = 0
  for (let position = 0; position < content.length; position += snapshotChunkBytes) {
    const value = content.subarray(position, position + snapshotChunkBytes)
    operations.push({ type: 'put', key: chunkKey(generation, chunkCount++), value })
  }
  return {
    id,
    generation,
    votersBytes: voters.length,
    stateBytes: state.length,
    chunkCount,
    crc: crc32c(content, 0, content.length),
  }
}

export async function openDatabase(db: Database): Promise<void> {
  try {
    await db.open()
  } catch (error) {
    const cause = (error as { cause?: { code?: string } }).cause
    if (cause?.code === 'LEVEL_LOCKED') {
      throw new ClusterError('WRONG_DIRECTORY', `${db.location} is in use by another process`, {
        cause: error,
      })
    }
    if (cause?.code === 'LEVEL_CORRUPTION') throw corruptionError(`opening ${db.location}`, error)
    throw diskError('open', db.location, cause ?? error)
  }
}

interface Loaded {
  readonly state: StoredState
  readonly entries: readonly Entry[]
  readonly crcs: number[]
  readonly snapshot: Snapshot | null
}

async function load(db: Database): Promise<Loaded> {
  const stored = await db.get(stateKey)
  const state = stored === undefined ? emptyStoredState : decodeState(stored)
  const { entries, crcs } = await loadEntries(db, state)
  return { state, entries, crcs, snapshot: await loadSnapshot(db, state.snapshot) }
}

async function loadEntries(
  db: Database,
  state: StoredState,
): Promise<{ entries: Entry[]; crcs: number[] }> {
  const entries: Entry[] = []
  const crcs: number[] = []
  let offset = state.logStartOffset
  let previousCrc = state.startCrc
  const iterator = db.iterator({ gte: 'e', lt: 'f' })
  try {
    for (;;) {
      const found = await iterator.nextv(entriesPerRead)
      if (found.length === 0) break
      for (const [key, value] of found) {
        if (key !== entryKey(offset)) {
          throw corruptionError(
            `entry ${offset} is missing (the next one is ${Number(key.slice(1))})`,
          )
        }
        const { entry, crc } = decodeEntry(value, offset, previousCrc)
        entries.push(entry)
        crcs.push(crc)
        previousCrc = crc
        offset++
      }
    }
  } finally {
    await iterator.close()
  }
  if (offset !== state.endOffset || previousCrc !== state.endCrc) {
    throw corruptionError(`the log ends at offset ${offset}, expected ${state.endOffset}`)
  }
  return { entries, crcs }
}

async function loadSnapshot(
  db: Database,
  stored: StoredSnapshotId | null,
): Promise<Snapshot | null> {
  if (stored === null) return null
  const content = await snapshotContent(db, stored)
  if (content === null)
    throw corruptionError(`the snapshot at offset ${stored.id.endOffset} is corrupt`)
  return { id: stored.id, ...content }
}

/** Returns null if the snapshot is corrupt. */
export async function snapshotContent(
  db: Database,
  { generation, chunkCount, votersBytes, stateBytes, crc }: StoredSnapshotId,
): Promise<Omit<Snapshot, 'id'> | null> {
  const keys = Array.from({ length: chunkCount }, (_, chunk) => chunkKey(generation, chunk))
  const chunks = await db.getMany(keys)
  const content = Buffer.concat(chunks.filter(chunk => chunk !== undefined))
  const isComplete = content.length === votersBytes + stateBytes
  if (!isComplete || crc32c(content, 0, content.length) !== crc) return null
  return { voters: content.subarray(0, votersBytes), state: content.subarray(votersBytes) }
}

function verifyMarker(state: StoredState, durableSequence: number | null, path: string): void {
  if (durableSequence === null && state.sequence > 0) throw corruptionError(`${path} is missing`)
  if (durableSequence !== null && durableSequence > state.sequence) {
    throw corruptionError(
      `the database ends at write ${state.sequence}, but write ${durableSequence} was durable`,
    )
  }
}
