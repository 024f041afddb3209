import { decodeBatch, encodeBatch, forEachBatch, verifyBatchCrc } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { emptyCheckpoint, resumeOffset } from '../../src/copy/checkpoints.ts'
import { filterBatches } from '../../src/copy/chunks.ts'
import { estimateRemainingMs } from '../../src/copy/progress.ts'
import { acceptGap, nextCheckpoint } from '../../src/copy/transitions.ts'

const route = { name: 't-0', topic: 't', partition: 0, deleteRetentionMs: 10_000 }
const batch = (baseOffset: number, fields = {}) =>
  encodeBatch({ baseOffset, records: [{ value: Buffer.from('v'), timestampMs: 5 }], ...fields })
const inTransaction = (producerId: number, isControl = false) => ({
  producerId,
  producerEpoch: 0,
  baseSequence: 0,
  isTransactional: true,
  isControl,
})
const filter = (offset: number, batches: Uint8Array[], abortedTransactions = []) =>
  filterBatches(route, offset, { records: Buffer.concat(batches), abortedTransactions })

describe('the batch filter', () => {
  test('keeps the same batches wherever a response is cut off', () => {
    const log = [
      batch(0, inTransaction(1)),
      batch(1, inTransaction(2)),
      batch(2, inTransaction(1)),
      batch(3, inTransaction(1, true)),
      batch(4, inTransaction(1)),
      batch(5, { records: [], lastOffsetDelta: 0 }),
      batch(6, inTransaction(2, true)),
      batch(7, inTransaction(1, true)),
    ]
    const bytes = Buffer.concat(log)
    const aborted = [{ producerId: 1, firstOffset: 0 }]
    for (let length = 0; length <= bytes.length; length++) {
      const { records, endOffset } = filter(0, [bytes.subarray(0, length)], aborted)
      const rest = filter(endOffset, log.slice(endOffset), endOffset <= 3 ? aborted : [])
      expect(Buffer.concat([records, rest.records])).toEqual(Buffer.concat([batch(1), batch(4)]))
      expect(rest.endOffset).toBe(8)
    }
  })

  test('keeps a delete horizon and the timestamps that are relative to it', () => {
    const { records } = filter(0, [batch(0, { ...inTransaction(1), deleteHorizonMs: 9000 })])
    expect(verifyBatchCrc(records, 0, records.length)).toBe(true)
    expect(decodeBatch(records, 0).records[0].timestampMs).toBe(5)
    forEachBatch(records, header => expect(header.hasDeleteHorizon).toBe(true))
  })

  test.each([
    [0, 26],
    [1, 34],
    [1, 200],
  ])('rejects format %i in a message of %i bytes', (magic, size) => {
    const message = Buffer.alloc(size)
    message.writeInt32BE(size - 12, 8)
    message[16] = magic
    expect(filter(0, [message]).stop.kind).toBe('old-format')
  })

  test('does not give a corrupt batch a valid checksum', () => {
    const corrupt = batch(0, inTransaction(1))
    corrupt[corrupt.length - 2] ^= 1
    expect(filter(0, [corrupt]).stop.kind).toBe('corrupt')
    expect(filter(0, [batch(3), batch(1)]).stop.kind).toBe('corrupt')
  })
})

describe('checkpoints', () => {
  const start = { checkpoint: emptyCheckpoint, offset: 0, target: { logEndOffset: 0 } }

  function copy(position, atMs: number, batches: Uint8Array[], lastStableOffset = 100, on = route) {
    const source = { start: 0, stable: lastStableOffset }
    const chunk = {
      ...filter(position.offset, batches),
      source,
      requestedAtMs: atMs,
      receivedAtMs: atMs,
    }
    const target = { logEndOffset: chunk.range?.[1] ?? position.target.logEndOffset }
    return {
      checkpoint: nextCheckpoint(on, position, chunk),
      offset: chunk.endOffset,
      source,
      target,
    }
  }

  test('resume after the markers, whether or not the last append arrived', () => {
    const first = copy(start, 0, [batch(0), batch(1, inTransaction(1, true))])
    const { checkpoint } = copy(first, 0, [batch(2), batch(3), batch(4, inTransaction(1, true))])
    expect([1, 3, 4].map(end => resumeOffset(checkpoint, end))).toEqual([2, 3, 5])
  })

  test('stop for tombstones only if the copy is late and records were removed', () => {
    const first = copy(start, 0, [batch(0)])
    expect(copy(first, 9999, [batch(5)]).checkpoint.stop).toBeNull()
    expect(copy(first, 10_000, [batch(1)]).checkpoint.stop).toBeNull()
    for (const compacted of [batch(5), batch(1, { lastOffsetDelta: 1 })])
      expect(copy(first, 10_000, [compacted]).checkpoint.stop.kind).toBe('tombstones')
  })

  test('time the whole first pass, and restart the clock once it is complete', () => {
    const second = (end: number) => copy(copy(start, 0, [batch(0)], end), 6000, [batch(2)], 3 * end)
    expect(copy(second(50), 12_000, [batch(5)]).checkpoint.stop.kind).toBe('tombstones')
    expect(copy(second(1), 12_000, [batch(5)]).checkpoint.stop).toBeNull()
  })

  test('stop for tombstones if the target has lost records', () => {
    const first = copy(start, 0, [batch(0)])
    const { checkpoint } = copy(copy(first, 50_000, [batch(1)], 2), 50_000, [], 2)
    expect(copy({ ...first, checkpoint }, 50_001, [batch(5)]).checkpoint.stop.kind).toBe(
      'tombstones',
    )
  })

  test('remember a lower delete.retention.ms', () => {
    const raised = { ...route, deleteRetentionMs: 1e9 }
    const { checkpoint } = copy(copy(start, 0, [batch(0)]), 10_000, [batch(5)], 100, raised)
    expect(checkpoint.stop.kind).toBe('tombstones')
  })

  test('waive the tombstone check only until the copy has caught up', () => {
    const first = copy(start, 0, [batch(0)])
    const late = copy({ ...first, checkpoint: acceptGap(first) }, 50_000, [batch(5)], 10)
    const complete = copy(late, 90_000, [batch(9)], 10)
    expect([late.checkpoint.stop, complete.checkpoint.stop]).toEqual([null, null])
    expect(copy(complete, 200_000, [batch(15)]).checkpoint.stop.kind).toBe('tombstones')
  })
})

test('the time remaining follows the net decrease of the lag', () => {
  const estimate = (lag: number) => estimateRemainingMs({ atMs: 0, lag: 100 }, { atMs: 1000, lag })
  expect([80, 100, 0].map(estimate)).toEqual([4000, null, 0])
})
