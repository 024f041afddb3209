/** The Protobuf implementation of `ParsedSchema`. */
import { type ParsedSchema, SchemaError, type SchemaSource } from '../format.ts'
import { builtInFile } from './built-ins.ts'
import { findIncompatibilities } from './compatibility.ts'
import { compile } from './compiler.ts'
import { messageAt, protobufToJson, readMessageIndexes } from './decoder.ts'
import { findMessage, jsonToProtobuf, labelIfAmbiguous } from './encoder.ts'
import { ElementBudget } from './limits.ts'
import type { ProtobufSchema } from './linker.ts'
import { messageIndexKey, messageNames } from './message-indexes.ts'
import { parseFile } from './parser.ts'
import { serializeFile } from './serialized.ts'

export interface ParsedProtobuf extends ParsedSchema {
  /** For decoding records whose message indexes are in a header or absent. */
  readonly files: ProtobufSchema
}

const isProtobuf = (schema: ParsedSchema): schema is ParsedProtobuf => schema.type === 'PROTOBUF'

/** Returns the paths that source text imports, without the built-in files. */
export const listImports = (text: string): string[] =>
  parseFile(text, new ElementBudget(), false).proto.dependency.filter(path => !builtInFile(path))

/** The schema and each of its references can be source text or a base64 file descriptor. */
export function parseProtobuf(source: SchemaSource): ParsedProtobuf {
  const { files, print } = compile(source)
  return {
    type: 'PROTOBUF',
    files,
    canonical: () => print('canonical'),
    normalized: () => print('normalized'),
    equivalenceKey: () => print('key'),
    recordNames: () => messageNames(files),
    messageIndexKey: () => messageIndexKey(files),
    formatted: format => (format === 'serialized' ? serializeFile(files.file.proto) : null),
    incompatibilities(old, options) {
      if (!isProtobuf(old)) throw new SchemaError(`the old schema is ${old.type}, not PROTOBUF`)
      return findIncompatibilities(files.file, old.files.file, options)
    },
    encode: (json, messageName) => jsonToProtobuf(files, json, messageName),
    requireMessage: name => void findMessage(files, name),
    decode(payload, warn, options) {
      const { indexes, rest } = readMessageIndexes(payload)
      const type = messageAt(files, indexes, warn)
      return labelIfAmbiguous(files, type, protobufToJson(files, type, rest, options))
    },
  }
}
