/**
 * Collects the schema IDs of a produced batch while its records are validated, so that schema ID
 * validation needs no second pass and no second decompression. The framing is the one that
 * `schema/src/wire-format.ts` decodes, but it is read here without allocating for each record. The
 * two differ only for a malformed header, which `#readHeader` explains.
 */
import type { Job, JobPayload } from '@trimaran/common'
import { int32At } from '../big-endian.ts'
import { type BatchCheckResult, type BatchRules, checkBatches } from './check-batches.ts'
import { crc32c } from './crc32c.ts'
import type { RecordCursor } from './record.ts'
import { recordErrorsMax, type RecordVisitor } from './validate.ts'

export type RecordPart = 'key' | 'value'
export type SubjectStrategy = 'TopicNameStrategy' | 'RecordNameStrategy' | 'TopicRecordNameStrategy'

/** How the subject of each part is named. Null if that part is not validated. */
export type SubjectStrategies = Readonly<Record<RecordPart, SubjectStrategy | null>>

export interface TopicRules extends BatchRules {
  /** Null if the topic has no schema ID validation. */
  readonly subjectStrategies: SubjectStrategies | null
}

/** A numeric ID, or a GUID in its usual text form. */
export type SchemaId = number | string

/** Asks the registry whether a schema is registered under the subject that a topic requires. */
export interface SchemaQuery {
  readonly id: SchemaId
  readonly subject: string
  /** True if `subject` is only a prefix, which the schema's record name completes. */
  readonly addsRecordName: boolean
}

/**
 * Where the registry looks for a schema. Its memory responds at once, even during an outage, but it
 * can only confirm a schema. Rejecting one takes a read of the topic.
 */
export type VerdictSource = 'memory' | 'topic'

/** A verdict is null if the schema is not in the registry's memory, which may be outdated. */
export type SchemaVerdicts = readonly (boolean | null)[]

/** The records of a batch whose key or value identifies the same schema. */
export interface SchemaReference {
  readonly part: RecordPart
  /** Null for the records that identify no schema. */
  readonly id: SchemaId | null
  /** The first such records, as many as a response lists. */
  readonly batchIndexes: number[]
}

export interface SchemaScan {
  readonly references: SchemaReference[]
  /** Set if `references` is incomplete, because the batch or its request has too many. */
  exceededLimit: 'batch' | 'request' | null
  /** Helps to recognize a retry, even if the producer has built the batch again. */
  firstRecordCrc: number
}

/**
 * The references of one batch are looked up without yielding the event loop. Real batches have a
 * few, but every small big-endian number looks like another ID.
 */
export const referencesPerBatchMax = 1000

/**
 * A reference takes about 300 bytes, so these take 15 MB. A request of the default maximum size has
 * at most 10,000 records of 100 bytes.
 */
export const referencesPerRequestMax = 50_000

/** What remains of `referencesPerRequestMax`. The batches of a request share one. */
export interface ReferenceBudget {
  referencesLeft: number
}

/** Enough to tell records apart, without reading a large one twice. */
const checksummedBytesMax = 4096

const idMagic = 0
const guidMagic = 1
const idBytes = 5
const guidBytes = 17
const headerNames = { key: '__key_schema_id', value: '__value_schema_id' } as const

function readId(bytes: Uint8Array, position: number, length: number): number | null {
  const id = length >= idBytes && bytes[position] === idMagic ? int32At(bytes, position + 1) : 0
  return id > 0 ? id : null
}

function hasText(bytes: Uint8Array, position: number, text: string): boolean {
  for (let at = 0; at < text.length; at++)
    if (bytes[position + at] !== text.charCodeAt(at)) return false
  return true
}

/** Finds the schemas of either the keys or the values of one batch. */
class PartScanner {
  readonly #part: RecordPart
  readonly #scan: SchemaScan
  readonly #budget: ReferenceBudget
  /** Most batches have one schema, so the map is created only for a second one. */
  #last: SchemaReference | null = null
  #earlier: Map<SchemaId | null, SchemaReference> | null = null
  /** The last GUID, with its bytes as a string, which is cheaper to compare than to format. */
  #guid = { text: '', latin1: '' }

  constructor(part: RecordPart, scan: SchemaScan, budget: ReferenceBudget) {
    this.#part = part
    this.#scan = scan
    this.#budget = budget
  }

  add(cursor: RecordCursor, position: number, length: number, batchIndex: number): void {
    const inHeader = cursor.headerCount > 0 ? this.#readHeader(cursor) : undefined
    const id = inHeader === undefined ? readId(cursor.bytes, position, length) : inHeader
    const reference = this.#last?.id === id ? this.#last : this.#switchTo(id)
    if (reference !== null && reference.batchIndexes.length < recordErrorsMax)
      reference.batchIndexes.push(batchIndex)
  }

