import { Prng } from '@trimaran/common'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { crashModes, SimDisk } from '../src/testing/index.ts'
import {
  batch,
  Bench,
  crashAt,
  errorWith,
  marker,
  tenBatches,
  topicId,
  topicName,
} from '@trimaran/test-support/log/fixtures'

const tails: [string, (content: Uint8Array) => Uint8Array][] = [
  ['cut', content => content.subarray(0, 450)],
  ['zeros', content => Buffer.concat([content.subarray(0, 400), new Uint8Array(100)])],
  ['garbage', content => Buffer.concat([content.subarray(0, 400), new Prng(7).bytes(300)])],
  ['half a header', content => content.subarray(0, 430)],
  ['a flipped bit in the last batch', content => content.with(480, 0xee)],
  ['zeros behind', content => Buffer.concat([content.subarray(0, 400), new Uint8Array(5000)])],
]
for (const [what, change] of tails) {
  test(`a torn tail (${what}) is truncated to the last valid batch and reported`, () => {
    const bench = tenBatches()
    bench.disk.corruptFile(bench.path(5), change)
    bench.kill('process')
    expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 9 })
    expect(bench.log.recovery).toMatchObject({ logEndOffset: 9, lostBelowHighWatermark: false })
    expect(bench.log.recovery?.truncatedBytes).toBeGreaterThan(0)
    expect(bench.log.recovery?.problem).not.toBe(null)
    expect(bench.events.at(-1)).toMatchObject({ level: 'warn', phrase: 'log recovered' })
    expect(bench.readAll()).toHaveLength(900)
    // After one recovery the log is intact.
    bench.kill('process')
    expect(bench.log.recovery).toMatchObject({ truncatedBytes: 0, problem: null })
    expect(bench.append()).toBe(9)
  })
}

test('a torn tail below the high watermark is also truncated, and reported as data loss', () => {
  const bench = tenBatches()
  bench.checkpointHighWatermark(10)
  bench.disk.corruptFile(bench.path(5), content => content.subarray(0, 450))
  bench.kill('process')
  expect(bench.log.recovery).toMatchObject({ logEndOffset: 9, lostBelowHighWatermark: true })
  expect(bench.directory.highWatermark(topicName, 0)).toBe(9)
})

test('corruption below the high watermark followed by valid batches is not truncated: the log is not served', () => {
  const bench = tenBatches()
  bench.checkpointHighWatermark(8)
  bench.disk.flipBit(bench.path(5), (200 + 70) * 8)
  bench.kill('process')
  expect(bench.directory.log(topicId, 0)).toBe(undefined)
  const [corrupted] = bench.directory.corruptLogs()
  expect(corrupted).toMatchObject({ topicName, partition: 0, error: { code: 'CORRUPT' } })
  expect(corrupted?.error.message).toContain('offset 7')
  const create = () => bench.log
  expect(create).toThrow(errorWith('CORRUPT'))
  expect(bench.disk.content(bench.path(5)).length).toBe(500)
  bench.directory.quarantine(topicId, 0)
  expect(create()).toMatchObject({ logStartOffset: 0, logEndOffset: 0 })
  expect(bench.disk.list('data')).toContain(`orders-0.${topicId}-stray`)
  expect(bench.directory.highWatermark(topicName, 0)).toBe(0)
})

test('corruption found by a read is reported to the listener, and the open log can be quarantined', () => {
  const bench = tenBatches()
  bench.kill('process')
  const emitted: unknown[] = []
  bench.directory.onCorruption((...corruption) => emitted.push(corruption))
  bench.disk.flipBit(bench.path(5), (200 + 70) * 8)
  const read = (): unknown => bench.log.read(7, { maxBytes: 1e6, endOffset: 10, minOneBatch: true })
  for (const at of [1, 2]) {
    expect(read).toThrow(errorWith('CORRUPT'))
    expect(emitted.length).toBe(at)
  }
  const error = errorWith('CORRUPT')
  expect(emitted.at(-1)).toEqual([topicId, 0, error])
  bench.directory.quarantine(topicId, 0)
  expect(bench.directory.log(topicId, 0)).toBe(undefined)
  expect(bench.disk.list('data')).toContain(`orders-0.${topicId}-stray`)
  expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 0 })
})

