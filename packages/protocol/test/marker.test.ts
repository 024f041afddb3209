import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import {
  decodeBatch,
  decodeMarkerBatch,
  encodeBatch,
  encodeMarkerBatch,
  ProtocolError,
} from '../src/index.ts'

const commit = { producerId: 7, producerEpoch: 3, coordinatorEpoch: 0x0102, isCommit: true }

test('a marker has the bytes that Kafka gives it', () => {
  const { header, records } = decodeBatch(encodeMarkerBatch(commit, 5000))
  expect(header).toMatchObject({
    attributes: 0x30,
    baseSequence: -1,
    maxTimestampMs: 5000,
    sizeBytes: 78,
  })
  expect(records).toMatchObject([
    { key: Uint8Array.of(0, 0, 0, 1), value: Uint8Array.of(0, 0, 0, 0, 1, 2) },
  ])
})

test('a control batch that is empty or of another type is no marker', () => {
  const other = { key: Uint8Array.of(0, 0, 0, 2), value: new Uint8Array(6), timestampMs: 0 }
  for (const records of [[], [other]])
    expect(decodeMarkerBatch(encodeBatch({ records, isControl: true }))).toBe(null)
})

test('any marker round-trips, and a corrupt one fails with a ProtocolError at worst', () => {
  const prng = new Prng(1)
  const errors: unknown[] = []
  for (let round = 0; round < 2000; round++) {
    const marker = {
      producerId: prng.between(0, 2 ** 31 - 1) * 1001,
      producerEpoch: prng.between(0, 32_767),
      coordinatorEpoch: prng.between(-1, 2 ** 31 - 2),
      isCommit: prng.chance(1, 2),
    }
    const bytes = encodeMarkerBatch(marker, round)
    expect(decodeMarkerBatch(bytes)).toEqual(marker)
    try {
      decodeMarkerBatch(bytes.with(prng.between(0, bytes.length - 1), prng.between(0, 255)))
    } catch (error) {
      errors.push(error)
    }
  }
  expect(errors.length).toBeGreaterThan(0)
  expect(errors.filter(error => !(error instanceof ProtocolError))).toEqual([])
})
