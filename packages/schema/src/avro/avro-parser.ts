/**
 * Parses Avro schemas by the rules of Apache Avro's Java library, which Confluent's registry uses.
 * The Avro libraries for Node compile schemas into code, which is unsafe for untrusted input.
 */
import { MissingReferenceError, schemaDepthMax, SchemaError } from '../format.ts'
import { JsonNumber, type JsonObject, type JsonValue, parseJson } from '../json-text.ts'
import type { LimitCounter } from '../limit-counter.ts'
import { readDefault } from './avro-defaults.ts'
import { nameLengthMax } from './avro-limits.ts'
import { describeValue } from './avro-messages.ts'
import { printStructure } from './avro-printer.ts'
import { parseInteger } from './avro-scalars.ts'
import {
  type AvroType,
  branchName,
  type Field,
  type Name,
  type NamedType,
  primitiveKinds,
  qualifyName,
  type RecordType,
  relativeName,
} from './avro-types.ts'

/**
 * The nesting limit for the schema's JSON text. Each nested record takes three levels of JSON, and
 * the fourth leaves space for defaults and attributes.
 */
const jsonDepthMax = 4 * schemaDepthMax

const namedKinds = ['record', 'error', 'enum', 'fixed']
const typeKeys = [
  'type',
  'name',
  'namespace',
  'doc',
  'aliases',
  'fields',
  'symbols',
  'items',
  'values',
  'size',
]
const enumKeys = [...typeKeys, 'default']
const fieldKeys = ['name', 'type', 'doc', 'default', 'order', 'aliases']
const orders = ['ascending', 'descending', 'ignore']
const identifier = /^[\p{L}_][\p{L}\p{Nd}_]*$/u

// Shared, because empty collections would take most of the memory of a large schema.
const noAttributes: JsonObject = new Map()
const noAliases: ReadonlySet<string> = new Set()
const primitives = new Map<string, AvroType>(
  primitiveKinds.map(kind => [kind, { kind, attributes: noAttributes }]),
)

interface Scope {
  readonly namespace: string
  /** The subject of error messages, such as `field Order.id`. */
  readonly location: string
  readonly depth: number
}

export interface AvroDocument {
  readonly root: AvroType
  /** The types that this text defines, as opposed to its references, by full name. */
  readonly localTypes: ReadonlyMap<string, NamedType>
  readonly hasForwardReferences: boolean
}

/** Resolves names in `defined`, and adds the types of this text to it. */
export function parseDocument(
  text: string,
  defined: Map<string, NamedType>,
  { isStrict, containers }: { readonly isStrict: boolean; readonly containers: LimitCounter },
): AvroDocument {
  const json = parseJson(text, { allowsComments: true, depthMax: jsonDepthMax, containers })
  return new AvroParser(defined, isStrict).parse(json)
}

class AvroParser {
  readonly #defined: Map<string, NamedType>
  readonly #isStrict: boolean
  readonly #declaredByName = new Map<string, NamedType>()
  readonly #declaredByJson = new Map<JsonObject, NamedType>()
  readonly #redefinitions: [type: NamedType, earlier: NamedType, location: string][] = []
  #hasForwardReferences = false

  constructor(defined: Map<string, NamedType>, isStrict: boolean) {
    this.#defined = defined
    this.#isStrict = isStrict
  }

  parse(json: JsonValue): AvroDocument {
    this.#declare(json, '', 'the schema')
    const root = this.#type(json, { namespace: '', location: 'the schema', depth: 0 })
    if (this.#isStrict) this.#validateRedefinitions()
    return {
      root,
      localTypes: this.#declaredByName,
      hasForwardReferences: this.#hasForwardReferences,
    }
  }

  /** Apache Avro allows a type to be defined again, but only with the same structure. */
  #validateRedefinitions(): void {
    for (const [type, earlier, location] of this.#redefinitions) {
      if (printStructure(type) === printStructure(earlier)) continue
      throw new SchemaError(
        `${location} redefines the type ${type.fullName}; refer to it by name, or rename it`,
      )
    }
  }

  /**
   * Rejects a violation that does not prevent reading data. It is tolerated in lenient mode, which
   * is used for references and for schemas that are already registered.
   */
  #rejectIfStrict(message: string): void {
    if (this.#isStrict) throw new SchemaError(message)
  }

