import * as fs from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { loadConfig } from '../../config/src/server-config.ts'
import { DiskFaults, FaultyDisk } from '../../storage/src/faults/faulty-disk.ts'
import { FaultyQuorumStore } from '../../storage/src/faults/faulty-quorum-store.ts'
import { FaultInjector } from '../src/faults/fault-injector.ts'
import { UnsyncedWrites } from '../../storage/src/faults/unsynced-writes.ts'
import { serveHttp, type HttpServer } from '../src/http/http-server.ts'
import type { NodeStorage } from '../src/node-host.ts'
import { NodeDisk } from '../../storage/src/node-disk.ts'
import { MemoryStorage } from '../src/directories/node-storage.ts'
import { errorWith } from '@trimaran/test-support/storage/errors'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()
const newRoot = (): string => fs.mkdtempSync(join(scratch, 'disk-'))

function faulty(seed = 1): { disk: FaultyDisk; trouble: DiskFaults; root: string } {
  const root = newRoot()
  const trouble = new DiskFaults(new Prng(seed))
  return { disk: new FaultyDisk(new NodeDisk(root), root, trouble), trouble, root }
}

const seeds = Array.from({ length: 40 }, (_, at) => at + 1)

test('a power loss discards unsynced data, and nothing else', async () => {
  const lengths = new Set<number>()
  let zeroed = 0
  for (const seed of seeds) {
    const { disk, root } = faulty(seed)
    const file = disk.open('log', { create: true })
    file.append([Buffer.alloc(100, 1)])
    await file.sync()
    disk.syncDirectory('')
    file.append([Buffer.alloc(50, 2)])
    // An fsync that is in flight when power fails covers nothing.
    const never = file.sync()
    disk.unsynced.cutPower(new Prng(seed))
    const left = fs.readFileSync(join(root, 'log'))
    expect(left.subarray(0, 100)).toEqual(Buffer.alloc(100, 1))
    expect(left.length).toBeLessThanOrEqual(150)
    lengths.add(left.length)
    const tail = left.subarray(100)
    expect(tail.some(byte => byte !== 2) || tail.length < 50).toBe(true)
    zeroed += tail.includes(0) ? 1 : 0
    await never
  }
  expect(lengths.size).toBeGreaterThan(10)
  expect(lengths).toContain(100)
  expect(zeroed).toBeGreaterThan(3)
})

test('a power loss undoes unsynced creates and renames, newest first, and keeps synced ones', async () => {
  const outcomes = new Set<string>()
  for (const seed of seeds) {
    const { disk, root } = faulty(seed)
    disk.makeDirectory('a')
    disk.open('a/old', { create: true }).close()
    disk.syncDirectory('a')
    disk.syncDirectory('')
    disk.open('a/one', { create: true }).close()
    disk.rename('a/old', 'a/new')
    disk.makeDirectory('b/c')
    disk.unsynced.cutPower(new Prng(seed))
    const names = fs.readdirSync(join(root, 'a')).sort()
    outcomes.add([...names, ...(fs.existsSync(join(root, 'b/c')) ? ['b/c'] : [])].join())
  }
  expect([...outcomes].sort()).toEqual(['new,one', 'new,one,b/c', 'old', 'old,one'])
})

test('data synced before a rename stays durable, and truncated bytes do not', async () => {
  for (const seed of seeds) {
    const { disk, root } = faulty(seed)
    disk.makeDirectory('a')
    const file = disk.open('a/log', { create: true })
    disk.syncDirectory('a')
    disk.rename('a', 'b')
    disk.syncDirectory('')
    file.append([Buffer.alloc(10, 1)])
    const under = file.sync()
    file.truncate(5)
    file.append([Buffer.alloc(10, 3)])
    await under
    disk.unsynced.cutPower(new Prng(seed))
    const left = fs.readFileSync(join(root, 'b/log'))
    expect(left.subarray(0, 5)).toEqual(Buffer.alloc(5, 1))
    expect(left.length).toBeLessThanOrEqual(15)
    expect(left.equals(Buffer.concat([Buffer.alloc(5, 1), Buffer.alloc(10, 3)]))).toBe(false)
  }
})

