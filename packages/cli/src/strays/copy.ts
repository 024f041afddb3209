import { dirname, resolve } from 'node:path'
import type { StrayNote } from '@trimaran/log/formats'
import {
  type BatchHeader,
  type Compression,
  decodeBatch,
  type DecodedRecord,
  decodeMarkerBatch,
} from '@trimaran/protocol'
import { walkBatches, type WalkStep } from '@trimaran/dump/batch-walk'
import { ReadOnlyFile } from '@trimaran/dump/read-only-file'
import { baseOffsetOf } from '@trimaran/dump/script-log'
import type { Folder } from './folders.ts'

/** What became of a record's transaction. One without a transaction counts as committed. */
export type Outcome = 'committed' | 'aborted' | 'open'

export interface Survey {
  readonly recordCount: number
  readonly damagedPlaceCount: number
  readonly batchBytesMax: number
  readonly compression: Compression
  /** The transactions that are not known as committed, by their producer and their first offset. */
  readonly outcomes: ReadonlyMap<string, Outcome>
}

/** The records that one node has set aside from one partition, in the order of their offsets. */
export class Copy {
  readonly folders: readonly Folder[]
  /** The note of the first folder. */
  readonly note: StrayNote
  #survey: Survey | null = null

  constructor(folders: readonly [Folder, ...Folder[]]) {
    this.folders = folders
    this.note = folders[0].note
  }

  /** This is true if the partition has given the offsets of these records to other ones. */
  get isCut(): boolean {
    return isCut(this.note)
  }

  /** The first use reads all files. */
  get survey(): Survey {
    return (this.#survey ??= surveyOf(this.#steps()))
  }

  /** Yields the records of the batches that are whole. Each is valid until the next one is asked for. */
  *records(): Generator<readonly [DecodedRecord, Outcome]> {
    const { outcomes } = this.survey
    const open = new Map<number, Outcome>()
    const firstOffset = this.note.firstOffset ?? 0
    for (const step of this.#steps()) {
      if (step.kind === 'damage') open.clear()
      else if (step.header.isControl) open.delete(step.header.producerId)
      else {
        const { producerId, isTransactional } = step.header
        if (isTransactional && !open.has(producerId))
          open.set(producerId, outcomes.get(transactionKey(step.header)) ?? 'committed')
        const outcome = (isTransactional ? open.get(producerId) : null) ?? 'committed'
        for (const record of decodeBatch(step.bytes).records)
          if (record.offset >= firstOffset) yield [record, outcome]
      }
    }
  }

  *#steps(): Generator<WalkStep> {
    for (const path of this.folders.flatMap(({ segments }) => segments)) {
      const file = new ReadOnlyFile(path)
      try {
        yield* walkBatches(file, baseOffsetOf(path))
      } finally {
        file.close()
      }
    }
  }
}

const isCut = ({ reason }: StrayNote): boolean =>
  reason === 'cut' || reason === 'uncleanElection' || reason === 'tail'

const transactionKey = ({ producerId, baseOffset }: BatchHeader): string =>
  `${producerId}@${baseOffset}`

function surveyOf(steps: Iterable<WalkStep>): Survey {
  const outcomes = new Map<string, Outcome>()
  const open = new Map<number, string>()
  const sum = { recordCount: 0, damagedPlaceCount: 0, batchBytesMax: 0 }
  let compression: Compression = 'none'
  for (const step of steps) {
    if (step.kind === 'damage') {
      sum.damagedPlaceCount++
      // The damage may hide an abort, so the producer's next marker says nothing of the records before it.
      open.clear()
      continue
    }
    const { header, bytes } = step
    const transaction = open.get(header.producerId)
    if (header.isControl) {
      open.delete(header.producerId)
      const marker = decodeMarkerBatch(bytes)
      if (transaction === undefined || marker === null) continue
      if (marker.isCommit) outcomes.delete(transaction)
      else outcomes.set(transaction, 'aborted')
      continue
    }
    sum.recordCount += header.recordCount
    sum.batchBytesMax = Math.max(sum.batchBytesMax, header.sizeBytes)
    if (header.compression !== 'none' && header.compression !== 'unknown')
      compression = header.compression
    if (header.isTransactional && transaction === undefined) {
      open.set(header.producerId, transactionKey(header))
      outcomes.set(transactionKey(header), 'open')
    }
  }
  return { ...sum, compression, outcomes }
}

/**
 * Makes a copy of each folder. A follower may cut in several steps, each further back, and a transaction's marker may
 * then be in another folder than its records. So cuts of one node that meet are one copy.
 */
export function copiesOf(folders: readonly Folder[]): Copy[] {
  const chains: [Folder, ...Folder[]][] = []
  const byStart = new Map<string, [Folder, ...Folder[]]>()
  const oldestFirst = folders.toSorted(
    (a, b) => (a.note.setAsideAtMs ?? 0) - (b.note.setAsideAtMs ?? 0),
  )
  for (const folder of oldestFirst) {
    const { path, note } = folder
    const keyAt = (offset: number | null): string =>
      `${dirname(resolve(path))}/${note.topicId}/${note.partition}/${offset}`
    let chain = isCut(note) ? byStart.get(keyAt(note.endOffset)) : undefined
    if (chain === undefined) chains.push((chain = [folder]))
    else {
      byStart.delete(keyAt(note.endOffset))
      chain.unshift(folder)
    }
    if (isCut(note)) byStart.set(keyAt(note.firstOffset), chain)
  }
  return chains.map(chain => new Copy(chain))
}
