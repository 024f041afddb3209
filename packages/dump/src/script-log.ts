/** Prints `.log` and `.checkpoint` files in the format of `kafka-dump-log.sh`. */
import { basename } from 'node:path'
import {
  compressions,
  controlBit,
  compressionMask,
  deleteHorizonBit,
  ProtocolError,
  readBatchHeader,
  recordCursor,
  sequenceAfter,
  timestampTypeBit,
  transactionalBit,
  type BatchHeader,
  type RecordCursor,
} from '@trimaran/protocol'
import { CliError } from '@trimaran/common/tool'
import { formatControlRecord } from './control-records.ts'
import { decodeJavaString } from '@trimaran/protocol/java-string'
import { OffsetGaps } from './offset-gaps.ts'
import { ReadOnlyFile } from './read-only-file.ts'
import { bufferView, type RecordDecoder } from './record-decoders.ts'
import { batchAt, isValid, readLastOffset, type StoredBatch } from './script-batches.ts'
import type { TextOutput } from './text-output.ts'

/** The limit on a batch's decompressed size, since a corrupt batch may claim any size. */
export const decompressedBytesMax = 512 * 1024 * 1024

export interface LogScriptOptions {
  readonly isDeep: boolean
  readonly printsContents: boolean
  readonly skipsMetadata: boolean
  /** Infinity reads the entire file. */
  readonly maxBytes: number
  readonly decoder: RecordDecoder
}

/** Prints the batches of a segment in the format of Kafka's tool, and returns the offset gaps. */
export async function dumpLogAsKafka(
  path: string,
  options: LogScriptOptions,
  output: TextOutput,
): Promise<OffsetGaps> {
  const gaps = new OffsetGaps()
  const file = new ReadOnlyFile(path)
  try {
    output.line(formatTitle(path))
    const end = Math.min(file.sizeBytes, options.maxBytes)
    let position = 0
    let previousOffset = -1
    for (;;) {
      const batch = batchAt(file, position, end)
      if (batch === null) break
      output.line(batchLine(batch))
      if (options.isDeep) {
        for (const { offset, text } of recordLines(file, batch, options)) {
          if (offset !== previousOffset + 1) gaps.add(previousOffset, offset)
          previousOffset = offset
          output.line(text)
          if (output.isFull) await output.flush()
        }
      }
      if (output.isFull) await output.flush()
      position += batch.sizeBytes
    }
    if (position < end && options.maxBytes === Infinity) {
      output.line(`Found ${end - position} invalid bytes at the end of ${basename(path)}`)
    }
  } finally {
    file.close()
  }
  return gaps
}

/** Parses the base offset from the name of a segment file. */
export function parseBaseOffset(path: string): number {
  const text = basename(path).split('.')[0]!
  if (/^\d+$/.test(text)) return Number(text)
  throw new CliError(`${path} is not named after its base offset.`)
}

function formatTitle(path: string): string {
  const name = basename(path)
  if (name === 'bootstrap.checkpoint') return 'KRaft bootstrap snapshot'
  if (name.endsWith('.log')) return `Log starting offset: ${parseBaseOffset(path)}`
  const snapshot = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name)
  if (snapshot !== null) {
    return `Snapshot end offset: ${Number(snapshot[1])}, epoch: ${Number(snapshot[2])}`
  }
  throw new CliError(
    `${path} does not have the name of a metadata snapshot: OFFSET-EPOCH.checkpoint.`,
  )
}

/** Writes a value as Java prints an OptionalLong. */
export const formatOptionalLong = (value: bigint | number | null): string =>
  value === null ? 'OptionalLong.empty' : `OptionalLong[${value}]`

function batchLine(batch: StoredBatch): string {
  const { bytes, position, sizeBytes } = batch
  const attributes = bytes.readInt16BE(21)
  const compression = compressions[attributes & compressionMask]
  if (compression === undefined) {
    const codecId = attributes & compressionMask
    throw new CliError(`The batch at byte ${position} has the unknown compression ${codecId}.`)
  }
  const baseSequence = bytes.readInt32BE(53)
  const lastOffsetDelta = bytes.readInt32BE(23)
  const lastSequence = baseSequence === -1 ? -1 : sequenceAfter(baseSequence, lastOffsetDelta)
  const deleteHorizonMs = attributes & deleteHorizonBit ? bytes.readBigInt64BE(27) : null
  return (
    `baseOffset: ${bytes.readBigInt64BE(0)} lastOffset: ${readLastOffset(batch)} count: ${bytes.readInt32BE(57)}` +
    ` baseSequence: ${baseSequence} lastSequence: ${lastSequence} producerId: ${bytes.readBigInt64BE(43)}` +
    ` producerEpoch: ${bytes.readInt16BE(51)} partitionLeaderEpoch: ${bytes.readInt32BE(12)}` +
    ` isTransactional: ${(attributes & transactionalBit) !== 0} isControl: ${(attributes & controlBit) !== 0}` +
    ` deleteHorizonMs: ${formatOptionalLong(deleteHorizonMs)} position: ${position}` +
    ` ${timestampType(attributes)}: ${bytes.readBigInt64BE(35)} size: ${sizeBytes} magic: ${bytes.readInt8(16)}` +
    ` compresscodec: ${compression} crc: ${bytes.readUInt32BE(17)} isvalid: ${isValid(batch)}`
  )
}

