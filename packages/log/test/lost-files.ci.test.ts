/** Checks invariants F16 and F17 of docs/internals/invariants.md. */
import { Prng } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { formatBlock } from '../src/directory/inventory-file.ts'
import { encodeProducerSnapshot } from '../src/producers/producer-snapshot.ts'
import { ProducerStates } from '../src/producers/producer-state.ts'
import type { SimDisk } from '../src/testing/index.ts'
import {
  brokerEpoch,
  findings,
  fourSegments,
  remove,
  shorten,
  stops,
} from './lost-files-support.ts'
import { Bench, crashAt, errorWith, topicId, topicName } from '@trimaran/test-support/log/fixtures'

const whole = { previousBrokerEpoch: brokerEpoch, losses: [], gaps: [] }
const short = (loss: string) => ({ previousBrokerEpoch: -1, losses: [loss], gaps: [] })
const holed = (gap: string) => ({ previousBrokerEpoch: -1, losses: [], gaps: [gap] })
const named = { brokerEpoch, partitions: [{ topic: topicName, topicId, partition: 0 }] }

const harms: [string, (bench: Bench) => unknown, object][] = [
  [
    'a removed directory',
    bench => bench.disk.removeDirectory(bench.logDirectory),
    short('null of 20'),
  ],
  ['removed segments', bench => remove(bench, /\.log$/), short('0 of 20')],
  ['an emptied directory', bench => remove(bench, /./), short('null of 20')],
  ['a removed last segment', bench => remove(bench, /15\./), short('15 of 20')],
  ['an emptied last segment', bench => shorten(bench, 15, 0), short('15 of 20')],
  ['a shortened last segment', bench => shorten(bench, 15, 300), short('18 of 20')],
  ['a removed first segment', bench => remove(bench, /^0{20}\./), holed('prefix 0 to 5')],
  ['an emptied first segment', bench => shorten(bench, 0, 0), holed('5 from 0')],
  [
    'an emptied first segment that is looked into for the epochs',
    bench => {
      const path = `${bench.logDirectory}/leader-epoch-checkpoint`
      bench.disk.corruptFile(path, () => Buffer.from('0\n1\n1 7\n'))
      remove(bench, /recovery-point/, 'data')
      shorten(bench, 0, 0)
    },
    holed('5 from 0'),
  ],
  ['a removed middle segment', bench => remove(bench, /05\./), holed('5 from 5')],
  ['an emptied middle segment', bench => shorten(bench, 5, 0), holed('5 from 5')],
  ['a shortened middle segment', bench => shorten(bench, 10, 250), holed('3 from 12')],
  [
    'an emptied segment without snapshots',
    bench => [shorten(bench, 5, 0), remove(bench, /snapshot$/)],
    holed('5 from 5'),
  ],
  [
    'a directory that is removed with all checkpoints',
    bench => [remove(bench, /checkpoint$/, 'data'), bench.disk.removeDirectory(bench.logDirectory)],
    short('null of 20'),
  ],
]

