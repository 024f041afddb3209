/** Reads the body of a produce request. Its keys and values stay JSON text. */
import { isUtf8 } from 'node:buffer'
import { recordsMax } from '@trimaran/client/producer-pool'
import { codes, ProxyError, quote } from './errors.ts'
import { JsonScanner, JsonSyntaxError } from './json-scanner.ts'

export type Part = 'key' | 'value'

export interface BodyRecord {
  key: Uint8Array | null
  value: Uint8Array | null
  partition: number | undefined
}

export interface ProduceBody {
  readonly records: BodyRecord[]
  /** The text or ID of each schema. */
  readonly schemas: Partial<Record<Part, string | number>>
}

const recordFields = ['value', 'key', 'partition']
const example = 'Send {"records": [{"value": ...}]}.'
const invalid = (message: string): ProxyError => new ProxyError(codes.invalid, message)

/** Returns undefined for null. */
function readInteger(scanner: JsonScanner, name: () => string): number | undefined {
  const text = scanner.value()?.toString()
  if (text === undefined) return undefined
  if (/^\d{1,10}$/.test(text) && Number(text) < 2 ** 31) return Number(text)
  throw invalid(`${name()} must be an integer from 0 to 2147483647.`)
}

function readRecord(scanner: JsonScanner, index: number): BodyRecord {
  if (index >= recordsMax)
    throw new ProxyError(codes.tooLarge, `Send at most ${recordsMax} records in one request.`)
  const record: BodyRecord = { key: null, value: null, partition: undefined }
  const isObject = scanner.object(name => {
    if (name === 'value') record.value = scanner.value()
    else if (name === 'key') record.key = scanner.value()
    else if (name === 'partition')
      record.partition = readInteger(scanner, () => `records[${index}].partition`)
    else
      throw invalid(
        `records[${index}] has the unknown field ${quote(name)}. A record has only "value", "key" and "partition".`,
      )
  })
  if (isObject) return record
  // Text that is not JSON at all gets a syntax error instead.
  scanner.value()
  throw invalid(`records[${index}] must be an object. ${example}`)
}

function readSchema(scanner: JsonScanner, name: string, { schemas }: ProduceBody): void {
  const [, part, idSuffix] = /^(key|value)_schema(_id)?$/.exec(name) ?? []
  if (part !== 'key' && part !== 'value')
    throw invalid(`The body has the unknown field ${quote(name)}. ${example}`)
  const schema = idSuffix === undefined ? readText(scanner, name) : readInteger(scanner, () => name)
  if (schema === undefined) return
  if (part in schemas) throw invalid(`Send only one of ${part}_schema and ${part}_schema_id.`)
  schemas[part] = schema
}

function readText(scanner: JsonScanner, name: string): string | undefined {
  const text = scanner.value()?.toString()
  if (text === undefined) return undefined
  if (text.startsWith('"')) return JSON.parse(text) as string
  throw invalid(`${name} must be a string that contains the schema.`)
}

/** Overwrites `bytes`, of which the keys and values are views. Throws `ProxyError`. */
export function readProduceBody(bytes: Buffer): ProduceBody {
  if (!isUtf8(bytes)) throw new ProxyError(codes.malformed, 'The request body is not UTF-8.')
  const scanner = new JsonScanner(bytes, recordFields)
  const body: ProduceBody = { records: [], schemas: {} }
  const { records } = body
  let place = 'The body'
  const readRecords = (): void => {
    if (records.length > 0) throw invalid('The body has the field "records" twice.')
    try {
      if (scanner.array(() => records.push(readRecord(scanner, records.length)))) return
    } catch (error) {
      place = `records[${records.length}]`
      throw error
    }
    throw invalid(`"records" must be an array. ${example}`)
  }
  try {
    const isObject = scanner.object(name =>
      name === 'records' ? readRecords() : readSchema(scanner, name, body),
    )
    if (!isObject) scanner.value()
    scanner.finish()
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error
    throw new ProxyError(codes.malformed, `${place} has ${error.message}.`)
  }
  if (records.length === 0) throw invalid(`The body has no records. ${example}`)
  return body
}
