import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import {
  ProtocolError,
  consumerGroupMemberMetadataRecord,
  consumerGroupMetadataRecord,
  groupRecordSchemas,
  streamsGroupRecordSchemas,
  shareGroupMetadataRecord,
  shareStateRecordSchemas,
} from '../src/index.ts'
import { anyStruct } from './values.ts'

const hex = (text: string): Uint8Array =>
  Uint8Array.from(Buffer.from(text.replaceAll(' ', ''), 'hex'))

test.for([...groupRecordSchemas, ...streamsGroupRecordSchemas, ...shareStateRecordSchemas])(
  '$name is read as it was written',
  schema => {
    const prng = new Prng(schema.type)
    for (let round = 0; round < 10; round++) {
      const key = anyStruct(prng, schema.key.fields, schema.type)
      const value = anyStruct(prng, schema.value.fields, 0)
      expect(schema.decodeKey(schema.encodeKey(key))).toEqual(key)
      expect(schema.decodeValue(Uint8Array.from(schema.encodeValue(value)))).toEqual(value)
    }
  },
)

test('a key begins with its type, and no other type takes it', () => {
  const key = consumerGroupMetadataRecord.encodeKey({ groupId: 'g' })
  expect(Uint8Array.from(key)).toEqual(hex('0003 0001 67'))
  expect(() => shareGroupMetadataRecord.decodeKey(key)).toThrow(ProtocolError)
})

test('a metadata hash that uses all 64 bits can be read', () => {
  const value = hex('0000 00000002 01 00 08 7fedcba987654321')
  expect(consumerGroupMetadataRecord.decodeValue(value)).toEqual({
    epoch: 2,
    metadataHash: Number.MAX_SAFE_INTEGER,
  })
})

test('a tagged struct that is written as null is null', () => {
  const value = hex('0000 00 00 01 01 01 00 00007530 00 01 00 01 00')
  expect(consumerGroupMemberMetadataRecord.decodeValue(value)).toMatchObject({
    rebalanceTimeoutMs: 30_000,
    classicMemberMetadata: null,
  })
})
