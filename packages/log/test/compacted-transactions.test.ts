import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  batch,
  Bench,
  forgetProducers,
  headersIn,
  marker,
  rejected,
} from '@trimaran/test-support/log/fixtures'

const startMs = 1_700_000_000_000
const config = {
  cleanupCompact: true,
  cleanupDelete: false,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 0,
  producerIdExpirationMs: 1e15,
}

function put(bench: Bench, key: string, producerEpoch?: number, valueBytes = 1): void {
  const records = [
    { key: Buffer.from(key), value: new Uint8Array(valueBytes), timestampMs: startMs },
  ]
  const producer =
    producerEpoch === undefined
      ? {}
      : { producerId: 1, producerEpoch, baseSequence: 0, isTransactional: true }
  bench.appendBytes(encodeBatch({ records, ...producer }), 0)
}

function abort(bench: Bench, producerEpoch: number): void {
  bench.appendBytes(
    marker({ producerId: 1, producerEpoch, coordinatorEpoch: 5, committed: false }),
    0,
  )
}

/** The first pass gives markers their horizon, and the second removes them. */
function compactTwice(bench: Bench): void {
  for (const nowWallMs of [startMs, startMs + 1]) {
    put(bench, 'dirty')
    bench.log.roll()
    const pass = bench.log.startCompaction(bench.log.logEndOffset, nowWallMs)
    while (pass?.step());
  }
}

function copyOf(bench: Bench): Bench {
  const copy = new Bench({ config })
  copy.log.appendAsFollower(bench.readAll())
  return copy
}

const markersOf = (bench: Bench): number[] =>
  headersIn(bench.readAll()).flatMap(header => (header.isControl ? [header.baseOffset] : []))

test('the last marker of a producer is retained until it expires, so that a new replica fences old epochs', () => {
  const bench = new Bench({ config })
  for (const epoch of [0, 1]) {
    put(bench, 'a', epoch)
    abort(bench, epoch + 1)
  }
  compactTwice(bench)
  expect(markersOf(bench)).toEqual([3])
  const { log } = copyOf(bench)
  const late = batch({ producerId: 1, producerEpoch: 1, baseSequence: 1, isTransactional: true })
  expect(log.appendAsLeader(late, 0)).toMatchObject(rejected('INVALID_PRODUCER_EPOCH'))
  const deposed = marker({ producerId: 1, producerEpoch: 2, coordinatorEpoch: 4, committed: true })
  expect(log.appendAsLeader(deposed, 0)).toMatchObject(rejected('TRANSACTION_COORDINATOR_FENCED'))
  forgetProducers(bench)
  compactTwice(bench)
  expect(markersOf(bench)).toEqual([])
})

test('an emptied batch keeps its marker, so that its transaction is not open on a new replica', () => {
  const bench = new Bench({ config })
  put(bench, 'a', 0)
  abort(bench, 0)
  bench.append({ producerId: 1, producerEpoch: 0, baseSequence: 1, timestampMs: startMs + 5 })
  compactTwice(bench)
  expect([...copyOf(bench).log.openTransactions()]).toEqual([])
})

test('a marker stays while a snapshot has its transaction as open, so that a replay from there ends it', () => {
  const bench = new Bench({ config: { ...config, segmentBytes: 1000 } })
  put(bench, 'large', undefined, 600)
  put(bench, 'a', 0)
  bench.log.roll()
  abort(bench, 1)
  put(bench, 'large too', undefined, 600)
  forgetProducers(bench)
  compactTwice(bench)
  for (const name of bench.disk.list(bench.logDirectory)) {
    if (name.endsWith('.snapshot') && Number.parseInt(name, 10) > 2)
      bench.disk.removeFile(`${bench.logDirectory}/${name}`)
  }
  bench.append({ producerId: 2, producerEpoch: 0, baseSequence: 0 })
  bench.log.truncateTo(bench.log.logEndOffset - 1)
  expect([...bench.log.openTransactions()]).toEqual([])
})

test('an aborted transaction leaves the index with its batches, and hides no later record of its producer', async () => {
  const bench = new Bench({ config })
  put(bench, 'a', 0)
  abort(bench, 1)
  put(bench, 'b', 1)
  bench.appendBytes(
    marker({ producerId: 1, producerEpoch: 2, coordinatorEpoch: 5, committed: true }),
    0,
  )
  compactTwice(bench)
  expect(markersOf(bench)).toEqual([3])
  expect(bench.log.abortedTransactions(0, 4)).toEqual([])
  await bench.restart()
  expect(bench.log.abortedTransactions(0, 4)).toEqual([])
})

test('a record of an open transaction supersedes none, even below a log start offset that a power loss may revert', () => {
  const bench = new Bench({ config })
  put(bench, 'a')
  put(bench, 'a', 0)
  bench.log.roll()
  bench.log.incrementLogStartOffset(2)
  expect(bench.log.startCompaction(2, startMs)).toBe(null)
})

test('C1: an empty batch below the start of the log has the leader epoch of the batch that it stands for', () => {
  const bench = new Bench({ config })
  put(bench, 'a', 0)
  bench.log.roll()
  abort(bench, 1)
  bench.log.incrementLogStartOffset(1)
  const pass = bench.log.startCompaction(bench.log.logEndOffset, startMs)
  while (pass?.step());
  expect(headersIn(bench.disk.content(bench.path()))).toMatchObject([
    { recordCount: 0, partitionLeaderEpoch: 0 },
  ])
})

test.each([true, false])(
  'a running pass continues only while compaction is enabled (%s)',
  cleanupCompact => {
    const bench = new Bench({ config })
    for (const key of ['a', 'a']) put(bench, key)
    bench.log.roll()
    const pass = bench.log.startCompaction(bench.log.logEndOffset, startMs)
    bench.log.config = { ...bench.log.config, cleanupCompact }
    while (pass.step());
    expect(bench.log.firstDirtyOffset).toBe(cleanupCompact ? 2 : 0)
  },
)
