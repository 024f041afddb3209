import { parseAvro } from './avro/avro-schema.ts'
import type { ParsedSchema, SchemaSource, SchemaType } from './format.ts'
import { parseJsonSchema } from './json-schema/json-schema.ts'
import { parseProtobuf } from './protobuf/protobuf-schema.ts'

const parsers = { AVRO: parseAvro, JSON: parseJsonSchema, PROTOBUF: parseProtobuf }

/** @throws SchemaError */
export const parseSchema = (type: SchemaType, source: SchemaSource): ParsedSchema =>
  parsers[type](source)