describe.each(Object.entries(stops))('after %s', (_, stop) => {
  test.each(harms)('%s is noticed, also by the next start', async (_what, harm, expected) => {
    const bench = await fourSegments()
    await stop(bench)
    await harm(bench)
    bench.disk.writeBack()
    bench.open()
    expect(findings(bench)).toEqual(expected)
    expect(bench.directory.lostPartitions).toEqual(named)
    bench.kill('process')
    expect(findings(bench)).toEqual(expected)
    await bench.restart('lose-all')
    expect(findings(bench)).toEqual(expected)
  })

  test('a log with a loss has no high watermark, since a backup may hold records that were never committed', async () => {
    const bench = await fourSegments()
    bench.checkpointHighWatermark(20)
    await stop(bench)
    remove(bench, /15\./)
    bench.open()
    expect(bench.directory.highWatermark(topicName, 0)).toBe(0)
  })

  test('an emptied segment is noticed although a compaction was about to replace it', async () => {
    const bench = await fourSegments()
    await stop(bench)
    const snapshot = encodeProducerSnapshot(new ProducerStates(), { summary: null, epochsCrc: 0 })
    bench.disk.corruptFile(bench.path(10).replace('.log', '.snapshot'), () => snapshot)
    shorten(bench, 5, 0)
    bench.open()
    expect(findings(bench)).toEqual(holed('5 from 5'))
  })

  test('lost checkpoints, indexes and snapshots raise no alarm', async () => {
    const bench = await fourSegments()
    await stop(bench)
    remove(bench, /checkpoint$/, 'data')
    remove(bench, /(index|snapshot|checkpoint)$/)
    bench.open()
    expect(findings(bench)).toEqual(whole)
    expect(bench.readAll()).toHaveLength(2000)
  })

  test('a log gets its lost topic id back from the inventory', async () => {
    const bench = await fourSegments()
    await stop(bench)
    bench.disk.corruptFile(`${bench.logDirectory}/partition.metadata`, () => new Uint8Array())
    bench.open()
    expect(findings(bench)).toEqual(whole)
    expect(bench.readAll()).toHaveLength(2000)
  })

  test('so does a log whose records have all been deleted', async () => {
    const bench = await fourSegments()
    bench.log.truncateFullyAndStartAt(500)
    await stop(bench)
    bench.disk.corruptFile(`${bench.logDirectory}/partition.metadata`, () => new Uint8Array())
    bench.open()
    expect(findings(bench)).toEqual(whole)
    expect(bench.log.logEndOffset).toBe(500)
  })

  test('a directory from an older backup is noticed, though the checkpoints come back with it', async () => {
    const bench = await fourSegments()
    await bench.restart()
    const backup = bench.disk.clone()
    bench.append({}, 3)
    bench.clock.advance(100)
    await stop(bench)
    remove(bench, /./)
    copy(backup, bench.disk, bench.logDirectory, /./)
    copy(backup, bench.disk, 'data', /checkpoint$/)
    bench.open()
    expect(findings(bench)).toEqual(short('20 of 21'))
  })

  test('without its inventory a broker reports no previous epoch', async () => {
    const bench = await fourSegments()
    await stop(bench)
    bench.disk.removeFile('data/.trimaran_logs')
    bench.open()
    expect(bench.directory).toMatchObject({ previousBrokerEpoch: -1, lostPartitions: null })
  })
})

function copy(from: SimDisk, to: SimDisk, directory: string, pattern: RegExp): void {
  for (const name of from.list(directory).filter(each => pattern.test(each)))
    to.writeFileAtomic(`${directory}/${name}`, from.content(`${directory}/${name}`))
}

test('an inventory from a backup is not trusted for a later clean shutdown', async () => {
  const bench = await fourSegments()
  const backup = bench.disk.clone()
  await stops['a clean stop'](bench)
  copy(backup, bench.disk, 'data', /_logs$/)
  bench.open()
  expect(bench.directory.previousBrokerEpoch).toBe(-1)
})

test('checkpoints of an earlier topic of the same name neither hide records nor raise an alarm', async () => {
  const bench = await fourSegments()
  await stops['a clean stop'](bench)
  for (const name of ['log-start-offset', 'replication-offset', 'recovery-point-offset'])
    bench.disk.writeFileAtomic(`data/${name}-checkpoint`, Buffer.from('0\n1\norders 0 99\n'))
  bench.open()
  expect(findings(bench)).toEqual(whole)
  expect(bench.readAll()).toHaveLength(2000)
})

test('a log that is removed right after its first record is noticed', async () => {
  const bench = new Bench()
  bench.directory.beginIncarnation(brokerEpoch)
  bench.append()
  bench.disk.crash('process')
  await bench.disk.removeDirectory(bench.logDirectory)
  bench.open()
  expect(findings(bench)).toEqual(short('null of 1'))
})

