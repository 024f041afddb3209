import { Readable } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createInputReader } from '../src/records/input.ts'

test('lines with NUL bytes are sent unchanged, with one warning about UTF-16', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const encodings = { keyEncoding: 'text', valueEncoding: 'text' } as const
  const read = createInputReader({ format: 'lines', header: [], ...encodings })
  const input = Readable.from([Buffer.from('a\nb', 'utf16le')])
  const records = (await Array.fromAsync(read(input), chunk => [...chunk])).flat()
  expect(records.map(({ value }) => String(value))).toEqual(['a\0', '\0b\0'])
  expect(write.mock.calls).toEqual([[expect.stringMatching(/Line 1 contains a NUL.*UTF-16/s)]])
})
