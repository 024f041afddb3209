import type { Uuid } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { beforeEach, expect, test } from 'vitest'
import { parseOffsets } from '../src/directory/checkpoints.ts'
import { defaultLogConfig } from '../src/testing/index.ts'
import { batch, Bench, errorWith, topicId, topicName } from '@trimaran/test-support/log/fixtures'

const otherId: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg'
const create = (bench: Bench, name: string, partition: number, id: Uuid = otherId) =>
  bench.directory.create({ topicId: id, topicName: name, partition, config: defaultLogConfig })
const text = (bench: Bench, path: string): string =>
  Buffer.from(bench.disk.content(path)).toString()

let bench: Bench
beforeEach(() => {
  bench = new Bench()
})

test('a clean shutdown leaves a marker with the broker epoch, which the next startup removes', async () => {
  expect(bench.directory).toMatchObject({ wasCleanShutdown: false, previousBrokerEpoch: -1 })
  bench.append()
  await bench.directory.close({ brokerEpoch: 42 })
  expect(JSON.parse(text(bench, 'data/.kafka_cleanshutdown'))).toEqual({
    version: 0,
    brokerEpoch: 42,
    hasInventory: true,
  })
  bench.kill('lose-all')
  expect(bench.directory).toMatchObject({ wasCleanShutdown: true, previousBrokerEpoch: 42 })
  bench.kill('lose-all')
  expect(bench.directory).toMatchObject({ wasCleanShutdown: false, previousBrokerEpoch: -1 })
})

test('the files of a directory are those of Kafka, and the header journal', async () => {
  bench = new Bench({ config: { indexIntervalBytes: 0 } })
  bench.append({ count: 3 }, 2)
  bench.append({ count: 2 }, 4)
  bench.checkpointHighWatermark(3)
  bench.log.incrementLogStartOffset(1)
  await bench.directory.close({ brokerEpoch: 1 })
  expect(bench.disk.list(bench.logDirectory)).toEqual([
    '.trimaran_headers_00000000000000000000',
    '00000000000000000000.index',
    '00000000000000000000.log',
    '00000000000000000000.timeindex',
    '00000000000000000005.snapshot',
    'leader-epoch-checkpoint',
    'partition.metadata',
  ])
  expect(text(bench, `${bench.logDirectory}/leader-epoch-checkpoint`)).toBe('0\n2\n2 1\n4 3\n')
  expect(text(bench, `${bench.logDirectory}/partition.metadata`)).toBe(
    `version: 0\ntopic_id: ${topicId}\n`,
  )
  const offsets = { replication: 3, 'recovery-point': 5, 'log-start': 1 }
  for (const [name, offset] of Object.entries(offsets)) {
    const content = text(bench, `data/${name}-offset-checkpoint`)
    expect(content).toMatch(RegExp(`^0\n2\norders 0 ${offset}\n@trimaran_checksum 0\\d{10} 0\n$`))
    const corrupt = content.replace(`orders 0 ${offset}`, `orders 0 ${offset + 1}`)
    expect(parseOffsets(Buffer.from(corrupt))).toBe(null)
  }
})

test('topics with dots and dashes in their names keep them', async () => {
  create(bench, 'a-1.b_c-7', 3).appendAsLeader(batch(), 0)
  create(bench, '__consumer_offsets', 12).appendAsLeader(batch(), 0)
  await bench.restart()
  const names = [...bench.directory.logs()].map(log => `${log.topicName} ${log.partition}`)
  expect(names.sort()).toEqual(['__consumer_offsets 12', 'a-1.b_c-7 3'])
})

test('a deleted log frees its name immediately and its disk space after the delay', () => {
  bench.append()
  bench.directory.delete(topicId, 0)
  expect(bench.directory.log(topicId, 0)).toBe(undefined)
  expect(bench.listed()).toEqual([`orders-0.${topicId}-delete`])
  const again = create(bench, topicName, 0)
  expect(again).toMatchObject({ logEndOffset: 0, topicId: otherId })
  again.appendAsLeader(batch(), 0)
  bench.clock.advance(60_000)
  expect(bench.listed().filter(name => name.startsWith('orders'))).toEqual(['orders-0'])
})

test('a new topic of an old name inherits nothing from the checkpoints, not even through a crash', async () => {
  bench.appendMany(4)
  bench.log.incrementLogStartOffset(3)
  bench.checkpointHighWatermark(4)
  await bench.log.flush()
  bench.directory.checkpointRecoveryPoints()
  bench.directory.delete(topicId, 0)
  create(bench, topicName, 0).appendAsLeader(batch(), 0)
  bench.kill('process')
  expect(bench.directory.log(otherId, 0)).toMatchObject({ logStartOffset: 0, logEndOffset: 1 })
  expect(bench.directory.highWatermark(topicName, 0)).toBe(0)
})

