import { Prng } from '@trimaran/common'
import { describe, expect, test } from 'vitest'
import { readLines } from '../src/lines.ts'

async function* chunksOf(bytes: Buffer, lengths: () => number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length;) {
    const end = at + lengths()
    yield bytes.subarray(at, end)
    at = end
  }
}

async function read(bytes: Buffer, lengths = (): number => bytes.length): Promise<string[]> {
  const lines = await Array.fromAsync(readLines(chunksOf(bytes, lengths)))
  return lines.flat().map(line => line.toString('latin1'))
}

const asLatin1 = (text: string): string => Buffer.from(text).toString('latin1')

describe('the lines of a pipe', () => {
  test('are split at LF, CR LF and CR only', async () => {
    expect(await read(Buffer.from('a\nb\r\nc\rd'))).toEqual(['a', 'b', 'c', 'd'])
    expect(await read(Buffer.from('a\n\n b \n'))).toEqual(['a', '', ' b '])
    const separators = '{"text":"one\u2028two\u2029three\u0085\f"}'
    expect(await read(Buffer.from(`${separators}\n`))).toEqual([asLatin1(separators)])
    expect(await read(Buffer.alloc(0))).toEqual([])
  })

  test('have no byte order mark', async () => {
    expect(await read(Buffer.from('\uFEFFclé\nk2\n'))).toEqual(['clé', 'k2'].map(asLatin1))
  })

  test('are rejected if they start with the byte order mark of UTF-16', async () => {
    const utf16 = Buffer.from('\uFEFFa\nb\n', 'utf16le')
    await expect(read(utf16)).rejects.toThrow('The input is not UTF-8 text')
    await expect(read(utf16.swap16(), () => 1)).rejects.toThrow('The input is not UTF-8 text')
  })

  test('keep the bytes of every other encoding', async () => {
    const bytes = Buffer.from('größe\nzweite', 'latin1')
    expect(await read(bytes)).toEqual(['größe', 'zweite'])
  })

  test('do not depend on chunk boundaries', async () => {
    const prng = new Prng(7)
    const parts = ['\n', '\r', '\r\n', 'a', 'bc', 'ü', '\uFEFF', '\u2028', '']
    for (let round = 0; round < 500; round++) {
      const text = Array.from({ length: prng.between(0, 12) }, () => prng.pick(parts)).join('')
      const expected = text.replace(/^\uFEFF/, '').split(/\r\n|\r|\n/)
      if (expected.at(-1) === '') expected.pop()
      const lines = await read(Buffer.from(text), () => prng.between(1, 4))
      expect({ text, lines }).toEqual({ text, lines: expected.map(asLatin1) })
    }
  })
})
