import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { Prng, randomUuid } from '@trimaran/common'
import { checkPrimaryDirectory } from '@trimaran/config/data-directory'
import { rejectHungDirectory } from '@trimaran/config/log-dirs'
import { loadConfig } from '@trimaran/config/server-config'
import { formatGenerationFile, generationFilePath } from '@trimaran/log/generation-file'
import { formatPlacementFile, parsePlacementFile } from '@trimaran/log/placement-file'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { openDiskStorage } from '../../src/directories/node-storage.ts'
import { planRecovery } from '@trimaran/quorum-recovery/recovery-plan'
import { readPlacementFile } from '@trimaran/config/stored-log-dirs'

const random = new Prng(1)
let root, a, b, c, ids

async function open(paths, settings = {}, changes = {}) {
  const overrides = { 'log.dirs': paths.join(), ...settings }
  const config = { ...loadConfig({ overrides }), ...changes }
  const clusterId = checkPrimaryDirectory(config)
  const storage = await openDiskStorage({ ...config, clusterId, random, onFailure: () => {} })
  await storage.close()
  return [{ id: storage.identity.directoryId, path: paths[0] }, ...(storage.secondaryLogDirs ?? [])]
}

const failures = directories => directories.flatMap(({ failure }) => failure?.message ?? [])

// Directory `b` holds a replica, and `c` holds none.
beforeEach(async () => {
  root = fs.realpathSync(fs.mkdtempSync(`${tmpdir()}/log-dirs-`))
  ;[a, b, c] = ['a', 'b', 'disk c'].map(name => `${root}/${name}`)
  const directories = (await open([a, b, c])).map(({ id, path }) => ({ id, path }))
  ids = directories.map(({ id }) => id)
  const replicas = [{ topicId: ids[0], partition: 0, directoryId: ids[1] }]
  fs.writeFileSync(`${a}/replica-placement`, formatPlacementFile({ directories, replicas }))
  return () => fs.rmSync(root, { recursive: true })
})

test('spaces, repeats, a trailing comma, links and a new order find the same directories', async () => {
  fs.symlinkSync(b, `${root}/link`)
  const opened = await open([a, ` ${c}/ `, `${root}/link`, c, ' '])
  expect(opened.map(({ id }) => id)).toEqual([ids[0], ids[2], ids[1]])
  expect(failures(opened)).toEqual([])
})

test('overlapping, misplaced, copied and foreign directories are rejected by path', async () => {
  fs.symlinkSync(b, `${root}/link`)
  await expect(open([a, b, `${root}/link`])).rejects.toThrow(`link is the same directory as ${b}`)
  await expect(open([a, `${root}/link/x`, b])).rejects.toThrow(`link/x is inside ${b}`)
  await expect(open(['', a, b])).rejects.toThrow(`${b} for configuration log.dirs`)
  await expect(open([b, a])).rejects.toThrow(`${a} is the first log directory`)
  await expect(open([b])).rejects.toThrow(`${b} is not this node's first`)
  await expect(open([a, b], { 'metadata.log.dir': `${b}/m` })).rejects.toThrow(`is in ${b}`)
  fs.cpSync(b, `${root}/copy`, { recursive: true })
  await expect(open([a, b, `${root}/copy`])).rejects.toThrow('copy have the same directory.id')
  await open([`${root}/x`, `${root}/y`], { 'node.id': '7' })
  await expect(open([a, `${root}/y`])).rejects.toThrow(/y\/meta.properties: .* to node 7/)
  fs.writeFileSync(`${root}/file`, '')
  await expect(open([a, b, `${root}/file`])).rejects.toThrow(`${root}/file`)
  await expect(open(Array.from({ length: 33 }, (_, at) => `${a}${at}`))).rejects.toThrow('most 32')
})

test('an empty mount point is not formatted until it is declared replaced', async () => {
  fs.renameSync(b, `${root}/unmounted`)
  fs.mkdirSync(b)
  expect(failures(await open([a, b, c]))).toEqual([expect.stringContaining(`${b} has no meta`)])
  expect(fs.readdirSync(b)).toEqual([])
  const replaced = await open([a, b, c], { 'replaced.log.dir.ids': ids[1] })
  expect(failures(replaced)).toEqual([])
  expect(replaced.map(({ id }) => ids.includes(id))).toEqual([true, false, true])
})

test('a directory that leaves log.dirs stays offline only if it holds replicas', async () => {
  expect(failures(await open([a]))).toEqual([expect.stringContaining(`was at ${b} holds`)])
})

test('an unmounted first directory stops startup until it is declared replaced', async () => {
  fs.renameSync(a, `${root}/unmounted`)
  await expect(open([a, b])).rejects.toThrow(`replaced.log.dir.ids=${ids[0]}`)
  expect(fs.existsSync(a)).toBe(false)
  await open([a, b], { 'replaced.log.dir.ids': ids[0] })
  expect((await open([a, b]))[1].id).toBe(ids[1])
})

test('a replaced directory that returns is guarded again', async () => {
  const consent = { 'replaced.log.dir.ids': ids[1] }
  const [, returned] = await open([a, b, c], consent)
  expect(readPlacementFile(a).replicas[0].directoryId).toBe(returned.id)
  fs.renameSync(b, `${root}/unmounted`)
  expect(failures(await open([a, b, c], consent))).toEqual([expect.stringContaining(`${b} has no`)])
  expect(failures(await open([a, b, c], { 'replaced.log.dir.ids': returned.id }))).toEqual([])
})

