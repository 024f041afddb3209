/**
 * Formats records for `consume`. Pipes and files receive raw bytes; in a terminal, control
 * characters are escaped.
 */
import type { ConsumedRecord } from '@trimaran/client'
import { printableLines } from '@trimaran/common/printable'
import { UsageError } from '@trimaran/common/tool'
import { printWarning } from '@trimaran/terminal/output'
import { toBuffer, type Encoding, type EncodingOptions } from '@trimaran/client/encodings'
import { appendJsonLine } from '@trimaran/client/record-line'
import type { OutputBuffer } from '@trimaran/client/output-buffer'

export interface FormatOptions extends EncodingOptions {
  readonly format: string
  readonly isTerminal: boolean
}

export type RecordFormatter = (record: ConsumedRecord, output: OutputBuffer) => void

type Field = (record: ConsumedRecord) => string | Uint8Array

const patterns = new Map([
  ['value', '%v\n'],
  ['key-value', '%k\t%v\n'],
])

export function createRecordFormatter(options: FormatOptions): RecordFormatter {
  const { format } = options
  if (format === 'json') return (record, output) => appendJsonLine(output, record, options)
  const pattern = patterns.get(format) ?? format.replaceAll('\\n', '\n').replaceAll('\\t', '\t')
  if (/^[\w-]*$/.test(pattern)) {
    printWarning(
      `--format "${format}" is not value, key-value or json, and has no placeholder such as %v. It is printed literally for each record.`,
    )
  }
  const fields = buildPlaceholders(options)
  const parts = pattern.split(/(%.)/).flatMap((piece, index): Field[] => {
    if (piece === '') return []
    const field = index % 2 === 0 ? () => piece : fields[piece]
    if (field !== undefined) return [field]
    throw new UsageError(
      `Unknown --format placeholder ${piece}. Supported: ${Object.keys(fields).join(' ')}.`,
    )
  })
  return (record, output) => {
    for (const part of parts) output.append(part(record))
  }
}

const concatBytes = (pieces: readonly (string | Uint8Array)[]): Buffer =>
  Buffer.concat(pieces.map(piece => (typeof piece === 'string' ? Buffer.from(piece) : piece)))

/** The placeholders match those of kcat. */
function buildPlaceholders(options: FormatOptions): Readonly<Record<string, Field>> {
  const render = (bytes: Uint8Array | null, encoding: Encoding): string | Uint8Array => {
    if (bytes === null) return ''
    if (encoding !== 'text') return toBuffer(bytes).toString(encoding)
    return options.isTerminal ? printableLines(toBuffer(bytes).toString()) : bytes
  }
  const value: Field = record => render(record.value, options.valueEncoding)
  return {
    '%t': record => record.topic,
    '%p': record => String(record.partition),
    '%o': record => String(record.offset),
    '%T': record => String(record.timestampMs),
    '%k': record => render(record.key, options.keyEncoding),
    '%v': value,
    '%s': value,
    '%h': record => render(formatHeaders(record), 'text'),
    '%K': record => String(record.key?.length ?? -1),
    '%S': record => String(record.value?.length ?? -1),
    '%%': () => '%',
  }
}

const formatHeaders = ({ headers }: ConsumedRecord): Buffer =>
  concatBytes(
    headers.flatMap(({ key, value }, index) => [
      index === 0 ? key : `,${key}`,
      ...(value === null ? [] : ['=', value]),
    ]),
  )
