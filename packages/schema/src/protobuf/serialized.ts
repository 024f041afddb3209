/** Schemas as base64 `FileDescriptorProto`s, which the Python and JavaScript clients exchange. */
import { clone, fromBinary, toBinary } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import { schemaDepthMax, SchemaError } from '../format.ts'
import { importsOf, isMapEntry, isSet, qualify, scopesOf, type SourceFile } from './descriptors.ts'
import { orSchemaError } from './errors.ts'
import { countFields } from './field-count.ts'
import {
  checkTextLength,
  type ElementBudget,
  elementsPerType,
  fieldsPerElement,
  nameLengthMax,
} from './limits.ts'

/**
 * The nesting limit for a descriptor. The extra levels are for the file itself, and for the enums,
 * values and options of the deepest message.
 */
const depthMax = schemaDepthMax + 10

/**
 * True if the text looks like base64 rather than source. Source with any declaration contains a
 * semicolon or a brace, which base64 does not.
 */
export const isSerialized = (text: string): boolean => /^\s*\w[\w+/=\s-]*$/.test(text)

export function deserializeFile(text: string, budget: ElementBudget): SourceFile {
  checkTextLength(text.length)
  const bytes = Buffer.from(text, 'base64')
  const problem = 'the text is neither Protobuf source nor a valid base64 file descriptor'
  const limits = { depthMax, fieldsMax: budget.remaining * fieldsPerElement }
  const count = orSchemaError(() => countFields(FileDescriptorProtoSchema, bytes, limits), problem)
  budget.spend(count / fieldsPerElement)
  const options = { recursionLimit: depthMax, readUnknownFields: true }
  const proto = orSchemaError(() => fromBinary(FileDescriptorProtoSchema, bytes, options), problem)
  // Reject a descriptor without content: a short word can happen to be valid base64 of unknown
  // fields.
  const contents = [proto.name, proto.syntax, proto.messageType, proto.enumType, proto.dependency]
  if (contents.every(content => content.length === 0)) throw new SchemaError(problem)
  const scopes = scopesOf(proto)
  for (const types of [proto.service, ...scopes.flatMap(each => [each.messages, each.enums])])
    budget.spend(types.length * (elementsPerType - 1))
  checkPrintable(proto)
  const explicitMapEntries = new Set(scopes.flatMap(each => leadingEntries(each.messages)))
  return { proto, imports: importsOf(proto), options: new Map(), explicitMapEntries }
}

/**
 * Returns the map entry types that precede another message. These must be printed as explicit
 * messages: Confluent's Java client derives message indexes from the text and does not count
 * `map<K, V>`, so the index of the later message would otherwise change.
 */
function leadingEntries(messages: readonly DescriptorProto[]): DescriptorProto[] {
  const end = messages.findLastIndex(message => !isMapEntry(message)) + 1
  return messages.slice(0, end).filter(isMapEntry)
}

/**
 * Checks that the package name and field types can be printed as source. @bufbuild/protobuf checks
 * the other names when it builds the descriptors.
 */
function checkPrintable(file: FileDescriptorProto): void {
  if (file.package.length > nameLengthMax || !/^[\w.]*$/.test(file.package))
    throw new SchemaError('the package name is invalid')
  for (const { name, owner, message } of scopesOf(file)) {
    for (const field of [...(message?.field ?? []), ...owner.extension]) {
      const isNamed = [FieldType.MESSAGE, FieldType.ENUM, FieldType.GROUP].includes(field.type)
      const isScalar = isSet(field, 'type') && field.type in FieldType && !isNamed
      if ((field.typeName === '' && !isScalar) || !(field.label in Label))
        throw new SchemaError(`the field ${qualify(name, field.name)} has no valid type or label`)
    }
  }
}

export function serializeFile(file: FileDescriptorProto): string {
  const copy = clone(FileDescriptorProtoSchema, file)
  // A schema has no file name. Confluent's registry uses the same placeholder.
  copy.name = 'default'
  return Buffer.from(toBinary(FileDescriptorProtoSchema, copy)).toString('base64')
}
