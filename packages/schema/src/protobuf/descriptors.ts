/** Models a `.proto` file as a descriptor and the parts of the source that it cannot hold. */
import { isFieldSet, ScalarType } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProtoSchema,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
} from '@bufbuild/protobuf/wkt'
import type { Option } from './option-text.ts'

export interface Import {
  readonly path: string
  readonly modifier: 'public' | 'weak' | null
}

export interface SourceFile {
  readonly proto: FileDescriptorProto
  /** Includes missing imports, which linking removes from the descriptor. */
  readonly imports: readonly Import[]
  /** The options of each part of the descriptor, including undeclared ones. */
  readonly options: Map<object, Option[]>
  /** Map entry types that are declared as messages with `option map_entry = true`. */
  readonly explicitMapEntries: Set<DescriptorProto>
}

export const fieldNumberMax = 2 ** 29 - 1
export const int32Max = 2 ** 31 - 1

export const scalarTypes: ReadonlyMap<string, FieldType> = new Map(
  Object.entries(ScalarType)
    .filter(([, type]) => typeof type === 'number')
    .map(([name, type]) => [name.toLowerCase(), Number(type)]),
)

export const typeText = (field: FieldDescriptorProto): string =>
  field.typeName || FieldType[field.type].toLowerCase()

export const qualify = (scope: string, name: string): string =>
  scope === '' ? name : `${scope}.${name}`

export const defaultJsonName = (name: string): string =>
  name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase())

export const mapEntryName = (fieldName: string): string =>
  `${defaultJsonName(`_${fieldName}`)}Entry`

export const isMapEntry = (message: DescriptorProto): boolean => message.options?.mapEntry === true

export const isSet = (
  field: FieldDescriptorProto,
  property: 'defaultValue' | 'jsonName' | 'oneofIndex' | 'type',
): boolean => isFieldSet(field, FieldDescriptorProtoSchema.field[property])

/** Excludes the synthetic oneof of an `optional` field in proto3. */
export const isInOneof = (field: FieldDescriptorProto): boolean =>
  isSet(field, 'oneofIndex') && !field.proto3Optional

export function importsOf(file: FileDescriptorProto): Import[] {
  const modifiers = new Map([
    ...file.weakDependency.map(index => [index, 'weak'] as const),
    ...file.publicDependency.map(index => [index, 'public'] as const),
  ])
  return file.dependency.map((path, index) => ({ path, modifier: modifiers.get(index) ?? null }))
}

export function setImports(file: FileDescriptorProto, imports: readonly Import[]): void {
  const indexesOf = (selectedModifier: Import['modifier']): number[] =>
    imports.flatMap(({ modifier }, index) => (modifier === selectedModifier ? [index] : []))
  file.dependency = imports.map(({ path }) => path)
  file.publicDependency = indexesOf('public')
  file.weakDependency = indexesOf('weak')
}

/** The top level of a file, or the body of a message. */
export interface Scope {
  /** The full name of the package or message. */
  readonly name: string
  readonly owner: FileDescriptorProto | DescriptorProto
  readonly message: DescriptorProto | null
  readonly messages: readonly DescriptorProto[]
  readonly enums: readonly EnumDescriptorProto[]
}

export const fileScope = (file: FileDescriptorProto): Scope => ({
  name: file.package,
  owner: file,
  message: null,
  messages: file.messageType,
  enums: file.enumType,
})

export const messageScope = (outer: Scope, message: DescriptorProto): Scope => ({
  name: qualify(outer.name, message.name),
  owner: message,
  message,
  messages: message.nestedType,
  enums: message.enumType,
})

/** Returns outer scopes before inner ones. */
export function scopesOf(file: FileDescriptorProto): Scope[] {
  const scopes = [fileScope(file)]
  for (const scope of scopes)
    for (const message of scope.messages) scopes.push(messageScope(scope, message))
  return scopes
}
