/** Converts records to list rows. */
import { pluralize } from '@trimaran/diagnostics/format'
import { HttpError } from '../http-error.ts'
import type { Scope, RequestContext } from '../route.ts'
import type { TransactionOutcome } from './batches.ts'
import type { Content, Format } from './content.ts'
import { RecordDecoder } from './decoding.ts'
import { FilterError, parseFilter, pathText, type Condition, type Path } from './filter-parser.ts'
import { formatCell, collectColumns, compileFilter, type FilterRecord } from './filter.ts'
import type { ScannedRecord } from './partition-reader.ts'
import { Schemas } from './schema-sources.ts'

export interface Excerpt {
  /** The start of the text; hex if the format is `binary`. */
  readonly text: string
  readonly format: Format
  readonly bytes: number
  /** True if `text` is truncated. */
  readonly isCut: boolean
}

export interface RecordRow {
  readonly partition: number
  readonly offset: number
  readonly timeMs: number
  readonly key: Excerpt | null
  /** Null is a tombstone. */
  readonly value: Excerpt | null
  /** The record's value for each filter column. */
  readonly cells: readonly (string | null)[]
  readonly transaction: TransactionOutcome | null
  /** The number of offsets that compaction removed before this record, in reading order. */
  readonly gap: number
}

export interface Column extends Path {
  readonly text: string
}

const excerptBytes = 1024
const cellBytes = 200
const encoder = new TextEncoder()

/**
 * Truncates at a character boundary. Returns a copy, since a slice would keep the entire text in
 * memory.
 */
export function truncateUtf8(text: string, bytesMax: number): { text: string; isCut: boolean } {
  const bytes = Buffer.allocUnsafe(Math.min(bytesMax, 3 * text.length))
  const { read, written } = encoder.encodeInto(text, bytes)
  return { text: bytes.toString('utf8', 0, written), isCut: read < text.length }
}

export function buildExcerpt(content: Content, bytesMax = excerptBytes): Excerpt {
  const { format, bytes } = content
  if (format !== 'binary')
    return { ...truncateUtf8(content.text, bytesMax), format, bytes: bytes.length }
  const shownBytes = bytesMax >> 1
  const text = bytes.toString('hex', 0, shownBytes)
  return { text, isCut: bytes.length > shownBytes, format, bytes: bytes.length }
}

const createSchemas = ({ settings }: Scope): Schemas => new Schemas(settings)

export const openDecoder = (context: RequestContext, topic: string): Promise<RecordDecoder> =>
  RecordDecoder.open(context.shared(createSchemas), topic, context.builtInRegistry)

interface Criteria {
  readonly filter?: string
  readonly timeZone?: string
  readonly todayMs?: number | undefined
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
}

/**
 * Applies a filter and a time range during a scan. It counts records whose fields could not be
 * decoded, since reporting them as non-matching would mislead.
 */
export class Matcher {
  readonly columns: readonly Column[]
  readonly #matches: (filterRecord: FilterRecord) => boolean
  readonly #isInRange: (timeMs: number) => boolean
  #unsearchedCount = 0
  #unsearchedReason = ''

  constructor(criteria: Criteria) {
    const { sinceMs = -Infinity, untilMs = Infinity } = criteria
    const condition = parseFilterInput(criteria)
    // Producers choose the timestamps, so the offsets of a time range can include other times.
    this.#isInRange = timeMs => timeMs >= sinceMs && timeMs <= untilMs
    this.#matches = compileFilter(condition)
    this.columns = collectColumns(condition).map(path => ({ ...path, text: pathText(path) }))
  }

  /** Returns a `toRow` function for a scan, which passes matching records to `createRow`. */
  selectRows<Row>(
    decoding: RecordDecoder,
    createRow: (scanned: ScannedRecord, filterRecord: FilterRecord) => Row | null,
  ) {
    const pick = (scanned: ScannedRecord, filterRecord: FilterRecord): Row | null => {
      if (this.#matches(filterRecord)) return createRow(scanned, filterRecord)
      const reason = filterRecord.value?.searchError ?? filterRecord.key?.searchError ?? null
      if (reason !== null && this.#unsearchedCount++ === 0) this.#unsearchedReason = reason
      return null
    }
    return (scanned: ScannedRecord): Row | null | Promise<Row | null> => {
      if (!this.#isInRange(scanned.record.timestampMs)) return null
      const filterRecord = decoding.toFilterRecord(scanned.partition, scanned.record)
      return filterRecord instanceof Promise
        ? filterRecord.then(each => pick(scanned, each))
        : pick(scanned, filterRecord)
    }
  }

  toRow = (
    { partition, record, batch, gap }: ScannedRecord,
    filterRecord: FilterRecord,
  ): RecordRow => ({
    partition,
    offset: record.offset,
    timeMs: record.timestampMs,
    key: filterRecord.key && buildExcerpt(filterRecord.key),
    value: filterRecord.value && buildExcerpt(filterRecord.value),
    cells: this.columns.map(column => {
      const cell = formatCell(filterRecord, column)
      if (cell === null) return null
      const { text, isCut } = truncateUtf8(cell, cellBytes)
      return isCut ? `${text}…` : text
    }),
    transaction: batch.transaction,
    gap,
  })

  /** Returns notices about the records scanned since the last call. */
  takeNotices(): string[] {
    const unsearchedCount = this.#unsearchedCount
    this.#unsearchedCount = 0
    return unsearchedCount === 0
      ? []
      : [
          `The fields of ${pluralize(unsearchedCount, 'record')} were not searched. ${this.#unsearchedReason}`,
        ]
  }
}

function parseFilterInput({ filter = '', timeZone, todayMs }: Criteria): Condition | null {
  try {
    return parseFilter(filter, timeZone, todayMs)
  } catch (error) {
    throw error instanceof FilterError ? new HttpError(400, error.message) : error
  }
}
