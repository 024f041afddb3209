/**
 * Counts the fields that decoding a message would produce, so that an oversized one can be rejected
 * first. The encoded size is no bound: two bytes can encode a message with a thousand default
 * fields, each of which is allocated and printed.
 */
import { type DescMessage, fromBinary, type Registry } from '@bufbuild/protobuf'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import { AnySchema } from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { findField } from './fields.ts'
import { fieldsPerElement, scanCost } from './limits.ts'

/** The limits of a record. Its decoded fields use at most about 20 MB. */
export const recordLimits = { fieldsMax: 200_000, depthMax: 100 }

export const typeOfUrl = (registry: Registry | undefined, url: string): DescMessage | undefined =>
  registry?.getMessage(url.slice(url.lastIndexOf('/') + 1))

/**
 * Returns the field count, but stops counting soon after it exceeds `fieldsMax`. With a registry,
 * the count includes extensions and the content of `Any`.
 */
export function countFields(
  root: DescMessage,
  encoded: Uint8Array,
  { fieldsMax, depthMax }: typeof recordLimits,
  registry?: Registry,
): number {
  let count = 0
  const visitMessage = (type: DescMessage, bytes: Uint8Array, depth: number): void => {
    visitFields(type, new BinaryReader(bytes), depth)
    if (type.typeName !== AnySchema.typeName || count > fieldsMax) return
    const { typeUrl, value } = fromBinary(AnySchema, bytes)
    const content = typeOfUrl(registry, typeUrl)
    if (content !== undefined) visitMessage(content, value, depth + 1)
  }
  const visitMapEntry = (valueType: DescMessage, reader: BinaryReader, depth: number): void => {
    const before = count
    while (reader.pos < reader.len && count <= fieldsMax) {
      const [number, wireType] = reader.tag()
      if (number === 2) visitMessage(valueType, reader.bytes(), depth)
      else reader.skip(wireType, number)
    }
    // A missing value is decoded as an empty message.
    if (count === before) count += valueType.fields.length
  }
  const visitFields = (type: DescMessage, reader: BinaryReader, depth: number): void => {
    if (depth > depthMax) throw new SchemaError(`it is nested more than ${depthMax} deep`)
    count += type.fields.length
    const extensions = new Set<number>()
    let valueCount = 0
    while (reader.pos < reader.len && count <= fieldsMax) {
      const [number, wireType] = reader.tag()
      if (wireType === WireType.EndGroup) break
      count++
      valueCount++
      const field = findField(type, number) ?? registry?.getExtensionFor(type, number)
      if (field?.kind === 'extension') extensions.add(number)
      if (field?.message === undefined) reader.skip(wireType, number)
      else if (wireType === WireType.StartGroup) visitFields(field.message, reader, depth + 1)
      else if (wireType !== WireType.LengthDelimited) {
        reader.skip(wireType, number)
        count += field.message.fields.length
      } else if (field.fieldKind === 'map')
        visitMapEntry(field.message, new BinaryReader(reader.bytes()), depth + 1)
      else visitMessage(field.message, reader.bytes(), depth + 1)
    }
    count += scanCost(extensions.size, valueCount) * fieldsPerElement
  }
  visitMessage(root, encoded, 0)
  return count
}
