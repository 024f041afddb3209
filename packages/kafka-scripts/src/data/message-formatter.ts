import type { ConsumedRecord } from '@trimaran/client'
import { resolveDeserializer, type Deserializer } from './deserializers.ts'
import { logLine } from './log.ts'
import { lenientBooleanSetting, warnUnsupported } from './settings.ts'

/** Only the records of a share group have a delivery count. */
type PrintedRecord = ConsumedRecord & { readonly deliveryCount?: number }

/** Returns what is printed for a record; empty if nothing is. */
export type Formatter = (record: PrintedRecord) => Uint8Array

export const timestampText = ({ timestampType, timestampMs }: ConsumedRecord): string =>
  timestampMs < 0
    ? 'NO_TIMESTAMP'
    : `${timestampType === 'createTime' ? 'CreateTime' : 'LogAppendTime'}:${timestampMs}`

function deserializerFor(
  settings: ReadonlyMap<string, string>,
  name: string,
): Deserializer | undefined {
  const wanted = settings.get(name)
  if (wanted === undefined || wanted === '') return undefined
  const found = resolveDeserializer(wanted)
  if (found === undefined)
    logLine('ERROR', `Unknown deserializer ${wanted}; printing the raw bytes.`)
  return found
}

const textSettings = [
  'null.literal',
  ...['key', 'line', 'headers'].map(part => `${part}.separator`),
  ...['key', 'value', 'headers'].map(part => `${part}.deserializer`),
]

/**
 * Formats like Kafka's DefaultMessageFormatter: the enabled fields in a fixed order, separated by
 * tabs.
 */
export function messageFormatter(settings: ReadonlyMap<string, string>): Formatter {
  const readBytesSetting = (name: string, defaultValue: string): Buffer =>
    Buffer.from(settings.get(name) ?? defaultValue)
  const separator = readBytesSetting('key.separator', '\t')
  const lineEnd = readBytesSetting('line.separator', '\n')
  const headerSeparator = readBytesSetting('headers.separator', ',')
  const nullLiteral = readBytesSetting('null.literal', 'null')
  const read = (name: string): ((bytes: Uint8Array | null) => Uint8Array) => {
    const deserialize = deserializerFor(settings, name) ?? (bytes => bytes)
    return bytes => (bytes === null ? nullLiteral : deserialize(bytes))
  }
  const keyBytes = read('key.deserializer')
  const valueBytes = read('value.deserializer')
  const headerBytes = read('headers.deserializer')
  const formatHeaders = ({ headers }: ConsumedRecord): Uint8Array[] =>
    headers.length === 0
      ? [Buffer.from('NO_HEADERS')]
      : headers.flatMap(({ key, value }, index) => [
          ...(index === 0 ? [] : [headerSeparator]),
          Buffer.from(`${key}:`),
          headerBytes(value),
        ])
  const parts: readonly (readonly [string, (record: PrintedRecord) => Uint8Array[]])[] = [
    ['print.timestamp', record => [Buffer.from(timestampText(record))]],
    ['print.partition', ({ partition }) => [Buffer.from(`Partition:${partition}`)]],
    ['print.offset', ({ offset }) => [Buffer.from(`Offset:${offset}`)]],
    [
      'print.delivery',
      ({ deliveryCount }) => [Buffer.from(`Delivery:${deliveryCount ?? 'NOT_PRESENT'}`)],
    ],
    [
      'print.epoch',
      ({ leaderEpoch }) => [Buffer.from(`Epoch:${leaderEpoch < 0 ? 'NOT_PRESENT' : leaderEpoch}`)],
    ],
    ['print.headers', formatHeaders],
    ['print.key', ({ key }) => [keyBytes(key)]],
    ['print.value', ({ value }) => [valueBytes(value)]],
  ]
  warnUnsupported(settings, [...textSettings, ...parts.map(([name]) => name)])
  const wanted = parts
    .filter(([name]) => lenientBooleanSetting(settings, name, name === 'print.value'))
    .map(([, part]) => part)
  return record => {
    const pieces: Uint8Array[] = []
    for (const part of wanted) {
      for (const piece of part(record)) pieces.push(piece)
      pieces.push(part === wanted.at(-1) ? lineEnd : separator)
    }
    return Buffer.concat(pieces)
  }
}
