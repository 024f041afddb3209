import { runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  adding,
  ending,
  granted,
  identity,
  initializing,
  ongoing,
  TransactionWorld,
} from './transaction-world.ts'

const { NONE, PRODUCER_FENCED } = errorCodes
const hourMs = 3_600_000
const shortLived = { idExpirationMs: 1500, expirationCheckIntervalMs: 1000 }

test.each([
  [1, PRODUCER_FENCED],
  [2, NONE],
])(
  'in version %i the first check after the timeout aborts, and a commit is fenced (KAFKA-20785)',
  async (transactionVersion, abortCode) => {
    const { world, producer } = await ongoing({ transactionVersion })
    await world.clock.run(69_999)
    expect(await world.add(producer, [2])).toEqual([NONE])
    world.clock.advance(1)
    expect((await world.end(producer)).errorCode).toBe(PRODUCER_FENCED)
    expect(world.marker(2)).toMatchObject({ isCommit: false, producerEpoch: 1, transactionVersion })
    expect((await world.end(producer, { isCommit: false })).errorCode).toBe(abortCode)
  },
)

test('a timeout that waits behind a commit leaves the next transaction alone', async () => {
  const { world, producer } = await ongoing()
  await world.clock.run(69_999)
  world.log.faults.delayMs = () => 10
  void world.coordinator.endTransaction(ending(producer, { transactionVersion: 0 }))
  await world.wait(world.coordinator.addPartitions(adding(producer)), 30_000)
  expect(world.written().slice(2)).toEqual(['PrepareCommit', 'CompleteCommit+Ongoing'])
})

test.each([
  [0, true, 70_000],
  [-hourMs, true, 100_000],
  [-hourMs, false, 70_000],
  [hourMs, false, 70_000],
])(
  'with a jump of the wall clock by %i ms (failover: %s), the abort comes at %i ms (KAFKA-8803)',
  async (shiftMs, failsOver, abortMs) => {
    const { world } = await ongoing()
    await world.clock.run(30_000)
    world.clock.wallShiftMs = shiftMs
    if (failsOver) await world.elect(1)
    await world.clock.run(abortMs - 30_001)
    expect(runToCompletion(world.coordinator.countsInSteps()).ongoing).toBe(1)
    await world.clock.run(1)
    world.clock.wallShiftMs -= hourMs
    await world.clock.run(5)
    expect(world.state).toBe('CompleteAbort')
  },
)

test('only an idle id expires, whatever a zombie sends, and its producer can start again', async () => {
  const { world, producer } = await ongoing(shortLived)
  await world.clock.run(5000)
  const next = await world.end(producer)
  await world.clock.run(1900)
  expect(await world.add(identity(100, 7))).toEqual([PRODUCER_FENCED])
  await world.clock.run(100)
  expect(await world.add(next)).toEqual([errorCodes.INVALID_PRODUCER_ID_MAPPING])
  await world.elect(1)
  expect(world.coordinator.describe('t').errorCode).toBe(errorCodes.TRANSACTIONAL_ID_NOT_FOUND)
  expect(await world.init(next)).toEqual(granted(101, 0))
  expect(await world.init(next)).toEqual(granted(101, 0))
})

test('an id does not expire while its next transaction is being written', async () => {
  const world = await new TransactionWorld(shortLived).elect(0)
  const producer = await world.init()
  world.log.faults.delayMs = () => 3000
  await world.wait(world.coordinator.addPartitions(adding(producer)), 10_000)
  expect(world.written()).toEqual(['Empty', 'Ongoing'])
})

test('many ids expire in bounded batches, at the next check if the log rejects them (KAFKA-13099)', async () => {
  const world = await new TransactionWorld(shortLived).elect(0)
  for (let each = 0; each < 2100; each++)
    void world.coordinator.initProducerId(initializing({ transactionalId: `t${each}` }))
  await world.clock.run(0)
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  await world.clock.run(2000)
  world.log.faults.reject = () => NONE
  await world.clock.run(1000)
  expect(
    world
      .batches()
      .slice(2100)
      .map(batch => batch.length),
  ).toEqual([1000, 1000, 100])
  expect(runToCompletion(world.coordinator.countsInSteps()).ids).toBe(0)
})
