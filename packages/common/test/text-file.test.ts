import { expect, test } from 'vitest'
import { decodeTextFile } from '../src/text/text-file.ts'

const text = 'log.dirs=/données\r\nnode.id=3\n'
const utf16 = (value: string): Buffer => Buffer.from(value, 'utf16le')

test.each([text, '', 'a', '\uFFFD'])('%j is read with or without a byte order mark', value => {
  expect(decodeTextFile(Buffer.from(value))).toBe(value)
  expect(decodeTextFile(Buffer.from(`\uFEFF${value}`))).toBe(value)
})

test.each([
  ['UTF-16, as Windows PowerShell writes it', utf16(`\uFEFF${text}`)],
  ['big-endian UTF-16', utf16(`\uFEFF${text}`).swap16()],
  ['UTF-16 that is also valid UTF-8', utf16('node.id=3')],
  ['big-endian UTF-16 that is also valid UTF-8', utf16('node.id=3').swap16()],
  ['UTF-16 that was appended to UTF-8', Buffer.concat([Buffer.from(text), utf16('a=b')])],
  ['Windows-1252', Buffer.from(text, 'latin1')],
  ['a truncated character', Buffer.from('é').subarray(0, 1)],
])('%s is rejected with the name of the file and advice', (_, bytes) => {
  expect(() => decodeTextFile(bytes, 'a.properties')).toThrow(
    /^a\.properties is not UTF-8 text\..*Set-Content -Encoding utf8/,
  )
})
