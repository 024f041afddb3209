/** Command output: tables for people, a JSON document with `--json`, and errors on stderr. */
import { stripVTControlCharacters } from 'node:util'
import { printableJson, printableLines, printableShellQuote } from '@trimaran/common/printable'
import { textTable, type Cell } from '@trimaran/common/text-table'
import type { ClientError, ClientProblem } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'

const useColour = process.stdout.isTTY === true && process.env['NO_COLOR'] === undefined
// oxlint-disable-next-line no-control-regex -- these are the sequences of `paint`
const allowedColourCode = /(\u001b\[(?:[012]|3[123])m)/

/**
 * Escapes all control characters except line breaks, tabs and our own colour codes. An untrusted
 * name could contain those too, so pass names through `printable` or `table` first.
 */
export const sanitize = (text: string): string =>
  useColour
    ? text
        .split(allowedColourCode)
        .map((part, index) => (index % 2 === 0 ? printableLines(part) : part))
        .join('')
    : printableLines(text)

export const printLine = (text = ''): void => {
  process.stdout.write(`${sanitize(text)}\n`)
}

/** Prints an error, warning or progress message to stderr. */
export const printNotice = (text: string): void => {
  process.stderr.write(`${sanitize(text)}\n`)
}

/**
 * Writes to stdout. Resolves to true once the text is written, or to false if stdout was closed.
 */
export const writeStdout = (text: string | Uint8Array): Promise<boolean> =>
  new Promise(resolve => {
    process.stdout.write(text, error => resolve(error === null || error === undefined))
  })

export const printJson = (value: unknown): void => {
  process.stdout.write(`${printableJson(JSON.stringify(value, null, 2))}\n`)
}

const paint =
  (code: number) =>
  (text: string): string =>
    useColour ? `\u001b[${code}m${text}\u001b[0m` : text
export const bold = paint(1)
export const dim = paint(2)
export const red = paint(31)
export const green = paint(32)
export const yellow = paint(33)

export const printWarning = (text: string): void => printNotice(`${yellow('warning:')} ${text}`)

/** Returns a coloured table cell. */
export const colouredCell = (colour: (text: string) => string, text: string): Cell => ({
  text,
  paint: colour,
})

export const table = (head: readonly string[], rows: readonly (readonly Cell[])[]): string =>
  textTable(head, rows, { paintTitle: bold }).join('\n')

/**
 * Wraps a line at word boundaries. Continuation lines are indented past the leading whitespace and
 * any one- or two-word label. Words are never split, so that paths can be copied.
 */
export function wrapWords(line: string, columns: number): string[] {
  const plain = stripVTControlCharacters(line)
  const label = /^ *(?:\S+(?: \S+)? {2,})?/.exec(plain)?.[0] ?? ''
  const lines = ['']
  let width = 0
  for (const piece of line.match(/ *[^ ]+/g) ?? []) {
    const length = stripVTControlCharacters(piece).length
    if (width > label.length && width + length > columns) {
      lines.push(' '.repeat(label.length) + piece.trimStart())
      width = stripVTControlCharacters(lines.at(-1) ?? '').length
    } else {
      lines[lines.length - 1] += piece
      width += length
    }
  }
  return lines
}

export function formatTimeAgo(timestampMs: number, nowMs: number): string {
  return timestampMs < 0 ? '-' : `${formatDuration(nowMs - timestampMs)} ago`
}

/** Returns an error's message, with a CLI-specific hint for known client errors. */
export function formatErrorMessage(error: unknown): string {
  if (!(error instanceof Error)) return printableLines(String(error))
  // Check for the field, because `instanceof ClientError` would make every command load the client.
  const { problem } = error as Partial<ClientError>
  const advice = problem === undefined ? null : adviceFor(problem)
  return printableLines(advice === null ? error.message : `${error.message} ${advice}`)
}

function adviceFor(problem: ClientProblem): string | null {
  switch (problem.kind) {
    case 'unreachable':
      return 'Check that the cluster is running and that --bootstrap-server is correct.'
    case 'notABroker':
      return 'Set --bootstrap-server to the address of a broker.'
    case 'noTopic':
      return `Create it with: trimaran topics create ${printableShellQuote(problem.topic)}`
    case 'offsetOutOfRange':
      return 'Use --from-beginning or another --offset.'
    case 'securityProtocol':
      return 'Pass client properties with --command-config FILE.'
    case 'unsupported':
      return 'Use the classic group protocol, which every cluster supports.'
    case 'authentication':
    case 'refused':
    case 'badOption':
      return null
  }
}

/** Prints the stack of an unexpected error if TRIMARAN_DEBUG is set. */
export function printStack(error: unknown): void {
  if (process.env['TRIMARAN_DEBUG'] === undefined || error instanceof CliError) return
  if (error instanceof Error) printNotice(`${error.stack}`)
}
