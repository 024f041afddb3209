import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { payloads } from '../src/payload.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-payload-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

function valuesOf(content: Buffer): readonly Buffer[] {
  const payloadFile = join(scratch, 'values.txt')
  writeFileSync(payloadFile, content)
  return payloads({ payloadFile })
}

test.each([
  ['a byte-order mark', Buffer.from('\uFEFFä\nb\n')],
  ['CR LF', Buffer.from('ä\r\nb\r\n')],
  ['CR alone', Buffer.from('ä\rb')],
])('a payload file with %s gives its lines', (_, content) => {
  expect(valuesOf(content).map(String)).toEqual(['ä', 'b'])
})

test('a payload file in UTF-16 is rejected', () => {
  expect(() => valuesOf(Buffer.from('\uFEFFa\n', 'utf16le'))).toThrow('values.txt is not UTF-8')
})

test('binary bytes in a payload file are preserved', () => {
  expect(valuesOf(Buffer.of(0, 0xe4, 0xff))).toEqual([Buffer.of(0, 0xe4, 0xff)])
})
