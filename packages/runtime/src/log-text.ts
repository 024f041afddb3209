import { printableLines } from '@trimaran/common/printable'

const levelNames: Readonly<Record<number, string>> = {
  10: 'TRACE',
  20: 'DEBUG',
  30: 'INFO',
  40: 'WARN',
  50: 'ERROR',
  60: 'FATAL',
}

interface LogLine {
  readonly level: number
  readonly time: string
  readonly msg: string
  readonly err?: { readonly message?: string; readonly stack?: string }
  readonly [field: string]: unknown
}

/**
 * Formats a JSON log line as text: time of day (UTC), level, message and fields. `omitted` lists
 * fields that are the same in every line. Continuation lines are indented.
 */
export function formatTextLogLine(json: string, omitted: readonly string[]): string {
  const { level, time, msg, err, ...fields } = JSON.parse(json) as LogLine
  const pairs = Object.entries(fields)
    .filter(([key]) => !omitted.includes(key))
    .map(([key, value]) => ` ${key}=${valueText(value)}`)
  const cause = err === undefined ? '' : `: ${err?.message ?? valueText(err)}`
  const frames = (err?.stack ?? '').split('\n').filter(line => /^\s+at /.test(line))
  const head = `${time.slice(11, 23)} ${(levelNames[level] ?? '').padEnd(5)} ${msg}${cause}`
  const lines = [`${head}${pairs.join('')}`.replaceAll('\n', '\n  '), ...frames]
  return `${printableLines(lines.join('\n'))}\n`
}

/** Quotes anything but a plain word, so that a client-chosen name cannot forge a log line. */
function valueText(value: unknown): string {
  if (Array.isArray(value) && value.length > 0) return value.map(valueText).join(',')
  return typeof value === 'string' && /^[\w.:/@-]+$/.test(value) ? value : JSON.stringify(value)
}
