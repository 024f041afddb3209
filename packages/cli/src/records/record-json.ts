/** Parses the JSON lines that `consume` prints and the console exports. */
import { isUtf8 } from 'node:buffer'
import type { OutgoingRecord } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { decodeInput, encodings, quoteForMessage } from '@trimaran/client/encodings'
import type { Encoding, EncodingOptions } from '@trimaran/client/encodings'

type Field = 'key' | 'value'
type Json = Readonly<Record<string, unknown>>

const headerFields = ['key', 'value', 'valueEncoding']
const recordFields = [
  ...headerFields,
  'keyEncoding',
  'headers',
  'partition',
  'timestampMs',
  'topic',
  'offset',
]

export interface JsonRecord extends Required<Pick<OutgoingRecord, 'key' | 'value' | 'headers'>> {
  /** Returns a numeric field, and throws if it is missing. */
  integerField(name: 'partition' | 'timestampMs'): number
}

/** `options` supplies the encodings for lines that do not specify their own. */
export function parseJsonLine(line: Buffer, options: EncodingOptions): JsonRecord {
  if (!isUtf8(line)) throw new CliError('The JSON is not valid UTF-8.')
  const json = requireJsonObject(parseJson(line.toString()), recordFields)
  // Require an explicit value, so that an omission cannot delete a key in a compacted topic.
  if (json['value'] === undefined)
    throw new CliError('"value" is missing. Use null for a tombstone.')
  const headers: unknown = json['headers'] ?? []
  if (!Array.isArray(headers))
    throw new CliError('"headers" must be a list, as in [{"key":"source","value":"shop"}].')
  return {
    key: decodeBytesField(json, 'key', options.keyEncoding),
    value: decodeBytesField(json, 'value', options.valueEncoding),
    headers: headers.map(each => {
      const header = requireJsonObject(each, headerFields)
      const { key } = header
      if (typeof key !== 'string') throw new CliError('A header needs a string as its "key".')
      return { key, value: decodeBytesField(header, 'value', 'text') }
    }),
    integerField(name) {
      const value = json[name]
      // A record without a timestamp has −1.
      const min = name === 'partition' ? 0 : -1
      if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min) return value
      throw new CliError(`"${name}" must be a whole number.`)
    },
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new CliError(
      `${quoteForMessage(text)} is not valid JSON. Expected a line like {"key":"a","value":"b"}.`,
    )
  }
}

function requireJsonObject(json: unknown, fields: readonly string[]): Json {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw new CliError(
      `${quoteForMessage(JSON.stringify(json))} is not an object like {"key":"a","value":"b"}.`,
    )
  const unknown = Object.keys(json).find(key => !fields.includes(key))
  if (unknown === undefined) return json as Json
  throw new CliError(
    `Unknown field ${quoteForMessage(unknown)}. Supported fields: ${fields.join(', ')}. To send JSON lines as record values, omit -f json.`,
  )
}

function decodeBytesField(json: Json, name: Field, fallback: Encoding): Buffer | null {
  const text = json[name] ?? null
  if (text === null) return null
  if (typeof text !== 'string') throw new CliError(`"${name}" must be a string or null.`)
  const encodingName = json[`${name}Encoding`] ?? fallback
  const encoding = encodings.find(each => each === encodingName)
  if (encoding === undefined)
    throw new CliError(`"${name}Encoding" must be one of ${encodings.join(', ')}.`)
  return decodeInput(Buffer.from(text), encoding)
}
