/**
 * Attaches the Kafka error code to an error, so that callers need not parse its message. The error
 * classes are public API and carry no code, so the details are stored outside of them.
 */

export interface ErrorDetails {
  readonly errorCode: number
  /** The topic of the failed request, if known. */
  readonly topic?: string | null | undefined
}

const detailsByError = new WeakMap<Error, ErrorDetails>()

export function withErrorDetails<E extends Error>(error: E, details: ErrorDetails): E {
  detailsByError.set(error, details)
  return error
}

export const errorDetailsOf = (error: Error): ErrorDetails | undefined => detailsByError.get(error)
