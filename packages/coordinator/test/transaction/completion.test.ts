import { runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { adding, ending, granted, identity, initializing, ongoing } from './transaction-world.ts'

const { NONE, PRODUCER_FENCED, CONCURRENT_TRANSACTIONS, TRANSACTION_COORDINATOR_FENCED } =
  errorCodes

/** The transaction is in PrepareCommit, and neither of its two markers is acknowledged. */
async function committing() {
  const { world, producer } = await ongoing()
  world.holdMarkers()
  return { world, producer, next: await world.end(producer) }
}

test('a commit responds before its markers are written, and completes after the last one (T3)', async () => {
  const { world, next } = await committing()
  expect(next).toEqual(granted(100, 1))
  expect(world.markers).toMatchObject(
    [0, 1].map(partition => ({
      partition,
      ...identity(100, 1),
      isCommit: true,
      coordinatorEpoch: 1,
      transactionVersion: 2,
    })),
  )
  world.marker(0).respond()
  await world.clock.run(100_000)
  expect(world.coordinator.describe('t')).toMatchObject({
    transactionState: 'PrepareCommit',
    topics: [{ topic: 'orders', partitions: [1] }],
  })
  expect(runToCompletion(world.coordinator.countsInSteps())).toEqual({
    ids: 1,
    ongoing: 0,
    completing: 1,
    oldestCompletingMs: 100_000,
  })
  expect(world.coordinator.describeOpen()).toMatchObject([{ transactionalId: 't' }])
  expect(world.emitted[0]).toMatchObject({
    kind: 'transaction.slow',
    about: { transactionalId: 't' },
  })
  world.marker(1).respond()
  await world.clock.run(5)
  expect(world.written()).toEqual(['Empty', 'Ongoing', 'PrepareCommit', 'CompleteCommit'])
  expect(runToCompletion(world.coordinator.countsInSteps()).completing).toBe(0)
  expect(world.coordinator.describeOpen()).toEqual([])
})

test('waiting requests continue after the last marker, and share one batch with the completion', async () => {
  const { world, next } = await committing()
  const adds = Promise.all(
    [0, 2, 3].map(each => world.coordinator.addPartitions(adding(next, [each]))),
  )
  await world.clock.run(99)
  for (const marker of world.markers) marker.respond()
  expect(await world.wait(adds)).toEqual([[NONE], [NONE], [NONE]])
  expect(world.written().slice(3)).toEqual(['CompleteCommit+Ongoing'])
  expect(world.coordinator.describe('t').topics).toEqual([
    { topic: 'orders', partitions: [0, 2, 3] },
  ])
})

test('a request that comes just after the markers shares that batch too', async () => {
  const { world, producer } = await ongoing()
  await world.end(producer, { transactionVersion: 0 })
  await world.clock.run(4)
  expect(await world.add(producer)).toEqual([NONE])
  await world.clock.run(1000)
  expect(world.written().slice(3)).toEqual(['CompleteCommit+Ongoing'])
  expect(world.marker(0)).toMatchObject({ producerEpoch: 0, transactionVersion: 0 })
})

test('no request waits for markers for more than 100 ms', async () => {
  const { world, producer, next } = await committing()
  const { coordinator } = world
  const all = Promise.all([
    coordinator.addPartitions(adding(next)),
    coordinator.endTransaction(ending(producer)),
    coordinator.initProducerId(initializing()),
  ])
  const errorCode = CONCURRENT_TRANSACTIONS
  expect(await world.wait(all, 100)).toMatchObject([[errorCode], { errorCode }, { errorCode }])
})

test('an EndTxn whose connection closes while it waits does not end the next transaction (KAFKA-17754)', async () => {
  const { world, producer } = await ongoing()
  world.holdMarkers()
  await world.end(producer, { transactionVersion: 0 })
  const connection = { closed: false }
  void world.coordinator.addPartitions(adding(producer))
  const late = world.coordinator.endTransaction(
    ending(producer, { transactionVersion: 0, connection }),
  )
  connection.closed = true
  for (const marker of world.markers) marker.respond()
  await world.wait(late)
  expect(world.state).toBe('Ongoing')
})

test('an EndTxn that later requests have overtaken does not end the next transaction', async () => {
  const { world, producer } = await ongoing()
  const arrivedAt = requestArrivedMs => ({
    transactionVersion: 0,
    connection: { closed: false, requestArrivedMs },
  })
  expect((await world.end(producer, arrivedAt(2))).errorCode).toBe(NONE)
  await world.clock.run(5)
  expect(await world.add(producer, [0], arrivedAt(3))).toEqual([NONE])
  const late = await world.end(producer, arrivedAt(1))
  expect([world.state, late.errorCode]).toEqual(['Ongoing', errorCodes.COORDINATOR_NOT_AVAILABLE])
  expect((await world.end(producer, arrivedAt(4))).errorCode).toBe(NONE)
})

test('an EndTxn that comes again during the next transaction does not commit it (B31)', async () => {
  const { world, producer } = await ongoing()
  await world.add(await world.end(producer), [0])
  const late = await world.end(producer)
  await world.clock.run(5)
  expect([world.state, late.errorCode]).toEqual(['Ongoing', PRODUCER_FENCED])
})

test('a verification does not wait for the write of another partition (KAFKA-14904)', async () => {
  const { world, producer } = await ongoing()
  world.log.faults.delayMs = () => null
  void world.coordinator.addPartitions(adding(producer, [2]))
  expect(await world.add(producer, [1], { verifyOnly: true })).toEqual([NONE])
})

test('empty ends right after a commit raise the epoch and send no marker (KAFKA-18464)', async () => {
  const { world, producer } = await ongoing()
  const third = await world.end(await world.end(producer), { isCommit: false })
  expect(await world.end(third)).toEqual(granted(100, 3))
  await world.clock.run(5)
  expect([world.state, world.markers.length]).toEqual(['CompleteCommit', 2])
})

test('a new producer aborts the transaction of the old one, which cannot harm it an hour later (T4)', async () => {
  const { world, producer: zombie } = await ongoing()
  const successor = await world.init()
  expect(successor).toEqual(granted(100, 2))
  expect(world.marker(0)).toMatchObject({ isCommit: false, producerEpoch: 1 })
  await world.clock.run(3_600_000)
  await world.add(successor)
  expect(await world.add(zombie)).toEqual([PRODUCER_FENCED])
  expect((await world.end(zombie)).errorCode).toBe(PRODUCER_FENCED)
  expect((await world.init(zombie)).errorCode).toBe(PRODUCER_FENCED)
  expect(world.state).toBe('Ongoing')
})

test('a fenced producer stays fenced before its successor has retried', async () => {
  const { world, producer: zombie } = await ongoing()
  world.holdMarkers()
  await world.wait(world.coordinator.initProducerId(initializing()), 100)
  for (const marker of world.markers) marker.respond()
  expect((await world.end(zombie, { isCommit: false })).errorCode).toBe(PRODUCER_FENCED)
  expect((await world.init(zombie)).errorCode).toBe(PRODUCER_FENCED)
})

test('the commit of an older client does not pass for that of the producer that it has replaced', async () => {
  const { world, producer } = await ongoing()
  const zombie = await world.end(producer)
  const successor = await world.init()
  await world.add(successor)
  await world.end(successor, { transactionVersion: 0 })
  expect(successor.producerEpoch).toBe(zombie.producerEpoch + 1)
  expect((await world.end(zombie)).errorCode).toBe(PRODUCER_FENCED)
})

test.each([1, 2])(
  'in version %i a producer can start over in the midst of its transaction (KIP-360)',
  async transactionVersion => {
    const { world, producer } = await ongoing({ transactionVersion })
    expect(await world.init(producer)).toEqual(granted(100, 1))
    expect(await world.init(producer)).toEqual(granted(100, 1))
    expect(world.marker(0)).toMatchObject({ isCommit: false, transactionVersion })
  },
)

const rejection = (errorCode: number) => ({
  errorCode,
  producer: { producerEpoch: 0, coordinatorEpoch: 9, hasOpenTransaction: true },
})

test('a rejected marker is resent with the epoch of the partition once a later record is committed (T9)', async () => {
  const { world } = await committing()
  world.log.faults.delayMs = () => 10
  world.marker(0).respond(rejection(TRANSACTION_COORDINATOR_FENCED))
  await world.clock.run(9)
  world.marker(1).respond(rejection(TRANSACTION_COORDINATOR_FENCED))
  expect(world.markers).toHaveLength(2)
  await world.clock.run(1)
  expect(world.markers.slice(2)).toMatchObject([{ partition: 0, coordinatorEpoch: 9 }])
  await world.clock.run(100)
  expect(world.state).toBe('PrepareCommit')
  for (const at of [2, 3]) world.marker(at).respond()
  await world.clock.run(15)
  expect(world.state).toBe('CompleteCommit')
})

test('a deposed coordinator stops at a rejected marker', async () => {
  const { world } = await committing()
  world.log.lead(1)
  world.marker(0).respond(rejection(TRANSACTION_COORDINATOR_FENCED))
  await world.clock.run(1000)
  expect(world.markers).toMatchObject([{ isCancelled: true }, { isCancelled: true }])
})

test('a partition with a newer producer epoch is passed over, but the others still get their markers', async () => {
  const { world } = await committing()
  world.log.faults.reject = () => errorCodes.NOT_ENOUGH_REPLICAS
  world.marker(0).respond(rejection(errorCodes.INVALID_PRODUCER_EPOCH))
  world.log.faults.reject = () => NONE
  await world.clock.run(1000)
  expect(world.phrases).toContain('partition rejected the marker of its coordinator')
  expect(world.state).toBe('PrepareCommit')
  world.marker(1).respond()
  await world.clock.run(5)
  expect(world.state).toBe('CompleteCommit')
})
