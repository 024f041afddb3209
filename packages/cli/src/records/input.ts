/** Turns the input of `produce` into records. */
import type { OutgoingRecord } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { readLines } from '@trimaran/terminal/lines'
import { printWarning } from '@trimaran/terminal/output'
import { decodeInput, quoteForMessage, type EncodingOptions } from '@trimaran/client/encodings'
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

/** Validates the options eagerly, so that a usage error cannot auto-create a topic. */
export function createInputReader(
  options: InputOptions,
): (input: Input, encode?: RecordEncoder) => AsyncGenerator<InputRecord> {
  checkOptions(options)
  const { format, partition, tombstone = false } = options
  const headers = options.header.map(parseHeader)
  const key = options.key === undefined ? null : fixedKey(options.key, options)
  const parseInputRecord = (rawRecord: Buffer): InputRecord => {
    const parsed = format === 'json' ? fromJson(rawRecord, options) : fromText(rawRecord, options)
    return {
      partition,
      ...parsed,
      key: key ?? parsed.key,
      value: tombstone && parsed.value?.length === 0 ? null : parsed.value,
      headers: parsed.headers === undefined ? headers : [...parsed.headers, ...headers],
    }
  }
  // With --tombstone, an empty line is a record.
  const hasJsonValues = format === 'lines' && options.valueSchema !== undefined && !tombstone
  const isSkipped = (line: Buffer): boolean => {
    const { keySeparator } = options
    const isRecord = keySeparator === undefined ? format !== 'json' : line.includes(keySeparator)
    return (hasJsonValues || !isRecord) && line.every(byte => byte === 32 || byte === 9)
  }
  return async function* (input, encode) {
    let lineNumber = 0
    let hasWarned = false
    for await (const rawRecord of format === 'raw' ? readAll(input) : readLines(input)) {
      lineNumber++
      if (isSkipped(rawRecord)) continue
      // UTF-16 without a byte order mark cannot be told apart from binary records, which are valid.
      if (!hasWarned && format !== 'raw' && rawRecord.includes(0)) {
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

function fromText(line: Buffer, options: InputOptions): InputRecord {
  const { keySeparator: separator, keyEncoding, valueEncoding } = options
  if (separator === undefined) return { key: null, value: decodeInput(line, valueEncoding) }
  const index = line.indexOf(separator)
  if (index < 0) {
    throw new CliError(
      `The line ${quoteForMessage(line.toString())} has no key separator ${quoteForMessage(separator)}.`,
    )
  }
  return {
    key: decodeInput(line.subarray(0, index), keyEncoding),
    value: decodeInput(line.subarray(index + Buffer.byteLength(separator)), valueEncoding),
  }
}

function fromJson(line: Buffer, options: InputOptions): InputRecord {
  const { key, value, headers, integerField } = parseJsonLine(line, options)
  return {
    key,
    value,
    headers,
    ...(options.keepPartitions === true && { partition: integerField('partition') }),
    ...(options.keepTimestamps === true && { timestampMs: integerField('timestampMs') }),
  }
}

async function* readAll(input: Input): AsyncGenerator<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of input) {
    bytes += chunk.length
    if (bytes > rawBytesMax)
      throw new CliError('The input exceeds 100 MiB, which is too large for one record.')
    chunks.push(chunk)
  }
  yield Buffer.concat(chunks)
}