  /** Creates named types, without fields, in a first pass: a use may precede the definition. */
  #declare(json: JsonValue | undefined, namespace: string, location: string): void {
    if (Array.isArray(json)) for (const branch of json) this.#declare(branch, namespace, location)
    if (!(json instanceof Map)) return
    const kind = json.get('type')
    if (typeof kind !== 'string') return this.#declare(kind, namespace, location)
    if (kind === 'array') return this.#declare(json.get('items'), namespace, location)
    if (kind === 'map') return this.#declare(json.get('values'), namespace, location)
    if (!namedKinds.includes(kind)) return
    const type = this.#namedType(
      kind,
      this.#name(json, namespace, `the ${kind} in ${location}`),
      json,
    )
    const earlier = this.#declaredByName.get(type.fullName) ?? this.#defined.get(type.fullName)
    if (earlier !== undefined) this.#redefinitions.push([type, earlier, location])
    if (!this.#declaredByName.has(type.fullName)) this.#declaredByName.set(type.fullName, type)
    this.#declaredByJson.set(json, type)
    if (type.kind !== 'record') return
    for (const [name, field] of fieldDefinitions(type, json))
      this.#declare(field.get('type'), type.namespace, `field ${type.name}.${name}`)
  }

  #name(json: JsonObject, outer: string, location: string): Name {
    const name = qualifyName(requireName(json, location), optionalText(json, 'namespace') ?? outer)
    checkNameLength(name.fullName, location)
    for (const part of name.fullName.split('.')) this.#checkIdentifier(part, location)
    if (primitives.has(name.fullName))
      throw new SchemaError(
        `${location} has the name of the primitive type ${name.name}; rename it`,
      )
    return name
  }

  #checkIdentifier(text: string, location: string): void {
    if (identifier.test(text)) return
    this.#rejectIfStrict(
      `${location} uses the invalid name ${describeValue(text)}; ` +
        'use only letters, digits and underscores, and do not start with a digit',
    )
  }

  #namedType(kind: string, name: Name, json: JsonObject): NamedType {
    const location = `${kind} ${name.name}`
    const aliases = [...this.#aliases(json, location)].map(text => {
      const alias = qualifyName(text, name.namespace)
      this.#checkIdentifier(alias.name, `an alias of ${location}`)
      return relativeName(alias, name.namespace)
    })
    const common = {
      ...name,
      doc: optionalText(json, 'doc'),
      aliases: aliases.length === 0 ? noAliases : new Set(aliases),
      attributes: attributesOf(json, kind === 'enum' ? enumKeys : typeKeys),
    }
    if (kind === 'fixed') return { kind, size: requireSize(json, location), ...common }
    if (kind !== 'enum')
      return {
        kind: 'record',
        isError: kind === 'error',
        fields: [],
        fieldsByName: new Map(),
        ...common,
      }
    const symbols = json.get('symbols')
    if (!isStringArray(symbols))
      throw new SchemaError(`${location} needs "symbols", an array of strings`)
    const indexes = new Map<string, number>()
    for (const [index, symbol] of symbols.entries()) {
      this.#checkIdentifier(symbol, location)
      if (indexes.has(symbol))
        this.#rejectIfStrict(`${location} has the duplicate symbol ${describeValue(symbol)}`)
      indexes.set(symbol, index)
    }
    const fallback = optionalText(json, 'default')
    if (fallback !== undefined && !indexes.has(fallback))
      this.#rejectIfStrict(`the default ${describeValue(fallback)} is not a symbol of ${location}`)
    return { kind, symbols, indexes, default: fallback, ...common }
  }

  #aliases(json: JsonObject, location: string): ReadonlySet<string> {
    const aliases = json.get('aliases')
    if (isStringArray(aliases)) return new Set(aliases)
    if (aliases !== undefined)
      this.#rejectIfStrict(`the "aliases" of ${location} must be an array of strings`)
    return noAliases
  }

  #type(json: JsonValue | undefined, scope: Scope, key = 'type'): AvroType {
    const { location, depth } = scope
    if (depth > schemaDepthMax)
      throw new SchemaError(`its types are nested more than ${schemaDepthMax} deep`)
    if (typeof json === 'string') return this.#resolve(json, scope)
    const inner = { ...scope, depth: depth + 1 }
    if (Array.isArray(json)) return this.#union(json, inner)
    if (json === undefined) throw new SchemaError(`${location} has no "${key}"`)
    if (!(json instanceof Map))
      throw new SchemaError(
        `${location} has ${describeValue(json)} as a type; ` +
          `use a quoted name, an object or an array`,
      )
    const named = this.#declaredByJson.get(json)
    if (named !== undefined) return this.#define(named, json, inner.depth)
    const kind = json.get('type')
    if (typeof kind !== 'string') {
      this.#rejectIfStrict(
        `${location} needs a type name as "type", but has ${describeValue(kind)}`,
      )
      return this.#type(kind, inner)
    }
    const attributes = attributesOf(json, typeKeys)
    if (kind === 'array' || kind === 'map') {
      const itemsKey = kind === 'array' ? 'items' : 'values'
      return { kind, attributes, items: this.#type(json.get(itemsKey), inner, itemsKey) }
    }
    const primitive = primitiveKinds.find(each => each === kind)
    return primitive === undefined ? this.#resolve(kind, scope) : { kind: primitive, attributes }
  }

  #resolve(name: string, { namespace, location }: Scope): AvroType {
    const fullName = name.includes('.') ? name : qualifyName(name, namespace).fullName
    const type = primitives.get(name) ?? this.#defined.get(fullName) ?? this.#defined.get(name)
    if (type !== undefined) return type
    const later = this.#declaredByName.get(fullName)
    if (later !== undefined) {
      this.#hasForwardReferences = true
      return later
    }
    const problem = `${location} uses the undefined type ${describeValue(name)}`
    if ([...namedKinds, 'array', 'map'].includes(name))
      throw new SchemaError(`${problem}; nest the definition, as in "type": {"type": "${name}", …}`)
    const fix = 'define it, or add a reference to the schema that does'
    throw new MissingReferenceError(fullName, problem, fix)
  }

  #union(json: readonly JsonValue[], scope: Scope): AvroType {
    const names = new Set<string>()
    const branches = json.map(each => this.#type(each, scope))
    for (const branch of branches) {
      const name = branchName(branch)
      if (branch.kind === 'union')
        this.#rejectIfStrict(`${scope.location} has a union directly inside a union; merge them`)
      if (names.has(name))
        this.#rejectIfStrict(`${scope.location} has a union with the duplicate branch ${name}`)
      names.add(name)
    }
    return { kind: 'union', branches }
  }

  #define(type: NamedType, json: JsonObject, depth: number): NamedType {
    // If a type is defined repeatedly, the stored text keeps only the first definition. Use that
    // one here too, so that the aliases of later definitions have no effect.
    const effective = this.#isStrict ? (this.#declaredByName.get(type.fullName) ?? type) : type
    this.#defined.set(type.fullName, effective)
    if (type.kind !== 'record') return effective
    for (const [name, definition] of fieldDefinitions(type, json)) {
      this.#checkIdentifier(name, `a field of ${type.name}`)
      if (type.fieldsByName.has(name))
        this.#rejectIfStrict(`record ${type.name} has the duplicate field ${describeValue(name)}`)
      const location = `field ${type.name}.${name}`
      const field = this.#field(name, definition, { namespace: type.namespace, location, depth })
      type.fields.push(field)
      type.fieldsByName.set(name, field)
    }
    return effective
  }

  #field(name: string, json: JsonObject, scope: Scope): Field {
    const type = this.#type(json.get('type'), scope)
    const order = optionalText(json, 'order')?.toLowerCase()
    if (json.has('order') && !orders.includes(order ?? ''))
      this.#rejectIfStrict(`the "order" of ${scope.location} must be one of ${orders.join(', ')}`)
    return {
      name,
      type,
      doc: optionalText(json, 'doc'),
      default: readDefault(type, json.get('default')),
      order: order ?? 'ascending',
      aliases: this.#aliases(json, scope.location),
      attributes: attributesOf(json, fieldKeys),
    }
  }
}

