/** The type graph of an Avro schema. Recursive records make it cyclic. */
import type { JsonObject, JsonValue } from '../json-text.ts'

export const primitiveKinds = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const

export interface Annotated {
  /** Attributes that do not affect the encoding, including those of logical types. */
  readonly attributes: JsonObject
}

export interface Name {
  readonly name: string
  /** Empty for the null namespace. */
  readonly namespace: string
  readonly fullName: string
}

interface Named extends Name, Annotated {
  readonly doc: string | undefined
  /** In the form that `relativeName` returns for the namespace of this type. */
  readonly aliases: ReadonlySet<string>
}

export interface Field extends Annotated {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | undefined
  /** Null is a default value, and undefined means that there is none. */
  readonly default: JsonValue | undefined
  readonly order: string
  readonly aliases: ReadonlySet<string>
}

export interface RecordType extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  readonly fields: Field[]
  readonly fieldsByName: Map<string, Field>
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly indexes: ReadonlyMap<string, number>
  readonly default: string | undefined
}

interface FixedType extends Named {
  readonly kind: 'fixed'
  readonly size: number
}

export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export type NamedType = RecordType | EnumType | FixedType

export type AvroType =
  | NamedType
  | UnionType
  | (Annotated & { readonly kind: (typeof primitiveKinds)[number] })
  | (Annotated & { readonly kind: 'array' | 'map'; readonly items: AvroType })

export const isNamed = (type: AvroType): type is NamedType => 'fullName' in type

/** Identifies a branch of a union. */
export const branchName = (type: AvroType): string => (isNamed(type) ? type.fullName : type.kind)

/** A name that contains a dot has its own namespace. */
export function qualifyName(text: string, defaultNamespace: string): Name {
  const dot = text.lastIndexOf('.')
  const name = text.slice(dot + 1)
  const namespace = dot < 0 ? defaultNamespace : text.slice(0, dot)
  return { name, namespace, fullName: namespace === '' ? name : `${namespace}.${name}` }
}

const keywords = new Set([...primitiveKinds, 'record', 'enum', 'fixed', 'array', 'map', 'union'])

/** The inverse of `qualifyName`. A leading dot selects the null namespace. */
export function relativeName({ name, namespace, fullName }: Name, from: string): string {
  if (namespace !== from) return `${namespace}.${name}`
  return keywords.has(name) ? fullName : name
}
