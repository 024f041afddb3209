/** Protobuf's JSON mapping quotes 64-bit integers, which Avro and most JSON write as numbers. */
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { rawNumber } from '@trimaran/common/raw-numbers'

const longTypes: readonly (ScalarType | undefined)[] = [
  ScalarType.INT64,
  ScalarType.UINT64,
  ScalarType.SINT64,
  ScalarType.FIXED64,
  ScalarType.SFIXED64,
]

const mapValues = (object: object, map: (value: unknown, key: string) => unknown): object =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value, key)]))

function unquoteField(field: DescField, json: unknown): unknown {
  const unquote = (each: unknown): unknown => {
    if (field.message !== undefined) return unquoteLongs(field.message, each)
    return longTypes.includes(field.scalar) ? rawNumber(String(each)) : each
  }
  if (field.fieldKind === 'list') return (json as unknown[]).map(unquote)
  return field.fieldKind === 'map' ? mapValues(json as object, unquote) : unquote(json)
}

/** `json` has the schema's field names. The contents of an `Any` are unchanged. */
export function unquoteLongs(type: DescMessage, json: unknown): unknown {
  if (/^google\.protobuf\.U?Int64Value$/.test(type.typeName)) return rawNumber(String(json))
  // The other well-known types have their own JSON forms.
  if (type.typeName.startsWith('google.protobuf.')) return json
  return mapValues(json as object, (value, name) => {
    const field = type.fields.find(each => each.name === name)
    return field === undefined ? value : unquoteField(field, value)
  })
}
