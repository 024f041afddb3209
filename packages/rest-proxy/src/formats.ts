/** The formats in which a request can embed its keys and values. */
import { codes, ProxyError, quote } from './errors.ts'

export const schemaTypes = { avro: 'AVRO', jsonschema: 'JSON', protobuf: 'PROTOBUF' } as const
export type SchemaFormat = keyof typeof schemaTypes
export type Format = 'json' | 'binary' | SchemaFormat

/**
 * Version 1 has the same produce request, and Confluent's Node.js client still sends it. Confluent
 * once read `application/json` as binary too, which silently decodes a value such as "test".
 * A page on another origin can send none of these types without a CORS preflight, which fails.
 */
const contentTypePattern =
  /^application\/vnd\.kafka(?:\.(json|binary|avro|jsonschema|protobuf))?\.v[12]\+json\s*(?:;|$)/

export function formatOf(contentType: string): Format {
  const match = contentTypePattern.exec(contentType.toLowerCase())
  if (match !== null) return (match[1] ?? 'binary') as Format
  throw new ProxyError(
    codes.wrongContentType,
    `The Content-Type ${quote(contentType)} names no format. Send application/vnd.kafka.json.v2+json, with binary, avro, jsonschema or protobuf in place of json for the other formats.`,
  )
}

export const textOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()

/** Returns null unless `json` is a base64 string. It may have line breaks. */
export function decodeBase64(json: Uint8Array): Uint8Array | null {
  const text = textOf(json)
  if (!text.startsWith('"')) return null
  try {
    return Uint8Array.fromBase64(JSON.parse(text) as string)
  } catch (error) {
    if (error instanceof SyntaxError) return null
    throw error
  }
}
