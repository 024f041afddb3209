import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { LogSink } from '../src/log-sink.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()
const droppedLine = (count, reason) => `dropped ${count}: ${reason}\n`
const line = number => `${String(number).padStart(99, '0')}\n`

test('a file is rotated at its size limit, counting what an earlier process wrote, and no line is lost', async () => {
  const path = join(scratch, 'rotated.log')
  fs.writeFileSync(path, line(0))
  const sink = new LogSink({
    descriptor: fs.openSync(path, 'a'),
    path,
    droppedLine,
    fileBytesMax: 1000,
  })
  for (let number = 1; number < 26; number++) {
    sink.write(line(number))
    await sink.drained()
  }
  const numbersIn = file => fs.readFileSync(file, 'utf8').trimEnd().split('\n').map(Number)
  expect(numbersIn(`${path}.1`)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21])
  expect(numbersIn(path)).toEqual([22, 23, 24, 25])
})

test('a file is rotated even if its descriptor cannot truncate it, as on Windows', async () => {
  const ftruncate = vi.spyOn(process.getBuiltinModule('node:fs'), 'ftruncate')
  ftruncate.mockImplementation((_fd, _size, done) => done(new Error('EPERM')))
  syncBuiltinESMExports()
  onTestFinished(() => {
    ftruncate.mockRestore()
    syncBuiltinESMExports()
  })
  const path = join(scratch, 'append-only.log')
  const sink = new LogSink({
    descriptor: fs.openSync(path, 'a'),
    path,
    droppedLine,
    fileBytesMax: 150,
  })
  for (const number of [1, 2, 3]) {
    sink.write(line(number))
    await sink.drained()
  }
  expect(ftruncate).toHaveBeenCalledOnce()
  expect(fs.readFileSync(`${path}.1`, 'utf8')).toBe(line(1) + line(2))
  expect(fs.readFileSync(path, 'utf8')).toBe(line(3))
})

test('a different file at the same path is not rotated', async () => {
  const [path, other] = [join(scratch, 'named.log'), join(scratch, 'other.log')]
  fs.writeFileSync(path, line(0))
  const sink = new LogSink({
    descriptor: fs.openSync(other, 'a'),
    path,
    droppedLine,
    fileBytesMax: 1,
  })
  sink.write(line(1))
  await sink.drained()
  expect([fs.readFileSync(other, 'utf8'), fs.existsSync(`${path}.1`)]).toEqual([line(1), false])
})

test('lines that cannot be written are dropped, and counted when writing works again', async () => {
  const path = join(scratch, 'failing.log')
  fs.writeFileSync(path, '')
  const options = { descriptor: fs.openSync(path, 'r'), droppedLine }
  const sink = new LogSink(options)
  for (const number of [1, 2, 3]) {
    sink.write(line(number))
    expect(await sink.drained()).toBe(true)
  }
  options.descriptor = fs.openSync(path, 'a')
  sink.write(line(4))
  await sink.drained()
  expect(fs.readFileSync(path, 'utf8')).toMatch(/^0+4\ndropped 3: EBADF.*\n$/)
})

test.skipIf(process.platform === 'win32')(
  'a stalled reader costs at most 1 MiB and does not block exit',
  async () => {
    const path = join(scratch, 'pipe')
    execFileSync('mkfifo', [path])
    const descriptor = fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_NONBLOCK)
    const sink = new LogSink({ descriptor, droppedLine })
    const count = 100_000
    for (let number = 0; number < count; number++) sink.write(line(number))
    expect(await sink.drained()).toBe(false)
    let text = ''
    const buffer = Buffer.alloc(1024 * 1024)
    const read = () => {
      try {
        text += buffer.toString('utf8', 0, fs.readSync(descriptor, buffer))
      } catch {
        // The pipe is empty for now.
      }
      return text
    }
    await expect.poll(read, { interval: 5, timeout: 20_000 }).toMatch(/too slow\n$/)
    const lines = text.trimEnd().split('\n')
    expect(text.length).toBeLessThan(1.01 * 1024 * 1024)
    expect(lines.at(-1)).toBe(`dropped ${count - lines.length + 1}: its reader is too slow`)
  },
)