/** Appends a first record whose write does not complete until `endWrite` is called. */
function startFirstWrite(): { bench: Bench; endWrite: () => void } {
  const bench = new Bench()
  bench.directory.beginIncarnation(brokerEpoch)
  const { promise, resolve: endWrite } = Promise.withResolvers<void>()
  let written = promise
  void promise.then(() => (written = null))
  const { open } = bench.servingDisk
  bench.servingDisk.open = (...args) =>
    Object.defineProperty(open(...args), 'written', { get: () => written })
  bench.append()
  expect(bench.log.writtenEndOffset).toBe(0)
  return { bench, endWrite }
}

describe.each([
  ['its directory', bench => bench.disk.removeDirectory(bench.logDirectory), 'null of 1'],
  ['its record', bench => shorten(bench, 0, 0), '0 of 1'],
])('a new log without %s', (_, remove, loss) => {
  test('has lost nothing if the process was killed during the first write', async () => {
    const { bench } = startFirstWrite()
    bench.disk.crash('process')
    await remove(bench)
    bench.open()
    expect(findings(bench)).toEqual(whole)
  })

  test('has lost the record as soon as that write had completed', async () => {
    const { bench, endWrite } = startFirstWrite()
    endWrite()
    await flushMicrotasks()
    bench.disk.crash('process')
    await remove(bench)
    bench.open()
    expect(findings(bench)).toEqual(short(loss))
    expect([...bench.directory.losses()]).toMatchObject([{ isFirstWritePending: false }])
  })

  test('may have lost the record in a power loss, even if a kill follows', async () => {
    const { bench } = startFirstWrite()
    bench.disk.writeBack()
    bench.disk.crash('lose-all')
    await remove(bench)
    bench.open()
    bench.directory.beginIncarnation(brokerEpoch + 1)
    bench.kill('process')
    expect([...bench.directory.losses()]).toMatchObject([
      { isUnsyncedTailLoss: true, isFirstWritePending: true },
    ])
  })
})

describe('a lost log with one record', () => {
  async function oneRecord(recordedAfterMs: number): Promise<Bench> {
    const bench = new Bench()
    bench.directory.beginIncarnation(brokerEpoch)
    bench.append()
    await flushMicrotasks()
    bench.clock.advance(recordedAfterMs)
    return bench
  }

  /** Removes the log, and returns the next offset. The loss must survive a second restart. */
  async function offsetAfterLoss(bench: Bench, hasOtherReplicas = false): Promise<number> {
    await bench.disk.removeDirectory(bench.logDirectory)
    bench.open()
    await stops['a clean stop'](bench)
    bench.open()
    const log = bench.directory.create({ topicId, topicName, partition: 0, config: bench.config })
    bench.directory.resumeAfterLoss(log, { leaderEpoch: 1, nowWallMs: 0, hasOtherReplicas })
    return log.logEndOffset
  }

  test.each(Object.entries(stops))('does not reuse its offset after %s', async (_, stop) => {
    for (const hasOtherReplicas of [false, true]) {
      const bench = await oneRecord(100)
      await stop(bench)
      expect(await offsetAfterLoss(bench, hasOtherReplicas)).toBe(1)
    }
  })

  test('starts at offset 0 if its first write was still in flight', async () => {
    const { bench } = startFirstWrite()
    bench.disk.writeBack()
    bench.disk.crash('lose-all')
    expect(await offsetAfterLoss(bench)).toBe(0)
  })

  test.each([
    ['closed', 1],
    ['open', 0],
  ])('continues from the %s inventory of 0.5.0 at offset %i', async (state, offset) => {
    const bench = await oneRecord(0)
    await stops['kill -9'](bench)
    const lines = [`${state} ${brokerEpoch}`, `log ${topicId} 0 ${topicName} 0 1`]
    bench.disk.writeFileAtomic('data/.trimaran_logs', formatBlock(lines))
    expect(await offsetAfterLoss(bench)).toBe(offset)
  })
})

