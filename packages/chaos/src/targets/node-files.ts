import { appendFile, cp, open, readdir, rm, stat, truncate } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { nodeDirectory, readPid } from '@trimaran/local-cluster/processes/state'
import { equalBytes, type Prng } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import type { Harm } from '../faults.ts'

const quorumFolder = 'quorum'
const partitionFolder = /^[\w.-]+-\d+$/
const segmentFile = /^\d{20}\.log$/
const pageBytes = 4096

interface Segment {
  readonly path: string
  readonly sizeBytes: number
}

/** A range of a segment file that was overwritten with zeros, and its original bytes. */
interface Hole {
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
  readonly #holes: Hole[] = []

  constructor(directory: string, random: Prng) {
    this.#directory = directory
    this.#random = random
  }

  /** Backs up the node's data and quorum directory, replacing the previous backup. */
  async backUp(node: number): Promise<void> {
    this.#requireDown(node, 'back-up')
    await rm(this.#backup(node), { recursive: true, force: true })
    await copy(this.#data(node), this.#backup(node))
    await this.#logFault(node, 'back-up', [this.#data(node)])
  }

  async harm(harm: Harm, node: number): Promise<void> {
    this.#requireDown(node, harm)
    const places = await this.#harm(harm, node)
    if (places.length === 0) throw new CliError(`Node ${node} has no files for ${harm}.`)
    await this.#logFault(node, harm, places)
  }

  /**
   * Restores the zeroed pages that the nodes have not repaired, and returns whether there were any.
   * A node detects corruption in an old segment only when it reads it, so without this the next
   * fault would be a double fault.
   */
  async fillHoles(): Promise<boolean> {
    let hasFilled = false
    for (const hole of this.#holes.splice(0)) {
      if (!(await fill(hole))) continue
      await this.#logFault(hole.node, 'filled again', [`${hole.path} at byte ${hole.position}`])
      hasFilled = true
    }
    return hasFilled
  }

  /** Applies the fault, and returns a description of each affected file. */
  async #harm(harm: Harm, node: number): Promise<readonly string[]> {
    const data = this.#data(node)
    switch (harm) {
      case 'remove-partitions':
        return each(this.#some(await partitionsIn(data)), remove)
      case 'empty-topic-ids':
        return each(this.#some(await topicIdFilesIn(data)), path => cut(path, 0))
      case 'empty-segments':
        return each(await this.#someSegments(data), ({ path }) => cut(path, 0))
      case 'shorten-segments':
        return each(await this.#someSegments(data), ({ path, sizeBytes }) =>
          cut(path, this.#random.between(1, sizeBytes - 1)),
        )
      case 'zero-pages':
        return each(await this.#someSegments(data), segment => this.#zeroPage(node, segment))
      case 'remove-quorum':
        return each((await namesIn(data)).filter(isQuorum), name => remove(join(data, name)))
      case 'new-disk':
        return each(await namesIn(data), name => remove(join(data, name)))
      case 'restore-data':
        return this.#restore(node, name => !isQuorum(name))
      case 'restore-quorum':
        return this.#restore(node, isQuorum)
    }
  }

  /** Returns one of the items, about half of them, or all. */
  #some<T>(items: readonly T[]): readonly T[] {
    if (items.length === 0) return []
    const one = this.#random.pick(items)
    const halves = this.#random.between(0, 2)
    return items.filter(item => item === one || this.#random.chance(halves, 2))
  }

  /**
   * Picks some partitions and returns one segment of each: the last non-empty one, or a random one.
   */
  async #someSegments(data: string): Promise<readonly Segment[]> {
    const logs = await Promise.all((await partitionsIn(data)).map(segmentsIn))
    return this.#some(logs.filter(segments => segments.length > 0)).map(segments =>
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
    this.#holes.push({ node, path, position, bytes })
    return `${path} at byte ${position}`
  }

  async #restore(node: number, matches: (name: string) => boolean): Promise<readonly string[]> {
    const [data, backup] = [this.#data(node), this.#backup(node)]
    const saved = (await namesIn(backup)).filter(matches)
    if (saved.length === 0)
      throw new CliError(`Node ${node} has no backup to restore; call nemesis.backUp first.`)
    await each((await namesIn(data)).filter(matches), name => remove(join(data, name)))
    return each(saved, name => copy(join(backup, name), join(data, name)))
  }

  #requireDown(node: number, doing: string): void {
    if (readPid(this.#directory, node) !== null)
      throw new CliError(`Node ${node} is running; stop or kill it before ${doing}.`)
  }

  /**
   * The history records only the fault's name. `faults.log` in the node's directory lists the
   * affected files.
   */
  #logFault(node: number, doing: string, places: readonly string[]): Promise<void> {
    const own = nodeDirectory(this.#directory, node)
    const time = new Date().toISOString()
    const lines = places.map(place => `${time} ${doing} ${relative(own, place)}\n`)
    return appendFile(join(own, 'faults.log'), lines.join(''))
  }

  #data(node: number): string {
    return join(nodeDirectory(this.#directory, node), 'data')
  }

  #backup(node: number): string {
    return join(nodeDirectory(this.#directory, node), 'backup')
  }
}

const isQuorum = (name: string): boolean => name === quorumFolder

/** Runs `work` on each item sequentially, so that random draws are deterministic for a seed. */
async function each<T>(items: readonly T[], work: (item: T) => Promise<string>): Promise<string[]> {
  const places: string[] = []
  for (const item of items) places.push(await work(item))
  return places
}

async function remove(path: string): Promise<string> {
  await rm(path, { recursive: true })
  return path
}

async function cut(path: string, sizeBytes: number): Promise<string> {
  await truncate(path, sizeBytes)
  return `${path} to ${sizeBytes} bytes`
}

async function copy(from: string, to: string): Promise<string> {
  await cp(from, to, { recursive: true, preserveTimestamps: true })
  return to
}

/** Returns false if the node has deleted, truncated or overwritten the zeroed range. */
async function fill({ path, position, bytes }: Hole): Promise<boolean> {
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

const partitionsIn = async (data: string): Promise<string[]> =>
  (await namesIn(data, 'isDirectory'))
    .filter(name => partitionFolder.test(name))
    .map(name => join(data, name))

const filesIn = async (folder: string, matches: (name: string) => boolean): Promise<string[]> =>
  (await namesIn(folder, 'isFile')).filter(matches).map(name => join(folder, name))

async function topicIdFilesIn(data: string): Promise<string[]> {
  const found = (await partitionsIn(data)).map(folder =>
    filesIn(folder, name => name === 'partition.metadata'),
  )
  return (await Promise.all(found)).flat()
}

/** Returns the segments that are large enough to truncate. */
async function segmentsIn(folder: string): Promise<Segment[]> {
  const paths = await filesIn(folder, name => segmentFile.test(name))
  const sized = paths.map(async path => ({ path, sizeBytes: (await stat(path)).size }))
  return (await Promise.all(sized)).filter(({ sizeBytes }) => sizeBytes > 1)
}
