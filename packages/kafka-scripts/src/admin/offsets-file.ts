/** The CSV file that `kafka-consumer-groups --export` writes and `--from-file` reads. */
import type { AssignedPartition } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'

export interface FiledOffset extends AssignedPartition {
  /** The group is null in a file for one group, whose lines do not name it. */
  readonly groupId: string | null
  readonly offset: number
}

/** Returns a line of CSV, without its end. */
export const csvLine = (fields: readonly string[]): string =>
  fields
    .map(field => (/[",;\t\r\n]|^\s|\s$/.test(field) ? `"${field.replaceAll('"', '""')}"` : field))
    .join(',')

interface Row {
  readonly line: number
  readonly fields: readonly string[]
}

/** Spreadsheets write semicolons where the comma is the decimal sign, and tabs when cells are copied. */
const separators = [',', ';', '\t']
const titles = /^(?:group,)?topic,partition,(?:new-)?offset$/i

/**
 * Reads lines of `topic,partition,offset`, or lines that all begin with a group. One wrong line refuses the file:
 * a part of a reset is worse than none.
 */
export function parseOffsetsFile(text: string, file: string): FiledOffset[] {
  const readings = separators.map(separator => rowsOf(text, separator))
  const all = readings.find(([first]) => (first?.fields.length ?? 0) >= 3) ?? readings[0] ?? []
  const rows = all.filter(({ fields }, at) => at > 0 || !titles.test(fields.join(',')))
  const [first] = rows
  const hasGroups = first?.fields.length === 4
  const lines = new Map<string, number>()
  return rows.map(({ line, fields }) => {
    const bad = (why: string): Error => new UsageError(`${file}, line ${line}: ${why}.`)
    if (fields.length !== (hasGroups ? 4 : 3)) {
      const form = `${hasGroups ? 'group,' : ''}topic,partition,offset`
      const like = line === first?.line ? '' : `, as line ${first?.line} is`
      throw bad(`"${fields.join(',')}" is not ${form}${like}`)
    }
    const [topic = '', partition, offset] = fields.slice(-3)
    const numberOf = (what: string, digits = ''): number => {
      if (/^-?\d+$/.test(digits)) return Number(digits)
      throw bad(`the ${what} "${digits}" is not a whole number; write it with digits only`)
    }
    if (topic === '') throw bad('the topic is missing')
    const groupId = hasGroups ? (fields[0] ?? '') : null
    const place = { groupId, topic, partition: numberOf('partition', partition) }
    const key = JSON.stringify(place)
    if (lines.has(key)) throw bad(`${topic}-${place.partition} is in line ${lines.get(key)} too`)
    lines.set(key, line)
    return { ...place, offset: numberOf('offset', offset) }
  })
}

/** Splits CSV as RFC 4180 has it, with any line ends. Empty rows, and empty cells at the end of a row, are left out. */
function rowsOf(text: string, separator: string): Row[] {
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
