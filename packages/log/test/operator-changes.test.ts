import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { formatBlock } from '../src/directory/inventory-file.ts'
import { containsLostRecords } from '../src/index.ts'
import { brokerEpoch, findings, fourSegments, remove, stops } from './lost-files-support.ts'
import { batch, Bench, topicId, topicName } from '@trimaran/test-support/log/fixtures'

const intact = { losses: [], gaps: [] }
const trusted = { ...intact, previousBrokerEpoch: brokerEpoch }
const stopCleanly = stops['a clean stop']

const read = ({ disk }: Bench, folder = 'orders-0') =>
  new Map(
    disk.list(`data/${folder}`).map(name => [name, disk.content(`data/${folder}/${name}`).slice()]),
  )

/** Existing files win, as if they had been copied later. */
function write({ disk }: Bench, folder: string, files: Iterable<[string, Uint8Array]>): void {
  disk.makeDirectory(`data/${folder}`)
  for (const [name, bytes] of files) {
    const path = `data/${folder}/${name}`
    if (!disk.exists(path)) disk.writeFileAtomic(path, bytes)
  }
}

const strayReasons = ({ directory }: Bench) =>
  Array.from(directory.strayDirectories(), one => one.reason)
const phrases = ({ events }: Bench) => events.map(({ phrase }) => phrase)

function appendSegment(bench: Bench, count: number, leaderEpoch: number): void {
  for (let at = 0; at < count; at++) bench.append({ valueBytes: 32 }, leaderEpoch)
  bench.log.roll()
  bench.clock.advance(100)
}

function markAsEarlierRelease({ disk }: Bench): void {
  const marker = Buffer.from(JSON.stringify({ version: 0, brokerEpoch }))
  disk.writeFileAtomic('data/.kafka_cleanshutdown', marker)
}

test.each([
  ['fails its checksum', /(00|05|10)\.log$/, 15, '0\n2\n0 14\n3 15\n'],
  ['is ahead of the leader of an empty log', /[01][05]\.log$/, 20, '0\n1\n7 19\n'],
])('the last missing epoch is dropped if it %s', async (_, files, start, checkpoint) => {
  const bench = await fourSegments()
  if (start === bench.log.logEndOffset) bench.log.roll()
  await stopCleanly(bench)
  remove(bench, files)
  bench.disk.writeFileAtomic('data/orders-0/leader-epoch-checkpoint', Buffer.from(checkpoint))
  bench.open()
  appendSegment(bench, 1, 4)
  expect([start - 1, 20].map(offset => bench.log.leaderEpochAt(offset))).toEqual([-1, 4])
})

test.each([
  ['some', /0[05]\.log$/, 10, 1],
  ['all', /[01][05]\.log$/, 20, 3],
])(
  'a stale recovery point keeps the epoch of %s deleted records',
  async (_, files, start, epoch) => {
    const bench = await fourSegments()
    bench.log.roll()
    for (let kills = 0; kills < 2; kills++) {
      await bench.log.flush()
      await stops['kill -9'](bench)
      remove(bench, files)
      bench.open()
      expect(bench.log.recoveryPoint).toBeLessThan(start)
      expect(bench.log.leaderEpochAt(start - 1)).toBe(epoch)
    }
  },
)

test('the last missing epoch is unknown if the epoch checkpoint may be stale', async () => {
  const bench = await fourSegments()
  await stopCleanly(bench)
  const stale = bench.disk.content('data/orders-0/leader-epoch-checkpoint').slice()
  bench.open()
  appendSegment(bench, 5, 4)
  await stops['kill -9'](bench)
  bench.disk.writeFileAtomic('data/orders-0/leader-epoch-checkpoint', stale)
  remove(bench, /[01][05]\.log$/)
  bench.open()
  expect(bench.log.logStartOffset).toBe(25)
  expect(bench.log.leaderEpochAt(24)).toBe(-1)
})

