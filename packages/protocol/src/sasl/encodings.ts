const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

export const utf8 = (text: string): Uint8Array => encoder.encode(text)

/**
 * Decodes UTF-8 strictly, so that the text encodes back to the same bytes. Returns null if the
 * bytes are invalid.
 */
export function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes)
  } catch {
    return null
  }
}

export const hex = (bytes: Uint8Array): string =>
  Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')

export const base64 = (bytes: Uint8Array): string =>
  btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))

/** Returns null unless the text is base64. */
export function decodeBase64(text: string): Uint8Array | null {
  try {
    return Uint8Array.from(atob(text), letter => letter.charCodeAt(0))
  } catch {
    return null
  }
}

/**
 * Unescapes an RFC 5801 name, in which `,` and `=` are escaped. Returns null for an invalid escape
 * sequence.
 */
export const unescapeName = (name: string): string | null =>
  /=(?!2C|3D)/.test(name) ? null : name.replace(/=2C|=3D/g, code => (code === '=2C' ? ',' : '='))