  #switchTo(id: SchemaId | null): SchemaReference | null {
    if (this.#last !== null) (this.#earlier ??= new Map()).set(this.#last.id, this.#last)
    const known = this.#earlier?.get(id)
    if (known !== undefined) return (this.#last = known)
    const isBatchFull = this.#scan.references.length === referencesPerBatchMax
    if (isBatchFull || this.#budget.referencesLeft === 0) {
      this.#scan.exceededLimit = isBatchFull ? 'batch' : 'request'
      return null
    }
    this.#budget.referencesLeft--
    this.#last = { part: this.#part, id, batchIndexes: [] }
    this.#scan.references.push(this.#last)
    return this.#last
  }

  /**
   * Returns undefined if there is no header. A malformed one gives null even if the prefix is
   * valid, because Confluent's deserializers fail on such a record. `parseFrame` falls back to the
   * prefix instead, so that our tools can show as much as possible of what is already stored.
   */
  #readHeader(cursor: RecordCursor): SchemaId | null | undefined {
    const { bytes } = cursor
    const name = headerNames[this.#part]
    let position = 0
    let length = -1
    cursor.forEachHeader((keyPosition, keyLength, valuePosition, valueLength) => {
      if (keyLength !== name.length || !hasText(bytes, keyPosition, name)) return
      position = valuePosition
      length = valueLength
    })
    if (length < 0) return undefined
    if (length < guidBytes || bytes[position] !== guidMagic) return readId(bytes, position, length)
    if (this.#guid.text === '' || !hasText(bytes, position + 1, this.#guid.latin1)) {
      const guid = Buffer.from(bytes.subarray(position + 1, position + guidBytes))
      const text = guid.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
      this.#guid = { text, latin1: guid.toString('latin1') }
    }
    return this.#guid.text
  }
}

/** Scans one batch. The result is meaningful only if the batch has passed its other checks. */
export class SchemaScanner implements RecordVisitor {
  readonly scan: SchemaScan = { references: [], exceededLimit: null, firstRecordCrc: 0 }
  readonly #keys: PartScanner | null
  readonly #values: PartScanner | null

  constructor({ key, value }: SubjectStrategies, budget: ReferenceBudget) {
    this.#keys = key && new PartScanner('key', this.scan, budget)
    this.#values = value && new PartScanner('value', this.scan, budget)
  }

  visit(cursor: RecordCursor, batchIndex: number): void {
    const { keyPosition, keyLength, valuePosition, valueLength } = cursor
    if (batchIndex === 0) {
      const end = Math.min(cursor.headersPosition, keyPosition + checksummedBytesMax)
      this.scan.firstRecordCrc = crc32c(cursor.bytes, keyPosition, end)
    }
    // The key of a tombstone is exempt too, so that keys from before validation can be deleted.
    if (valueLength < 0) return
    if (keyLength >= 0) this.#keys?.add(cursor, keyPosition, keyLength, batchIndex)
    this.#values?.add(cursor, valuePosition, valueLength, batchIndex)
  }
}

export interface ScannedBatches {
  readonly results: readonly BatchCheckResult[]
  /** Null for the batches of topics without schema ID validation. */
  readonly scans: readonly (SchemaScan | null)[]
}

/** `referencesLeft` is what the request's uncompressed batches have left of its budget. */
interface ScanInput extends Readonly<ReferenceBudget> {
  readonly rules: readonly TopicRules[]
}

function withScanners({ data, bytes }: JobPayload<ScanInput>) {
  const budget = { referencesLeft: data.referencesLeft }
  const rules = data.rules.map(each => ({
    ...each,
    visitor: each.subjectStrategies && new SchemaScanner(each.subjectStrategies, budget),
  }))
  const addScans = (
    checked: JobPayload<ScannedBatches['results']>,
  ): JobPayload<ScannedBatches> => ({
    data: { results: checked.data, scans: rules.map(({ visitor }) => visitor?.scan ?? null) },
    bytes: checked.bytes,
  })
  return { input: { data: rules, bytes }, addScans }
}

/** `checkBatches`, with the same limits on decompression, that also scans the batches. */
export const checkAndScanBatches: Job<ScanInput, ScannedBatches> = {
  name: 'check-and-scan-batches',
  run(payload) {
    const { input, addScans } = withScanners(payload)
    return addScans(checkBatches.run(input))
  },
  runBriefly(payload) {
    const { input, addScans } = withScanners(payload)
    const checked = checkBatches.runBriefly?.(input) ?? null
    return checked && addScans(checked)
  },
}
