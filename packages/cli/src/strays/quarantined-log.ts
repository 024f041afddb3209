import { dirname, resolve } from 'node:path'
import type { StrayMetadata } from '@trimaran/log/formats'
import {
  type BatchHeader,
  type Compression,
  decodeBatch,
  type DecodedRecord,
  decodeMarkerBatch,
} from '@trimaran/protocol'
import { walkBatches, type WalkStep } from '@trimaran/dump/batch-walk'
import { ReadOnlyFile } from '@trimaran/dump/read-only-file'
import { parseBaseOffset } from '@trimaran/dump/script-log'
import type { StrayDirectory } from './stray-directories.ts'

/** The outcome of a record's transaction. Non-transactional records count as committed. */
export type TransactionOutcome = 'committed' | 'aborted' | 'open'

export interface LogSummary {
  readonly recordCount: number
  readonly corruptRangeCount: number
  readonly batchBytesMax: number
  readonly compression: Compression
  /** Aborted and open transactions, keyed by producer id and first offset. */
  readonly outcomes: ReadonlyMap<string, TransactionOutcome>
}

/**
 * The records that one node quarantined (moved to `*-stray` directories) from one partition, in
 * offset order.
 */
export class QuarantinedLog {
  readonly directories: readonly StrayDirectory[]
  /** The `stray.json` metadata of the first directory. */
  readonly metadata: StrayMetadata
  #summary: LogSummary | null = null

  constructor(directories: readonly [StrayDirectory, ...StrayDirectory[]]) {
    this.directories = directories
    this.metadata = directories[0].metadata
  }

  /** True if these records were truncated, so that the partition has reused their offsets. */
  get isTruncated(): boolean {
    return wasTruncated(this.metadata)
  }

  /** The first access reads all segment files. */
  get summary(): LogSummary {
    return (this.#summary ??= summarize(this.#steps()))
  }

  /** Yields the records of intact batches. Each record is valid only until the next iteration. */
  *records(): Generator<readonly [DecodedRecord, TransactionOutcome]> {
    const { outcomes } = this.summary
    const openTransactions = new Map<number, TransactionOutcome>()
    const firstOffset = this.metadata.firstOffset ?? 0
    for (const step of this.#steps()) {
      if (step.kind === 'corrupt') openTransactions.clear()
      else if (step.header.isControl) openTransactions.delete(step.header.producerId)
      else {
        const { producerId, isTransactional } = step.header
        if (isTransactional && !openTransactions.has(producerId))
          openTransactions.set(producerId, outcomes.get(transactionKey(step.header)) ?? 'committed')
        const outcome = (isTransactional ? openTransactions.get(producerId) : null) ?? 'committed'
        for (const record of decodeBatch(step.bytes).records)
          if (record.offset >= firstOffset) yield [record, outcome]
      }
    }
  }

  *#steps(): Generator<WalkStep> {
    for (const path of this.directories.flatMap(({ segments }) => segments)) {
      const file = new ReadOnlyFile(path)
      try {
        yield* walkBatches(file, parseBaseOffset(path))
      } finally {
        file.close()
      }
    }
  }
}

/**
 * These reasons are stored in `stray.json`. `cut`: the replica truncated committed records that the
 * leader was missing. `tail`: it truncated records in a failover that are not known to be
 * committed.
 */
const wasTruncated = ({ reason }: StrayMetadata): boolean =>
  reason === 'cut' || reason === 'uncleanElection' || reason === 'tail'

const transactionKey = ({ producerId, baseOffset }: BatchHeader): string =>
  `${producerId}@${baseOffset}`

function summarize(steps: Iterable<WalkStep>): LogSummary {
  const outcomes = new Map<string, TransactionOutcome>()
  const openTransactions = new Map<number, string>()
  const sum = { recordCount: 0, corruptRangeCount: 0, batchBytesMax: 0 }
  let compression: Compression = 'none'
  for (const step of steps) {
    if (step.kind === 'corrupt') {
      sum.corruptRangeCount++
      // The corrupt range may hide an abort marker, so a later marker cannot be applied to earlier
      // records.
      openTransactions.clear()
      continue
    }
    const { header, bytes } = step
    const transaction = openTransactions.get(header.producerId)
    if (header.isControl) {
      openTransactions.delete(header.producerId)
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
      openTransactions.set(header.producerId, transactionKey(header))
      outcomes.set(transactionKey(header), 'open')
    }
  }
  return { ...sum, compression, outcomes }
}

/**
 * Groups stray directories into quarantined logs. A follower may truncate in several steps, leaving
 * a transaction's marker in a different directory from its records, so adjacent truncations on one
 * node form a single log.
 */
export function groupQuarantinedLogs(directories: readonly StrayDirectory[]): QuarantinedLog[] {
  const chains: [StrayDirectory, ...StrayDirectory[]][] = []
  const byStart = new Map<string, [StrayDirectory, ...StrayDirectory[]]>()
  const oldestFirst = directories.toSorted(
    (a, b) => (a.metadata.setAsideAtMs ?? 0) - (b.metadata.setAsideAtMs ?? 0),
  )
  for (const directory of oldestFirst) {
    const { path, metadata } = directory
    const keyAt = (offset: number | null): string =>
      `${dirname(resolve(path))}/${metadata.topicId}/${metadata.partition}/${offset}`
    let chain = wasTruncated(metadata) ? byStart.get(keyAt(metadata.endOffset)) : undefined
    if (chain === undefined) chains.push((chain = [directory]))
    else {
      byStart.delete(keyAt(metadata.endOffset))
      chain.unshift(directory)
    }
    if (wasTruncated(metadata)) byStart.set(keyAt(metadata.firstOffset), chain)
  }
  return chains.map(chain => new QuarantinedLog(chain))
}
