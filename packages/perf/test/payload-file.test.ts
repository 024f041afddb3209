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
  ['UTF-16 and CR LF', Buffer.from('\uFEFFä\r\nb\r\n', 'utf16le')],
  ['CR alone', Buffer.from('ä\rb')],
])('a payload file with %s gives its lines', (_, content) => {
  expect(valuesOf(content).map(String)).toEqual(['ä', 'b'])
})

test('binary bytes in a payload file are preserved', () => {
  expect(valuesOf(Buffer.of(0, 0xe4, 0xff))).toEqual([Buffer.of(0, 0xe4, 0xff)])
})