describe.each(Object.entries(stops))('after %s', (_, stop) => {
  test('a log without its oldest segments opens, and is named in one registration', async () => {
    const bench = await fourSegments()
    await stop(bench)
    remove(bench, /00\.log$/)
    bench.open()
    expect(bench.directory.lostPartitions?.partitions).toHaveLength(1)
    bench.directory.beginIncarnation(brokerEpoch)
    await stop(bench)
    bench.open()
    expect(findings(bench)).toEqual({ ...trusted, gaps: ['prefix 0 to 5'] })
    await stop(bench)
    remove(bench, /05\./)
    bench.open()
    expect(findings(bench)).toMatchObject({ previousBrokerEpoch: -1, gaps: ['prefix 0 to 10'] })
    expect(bench.readAll()).toHaveLength(1000)
    bench.log.incrementLogStartOffset(11)
    expect(findings(bench)).toMatchObject(intact)
  })

  test.each([
    ['some', /0[05]\.log$/, 10, 1],
    ['all', /[01][05]\.log$/, 20, 3],
  ])('a log without %s records keeps the last missing epoch', async (_n, files, start, epoch) => {
    const bench = await fourSegments()
    bench.log.roll()
    await stopCleanly(bench)
    remove(bench, files)
    for (let restart = 0; restart < 3; restart++) {
      bench.open()
      expect(bench.log.logStartOffset).toBe(start)
      expect(bench.log.leaderEpochAt(start - 1)).toBe(epoch)
      await stop(bench)
    }
  })

  test('a corrupt epoch of a missing prefix does not invalidate the remaining log', async () => {
    const bench = await fourSegments()
    await stopCleanly(bench)
    remove(bench, /(00|05|10)\.log$/)
    bench.open()
    await stop(bench)
    bench.disk.writeFileAtomic('data/orders-0/leader-epoch-checkpoint', Buffer.from('0\n1\n7 14\n'))
    bench.open()
    expect(bench.readAll()).toHaveLength(500)
    expect([14, 15].map(offset => bench.log.leaderEpochAt(offset))).toEqual([-1, 3])
  })

  test('a deletion of all old files, hidden ones included, is detected', async () => {
    const bench = await fourSegments()
    await stop(bench)
    remove(bench, /0[05]\.|^\.trimaran|metadata/)
    bench.open()
    expect(findings(bench).gaps).toEqual(['prefix 0 to 10'])
  })

  const names = ['backup-orders-0', 'zz-orders-0', 'orders-0.bak', 'orders-7', 'audit-3', 'saved']

  test.each(names)('a copy named %s is ignored and left unchanged', async name => {
    const bench = await fourSegments()
    const copy = read(bench)
    write(bench, name, copy)
    appendSegment(bench, 5, 3)
    await stop(bench)
    bench.open()
    expect(findings(bench)).toEqual(trusted)
    expect([...bench.directory.logs()]).toMatchObject([{ topicName, logEndOffset: 25 }])
    expect(phrases(bench)).toContain('copy of a partition folder ignored')
    bench.directory.delete(topicId, 0)
    bench.clock.advance(600_000)
    await bench.restart()
    expect([...bench.directory.logs()]).toEqual([])
    expect(read(bench, name)).toEqual(copy)
  })

  const otherNames = ['orders-1.bak', 'backup-orders-1', 'orders-7', 'audit-3']

  test.each(otherNames)('%s with the same end offset does not replace orders-0', async name => {
    const bench = await fourSegments()
    await stop(bench)
    bench.disk.rename('data/orders-0', `data/${name}`)
    bench.open()
    expect(findings(bench).losses).toEqual(['null of 20'])
    expect(bench.listed()).toContain(name)
  })

  const ownNames = names.filter(name => !otherNames.includes(name))

  test.each(ownNames)('an original that was renamed to %s gets its name back', async name => {
    const bench = await fourSegments()
    write(bench, 'a-orders-0', read(bench))
    appendSegment(bench, 5, 3)
    await stop(bench)
    bench.disk.rename('data/orders-0', `data/${name}`)
    bench.open()
    expect(findings(bench)).toMatchObject(intact)
    expect(bench.log).toMatchObject({ directory: 'data/orders-0', logEndOffset: 25 })
  })

  test('an outdated copy does not replace a removed original', async () => {
    const bench = await fourSegments()
    const copy = read(bench)
    write(bench, 'backup-orders-0', copy)
    appendSegment(bench, 5, 3)
    await stop(bench)
    await bench.disk.removeDirectory('data/orders-0')
    bench.open()
    expect(findings(bench).losses).toEqual(['null of 25'])
    expect(read(bench, 'backup-orders-0')).toEqual(copy)
  })

  test('a longer copy of another partition does not replace a removed original', async () => {
    const [bench, other] = [await fourSegments(), await fourSegments()]
    appendSegment(other, 5, 3)
    await stop(bench)
    write(bench, 'saved', read(other))
    await bench.disk.removeDirectory('data/orders-0')
    bench.open()
    expect(findings(bench).losses).toEqual(['null of 20'])
    expect(bench.listed()).toContain('saved')
  })

  test('a partition that was brought from another node is not taken for a copy', async () => {
    const bench = await fourSegments()
    await stop(bench)
    const other = new Bench()
    other.appendBytes(batch({ value: 'other' }), 0)
    write(bench, 'orders-7', read(other))
    bench.open()
    expect(bench.directory.log(topicId, 7)?.logEndOffset).toBe(1)
  })

  const changes: Record<string, (bench: Bench) => void> = {
    compaction: bench => {
      const config = { ...bench.config, cleanupCompact: true }
      const pass = bench.log.startCompaction(24, bench.clock.wallMs(), true, config)
      while (pass?.step());
    },
    retention: bench => {
      for (const count of [3, 3, 3]) appendSegment(bench, count, 0)
      bench.log.incrementLogStartOffset(30)
      bench.log.enforceRetention(30, 0)
    },
    'truncation and a new segment': bench => {
      bench.log.truncateTo(8)
      appendSegment(bench, 20, 1)
    },
    'truncation and a few records': bench => {
      bench.log.truncateTo(8)
      bench.append({}, 1)
    },
    'truncation and a short segment': bench => {
      bench.log.truncateTo(8)
      appendSegment(bench, 2, 1)
      bench.append({}, 1)
    },
  }

  test.each(Object.entries(changes))(
    'rsync without --delete survives %s',
    async (_what, change) => {
      const bench = new Bench()
      bench.directory.beginIncarnation(brokerEpoch)
      const records = [{ timestampMs: 1000, key: Buffer.from('k'), value: Buffer.from('v') }]
      for (let at = 0; at < 24; at++) {
        if (at % 6 === 0) bench.log.roll()
        bench.appendBytes(encodeBatch({ records }), 0)
      }
      await bench.restart()
      bench.directory.beginIncarnation(brokerEpoch)
      const firstCopy = read(bench)
      change(bench)
      await bench.log.flush()
      const expected = bench.readAll()
      await stop(bench)
      write(bench, 'orders-0', firstCopy)
      for (let start = 0; start < 2; start++) {
        bench.open()
        expect(findings(bench)).toEqual(trusted)
        expect(bench.readAll()).toEqual(expected)
        expect(strayReasons(bench)).toEqual(['leftover'])
        await stopCleanly(bench)
      }
    },
  )
})

