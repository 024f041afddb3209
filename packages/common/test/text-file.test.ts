import { expect, test } from 'vitest'
import { decodeTextFile } from '../src/text/text-file.ts'

const text = 'log.dirs=/données\r\nnode.id=3\n'
const utf16be = (value: string): Buffer => Buffer.from(value, 'utf16le').swap16()

test.each([
  { name: 'UTF-8', bytes: Buffer.from(text) },
  { name: 'UTF-8 with a byte-order mark', bytes: Buffer.from(`\uFEFF${text}`) },
  { name: 'UTF-16, as PowerShell writes it', bytes: Buffer.from(`\uFEFF${text}`, 'utf16le') },
  { name: 'UTF-16 without a byte-order mark', bytes: Buffer.from(text, 'utf16le') },
  { name: 'big-endian UTF-16', bytes: utf16be(`\uFEFF${text}`) },
  { name: 'big-endian UTF-16 without a byte-order mark', bytes: utf16be(text) },
  { name: 'Latin-1, as Java reads its properties', bytes: Buffer.from(text, 'latin1') },
])('$name', ({ bytes }) => {
  expect(decodeTextFile(bytes)).toBe(text)
})

test('short files are text, too', () => {
  expect(['', 'a', 'ab'].map(short => decodeTextFile(Buffer.from(short)))).toEqual(['', 'a', 'ab'])
})