describe('a loss that has not been accepted', () => {
  const verdicts = ({ directory }: Bench) =>
    Array.from(directory.losses(), l => l.isUnsyncedTailLoss)

  /** The inventory has reached the disk, and the last two batches have not. */
  async function afterLossOfPower(): Promise<Bench> {
    const bench = await fourSegments()
    bench.disk.writeBack()
    bench.disk.crash('lose-all')
    shorten(bench, 15, 300)
    bench.open()
    bench.directory.beginIncarnation(brokerEpoch)
    expect(verdicts(bench)).toEqual([true])
    return bench
  }

  test.each(Object.entries(stops))(
    'is still attributed to the power loss after %s',
    async (_, stop) => {
      const bench = await afterLossOfPower()
      await stop(bench)
      bench.open()
      expect(verdicts(bench)).toEqual([true])
    },
  )

  test('does not excuse records that are removed later', async () => {
    const bench = await afterLossOfPower()
    await stops['kill -9'](bench)
    shorten(bench, 15, 100)
    bench.open()
    expect(verdicts(bench)).toEqual([false])
  })

  test('is not excused by a later loss of power', async () => {
    const bench = await fourSegments()
    await stops['a clean stop'](bench)
    shorten(bench, 15, 300)
    bench.open()
    bench.disk.writeBack()
    bench.disk.crash('lose-all')
    bench.open()
    expect(verdicts(bench)).toEqual([false])
  })
})

test('a first segment that is removed after a loss of power is noticed', async () => {
  const bench = await fourSegments()
  await bench.log.flush()
  bench.disk.crash('lose-all')
  remove(bench, /^0{20}\./)
  bench.open()
  expect(findings(bench)).toEqual(holed('prefix 0 to 5'))
})

test('an emptied segment is noticed in a log that has been compacted beyond it', async () => {
  const bench = await fourSegments()
  await stops['a clean stop'](bench)
  bench.disk.writeFileAtomic('data/cleaner-offset-checkpoint', Buffer.from('0\n1\norders 0 15\n'))
  shorten(bench, 5, 200)
  bench.open()
  expect(findings(bench)).toEqual(holed('3 from 7'))
})

test('a segment whose compaction was interrupted gets a new summary, and is noticed when emptied', async () => {
  const bench = await fourSegments()
  const disclaimed = encodeProducerSnapshot(new ProducerStates(), {
    summary: null,
    epochsCrc: null,
  })
  bench.disk.writeFileAtomic(bench.path(10).replace('.log', '.snapshot'), disclaimed)
  await stops['kill -9'](bench)
  bench.open()
  await stops['a clean stop'](bench)
  shorten(bench, 5, 0)
  bench.open()
  expect(findings(bench)).toEqual(holed('5 from 5'))
})

test.each([
  [
    'vouches for no segment',
    encodeProducerSnapshot(new ProducerStates(), { summary: null, epochsCrc: null }),
  ],
  ['is torn', new Uint8Array(7)],
])(
  'a truncated segment is noticed when a crash has left a snapshot that %s',
  async (_, snapshot) => {
    const bench = await fourSegments()
    await stops['a clean stop'](bench)
    bench.disk.writeFileAtomic('data/cleaner-offset-checkpoint', Buffer.from('0\n1\norders 0 15\n'))
    bench.disk.writeFileAtomic(bench.path(10, 'snapshot'), snapshot)
    shorten(bench, 5, 200)
    bench.open()
    expect(findings(bench)).toEqual(holed('3 from 7'))
  },
)

describe('in a directory of an earlier release', () => {
  async function earlier(): Promise<Bench> {
    const bench = await fourSegments()
    await stops['a clean stop'](bench)
    remove(bench, /^\.trimaran/)
    remove(bench, /^\.trimaran/, 'data')
    const marker = Buffer.from(JSON.stringify({ version: 0, brokerEpoch }))
    bench.disk.writeFileAtomic('data/.kafka_cleanshutdown', marker)
    return bench
  }

  test('no data is reported missing without cause', async () => {
    const bench = await earlier()
    bench.open()
    expect(findings(bench)).toEqual(whole)
  })

  test('the checkpoints reveal a removed directory', async () => {
    const bench = await earlier()
    await bench.disk.removeDirectory(bench.logDirectory)
    bench.open()
    expect(bench.directory.lostPartitions?.partitions).toEqual([
      { topic: topicName, topicId: null, partition: 0 },
    ])
    expect(bench.directory.lossOf(bench.log)).toMatchObject({ previousEndOffset: 20 })
    await bench.restart()
    expect(findings(bench)).toEqual(short('null of 20'))
  })

  test('an index reveals a removed first segment', async () => {
    const bench = await earlier()
    remove(bench, /^0{20}\.log/)
    bench.open()
    expect(findings(bench)).toEqual(holed('prefix 0 to 5'))
  })
})

