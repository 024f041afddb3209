/** Matches stored records with expected ones, which are encoded exactly as `produce` would. */
import { type Buffer, isUtf8 } from 'node:buffer'
import { must } from '@trimaran/common'
import {
  checkRecordFields,
  encodeFields,
  type EncodedRecord,
  isBytes,
  parseContent,
  type RecordBytes,
  recordFields,
  type NewRecord,
  type StoredRecord,
} from './record.ts'
import { warn } from '../../support/warnings.ts'
import { longNumber, parseWithExactIntegers } from './exact-json.ts'
import { fingerprint, isStruct, type Struct } from './fingerprint.ts'
import { type OnAmbiguous, PatternIndex } from './pattern-index.ts'

const expectedFields = [...recordFields, 'offset', 'bytes']

/** The forms of a key, value or header that a pattern can select. */
class ContentView {
  readonly bytes: Buffer | null
  #json: unknown

  constructor(bytes: Buffer | null) {
    this.bytes = bytes
  }

  get json(): unknown {
    return (this.#json ??= parseContent(this.bytes))
  }

  /** An array is compared as a whole, so this form allows no additional fields. */
  get wholeJson(): unknown {
    return [this.json]
  }
}

const viewOf = ({ partition, offset, timestamp, bytes }: StoredRecord): Struct => ({
  partition,
  offset,
  timestamp,
  bytes,
  key: new ContentView(bytes.key),
  value: new ContentView(bytes.value),
  headers: Object.fromEntries(bytes.headers.map(({ key, value }) => [key, new ContentView(value)])),
  headerList: bytes.headers.map(({ key, value }) => [key, value]),
})

/** Serialization drops `undefined` fields, but in a pattern they require absence. */
function withAbsentFields(json: unknown, original: unknown): unknown {
  if (!isStruct(json) || !isStruct(original) || typeof original['toJSON'] === 'function')
    return json
  return Object.fromEntries(
    Object.keys(original).map(name => [name, withAbsentFields(json[name], original[name])]),
  )
}

function contentPattern(content: unknown, bytes: Buffer | null): Struct {
  const json = typeof content === 'string' || isBytes(content) ? undefined : parseContent(bytes)
  return json === undefined ? { bytes } : { json: withAbsentFields(json, content) }
}

/** An application that forwards JSON may change its spacing and the order of its fields. */
function valuePattern(content: unknown, bytes: Buffer | null): Struct {
  const json = typeof content === 'string' ? parseContent(bytes) : undefined
  return json === undefined ? contentPattern(content, bytes) : { wholeJson: [json] }
}

function withoutAbsentHeaders(item: NewRecord): NewRecord {
  if (!item.headers) return item
  const present = Object.entries(item.headers).filter(([, content]) => content !== undefined)
  return { ...item, headers: Object.fromEntries(present) }
}

function patternOf(item: NewRecord & Struct, encoded: EncodedRecord): Struct {
  if (Object.values(item).every(field => field === undefined)) return {}
  const headerList = encoded.headers.map(({ key, value }) => [key, value] as const)
  const headerBytes = new Map(headerList)
  const headers = Object.entries(item.headers ?? {}).map(([name, content]) => {
    const bytes = headerBytes.get(name)
    return [name, bytes === undefined ? undefined : contentPattern(content, bytes)]
  })
  return {
    ...('key' in item && { key: contentPattern(item.key, encoded.key) }),
    ...('value' in item && { value: valuePattern(item.value, encoded.value) }),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
    ...(item.headerList !== undefined && { headerList }),
    ...(encoded.partition !== null && { partition: encoded.partition }),
    ...(encoded.timestampMs !== undefined && { timestamp: encoded.timestampMs }),
    ...(item['offset'] !== undefined && { offset: item['offset'] }),
    ...(item['bytes'] !== undefined && { bytes: item['bytes'] }),
  }
}

export const isStoredRecord = (item: unknown): item is StoredRecord =>
  isStruct(item) &&
  Object.getOwnPropertyDescriptor(item, 'bytes')?.enumerable === false &&
  isStruct(item['bytes']) &&
  Array.isArray(item['bytes']['headers'])

/** Skips JSON that rounding cannot change, because each poll compares the whole output. */
const parseIfRounded = (bytes: Buffer | null): unknown =>
  longNumber.test(String(bytes)) ? parseContent(bytes, parseWithExactIntegers) : undefined

/** Keeps a value that the test has modified. */
function exactValueOf({ value, bytes }: StoredRecord): unknown {
  const returned = parseIfRounded(bytes.value)
  const isUnmodified = returned !== undefined && fingerprint(returned) === fingerprint(value)
  return isUnmodified ? parseContent(bytes.value) : value
}

/** Copies a record with what decoding lost: binary keys and headers, and long fractions. */
export function withExactFields(record: StoredRecord): Struct {
  const restore = (text: unknown, bytes: Buffer | null | undefined): unknown =>
    bytes && !isUtf8(bytes) && text === bytes.toString() ? bytes : text
  const { key, headers } = record.bytes
  const restored = Object.entries(record.headers ?? {}).map(([name, text]) => [
    name,
    restore(text, headers.findLast(header => header.key === name)?.value),
  ])
  return {
    ...record,
    ...('key' in record && { key: restore(record.key, key) }),
    ...('value' in record && { value: exactValueOf(record) }),
    headers: Object.fromEntries(restored),
  }
}

const contentsOf = ({ key, value, headers }: RecordBytes): string =>
  fingerprint([key, value, headers])

export class ExpectedRecords {
  readonly #encoded: EncodedRecord[] = []
  readonly #index: PatternIndex

  /** Throws if an item cannot describe a record. The error begins with the item's name. */
  constructor(
    expected: readonly unknown[],
    nameOf: (at: number) => string,
    onAmbiguous: OnAmbiguous,
  ) {
    const patterns = expected.map((given, at) => {
      const where = nameOf(at)
      const item = (isStoredRecord(given) ? withExactFields(given) : given) as NewRecord & Struct
      // An `undefined` field requires absence, which holds for any field that records do not have.
      const absent = Object.keys(item ?? {}).filter(name => item[name] === undefined)
      checkRecordFields(where, item, [...new Set([...expectedFields, ...absent])])
      const encoded = encodeFields(where, withoutAbsentHeaders(item))
      this.#encoded.push(encoded)
      return patternOf(item, encoded)
    })
    this.#index = new PatternIndex(patterns, onAmbiguous)
  }

  /** Prefers an item that would produce exactly this record, if several match. */
  positionOf(record: StoredRecord): number | undefined {
    const matches = this.#index.matches(viewOf(record))
    if (matches.length < 2) return matches[0] ?? this.#positionOfRounded(record)
    const contents = contentsOf(record.bytes)
    const isSource = (at: number): boolean =>
      contentsOf(must(this.#encoded[at], 'a pattern has no record')) === contents
    return matches.find(isSource) ?? matches[0]
  }

  /** An expected object may hold doubles, such as those of a returned value. */
  #positionOfRounded(record: StoredRecord): number | undefined {
    const json = parseIfRounded(record.bytes.value)
    if (json === undefined) return undefined
    const [at] = this.#index.matches({ ...viewOf(record), value: { json } })
    if (at !== undefined)
      warn(
        'assert: a record matches only after its fractions are rounded to doubles. To compare all digits, give the expected value as JSON text.',
      )
    return at
  }
}
