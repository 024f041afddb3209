/** Messages that begin with their own version, an int16. */
import { codecOf } from '../compile.ts'
import { ProtocolError } from '../errors.ts'
import { Reader } from '../reader.ts'
import { type Decoded, type Encodable, type Message, type Struct, inVersions } from '../schema.ts'
import { Writer } from '../writer.ts'

/** With `sharedWriter`, the result may be a view of its buffer, and should not be kept for long. */
export function encodeVersioned<S extends Struct>(
  definition: Message<S>,
  version: number,
  value: Encodable<S>,
  sharedWriter?: Writer,
): Uint8Array {
  const writer = sharedWriter ?? new Writer()
  writer.int16(version)
  codecOf(definition, version).encode(writer, value)
  return sharedWriter === undefined ? writer.finishAsBytes() : writer.takeBytes()
}

/** @throws ProtocolError if the input is truncated or of a version that is not known */
export function decodeVersioned<S extends Struct>(
  definition: Message<S>,
  encoded: Uint8Array,
): Decoded<S> {
  const reader = new Reader(encoded)
  const version = reader.int16()
  if (!inVersions(definition.versions, version)) {
    throw new ProtocolError(`there is no version ${version} of ${definition.name}`)
  }
  return codecOf(definition, version).decode(reader)
}
