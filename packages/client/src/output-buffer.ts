/** A text of up to this length is copied faster by a loop than by a call into native code. */
const shortTextLength = 32
const initialBytes = 512

const space = 0x20
const quote = 0x22
const backslash = 0x5c
const tilde = 0x7e

/** Collects formatted records in one buffer, which grows as needed and is reused. */
export class OutputBuffer {
  #bytes = Buffer.allocUnsafe(initialBytes)
  #length = 0

  get length(): number {
    return this.#length
  }

  append(piece: string | Uint8Array): void {
    if (typeof piece !== 'string') {
      this.#reserve(piece.length).set(piece, this.#length)
      this.#length += piece.length
    } else if (piece.length > shortTextLength || !this.#tryAppendAscii(piece)) {
      this.#length += this.#reserve(Buffer.byteLength(piece)).write(piece, this.#length)
    }
  }

  /**
   * Appends printable ASCII as a JSON string, without decoding it. For any other bytes, it appends
   * nothing and returns false.
   */
  tryAppendJsonString(text: Uint8Array): boolean {
    const bytes = this.#reserve(2 * text.length + 2)
    let end = this.#length
    bytes[end++] = quote
    for (let at = 0; at < text.length; at++) {
      const byte = text[at] as number
      if (byte < space || byte > tilde) return false
      if (byte === quote || byte === backslash) bytes[end++] = backslash
      bytes[end++] = byte
    }
    bytes[end++] = quote
    this.#length = end
    return true
  }

  /** Empties the buffer and returns its contents, which the next append overwrites. */
  take(): Buffer {
    const contents = this.#bytes.subarray(0, this.#length)
    this.#length = 0
    return contents
  }

  #tryAppendAscii(text: string): boolean {
    const bytes = this.#reserve(text.length)
    let end = this.#length
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at)
      if (code > tilde) return false
      bytes[end++] = code
    }
    this.#length = end
    return true
  }

  /** Returns the buffer, with space for `size` more bytes. */
  #reserve(size: number): Buffer {
    const needed = this.#length + size
    if (needed > this.#bytes.length) {
      const grown = Buffer.allocUnsafe(Math.max(needed, 2 * this.#bytes.length))
      this.#bytes.copy(grown, 0, 0, this.#length)
      this.#bytes = grown
    }
    return this.#bytes
  }
}
