/** Formats a record losslessly as one line of JSON, which `trimaran produce -f json` can read. */
import { isUtf8 } from 'node:buffer'
import { printableJson } from '@trimaran/common/printable'
import type { DecodedRecord } from '@trimaran/protocol'
import { toBuffer, type Encoding, type EncodingOptions } from './encodings.ts'

/** Invalid UTF-8 is written as base64, with an extra field that names the encoding. */
export function encodeBytesFields(
  name: 'key' | 'value',
  bytes: Uint8Array | null,
  preferredEncoding: Encoding,
): object {
  if (bytes === null) return { [name]: null }
  if (preferredEncoding === 'text' && isUtf8(bytes)) return { [name]: toBuffer(bytes).toString() }
  const encoding = preferredEncoding === 'text' ? 'base64' : preferredEncoding
  return { [name]: toBuffer(bytes).toString(encoding), [`${name}Encoding`]: encoding }
}

export function formatJsonLine(
  record: DecodedRecord & { readonly topic: string; readonly partition: number },
  options: EncodingOptions,
): string {
  const { topic, partition, offset, timestampMs } = record
  const json = {
    topic,
    partition,
    offset,
    timestampMs,
    ...encodeBytesFields('key', record.key, options.keyEncoding),
    ...encodeBytesFields('value', record.value, options.valueEncoding),
    headers: record.headers.map(({ key, value }) => ({
      key,
      ...encodeBytesFields('value', value, 'text'),
    })),
  }
  return `${printableJson(JSON.stringify(json))}\n`
}
