/** Builds a batch of dead-letter records. Their headers and messages are the same as in Kafka. */
import { freeBuffer, type Offset } from '@trimaran/common'
import { archivingStates, type SharePartitionKey } from '@trimaran/coordinator'
import {
  BATCH_OVERHEAD,
  encodeBatch,
  encodedRecordBytes,
  errorCodes,
  errorInfo,
  type RecordHeader,
  type RecordToEncode,
} from '@trimaran/protocol'
import { type ExtractionFailure, extractRecords } from '@trimaran/protocol/extract-records'
import type { FetchResult, HostedPartition } from '@trimaran/replication'
import { internalRequester } from '../coordinator-log.ts'
import type { Run } from '../share/runs.ts'
import { type DeadLetterContext, type Failure, failure } from './context.ts'
import type { Destination } from './destination.ts'

/** A batch is encoded on the event loop, which takes a few milliseconds at these sizes. */
const batchRecordsMax = 500
const batchTargetBytes = 256 * 1024
/** How long a read waits for a tiered storage download, or for a new leader's high watermark. */
const readWaitMs = 500

export interface Source {
  readonly key: SharePartitionKey
  readonly replica: HostedPartition
  readonly deliveryCountLimit: () => number
}

export interface DeadLetterBatch {
  readonly bytes: Uint8Array
  readonly recordCount: number
  /** The source offset of the last record. */
  readonly lastOffset: Offset
  readonly uncopied: readonly { readonly offset: Offset; readonly reason: ExtractionFailure }[]
}

interface Entry {
  readonly offset: Offset
  readonly run: Run
}

type Content = Pick<RecordToEncode, 'key' | 'value'> | ExtractionFailure

/** The batch covers as many of the first records of `runs` as fit. */
export async function buildBatch(
  context: DeadLetterContext,
  source: Source,
  runs: readonly Run[],
  { copiesRecords, batchBytesMax, isCompacted }: Destination & { readonly copiesRecords: boolean },
): Promise<DeadLetterBatch | Failure> {
  const entries: Entry[] = []
  for (const run of runs) {
    for (let offset = run.first; offset <= run.last && entries.length < batchRecordsMax; offset++)
      entries.push({ offset, run })
  }
  const offsets = entries.map(({ offset }) => offset)
  const contents = copiesRecords
    ? await readContents(context, source, offsets, batchBytesMax)
    : offsets.map((): Content => ({}))
  if ('problem' in contents) return contents
  const timestampMs = Math.floor(context.clock.wallMs())
  const records: RecordToEncode[] = []
  const uncopied: DeadLetterBatch['uncopied'][number][] = []
  let sizeBytes = BATCH_OVERHEAD
  for (const [index, read] of contents.entries()) {
    const entry = entries[index] as Entry
    const headers = headersOf(source, entry)
    const toRecord = (content: Content): RecordToEncode => {
      const built =
        typeof content === 'string'
          ? { timestampMs, headers: [...headers, header('__trimaran.dlq.copy.error', content)] }
          : { timestampMs, headers, ...content }
      return isCompacted ? withKey(built, source, entry.offset) : built
    }
    // One oversized record must not block the share partition, so only its headers are written.
    const fits =
      BATCH_OVERHEAD + encodedRecordBytes(toRecord(read), 0, timestampMs) <= batchBytesMax
    const content = fits ? read : 'too-large'
    const record = toRecord(content)
    sizeBytes += encodedRecordBytes(record, index, timestampMs)
    if (sizeBytes > batchBytesMax) break
    records.push(record)
    if (typeof content === 'string') uncopied.push({ offset: entry.offset, reason: content })
    if (sizeBytes >= batchTargetBytes) break
  }
  const lastOffset = offsets[records.length - 1]
  if (lastOffset === undefined)
    return failure(
      `max.message.bytes of the dead-letter topic is below the ${sizeBytes} bytes that the headers need`,
    )
  return { bytes: encodeBatch({ records }), recordCount: records.length, lastOffset, uncopied }
}

/** This package is compiled without Node's types. */
declare const TextEncoder: new () => { encode(text: string): Uint8Array }

const encoder = new TextEncoder()
const header = (key: string, value: string | number): RecordHeader => ({
  key,
  value: encoder.encode(String(value)),
})

/** A compacted topic rejects a record without a key, and removes one without a value. */
function withKey(record: RecordToEncode, { key }: Source, offset: Offset): RecordToEncode {
  if (record.key) return record
  const position = `${key.groupId}:${key.topicId}:${key.partition}:${offset}`
  return { ...record, key: encoder.encode(position), value: record.value ?? new Uint8Array() }
}

function headersOf(
  { key, replica, deliveryCountLimit }: Source,
  { offset, run }: Entry,
): RecordHeader[] {
  const isRejected =
    run.state === archivingStates.unknownCause
      ? run.deliveryCount < deliveryCountLimit()
      : run.state === archivingStates.rejected
  const message = isRejected
    ? 'Offset rejected by client.'
    : 'Offset delivery count exceeded the threshold.'
  return [
    header('__dlq.errors.topic', replica.topicName),
    header('__dlq.errors.partition', key.partition),
    header('__dlq.errors.offset', offset),
    header('__dlq.errors.group', key.groupId),
    header('__dlq.errors.delivery.count', run.deliveryCount),
    header('__dlq.errors.message', message),
  ]
}

/**
 * Returns the keys and values of the first offsets. A record that exists but cannot be read now is
 * a problem to retry, so that an outage does not cost its content.
 */
async function readContents(
  { replicas, threads }: DeadLetterContext,
  { key, replica }: Source,
  offsets: readonly Offset[],
  recordBytesMax: number,
): Promise<Content[] | Failure> {
  const deleted = offsets.filter(offset => offset < replica.logStartOffset)
  if (deleted.length > 0) return deleted.map(() => 'deleted')
  const fetchOffset = offsets[0] as Offset
  const maxBytes = batchTargetBytes
  const partitions = [
    { ...key, fetchOffset, currentLeaderEpoch: -1, lastFetchedEpoch: -1, maxBytes },
  ]
  const limits = { maxWaitMs: readWaitMs, minBytes: 1, maxBytes }
  const results = await replicas.reads.fetch(
    { ...limits, isolation: 'readUncommitted', allowFollower: false, partitions },
    internalRequester,
  )
  const { errorCode, records, waitsFor } = results[0] as FetchResult<Uint8Array>
  const { data, bytes } = await threads.run(extractRecords, {
    data: { offsets, recordBytesMax, targetBytes: batchTargetBytes },
    bytes: [records],
  })
  freeBuffer(records)
  if (data.length === 0) {
    const cause =
      errorCode === errorCodes.NONE
        ? `waiting for the ${waitsFor ?? 'log'}`
        : errorInfo(errorCode).name
    return failure(`the source record at offset ${fetchOffset} cannot be read (${cause})`)
  }
  let position = 0
  const take = (length: number): Uint8Array | null =>
    length < 0 ? null : (bytes[0] as Uint8Array).subarray(position, (position += length))
  return data.map(each =>
    typeof each === 'string' ? each : { key: take(each.keyLength), value: take(each.valueLength) },
  )
}