const isStringArray = (json: JsonValue | undefined): json is string[] =>
  Array.isArray(json) && json.every(each => typeof each === 'string')

/** Like Apache Avro, treats a value of another type as absent. Generators write `"doc": null`. */
function optionalText(json: JsonObject, key: string): string | undefined {
  const value = json.get(key)
  return typeof value === 'string' ? value : undefined
}

function requireName(json: JsonObject, location: string): string {
  const name = optionalText(json, 'name')
  if (name === undefined) throw new SchemaError(`${location} has no "name"`)
  checkNameLength(name, location)
  return name
}

function checkNameLength(name: string, location: string): void {
  if (name.length > nameLengthMax)
    throw new SchemaError(`${location} has a name of more than ${nameLengthMax} characters`)
}

function requireSize(json: JsonObject, location: string): number {
  const value = json.get('size')
  const size = value instanceof JsonNumber ? parseInteger(value.text, 'int') : null
  if (size === null || size < 0n)
    throw new SchemaError(`${location} needs "size", a non-negative 32-bit integer`)
  return Number(size)
}

function fieldDefinitions({ name }: RecordType, json: JsonObject): [string, JsonObject][] {
  const fields = json.get('fields')
  if (!Array.isArray(fields) || !fields.every(field => field instanceof Map))
    throw new SchemaError(`record ${name} needs "fields", an array of objects`)
  return fields.map((field, index) => [requireName(field, `field ${index + 1} of ${name}`), field])
}

function attributesOf(json: JsonObject, reserved: readonly string[]): JsonObject {
  const entries = [...json].filter(([key]) => !reserved.includes(key))
  return entries.length === 0 ? noAttributes : new Map(entries)
}
