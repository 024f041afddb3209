import { setImmediate as nextTurn } from 'node:timers/promises'
import { ClusterError } from '@trimaran/common'
import { expect, test } from 'vitest'
import {
  batch,
  type Bench,
  errorWith,
  tenBatches,
  topicId,
} from '@trimaran/test-support/log/fixtures'
import { findings, fourSegments, shorten, stops } from './lost-files-support.ts'

const otherId = 'otherAAAAAAAAAAAAAAAAA'

/** Fails the reads of the log's files, starting with read number `from`. */
function failReads(bench: Bench, from: number, code = 'EIO'): () => boolean {
  let count = 0
  bench.disk.fault = (operation, path) => {
    if (operation.startsWith('read') && path.startsWith(bench.logDirectory) && count++ >= from)
      throw new ClusterError('DISK_FAILED', `read ${path}: ${code}`, { cause: { code } })
    return null
  }
  return () => count > from
}

test.each([true, false])(
  'a read error at any point of startup affects one log and loses nothing (clean shutdown: %s)',
  async isClean => {
    let offlineCount = 0
    for (let from = 0, hasFailed = () => true; hasFailed(); from++) {
      const bench = tenBatches()
      const other = { topicId: otherId, topicName: 'other', partition: 0, config: bench.config }
      bench.directory.create(other).appendAsLeader(batch(), 0)
      const records = bench.readAll()
      await bench.clock.run(200)
      if (isClean) await bench.directory.close({ brokerEpoch: 7 })
      bench.disk.crash('process')
      hasFailed = failReads(bench, from)
      bench.open()
      expect(bench.directory.log(otherId, 0).appendAsLeader(batch(), 0).baseOffset).toBe(1)
      for (const { error, readableState } of bench.directory.corruptLogs()) {
        offlineCount++
        expect([error.systemCode, readableState.gaps]).toEqual(['EIO', null])
        expect(await bench.directory.salvage(topicId, 0, 1)).toBe(false)
      }
      bench.disk.fault = () => null
      await bench.restart()
      expect(bench.readAll()).toEqual(records)
      expect([...bench.directory.losses(), ...bench.directory.strayDirectories()]).toEqual([])
    }
    expect(offlineCount).toBeGreaterThan(2)
  },
)

/** Retries the log in virtual time. `meanwhile` runs while the retry waits for files to settle. */
async function retry(bench: Bench, meanwhile = () => {}): Promise<boolean> {
  const retrying = bench.directory.retryUnreadable(topicId, 0)
  await nextTurn()
  meanwhile()
  await bench.clock.run(1_000)
  return retrying
}

test.each([true, false])(
  'a log opens completely once its read error has ended (clean shutdown: %s)',
  async isClean => {
    for (let from = 0, hasFailed = () => true; hasFailed(); from++) {
      const bench = tenBatches()
      const records = bench.readAll()
      await bench.clock.run(200)
      if (isClean) await bench.directory.close({ brokerEpoch: 7 })
      bench.disk.crash('process')
      hasFailed = failReads(bench, from)
      bench.open()
      if (bench.directory.corruptLog(topicId, 0) === undefined) continue
      expect(await retry(bench)).toBe(false)
      bench.disk.fault = () => null
      expect(await retry(bench)).toBe(true)
      expect(bench.readAll()).toEqual(records)
      expect([...bench.directory.losses(), ...bench.directory.strayDirectories()]).toEqual([])
    }
  },
)

async function unreadableAtStartup(): Promise<Bench> {
  const bench = await fourSegments()
  await stops['kill -9'](bench)
  const allowAccess = denyAccess(bench, /\.log$/, 'EACCES')
  bench.open()
  allowAccess()
  return bench
}

