/**
 * Frames and headers. A frame is a 4-byte size followed by that many bytes. Requests use header v1,
 * or v2 with tagged fields in flexible versions. Responses use header v0, or v1 in flexible
 * versions. ApiVersions always uses response header v0, because the client does not yet know which
 * versions the server supports (KIP-511). The client id always has an int16 length.
 */
import { requireBytes, type ResponsePart } from '@trimaran/common'
import { apiByKey, apis } from './apis/index.ts'
import { codecsOf } from './compile.ts'
import { ProtocolError } from './errors.ts'
import { responseElementsMax, Reader } from './reader.ts'
import { type Api, type Decoded, type Encodable, type Struct, isFlexible } from './schema.ts'
import { Writer } from './writer.ts'

export interface RequestHeader {
  readonly apiKey: number
  readonly apiVersion: number
  /** Any int32. The response echoes it. */
  readonly correlationId: number
  readonly clientId: string | null
}

const hasResponseTags = (definition: Api, version: number): boolean =>
  definition.key !== apis.apiVersions.key && isFlexible(definition, version)

/**
 * Reads the header and leaves the reader at the body. The caller must check that the version is
 * supported: an unsupported ApiVersions gets a response, and any other API closes the connection.
 * @throws ProtocolError if the header is truncated or the API key is unknown
 */
export function decodeRequestHeader(reader: Reader): RequestHeader {
  const apiKey = reader.int16()
  const apiVersion = reader.int16()
  const correlationId = reader.int32()
  const definition = apiByKey(apiKey)
  if (definition === undefined) throw new ProtocolError(`api key ${apiKey} is not known`)
  const clientId = reader.nullableString()
  if (isFlexible(definition, apiVersion)) reader.skipTags()
  return { apiKey, apiVersion, correlationId, clientId }
}

/**
 * Returns a complete frame. Large `records` and `bytes` are not copied into it: do not change them
 * until it is sent.
 */
export function encodeRequest<Q extends Struct, R extends Struct>(
  definition: Api<Q, R>,
  version: number,
  header: { readonly correlationId: number; readonly clientId: string | null },
  body: Encodable<Q>,
): readonly Uint8Array[] {
  const writer = new Writer()
  writer.int32(0)
  writer.int16(definition.key)
  writer.int16(version)
  writer.int32(header.correlationId)
  writer.nullableString(header.clientId)
  if (isFlexible(definition, version)) writer.uvarint(0)
  codecsOf(definition).request(version).encode(writer, body)
  return requireBytes(writer.finishFrame())
}

/**
 * Returns a complete frame. Large `records` and `bytes` are not copied into it: do not change them
 * until it is sent.
 */
export function encodeResponse<Q extends Struct, R extends Struct>(
  definition: Api<Q, R>,
  version: number,
  correlationId: number,
  body: Encodable<R>,
): readonly ResponsePart[] {
  const writer = responseWriter(definition, version, correlationId)
  codecsOf(definition).response(version).encode(writer, body)
  return writer.finishFrame()
}

/** Returns a writer that is positioned at the body of a response frame. */
export function responseWriter(
  definition: Api,
  version: number,
  correlationId: number,
  writer = new Writer(),
): Writer {
  writer.int32(0)
  writer.int32(correlationId)
  if (hasResponseTags(definition, version)) writer.uvarint(0)
  return writer
}

/**
 * Returns a Reader for a response frame without its size prefix, limited to `responseElementsMax`
 * array elements.
 */
export const responseReader = (frame: Uint8Array): Reader =>
  new Reader(frame, 0, frame.length, responseElementsMax)

/**
 * Decodes the header and body of a response. The reader must be positioned after the size prefix.
 */
export function decodeResponse<Q extends Struct, R extends Struct>(
  definition: Api<Q, R>,
  version: number,
  reader: Reader,
): { readonly correlationId: number; readonly body: Decoded<R> } {
  const correlationId = reader.int32()
  if (hasResponseTags(definition, version)) reader.skipTags()
  return { correlationId, body: codecsOf(definition).response(version).decode(reader) }
}
