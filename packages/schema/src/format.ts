/**
 * The interface that the Avro, JSON Schema and Protobuf formats implement for the schema registry,
 * the console and the CLI.
 */

export const schemaTypes = ['AVRO', 'JSON', 'PROTOBUF'] as const
export type SchemaType = (typeof schemaTypes)[number]

/**
 * The nesting limit for schemas, which keeps the recursive parsers and printers from overflowing
 * the stack. Handwritten schemas rarely exceed a depth of 10.
 */
export const schemaDepthMax = 100

/**
 * A schema is invalid or exceeds a limit, or data does not match it. The message is a lowercase
 * clause for use in a sentence.
 */
export class SchemaError extends Error {
  override readonly name = 'SchemaError'
}

/**
 * A schema uses a definition that none of its references has. A caller that does not get references
 * from a registry follows `problem` with its own advice.
 */
export class MissingReferenceError extends SchemaError {
  /** The name that the reference must have. */
  readonly referenceName: string
  readonly problem: string

  constructor(referenceName: string, problem: string, fix: string) {
    super(`${problem}; ${fix}`)
    this.referenceName = referenceName
    this.problem = problem
  }
}

export interface SchemaSource {
  readonly text: string
  /**
   * All transitive references, each after its own dependencies. `name` is an Avro full name, an
   * import path or the target of a `$ref`.
   */
  readonly references: readonly { readonly name: string; readonly text: string }[]
  /**
   * The schema is already registered, possibly by a less strict registry, so only errors that make
   * it unusable are reported. References are always parsed in this way.
   */
  readonly isRegistered?: boolean
}

export interface Incompatibility {
  /** The field or type, such as `Order.buyer.city`. */
  readonly path: string
  /** A lowercase clause that calls the two sides "the new schema" and "the old schema". */
  readonly problem: string
  /** A lowercase imperative clause that says how to change the new schema. */
  readonly fix: string
}

export interface CompatibilityOptions {
  /** With `backward` the new schema must read old data, and with `forward` the reverse. */
  readonly direction: 'backward' | 'forward'
  /** `compatibilityPolicy: LENIENT`, which affects only JSON Schema. */
  readonly isLenient?: boolean
}

export interface DecodeOptions {
  /** Writes Protobuf's 64-bit integers as numbers, with all their digits, instead of strings. */
  readonly unquotesLongs?: boolean
}

/** Every method throws only `SchemaError`, and takes bounded time and memory. */
export interface ParsedSchema {
  readonly type: SchemaType
  /** The text that the registry stores. Parsing it gives the same canonical text. */
  canonical(): string
  /** The text that the registry stores with `normalize=true`. */
  normalized(): string
  /**
   * A key that is equal for two texts that define the same schema. For Avro, it includes the
   * referenced types, so a schema with inlined references has the same key.
   */
  equivalenceKey(): string
  /**
   * The names after which the record name strategies name a subject: the full name of an Avro type,
   * the `title` of a JSON schema, or the full name of each Protobuf message.
   */
  recordNames(): string[]
  /** Equivalent schemas are interchangeable only if this is equal too. Empty once normalized. */
  messageIndexKey?(): string
  /** Throws if the default of a field does not have its type. Parsing Avro does not check that. */
  validateDefaults?(): void
  /** The text for the `format` query parameter, or null if this type has no such format. */
  formatted(format: string): string | null
  /** Compares this new schema with an old one of the same type. */
  incompatibilities(old: ParsedSchema, options: CompatibilityOptions): Incompatibility[]
  /**
   * Encodes JSON text as the bytes that follow the schema ID in a record. For Protobuf, they start
   * with the index of `messageName`, which defaults to the first message.
   */
  encode(json: string, messageName?: string): Uint8Array
  /** Like `encode`, but reads the JSON encoding of Avro's specification. Only Avro has it. */
  encodeAvroJson?(json: string): Uint8Array
  /** Throws unless `encode` accepts this message name. Only Protobuf has messages. */
  requireMessage?(name: string): void
  /** The inverse of `encode`. `warn` receives a clause if the record has another reading. */
  decode(payload: Buffer, warn?: (problem: string) => void, options?: DecodeOptions): string
}
