/** The language-neutral form of a record, for input, output and expectations. */
import { Buffer } from 'node:buffer'
import {
  checkRecordFields,
  parseContent,
  type RawRecord,
  recordFields,
  rejectRecord,
  type NewRecord,
  encodeFields,
  headersAsText,
} from './record.ts'
import { ExactNumber, parseExactJson, toDouble } from './exact-json.ts'
import { fingerprint, isStruct, type Struct } from './fingerprint.ts'

const jsonFields = [...recordFields, 'offset', 'keyBase64', 'valueBase64']

const toText = (bytes: Buffer | null): string | null => bytes?.toString() ?? null
const toBase64 = (bytes: Buffer | null): string | null => bytes?.toString('base64') ?? null

/** Null would look like a tombstone, so binary contents also appear as lossy text. */
export const recordToJson = ({ partition, offset, timestamp, bytes }: RawRecord): Struct => ({
  partition,
  offset,
  key: toText(bytes.key),
  value: parseContent(bytes.value, parseExactJson) ?? toText(bytes.value),
  headers: headersAsText(bytes.headers),
  timestamp,
  keyBase64: toBase64(bytes.key),
  valueBase64: toBase64(bytes.value),
  headerList: bytes.headers.map(({ key, value }) => ({
    key,
    value: toText(value),
    valueBase64: toBase64(value),
  })),
})

/** `Buffer.from` would silently skip invalid characters and an incomplete last byte. */
function fromBase64(where: string, field: string, text: unknown): Buffer | null {
  if (text === null) return null
  const digits = typeof text === 'string' ? /^([A-Za-z0-9+/]*)={0,2}$/.exec(text)?.[1] : undefined
  if (digits === undefined || digits.length % 4 === 1)
    return rejectRecord(where, `${field} must be Base64`)
  return Buffer.from(digits, 'base64')
}

/** A record from `recordToJson` has both forms of a field, so both are accepted if they agree. */
function decodeBase64Field(where: string, json: Struct, name: 'key' | 'value'): Struct {
  const field = `${name}Base64`
  const { [field]: text, ...rest } = json
  if (text === undefined) return rest
  const bytes = fromBase64(where, field, text)
  const given = rest[name]
  const agrees =
    given === undefined ||
    given === toText(bytes) ||
    fingerprint(given) === fingerprint(parseContent(bytes))
  if (!agrees) rejectRecord(where, `set either ${name} or ${field}; they differ`)
  return { ...rest, [name]: bytes }
}

/** Converts a record to produce or to expect. Errors begin with `where`. */
export function recordFromJson(json: unknown, where: string): NewRecord {
  checkRecordFields(where, json, jsonFields)
  const withKey = decodeBase64Field(where, json as Struct, 'key')
  const record = { ...decodeBase64Field(where, withKey, 'value') }
  for (const name of ['partition', 'offset', 'timestamp']) {
    const given = record[name]
    if (typeof given !== 'number' && !(given instanceof ExactNumber)) continue
    record[name] = toDouble(String(given))
    if (!Number.isSafeInteger(record[name]))
      rejectRecord(where, `${name} must be an integer up to ±(2^53 − 1), got ${String(given)}`)
  }
  const { headers, headerList, ...rest } = record
  if (!Array.isArray(headerList)) return record
  const seed = {
    ...rest,
    headerList: headerList.map((header: unknown, at) =>
      isStruct(header) ? decodeBase64Field(`${where}.headerList[${at}]`, header, 'value') : header,
    ),
  } as NewRecord
  const agrees =
    headers === undefined ||
    fingerprint(headers) === fingerprint(headersAsText(encodeFields(where, seed).headers))
  return agrees ? seed : rejectRecord(where, 'set either headers or headerList; they differ')
}