test('corruption above the high watermark is truncated with everything after it', () => {
  const bench = tenBatches()
  bench.checkpointHighWatermark(7)
  bench.disk.flipBit(bench.path(5), (200 + 70) * 8)
  bench.kill('process')
  expect(bench.log.logEndOffset).toBe(7)
  expect(bench.log.recovery).toMatchObject({ truncatedBytes: 300, problem: 'checksum mismatch' })
})

test('corruption in a segment also removes the later segments, if none of it was replicated', () => {
  const bench = tenBatches()
  bench.disk.flipBit(bench.path(), (200 + 70) * 8)
  bench.kill('process')
  expect(bench.log).toMatchObject({ logEndOffset: 2, segmentCount: 1 })
  expect(bench.log.recovery).toMatchObject({ truncatedBytes: 800 })
  expect(bench.append()).toBe(2)
})

test('durable data is never truncated, torn or not', async () => {
  const bench = tenBatches()
  await bench.log.flush()
  bench.directory.checkpointRecoveryPoints()
  bench.disk.corruptFile(bench.path(5), content => content.with(480, 0xee))
  bench.kill('process')
  expect([...bench.directory.corruptLogs()]).toHaveLength(1)
})

test('recovery begins with the segment of the recovery point', async () => {
  const bench = tenBatches()
  await flushMicrotasks()
  expect(bench.log.recoveryPoint).toBe(5)
  bench.directory.checkpointRecoveryPoints()
  bench.kill('process')
  expect(bench.log.recovery).toMatchObject({ scannedBytes: 500 })
  bench.kill('process')
  expect(bench.log.logEndOffset).toBe(10)
})

test('a log whose files changed after a clean stop is recovered', async () => {
  const bench = tenBatches()
  await bench.directory.close({ brokerEpoch: 1 })
  bench.disk.corruptFile(bench.path(5), content => content.subarray(0, 450))
  bench.disk.corruptFile(`data/recovery-point-offset-checkpoint`, () =>
    Buffer.from('0\n1\norders 0 5\n'),
  )
  bench.kill('process')
  expect(bench.directory.wasCleanShutdown).toBe(true)
  expect(bench.log.recovery).toMatchObject({ logEndOffset: 9 })
})

test('a decreasing epoch inside the log is corruption', () => {
  const bench = new Bench()
  bench.append({ valueBytes: 32 }, 3)
  bench.append({ valueBytes: 32 }, 3)
  bench.append({ valueBytes: 32 }, 3)
  // The checksum does not cover the epoch.
  bench.disk.corruptFile(bench.path(), content => content.with(215, 2))
  bench.kill('process')
  expect(bench.log.logEndOffset).toBe(2)
  expect(bench.log.recovery?.problem).toBe('leader epoch decreased')
})

test('overlapping segments are corruption', async () => {
  const bench = tenBatches()
  const content = bench.disk.content(bench.path(5))
  bench.disk.writeFileAtomic(bench.path(3), content)
  bench.kill('process')
  expect([...bench.directory.corruptLogs()][0]?.error.message).toContain('overlaps')
})

/**
 * Returns everything a client can see of a log with producers, transactions, epochs and timestamps.
 */
function visible(bench: Bench): Record<string, unknown> {
  const { log } = bench
  const steps = Array.from({ length: 12 }, (_, number) => number)
  return {
    start: log.logStartOffset,
    end: log.logEndOffset,
    bytes: Buffer.from(bench.readAll()).toString('hex'),
    timestamps: steps.map(step => log.offsetForTimestamp(1000 + step * 100)),
    max: log.maxTimestamp(),
    epochs: steps.map(epoch => log.endOffsetForEpoch(epoch)),
    latestEpoch: log.latestEpoch,
    aborted: steps.map(step => log.abortedTransactions(step * 2, log.logEndOffset)),
    stable: steps.map(step => log.lastStableOffset(step * 2)),
    retries: [0, 1, 2, 3, 4, 5, 6].map(baseSequence => {
      const retry = { producerId: 1, producerEpoch: 0, baseSequence, timestampMs: 1000 }
      const result = log.appendAsLeader(batch(retry), log.latestEpoch)
      return result.kind === 'duplicate' ? result.baseOffset : result.kind
    }),
  }
}

