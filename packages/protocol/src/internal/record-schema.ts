/**
 * A type of record in a coordinator's topic. Its key begins with the type (int16), its value with a
 * version (int16).
 */
import { type Decoded, type Encodable, type Message, type Struct, message } from '../schema.ts'
import { decodeVersioned, encodeVersioned } from './versioned.ts'

/**
 * The decoders throw ProtocolError if the bytes are truncated, or are of another type or version.
 */
export interface RecordSchema<K extends Struct = Struct, V extends Struct = Struct> {
  readonly type: number
  /** Kafka's name, without `Key` and `Value`. */
  readonly name: string
  readonly key: Message<K>
  readonly value: Message<V>
  encodeKey(key: Encodable<K>): Uint8Array
  encodeValue(value: Encodable<V>): Uint8Array
  decodeKey(key: Uint8Array): Decoded<K>
  /** Byte fields are views of `value`. */
  decodeValue(value: Uint8Array): Decoded<V>
}

export type RecordValueOf<R> = R extends RecordSchema<infer _K, infer V> ? Decoded<V> : never

export function recordSchema<const K extends Struct, const V extends Struct>(definition: {
  readonly type: number
  readonly name: string
  readonly key: K
  readonly value: V
}): RecordSchema<K, V> {
  const { type, name } = definition
  const key = message({
    name: `${name}Key`,
    versions: `${type}`,
    flexible: 'none',
    fields: definition.key,
  })
  const value = message({
    name: `${name}Value`,
    versions: '0',
    flexible: '0+',
    fields: definition.value,
  })
  return {
    type,
    name,
    key,
    value,
    encodeKey: fields => encodeVersioned(key, type, fields),
    encodeValue: fields => encodeVersioned(value, 0, fields),
    decodeKey: encoded => decodeVersioned(key, encoded),
    decodeValue: encoded => decodeVersioned(value, encoded),
  }
}
