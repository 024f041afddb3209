/** Text files are UTF-8. Other encodings are rejected, since a wrong guess changes a password. */

/** Every JavaScript runtime has this class, but this package is compiled without runtime types. */
declare const TextDecoder: new (
  encoding: string,
  options: { readonly fatal: boolean },
) => { decode(bytes: Uint8Array): string }

type ErrorFactory = (message: string) => Error

/** The message has no final period, because some callers continue the sentence. */
export const notUtf8Message = (name: string): string =>
  `${name} is not UTF-8 text. Save it as UTF-8, not as UTF-16 or Windows-1252. In Windows ` +
  'PowerShell, convert a file with "(Get-Content FILE) | Set-Content -Encoding utf8 FILE"'

/**
 * Decodes UTF-8, and removes a byte order mark. A caller that keeps the default `name` must add the
 * file's path to the error.
 */
export function decodeTextFile(
  bytes: Uint8Array,
  name = 'the file',
  toError: ErrorFactory = Error,
): string {
  // UTF-16 without a byte order mark is often valid UTF-8, but text has no NUL characters.
  if (bytes.includes(0)) throw toError(notUtf8Message(name))
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch (error) {
    const isInvalid = (error as { code?: string }).code === 'ERR_ENCODING_INVALID_ENCODED_DATA'
    throw isInvalid ? toError(notUtf8Message(name)) : error
  }
}

/**
 * Removes UTF-8's byte order mark from input that is not decoded, such as records. UTF-16's mark is
 * rejected, because such input cannot be split at ASCII delimiters.
 */
export function removeByteOrderMark<Bytes extends Uint8Array>(
  bytes: Bytes,
  name: string,
  toError: ErrorFactory,
): Bytes {
  const startsWith = (...mark: number[]): boolean => mark.every((byte, at) => bytes[at] === byte)
  if (startsWith(0xff, 0xfe) || startsWith(0xfe, 0xff)) throw toError(notUtf8Message(name))
  return startsWith(0xef, 0xbb, 0xbf) ? (bytes.subarray(3) as Bytes) : bytes
}
