/**
 * When bits flip in a log after a clean stop, nothing is scanned. Readers must get an error, never
 * other records.
 */
import { ClusterError, type Offset } from '@trimaran/common'
import { batchSizeBytes, readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Bench } from '@trimaran/test-support/log/fixtures'

const batches = 9
const recordsPerBatch = 4
const end = batches * recordsPerBatch

/** Three segments of three batches each. */
async function filled(): Promise<Bench> {
  const bench = new Bench()
  for (let count = 1; count <= batches; count++) {
    bench.append({ count: recordsPerBatch, valueBytes: 3 })
    if (count % 3 === 0 && count < batches) bench.log.roll()
  }
  await bench.restart()
  return bench
}

/**
 * Reads sequentially like a consumer. Returns the offset at which a read reports corruption, or −1.
 */
function readOn(bench: Bench, from: Offset, maxBytes: number): Offset {
  for (let offset = from; offset < end;) {
    let bytes: Uint8Array
    try {
      bytes = bench.log.read(offset, { maxBytes, endOffset: end, minOneBatch: true })
    } catch (error) {
      if (error instanceof ClusterError && error.code === 'CORRUPT') return offset
      throw error
    }
    if (bytes.length === 0) throw new Error(`nothing is read at ${offset}`)
    for (let at = 0; at < bytes.length; at += batchSizeBytes(bytes, at)) {
      const { baseOffset, lastOffset } = readBatchHeader(bytes, at)
      if (baseOffset > offset) throw new Error(`${baseOffset} is read at ${offset}`)
      offset = lastOffset + 1
    }
  }
  return -1
}

test.each([0, 1, 2, 7, 8])('any flipped bit in batch %i fails the read', async number => {
  const bench = await filled()
  const segmentBase = number - (number % 3)
  const path = bench.path(segmentBase * recordsPerBatch)
  const sizeBytes = batchSizeBytes(bench.disk.content(path), 0)
  const corruptAt = number * recordsPerBatch
  const unnoticed: string[] = []
  for (let byte = 0; byte < sizeBytes; byte++) {
    for (let bit = 0; bit < 8; bit++) {
      const turned = ((number - segmentBase) * sizeBytes + byte) * 8 + bit
      bench.disk.flipBit(path, turned)
      // The second reader starts inside the batch, with a limit that fits more than one.
      const isReported =
        readOn(bench, 0, 1) === corruptAt && readOn(bench, corruptAt + 2, 10_000) === corruptAt + 2
      if (!isReported) unnoticed.push(`byte ${byte}, bit ${bit}`)
      bench.disk.flipBit(path, turned)
    }
  }
  expect(unnoticed).toEqual([])
  expect(readOn(bench, 0, 1)).toBe(-1)
})

test('a corrupt batch does not block later appends, so that another replica can join the ISR and this one can be rebuilt', async () => {
  const bench = await filled()
  const lengthAt = 8
  bench.disk.flipBit(bench.path(6 * recordsPerBatch), lengthAt * 8 + 5)
  expect(bench.append({ count: recordsPerBatch, valueBytes: 3 })).toBe(end)
  bench.log.maybeRollByAge(bench.clock.wallMs())
})