test('a deletion that a crash interrupts is completed by the next start', () => {
  bench.append()
  bench.directory.delete(topicId, 0)
  bench.kill('process')
  expect(bench.listed()).toEqual([])
})

test('deleting a log while it is flushed harms nothing', async () => {
  bench.append()
  const flushed = bench.log.flush()
  bench.directory.delete(topicId, 0)
  bench.clock.advance(60_000)
  await flushed
  expect(bench.directory.failed).toBe(null)
})

test('logs that are not in the metadata are quarantined and never served', () => {
  bench.append()
  create(bench, 'other', 1).appendAsLeader(batch(), 0)
  bench.directory.quarantine(topicId, 0, 'unknownTopic')
  expect(bench.directory.log(topicId, 0)).toBe(undefined)
  bench.kill('process')
  expect([...bench.directory.logs()].map(log => log.topicName)).toEqual(['other'])
  expect(bench.disk.exists(`data/orders-0.${topicId}-stray/00000000000000000000.log`)).toBe(true)
})

test('a directory without a topic id is quarantined if it has records, and otherwise removed', () => {
  bench.append()
  create(bench, 'empty', 0).appendAsLeader(batch(), 0)
  bench.disk.corruptFile('data/empty-0/00000000000000000000.log', () => new Uint8Array(0))
  bench.disk.removeFile('data/orders-0/partition.metadata')
  bench.disk.removeFile('data/.trimaran_logs')
  bench.disk.corruptFile('data/empty-0/partition.metadata', () => new Uint8Array(60))
  bench.kill('process')
  expect([...bench.directory.logs()]).toEqual([])
  expect(bench.listed()).toEqual(['orders-0.unknown-stray'])
})

test('an empty directory, left by a power loss, is removed', async () => {
  bench.disk.makeDirectory('data/orders-0')
  bench.kill('process')
  await flushMicrotasks()
  expect(bench.listed()).toEqual([])
})

test('what is not a log is left alone', () => {
  bench.disk.writeFileAtomic('data/meta.properties', Buffer.from('x'))
  bench.disk.writeFileAtomic('data/notes-1', Buffer.from('x'))
  bench.disk.makeDirectory('data/lost+found')
  bench.kill('process')
  expect(bench.listed()).toEqual(['lost+found', 'meta.properties', 'notes-1'])
})

test('after a failed write all logs of the directory reject appends, and the directory reports the failure', () => {
  bench.append()
  const other = create(bench, 'other', 0)
  bench.disk.fault = operation => (operation === 'append' ? 'DISK_FAILED' : null)
  expect(() => bench.append()).toThrow(errorWith('DISK_FAILED'))
  bench.disk.fault = () => null
  expect(bench.directory.failed).toMatchObject({ code: 'DISK_FAILED' })
  expect(() => bench.append()).toThrow(errorWith('DISK_FAILED'))
  expect(() => other.appendAsLeader(batch(), 0)).toThrow(errorWith('DISK_FAILED'))
  expect(() => create(bench, 'third', 1)).toThrow(errorWith('DISK_FAILED'))
  expect(bench.log.logEndOffset).toBe(1)
  expect(bench.readAll().length).toBeGreaterThan(0)
  expect(bench.events.at(-1)).toMatchObject({ level: 'error', phrase: 'log directory failed' })
})

test('a full disk leaves a torn tail that the next startup truncates', () => {
  bench.append()
  bench.disk.capacityBytes = 300
  expect(() => bench.append({ valueBytes: 500 })).toThrow(errorWith('DISK_FULL'))
  expect(bench.directory.failed).toMatchObject({ code: 'DISK_FULL' })
  bench.disk.capacityBytes = Infinity
  bench.kill('process')
  expect(bench.log.logEndOffset).toBe(1)
  expect(bench.append()).toBe(1)
})

test('a killed broker loses nothing as long as its machine stays up', async () => {
  const previous = (): number => bench.directory.previousBrokerEpoch
  bench.directory.beginIncarnation(42)
  bench.append()
  bench.kill('process')
  expect(bench.directory).toMatchObject({ wasCleanShutdown: false, previousBrokerEpoch: 42 })
  // A broker that is killed before it is registered has written nothing.
  bench.kill('process')
  expect(previous()).toBe(42)
  bench.directory.beginIncarnation(50)
  const copy = bench.disk.clone()
  bench.append()
  bench.disk.crash('process')
  bench.disk.restore(copy)
  bench.open()
  // An old copy of the disk lacks what was written since.
  expect(previous()).toBe(-1)
  bench.directory.beginIncarnation(60)
  bench.kill('subset')
  expect(previous()).toBe(-1)
  bench.directory.beginIncarnation(70)
  bench.directory.invalidateIncarnationMarker()
  bench.kill('process')
  expect(previous()).toBe(-1)
  bench.directory.beginIncarnation(80)
  bench.disk.corruptFile('data/.trimaran_life', content => content.subarray(0, 9))
  bench.kill('process')
  expect(previous()).toBe(-1)
  bench.directory.beginIncarnation(90)
  bench.disk.corruptFile(bench.path(), content => content.subarray(0, content.length - 1))
  bench.kill('process')
  // The truncated bytes may have been acknowledged.
  expect(previous()).toBe(-1)
  // The loss still counts if the process that has found it is killed before it is registered.
  bench.kill('process')
  expect(previous()).toBe(-1)
})

