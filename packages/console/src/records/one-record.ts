/** Reads a single record, for the detail pane and for downloads. */
import { Semaphore } from '@trimaran/common'
import { formatNumber } from '@trimaran/diagnostics/format'
import type { BatchHeader } from '@trimaran/protocol'
import { rawFields } from '@trimaran/schema/protobuf-decoder'
import { integer, long, oneOf, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { RequestContext } from '../route.ts'
import { DecompressedBatch, type TransactionOutcome } from './batches.ts'
import type { Content } from './content.ts'
import type { ScannedRecord } from './partition-reader.ts'
import { unreadableMessages } from './range.ts'
import { truncateUtf8, buildExcerpt, openDecoder, type Excerpt } from './rows.ts'
import { openForReading, type PartitionOffsets, type ReadError } from './topic-log.ts'

export const locationFields = { topic: text(), partition: integer(), offset: long() }
export const partFields = { ...locationFields, part: oneOf('key', 'value') }
export type RecordLocation = Input<typeof locationFields>

export interface RecordPart extends Excerpt {
  /** The first raw bytes. */
  readonly base64: string
  readonly schema: string | null
  /** The reason why the bytes could not be decoded. */
  readonly problem: string | null
  /** For binary data that parses as Protobuf, its fields by number, as JSON. */
  readonly guess: string | null
}

export interface RecordDetail extends Pick<BatchHeader, 'timestampType' | 'compression'> {
  readonly partition: number
  readonly offset: number
  readonly timeMs: number
  /** Null if the record has no key. A null value is a tombstone. */
  readonly key: RecordPart | null
  readonly value: RecordPart | null
  /** The first headers; `headerCount` is the total. */
  readonly headers: readonly {
    readonly name: string
    /** True if `name` is truncated. */
    readonly isNameCut: boolean
    readonly value: Excerpt | null
  }[]
  readonly headerCount: number
  readonly producerId: number | null
  readonly leaderEpoch: number
  readonly transaction: TransactionOutcome | null
}

/** The amounts of text and hex that the page can render without freezing. */
const textBytesMax = 128 * 1024
const hexBytesMax = 16 * 1024
const headersMax = 200
const nameBytesMax = 256
/** A multiple of three, so that the base64 chunks need no padding. */
const chunkBytes = 192 * 1024

/** Fetching a record fetches its entire batch, which may be huge, so concurrency is limited. */
const createReadSlots = (): Semaphore => new Semaphore(2)

export function readRecord(
  context: RequestContext,
  location: RecordLocation,
): Promise<ScannedRecord> {
  return context.shared(createReadSlots).run(async () => {
    context.signal.throwIfAborted()
    const { topic, partition, offset } = location
    const log = await openForReading(context, topic)
    const unreadableError = (reason: ReadError): HttpError =>
      new HttpError(503, unreadableMessages([[partition, reason]]).join())
    const notFoundError = (reason: string): HttpError =>
      new HttpError(
        404,
        `Partition ${partition} of ${topic} has no record at offset ${formatNumber(offset)}: ${reason}.`,
      )
    const bounds = (await log.bounds(log.partitions([partition]))).get(partition) as
      | PartitionOffsets
      | ReadError
    if ('why' in bounds) throw unreadableError(bounds)
    if (offset < bounds.start)
      throw notFoundError(
        `retention or a deletion has removed everything before ${formatNumber(bounds.start)}`,
      )
    if (offset >= bounds.end)
      throw notFoundError(`the partition ends at offset ${formatNumber(bounds.end)}`)
    const chunk = await log.fetch(partition, offset, {
      maxBytes: 1,
      isStable: offset < bounds.stable,
    })
    if ('why' in chunk) throw unreadableError(chunk)
    const batch = chunk.batches.find(
      ({ header }) => header.baseOffset <= offset && offset <= header.lastOffset,
    )
    if (batch === undefined) throw notFoundError('compaction has removed it')
    if (batch.header.isControl) throw notFoundError('that offset is a transaction marker')
    const records = DecompressedBatch.decompress(batch, partition)
    if (typeof records === 'string') throw new HttpError(422, records)
    const index = records.indexOf(offset)
    const record = index < records.count ? records.recordAt(index) : null
    if (record?.offset !== offset) throw notFoundError('compaction has removed it')
    return { partition, record, batch, gap: 0 }
  })
}

export async function describeRecord(
  context: RequestContext,
  location: RecordLocation,
): Promise<RecordDetail> {
  const { partition, record, batch } = await readRecord(context, location)
  const { key, value, headers } = await (
    await openDecoder(context, location.topic)
  ).toFilterRecord(partition, record)
  const { timestampType, compression, producerId, partitionLeaderEpoch } = batch.header
  return {
    partition,
    offset: record.offset,
    timeMs: record.timestampMs,
    timestampType,
    key: key && buildRecordPart(key),
    value: value && buildRecordPart(value),
    headers: headers.slice(0, headersMax).map(header => ({
      name: truncateUtf8(header.name, nameBytesMax).text,
      isNameCut: Buffer.byteLength(header.name) > nameBytesMax,
      value: header.value && buildExcerpt(header.value),
    })),
    headerCount: headers.length,
    producerId: producerId < 0 ? null : producerId,
    leaderEpoch: partitionLeaderEpoch,
    compression,
    transaction: batch.transaction,
  }
}

function buildRecordPart(content: Content): RecordPart {
  const isBinary = content.format === 'binary'
  return {
    ...buildExcerpt(content, isBinary ? 2 * hexBytesMax : textBytesMax),
    base64: content.bytes.toString('base64', 0, hexBytesMax),
    schema: content.decoded?.schema ?? null,
    problem: content.decoded?.problem ?? null,
    guess: isBinary ? rawFields(content.bytes) : null,
  }
}

/** Streams a key or value in chunks, to avoid building one huge string. */
export async function* streamRecordBytes(
  context: RequestContext,
  input: Input<typeof partFields>,
): AsyncGenerator<{ readonly base64: string }> {
  const bytes = (await readRecord(context, input)).record[input.part]
  if (bytes === null) throw new HttpError(404, `This record has no ${input.part}.`)
  for (let at = 0; at < bytes.length; at += chunkBytes)
    yield { base64: bytes.toString('base64', at, at + chunkBytes) }
}