function eventfulLog(): Bench {
  const bench = new Bench({
    config: { indexIntervalBytes: 100, segmentBytes: 1000, producerIdExpirationMs: 1e15 },
  })
  for (let number = 0; number < 7; number++) {
    const epoch = 1 + (number >> 1)
    bench.append(
      {
        producerId: 1,
        producerEpoch: 0,
        baseSequence: number,
        timestampMs: 1000 + ((number * 5) % 7) * 100,
      },
      epoch,
    )
    if (number % 3 === 0) {
      const producerId = 10 + number
      bench.append(
        { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true, timestampMs: 1500 },
        epoch,
      )
      bench.append({ valueBytes: 60, timestampMs: 1200 }, epoch)
      if (number < 6)
        bench.log.appendAsLeader(marker({ producerId, committed: number === 3 }), epoch)
    }
  }
  return bench
}

const corruptions: [string, (content: Uint8Array, prng: Prng) => Uint8Array][] = [
  ['emptied', () => new Uint8Array(0)],
  ['cut in half', content => content.subarray(0, content.length >>> 1)],
  ['cut by an entry', content => content.subarray(0, Math.max(0, content.length - 12))],
  ['garbage', (content, prng) => prng.bytes(content.length + 5)],
  ['zeros', content => new Uint8Array(content.length)],
  [
    'a flipped bit',
    (content, prng) => {
      if (content.length > 0)
        content[prng.between(0, content.length - 1)]! ^= 1 << prng.between(0, 7)
      return content
    },
  ],
  ['appended to', (content, prng) => Buffer.concat([content, prng.bytes(24)])],
]

const cacheKinds = ['.index', '.timeindex', '.txnindex', '.snapshot', 'leader-epoch-checkpoint']
for (const kind of cacheKinds) {
  test(`no corruption of ${kind} files changes what a client sees, after a clean shutdown or a kill`, async () => {
    const original = eventfulLog()
    const before = original.disk
    await flushMicrotasks()
    const expected = visible(new Bench({ disk: before.clone(), config: original.config }))
    expect(expected).toMatchObject({
      retries: ['rejected', 'rejected', 5, 6, 10, 11, 12],
      stable: expect.arrayContaining([13]),
    })
    await original.directory.close({ brokerEpoch: 1 })
    const prng = new Prng(3)
    let corruptCount = 0
    for (const isClean of [true, false]) {
      for (const [what, change] of [...corruptions, ['deleted', null] as const]) {
        const disk = before.clone(new Prng(1))
        if (!isClean) disk.removeFile('data/.kafka_cleanshutdown')
        for (const name of disk.list(original.logDirectory)) {
          if (!name.endsWith(kind)) continue
          corruptCount++
          const path = `${original.logDirectory}/${name}`
          if (change === null) disk.removeFile(path)
          else disk.corruptFile(path, content => change(content, prng))
        }
        const bench = new Bench({ disk, config: original.config })
        expect([...bench.directory.corruptLogs()]).toEqual([])
        expect({ what, ...visible(bench) }).toEqual({ what, ...expected })
      }
    }
    expect(corruptCount).toBeGreaterThan(10)
  })
}

