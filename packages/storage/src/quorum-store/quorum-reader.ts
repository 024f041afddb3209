import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterError, type Offset } from '@trimaran/common'
import type { Entry, SnapshotId } from '@trimaran/raft'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { isWindows } from '@trimaran/runtime/platform/system'
import { type Database, openDatabase, snapshotContent, stateKey } from './level-quorum-store.ts'
import { loadLevel } from './load-level.ts'
import { decodeEntry, decodeState, type StoredState } from './quorum-log-codec.ts'

/** An item read from a metadata log directory: the state, the snapshot, an entry, or a problem. */
export type QuorumItem =
  | { readonly kind: 'state'; readonly state: StoredState }
  | {
      readonly kind: 'snapshot'
      readonly id: SnapshotId
      readonly voters: Uint8Array
      /** Decode these bytes with `decodeRecords` of the metadata package. */
      readonly records: Uint8Array
    }
  | { readonly kind: 'entry'; readonly offset: Offset; readonly entry: Entry }
  | { readonly kind: 'problem'; readonly message: string }

/** The copy is retried if the node compacts its database meanwhile. */
const copyAttemptsMax = 10
const entriesPerRead = 1000

/**
 * Reads the metadata log in `directory`, even while its node is running. LevelDB allows only one
 * process, so this reads a temporary copy and then removes it. Corrupt entries are reported, and
 * reading continues after them.
 */
export async function* readQuorum(directory: string): AsyncGenerator<QuorumItem> {
  const source = join(directory, 'level')
  if (!existsSync(join(source, 'CURRENT'))) {
    throw new ClusterError('WRONG_DIRECTORY', `${directory} contains no metadata log`)
  }
  const copy = mkdtempSync(join(tmpdir(), 'trimaran-quorum-'))
  const removeCopy = (): void => removePathSync(copy, { recursive: true, force: true })
  let db: Database | undefined
  // Also remove the copy if a signal terminates the process.
  const stop = (signal: NodeJS.Signals): void => {
    const exit = (): void => {
      removeCopy()
      process.kill(process.pid, signal)
    }
    // Windows cannot delete the files of an open database.
    if (isWindows() && db !== undefined) void db.close().finally(exit)
    else exit()
  }
  const signals = ['SIGINT', 'SIGTERM'] as const
  for (const signal of signals) process.once(signal, stop)
  try {
    copyDatabase(source, copy)
    const Level = await loadLevel()
    db = new Level(copy, { valueEncoding: 'buffer' })
    await openDatabase(db)
    try {
      yield* readItems(db)
    } finally {
      await db.close()
    }
  } finally {
    for (const signal of signals) process.off(signal, stop)
    removeCopy()
  }
}

/**
 * The manifest lists the database's files, and LevelDB appends to it whenever they change. If it is
 * unchanged after copying, the copy is consistent: tables are immutable, and the write-ahead log
 * may be truncated anywhere.
 */
function copyDatabase(source: string, target: string): void {
  for (let attempt = 1; ; attempt++) {
    const before = manifestVersion(source)
    try {
      for (const name of readdirSync(target)) removePathSync(join(target, name))
      for (const name of readdirSync(source)) {
        if (name !== 'LOCK' && !name.startsWith('LOG')) {
          copyFileSync(join(source, name), join(target, name))
        }
      }
      if (manifestVersion(source) === before) return
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
    if (attempt === copyAttemptsMax) {
      throw new ClusterError('DISK_FAILED', `${source} changes faster than it can be copied`)
    }
  }
}

function manifestVersion(source: string): string {
  const name = readFileSync(join(source, 'CURRENT'), 'utf8').trim()
  const manifest = name === '' ? undefined : statSync(join(source, name), { throwIfNoEntry: false })
  if (manifest === undefined)
    throw new ClusterError('CORRUPT', `the LevelDB manifest in ${source} is missing`)
  return `${name} ${manifest.size}`
}

async function* readItems(db: Database): AsyncGenerator<QuorumItem> {
  const stored = await db.get(stateKey)
  if (stored === undefined) return
  const state = attempt(() => decodeState(stored))
  yield 'problem' in state ? problem(state.problem) : { kind: 'state', state }
  if (!('problem' in state) && state.snapshot !== null) yield await readSnapshot(db, state.snapshot)
  let previousCrc = 'problem' in state ? null : state.startCrc
  let nextOffset = 'problem' in state ? null : state.logStartOffset
  const iterator = db.iterator({ gte: 'e', lt: 'f' })
  try {
    for (;;) {
      const found = await iterator.nextv(entriesPerRead)
      if (found.length === 0) break
      for (const [key, value] of found) {
        const offset = Number(key.slice(1))
        if (nextOffset !== null && offset !== nextOffset) {
          yield problem(`${offset - nextOffset} entries are missing before entry ${offset}`)
          previousCrc = null
        }
        const link = previousCrc ?? (value.length >= 8 ? value.readUInt32BE(4) : 0)
        const decoded = attempt(() => decodeEntry(value, offset, link))
        if ('problem' in decoded) yield problem(decoded.problem)
        else yield { kind: 'entry', offset, entry: decoded.entry }
        previousCrc = 'problem' in decoded ? null : decoded.crc
        nextOffset = offset + 1
      }
    }
  } finally {
    await iterator.close()
  }
  if (!('problem' in state) && nextOffset !== state.endOffset) {
    yield problem(`the log ends at offset ${nextOffset}, expected ${state.endOffset}`)
  }
}

const problem = (message: string): QuorumItem => ({ kind: 'problem', message })

async function readSnapshot(
  db: Database,
  stored: NonNullable<StoredState['snapshot']>,
): Promise<QuorumItem> {
  const content = await snapshotContent(db, stored)
  if (content === null) return problem(`the snapshot at offset ${stored.id.endOffset} is corrupt`)
  return { kind: 'snapshot', id: stored.id, voters: content.voters, records: content.state }
}

/** Drops the advice after the message's colon, which is meant for a node that fails to start. */
function attempt<T>(decode: () => T): T | { readonly problem: string } {
  try {
    return decode()
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    return { problem: error.message.split(':')[0]! }
  }
}
