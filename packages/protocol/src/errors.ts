export * from '@trimaran/common/error-codes'

/** The input violates the Kafka protocol. This is the only error that decoding throws. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError'
}

/** The decompressed data would exceed the caller's limit. */
export class OutputTooLargeError extends ProtocolError {
  constructor(maxBytes: number) {
    super(`the decompressed records exceed ${maxBytes} bytes`)
  }
}
