/** Clients choose names such as group ids, and a terminal obeys the control characters in them. */
import { shellWord } from './shell-word.ts'

/** Besides control characters, these end a line or turn the direction of the text around. */
const unprintable = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu
const named: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

const hex = (character: string, digits: number): string =>
  character.charCodeAt(0).toString(16).padStart(digits, '0')

const escaped = (character: string): string =>
  named[character] ?? (character > '\xff' ? `\\u${hex(character, 4)}` : `\\x${hex(character, 2)}`)

/** Returns a name or a value for one line of a terminal: `\x1b` for ESC, `\n` for a line break. Add colours afterwards. */
export const printable = (text: string): string => text.replaceAll(unprintable, escaped)

/** Works like `printable` for a text of several lines, which keeps its line breaks and tabs. */
export const printableLines = (text: string): string =>
  text.replaceAll(unprintable, each => (each === '\n' || each === '\t' ? each : escaped(each)))

/** Escapes what `JSON.stringify` has left, such as the one-byte CSI. The document means the same. */
export const printableJson = (json: string): string =>
  json.replaceAll(unprintable, each => (each < ' ' ? each : `\\u${hex(each, 4)}`))

/** Returns a word of a command that is suggested. With `$'…'`, bash and zsh get its control characters back. */
export function printableWord(text: string): string {
  if (printable(text) === text) return shellWord(text)
  const bytesOf = (each: string): string =>
    named[each] ?? encodeURIComponent(each).toLowerCase().replaceAll('%', '\\x')
  return `$'${text.replaceAll(/['\\]/g, '\\$&').replaceAll(unprintable, bytesOf)}'`
}
