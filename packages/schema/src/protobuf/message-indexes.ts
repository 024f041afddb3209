/**
 * A record names its message type by position. Clients disagree on whether map entry types count.
 * As in Confluent's Java deserializer, they count only if the schema's text declares them as
 * messages.
 */
import type { DescFile, DescMessage } from '@bufbuild/protobuf'
import type { DescriptorProto } from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { isMapEntry, qualify, scopesOf } from './descriptors.ts'
import type { ProtobufSchema } from './linker.ts'

/** As in Confluent's Java client, a file that only re-exports another has that file's messages. */
export function fileWithMessages({ file }: ProtobufSchema): DescFile {
  const isWrapper = file.messages.length === 0 && file.proto.publicDependency.length === 1
  const [imported, ...others] = file.dependencies
  return isWrapper && imported !== undefined && others.length === 0 ? imported : file
}

const isDeclaredIn =
  (schema: ProtobufSchema) =>
  (type: DescriptorProto): boolean =>
    schema.implicitMapEntries?.has(type) !== true

export const indexesOf = (schema: ProtobufSchema, { parent, file, proto }: DescMessage): number[] =>
  parent === undefined
    ? [file.proto.messageType.indexOf(proto)]
    : [
        ...indexesOf(schema, parent),
        parent.proto.nestedType.filter(isDeclaredIn(schema)).indexOf(proto),
      ]

/** The full names of the messages that a record can contain. */
export const messageNames = (schema: ProtobufSchema): string[] =>
  scopesOf(fileWithMessages(schema).proto).flatMap(({ name, messages }) =>
    messages.filter(type => !isMapEntry(type)).map(type => qualify(name, type.name)),
  )

/** Lists the messages whose index is shifted by declared map entry types. */
export const messageIndexKey = (schema: ProtobufSchema): string =>
  scopesOf(schema.file.proto)
    .flatMap(({ name, messages }) =>
      [...messages.filter(isDeclaredIn(schema)).entries()]
        .filter(([, type]) => !isMapEntry(type))
        .filter(([index], indexWithoutEntries) => index !== indexWithoutEntries)
        .map(([index, type]) => `${qualify(name, type.name)}=${index}`),
    )
    .join()

/**
 * Returns the message type that a record's indexes select. Generated code counts all map entry
 * types, and Confluent's JavaScript client none. Those numberings are fallbacks, and `warn` is
 * called if one of them selects another type.
 */
export function messageAt(
  schema: ProtobufSchema,
  indexes: readonly number[],
  warn?: (problem: string) => void,
): DescMessage {
  const { proto } = fileWithMessages(schema)
  const find = (isCounted: (type: DescriptorProto) => boolean): DescMessage | undefined => {
    let siblings = proto.messageType
    let name = proto.package
    for (const index of indexes) {
      const type = siblings[index]
      if (type === undefined || isMapEntry(type)) return undefined
      name = qualify(name, type.name)
      siblings = type.nestedType.filter(isCounted)
    }
    return schema.registry.getMessage(name)
  }
  const candidates = [find(isDeclaredIn(schema)), find(() => true), find(type => !isMapEntry(type))]
  const [message, other] = new Set(candidates.filter(each => each !== undefined))
  if (message === undefined)
    throw new SchemaError(`there is no message at the indexes ${indexes.join(', ')}`)
  if (other !== undefined)
    warn?.(
      `${message.typeName} may be ${other.typeName}, because clients number nested messages after a map field differently`,
    )
  return message
}
