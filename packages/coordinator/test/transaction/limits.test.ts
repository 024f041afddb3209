import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { transactionalIdsBytesMax, pendingRequestsMax } from '../../src/transaction/config.ts'
import { adding, ongoing, TransactionWorld } from './transaction-world.ts'

const { NONE, INVALID_REQUEST, COORDINATOR_NOT_AVAILABLE } = errorCodes

test.each([
  [0, 0, 'INVALID_REQUEST'],
  [10_000, 900_000, 'NONE'],
  [10_901, 1, 'INVALID_REQUEST'],
  [1, 0, 'INVALID_TRANSACTION_TIMEOUT'],
  [1, 900_001, 'INVALID_TRANSACTION_TIMEOUT'],
] as const)(
  'an id of %i characters with a timeout of %i ms gets %s (bound: transactional ids)',
  async (length, transactionTimeoutMs, name) => {
    const world = await new TransactionWorld().elect(0)
    const { errorCode } = await world.init({
      transactionalId: '€'.repeat(length),
      transactionTimeoutMs,
    })
    expect(errorCode).toBe(errorCodes[name])
  },
)

test('the largest transaction of the longest id begins in one batch, takes no more partitions, and can end (bound: partitions per transaction)', async () => {
  const world = await new TransactionWorld().elect(0)
  world.holdMarkers()
  const id = { transactionalId: '€'.repeat(10_900) }
  const producer = await world.end(await world.init(id), id)
  const partitions = Array.from({ length: 32_765 }, (_, at) => at)
  expect(new Set(await world.add(producer, partitions, id))).toEqual(new Set([NONE]))
  expect(world.written().at(-1)).toBe('CompleteCommit+Ongoing')
  expect(await world.add(producer, [40_000], id)).toEqual([INVALID_REQUEST])
  expect((await world.end(producer, id)).errorCode).toBe(NONE)
})

test('a partition holds a limited number of pending requests', async () => {
  const { world, producer } = await ongoing()
  world.log.faults.delayMs = () => 10
  for (let count = 0; count < pendingRequestsMax; count++)
    void world.coordinator.addPartitions(adding(producer, [2]))
  expect(await world.add(producer, [2])).toEqual([COORDINATOR_NOT_AVAILABLE])
  await world.clock.run(10)
  expect(await world.add(producer, [2])).toEqual([NONE])
})

test('a partition that is full serves its ids, and takes new ones when those have expired (bound: transactional ids)', async () => {
  const world = await new TransactionWorld({
    statePartitionCount: () => transactionalIdsBytesMax / 256,
    idExpirationMs: 1,
  }).elect(0)
  // The hash of these ids is 0, so they share a partition.
  const init = async (length: number) =>
    (await world.init({ transactionalId: '\0'.repeat(length) })).errorCode
  expect([await init(1), await init(2), await init(3), await init(1)]).toEqual([
    NONE,
    NONE,
    COORDINATOR_NOT_AVAILABLE,
    NONE,
  ])
  await world.clock.run(3_600_000)
  expect(await init(3)).toBe(NONE)
})
