/** Formats a record losslessly as one line of JSON, which `trimaran produce -f json` can read. */
import { isUtf8 } from 'node:buffer'
import { printableJson } from '@trimaran/common/printable'
import type { DecodedRecord } from '@trimaran/protocol'
import { toBuffer, type Encoding, type EncodingOptions } from './encodings.ts'
import { OutputBuffer } from './output-buffer.ts'

type LineRecord = DecodedRecord & { readonly topic: string; readonly partition: number }

const members = {
  key: { start: '"key":', encoding: ',"keyEncoding":' },
  value: { start: '"value":', encoding: ',"valueEncoding":' },
}

const quoteText = (text: string): string => printableJson(JSON.stringify(text))

/** Invalid UTF-8 is written as base64, with an extra field that names the encoding. */
function appendBytesFields(
  output: OutputBuffer,
  name: 'key' | 'value',
  bytes: Uint8Array | null,
  preferredEncoding: Encoding,
): void {
  output.append(members[name].start)
  if (bytes === null) return output.append('null')
  if (preferredEncoding === 'text') {
    if (output.tryAppendJsonString(bytes)) return
    if (isUtf8(bytes)) return output.append(quoteText(toBuffer(bytes).toString()))
  }
  const encoding = preferredEncoding === 'text' ? 'base64' : preferredEncoding
  output.append(`"${toBuffer(bytes).toString(encoding)}"${members[name].encoding}"${encoding}"`)
}

/** Returns the fields that a key or value has in a line. */
export function encodeBytesFields(
  name: 'key' | 'value',
  bytes: Uint8Array | null,
  preferredEncoding: Encoding,
): object {
  const output = new OutputBuffer()
  appendBytesFields(output, name, bytes, preferredEncoding)
  return JSON.parse(`{${output.take().toString()}}`) as object
}

/** Consecutive records nearly always have the same topic and partition. */
let lineStart = { topic: '', partition: -1, bytes: new Uint8Array(0) }

/** Writes bytes directly, which is several times as fast as stringifying an object. */
export function appendJsonLine(
  output: OutputBuffer,
  record: LineRecord,
  options: EncodingOptions,
): void {
  const { topic, partition, headers } = record
  if (topic !== lineStart.topic || partition !== lineStart.partition) {
    const text = `{"topic":${quoteText(topic)},"partition":${partition},"offset":`
    lineStart = { topic, partition, bytes: Buffer.from(text) }
  }
  output.append(lineStart.bytes)
  output.append(String(record.offset))
  output.append(',"timestampMs":')
  output.append(String(record.timestampMs))
  output.append(',')
  appendBytesFields(output, 'key', record.key, options.keyEncoding)
  output.append(',')
  appendBytesFields(output, 'value', record.value, options.valueEncoding)
  output.append(',"headers":[')
  for (const [index, { key, value }] of headers.entries()) {
    output.append(`${index === 0 ? '' : ','}{"key":${quoteText(key)},`)
    appendBytesFields(output, 'value', value, 'text')
    output.append('}')
  }
  output.append(']}\n')
}

export function formatJsonLine(record: LineRecord, options: EncodingOptions): string {
  const output = new OutputBuffer()
  appendJsonLine(output, record, options)
  return output.take().toString()
}
