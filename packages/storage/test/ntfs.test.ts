/** Applies NTFS's rules for open files to the real file system. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join, sep } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { NodeDisk } from '../src/node-disk.ts'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'

let root, disk, file, failure, rejectionCount

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'trimaran-ntfs-'))
  rejectionCount = 0
  const open = new Map()
  const { openSync, close, renameSync } = fs
  vi.spyOn(fs, 'openSync').mockImplementation((path, ...args) => {
    const fd = openSync(path, ...args)
    open.set(fd, join(path))
    return fd
  })
  const real = new NodeDisk(root)
  const openAsync = real.openAsync.bind(real)
  real.openAsync = async (path, options) => {
    const opened = await openAsync(path, options)
    open.set(opened.descriptor, join(path))
    return opened
  }
  vi.spyOn(fs, 'close').mockImplementation((fd, done) => {
    open.delete(fd)
    close(fd, done)
  })
  const rename = (from, to) => {
    if (![...open.values()].some(path => path === join(to) || path.startsWith(join(from, sep))))
      return renameSync(from, to)
    rejectionCount++
    throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' })
  }
  vi.spyOn(fs, 'renameSync').mockImplementation(rename)
  vi.spyOn(fs.promises, 'rename').mockImplementation(async (from, to) => rename(from, to))
  syncBuiltinESMExports()
  failure = Promise.withResolvers()
  disk = new WriteBehindDisk({ disk: real, root, failed: failure.reject })
  disk.makeDirectory(`${root}/a`)
  file = disk.open(`${root}/a/log`, { create: true })
  file.append([Buffer.from('one')])
})

afterEach(async () => {
  file.close()
  vi.restoreAllMocks()
  syncBuiltinESMExports()
  await fs.promises.rm(root, { recursive: true, maxRetries: 5 })
})

async function contentAfterRetry(path) {
  await Promise.race([disk.settled(), failure.promise])
  expect(rejectionCount).toBeGreaterThan(0)
  return fs.readFileSync(join(root, path), 'utf8')
}

test.for(['starting', 'serving'])('a %s node moves a directory with an open file', async phase => {
  if (phase === 'serving') disk.startWriteBehind()
  disk.rename(`${root}/a`, `${root}/b`)
  const read = file.readAsync(0, 3)
  file.append([Buffer.from(' two')])
  disk.rename(`${root}/b`, `${root}/c`)
  await Promise.race([file.sync(), failure.promise])
  expect(Buffer.from(await read).toString()).toBe('one')
  expect(await contentAfterRetry('c/log')).toBe('one two')
  expect(rejectionCount).toBeGreaterThanOrEqual(2)
})

test('a rename waits for an fsync in the directory without using up its retries', async () => {
  const fsync = Promise.withResolvers()
  vi.spyOn(fs, 'fdatasync').mockImplementation((_, done) => fsync.resolve(done))
  syncBuiltinESMExports()
  disk.startWriteBehind()
  const synced = file.sync()
  const finishFsync = await fsync.promise
  disk.rename(`${root}/a`, `${root}/b`)
  setTimeout(() => finishFsync(null), 200)
  await synced
  expect(await contentAfterRetry('b/log')).toBe('one')
  expect(rejectionCount).toBe(1)
})

test.for(['replaceFile', 'rename'])('%s replaces an open file', async method => {
  disk.startWriteBehind()
  disk.replaceFile(`${root}/a/${method === 'rename' ? 'new' : 'log'}`, Buffer.from('new'))
  if (method === 'rename') disk.rename(`${root}/a/new`, `${root}/a/log`)
  expect(await contentAfterRetry('a/log')).toBe('new')
})

test('a rename waits for a scanner without blocking the event loop', async () => {
  disk.startWriteBehind()
  setTimeout(fs.close, 100, fs.openSync(`${root}/a/log`, 'r'), () => {})
  disk.rename(`${root}/a`, `${root}/b`)
  expect(await contentAfterRetry('b/log')).toBe('one')
})

test('the fsync of a removed file does not reopen it after a rename has closed it', async () => {
  disk.startWriteBehind()
  disk.rename(`${root}/a`, `${root}/b`)
  disk.removeFile(`${root}/b/log`)
  await Promise.race([file.sync(), failure.promise])
  expect(fs.readdirSync(`${root}/b`)).toEqual([])
})

test('a synchronous read waits for a busy file only during startup', () => {
  disk.replaceFile(`${root}/a/other`, Buffer.from('text'))
  const readWhileBusy = () => {
    vi.spyOn(fs, 'readFileSync').mockImplementationOnce(() => {
      throw Object.assign(new Error('locked'), { code: 'EBUSY' })
    })
    syncBuiltinESMExports()
    return String(disk.readFile(`${root}/a/other`))
  }
  expect(readWhileBusy()).toBe('text')
  disk.startWriteBehind()
  expect(readWhileBusy).toThrow('EBUSY')
})
