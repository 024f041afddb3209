import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { MessagePort } from 'node:worker_threads'
import { expect, onTestFinished, test, vi } from 'vitest'
import { TimedFs } from '../src/timed-fs.ts'

test('a small file is written and read without copying the buffer pool', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-timed-fs-'))
  const post = vi.spyOn(MessagePort.prototype, 'postMessage')
  onTestFinished(() => {
    post.mockRestore()
    rmSync(directory, { recursive: true })
  })
  const { calls } = new TimedFs(directory, 60_000)
  const path = join(directory, 'small')
  const fd = calls.openSync(path, 'w')
  calls.writevSync(fd, [Buffer.from('in'), Buffer.from('dex')], 0)
  const [[, [, sent]]] = post.mock.lastCall
  calls.closeSync(fd)
  const read = calls.readFileSync(path)
  expect(read.toString()).toBe('index')
  expect([...sent, read].map(({ buffer }) => buffer.byteLength)).toEqual([2, 3, 5])
})

test('a read that is larger than the shared buffer returns all bytes up to the end of the file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-timed-fs-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'large')
  const content = Buffer.alloc(2_500_000, 'eleven byte')
  writeFileSync(path, content)
  const { calls } = new TimedFs(directory, 60_000)
  const fd = calls.openSync(path, 'r')
  const into = Buffer.alloc(4_000_000)
  const count = calls.readSync(fd, into, 3, 3_900_000, 7)
  calls.closeSync(fd)
  expect(count).toBe(content.length - 7)
  expect(into.subarray(3, 3 + count).equals(content.subarray(7))).toBe(true)
})
