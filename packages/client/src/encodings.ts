/** Bytes of keys, values and headers as they are typed and printed. */
import { CliError } from '@trimaran/common/tool'

export const encodings = ['text', 'hex', 'base64'] as const
export type Encoding = (typeof encodings)[number]

export interface EncodingOptions {
  readonly keyEncoding: Encoding
  readonly valueEncoding: Encoding
}

export const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

/** Returns the start of a text for a message. */
export const quoted = (text: string): string =>
  JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text)

/** `Buffer.from` skips what it cannot decode, and would send other bytes than were meant. */
export function decoded(written: Buffer, encoding: Encoding): Buffer {
  if (encoding === 'text') return written
  const text = written.toString().replaceAll(/\s/g, '')
  const digits = encoding === 'hex' ? text.replace(/^0x/i, '') : text.replace(/={1,2}$/, '')
  const isWhole =
    encoding === 'hex'
      ? !/[^\da-f]/i.test(digits) && digits.length % 2 === 0
      : !/[^\w+/-]/.test(digits) && digits.length % 4 !== 1
  if (isWhole) return Buffer.from(digits, encoding)
  throw new CliError(`${quoted(written.toString())} is not ${encoding}.`)
}
