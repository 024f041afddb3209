import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { api, codecsOf, Reader } from '@trimaran/protocol'
import { decodeRecords, encodeRecords } from '../src/records/record-codec.ts'

const stamp = { time: 1_700_000_000_000, node: 1, epoch: 7, motives: [{ reason: 'fenced' }] }

test('a stamp comes back from its record, whatever text a client has put into it', async () => {
  const text = fc.string({ unit: 'binary' })
  await fc.assert(
    fc.property(text, clientId => {
      const requester = { principal: 'User:a', clientId, host: '::1', isImplicit: false }
      const records = [{ kind: 'noOp', stamp: { ...stamp, asker: requester } }]
      expect(decodeRecords(encodeRecords(records))).toEqual(records)
    }),
    { seed: 38 },
  )
})

test('the schema of earlier releases, whose NoOp has no field, reads a stamped one to its end', () => {
  const earlier = { key: 20, name: 'NoOp', versions: '0', flexible: '0+' }
  const codec = codecsOf(api({ ...earlier, request: {}, response: {} })).request(0)
  const payload = encodeRecords([{ kind: 'noOp', stamp }])
  const reader = new Reader(payload, 0, payload.length, payload.length)
  expect([0, 1, 2, 3].map(() => reader.uvarint())).toEqual([0, 1, 20, 0])
  expect(codec.decode(reader)).toEqual({})
  expect(reader.remaining).toBe(0)
})

test('bytes that are no stamp leave a NoOp record without one, and stop no node', async () => {
  const json = fc.json().map(text => new TextEncoder().encode(text).slice(0, 100))
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 100 }), json), bytes => {
      const field = [1, 0, bytes.length + 1, bytes.length + 1, ...bytes]
      expect(decodeRecords(Uint8Array.of(0, 1, 20, 0, ...field))).toEqual([{ kind: 'noOp' }])
    }),
    { seed: 38 },
  )
})
