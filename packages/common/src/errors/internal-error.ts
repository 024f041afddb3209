/**
 * An internal error is an exception that indicates a bug in Trimaran. Code on any thread reports
 * one by logging it with the fields that these functions return. The node counts such records,
 * limits their rate and adds them to its journal (server/src/process/internal-errors.ts).
 */
import { ClusterError } from './errors.ts'

type Fields = Readonly<Record<string, unknown>>

const programmingErrorNames: ReadonlySet<string> = new Set([
  'AssertionError',
  'DataCloneError',
  'RangeError',
  'ReferenceError',
  'TypeError',
])

export const isProgrammingError = (error: unknown): error is Error =>
  error instanceof Error && programmingErrorNames.has(error.name)

/** Returns false for failures of the environment, such as I/O errors or a lack of threads. */
export function isInternalError(error: unknown): boolean {
  if (!(error instanceof Error)) return true
  if (error instanceof ClusterError || error.name === 'AbortError') return false
  const { code = '' } = error as { readonly code?: string }
  return !('syscall' in error || /^(E[A-Z]+|ERR_WORKER_INIT_FAILED)$/.test(code))
}

/**
 * Returns the log fields for an exception that remains after all expected ones were handled.
 * `place` becomes a label in the journal, so it must not contain user data.
 */
export function unexpectedErrorFields(place: string, err: unknown): Fields {
  if (!isInternalError(err)) return { err }
  // An error loses its class when it is sent to another thread.
  const errorType = err instanceof Error ? err.name : 'Error'
  return { internalError: true, place, errorType, err }
}

/** Like `unexpectedErrorFields`, for code whose expected exceptions cannot be enumerated. */
export const programmingErrorFields = (place: string, err: unknown): Fields =>
  isProgrammingError(err) ? unexpectedErrorFields(place, err) : { err }
