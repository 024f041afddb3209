import { basename, dirname, resolve } from 'node:path'
import { parsePartitionDirectoryName } from '@trimaran/log/formats'
import {
  ProtocolError,
  recordCursor,
  type BatchHeader,
  type RecordCursor,
} from '@trimaran/protocol'
import { walkBatches, type WalkStep } from './batch-walk.ts'
import { formatControlRecord } from './control-records.ts'
import type { BatchItem, RecordItem } from './dump-items.ts'
import type { DumpContext } from './dump-run.ts'
import { decodeJavaString } from '@trimaran/protocol/java-string'
import { ReadOnlyFile } from './read-only-file.ts'
import { bufferView, classDecoder, type RecordDecoder } from './record-decoders.ts'
import { decompressedBytesMax } from './script-log.ts'

type WalkedBatch = Extract<WalkStep, { readonly kind: 'batch' }>

/** Prints the batches of one segment, and their records if requested. */
export async function dumpSegment(path: string, run: DumpContext): Promise<void> {
  const { deep, printData, fromOffset = 0 } = run.options
  const isDeep = deep === true || printData === true
  const file = new ReadOnlyFile(path)
  try {
    const decoder = await decoderFor(path)
    run.print({ kind: 'file', path, sizeBytes: file.sizeBytes })
    for (const step of walkBatches(file, minOffsetOf(path))) {
      if (run.isDone) return
      if (step.kind === 'corrupt') run.reportProblem(path, step.position, step.problem)
      else if (step.header.lastOffset >= fromOffset) {
        run.print(batchItem(step))
        if (isDeep) await dumpRecords(path, step, decoder, run)
      }
      if (run.needsFlush) await run.flush()
    }
  } finally {
    file.close()
  }
}

async function dumpRecords(
  path: string,
  { position, header, bytes }: WalkedBatch,
  decoder: RecordDecoder,
  run: DumpContext,
): Promise<void> {
  try {
    const cursor = recordCursor(bytes, 0, header, decompressedBytesMax, true)
    for (let left = header.recordCount; left > 0; left--) {
      cursor.next()
      const offset = header.baseOffset + cursor.offsetDelta
      if (offset < (run.options.fromOffset ?? 0)) continue
      run.print(recordItem(cursor, header, decoder, run))
      if (run.needsFlush) await run.flush()
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    run.reportProblem(path, position, `the records cannot be read: ${error.message}`)
  }
}

const batchItem = ({ position, header }: WalkedBatch): BatchItem => ({
  kind: 'batch',
  position,
  sizeBytes: header.sizeBytes,
  baseOffset: header.baseOffset,
  lastOffset: header.lastOffset,
  recordCount: header.recordCount,
  maxTimestampMs: header.maxTimestampMs,
  timestampType: header.timestampType,
  compression: header.compression,
  leaderEpoch: header.partitionLeaderEpoch,
  producerId: header.producerId,
  producerEpoch: header.producerEpoch,
  baseSequence: header.baseSequence,
  isTransactional: header.isTransactional,
  isControl: header.isControl,
  deleteHorizonMs: header.hasDeleteHorizon ? header.baseTimestampMs : null,
})

function recordItem(
  cursor: RecordCursor,
  header: BatchHeader,
  decoder: RecordDecoder,
  { options }: DumpContext,
): RecordItem {
  const offset = header.baseOffset + cursor.offsetDelta
  const timestampMs =
    header.timestampType === 'logAppendTime'
      ? header.maxTimestampMs
      : header.baseTimestampMs + cursor.timestampDelta
  // Fields are assigned, because spreading objects takes longer than decoding the record.
  const item: { -readonly [Field in keyof RecordItem]: RecordItem[Field] } =
    options.skipRecordMetadata === true
      ? { kind: 'record' }
      : {
          kind: 'record',
          offset,
          timestampMs,
          keyBytes: cursor.keyLength,
          valueBytes: cursor.valueLength,
        }
  if (header.isControl) item.control = formatControlRecord(cursor).trimStart()
  else if (options.printData === true) {
    const { key, value } = decoder(cursor, offset)
    item.key = key
    item.value = value
    item.headers = readHeaders(cursor)
  }
  return item
}

function readHeaders(cursor: RecordCursor): { key: string; value: string | null }[] {
  const headers: { key: string; value: string | null }[] = []
  cursor.forEachHeader((keyAt, keyLength, valueAt, valueLength) => {
    const value =
      valueLength < 0 ? null : decodeJavaString(bufferView(cursor.bytes, valueAt, valueLength))
    headers.push({ key: decodeJavaString(bufferView(cursor.bytes, keyAt, keyLength)), value })
  })
  return headers
}

/** Returns the offset in the file name, or 0 for renamed files, which may start at any offset. */
const minOffsetOf = (path: string): number => Number(/^\d+(?=\.)/.exec(basename(path))?.[0] ?? 0)

/** Chooses a decoder by directory name, since internal topics hold binary records. */
async function decoderFor(path: string): Promise<RecordDecoder> {
  const topicName = parsePartitionDirectoryName(basename(dirname(resolve(path))))?.topicName ?? ''
  if (!topicName.startsWith('__')) return classDecoder()
  const decoders = await import('./topic-decoders.ts')
  switch (topicName) {
    case '__consumer_offsets':
      return decoders.offsetsDecoder
    case '__transaction_state':
      return decoders.transactionLogDecoder
    case '__share_group_state':
      return decoders.shareGroupStateDecoder
    case '__cluster_metadata':
      return decoders.clusterMetadataDecoder
    default:
      return classDecoder()
  }
}
