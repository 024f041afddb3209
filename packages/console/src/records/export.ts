/**
 * Exports complete records, partition by partition and oldest first, so that producing them again
 * preserves their order.
 */
import { formatJsonLine } from '@trimaran/client/record-line'
import { printableLines } from '@trimaran/common/printable'
import { formatNumber, formatSize } from '@trimaran/diagnostics/format'
import { stringify } from 'csv-stringify/sync'
import { integer, oneOf, optional, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import type { RequestContext } from '../route.ts'
import { parsedBytesMax, type Content } from './content.ts'
import { formatCell, type FilterRecord } from './filter.ts'
import type { ScannedRecord } from './partition-reader.ts'
import {
  cursorField,
  encodeCursor,
  filterField,
  resolveRange,
  parseCursor,
  rangeFields,
  timeZoneField,
  todayField,
} from './range.ts'
import { Matcher, openDecoder, type Column } from './rows.ts'
import { Scan } from './scan.ts'
import { computeSearchEnd, progressMs, searchBudget, type SearchEnd } from './search.ts'
import { openForReading } from './topic-log.ts'

const exportRowsMax = 100_000

export const exportFields = {
  ...rangeFields,
  filter: filterField,
  timeZone: timeZoneField,
  todayMs: todayField,
  format: oneOf('jsonl', 'csv'),
  /** The cursor of a search or a tail. If set, only the range that it covered is exported. */
  found: cursorField,
  limit: optional(integer({ min: 1, max: exportRowsMax }), exportRowsMax),
}

/**
 * One line of the streamed response. The concatenated `text` values form the file. Like a search,
 * an export pauses when its budget is exhausted, and the client resumes it with the final cursor.
 */
export type ExportLine =
  | { readonly kind: 'text'; readonly text: string; readonly rows: number }
  | SearchEnd

const asText = { keyEncoding: 'text', valueEncoding: 'text' } as const
/** Exported text is buffered up to this length before it is sent as one response line. */
const textPerLineMax = 256 * 1024

export async function* exportRecords(
  context: RequestContext,
  input: Input<typeof exportFields>,
  budget = searchBudget,
): AsyncGenerator<ExportLine> {
  const { topic, format } = input
  const matcher = new Matcher(input)
  const log = await openForReading(context, topic)
  const range = await resolveRange(log, remainingRange(input), false)
  const formatExportLine = (scanned: ScannedRecord, filterRecord: FilterRecord): string | null => {
    const { partition, record } = scanned
    // Limit the size: one byte may need six characters in JSON, and the line is copied twice before
    // it is sent.
    const size = record.headers.reduce(
      (sum, { key, value }) => sum + key.length + (value?.length ?? 0),
      filterRecord.size,
    )
    if (size <= parsedBytesMax)
      return format === 'csv'
        ? formatCsvLine(scanned, filterRecord, matcher.columns)
        : formatJsonLine({ ...record, topic, partition }, asText)
    scan.notice(
      `Skipped offset ${formatNumber(record.offset)} of partition ${partition}: its size of ${formatSize(size)} exceeds the export limit of ${formatSize(parsedBytesMax)} per record. Download it individually.`,
    )
    return null
  }
  const scan: Scan<string> = new Scan(
    {
      log,
      isBackward: false,
      hidesAborted: input.committed,
      toRow: matcher.selectRows(await openDecoder(context, topic), formatExportLine),
      bytesOf: line => line.length,
      signal: context.signal,
      budget: { ...budget, rows: input.limit },
    },
    range.spans,
  )
  let text = format === 'csv' && input.cursor === undefined ? formatCsvHeader(matcher.columns) : ''
  let [rows, reportedMs] = [0, 0]
  for await (const lines of scan.steps()) {
    text += lines.join('')
    rows += lines.length
    if (text.length < textPerLineMax && scan.tookMs - reportedMs < progressMs) continue
    yield { kind: 'text', text, rows }
    ;[text, rows, reportedMs] = ['', 0, scan.tookMs]
  }
  yield { kind: 'text', text, rows }
  for (const sentence of matcher.takeNotices()) scan.notice(sentence)
  yield computeSearchEnd(scan, range, log, false)
}

/** Converts the range covered by a search into the range that the export still has to read. */
function remainingRange(input: Input<typeof exportFields>): Input<typeof rangeFields> {
  if (input.found === undefined) return input
  const found = parseCursor(input.found)
  const spans = found.spans.map(({ partition, from, position, to }) =>
    found.isBackward
      ? { partition, from: position, position, to }
      : { partition, from, position: from, to: position },
  )
  if (spans.length === 0)
    throw new HttpError(400, 'There is nothing to export: the search has not read any partition.')
  const cursor = input.cursor ?? encodeCursor({ ...found, isBackward: false, spans })
  return { ...input, partitions: spans.map(span => span.partition), cursor }
}

/**
 * Prevents CSV injection: spreadsheets evaluate a cell that starts with one of these, even after
 * whitespace, unless it is prefixed with an apostrophe. The library's `escape_formulas` checks only
 * the first character.
 */
const formulaStart = /^(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/
/** A negative number is not a formula, and an apostrophe would turn it into text. */
const negativeNumber = /^-\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i

const escapeCell = (text: string): string =>
  `${formulaStart.test(text) && !negativeNumber.test(text) ? "'" : ''}${printableLines(text)}`

export const csvLine = (fields: readonly string[]): string =>
  stringify([fields.map(escapeCell)], {
    quoted: true,
    quoted_empty: true,
    record_delimiter: '\r\n',
  })

const formatCsvHeader = (columns: readonly Column[]): string =>
  csvLine([
    'time',
    'partition',
    'offset',
    'key',
    ...columns.map(column => column.text),
    'value',
    'format',
    'headers',
    'transaction',
  ])

const formatCsvText = (content: Content | null): string =>
  content === null
    ? ''
    : content.format === 'binary'
      ? `0x${content.bytes.toString('hex')}`
      : content.text

const formatCsvLine = (
  { batch }: ScannedRecord,
  filterRecord: FilterRecord,
  columns: readonly Column[],
): string =>
  csvLine([
    new Date(filterRecord.timeMs).toJSON() ?? String(filterRecord.timeMs),
    String(filterRecord.partition),
    String(filterRecord.offset),
    formatCsvText(filterRecord.key),
    ...columns.map(column => formatCell(filterRecord, column) ?? ''),
    formatCsvText(filterRecord.value),
    filterRecord.value?.format ?? 'tombstone',
    filterRecord.headers
      .map(({ name, value }) => (value ? `${name}=${formatCsvText(value)}` : name))
      .join('\n'),
    batch.transaction ?? '',
  ])
