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

const {
  NONE,
  NOT_COORDINATOR,
  COORDINATOR_NOT_AVAILABLE,
  COORDINATOR_LOAD_IN_PROGRESS,
  NOT_ENOUGH_REPLICAS,
} = errorCodes

test.each([0, 1])(
  'node %i, elected after the last marker, sends all again and completes once (KAFKA-16352)',
  async node => {
    const { world, producer } = await ongoing()
    await world.end(producer)
    await world.elect(node)
    await world.clock.run(1000)
    expect(world.markers.map(marker => marker.coordinatorEpoch)).toEqual([1, 1, 2, 2])
    expect(world.written()).toEqual(['Empty', 'Ongoing', 'PrepareCommit', 'CompleteCommit'])
    expect(await world.end(producer)).toEqual(granted(100, 1))
  },
)

test('no marker follows a decision that is not committed (KAFKA-21349)', async () => {
  const { world, producer } = await ongoing()
  world.log.faults.delayMs = () => null
  const ended = world.coordinator.endTransaction(ending(producer))
  await world.elect(1)
  expect((await world.wait(ended, 1000)).errorCode).toBe(NOT_COORDINATOR)
  expect(await world.add(producer)).toEqual([COORDINATOR_LOAD_IN_PROGRESS])
  expect((await world.sendList()).errorCode).toBe(COORDINATOR_LOAD_IN_PROGRESS)
  await world.elect(0, { keepTo: 0 })
  expect([world.state, world.markers]).toEqual(['Ongoing', []])
})

test('a load that is overtaken by two elections leaves no trace (KAFKA-18137)', async () => {
  const { world, producer } = await ongoing()
  await Promise.all([world.elect(1), world.elect(0), world.elect(1)])
  expect(await world.end(producer)).toEqual(granted(100, 1))
  expect(world.markers.map(marker => marker.coordinatorEpoch)).toEqual([4, 4])
})

test.each([
  ['INVALID_TXN_STATE', { isCommit: false }],
  ['PRODUCER_FENCED', { producerEpoch: 1 }],
  ['INVALID_PRODUCER_ID_MAPPING', { transactionalId: 'new' }],
  ['NONE', {}],
] as const)(
  'a deposed coordinator does not respond to EndTxn with %s (KAFKA-21181)',
  async (name, change) => {
    const { world, producer } = await ongoing()
    await world.end(producer, { transactionVersion: 0 })
    const end = async () =>
      (await world.end(producer, { transactionVersion: 0, ...change })).errorCode
    expect(await end()).toBe(errorCodes[name])
    world.log.lead(1)
    expect(await end()).toBe(NOT_COORDINATOR)
  },
)

test('a retried EndTxn that rotated the producer id is recognized after a failover (KAFKA-20310)', async () => {
  const { world, producer } = await ongoing({ firstEpoch: 32_766 })
  expect(await world.end(producer)).toEqual(granted(101, 0))
  for (const node of [1, 0]) {
    await world.elect(node)
    expect(await world.end(producer)).toEqual(granted(101, 0))
  }
  expect(world.marker(-1)).toMatchObject(identity(100, 32_767))
})

test('a new producer id can be used before the last transaction is complete (KAFKA-18660)', async () => {
  const { world, producer } = await ongoing({ firstEpoch: 32_766 })
  expect(await world.add(await world.end(producer))).toEqual([NONE])
})

test('a retried InitProducerId that rotated the producer id is recognized after a failover (KAFKA-20357)', async () => {
  const { world, producer } = await ongoing({ firstEpoch: 32_765 })
  const last = await world.end(producer)
  expect(await world.init(last)).toEqual(granted(101, 0))
  await world.elect(1)
  expect(await world.init(last)).toEqual(granted(101, 0))
})

test('rejected writes use up no epoch (KAFKA-9666, T8)', async () => {
  const { world } = await ongoing()
  world.log.faults.reject = () => NOT_ENOUGH_REPLICAS
  for (let count = 0; count < 100; count++)
    expect((await world.init()).errorCode).toBe(COORDINATOR_NOT_AVAILABLE)
  world.log.faults.reject = () => NONE
  expect(await world.init()).toEqual(granted(100, 2))
})

test('a producer that restarts repeatedly while the log rejects writes gets the next epoch (KAFKA-9666, T8)', async () => {
  const world = await new TransactionWorld().elect(0)
  expect(await world.init()).toEqual(granted(100, 0))
  world.log.faults.reject = () => NOT_ENOUGH_REPLICAS
  for (let count = 0; count < 100; count++)
    expect((await world.init()).errorCode).toBe(COORDINATOR_NOT_AVAILABLE)
  world.log.faults.reject = () => NONE
  expect(await world.init()).toEqual(granted(100, 1))
})

test('an id recovers after each kind of write has been rejected once (KAFKA-5351)', async () => {
  const { world, producer } = await ongoing()
  let writes = 0
  world.log.faults.reject = () => (writes++ % 2 === 0 ? NOT_ENOUGH_REPLICAS : NONE)
  const outcomes = [COORDINATOR_NOT_AVAILABLE, NONE]
  for (const code of outcomes) expect((await world.end(producer)).errorCode).toBe(code)
  for (const code of outcomes) expect((await world.init()).errorCode).toBe(code)
  for (const code of outcomes) expect(await world.add(identity(100, 2))).toEqual([code])
  await world.clock.run(72_000)
  expect(world.written().slice(2)).toEqual([
    'PrepareCommit',
    'CompleteCommit+Empty',
    'Ongoing',
    'PrepareAbort',
    'CompleteAbort',
  ])
})

test('a stalled write counts when it is committed, and the repeat of its request succeeds', async () => {
  const { world, producer } = await ongoing()
  const { coordinator, log } = world
  const errorCode = COORDINATOR_NOT_AVAILABLE
  const requests: [() => Promise<object>, object, object][] = [
    [() => coordinator.addPartitions(adding(producer, [2])), [errorCode], [NONE]],
    [() => coordinator.endTransaction(ending(producer)), { errorCode }, granted(100, 1)],
    [
      () => coordinator.initProducerId(initializing(identity(100, 1))),
      { errorCode },
      granted(100, 2),
    ],
  ]
  for (const [send, stalled, repeated] of requests) {
    log.faults.delayMs = () => null
    expect(await world.wait(Promise.all([send(), send()]), 5000)).toMatchObject([stalled, stalled])
    expect(await world.wait(send())).toMatchObject(stalled)
    log.faults.delayMs = () => 0
    log.replicate()
    await world.clock.run(0)
    expect(await world.wait(send())).toEqual(repeated)
  }
  expect(world.markers).toHaveLength(3)
})

test('without producer ids a client retries, and so does the abort after a timeout', async () => {
  const { world, producer } = await ongoing({ firstEpoch: 32_766 })
  world.hasProducerIds = false
  expect((await world.end(producer)).errorCode).toBe(COORDINATOR_LOAD_IN_PROGRESS)
  await world.clock.run(80_000)
  expect(world.state).toBe('Ongoing')
  world.hasProducerIds = true
  await world.clock.run(1000)
  expect(world.coordinator.describe('t')).toMatchObject({
    transactionState: 'CompleteAbort',
    ...identity(101, 0),
  })
})
