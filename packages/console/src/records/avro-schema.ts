/**
 * Parses an Avro schema into a type graph. The Avro libraries for Node compile schemas into code,
 * which is unsafe for untrusted input.
 */
import { DecodeError } from './content.ts'

const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const

export interface Logical {
  readonly logicalType?: unknown
  readonly scale?: unknown
}

export type AvroType =
  | ({ readonly kind: (typeof primitives)[number] } & Logical)
  | ({ readonly kind: 'fixed'; readonly size: number } & Logical)
  /** Field names and symbols are stored JSON-encoded, since they are written for every record. */
  | { readonly kind: 'record'; readonly fields: { label: string; type: AvroType }[] }
  | { readonly kind: 'enum'; readonly symbols: readonly string[] }
  | { readonly kind: 'array' | 'map'; readonly items: AvroType }
  | { readonly kind: 'union'; readonly branches: readonly AvroType[] }

type Definition = Readonly<Record<string, unknown>>
type Named = Map<string, AvroType>

const depthMax = 100

/**
 * `references` are the schemas that define the named types used by this one, in dependency order.
 * @throws DecodeError
 */
export function parseAvroSchema(text: string, references: readonly string[] = []): AvroType {
  const named: Named = new Map()
  for (const each of references) parseType(parseJson(each), '', named, 0)
  return parseType(parseJson(text), '', named, 0)
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new DecodeError('it is not valid JSON')
  }
}

const quoteName = (value: unknown): string =>
  typeof value === 'string' ? JSON.stringify(value.slice(0, 80)) : typeof value

function parseType(schema: unknown, namespace: string, named: Named, depth: number): AvroType {
  if (depth > depthMax) throw new DecodeError(`its types are nested more than ${depthMax} deep`)
  const inner = (each: unknown): AvroType => parseType(each, namespace, named, depth + 1)
  if (typeof schema === 'string') {
    const kind = primitives.find(each => each === schema)
    const type = kind ? { kind } : (named.get(`${namespace}.${schema}`) ?? named.get(schema))
    if (type === undefined)
      throw new DecodeError(`it does not define the type ${quoteName(schema)}`)
    return type
  }
  if (Array.isArray(schema)) return { kind: 'union', branches: schema.map(inner) }
  if (typeof schema !== 'object' || schema === null) throw new DecodeError('a type is missing')
  const definition = schema as Definition
  const { type, logicalType, scale } = definition
  if (type === 'array') return { kind: type, items: inner(definition['items']) }
  if (type === 'map') return { kind: type, items: inner(definition['values']) }
  if (type === 'record' || type === 'error' || type === 'enum' || type === 'fixed')
    return define(definition, namespace, named, depth)
  const kind = primitives.find(each => each === type)
  return kind === undefined ? inner(type) : { kind, logicalType, scale }
}

function define(definition: Definition, outer: string, named: Named, depth: number): AvroType {
  const { type, name, namespace = outer, size, logicalType, scale } = definition
  if (typeof name !== 'string') throw new DecodeError(`a ${String(type)} has no name`)
  const isQualified = name.includes('.') || typeof namespace !== 'string' || namespace === ''
  const fullName = isQualified ? name : `${namespace}.${name}`
  const requireArray = (key: string): readonly unknown[] => {
    const list = definition[key]
    if (!Array.isArray(list)) throw new DecodeError(`${quoteName(name)} has no list of ${key}`)
    return list
  }
  const requireName = (text: unknown): string => {
    if (typeof text !== 'string')
      throw new DecodeError(`a field or symbol of ${quoteName(name)} has no name`)
    return JSON.stringify(text)
  }
  const register = <T extends AvroType>(created: T): T => (named.set(fullName, created), created)
  if (type === 'enum')
    return register({ kind: type, symbols: requireArray('symbols').map(requireName) })
  if (type === 'fixed') {
    if (typeof size !== 'number' || !Number.isSafeInteger(size) || size < 0)
      throw new DecodeError(`${quoteName(name)} has no size`)
    return register({ kind: type, size, logicalType, scale })
  }
  // Register the record before parsing its fields, since they may refer to it recursively.
  const fields: { label: string; type: AvroType }[] = []
  const record = register({ kind: 'record', fields })
  const typeNamespace = fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))
  for (const field of requireArray('fields') as readonly (Definition | null)[])
    fields.push({
      label: requireName(field?.['name']),
      type: parseType(field?.['type'], typeNamespace, named, depth + 1),
    })
  return record
}
