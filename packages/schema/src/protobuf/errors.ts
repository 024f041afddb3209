import { SchemaError } from '../format.ts'

/** The library reports invalid input with plain errors, whose messages can quote all of it. */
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
