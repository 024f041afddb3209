/** JSON Schema, drafts 4, 6, 7, 2019-09 and 2020-12. */
import { isUtf8 } from 'node:buffer'
import {
  type CompatibilityOptions,
  type Incompatibility,
  type ParsedSchema,
  SchemaError,
  type SchemaSource,
} from '../format.ts'
import { createContainerCounter, type JsonValue, parseJson, printJson } from '../json-text.ts'
import type { LimitCounter } from '../limit-counter.ts'
import { findIncompatibilities } from './compatibility.ts'
import { loadSchema } from './loader.ts'
import type { SchemaNode } from './schema-node.ts'
import { validate } from './validator.ts'
import { excerpt, valueKey } from './values.ts'

/**
 * Parser options for schemas and records that are already stored. Their depth is limited only to
 * prevent a stack overflow.
 */
const storedText = { depthMax: 500 }

export function parseJsonSchema(source: SchemaSource): ParsedSchema {
  const isRegistered = source.isRegistered ?? false
  const containers = createContainerCounter()
  const json = parseJson(source.text, isRegistered ? { ...storedText, containers } : { containers })
  const references = new Map(
    source.references.map(({ name, text }) => [name, parseReference(name, text, containers)]),
  )
  return new JsonSchema(loadSchema(json, references, isRegistered))
}

function parseReference(name: string, text: string, containers: LimitCounter): JsonValue {
  try {
    return parseJson(text, { ...storedText, containers })
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw new SchemaError(`the reference ${excerpt(name)} cannot be loaded: ${error.message}`)
  }
}

class JsonSchema implements ParsedSchema {
  readonly type = 'JSON'
  readonly #root: SchemaNode
  readonly #equivalenceKey: string

  constructor(root: SchemaNode) {
    this.#root = root
    // Computing the key now rejects an oversized number before the schema is stored.
    this.#equivalenceKey = valueKey(root.json)
  }

  canonical(): string {
    return printJson(this.#root.json)
  }

  recordNames(): string[] {
    const { json } = this.#root
    const title = json instanceof Map ? json.get('title') : undefined
    return typeof title === 'string' ? [title] : []
  }

  normalized(): string {
    return printJson(this.#root.json, { sortsKeys: true })
  }

  equivalenceKey(): string {
    return this.#equivalenceKey
  }

  formatted(): null {
    return null
  }

  incompatibilities(old: ParsedSchema, options: CompatibilityOptions): Incompatibility[] {
    if (!(old instanceof JsonSchema))
      throw new SchemaError(`a JSON Schema cannot be compared with a schema of type ${old.type}`)
    return findIncompatibilities(this.#root, old.#root, options)
  }

  encode(json: string, messageName?: string): Uint8Array {
    if (messageName !== undefined)
      throw new SchemaError('a message name applies only to Protobuf schemas')
    const value = parseJson(json)
    validate(this.#root, value)
    return Buffer.from(printJson(value))
  }

  /** Does not validate, because serializers can write records that violate their schema. */
  decode(payload: Buffer): string {
    if (!isUtf8(payload)) throw new SchemaError('the payload is not valid UTF-8')
    return printJson(parseJson(payload.toString(), storedText))
  }
}
