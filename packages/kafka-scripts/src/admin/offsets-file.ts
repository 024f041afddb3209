/** The CSV file that `kafka-consumer-groups --export` writes and `--from-file` reads. */
import type { AssignedPartition } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'

export interface OffsetFileEntry extends AssignedPartition {
  /** Null in a single-group file, which has no group column. */
  readonly groupId: string | null
  readonly offset: number
}

/** Formats a CSV line without a line terminator. */
export const csvLine = (fields: readonly string[]): string =>
  fields
    .map(field => (/[",;\t\r\n]|^\s|\s$/.test(field) ? `"${field.replaceAll('"', '""')}"` : field))
    .join(',')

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
  const all = parses.find(([first]) => (first?.fields.length ?? 0) >= 3) ?? parses[0] ?? []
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

/** Parses RFC 4180 CSV with any line endings. Empty rows and trailing empty cells are dropped. */
function parseCsv(text: string, separator: string): Row[] {
  const cell = new RegExp(
    `(?: *"((?:[^"]|"")*)" *|([^${separator}\\r\\n]*))(${separator}|\\r\\n?|\\n|$)`,
    'gy',
  )
  const rows: Row[] = []
  let fields: string[] = []
  let line = 1
  for (const [whole, quoted, plain = '', end] of text.matchAll(cell)) {
    fields.push(quoted?.replaceAll('""', '"') ?? plain.trim())
    if (end !== separator) {
      while (fields.at(-1) === '') fields.pop()
      if (fields.length > 0) rows.push({ line, fields })
      fields = []
    }
    line += whole.match(/\r\n?|\n/g)?.length ?? 0
  }
  return rows
}
