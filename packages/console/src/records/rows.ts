/** Converts records to list rows. */
import { counted } from '@trimaran/diagnostics/words'
import { HttpError } from '../http-error.ts'
import type { Scope, RequestContext } from '../route.ts'
import type { Transaction } from './batches.ts'
import type { Content, Format } from './content.ts'
import { Decoding } from './decoding.ts'
import { FilterError, parseFilter, pathText, type Condition, type Path } from './filter-parser.ts'
import { cellOf, columnsOf, compileFilter, type FilterRecord } from './filter.ts'
import type { ScannedRecord } from './lane.ts'
import { Schemas } from './schema-sources.ts'

export interface Excerpt {
  /** The start of the text; hex if the format is `binary`. */
  readonly text: string
  readonly format: Format
  readonly bytes: number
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
  readonly transaction: Transaction | null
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

export function excerptOf(content: Content, bytesMax = excerptBytes): Excerpt {
  const { format, bytes } = content
  if (format !== 'binary')
    return { ...truncateUtf8(content.text, bytesMax), format, bytes: bytes.length }
  const shown = bytesMax >> 1
  const text = bytes.toString('hex', 0, shown)
  return { text, isCut: bytes.length > shown, format, bytes: bytes.length }
}

const schemasOf = ({ settings }: Scope): Schemas => new Schemas(settings)

export const openDecoding = (context: RequestContext, topic: string): Promise<Decoding> =>
  Decoding.open(context.shared(schemasOf), topic)

/**
 * Applies a filter during a scan. It counts records whose fields could not be decoded, since
 * reporting them as non-matching would mislead.
 */
export class Matcher {
  readonly columns: readonly Column[]
  readonly #matches: (subject: FilterRecord) => boolean
  #unsearchedCount = 0
  #unsearchedReason = ''

  constructor(filter: string) {
    const condition = conditionOf(filter)
    this.#matches = compileFilter(condition)
    this.columns = columnsOf(condition).map(path => ({ ...path, text: pathText(path) }))
  }

  /** Returns a `rowOf` function for a scan, which passes matching records to `make`. */
  picking<Row>(
    decoding: Decoding,
    make: (seen: ScannedRecord, subject: FilterRecord) => Row | null,
  ) {
    const pick = (seen: ScannedRecord, subject: FilterRecord): Row | null => {
      if (this.#matches(subject)) return make(seen, subject)
      const why = subject.value?.unsearched ?? subject.key?.unsearched ?? null
      if (why !== null && this.#unsearchedCount++ === 0) this.#unsearchedReason = why
      return null
    }
    return (seen: ScannedRecord): Row | null | Promise<Row | null> => {
      const subject = decoding.subjectOf(seen.partition, seen.record)
      return subject instanceof Promise
        ? subject.then(each => pick(seen, each))
        : pick(seen, subject)
    }
  }

  rowOf = ({ partition, record, batch, gap }: ScannedRecord, subject: FilterRecord): RecordRow => ({
    partition,
    offset: record.offset,
    timeMs: record.timestampMs,
    key: subject.key && excerptOf(subject.key),
    value: subject.value && excerptOf(subject.value),
    cells: this.columns.map(column => {
      const cell = cellOf(subject, column)
      if (cell === null) return null
      const { text, isCut } = truncateUtf8(cell, cellBytes)
      return isCut ? `${text}…` : text
    }),
    transaction: batch.transaction,
    gap,
  })

  /** Returns notices about the records scanned since the last call. */
  takeNotices(): string[] {
    const blind = this.#unsearchedCount
    this.#unsearchedCount = 0
    return blind === 0
      ? []
      : [`The fields of ${counted(blind, 'record')} were not searched. ${this.#unsearchedReason}`]
  }
}

function conditionOf(filter: string): Condition | null {
  try {
    return parseFilter(filter)
  } catch (error) {
    throw error instanceof FilterError ? new HttpError(400, error.message) : error
  }
}
