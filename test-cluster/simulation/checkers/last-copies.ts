import { readPlausibleHeader } from '@trimaran/log/formats'
import { type BatchHeader, verifyBatchCrc } from '@trimaran/protocol'
import type { CommittedLog } from './committed-log.ts'
import type { StoredBatch } from './stored-batch.ts'
import { violated } from './violation.ts'

/** The files of a machine, whether its node runs or not. */
export interface Files {
  list(directory: string): readonly string[]
  content(path: string): Uint8Array
}

export interface LogDirFiles {
  readonly path: string
  readonly logs: Files
}

/**
 * Yields each batch with a valid CRC and its position, including batches after a corrupt region.
 */
export function* intactBatches(bytes: Uint8Array): Iterable<readonly [BatchHeader, number]> {
  for (let at = 0; at < bytes.length;) {
    const header = readPlausibleHeader(bytes, at, {
      nextOffset: 0,
      remainingBytes: bytes.length - at,
    })
    if (typeof header !== 'string' && verifyBatchCrc(bytes, at, header.sizeBytes)) {
      yield [header, at]
      at += header.sizeBytes
    } else at++
  }
}

/** A segment has the `.swap` suffix during compaction. Segments pending deletion are excluded. */
const isSegment = (name: string): boolean => /\.log(\.swap)?$/.test(name)

/** Returns `lastOffset/leaderEpoch` of the batches in a folder, at least from offset `from` on. */
export function batchEndsIn(disk: Files, folder: string, from: number): Set<string> {
  const names = disk.list(folder).filter(isSegment)
  const first = names.findLastIndex(name => Number.parseInt(name, 10) <= from)
  const ends = new Set<string>()
  for (const name of names.filter((each, at) => at >= first || each.endsWith('.swap'))) {
    const bytes = disk.content(`${folder}/${name}`)
    for (let at = 0; at < bytes.length;) {
      const header = readPlausibleHeader(bytes, at, {
        nextOffset: 0,
        remainingBytes: bytes.length - at,
      })
      if (typeof header === 'string') break
      if (header.lastOffset >= from) ends.add(`${header.lastOffset}/${header.partitionLeaderEpoch}`)
      at += header.sizeBytes
    }
  }
  return ends
}

/** The cluster cannot rely on an operator's backup. */
export const isOperatorCopy = (folder: string): boolean => folder.includes('backup')

/**
 * The batches present on a set of disks. Includes quarantined directories but not those pending
 * deletion.
 */
export class Copies {
  /** The checksums of the batches, by their last offset and leader epoch. */
  readonly #crcs = new Map<string, number[]>()

  constructor(disks: readonly LogDirFiles[], counts: (folder: string) => boolean = () => true) {
    for (const { path, logs: disk } of disks) {
      for (const folder of disk.list(path)) {
        if (folder.endsWith('-delete') || isOperatorCopy(folder) || !counts(folder)) continue
        for (const name of disk.list(`${path}/${folder}`)) {
          if (isSegment(name)) this.add(disk.content(`${path}/${folder}/${name}`))
        }
      }
    }
  }

  add(segment: Uint8Array): void {
    for (const [{ lastOffset, partitionLeaderEpoch, crc }] of intactBatches(segment)) {
      const key = `${lastOffset}/${partitionLeaderEpoch}`
      this.#crcs.set(key, [...(this.#crcs.get(key) ?? []), crc])
    }
  }

  /** Compaction changes a batch's CRC, so C1 checks compacted contents instead. */
  has(log: CommittedLog, { lastOffset, leaderEpoch, crc }: StoredBatch): boolean {
    const crcs = this.#crcs.get(`${lastOffset}/${leaderEpoch}`)
    return crcs !== undefined && (log.isCompacted || crcs.includes(crc))
  }
}

/**
 * P17: the last copy of a committed record is removed only by retention, compaction, deletion, an
 * unclean election or the injected fault itself. Reads the disks directly, bypassing the nodes.
 * Committed chunks in the object store count as copies.
 */
export class LastCopies {
  readonly #disks: () => readonly LogDirFiles[]
  readonly #chunks: () => readonly Uint8Array[]
  readonly #destroyed = new Set<StoredBatch>()

  constructor(disks: () => readonly LogDirFiles[], chunks: () => readonly Uint8Array[]) {
    this.#chunks = chunks
    this.#disks = disks
  }

  check(logs: Iterable<CommittedLog>, invariantId = 'P17'): void {
    for (const [log, { baseOffset }] of this.#missing(logs)) {
      violated(invariantId, `${log.name}@${baseOffset} was committed but is no longer on any disk`)
    }
  }

  /**
   * Exempts the batches that are missing right after an over-budget fault, since the fault
   * destroyed them.
   */
  excuse(logs: Iterable<CommittedLog>): void {
    for (const [, batch] of this.#missing(logs)) this.#destroyed.add(batch)
  }

  *#missing(logs: Iterable<CommittedLog>): Iterable<readonly [CommittedLog, StoredBatch]> {
    const copies = new Copies(this.#disks())
    for (const chunk of this.#chunks()) copies.add(chunk)
    for (const log of logs) {
      for (const batch of log.batches) {
        if (copies.has(log, batch) || this.#destroyed.has(batch) || mayLack(log, batch)) continue
        yield [log, batch]
      }
    }
  }
}

function mayLack(log: CommittedLog, { baseOffset, lastOffset }: StoredBatch): boolean {
  for (let offset = baseOffset; offset <= lastOffset; offset++) {
    if (!log.mayLack(offset)) return false
  }
  return true
}
