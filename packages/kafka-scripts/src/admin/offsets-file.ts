/** The CSV file that `kafka-consumer-groups --export` writes and `--from-file` reads. */
import type { AssignedPartition } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { CsvError, parse } from 'csv-parse/sync'
import { stringify } from 'csv-stringify/sync'

export interface OffsetFileEntry extends AssignedPartition {
  /** Null in a single-group file, which has no group column. */
  readonly groupId: string | null
  readonly offset: number
}

/** Formats a CSV line without a line terminator. It quotes what `parseCsv` would split or trim. */
export const csvLine = (fields: readonly string[]): string =>
  stringify([[...fields]], { eof: false, quoted_match: /[;\t\r]|^\s|\s$/ })

interface Row {
  readonly line: number
  readonly fields: readonly string[]
}

/**
 * The accepted field separators. Spreadsheets write semicolons in locales with a decimal comma, and
 * tabs when cells are copied.
 */
const separators = [',', ';', '\t']
const headerRow = /^(?:group,)?topic,partition,(?:new-)?offset$/i

/**
 * Parses lines of `topic,partition,offset`, or of `group,topic,partition,offset`. One invalid line
 * rejects the file, because a partial reset is worse than none.
 */
export function parseOffsetsFile(text: string, file: string): OffsetFileEntry[] {
  const parses = separators.map(separator => parseCsv(text, separator))
  const all = parses.find(hasEnoughFields) ?? parses[0] ?? []
  if (all instanceof CsvError) {
    throw new UsageError(
      `${file}, line ${String(all['lines'])}: a quote is misplaced or not closed. Enclose the whole field in quotes, and double each quote in it.`,
    )
  }
  const rows = all.filter(({ fields }, index) => index > 0 || !headerRow.test(fields.join(',')))
  const [first] = rows
  const hasGroups = first?.fields.length === 4
  const lines = new Map<string, number>()
  return rows.map(({ line, fields }) => {
    const invalidLine = (reason: string): Error =>
      new UsageError(`${file}, line ${line}: ${reason}.`)
    if (fields.length !== (hasGroups ? 4 : 3)) {
      const form = `${hasGroups ? 'group,' : ''}topic,partition,offset`
      const like = line === first?.line ? '' : ` (the format of line ${first?.line})`
      throw invalidLine(`"${fields.join(',')}" is not ${form}${like}`)
    }
    const [topic = '', partition, offset] = fields.slice(-3)
    const parseNumber = (fieldName: string, digits = ''): number => {
      if (/^-?\d+$/.test(digits)) return Number(digits)
      throw invalidLine(`the ${fieldName} "${digits}" is not an integer; use digits only`)
    }
    if (topic === '') throw invalidLine('the topic is missing')
    const groupId = hasGroups ? (fields[0] ?? '') : null
    const entry = { groupId, topic, partition: parseNumber('partition', partition) }
    const key = JSON.stringify(entry)
    if (lines.has(key))
      throw invalidLine(`${topic}-${entry.partition} already appears in line ${lines.get(key)}`)
    lines.set(key, line)
    return { ...entry, offset: parseNumber('offset', offset) }
  })
}

const hasEnoughFields = (rows: Row[] | CsvError): boolean =>
  Array.isArray(rows) && (rows[0]?.fields.length ?? 0) >= 3

/** Parses CSV with any line endings. Empty rows and trailing empty cells are dropped. */
function parseCsv(text: string, delimiter: string): Row[] | CsvError {
  const rows: Row[] = []
  try {
    parse(text, {
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      trim: true,
      on_record(fields, { lines }) {
        while (fields.at(-1) === '') fields.pop()
        if (fields.length > 0) rows.push({ line: lines, fields })
        return null
      },
    })
  } catch (error) {
    if (error instanceof CsvError) return error
    throw error
  }
  return rows
}
