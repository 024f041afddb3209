/** Encodings for keys, values and headers in command input and output. */
import { CliError } from '@trimaran/common/tool'

export const encodings = ['text', 'hex', 'base64'] as const
export type Encoding = (typeof encodings)[number]

export interface EncodingOptions {
  readonly keyEncoding: Encoding
  readonly valueEncoding: Encoding
}

export const toBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

/** Quotes and truncates a text for an error message. */
export const quoteForMessage = (text: string): string =>
  JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text)

/**
 * Decodes hex or base64 input, and returns text unchanged. Throws on invalid input, which
 * `Buffer.from` would silently skip.
 */
export function decodeInput(encodedInput: Buffer, encoding: Encoding): Buffer {
  if (encoding === 'text') return encodedInput
  const text = encodedInput.toString().replaceAll(/\s/g, '')
  const digits = encoding === 'hex' ? text.replace(/^0x/i, '') : text.replace(/={1,2}$/, '')
  const isValid =
    encoding === 'hex'
      ? !/[^\da-f]/i.test(digits) && digits.length % 2 === 0
      : !/[^\w+/-]/.test(digits) && digits.length % 4 !== 1
  if (isValid) return Buffer.from(digits, encoding)
  throw new CliError(`${quoteForMessage(encodedInput.toString())} is not ${encoding}.`)
}
