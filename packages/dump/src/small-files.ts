import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import {
  abortedEntryBytes,
  decodeProducerSnapshot,
  parseEpochs,
  parseOffsets,
  parsePartitionMetadata,
} from '@trimaran/log/formats'
import { int64At } from '@trimaran/protocol'
import type { DumpItem } from './dump-items.ts'
import type { DumpContext } from './dump-run.ts'
import { withReadErrors } from './read-only-file.ts'

/** Parses an auxiliary log file. Returns null if its contents are invalid. */
type Parse = (bytes: Uint8Array) => readonly DumpItem[] | null

const parsers: readonly (readonly [RegExp, Parse])[] = [
  [/\.txnindex$/, abortedTransactions],
  [/\.snapshot$/, producers],
  [/^leader-epoch-checkpoint$/, leaderEpochs],
  [/-offset-checkpoint$/, offsets],
  [/^partition\.metadata$/, topicId],
]

/** Prints an auxiliary log file, such as a checkpoint. Returns false for other file types. */
export function dumpSmallFile(path: string, run: DumpContext): boolean {
  const parse = parsers.find(([pattern]) => pattern.test(basename(path)))?.[1]
  if (parse === undefined) return false
  const bytes = withReadErrors(path, () => readFileSync(path))
  run.print({ kind: 'file', path, sizeBytes: bytes.length })
  const items = parse(bytes)
  if (items === null) run.reportProblem(path, null, 'invalid contents or checksum')
  else for (const item of items) run.print(item)
  return true
}

function abortedTransactions(bytes: Uint8Array): DumpItem[] | null {
  if (bytes.length % abortedEntryBytes !== 0) return null
  return Array.from({ length: bytes.length / abortedEntryBytes }, (_, index) => {
    const position = index * abortedEntryBytes
    return {
      kind: 'abortedTransaction',
      producerId: int64At(bytes, position + 2),
      firstOffset: int64At(bytes, position + 10),
      lastOffset: int64At(bytes, position + 18),
      lastStableOffset: int64At(bytes, position + 26),
    }
  })
}

function producers(bytes: Uint8Array): DumpItem[] | null {
  const snapshot = decodeProducerSnapshot(bytes)
  if (snapshot === null) return null
  return snapshot.entries.map(entry => {
    const { producerId, producerEpoch, currentTransactionFirstOffset } = entry
    const last = entry.batches.at(-1)
    return {
      kind: 'producer',
      producerId,
      producerEpoch,
      lastSequence: last?.lastSequence ?? -1,
      lastOffset: last?.lastOffset ?? -1,
      lastTimestampMs: entry.lastTimestampMs,
      transactionFirstOffset:
        currentTransactionFirstOffset < 0 ? null : currentTransactionFirstOffset,
    }
  })
}

function leaderEpochs(bytes: Uint8Array): DumpItem[] | null {
  return parseEpochs(bytes)?.map(start => ({ kind: 'leaderEpoch', ...start })) ?? null
}

function offsets(bytes: Uint8Array): DumpItem[] | null {
  return (
    parseOffsets(bytes)?.map(({ topicName, partition, offset }) => ({
      kind: 'checkpoint',
      topic: topicName,
      partition,
      offset,
    })) ?? null
  )
}

function topicId(bytes: Uint8Array): DumpItem[] | null {
  const id = parsePartitionMetadata(new TextDecoder().decode(bytes))
  return id === null ? null : [{ kind: 'topicId', topicId: id }]
}
