/**
 * Finds the fields of a message in constant time. @bufbuild/protobuf offers only a list of them.
 */
import type { DescField, DescMessage } from '@bufbuild/protobuf'
import { FieldDescriptorProto_Type as FieldType } from '@bufbuild/protobuf/wkt'

const indexes = new WeakMap<DescMessage, Map<number | string, DescField>>()

/** `key` is a field's number, its name, its JSON name or the name of a group. */
export function findField(type: DescMessage, key: number | string): DescField | undefined {
  let index = indexes.get(type)
  if (index === undefined) {
    index = new Map()
    for (const field of type.fields) {
      index.set(field.jsonName, field)
      if (field.proto.type === FieldType.GROUP && field.message)
        index.set(field.message.name, field)
    }
    for (const field of type.fields) index.set(field.number, field).set(field.name, field)
    indexes.set(type, index)
  }
  return index.get(key)
}
