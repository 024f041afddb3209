import {
  inVersions,
  ProtocolError,
  Reader,
  type Field,
  type Message,
  type Struct,
} from '@trimaran/protocol'
import { formatJavaDouble } from './java-decimal.ts'

/**
 * Formats a message as the JSON that Kafka's tools print: fields in schema order, bytes in Base64,
 * and only the tagged fields that differ from their default. It works directly on the bytes, since
 * an int64 may not fit in a JavaScript number.
 * @throws ProtocolError if the bytes do not match the schema
 */
export function formatMessage(definition: Message, version: number, reader: Reader): string {
  if (!inVersions(definition.versions, version)) {
    throw new ProtocolError(`there is no version ${version} of ${definition.name}`)
  }
  const isFlexible = inVersions(definition.flexible, version)
  return structText(definition.fields, { version, isFlexible, reader })
}

interface Context {
  readonly version: number
  readonly isFlexible: boolean
  readonly reader: Reader
}

function structText(fields: Struct, context: Context): string {
  const { reader, version, isFlexible } = context
  const texts = new Map<string, string>()
  const names = Object.keys(fields).filter(name => {
    const { since } = fields[name]!.facts
    return since === undefined || inVersions(since, version)
  })
  for (const name of names) {
    const field = fields[name]!
    if (field.facts.tag === undefined) texts.set(name, valueText(field, context))
  }
  for (let left = isFlexible ? reader.uvarint() : 0; left > 0; left--) {
    const tag = reader.uvarint()
    const outerEnd = reader.openTag()
    const name = names.find(each => fields[each]!.facts.tag === tag)
    if (name !== undefined) texts.set(name, taggedText(fields[name]!, context))
    reader.closeTag(outerEnd)
  }
  const members = names.filter(name => texts.has(name))
  return `{${members.map(name => `"${name}":${texts.get(name)}`).join(',')}}`
}

/** The null marker of a nullable struct is a varint in a tagged field, and an int8 elsewhere. */
function taggedText(field: Field, context: Context): string {
  const { wire, facts } = field
  if (facts.nullable === undefined || typeof wire !== 'object' || 'array' in wire) {
    return valueText(field, context)
  }
  return context.reader.uvarint() === 0 ? 'null' : structText(wire.struct, context)
}

function valueText(field: Field, context: Context): string {
  const { reader, version, isFlexible } = context
  const { wire, facts } = field
  const mayBeNull = facts.nullable !== undefined && inVersions(facts.nullable, version)
  if (typeof wire === 'object' && 'struct' in wire) {
    return mayBeNull && reader.int8() < 0 ? 'null' : structText(wire.struct, context)
  }
  if (typeof wire === 'object') {
    const count = isFlexible ? reader.compactNullableArrayLength(1) : reader.nullableArrayLength(1)
    if (count < 0) return nullText(mayBeNull)
    const elements: string[] = []
    while (elements.length < count) elements.push(valueText(wire.array, context))
    return `[${elements.join(',')}]`
  }
  switch (wire) {
    case 'string': {
      const text = isFlexible ? reader.compactNullableString() : reader.nullableString()
      return text === null ? nullText(mayBeNull) : quoted(text)
    }
    case 'bytes':
    case 'records': {
      const bytes = isFlexible ? reader.compactNullableBytes() : reader.nullableBytes()
      return bytes === null ? nullText(mayBeNull) : `"${Buffer.from(bytes).toString('base64')}"`
    }
    case 'int64':
    case 'saturatedInt64':
      return String(Buffer.from(reader.view(8)).readBigInt64BE())
    case 'uuid':
      return `"${reader.uuid()}"`
    case 'float64':
      return doubleText(reader.float64())
    case 'boolean':
    case 'int8':
    case 'int16':
    case 'uint16':
    case 'int32':
    case 'uint32':
      return String(reader[wire]())
  }
}

const doubleText = (value: number): string =>
  Number.isFinite(value) ? formatJavaDouble(value) : `"${value}"`

function nullText(mayBeNull: boolean): string {
  if (!mayBeNull) throw new ProtocolError('a non-nullable field is null')
  return 'null'
}

/**
 * Quotes as JSON.stringify does, but escapes control characters in capital hex digits, as Kafka's
 * tools do.
 */
export function quoted(text: string): string {
  return JSON.stringify(text).replaceAll(/\\(?:u[0-9a-f]{4}|.)/g, escape =>
    escape.length > 2 ? `\\u${escape.slice(2).toUpperCase()}` : escape,
  )
}
