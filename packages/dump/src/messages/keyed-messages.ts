import type { Message, RecordSchema, Struct } from '@trimaran/protocol'

export interface KeyedMessages {
  readonly key: Message
  readonly value: Message
}

/** Keys have one version, without tagged fields. */
export const keyMessage = (name: string, fields: Struct): Message => ({
  name,
  versions: '0',
  flexible: 'none',
  fields,
})

export const valueMessage = <N extends string, S extends Struct>(
  name: N,
  fields: S,
  versions: Message['versions'] = '0',
  flexible: Message['flexible'] = '0+',
): Message<S> & { readonly name: N } => ({ name, versions, flexible, fields })

/** Defines the `<name>Key` and `<name>Value` schemas of a record type that has only version 0. */
const defineKeyedMessages = (
  type: number,
  name: string,
  key: Struct,
  value: Struct,
): [number, KeyedMessages] => [
  type,
  { key: keyMessage(`${name}Key`, key), value: valueMessage(`${name}Value`, value) },
]

/** Reuses the schemas of a record type that Trimaran also writes. */
export const toKeyedMessages = ({
  type,
  name,
  key,
  value,
}: RecordSchema): [number, KeyedMessages] =>
  defineKeyedMessages(type, name, key.fields, value.fields)