test('segments that were moved away and are put back are served again', async () => {
  const bench = await fourSegments()
  await stopCleanly(bench)
  const moved = [...read(bench)].filter(([name]) => name.endsWith('.log'))
  remove(bench, /0[05]\./)
  bench.open()
  await stopCleanly(bench)
  write(bench, 'orders-0', moved)
  bench.open()
  expect(findings(bench)).toMatchObject(intact)
  expect(bench.readAll()).toHaveLength(2000)
})

test('retention by a release without start markers is not taken for a deletion', async () => {
  const bench = await fourSegments()
  await stopCleanly(bench)
  remove(bench, /0[05]\./)
  markAsEarlierRelease(bench)
  bench.open()
  expect(findings(bench)).toEqual(trusted)
  await bench.restart()
  expect(findings(bench)).toEqual(trusted)
})

test('start markers are also discarded if the earlier release has ended in a reboot', async () => {
  const bench = await fourSegments()
  await stops['kill -9'](bench)
  remove(bench, /0[05]\./)
  const life = JSON.stringify({ version: 0, brokerEpoch, pageCacheId: 'before the reboot' })
  bench.disk.writeFileAtomic('data/.trimaran_life', Buffer.from(life))
  bench.open()
  expect(findings(bench)).toMatchObject(intact)
})

test('without an inventory the checkpoints distinguish the original from a copy', async () => {
  const bench = await fourSegments()
  await stopCleanly(bench)
  write(bench, 'a-0', read(bench))
  markAsEarlierRelease(bench)
  bench.open()
  expect([...bench.directory.logs()]).toMatchObject([{ topicName }])
})

describe('after an earlier release has served a copy', () => {
  /** The copy was made at offset 20, and the original had reached 25. */
  async function mistaken(
    change: (copy: Bench) => void,
    { isPutBack = false } = {},
  ): Promise<Bench> {
    const [bench, copy] = [await fourSegments(), await fourSegments()]
    appendSegment(bench, 5, 3)
    change(copy)
    await stopCleanly(bench)
    write(bench, 'backup-orders-0', read(copy))
    write(bench, 'orders-0', [['stray.json', Buffer.from('{"reason":"replaced"}')]])
    if (!isPutBack) bench.disk.rename('data/orders-0', `data/orders-0.${topicId}-stray`)
    const inventory = formatBlock([
      `closed ${brokerEpoch}`,
      `log ${topicId} 0 backup-orders 0 ${copy.log.logEndOffset}`,
    ])
    bench.disk.writeFileAtomic('data/.trimaran_logs', inventory)
    bench.open()
    expect(findings(bench)).toMatchObject(intact)
    await bench.restart()
    expect(findings(bench)).toEqual(trusted)
    return bench
  }

  test('the original returns if nothing was written since', async () => {
    const bench = await mistaken(() => {})
    expect(bench.log).toMatchObject({ topicName, logEndOffset: 25 })
    expect(bench.listed()).toContain('backup-orders-0')
  })

  test('an original that the operator has put back is served', async () => {
    const bench = await mistaken(copy => copy.append({}, 4), { isPutBack: true })
    expect(bench.log).toMatchObject({ topicName, logEndOffset: 25 })
  })

  test('newer records stay, and the original is reported as a loss', async () => {
    const bench = await mistaken(copy => copy.append({}, 4))
    expect(bench.log).toMatchObject({ topicName, logEndOffset: 21 })
    expect(Array.from(bench.directory.strayDirectories(), containsLostRecords)).toEqual([true])
  })

  test('a copy that replication has completed is no loss', async () => {
    const bench = await mistaken(copy => appendSegment(copy, 7, 3))
    expect(bench.log).toMatchObject({ topicName, logEndOffset: 27 })
    expect(Array.from(bench.directory.strayDirectories(), containsLostRecords)).toEqual([false])
  })
})
