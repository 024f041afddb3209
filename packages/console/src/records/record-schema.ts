/** A schema in the form that decoding needs, whether it comes from a file or a registry. */
import { parseAvro } from '@trimaran/schema/avro'
import type { SchemaSource } from '@trimaran/schema/format'
import { parseProtobuf } from '@trimaran/schema/protobuf'
import type { messageAt, ProtobufSchema } from '@trimaran/schema/protobuf-decoder'

export type Schema =
  | { readonly format: 'avro'; readonly avro: ReturnType<typeof parseAvro> }
  | {
      readonly format: 'protobuf'
      readonly files: ProtobufSchema
      /** Overrides the message indexes of the records. */
      readonly message?: ReturnType<typeof messageAt>
    }
  | { readonly format: 'json' }
  /**
   * No usable schema, for the reason in `problem`. `isAbsent` is true if the schema does not exist,
   * and false if it is invalid or its source is unreachable.
   */
  | { readonly format: 'none'; readonly problem: string; readonly isAbsent: boolean }

export const schemaBytesMax = 1_000_000
export const referencesMax = 50

/** Parses leniently, because records have already been written with the schema. */
export function parseRecordSchema(
  type: 'AVRO' | 'PROTOBUF',
  text: string,
  references: SchemaSource['references'],
): Schema {
  const source = { text, references, isRegistered: true }
  return type === 'AVRO'
    ? { format: 'avro', avro: parseAvro(source) }
    : { format: 'protobuf', files: parseProtobuf(source).files }
}
