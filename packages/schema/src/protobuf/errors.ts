import { SchemaError } from '../format.ts'

/**
 * Runs `work`, and rethrows any error as a `SchemaError` prefixed with `context`.
 * `@bufbuild/protobuf` reports invalid input with plain errors, whose messages are truncated here
 * because they can quote the entire input.
 */
export function orSchemaError<T>(work: () => T, context?: string): T {
  try {
    return work()
  } catch (cause) {
    const { message } = cause as Error
    const problem =
      cause instanceof SchemaError ? message : message.slice(0, 200) || 'it is malformed'
    throw new SchemaError(context === undefined ? problem : `${context}: ${problem}`, { cause })
  }
}