test('a log that opens late is checked against the inventory, and its loss is stored', async () => {
  const bench = await unreadableAtStartup()
  shorten(bench, 15, 300)
  expect(await retry(bench)).toBe(true)
  expect(findings(bench).losses).toEqual(['18 of 20'])
  bench.kill('process')
  expect(findings(bench).losses).toEqual(['18 of 20'])
})

test('a log is not opened after its folder was moved away, or after its quarantine', async () => {
  const moved = await unreadableAtStartup()
  moved.disk.rename(moved.logDirectory, 'elsewhere')
  expect(await retry(moved)).toBe(false)
  const bench = await unreadableAtStartup()
  expect(await retry(bench, () => bench.directory.quarantine(topicId, 0))).toBe(false)
  expect(bench.directory.log(topicId, 0)).toBeUndefined()
})

test('a log is not opened while a segment is being written', async () => {
  const bench = await unreadableAtStartup()
  let modifiedAtMs = 0
  bench.disk.modifiedAtMsAsync = async () => modifiedAtMs
  expect(await retry(bench, () => modifiedAtMs++)).toBe(false)
  expect(await retry(bench)).toBe(true)
})

test('a lack of descriptors is not blamed on a log', () => {
  const bench = tenBatches()
  bench.disk.crash('process')
  failReads(bench, 2, 'EMFILE')
  expect(() => bench.open()).toThrow(errorWith('DISK_FAILED'))
})

test('a read error during a salvage drops nothing and does not fail the directory', async () => {
  const bench = tenBatches()
  const records = bench.readAll()
  await bench.restart()
  failReads(bench, 0)
  expect(await bench.directory.salvage(topicId, 0, 1)).toBe(false)
  expect(bench.directory.failed).toBeNull()
  bench.disk.fault = () => null
  await bench.restart()
  expect(bench.readAll()).toEqual(records)
})

/** Makes the matching paths inaccessible, including directory listings. Returns the undo. */
function denyAccess({ disk }: Bench, pattern: RegExp, code: string): () => void {
  const list = disk.list.bind(disk)
  disk.fault = (operation, path) => {
    if (operation !== 'rename' && pattern.test(path))
      throw new ClusterError('DISK_FAILED', `${operation} ${path}: ${code}`, { cause: { code } })
    return null
  }
  disk.list = path => disk.fault('list', path) ?? list(path)
  return () => void Object.assign(disk, { list, fault: () => null })
}

test.each([
  ['a segment', 'EIO', /orders-0.*\/0+\.log$/],
  ['every file of a log', 'EACCES', /orders-0.*\//],
  ['a partition directory', 'EACCES', /orders-0/],
  ['a partition directory', 'EIO', /orders-0/],
])('if %s fails to open with %s, only that log is offline', async (_, code, pattern) => {
  const bench = tenBatches()
  const records = bench.readAll()
  await bench.restart()
  const allowAccess = denyAccess(bench, pattern, code)
  bench.kill('process')
  expect(bench.directory.corruptLog(topicId, 0).error.systemCode).toBe(code)
  allowAccess()
  await bench.restart()
  expect(bench.readAll()).toEqual(records)

  denyAccess(bench, pattern, code)
  bench.kill('process')
  bench.directory.quarantine(topicId, 0)
  await bench.restart()
  expect(bench.disk.list('data').filter(name => name.endsWith('-stray'))).toHaveLength(1)
})

test('a read-only file system is not blamed on a log', () => {
  const bench = tenBatches()
  denyAccess(bench, /\.log$/, 'EROFS')
  expect(() => bench.kill('process')).toThrow(errorWith('DISK_FAILED'))
})

test('wrong permissions on several logs fail the directory instead of rebuilding them all', async () => {
  const bench = tenBatches()
  const other = { topicId: otherId, topicName: 'other', partition: 0, config: bench.config }
  bench.directory.create(other).appendAsLeader(batch(), 0)
  await bench.restart()
  denyAccess(bench, /\.log$/, 'EACCES')
  expect(() => bench.kill('process')).toThrow('EACCES')
})
