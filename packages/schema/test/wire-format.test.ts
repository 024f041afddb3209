import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { decoderInput, parseFrame, writeFrame } from '../src/wire-format.ts'

const guid = '00112233-4455-6677-8899-aabbccddeeff'
const guidHeader = `01${guid.replaceAll('-', '')}`

function parse(value: string, header: string) {
  const headers = [{ key: '__value_schema_id', value: Buffer.from(header, 'hex') }]
  const frame = parseFrame({ key: null, value: Buffer.from(value, 'hex'), headers }, 'value')
  const types = ['AVRO', 'PROTOBUF'] as const
  return frame && [frame.name.name, ...types.map(type => decoderInput(frame, type).toString('hex'))]
}

test.each([
  ['an ID prefix', '0000000107ff', '', ['263', 'ff', 'ff']],
  ['a GUID header with indexes', 'ff', `${guidHeader}0202`, [guid, 'ff', '0202ff']],
  ['an ID header before a prefix', '0000000001', '0000000007', ['7', '0000000001', '000000000001']],
  ['no truncated header', 'ff', guidHeader.slice(0, -2), null],
  ['no truncated prefix', '00000001', '', null],
  ['no negative ID', '00ffffffff', '', null],
])('reads %s', (_, value, header, expected) => {
  expect(parse(value, header)).toEqual(expected)
})

test('a written frame has the same ID and payload when parsed', async () => {
  const property = fc.property(fc.integer({ min: 1 }), fc.uint8Array(), (id, payload) => {
    const key = new Uint8Array(writeFrame(id, payload))
    expect(parseFrame({ key, value: null, headers: [] }, 'key')).toEqual({
      name: { by: 'id', name: String(id) },
      indexes: null,
      payload: Buffer.from(payload),
    })
  })
  await fc.assert(property, { seed: 56 })
})
