import { appendFile, cp, open, readdir, stat, truncate } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { logDirsOf, nodeDirectory, readPid } from '@trimaran/local-cluster/processes/state'
import { equalBytes, type Prng } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import type { FileFault } from '../faults.ts'

const quorumDirectoryName = 'quorum'
const partitionDirectoryPattern = /^[\w.-]+-\d+$/
const segmentFile = /^\d{20}\.log$/
const pageBytes = 4096

interface Segment {
  readonly path: string
  readonly sizeBytes: number
}

/** A range of a segment file that was overwritten with zeros, and its original bytes. */
interface ZeroedRange {
  readonly node: number
  readonly path: string
  readonly position: number
  readonly bytes: Uint8Array
}

/**
 * Deletes and corrupts the files of stopped nodes. This destroys data, so it is used only on a
 * cluster that the run created. Every path is inside that cluster's directory regardless of the
 * nodes' configs, and symlinks are not followed.
 */
export class NodeFiles {
  readonly #directory: string
  readonly #random: Prng
  readonly #logDirCount: number
  readonly #zeroedRanges: ZeroedRange[] = []

  constructor(directory: string, random: Prng, logDirCount = 1) {
    this.#logDirCount = logDirCount
    this.#directory = directory
    this.#random = random
  }

  /** Backs up the node's log directories and quorum directory, replacing the previous backup. */
  async backUp(node: number): Promise<void> {
    this.#requireStopped(node, 'back-up')
    await removePath(this.#backupDirectory(node), { recursive: true, force: true })
    for (const path of this.#logDirs(node))
      await copy(path, join(this.#backupDirectory(node), basename(path)))
    await this.#logFault(node, 'back-up', this.#logDirs(node))
  }

  async applyFault(fault: FileFault, node: number): Promise<void> {
    this.#requireStopped(node, fault)
    const affected = await this.#applyFault(fault, node)
    if (affected.length === 0) throw new CliError(`Node ${node} has no files for ${fault}.`)
    await this.#logFault(node, fault, affected)
  }

  /**
   * Restores the zeroed pages that the nodes have not repaired, and returns whether there were any.
   * A node detects corruption in an old segment only when it reads it. If the corruption remained,
   * a later fault could destroy the only intact replica.
   */
  async restoreZeroedRanges(): Promise<boolean> {
    let hasRestored = false
    for (const range of this.#zeroedRanges.splice(0)) {
      if (!(await restoreRange(range))) continue
      await this.#logFault(range.node, 'restore-zeroed-page', [
        `${range.path} at byte ${range.position}`,
      ])
      hasRestored = true
    }
    return hasRestored
  }

  /** Applies the fault, and returns a description of each affected file. */
  async #applyFault(fault: FileFault, node: number): Promise<readonly string[]> {
    const logDirs = this.#logDirs(node)
    switch (fault) {
      case 'remove-partitions':
        return mapSequentially(this.#randomSubset(await partitionsIn(logDirs)), remove)
      case 'empty-topic-ids':
        return mapSequentially(this.#randomSubset(await topicIdFilesIn(logDirs)), path =>
          truncateFile(path, 0),
        )
      case 'empty-segments':
        return mapSequentially(await this.#randomSegments(logDirs), ({ path }) =>
          truncateFile(path, 0),
        )
      case 'shorten-segments':
        return mapSequentially(await this.#randomSegments(logDirs), ({ path, sizeBytes }) =>
          truncateFile(path, this.#random.between(1, sizeBytes - 1)),
        )
      case 'zero-pages':
        return mapSequentially(await this.#randomSegments(logDirs), segment =>
          this.#zeroPage(node, segment),
        )
      case 'remove-quorum':
        return mapSequentially((await pathsIn(logDirs)).filter(isQuorum), remove)
      case 'new-disk':
        return mapSequentially(await pathsIn(logDirs), remove)
      case 'restore-data':
        return this.#restore(node, path => !isQuorum(path))
      case 'restore-quorum':
        return this.#restore(node, isQuorum)
    }
  }

  /** Returns one of the items, about half of them, or all. */
  #randomSubset<T>(items: readonly T[]): readonly T[] {
    if (items.length === 0) return []
    const guaranteed = this.#random.pick(items)
    const halves = this.#random.between(0, 2)
    return items.filter(item => item === guaranteed || this.#random.chance(halves, 2))
  }

  /**
   * Picks some partitions and returns one segment of each: the last non-empty one, or a random one.
   */
  async #randomSegments(logDirs: readonly string[]): Promise<readonly Segment[]> {
    const logs = await Promise.all((await partitionsIn(logDirs)).map(segmentsIn))
    return this.#randomSubset(logs.filter(segments => segments.length > 0)).map(segments =>
      this.#random.pick(this.#random.chance(1, 2) ? segments.slice(-1) : segments),
    )
  }

  async #zeroPage(node: number, { path, sizeBytes }: Segment): Promise<string> {
    const bytes = new Uint8Array(Math.min(pageBytes, sizeBytes))
    const position = this.#random.between(0, Math.floor(sizeBytes / bytes.length) - 1) * pageBytes
    const file = await open(path, 'r+')
    try {
      await file.read(bytes, 0, bytes.length, position)
      await file.write(new Uint8Array(bytes.length), 0, bytes.length, position)
    } finally {
      await file.close()
    }
    this.#zeroedRanges.push({ node, path, position, bytes })
    return `${path} at byte ${position}`
  }