test('a failed sync is never retried: the directory gets no clean shutdown marker', async () => {
  bench.append()
  let failures = 1
  bench.disk.fault = operation => (operation === 'sync' && failures-- > 0 ? 'DISK_FAILED' : null)
  await expect(bench.log.flush()).rejects.toMatchObject({ code: 'DISK_FAILED' })
  await expect(bench.log.flush()).rejects.toMatchObject({ code: 'DISK_FAILED' })
  expect(bench.log.recoveryPoint).toBe(0)
  await bench.directory.close({ brokerEpoch: 1 })
  bench.kill('process')
  expect(bench.directory.wasCleanShutdown).toBe(false)
})

test('records whose fsync failed are never reported as durable, since a power loss would drop them (B62)', async () => {
  bench.append()
  await bench.log.flush()
  bench.append()
  bench.disk.fault = operation => (operation === 'sync' ? 'DISK_FAILED' : null)
  const outcome = await bench.log.flush().catch((error: unknown) => error)
  const calledDurable = bench.log.recoveryPoint
  bench.disk.fault = () => null
  bench.kill('lose-all')
  expect([calledDurable, bench.log.logEndOffset]).toEqual([1, 1])
  expect(outcome).toEqual(errorWith('DISK_FAILED'))
})

test('a failed background flush after a roll fails the next append', async () => {
  bench.append()
  bench.disk.fault = operation => (operation === 'sync' ? 'DISK_FAILED' : null)
  bench.log.roll()
  await flushMicrotasks()
  expect(bench.directory.failed).toMatchObject({ code: 'DISK_FAILED' })
  expect(() => bench.append()).toThrow(errorWith('DISK_FAILED'))
})

test('checkpoints are written only when something has moved', async () => {
  bench.append()
  await bench.log.flush()
  const writes = bench.count('writeFileAtomic')
  bench.directory.checkpointRecoveryPoints()
  bench.checkpointHighWatermark(1)
  expect(writes()).toBe(2)
  bench.directory.checkpointRecoveryPoints()
  bench.checkpointHighWatermark(1)
  expect(writes()).toBe(2)
})

test('idle logs hold no open files, and a thousand busy ones no more than the bound', async () => {
  const openPaths = new Set<object>()
  const opened = bench.disk.open.bind(bench.disk)
  let most = 0
  bench.disk.open = (path, options) => {
    const file = opened(path, options)
    openPaths.add(file)
    most = Math.max(most, openPaths.size)
    const close = file.close.bind(file)
    file.close = () => {
      openPaths.delete(file)
      close()
    }
    return file
  }
  for (let partition = 0; partition < 1000; partition++) {
    create(bench, 'wide', partition).appendAsLeader(batch({ valueBytes: 5000 }), 0)
  }
  bench.clock.advance(0)
  expect(most).toBeLessThan(520)
  await bench.directory.close({ brokerEpoch: 1 })
  expect(openPaths.size).toBe(0)
  bench.kill('process')
  expect([...bench.directory.logs()]).toHaveLength(1000)
  expect(openPaths.size).toBe(0)
  expect(most).toBeLessThan(520)
})

test('deleted records stay deleted when the process is killed a second later', () => {
  bench.appendMany(4)
  bench.log.incrementLogStartOffset(2)
  bench.clock.advance(500)
  bench.log.incrementLogStartOffset(3)
  bench.clock.advance(500)
  bench.kill('process')
  expect(bench.log).toMatchObject({ logStartOffset: 3, logEndOffset: 4 })
  bench.log.incrementLogStartOffset(4)
  bench.clock.advance(1000)
  bench.kill('process')
  expect(bench.log).toMatchObject({ logStartOffset: 4, logEndOffset: 4 })
})

test('a checkpoint outlasts a power loss, so deleted records do not come back (B69)', async () => {
  bench.appendMany(4)
  await bench.log.flush()
  bench.log.incrementLogStartOffset(2)
  bench.clock.advance(1000)
  bench.kill('lose-all')
  expect([bench.log.logStartOffset, bench.log.logEndOffset]).toEqual([2, 4])
})
