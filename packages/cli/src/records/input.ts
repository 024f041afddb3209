/** Turns the input of `produce` into records. */
import type { OutgoingRecord } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { readLines } from '@trimaran/terminal/lines'
import { printWarning } from '@trimaran/terminal/output'
import {
  decodeInput,
  quoteForMessage,
  toBuffer,
  type EncodingOptions,
} from '@trimaran/client/encodings'
import { parseJsonLine } from './record-json.ts'

export interface InputOptions extends EncodingOptions {
  readonly format: 'lines' | 'json' | 'raw'
  readonly key?: string
  readonly keySeparator?: string
  readonly header: readonly string[]
  readonly tombstone?: boolean
  readonly valueSchema?: string
  readonly partition?: number
  readonly keepPartitions?: boolean
  readonly keepTimestamps?: boolean
}

export interface InputRecord extends OutgoingRecord {
  readonly partition?: number | undefined
}

/** Throws `CliError` if the record does not match its schema. */
export type RecordEncoder = (record: InputRecord) => InputRecord

type Input = AsyncIterable<Uint8Array>

/** Brokers reject larger requests by default (`socket.request.max.bytes`). */
const rawBytesMax = 100 * 1024 * 1024

/**
 * Validates the options eagerly, so that a usage error cannot auto-create a topic. The reader
 * yields the records of one chunk of input at a time. It parses them as they are iterated, so the
 * records before an invalid line are still returned.
 */
export function createInputReader(
  options: InputOptions,
): (input: Input, encode?: RecordEncoder) => AsyncGenerator<Iterable<InputRecord>> {
  checkOptions(options)
  const { format, partition, tombstone = false } = options
  const headers = options.header.map(parseHeader)
  const key = options.key === undefined ? null : fixedKey(options.key, options)
  const separator = options.keySeparator === undefined ? null : Buffer.from(options.keySeparator)
  const parseInputRecord = (rawRecord: Buffer): InputRecord => {
    const parsed =
      format === 'json' ? fromJson(rawRecord, options) : fromText(rawRecord, separator, options)
    return {
      key: key ?? parsed.key,
      value: tombstone && parsed.value?.length === 0 ? null : parsed.value,
      headers: parsed.headers === undefined ? headers : [...parsed.headers, ...headers],
      timestampMs: parsed.timestampMs,
      partition: parsed.partition ?? partition,
    }
  }
  // With --tombstone, an empty line is a record.
  const hasJsonValues = format === 'lines' && options.valueSchema !== undefined && !tombstone
  const isSkipped = (line: Buffer): boolean => {
    if (!isBlank(line)) return false
    return hasJsonValues || (separator === null ? format === 'json' : !line.includes(separator))
  }
  return async function* (input, encode) {
    let lineNumber = 0
    // Searching each chunk is much cheaper than searching each line.
    let hasNul = false
    let hasWarned = false
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for await (const chunk of input) {
        hasNul ||= toBuffer(chunk).includes(0)
        yield chunk
      }
    }
    function* parseAll(rawRecords: readonly Buffer[]): Generator<InputRecord> {
      for (const rawRecord of rawRecords) {
        lineNumber++
        if (isSkipped(rawRecord)) continue
        // UTF-16 without a byte order mark cannot be told apart from valid binary records.
        if (hasNul && !hasWarned && rawRecord.includes(0)) {
          hasWarned = true
          printWarning(
            `Line ${lineNumber} contains a NUL byte. The input is not converted, so if it is ` +
              'UTF-16 text, save it as UTF-8.',
          )
        }
        let record: InputRecord
        try {
          record = parseInputRecord(rawRecord)
          if (encode !== undefined) record = encode(record)
        } catch (error) {
          if (!(error instanceof CliError) || format === 'raw') throw error
          throw new CliError(`Line ${lineNumber}: ${error.message}`)
        }
        yield record
      }
    }
    if (format === 'raw') yield parseAll([await readAll(input)])
    else for await (const lines of readLines(chunks())) yield parseAll(lines)
  }
}

function isBlank(line: Buffer): boolean {
  for (let at = 0; at < line.length; at++) if (line[at] !== 32 && line[at] !== 9) return false
  return true
}

function checkOptions(options: InputOptions): void {
  const { format, key, keySeparator, keepPartitions, keepTimestamps } = options
  if (key !== undefined && keySeparator !== undefined)
    throw new UsageError('Specify only one of --key and --key-separator.')
  if (keySeparator !== undefined && format !== 'lines')
    throw new UsageError(`--key-separator cannot be combined with -f ${format}.`)
  if ((keepPartitions ?? keepTimestamps) !== undefined && format !== 'json')
    throw new UsageError('--keep-partitions and --keep-timestamps require -f json.')
  if (keepPartitions === true && options.partition !== undefined)
    throw new UsageError('Specify only one of --keep-partitions and --partition.')
  if (options.keyEncoding !== 'text' && format !== 'json' && (key ?? keySeparator) === undefined)
    throw new UsageError('--key-encoding requires --key or --key-separator.')
}

function fixedKey(text: string, { keyEncoding }: InputOptions): Buffer {
  try {
    return decodeInput(Buffer.from(text), keyEncoding)
  } catch (error) {
    throw new UsageError(`--key: ${(error as Error).message}`)
  }
}

/** Accepts kcat's `key=value` and rpk's `key:value`. A bare key has a null value. */
function parseHeader(text: string): NonNullable<OutgoingRecord['headers']>[number] {
  const index = text.indexOf(text.includes('=') ? '=' : ':')
  if (index === 0 || text === '') throw new UsageError(`--header must be key=value, not "${text}".`)
  if (index < 0) return { key: text, value: null }
  return { key: text.slice(0, index), value: Buffer.from(text.slice(index + 1)) }
}

function fromText(line: Buffer, separator: Buffer | null, options: InputOptions): InputRecord {
  const { keyEncoding, valueEncoding } = options
  if (separator === null) return { key: null, value: decodeInput(line, valueEncoding) }
  // Searching for a byte is several times as fast as searching for a buffer.
  const index = line.indexOf(separator.length === 1 ? (separator[0] as number) : separator)
  if (index < 0) {
    throw new CliError(
      `The line ${quoteForMessage(line.toString())} has no key separator ${quoteForMessage(separator.toString())}.`,
    )
  }
  return {
    key: decodeInput(line.subarray(0, index), keyEncoding),
    value: decodeInput(line.subarray(index + separator.length), valueEncoding),
  }
}

function fromJson(line: Buffer, options: InputOptions): InputRecord {
  const { key, value, headers, integerField } = parseJsonLine(line, options)
  return {
    key,
    value,
    headers,
    partition: options.keepPartitions === true ? integerField('partition') : undefined,
    timestampMs: options.keepTimestamps === true ? integerField('timestampMs') : undefined,
  }
}

async function readAll(input: Input): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of input) {
    bytes += chunk.length
    if (bytes > rawBytesMax)
      throw new CliError('The input exceeds 100 MiB, which is too large for one record.')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