  async #restore(node: number, matches: (path: string) => boolean): Promise<readonly string[]> {
    const [logDirs, backup] = [this.#logDirs(node), this.#backupDirectory(node)]
    const saved = (await pathsIn(await pathsIn([backup]))).filter(matches)
    if (saved.length === 0)
      throw new CliError(`Node ${node} has no backup to restore; call nemesis.backUp first.`)
    await mapSequentially((await pathsIn(logDirs)).filter(matches), remove)
    const nodePath = nodeDirectory(this.#directory, node)
    return mapSequentially(saved, path => copy(path, join(nodePath, relative(backup, path))))
  }

  #requireStopped(node: number, action: string): void {
    if (readPid(this.#directory, node) !== null)
      throw new CliError(`Node ${node} is running; stop or kill it before ${action}.`)
  }

  /**
   * The run's history file records only the fault's name. `faults.log` in the node's directory
   * lists the affected files.
   */
  #logFault(node: number, action: string, affected: readonly string[]): Promise<void> {
    const directoryOfNode = nodeDirectory(this.#directory, node)
    const time = new Date().toISOString()
    const lines = affected.map(
      location => `${time} ${action} ${relative(directoryOfNode, location)}\n`,
    )
    return appendFile(join(directoryOfNode, 'faults.log'), lines.join(''))
  }

  #logDirs(node: number): string[] {
    return logDirsOf(this.#directory, node, this.#logDirCount)
  }

  #backupDirectory(node: number): string {
    return join(nodeDirectory(this.#directory, node), 'backup')
  }
}

const isQuorum = (path: string): boolean => basename(path) === quorumDirectoryName

/** Runs `work` on each item sequentially, so that random draws are deterministic for a seed. */
async function mapSequentially<T>(
  items: readonly T[],
  work: (item: T) => Promise<string>,
): Promise<string[]> {
  const affected: string[] = []
  for (const item of items) affected.push(await work(item))
  return affected
}

async function remove(path: string): Promise<string> {
  await removePath(path, { recursive: true })
  return path
}

async function truncateFile(path: string, sizeBytes: number): Promise<string> {
  await truncate(path, sizeBytes)
  return `${path} to ${sizeBytes} bytes`
}

async function copy(from: string, to: string): Promise<string> {
  await cp(from, to, { recursive: true, preserveTimestamps: true })
  return to
}

/** Returns false if the node has deleted, truncated or overwritten the zeroed range. */
async function restoreRange({ path, position, bytes }: ZeroedRange): Promise<boolean> {
  const file = await open(path, 'r+').catch(nullIfMissing)
  if (file === null) return false
  try {
    const found = new Uint8Array(bytes.length)
    const { bytesRead } = await file.read(found, 0, found.length, position)
    if (bytesRead < found.length || !equalBytes(found, new Uint8Array(found.length))) return false
    await file.write(bytes, 0, bytes.length, position)
    return true
  } finally {
    await file.close()
  }
}

function nullIfMissing(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null
  throw error
}

/**
 * Returns the sorted names of files and directories. Symlinks are skipped, because they may point
 * anywhere.
 */
async function namesIn(directory: string, kind?: 'isFile' | 'isDirectory'): Promise<string[]> {
  const entries = (await readdir(directory, { withFileTypes: true }).catch(nullIfMissing)) ?? []
  return entries
    .filter(entry => (kind === undefined ? !entry.isSymbolicLink() : entry[kind]()))
    .map(({ name }) => name)
    .toSorted()
}

async function pathsIn(directories: readonly string[], kind?: 'isDirectory'): Promise<string[]> {
  const found = directories.map(async directory =>
    (await namesIn(directory, kind)).map(name => join(directory, name)),
  )
  return (await Promise.all(found)).flat()
}

const partitionsIn = async (logDirs: readonly string[]): Promise<string[]> =>
  (await pathsIn(logDirs, 'isDirectory')).filter(path =>
    partitionDirectoryPattern.test(basename(path)),
  )

const filesIn = async (directory: string, matches: (name: string) => boolean): Promise<string[]> =>
  (await namesIn(directory, 'isFile')).filter(matches).map(name => join(directory, name))

async function topicIdFilesIn(logDirs: readonly string[]): Promise<string[]> {
  const found = (await partitionsIn(logDirs)).map(directory =>
    filesIn(directory, name => name === 'partition.metadata'),
  )
  return (await Promise.all(found)).flat()
}

/** Returns the segments that are large enough to truncate. */
async function segmentsIn(directory: string): Promise<Segment[]> {
  const paths = await filesIn(directory, name => segmentFile.test(name))
  const sized = paths.map(async path => ({ path, sizeBytes: (await stat(path)).size }))
  return (await Promise.all(sized)).filter(({ sizeBytes }) => sizeBytes > 1)
}