test('an outdated copy keeps the id that reveals it, although it is declared replaced', async () => {
  const file = { directoryId: ids[0], generations: { [ids[1]]: 5 }, quorumCheckpoint: null }
  fs.writeFileSync(generationFilePath(a), formatGenerationFile(file))
  expect((await open([a, b, c], { 'replaced.log.dir.ids': ids[1] }))[1].id).toBe(ids[1])
})

test('a first directory that stays in use although declared replaced is guarded again', async () => {
  const consent = { 'replaced.log.dir.ids': ids[0] }
  await open([a, b], consent)
  fs.renameSync(a, `${root}/unmounted`)
  await expect(open([a, b], consent)).rejects.toThrow(`replaced.log.dir.ids=${ids[0]}.2`)
  await open([a, b], { 'replaced.log.dir.ids': `${ids[0]}.2` })
})

test('a replaced first directory can be appended, but cannot displace its successor', async () => {
  const [old, consent] = [`${root}/old`, { 'replaced.log.dir.ids': ids[0] }]
  fs.renameSync(a, old)
  await expect(open([a, b, old], consent)).rejects.toThrow(`${old} is the first log directory`)
  await open([a, b], consent)
  await expect(open([old, b], consent)).rejects.toThrow(`is not at ${old}`)
  await expect(open([a, b, old])).rejects.toThrow(`replaced.log.dir.ids=${ids[0]}`)
  const { id } = (await open([a, b, old], consent))[2]
  expect(id).not.toBe(ids[0])
  expect((await open([a, b, old]))[2]).toMatchObject({ id, disk: expect.anything() })
  expect(fs.existsSync(`${old}/quorum/level`)).toBe(true)
})

test('a recovery after the loss of the first directory finds the topics of the others', async () => {
  fs.mkdirSync(`${b}/orders-0`)
  fs.writeFileSync(`${b}/orders-0/partition.metadata`, `version: 0\ntopic_id: ${ids[2]}\n`)
  fs.rmSync(a, { recursive: true })
  await open([a, b], { 'replaced.log.dir.ids': ids[0] })
  const plan = () => planRecovery(loadConfig({ overrides: { 'log.dirs': a } }))
  expect((await plan()).rebuiltTopics).toEqual(['orders'])
  fs.renameSync(b, `${root}/unmounted`)
  expect((await plan()).missingLogDirs).toMatchObject([{ path: b }])
})

/** Reading a named pipe blocks like a hung disk, until the test ends. */
function hangOn(path) {
  fs.rmSync(path, { force: true })
  execFileSync('mkfifo', [path])
  const writer = fs.openSync(path, 'r+')
  onTestFinished(() => fs.closeSync(writer))
}

test('a directory that hangs while it is identified stays offline', async () => {
  hangOn(`${b}/meta.properties`)
  const opened = await open([a, b], {}, { logDirTimeoutMs: 300 })
  expect(failures(opened)).toEqual([expect.stringContaining(`${b} is hung`)])
})

test('an offline tool fails with the path of a hung directory', async () => {
  hangOn(`${b}/meta.properties`)
  expect(() => rejectHungDirectory(b, 300)).toThrow(`${b} is hung`)
  const config = loadConfig({ overrides: { 'log.dirs': a } })
  await expect(planRecovery(config)).rejects.toThrow(`${b} is hung`)
})

test('a call that hangs during recovery fails that directory only', async () => {
  const [, hung, healthy] = await open([a, b, c], {}, { logDirTimeoutMs: 2_000 })
  hangOn(`${b}/checkpoint`)
  expect(() => hung.disk.readFile('checkpoint')).toThrow(`${b} is hung`)
  expect(hung.endStartup().code).toBe('DISK_FAILED')
  const file = healthy.disk.open('segment', { create: true })
  file.append([Buffer.from('ab'), Buffer.from('c')])
  expect(String(file.read(1, 5))).toBe('bc')
  expect(healthy.disk.list('absent')).toEqual([])
  expect(healthy.endStartup()).toBeNull()
  expect(String(await file.readAsync(0, 5))).toBe('abc')
  file.close()
})

test('a deleted placement file is rebuilt only with all directories', async () => {
  fs.rmSync(`${a}/replica-placement`)
  await expect(open([a])).rejects.toThrow(`without the log directory ${ids[1]}`)
  expect(failures(await open([a, b, c]))).toEqual([])
})

test('earlier releases can open the first directory only after the others are removed', async () => {
  const identity = () => fs.readFileSync(`${a}/meta.properties`, 'utf8')
  expect(identity()).toContain('version=2')
  const drained = { directories: [{ id: ids[0], path: a }], replicas: [] }
  fs.writeFileSync(`${a}/replica-placement`, formatPlacementFile(drained))
  await open([a])
  expect(identity()).toContain('version=1')
})

test('the placement file round-trips, and any flipped bit or truncation is detected', () => {
  const optionalId = () => (random.between(0, 1) === 0 ? null : randomUuid(random))
  for (let round = 0; round < 200; round++) {
    const path = String.fromCodePoint(...random.bytes(8))
    const replicas = Array.from({ length: random.between(0, 5) }, (_, partition) => ({
      topicId: randomUuid(random),
      partition,
      directoryId: ids[0],
      targetId: optionalId(),
      copyId: optionalId(),
    }))
    const file = { directories: [{ id: ids[0], path, hasFailed: false }], replicas }
    const bytes = formatPlacementFile(file)
    expect(parsePlacementFile(bytes, ids[0], 'file')).toEqual(file)
    expect(parsePlacementFile(bytes, ids[1], 'file')).toBeNull()
    const at = random.between(0, bytes.length - 1)
    for (const bad of [bytes.subarray(0, at), bytes.with(at, bytes[at] ^ (1 << (round % 8)))])
      expect(() => parsePlacementFile(bad, ids[0], 'file')).toThrow('file is corrupt')
  }
})