test('a full disk accepts half a write and fails with DISK_FULL until it is repaired', () => {
  const { disk, trouble, root } = faulty()
  const file = disk.open('log', { create: true })
  trouble.isFull = true
  expect(() => file.append([Buffer.alloc(100), Buffer.alloc(7)])).toThrow(errorWith('DISK_FULL'))
  expect(file.sizeBytes).toBe(50)
  expect(fs.statSync(join(root, 'log')).size).toBe(50)
  expect(() => disk.open('other', { create: true })).toThrow(errorWith('DISK_FULL'))
  expect(() => disk.makeDirectory('d')).toThrow(errorWith('DISK_FULL'))
  expect(() => disk.writeFileAtomic('x', Buffer.of(1))).toThrow(errorWith('DISK_FULL'))
  trouble.isFull = false
  file.append([Buffer.alloc(3)])
  expect(file.sizeBytes).toBe(53)
})

test('a slow disk delays fsyncs and quorum writes, in order', async () => {
  const { disk, trouble } = faulty()
  const file = disk.open('log', { create: true })
  trouble.slowMaxMs = 200
  const startMs = performance.now()
  await file.sync()
  expect(performance.now() - startMs).toBeGreaterThan(45)
  const written: number[] = []
  const store = new FaultyQuorumStore(
    { write: (write, done) => (written.push(write.truncateTo ?? -1), done()) },
    trouble,
  )
  const done = Promise.withResolvers<void>()
  store.write({ truncateTo: 1 }, () => {})
  expect(written).toEqual([])
  trouble.slowMaxMs = 0
  // The device is fast again, but a write behind a slow one still waits for it.
  store.write({ truncateTo: 2 }, done.resolve)
  await done.promise
  expect(written).toEqual([1, 2])
})

let server: HttpServer | null = null
afterEach(() => {
  server?.close()
  server = null
})

async function switches(): Promise<{
  url: string
  storage: NodeStorage
  deaths: number
}> {
  const state = { deaths: 0 }
  const faults = new FaultInjector({
    random: new Prng(1),
    logEvent: () => {},
    die: () => state.deaths++,
  })
  const identity = { clusterId: 'c', nodeId: 1, directoryId: 'd' }
  const storage = faults.wrap({
    ...new MemoryStorage(identity).open(),
    disk: new NodeDisk(newRoot()),
    secondaryLogDirs: [newRoot(), newRoot()].map(path => ({
      id: path,
      path,
      disk: new NodeDisk(path),
    })),
  })
  server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => null, faults.handle.bind(faults))
  return Object.assign(state, { storage, url: `http://127.0.0.1:${server.port}/faults` })
}

test('faults are injected over HTTP', async () => {
  const state = await switches()
  const post = async (fault: string): Promise<number> =>
    (await fetch(`${state.url}/${fault}`, { method: 'POST' })).status
  expect(await post('full-disk')).toBe(200)
  let isWritten = false
  state.storage.store.write({}, () => (isWritten = true))
  expect(await state.storage.disk.volume()).toMatchObject({ usableBytes: 0 })
  expect(isWritten).toBe(false)
  expect(await post('repaired-disk')).toBe(200)
  await expect.poll(() => isWritten).toBe(true)
  expect(await post('slow-disk?ms=50')).toBe(200)
  for (const absurd of ['0', '-1', 'x', '99999', '1e3', '']) {
    expect(await post(`slow-disk?ms=${absurd}`)).toBe(400)
  }
  expect(await post('no-such-fault')).toBe(400)
  const problemOf = async (fault: string) =>
    (await fetch(`${state.url}/${fault}`, { method: 'POST' })).text()
  expect(await problemOf('slowdisk?ms=300')).toMatch(/^unknown fault; use slow-disk/)
  expect(await problemOf('slow-disk?msec=300')).toMatch(/^slow-disk has no parameter "msec"; use/)
  for (const mistyped of ['slow-disk?msec=3000', 'full-disk?index=1', 'power-cut?ms=50'])
    expect(await post(mistyped)).toBe(400)
  expect((await fetch(`${state.url}/full-disk`)).status).toBe(405)
  expect(state.deaths).toBe(0)
  expect(await post('power-cut')).toBe(200)
  expect(state.deaths).toBe(1)
})

