import { isUtf8 } from 'node:buffer'
import { printableJson } from '@trimaran/common/printable'
import { expect, test } from 'vitest'
import { OutputBuffer } from '../src/output-buffer.ts'
import { formatJsonLine } from '../src/record-line.ts'

const asText = { keyEncoding: 'text', valueEncoding: 'text' } as const
const samples = [
  ...Array.from({ length: 256 }, (_, byte) => Buffer.of(0x61, byte, 0x62)),
  ...['', '\uFEFFü\u009b\u2028\uFFFD😀', '"\\'.repeat(2000)].map(text => Buffer.from(text)),
]
const fields = (name: string, bytes: Buffer) =>
  isUtf8(bytes)
    ? { [name]: String(bytes) }
    : { [name]: bytes.toString('base64'), [`${name}Encoding`]: 'base64' }

test('a line equals the output of JSON.stringify, with terminal controls escaped', () => {
  for (const [offset, bytes] of samples.entries()) {
    const start = { topic: `t${offset % 2}`, partition: offset % 3, offset, timestampMs: -1 }
    const headers = [bytes, null].map(value => ({ key: String(bytes), value }))
    const expected = {
      ...start,
      ...fields('key', bytes),
      ...fields('value', bytes),
      headers: [{ key: String(bytes), ...fields('value', bytes) }, headers[1]],
    }
    expect(formatJsonLine({ ...start, key: bytes, value: bytes, headers }, asText)).toBe(
      `${printableJson(JSON.stringify(expected))}\n`,
    )
  }
})

test('an output buffer keeps its contents when it grows, and is empty after take', () => {
  const output = new OutputBuffer()
  const texts = ['a', 'aü', '→'.repeat(1000), '\u007f']
  for (const text of texts) output.append(text)
  output.append(Buffer.from('x'.repeat(5000)))
  expect(String(output.take())).toBe(texts.join('') + 'x'.repeat(5000))
  expect(output.length).toBe(0)
})
