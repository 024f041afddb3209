import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { metadataPrefix } from '../../tiering/src/backup/format.ts'
import { ownerKey } from '../../tiering/src/ownership/owner-object.ts'
import { openObjectStore } from '../src/open-store.ts'
import {
  bytesOf,
  listAll,
  objectStoreSuite,
  putAll,
  textOf,
} from '@trimaran/test-support/object-store/store-suite'

let root
let store
beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'trimaran-bucket-'))
  store = openObjectStore({ kind: 'directory', root, prefix: '' })
})
afterEach(() => fs.rmSync(root, { recursive: true, force: true }))

describe('memory', () => {
  objectStoreSuite(() => new MemoryObjectStore())
})

describe.each(['', 'a/b-'])('a directory with the prefix "%s"', prefix => {
  objectStoreSuite(() => openObjectStore({ kind: 'directory', root, prefix }))
})

test('a large directory is listed in pages, without empty directories', async () => {
  fs.mkdirSync(join(root, 'a/0-empty'), { recursive: true })
  const keys = Array.from({ length: 2100 }, (_, at) => `a/${at}`).toSorted()
  keys.splice(999, 1, `${keys[999]}/x`, `${keys[999]}/y`)
  await putAll(store, keys.slice(999, 1001))
  for (const key of keys) fs.writeFileSync(join(root, key), '')
  expect((await store.list('')).keys).toHaveLength(1000)
  expect(await listAll(store, '')).toEqual(keys)
  const grouped = new Set(keys.map(key => key.replace(/[xy]$/, '')))
  expect(await listAll(store, 'a/', { isShallow: true })).toEqual([...grouped])
})

test('the calls of a metadata backup do not wait for a backlog of uploads', async () => {
  const uploads = Array.from({ length: 200 }, (_, at) =>
    store.put(`tier/topics/${at}`, [bytesOf('records')]),
  )
  const outcomes = Promise.allSettled(uploads)
  await store.get(ownerKey('tier'))
  await store.list(metadataPrefix('tier'))
  await store.put(`${metadataPrefix('tier')}backup`, [bytesOf('metadata')])
  expect(fs.readdirSync(join(root, 'tier/topics')).length).toBeLessThan(100)
  expect(new Set((await outcomes).map(({ status }) => status))).toEqual(new Set(['fulfilled']))
})

test('a missing root is an error, and is not created', async () => {
  fs.rmdirSync(root)
  const calls = [store.get('a'), store.list(''), store.delete('a'), putAll(store, ['a'])]
  for (const { reason } of await Promise.allSettled(calls))
    expect(reason).toMatchObject({
      reason: 'misconfigured',
      message: expect.stringContaining(root),
    })
  fs.mkdirSync(root)
  expect(await store.get('a')).toBe(null)
})

test.each(['../a', 'a/../../b', '/a', 'a//b', '.staging/a', 'a\\b', 'a\0'])(
  'the key %j is rejected',
  async key => {
    const nested = openObjectStore({ kind: 'directory', root, prefix: 'one/two/' })
    const calls = [nested.get(key), nested.list(key), nested.delete(key), putAll(nested, [key])]
    for (const { reason } of await Promise.allSettled(calls))
      expect(reason).toMatchObject({ reason: 'corrupt' })
  },
)

test('only the owner can read objects', async () => {
  await putAll(store, ['a/b'])
  expect(['a', 'a/b'].map(path => fs.statSync(join(root, path)).mode & 0o077)).toEqual([0, 0])
})

test('a write succeeds while deletions remove its empty parents', async () => {
  for (let at = 1; at < 20; at++)
    await Promise.all([putAll(store, [`a/b/${at}`]), store.delete(`a/b/${at - 1}`)])
  expect(await listAll(store, '')).toEqual(['a/b/19'])
  await store.delete('a/b/19')
  expect(fs.readdirSync(root)).toEqual(['.staging'])
})

test('the lock and the staged files of a crashed process are removed', async () => {
  const staging = join(root, '.staging')
  const lock = `${createHash('sha256').update('owner').digest('hex')}.lock`
  fs.mkdirSync(join(staging, lock), { recursive: true })
  for (const name of [`${lock}/holder`, 'old', 'recent']) fs.writeFileSync(join(staging, name), '')
  fs.utimesSync(join(staging, 'old'), 0, 0)
  expect(await store.putIf('owner', bytesOf('new'), null)).toBe(true)
  expect(fs.readdirSync(staging)).toEqual(['recent'])
})

test('processes that increment a counter with putIf lose no update', async () => {
  const program = `
    import { DirectoryStore } from '${new URL('../src/directory/directory-store.ts', import.meta.url)}'
    const store = new DirectoryStore({ root: process.argv[1], prefix: '' })
    await store.put('ready/' + process.pid, [])
    while ((await store.list('ready/')).keys.length < 3);
    for (let wins = 0; wins < 15; ) {
      const { bytes = 0, version = null } = (await store.get('counter')) ?? {}
      if (await store.putIf('counter', Buffer.from(String(Number(bytes) + 1)), version)) wins++
    }`
  const args = ['--input-type=module', '-e', program, root]
  await Promise.all([1, 2, 3].map(() => promisify(execFile)(process.execPath, args)))
  expect(textOf(await store.get('counter'))).toBe('45')
})
