/** Parses and prints Protobuf string literals, which denote bytes and use C escape sequences. */
import { isUtf8 } from 'node:buffer'

const escapeLetters = 'abfnrtv\\\'"?'
const escapedCharacters = '\x07\b\f\n\r\t\v\\\'"?'
const escapePattern =
  /\\(?:[0-7]{1,3}|[xX][\da-fA-F]{1,2}|u[dD][89abAB][\da-fA-F]{2}\\u[\da-fA-F]{4}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|.?)/gs

const utf8AsLatin1 = (text: string): string => Buffer.from(text).toString('latin1')

/** Returns one character per byte, or undefined if the escape is invalid. */
function escapeValue(escape: string): string | undefined {
  const letter = escape[1]
  if (letter === undefined) return undefined
  if (/[0-7]/.test(letter)) return String.fromCharCode(parseInt(escape.slice(1), 8) % 256)
  if (escape.length === 2) return escapedCharacters[escapeLetters.indexOf(letter)]
  if (letter === 'u') return utf8AsLatin1(JSON.parse(`"${escape}"`) as string)
  const code = parseInt(escape.slice(2), 16)
  if (letter !== 'U') return String.fromCharCode(code)
  return code > 0x10ffff ? undefined : utf8AsLatin1(String.fromCodePoint(code))
}

/** Decodes the text between the quotes. Returns null if it has an invalid escape. */
export function unescapeBytes(text: string): Buffer | null {
  let isValid = true
  const latin1 = utf8AsLatin1(text).replace(escapePattern, escape => {
    const value = escapeValue(escape)
    isValid &&= value !== undefined
    return value ?? ''
  })
  return isValid ? Buffer.from(latin1, 'latin1') : null
}

const escapeCharacter = (character: string): string =>
  '\n\r\t\\\'"'.includes(character)
    ? `\\${escapeLetters[escapedCharacters.indexOf(character)]}`
    : `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`

/** The form in which a descriptor holds the default of a `bytes` field. */
export const escapeBytes = (bytes: Buffer): string =>
  bytes.toString('latin1').replace(/[^ -~]|["'\\]/g, escapeCharacter)

export function quote(value: string | Buffer): string {
  if (typeof value !== 'string' && !isUtf8(value)) return `"${escapeBytes(value)}"`
  return `"${value.toString().replace(/[^ -~\x80-\uffff]|["\\]/g, escapeCharacter)}"`
}
