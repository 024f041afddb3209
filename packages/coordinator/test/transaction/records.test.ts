import { must, Prng, runToCompletion } from '@trimaran/common'
import {
  decodeTransactionLogValue,
  encodeBatch,
  encodeTransactionLogValue,
  encodeVersioned,
  errorCodes,
  ProtocolError,
  transactionLogValue,
} from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { transactionCodec } from '../../src/transaction/records.ts'
import { type Transaction, transactionStates } from '../../src/transaction/transaction.ts'
import { ongoing } from './transaction-world.ts'

const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'))
/** Apache Kafka 4.3.1 wrote this record. */
const key = bytesOf('0000000474782d31')
const value = bytesOf(
  '0001000000000000000100000000ea600000000001a2a0bed66effffffffffffffff0100080000000000000001',
)

test('a record of Kafka is read, and written again byte for byte', () => {
  const record = must(transactionCodec.decode(key, value), 'a record')
  expect(record).toMatchObject({
    transactionalId: 'tx-1',
    value: { state: 'Empty', producerId: 1, timeoutMs: 60_000, lastProducerEpoch: -1 },
  })
  const encoded = transactionCodec.encode(record)
  expect([[...encoded.key], [...(encoded.value ?? [])]]).toEqual([[...key], [...value]])
})

test('every field survives encoding, and a truncated record is rejected', () => {
  const random = new Prng(1)
  const draw = () => random.pick([-1, 0, random.between(1, 32_767)])
  for (let count = 0; count < 300; count++) {
    const state = random.pick(transactionStates)
    const topics = state === 'Empty' ? [] : ['a', 'b'].slice(random.between(0, 2))
    const transaction: Transaction = {
      state,
      producerId: draw() * 2 ** 32,
      producerEpoch: draw(),
      lastProducerEpoch: draw(),
      previousProducerId: draw(),
      nextProducerId: draw(),
      timeoutMs: draw(),
      partitions: new Map(topics.map(topic => [topic, new Set([draw(), draw()])])),
      startedMs: draw(),
      updatedMs: draw(),
      transactionVersion: random.between(0, 2),
    }
    const bytes = must(
      transactionCodec.encode({ transactionalId: 'tx-1', value: transaction }).value,
      'a value',
    )
    expect(transactionCodec.decode(key, bytes)?.value).toEqual(transaction)
    expect(() =>
      transactionCodec.decode(key, bytes.subarray(0, random.between(0, bytes.length - 1))),
    ).toThrow(ProtocolError)
  }
})

async function loadedWith(records: { key: Uint8Array; value: Uint8Array | null }[]) {
  const { world } = await ongoing({ loadBufferBytes: 10 })
  world.log.put(
    encodeBatch({ records: records.map(record => ({ ...record, timestampMs: 1 })) }),
    50,
  )
  world.log.replicate()
  return world.elect(1)
}

test('a load gets past a gap, a stray tombstone and an unknown key, and reads version 0 (KAFKA-9065)', async () => {
  const old = encodeVersioned(transactionLogValue, 0, {
    ...decodeTransactionLogValue(value),
    previousProducerId: -1,
  })
  const world = await loadedWith([
    { key, value: null },
    { key: bytesOf('0009'), value },
    { key, value: old },
  ])
  expect(runToCompletion(world.coordinator.countsInSteps())).toMatchObject({ ids: 2, ongoing: 1 })
})

test('a partition with an unknown state serves nothing, so that no id starts from scratch', async () => {
  const unknown = encodeTransactionLogValue({
    ...decodeTransactionLogValue(value),
    transactionStatus: 9,
  })
  const world = await loadedWith([{ key, value: unknown }])
  expect((await world.init()).errorCode).toBe(errorCodes.NOT_COORDINATOR)
  expect((await world.sendList()).errorCode).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
})
