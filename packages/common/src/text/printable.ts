/**
 * Escapes client-chosen names such as group ids, whose control characters a terminal would execute.
 */
import { shellQuote } from './shell-quote.ts'

/** Control characters, plus line separators and bidirectional overrides. */
const unprintable = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu
/** Escapes in JSON are lossless, so they also cover the marks that right-to-left text needs. */
const unprintableInJson = /[\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g
const namedEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

const hex = (character: string, digits: number): string =>
  character.charCodeAt(0).toString(16).padStart(digits, '0')

const escapeCharacter = (character: string): string =>
  namedEscapes[character] ??
  (character > '\xff' ? `\\u${hex(character, 4)}` : `\\x${hex(character, 2)}`)

/**
 * Escapes text for one terminal line: ESC becomes `\x1b`, a line break `\n`. Add colors afterwards.
 */
export const printable = (text: string): string => text.replaceAll(unprintable, escapeCharacter)

/** Like `printable`, but keeps line breaks and tabs. */
export const printableLines = (text: string): string =>
  text.replaceAll(unprintable, each =>
    each === '\n' || each === '\t' ? each : escapeCharacter(each),
  )

/**
 * Escapes the control characters that `JSON.stringify` leaves unescaped, such as U+009B, which
 * starts a terminal escape sequence. The parsed value is unchanged.
 */
export const printableJson = (json: string): string =>
  json.replaceAll(unprintableInJson, each => `\\u${hex(each, 4)}`)

/**
 * Quotes an argument of a suggested command. `$'…'` lets bash and zsh restore control characters.
 */
export function printableShellQuote(text: string): string {
  if (printable(text) === text) return shellQuote(text)
  const escapeBytes = (each: string): string =>
    namedEscapes[each] ?? encodeURIComponent(each).toLowerCase().replaceAll('%', '\\x')
  return `$'${text.replaceAll(/['\\]/g, '\\$&').replaceAll(unprintable, escapeBytes)}'`
}