test('full, slow and power faults affect every log directory', async () => {
  const { url, storage } = await switches()
  const post = (fault: string) => fetch(`${url}/${fault}`, { method: 'POST' })
  const directories = storage.secondaryLogDirs
  await post('full-disk')
  for (const { disk } of directories) expect(() => disk.makeDirectory('a')).toThrow('no space')
  await post('repaired-disk')
  await post('slow-disk?ms=100')
  const unsynced = Buffer.alloc(100, 1)
  for (const { disk } of directories) {
    disk.open('log', { create: true }).append([unsynced])
    const startMs = performance.now()
    disk.syncDirectory('')
    expect(performance.now() - startMs).toBeGreaterThan(20)
  }
  await post('power-cut')
  for (const { path } of directories)
    expect(fs.readFileSync(join(path, 'log'))).not.toEqual(unsynced)
})

test('a failed log directory returns I/O errors, and the others keep working', async () => {
  const { url, storage } = await switches()
  const fail = async (index: string) =>
    (await fetch(`${url}/failed-log-dir?index=${index}`, { method: 'POST' })).status
  const [second, third] = storage.secondaryLogDirs.map(({ disk }) => disk)
  const file = await third.openAsync('log', { create: true })
  for (const invalid of ['', '0', '3', 'x']) expect(await fail(invalid)).toBe(400)
  expect(await fail('2')).toBe(200)
  await expect(file.sync()).rejects.toThrow('i/o error')
  file.close()
  expect(() => third.list('')).toThrow('i/o error')
  expect([storage.disk.list(''), second.list('')]).toEqual([[], []])
})

test('other paths are not handled as faults, however odd they are', async () => {
  const { url } = await switches()
  const { port } = new URL(url)
  const get = (path: string): Promise<number | undefined> =>
    new Promise((settle, fail) => {
      const pending = request({ port, host: '127.0.0.1', path }, response => {
        response.resume()
        settle(response.statusCode)
      })
      pending.once('error', fail)
      pending.end()
    })
  for (const path of ['//', '///faults/', '/\\x', '/%zz', '//[']) {
    expect([404, 503]).toContain(await get(path))
  }
  expect(await get('/faults/%zz?ms=%')).toBe(405)
})

test('fault injection is unavailable without test.faults', async () => {
  server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => null)
  const url = `http://127.0.0.1:${server.port}/faults/power-cut`
  expect((await fetch(url, { method: 'POST' })).status).toBe(405)
  expect(loadConfig({}).testFaults).toBe(false)
  expect(loadConfig({}).testPeerAddresses).toEqual([])
})

test('the test.* settings are accepted together or rejected', () => {
  const peers = { 'test.peer.addresses': '2@127.0.0.1:5000' }
  expect(loadConfig({ overrides: { ...peers, 'test.faults': 'true' } })).toMatchObject({
    testFaults: true,
    testPeerAddresses: [{ nodeId: 2, host: '127.0.0.1', port: 5000 }],
  })
  expect(() => loadConfig({ overrides: peers })).toThrow('requires test.faults=true')
  expect(() => loadConfig({ overrides: { 'test.faults': 'yes' } })).toThrow('either true or')
  const bad = { 'test.faults': 'true', 'test.peer.addresses': '2@nowhere' }
  expect(() => loadConfig({ overrides: bad })).toThrow('test.peer.addresses')
})

test('a rename among thousands of files does not block the node', () => {
  const unsynced = new UnsyncedWrites()
  const pathOf = (at: number): string => `/var/lib/trimaran/data/orders-${at % 16}/${at}.log`
  const states = Array.from({ length: 10_000 }, (_, at) => unsynced.opened(pathOf(at), false, at))
  const cpu = process.cpuUsage()
  for (let at = 0; at < 200; at++) unsynced.renamed(pathOf(at), `${pathOf(at)}.deleted`, true)
  expect(process.cpuUsage(cpu).user / 200, 'µs per rename').toBeLessThan(500)
  expect(unsynced.opened(`${pathOf(7)}.deleted`, false, 0)).toBe(states[7])
})
