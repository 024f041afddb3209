import type { RecordHeader } from '@trimaran/protocol'
import type { OutgoingRecord } from '@trimaran/client'
import { lenientBooleanSetting, warnUnsupported } from './settings.ts'

export type LineReader = (line: Buffer, lineNumber: number) => OutgoingRecord

/** Pairs of properties that must differ, or lines would be ambiguous. */
const distinctPairs = [
  ['headers.delimiter', 'headers.separator'],
  ['headers.delimiter', 'headers.key.separator'],
  ['headers.separator', 'headers.key.separator'],
  ['null.marker', 'key.separator'],
  ['null.marker', 'headers.separator'],
  ['null.marker', 'headers.delimiter'],
  ['null.marker', 'headers.key.separator'],
] as const

const booleanProperties = ['parse.key', 'parse.headers', 'ignore.error']
const defaults = {
  'key.separator': '\t',
  'headers.delimiter': '\t',
  'headers.separator': ',',
  'headers.key.separator': ':',
} as const

/**
 * Parses lines like Kafka's LineMessageReader: `headers⇥key⇥value`, where the headers and key are
 * present only with parse.headers and parse.key. Bytes pass through without decoding.
 */
export function lineReader(settings: ReadonlyMap<string, string>): LineReader {
  warnUnsupported(settings, [...booleanProperties, 'null.marker', ...Object.keys(defaults)])
  const readSetting = (name: string): string | undefined =>
    settings.get(name) ?? defaults[name as keyof typeof defaults]
  for (const [one, other] of distinctPairs) {
    if (readSetting(one) !== undefined && readSetting(one) === readSetting(other))
      throw new Error(`${one} and ${other} may not be equal`)
  }
  const separators = new Map(
    Object.keys(defaults).map(name => [name, Buffer.from(readSetting(name) ?? '')]),
  )
  const separator = (name: keyof typeof defaults): Buffer => separators.get(name) as Buffer
  const ignoresErrors = lenientBooleanSetting(settings, 'ignore.error')
  const nullMarker = settings.get('null.marker')
  const orNull = (bytes: Buffer): Buffer | null =>
    nullMarker !== undefined && bytes.equals(Buffer.from(nullMarker)) ? null : bytes
  const hasHeaders = lenientBooleanSetting(settings, 'parse.headers')
  const hasKey = lenientBooleanSetting(settings, 'parse.key')
  return (line, lineNumber) => {
    let rest = line
    const take = (name: 'key.separator' | 'headers.delimiter', label: string): Buffer | null => {
      const delimiter = separator(name)
      const index = rest.indexOf(delimiter)
      if (index < 0 && ignoresErrors) return null
      if (index < 0)
        throw new Error(`No ${label} found on line number ${lineNumber}: '${line.toString()}'`)
      const part = rest.subarray(0, index)
      rest = rest.subarray(index + delimiter.length)
      return part
    }
    const headerText = hasHeaders ? take('headers.delimiter', 'headers delimiter') : null
    const key = hasKey ? take('key.separator', 'key separator') : null
    const headerBytes = headerText === null ? null : orNull(headerText)
    const headers = splitBy(headerBytes, separator('headers.separator')).map(pair =>
      parseHeader(pair, separator('headers.key.separator'), { lineNumber, ignoresErrors, orNull }),
    )
    return { key: key === null ? null : orNull(key), value: orNull(rest), headers }
  }
}

/** Leaves out empty parts at the end, as `split` in Java does. */
function splitBy(text: Buffer | null, separator: Buffer): Buffer[] {
  if (text === null) return []
  const parts: Buffer[] = []
  let from = 0
  for (let index = text.indexOf(separator); index >= 0; index = text.indexOf(separator, from)) {
    parts.push(text.subarray(from, index))
    from = index + separator.length
  }
  parts.push(text.subarray(from))
  while (parts.length > 1 && parts.at(-1)?.length === 0) parts.pop()
  return parts
}

function parseHeader(
  pair: Buffer,
  separator: Buffer,
  parsing: {
    readonly lineNumber: number
    readonly ignoresErrors: boolean
    readonly orNull: (bytes: Buffer) => Buffer | null
  },
): RecordHeader {
  const index = pair.indexOf(separator)
  if (index < 0 && parsing.ignoresErrors) return { key: pair.toString(), value: null }
  if (index < 0) {
    throw new Error(
      `No header key separator found in pair '${pair.toString()}' on line number ${parsing.lineNumber}`,
    )
  }
  const key = parsing.orNull(pair.subarray(0, index))
  if (key === null)
    throw new Error("Header keys should not be equal to the null marker as they can't be null")
  return { key: key.toString(), value: parsing.orNull(pair.subarray(index + separator.length)) }
}
