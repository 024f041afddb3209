import { execFileSync } from 'node:child_process'
import { printable, printableShellQuote } from '@trimaran/common/printable'
import { afterEach, expect, test, vi } from 'vitest'
import {
  formatErrorMessage,
  colouredCell,
  printJson,
  printLine,
  printNotice,
  table,
} from '../src/output.ts'

const name = "it's\u001b[2J\n\r\u009b\u202e\\ü"
const shown = "it's\\x1b[2J\\n\\r\\x9b\\u202e\\ü"

function printed(stream: NodeJS.WriteStream, print: () => void): string {
  const write = vi.spyOn(stream, 'write').mockReturnValue(true)
  print()
  return write.mock.calls.map(([text]) => text).join('')
}
afterEach(() => vi.restoreAllMocks())

test('control characters in a name are escaped, and letters are kept', () => {
  expect(printable(name)).toBe(shown)
})

test('a cell is escaped before it gets its colour, and its column is as wide as what is shown', () => {
  const rows = [
    [colouredCell(text => `<${text}>`, 'a\nb'), 'x'],
    ['\u001b[31m', 'y'],
  ]
  expect(table(['ID', 'STATE'], rows)).toBe('ID        STATE\n<a\\nb>      x\n\\x1b[31m  y')
})

test('lines, notices and errors keep only their line breaks and tabs', () => {
  const text = 'a\u001b]0;title\u0007\n\tb\r'
  const expected = 'a\\x1b]0;title\\x07\n\tb\\r'
  expect(printed(process.stdout, () => printLine(text))).toBe(`${expected}\n`)
  expect(printed(process.stderr, () => printNotice(text))).toBe(`${expected}\n`)
  expect(formatErrorMessage(new Error(text))).toBe(expected)
})

test('JSON output escapes control characters and parses to the same value', () => {
  const json = printed(process.stdout, () => printJson({ name }))
  expect(json).toContain('\\u009b\\u202e')
  expect(JSON.parse(json)).toEqual({ name })
})

test.each([name, 'two words', 'plain'])(
  'a shell reads the suggested word for %j as it was',
  { tags: 'needs-posix' },
  text => {
    const word = printableShellQuote(text)
    expect(printable(word)).toBe(word)
    expect(execFileSync('bash', ['-c', `printf %s ${word}`], { encoding: 'utf8' })).toBe(text)
  },
)