const checkpointFiles = [
  'recovery-point-offset-checkpoint',
  'replication-offset-checkpoint',
  'log-start-offset-checkpoint',
  '.kafka_cleanshutdown',
]
const checkpointCorruptions: [string, string][] = [
  ['empty', ''],
  ['garbage', '\u0000\u0001nonsense'],
  ['a wrong count', '0\n7\norders 0 3\n'],
  ['a negative offset', '0\n1\norders 0 -3\n'],
  ['another version', '9\n1\norders 0 3\n'],
  ['cut', '0\n1\nord'],
  ['no such partition', '0\n1\nnowhere 5 3\n'],
]
for (const name of checkpointFiles) {
  test(`a corrupt ${name} does not prevent the log from opening intact`, async () => {
    const original = tenBatches()
    await original.directory.close({ brokerEpoch: 1 })
    for (const [what, text] of checkpointCorruptions) {
      const disk = original.disk.clone(new Prng(1))
      disk.writeFileAtomic(`data/${name}`, Buffer.from(text))
      const bench = new Bench({ disk })
      expect({ what, end: bench.log.logEndOffset, start: bench.log.logStartOffset }).toEqual({
        what,
        end: 10,
        start: 0,
      })
      expect(bench.readAll()).toHaveLength(1000)
    }
  })
}

test('checkpoints ahead of the log are clamped to its end', async () => {
  const bench = tenBatches()
  await flushMicrotasks()
  for (const name of ['recovery-point-offset-checkpoint', 'replication-offset-checkpoint']) {
    bench.disk.writeFileAtomic(`data/${name}`, Buffer.from('0\n1\norders 0 99\n'))
  }
  bench.kill('process')
  expect(bench.log).toMatchObject({ logEndOffset: 10, recoveryPoint: 10 })
  expect(bench.directory.highWatermark(topicName, 0)).toBe(0)
  bench.disk.writeFileAtomic(`data/log-start-offset-checkpoint`, Buffer.from('0\n1\norders 0 99\n'))
  bench.kill('process')
  expect(bench.log).toMatchObject({ logStartOffset: 99, logEndOffset: 99 })
})

test('a corrupt log start offset beyond the end does not delete a log that lost no write', async () => {
  const bench = tenBatches()
  bench.directory.beginIncarnation(1)
  await flushMicrotasks()
  bench.disk.writeFileAtomic('data/log-start-offset-checkpoint', Buffer.from('0\n1\norders 0 99\n'))
  bench.kill('process')
  expect(bench.log).toMatchObject({ logStartOffset: 0, logEndOffset: 10 })
  expect(bench.readAll()).toHaveLength(1000)
})

const startCheckpoint = 'data/log-start-offset-checkpoint'

async function killedWithStartOffset(offset: number) {
  const bench = tenBatches()
  bench.log.incrementLogStartOffset(offset)
  await bench.clock.run(2000)
  bench.kill('process')
  return { disk: bench.disk, bytes: Buffer.from(bench.servingDisk.readFile(startCheckpoint)) }
}

test('no flipped bit of the log start offset checkpoint deletes a record', async () => {
  const killed = await killedWithStartOffset(1)
  expect(new Bench({ disk: killed.disk.clone(new Prng(1)) }).log.logStartOffset).toBe(1)
  for (let bit = 0; bit < 8 * killed.bytes.length; bit++) {
    const [disk, bytes] = [killed.disk.clone(new Prng(1)), Buffer.from(killed.bytes)]
    bytes[bit >> 3] ^= 1 << (bit & 7)
    disk.writeFileAtomic(startCheckpoint, bytes)
    expect(new Bench({ disk }).log.logStartOffset).toBeLessThanOrEqual(1)
  }
})

test('deleted records stay deleted after a rollback has rewritten the checkpoint', async () => {
  const { disk, bytes } = await killedWithStartOffset(1)
  // 0.7.0 takes the checksum for a partition number, and writes it again as a plain number.
  const rewritten = bytes.toString().replace('orders 0 1', 'orders 0 2')
  disk.writeFileAtomic(startCheckpoint, Buffer.from(rewritten.replace(/\d+(?= 0\n$)/, Number)))
  expect(new Bench({ disk }).log.logStartOffset).toBe(2)
})

