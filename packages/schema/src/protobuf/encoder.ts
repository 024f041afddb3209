/** Encodes Protobuf's JSON mapping as a record. */
import {
  type DescMessage,
  fromBinary,
  fromJson,
  type JsonValue as PlainJson,
  type Registry,
  toBinary,
} from '@bufbuild/protobuf'
import { nestedTypes } from '@bufbuild/protobuf/reflect'
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import { AnySchema } from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { JsonNumber, type JsonObject, type JsonValue, parseJson } from '../json-text.ts'
import { qualify } from './descriptors.ts'
import { orSchemaError } from './errors.ts'
import { recordLimits, typeOfUrl } from './field-count.ts'
import { findField } from './fields.ts'
import type { ProtobufSchema } from './linker.ts'
import { fileWithMessages, indexesOf } from './message-indexes.ts'
import { defaultUrlPrefix, opaqueAnyJson, unwrapUnknownAnys, withOpaqueAny } from './opaque-any.ts'

/**
 * Returns the message indexes followed by the message. The name may omit the package, and an
 * `@type` in the JSON overrides it.
 */
export function jsonToProtobuf(schema: ProtobufSchema, json: string, name?: string): Uint8Array {
  const { registry } = schema
  const value = parseJson(json)
  let type = findMessage(schema, name)
  const label = value instanceof Map && !isWellKnown(type) ? value.get('@type') : undefined
  if (value instanceof Map && typeof label === 'string') {
    type = findMessage(schema, label)
    value.delete('@type')
  }
  const bytes = encodeMessage(type, toPlainJson(value, type, registry), registry)
  return Buffer.concat([encodeIndexes(indexesOf(schema, type)), bytes])
}

/** The first message is abbreviated as a count of 0. */
const firstMessageIndexes = Uint8Array.of(0)

function encodeIndexes(indexes: readonly number[]): Uint8Array {
  if (indexes.length === 1 && indexes[0] === 0) return firstMessageIndexes
  const writer = new BinaryWriter().sint32(indexes.length)
  for (const index of indexes) writer.sint32(index)
  return writer.finish()
}

export function findMessage(schema: ProtobufSchema, name: string | undefined): DescMessage {
  const file = fileWithMessages(schema)
  const [first] = file.messages
  if (first === undefined) throw new SchemaError('the schema defines no message')
  if (name === undefined) return first
  const found = [name.replace(/^\./, ''), qualify(file.proto.package, name)]
    .map(fullName => schema.registry.getMessage(fullName))
    .find(message => message?.file === file)
  if (found !== undefined) return found
  const messages = [...nestedTypes(file)].filter(type => type.kind === 'message')
  const names = messages.slice(0, 10).map(message => message.typeName)
  throw new SchemaError(
    `the schema has no message ${name}; its messages include ${names.join(', ')}`,
  )
}

const encodeMessage = (type: DescMessage, json: PlainJson, registry: Registry): Uint8Array =>
  orSchemaError(() => {
    const message = fromJson(type, json, { registry: withOpaqueAny(registry) })
    return unwrapUnknownAnys(type, toBinary(type, message), registry)
  })

/** Such types can have their own JSON form, which leaves no room for a label. */
const isWellKnown = (type: DescMessage): boolean => type.typeName.startsWith('google.protobuf.')

/** Adds `@type` to a decoded record that could be encoded as another message without an error. */
export function labelIfAmbiguous(schema: ProtobufSchema, type: DescMessage, json: string): string {
  const file = fileWithMessages(schema)
  if (type === file.messages[0] || isWellKnown(type)) return json
  const keys = Object.keys(JSON.parse(json) as object)
  const isAmbiguous = [...nestedTypes(file)].some(
    each => each.kind === 'message' && each !== type && keys.every(key => findField(each, key)),
  )
  return isAmbiguous
    ? `{"@type":"${type.typeName}"${keys.length > 0 ? ',' : ''}${json.slice(1)}`
    : json
}

/** These types hold arbitrary JSON, in which a string cannot stand for a number. */
const isArbitraryJson = (type: DescMessage | undefined): boolean =>
  /^google\.protobuf\.(Struct|Value|ListValue)$/.test(type?.typeName ?? '')

function mapValues(
  object: JsonObject,
  map: (value: JsonValue, key: string) => PlainJson,
): Record<string, PlainJson> {
  let mapped: Record<string, PlainJson> = {}
  for (const [key, value] of object) {
    // Assigning to this key would set the prototype instead of a property.
    if (key === '__proto__') mapped = { ...mapped, [key]: map(value, key) }
    else mapped[key] = map(value, key)
  }
  return mapped
}

/**
 * Converts parsed JSON into the input of `fromJson`. Large integers become strings, which it reads
 * without rounding.
 */
function toPlainJson(root: JsonValue, rootType: DescMessage, registry: Registry): PlainJson {
  let fieldCount = 0
  const convert = (value: JsonValue, type: DescMessage | undefined): PlainJson => {
    if (value instanceof JsonNumber) {
      const number = Number(value.text)
      const isRounded = !Number.isSafeInteger(number) && /^-?\d+$/.test(value.text)
      return isRounded && !isArbitraryJson(type) ? value.text : number
    }
    if (Array.isArray(value)) return value.map(item => convert(item, type))
    if (!(value instanceof Map)) return value
    const url = type?.typeName === 'google.protobuf.Any' ? value.get('@type') : undefined
    const opaque = value.size === 2 ? value.get('@bytes') : undefined
    if (typeof url === 'string' && typeof opaque === 'string') return opaqueAnyJson(url, opaque)
    const actual = typeof url === 'string' ? typeOfUrl(registry, url) : type
    fieldCount += value.size + (actual?.fields.length ?? 0)
    if (fieldCount > recordLimits.fieldsMax)
      throw new SchemaError(`it has more than ${recordLimits.fieldsMax} fields`)
    const json = mapValues(value, (member, key) => {
      if (actual === undefined || isArbitraryJson(actual)) return convert(member, actual)
      const field = findField(actual, key) ?? registry.getExtension(key.slice(1, -1))
      return field?.fieldKind === 'map' && member instanceof Map
        ? mapValues(member, entry => convert(entry, field.message))
        : convert(member, field?.message)
    })
    if (typeof url !== 'string' || url === defaultUrlPrefix + actual?.typeName) return json
    // `fromJson` would replace the URL's prefix with the default one.
    const content = fromBinary(AnySchema, encodeMessage(AnySchema, json, registry)).value
    return opaqueAnyJson(url, Buffer.from(content).toString('base64'))
  }
  return convert(root, rootType)
}
