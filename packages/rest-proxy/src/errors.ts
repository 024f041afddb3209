/** Confluent's error codes. The first three digits are the HTTP status. */
export const codes = {
  malformed: 400,
  unknownRoute: 404,
  wrongMethod: 405,
  tooLarge: 413,
  wrongContentType: 415,
  invalid: 422,
  notSupported: 501,
  denied: 40_301,
  noTopic: 40_401,
  noPartition: 40_402,
  noKeySchema: 42_201,
  noValueSchema: 42_202,
  mismatch: 42_203,
  invalidSchema: 42_205,
  throttled: 42_901,
  kafka: 50_002,
  retriable: 50_003,
} as const

/** Rejects a request before any of its records is sent. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError'
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/** Quotes a client's text in a message, and shortens it. */
export const quote = (text: string): string => JSON.stringify(text.slice(0, 100))