/** Makes every kind of change to the disk. Offsets below `seen.flushed` were flushed. */
async function scenario(bench: Bench, seen: { flushed: number }): Promise<void> {
  const flush = async () => {
    await bench.log.flush()
    seen.flushed = bench.log.recoveryPoint
  }
  bench.append({ producerId: 1, producerEpoch: 0, baseSequence: 0 }, 0)
  await flush()
  bench.append({ valueBytes: 100 }, 0)
  bench.log.roll()
  bench.append({ producerId: 1, producerEpoch: 0, baseSequence: 1 }, 1)
  await flush()
  bench.directory.checkpointRecoveryPoints()
  bench.append({ valueBytes: 100 }, 1)
  seen.flushed = 2
  bench.log.truncateTo(2)
  bench.append({ valueBytes: 50 }, 2)
  bench.log.roll()
  bench.append({ valueBytes: 50 }, 2)
  await flush()
  bench.directory.checkpointRecoveryPoints()
  bench.log.incrementLogStartOffset(3)
  bench.log.enforceRetention(3, bench.clock.wallMs())
  bench.clock.advance(100_000)
  await flushMicrotasks()
  bench.append({}, 3)
  await bench.directory.close({ brokerEpoch: 1 })
  seen.flushed = 5
}

test('a crash at any operation of the disk leaves a log that opens, holds what was flushed and stays as it is', async () => {
  const count = async (stopAt: number, mode: (typeof crashModes)[number]): Promise<boolean> => {
    const disk = new SimDisk({ random: new Prng(stopAt) })
    const seen = { flushed: 0 }
    const isDead = await crashAt(disk, { stopAt, mode }, () => scenario(new Bench({ disk }), seen))
    const after = new Bench({ disk })
    expect([mode, stopAt, ...after.directory.corruptLogs()]).toEqual([mode, stopAt])
    const { log } = after
    expect(log.logEndOffset).toBeGreaterThanOrEqual(seen.flushed)
    const bytes = after.readAll()
    after.kill('process')
    expect(after.log).toMatchObject({
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
    })
    expect(Buffer.compare(after.readAll(), bytes)).toBe(0)
    after.append({}, 9)
    return isDead
  }
  for (const mode of crashModes) {
    let stopAt = 0
    while (await count(stopAt, mode)) stopAt++
    expect(stopAt).toBeGreaterThan(50)
  }
})

test('invalid stored bytes fail the read, and the log stays usable', () => {
  const bench = tenBatches({ config: { indexIntervalBytes: 0 } })
  bench.kill('process')
  const readAt = (offset: number) => () =>
    bench.log.read(offset, { maxBytes: 1000, endOffset: 10, minOneBatch: true })
  bench.disk.corruptFile(bench.path(), content => content.with(208, 0x7f))
  expect(readAt(2)).toThrow(errorWith('CORRUPT'))
  bench.disk.corruptFile(bench.path(), content => content.with(216, 9))
  expect(readAt(2)).toThrow(errorWith('CORRUPT'))
  expect(readAt(5)()).toHaveLength(500)
  expect(bench.append()).toBe(10)
})

test('a clean start reads no records to know the epochs, also where compaction has taken the first of them', async () => {
  const readsOfCleanStart = async (firstOffset: number): Promise<number> => {
    const bench = new Bench({ config: { cleanupCompact: true } })
    for (let at = 0; at < 500; at++) {
      const baseOffset = firstOffset + at
      bench.log.appendAsFollower(batch({ baseOffset, leaderEpoch: 3, valueBytes: 1000 }))
    }
    await bench.directory.close({ brokerEpoch: 7 })
    bench.disk.crash('process')
    const reads = bench.count('read')
    bench.open()
    expect(bench.log.latestEpoch).toBe(3)
    return reads()
  }
  expect((await readsOfCleanStart(500)) - (await readsOfCleanStart(0))).toBeLessThan(8)
})

test.each(crashModes)('a %s crash while a log is emptied leaves it no former epoch', async mode => {
  const epochs = new Set()
  for (let stopAt = 0, isDead = true; isDead; stopAt++) {
    const bench = new Bench()
    bench.append({}, 5)
    await bench.restart()
    isDead = await crashAt(bench.disk, { stopAt, mode }, () => bench.log.truncateFullyAndStartAt(9))
    bench.open()
    if (bench.log.logEndOffset === 9) epochs.add(bench.log.latestEpoch)
  }
  expect([...epochs]).toEqual([-1])
})
