/**
 * Represents an `Any` whose type the schema does not import as `{"@type": URL, "@bytes": BASE64}`.
 * Protobuf's JSON mapping has no form for it, so during the conversion it is packed in a
 * placeholder type with the same fields as `Any`.
 */
import {
  create,
  createFileRegistry,
  type DescMessage,
  fromBinary,
  type Registry,
  toBinary,
} from '@bufbuild/protobuf'
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { type Any, AnySchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { typeOfUrl } from './field-count.ts'
import { findField } from './fields.ts'

export const defaultUrlPrefix = 'type.googleapis.com/'
const placeholderName = 'trimaran.opaque.Any'
const placeholderUrl = defaultUrlPrefix + placeholderName
let placeholder: DescMessage | undefined

function createPlaceholder(): DescMessage | undefined {
  const file = {
    name: 'opaque',
    package: 'trimaran.opaque',
    syntax: 'proto3',
    messageType: [AnySchema.proto],
  }
  return createFileRegistry(create(FileDescriptorSetSchema, { file: [file] })).getMessage(
    placeholderName,
  )
}

/** Copying a registry takes longer than converting a small record. */
const extendedRegistries = new WeakMap<Registry, Registry>()

export function withOpaqueAny(registry: Registry): Registry {
  let extended = extendedRegistries.get(registry)
  if (extended === undefined) {
    extended = {
      ...registry,
      getMessage: name =>
        name === placeholderName
          ? (placeholder ??= createPlaceholder())
          : registry.getMessage(name),
    }
    extendedRegistries.set(registry, extended)
  }
  return extended
}

export const opaqueAnyJson = (url: string, base64: string) => ({
  '@type': placeholderUrl,
  type_url: url,
  value: base64,
})

/** Returns any JSON value other than the placeholder unchanged. */
export function printOpaqueAny(json: unknown): unknown {
  const any = json as Partial<ReturnType<typeof opaqueAnyJson>> | null
  return any?.['@type'] === placeholderUrl ? { '@type': any.type_url, '@bytes': any.value } : json
}

export const wrapUnknownAnys = (type: DescMessage, bytes: Uint8Array, registry: Registry) =>
  replaceUnknownAnys(type, bytes, registry, (any, value) =>
    value.length === 0 ? value : toBinary(AnySchema, { ...any, typeUrl: placeholderUrl, value }),
  )

export const unwrapUnknownAnys = (type: DescMessage, bytes: Uint8Array, registry: Registry) =>
  replaceUnknownAnys(type, bytes, registry, any => any.value)

/** The caller must have limited the depth of the message. */
function replaceUnknownAnys(
  root: DescMessage,
  encoded: Uint8Array,
  registry: Registry,
  replace: (any: Any, bytes: Uint8Array) => Uint8Array,
): Uint8Array {
  type Visitor = (bytes: Uint8Array) => Uint8Array
  const visitFields = (bytes: Uint8Array, visitorOf: (number: number) => Visitor | undefined) => {
    const [reader, writer] = [new BinaryReader(bytes), new BinaryWriter()]
    while (reader.pos < reader.len) {
      const [number, wireType] = reader.tag()
      writer.tag(number, wireType)
      if (wireType === WireType.EndGroup) break
      const visit = visitorOf(number)
      if (visit && wireType === WireType.LengthDelimited) writer.bytes(visit(reader.bytes()))
      else if (visit && wireType === WireType.StartGroup)
        writer.raw(visit(reader.skip(wireType, number)))
      else writer.raw(reader.skip(wireType, number))
    }
    return writer.finish()
  }
  const visitorOfField = (type: DescMessage, number: number): Visitor | undefined => {
    const field = findField(type, number) ?? registry.getExtensionFor(type, number)
    if (field?.message === undefined) return undefined
    const visit = visitMessage.bind(null, field.message)
    if (field.fieldKind !== 'map') return visit
    return entry => visitFields(entry, entryField => (entryField === 2 ? visit : undefined))
  }
  const visitMessage = (type: DescMessage, bytes: Uint8Array): Uint8Array => {
    if (type.typeName !== AnySchema.typeName)
      return visitFields(bytes, number => visitorOfField(type, number))
    const any = fromBinary(AnySchema, bytes)
    const content = typeOfUrl(registry, any.typeUrl)
    if (content === undefined) return replace(any, bytes)
    return toBinary(AnySchema, { ...any, value: visitMessage(content, any.value) })
  }
  return registry.getMessage(AnySchema.typeName) ? visitMessage(root, encoded) : encoded
}