const timestampType = (attributes: number): string =>
  attributes & timestampTypeBit ? 'LogAppendTime' : 'CreateTime'

function* recordLines(
  file: ReadOnlyFile,
  batch: StoredBatch,
  options: LogScriptOptions,
): Iterable<{ readonly offset: number; readonly text: string }> {
  const { bytes, position } = batch
  try {
    const header = readBatchHeader(bytes, 0)
    const cursor = recordCursor(bytes, 0, header, decompressedBytesMax, true)
    const metadata = options.skipsMetadata ? null : new RecordMetadata(bytes, header)
    const hasContents = options.printsContents && !header.isControl
    for (let left = header.recordCount; left > 0; left--) {
      cursor.next()
      const offset = header.baseOffset + cursor.offsetDelta
      const text = metadata === null ? '' : metadata.text(cursor)
      const separator = metadata === null ? '| ' : ' '
      yield {
        offset,
        text: hasContents ? text + contents(cursor, offset, separator, options) : text,
      }
    }
    if (cursor.remaining > 0)
      throw new ProtocolError(`${cursor.remaining} bytes follow its records`)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    throw new CliError(`${file.path} at byte ${position}: ${error.message}.`)
  }
}

function contents(
  cursor: RecordCursor,
  offset: number,
  separator: string,
  { decoder }: LogScriptOptions,
): string {
  const { key, value } = decoder(cursor, offset)
  const keyText = key === null ? '' : `${separator}key: ${key}`
  if (value === null) return keyText
  return `${keyText}${key === null ? separator : ' '}payload: ${value}`
}

/** Formats the metadata that precedes a record's contents. Per-batch values are computed once. */
class RecordMetadata {
  readonly #header: BatchHeader
  readonly #timestampName: string
  readonly #baseTimestampMs: bigint | null
  readonly #appendTimeMs: bigint | null

  constructor(bytes: Buffer, header: BatchHeader) {
    this.#header = header
    this.#timestampName = timestampType(header.attributes)
    const isExact = Number.isSafeInteger(header.baseTimestampMs * 2)
    this.#baseTimestampMs = isExact ? null : bytes.readBigInt64BE(27)
    this.#appendTimeMs = header.timestampType === 'logAppendTime' ? bytes.readBigInt64BE(35) : null
  }

  text(cursor: RecordCursor): string {
    const { baseOffset, baseSequence, isControl } = this.#header
    const sequence = baseSequence < 0 ? -1 : sequenceAfter(baseSequence, cursor.offsetDelta)
    const text =
      `| offset: ${baseOffset + cursor.offsetDelta} ${this.#timestampName}: ${this.#timestampMs(cursor)}` +
      ` keySize: ${cursor.keyLength} valueSize: ${cursor.valueLength} sequence: ${sequence}` +
      ` headerKeys: [${cursor.headerCount === 0 ? '' : headerKeys(cursor)}]`
    return isControl ? text + formatControlRecord(cursor) : text
  }

  /** Some clients store nanoseconds, which a JavaScript number cannot hold exactly. */
  #timestampMs(cursor: RecordCursor): number | bigint {
    if (this.#appendTimeMs !== null) return this.#appendTimeMs
    if (this.#baseTimestampMs !== null) {
      return this.#baseTimestampMs + BigInt(cursor.timestampDelta)
    }
    return this.#header.baseTimestampMs + cursor.timestampDelta
  }
}

function headerKeys(cursor: RecordCursor): string {
  const keys: string[] = []
  cursor.forEachHeader((keyAt, keyLength) => {
    keys.push(decodeJavaString(bufferView(cursor.bytes, keyAt, keyLength)))
  })
  return keys.join(',')
}