test('a loss that is accepted is forgotten', async () => {
  const bench = await fourSegments()
  await stops['a clean stop'](bench)
  shorten(bench, 15, 0)
  bench.open()
  for (const loss of bench.directory.losses()) bench.directory.acceptLoss(loss)
  bench.kill('process')
  expect(findings(bench)).toEqual(whole)
})

test('a start reads no record of a sealed segment', async () => {
  const bench = await fourSegments()
  await stops['a clean stop'](bench)
  const read: string[] = []
  bench.disk.fault = (operation, path) => (operation === 'read' && read.push(path) ? null : null)
  bench.open()
  expect(read.filter(path => path.endsWith('.log') && path !== bench.path(15))).toEqual([])
})

test('a segment that shrinks under a running broker is not served as a gap', async () => {
  for (const sizeBytes of [0, 200, 250, 290]) {
    const bench = await fourSegments()
    await bench.restart()
    shorten(bench, 5, sizeBytes)
    expect(() => bench.readAll()).toThrow(errorWith('CORRUPT'))
  }
})

const keyed = (): Uint8Array =>
  encodeBatch({ records: [{ timestampMs: 1000, key: Buffer.from('k'), value: Buffer.from('v') }] })

const changes: [string, (bench: Bench) => unknown][] = [
  ['retention', bench => bench.log.enforceRetention(24, bench.clock.wallMs() + 1e13)],
  [
    'DeleteRecords',
    bench => [
      bench.log.incrementLogStartOffset(12),
      bench.log.enforceRetention(12, 0),
      bench.clock.advance(1000),
    ],
  ],
  ['a truncation', bench => bench.log.truncateTo(7)],
  ['a truncation to nothing', bench => bench.log.truncateFullyAndStartAt(2)],
  ['a new start', bench => bench.log.truncateFullyAndStartAt(50)],
  ['a deletion', bench => [bench.directory.delete(topicId, 0), bench.clock.advance(60_000)]],
  [
    'compaction',
    bench => {
      const config = { ...bench.config, cleanupCompact: true }
      const pass = bench.log.startCompaction(24, bench.clock.wallMs(), true, config)
      expect(pass).not.toBe(null)
      while (pass?.step());
    },
  ],
]
test.each(changes)('%s raises no alarm, wherever a crash interrupts it', async (what, change) => {
  for (const mode of ['process', 'lose-all', 'prefix'] as const) {
    for (let stopAt = 0, isDead = true; isDead; stopAt++) {
      const bench = new Bench({ seed: new Prng(stopAt).between(1, 1e6) })
      bench.directory.beginIncarnation(brokerEpoch)
      for (let at = 0; at < 24; at++) {
        if (at % 6 === 0) bench.log.roll()
        bench.appendBytes(keyed(), 0)
      }
      await bench.log.flush()
      bench.clock.advance(100)
      bench.checkpointHighWatermark(24)
      bench.directory.checkpointRecoveryPoints()
      bench.disk.writeBack()
      bench.kill('process')
      await flushMicrotasks()
      isDead = await crashAt(bench.disk, { stopAt, mode }, () => change(bench))
      bench.open()
      const { losses, gaps } = findings(bench)
      // The inventory names a deleted log by its topic id, which the metadata no longer have.
      const alarms = what === 'a deletion' && mode !== 'process' ? gaps : [...losses, ...gaps]
      expect({ mode, stopAt, alarms }).toEqual({ mode, stopAt, alarms: [] })
    }
  }
})
