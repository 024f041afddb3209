import { BATCH_OVERHEAD, encodeMarkerBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { scanBatches, type ScannedBatch } from '../src/segment/batch-scan.ts'
import { readSync } from '../src/segment/reading.ts'

function problemOf(bytes: Uint8Array, visit: (batch: ScannedBatch) => boolean): string | null {
  const file = {
    path: 'log',
    read: (at: number, length: number) => bytes.subarray(at, at + length),
    readAsync: () => Promise.reject(new Error('the scan reads at once')),
  }
  const range = { from: 0, to: bytes.length, minOffset: 0, verify: false }
  return readSync(scanBatches(file, range, visit)).problem
}

const read = (batch: ScannedBatch): boolean => batch.bytes().length > 0

test('a header scan skips over a marker with a flipped bit, but does not return its bytes', () => {
  const abort = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, isCommit: false }
  const whole = encodeMarkerBatch(abort, 0)
  expect(problemOf(whole, read)).toBeNull()
  for (let at = BATCH_OVERHEAD; at < whole.length; at++) {
    const corrupted = whole.map((byte, place) => (place === at ? byte ^ 1 : byte))
    expect(problemOf(corrupted, () => true)).toBeNull()
    expect(() => problemOf(corrupted, read)).toThrow('checksum mismatch')
  }
})
