/**
 * Detects a text file's encoding from its first bytes. PowerShell's `>` writes UTF-16, and editors
 * may add a byte-order mark.
 */
export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** Every JavaScript runtime has this class, but this package is compiled without runtime types. */
declare const TextDecoder: new (
  encoding: string,
  options?: { readonly fatal: boolean },
) => { decode(bytes: Uint8Array): string }

export function encodingFromBom(start: Uint8Array): TextEncoding {
  if (start[0] === 0xff && start[1] === 0xfe) return 'utf-16le'
  if (start[0] === 0xfe && start[1] === 0xff) return 'utf-16be'
  return 'utf-8'
}

/**
 * Text has no NUL characters, so a zero byte in the first two means UTF-16 without a byte-order
 * mark.
 */
export function detectEncoding(bytes: Uint8Array): TextEncoding {
  const [first, second] = bytes
  if (first !== 0 && second === 0) return 'utf-16le'
  return first === 0 && second !== 0 ? 'utf-16be' : encodingFromBom(bytes)
}

/** Decodes a text file and strips its byte-order mark. Invalid UTF-8 is read as Windows-1252. */
export function decodeTextFile(bytes: Uint8Array): string {
  const encoding = detectEncoding(bytes)
  if (encoding !== 'utf-8') return new TextDecoder(encoding).decode(bytes)
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return new TextDecoder('windows-1252').decode(bytes)
  }
}
