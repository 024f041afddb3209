/**
 * Prints a schema exactly as `Schema.toString` of Apache Avro's Java library does. A schema's GUID
 * is a hash of this text, so any difference would make the GUID differ from the one in Confluent's
 * registry.
 */
import { schemaDepthMax, SchemaError } from '../format.ts'
import { JsonNumber, type JsonObject, type JsonValue, printJson } from '../json-text.ts'
import { type AvroType, type Field, isNamed, type NamedType, relativeName } from './avro-types.ts'

interface PrintOptions {
  /** Sort attributes, aliases and the keys of defaults. */
  readonly isNormalized: boolean
  /** Called at the first use of each named type. If it returns false, only the name is printed. */
  readonly isInlined: (type: NamedType) => boolean
  /**
   * Print a type in the null namespace with a leading dot, as in `.A`. Standard Avro prints `A`,
   * which is ambiguous inside another namespace.
   */
  readonly marksNullNamespace?: boolean
  readonly omitsDocsAndAliases?: boolean
}

type Member = readonly [key: string, value: JsonValue | undefined]

export function printSchema(root: AvroType, options: PrintOptions): string {
  const text = printJson(new AvroPrinter(options).type(root, '', 0))
  // Jackson escapes control characters with uppercase digits.
  return text.replaceAll(/\\(?:\\|u(00..))/g, (escape, digits: string | undefined) =>
    digits === undefined ? escape : `\\u${digits.toUpperCase()}`,
  )
}

/**
 * Prints the root type and then each named type that it uses, one definition per line. Definitions
 * are not nested, because a chain of references may exceed the depth limit.
 */
export function printFlattened(root: AvroType): string {
  const pending: NamedType[] = []
  const printer = new AvroPrinter({
    isNormalized: true,
    marksNullNamespace: true,
    isInlined: type => {
      pending.push(type)
      return false
    },
  })
  const lines = [printJson(printer.type(root, '', 0))]
  for (const type of pending) lines.push(printJson(printer.definition(type, '', 0)))
  return lines.join('\n')
}

/** Prints the parts of one definition that Apache Avro compares for equality. */
export function printStructure(type: NamedType): string {
  const printer = new AvroPrinter({
    isNormalized: true,
    isInlined: () => false,
    marksNullNamespace: true,
    omitsDocsAndAliases: true,
  })
  return printJson(printer.definition(type, '', 0))
}

class AvroPrinter {
  readonly #options: PrintOptions
  readonly #seen = new Set<string>()

  constructor(options: PrintOptions) {
    this.#options = options
  }

  type(type: AvroType, namespace: string, depth: number): JsonValue {
    if (depth > schemaDepthMax)
      throw new SchemaError(
        `its types are nested more than ${schemaDepthMax} deep ` +
          `when each is defined at its first use`,
      )
    if (type.kind === 'union')
      return type.branches.map(branch => this.type(branch, namespace, depth + 1))
    if (isNamed(type)) {
      const isFirstUse = !this.#seen.has(type.fullName)
      this.#seen.add(type.fullName)
      if (isFirstUse && this.#options.isInlined(type))
        return this.definition(type, namespace, depth)
      const isBare = type.namespace === '' && this.#options.marksNullNamespace !== true
      return isBare ? type.name : relativeName(type, namespace)
    }
    const members: Member[] = [['type', type.kind]]
    if ('items' in type)
      members.push([
        type.kind === 'array' ? 'items' : 'values',
        this.type(type.items, namespace, depth + 1),
      ])
    else if (type.attributes.size === 0) return type.kind
    return objectOf([...members, ...this.#members(type.attributes)])
  }

  definition(type: NamedType, namespace: string, depth: number): JsonObject {
    return objectOf([
      ['type', type.kind === 'record' && type.isError ? 'error' : type.kind],
      ['name', type.name],
      ['namespace', type.namespace === namespace ? undefined : type.namespace],
      ['doc', this.#doc(type)],
      ...this.#content(type, depth),
      ...this.#members(type.attributes),
      ['aliases', this.#aliases(type.aliases)],
    ])
  }

  #content(type: NamedType, depth: number): Member[] {
    switch (type.kind) {
      case 'fixed':
        return [['size', new JsonNumber(String(type.size))]]
      case 'enum':
        return [
          ['symbols', [...type.symbols]],
          ['default', type.default],
        ]
      case 'record':
        return [['fields', type.fields.map(field => this.#field(field, type.namespace, depth + 1))]]
    }
  }

  #field(field: Field, namespace: string, depth: number): JsonObject {
    return objectOf([
      ['name', field.name],
      ['type', this.type(field.type, namespace, depth)],
      ['doc', this.#doc(field)],
      ['default', field.default === undefined ? undefined : this.#value(field.default)],
      ['order', field.order === 'ascending' ? undefined : field.order],
      ['aliases', this.#aliases(field.aliases)],
      ...this.#members(field.attributes),
    ])
  }

  #doc({ doc }: NamedType | Field): string | undefined {
    return this.#options.omitsDocsAndAliases === true ? undefined : doc
  }

  #aliases(aliases: ReadonlySet<string>): string[] | undefined {
    if (aliases.size === 0 || this.#options.omitsDocsAndAliases === true) return undefined
    return this.#options.isNormalized ? [...aliases].sort() : [...aliases]
  }

  #members(object: JsonObject): Member[] {
    const members = [...object].map(([key, value]): Member => [key, this.#value(value)])
    return this.#options.isNormalized ? members.sort(([a], [b]) => (a < b ? -1 : 1)) : members
  }

  #value(value: JsonValue): JsonValue {
    if (value instanceof JsonNumber) return javaNumber(value)
    if (value instanceof Map) return objectOf(this.#members(value))
    return Array.isArray(value) ? value.map(item => this.#value(item)) : value
  }
}

function objectOf(members: readonly Member[]): JsonObject {
  const object: JsonObject = new Map()
  for (const [key, value] of members) if (value !== undefined) object.set(key, value)
  return object
}

/** Integers are exact. Other numbers are doubles in the format of Java's `Double.toString`. */
function javaNumber({ text }: JsonNumber): JsonNumber {
  if (!/[.eE]/.test(text)) return new JsonNumber(text === '-0' ? '0' : text)
  const value = Number(text)
  // Keep the text of a number that overflows a double. Java prints "Infinity" instead, which is not
  // a valid default inside a union or a container.
  if (!Number.isFinite(value)) return new JsonNumber(text)
  const magnitude = Math.abs(value)
  const sign = text.startsWith('-') ? '-' : ''
  // Java chooses the closest number with at least two digits, where JavaScript prints 5e-324.
  if (magnitude === Number.MIN_VALUE) return new JsonNumber(`${sign}4.9E-324`)
  const isPlain = magnitude === 0 || (magnitude >= 1e-3 && magnitude < 1e7)
  const [digits = '', exponent] = (isPlain ? String(magnitude) : magnitude.toExponential()).split(
    'e',
  )
  const mantissa = sign + (digits.includes('.') ? digits : `${digits}.0`)
  return new JsonNumber(isPlain ? mantissa : `${mantissa}E${Number(exponent)}`)
}
