import { expect, onTestFinished, test, vi } from 'vitest'
import { RecordWriter } from '../src/records/record-writer.ts'

/** Writes lines of 100 bytes to a stdout that is closed after `writesMax` writes. */
async function writeRecords(count: number, writesMax: number) {
  const sizes: number[] = []
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((bytes, done) => {
    const isOpen = sizes.length < writesMax
    if (isOpen) sizes.push(bytes.length)
    done(isOpen ? null : new Error('EPIPE'))
    return true
  })
  onTestFinished(() => write.mockRestore())
  const line = Buffer.alloc(100)
  let reported = 0
  const writer = new RecordWriter(
    (_, output) => output.append(line),
    records => (reported += records.length),
  )
  for (let offset = 0; offset < count; offset++) {
    writer.add({ offset }, { offset })
    if (writer.isFull && !(await writer.flush())) break
  }
  await writer.flush()
  return { sizes, reported }
}

test('the first records are written one by one, and later ones a pipe buffer at a time', async () => {
  const { sizes, reported } = await writeRecords(50_000, Infinity)
  expect(new Set(sizes.slice(0, 64))).toEqual(new Set([100]))
  expect(Math.max(...sizes)).toBe(65_600)
  expect(reported).toBe(50_000)
})

test('the records of a failed write are not reported as written', async () => {
  const { sizes, reported } = await writeRecords(50_000, 200)
  expect(sizes).toHaveLength(200)
  expect(100 * reported).toBe(sizes.reduce((sum, size) => sum + size))
})
