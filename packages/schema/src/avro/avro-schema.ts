/** The Avro implementation of `ParsedSchema`. */
import {
  type CompatibilityOptions,
  type Incompatibility,
  type ParsedSchema,
  SchemaError,
  type SchemaSource,
} from '../format.ts'
import { createContainerCounter } from '../json-text.ts'
import { findIncompatibilities } from './avro-compatibility.ts'
import { decodeAvro } from './avro-decoder.ts'
import { validateDefaults } from './avro-defaults.ts'
import { encodeAvro } from './avro-encoder.ts'
import { describeValue } from './avro-messages.ts'
import { type AvroDocument, parseDocument } from './avro-parser.ts'
import { printFlattened, printSchema } from './avro-printer.ts'
import { type AvroType, isNamed, type NamedType } from './avro-types.ts'

interface ParsedAvro extends ParsedSchema {
  /** Decodes data without Confluent's framing, where top-level `bytes` have a length prefix. */
  decodeUnframed(bytes: Buffer): string
}

/** @throws SchemaError */
export function parseAvro({ text, references, isRegistered = false }: SchemaSource): ParsedAvro {
  const defined = new Map<string, NamedType>()
  const containers = createContainerCounter()
  for (const reference of references) {
    try {
      parseDocument(reference.text, defined, { isStrict: false, containers })
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      const message = `the reference ${describeValue(reference.name)} is invalid: ${error.message}`
      throw new SchemaError(message, { cause: error })
    }
  }
  const document = parseDocument(text, new Map(defined), { isStrict: !isRegistered, containers })
  const schema = new AvroSchema(document)
  if (isRegistered || !document.hasForwardReferences) return schema
  // The schema uses a type before defining it. The stored (canonical) text instead defines each
  // type at its first use, where it could exceed the depth limit or shadow a type in the null
  // namespace. So parse that text again, and check that it is still the same schema.
  const stored = new AvroSchema(
    parseDocument(schema.canonical(), defined, {
      isStrict: false,
      containers: createContainerCounter(),
    }),
  )
  if (stored.equivalenceKey() === schema.equivalenceKey()) return schema
  throw new SchemaError(
    'a type without a namespace has the same name as one that is used before its definition; ' +
      'rename one of them',
  )
}

class AvroSchema implements ParsedAvro {
  readonly type = 'AVRO'
  readonly #root: AvroType
  readonly #localTypes: AvroDocument['localTypes']
  readonly #isLocal = (type: NamedType): boolean => this.#localTypes.has(type.fullName)

  constructor({ root, localTypes }: AvroDocument) {
    this.#root = root
    this.#localTypes = localTypes
  }

  validateDefaults(): void {
    validateDefaults(this.#localTypes.values())
  }

  canonical(): string {
    return printSchema(this.#root, { isNormalized: false, isInlined: this.#isLocal })
  }

  normalized(): string {
    return printSchema(this.#root, { isNormalized: true, isInlined: this.#isLocal })
  }

  equivalenceKey(): string {
    return printFlattened(this.#root)
  }

  recordNames(): string[] {
    return isNamed(this.#root) ? [this.#root.fullName] : []
  }

  formatted(format: string): string | null {
    if (format !== 'resolved') return null
    return printSchema(this.#root, { isNormalized: false, isInlined: () => true })
  }

  incompatibilities(old: ParsedSchema, { direction }: CompatibilityOptions): Incompatibility[] {
    if (!(old instanceof AvroSchema))
      throw new SchemaError(`an AVRO schema cannot be compared with a ${old.type} schema`)
    return findIncompatibilities(this.#root, old.#root, direction === 'backward')
  }

  encode(json: string, messageName?: string): Uint8Array {
    if (messageName !== undefined)
      throw new SchemaError('a message name applies only to Protobuf schemas')
    return encodeAvro(this.#root, json)
  }

  encodeAvroJson(json: string): Uint8Array {
    return encodeAvro(this.#root, json, true)
  }

  decode(payload: Buffer): string {
    return decodeAvro(this.#root, payload, { isFramed: true })
  }

  decodeUnframed(bytes: Buffer): string {
    return decodeAvro(this.#root, bytes, { isFramed: false })
  }
}
