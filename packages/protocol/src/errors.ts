export * from '@trimaran/common/error-codes'

/** The bytes are not what the protocol says they must be. Decoding throws nothing else. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError'
}

/** Compressed bytes would become more than the reader allows. */
export class OutputTooLargeError extends ProtocolError {
  constructor(maxBytes: number) {
    super(`the decompressed records are more than ${maxBytes} bytes`)
  }
}
