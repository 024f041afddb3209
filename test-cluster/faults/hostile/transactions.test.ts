import { must } from '@trimaran/common'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import type { NodeProcess } from '../../support/child-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { RawProducer } from '../../support/raw-producer.ts'
import { until } from '../../support/run.ts'
import { freshName, TransactionProbe } from '../../support/transaction-probe.ts'
import { Scene } from './support/scene.ts'

/** This is the default of `transaction.max.timeout.ms`. */
const timeoutMsMax = 900_000

let scene: Scene
let probe: TransactionProbe
let topic: string
let ids: string[]
beforeAll(async () => {
  // With the default of 50, every restart and failover would load dozens of empty partitions.
  const settings = { 'transaction.state.log.num.partitions': '6' }
  scene = await Scene.open({ port: await allocatePorts(), settings })
  probe = new TransactionProbe(scene.cluster.bootstrapServers)
})
beforeEach(async () => {
  topic = await probe.newTopic('target', 2)
  ids = []
})
afterEach(async () => {
  await startAll()
  await expectNothingHangs()
  await scene.expectHealthy()
})
afterAll(async () => {
  await probe?.close()
  await scene.close()
})

/**
 * Checks that the transactions of the test have ended, and that another producer's commit is read
 * behind them.
 */
async function expectNothingHangs(): Promise<void> {
  const other = await started(2)
  for (const partition of [0, 1]) await other.write(topic, partition, 'other')
  await other.end('commit')
  expect((await probe.values(topic)).filter(value => value === 'other')).toHaveLength(2)
  await until('every transaction has ended', async () => {
    const open = await probe.idsIn('Ongoing', 'PrepareCommit', 'PrepareAbort')
    return !open.some(id => ids.includes(id))
  })
  expect(scene.cluster.nodes.flatMap(node => node.logged('request failed'))).toEqual([])
}

async function started(version: 1 | 2, id = freshName('id')): Promise<RawProducer> {
  const producer = new RawProducer(probe, id, version)
  ids.push(id)
  expect(await producer.init()).toBe('NONE')
  return producer
}

async function startAll(): Promise<void> {
  for (const node of scene.cluster.nodes) if (!node.isAlive) node.start()
  await scene.cluster.whenHealed()
}

test('an empty transactional id is an invalid request', async () => {
  const producer = new RawProducer(probe, '')
  expect(await producer.init()).toBe('INVALID_REQUEST')
  producer.identity = { producerId: 1_000_000, producerEpoch: 0 }
  expect(await producer.add({ [topic]: [0] })).toEqual({ [`${topic}-0`]: 'INVALID_REQUEST' })
  expect(await producer.produce(topic, 0, 'rejected')).toBe('INVALID_REQUEST')
  expect(await producer.end('commit')).toBe('INVALID_REQUEST')
  expect(await probe.stateOf('')).toBe('INVALID_REQUEST')
})

test.each(['x', '€'])('an id of 10,000 times %s is an id like any other', async character => {
  const producer = await started(2, character.repeat(10_000))
  for (const partition of [0, 1])
    expect(await producer.write(topic, partition, 'long')).toBe('NONE')
  expect(await producer.end('commit')).toBe('NONE')
  expect(await probe.values(topic)).toEqual(['long', 'long'])
})

test('a timeout above the maximum or below 1 is rejected, and fences no producer', async () => {
  const owner = await started(2)
  await owner.write(topic, 0, 'kept')
  const other = new RawProducer(probe, owner.id)
  for (const timeoutMs of [timeoutMsMax + 1, 2 ** 31 - 1, 0, -1])
    expect(await other.init(timeoutMs)).toBe('INVALID_TRANSACTION_TIMEOUT')
  expect(await owner.end('commit')).toBe('NONE')
  expect(await other.init(timeoutMsMax)).toBe('NONE')
  expect(await probe.values(topic)).toEqual(['kept'])
})

test('partitions that do not exist are rejected, and none of their request is added', async () => {
  const producer = await started(1)
  expect(await producer.add({ [topic]: [0, 2, -1], nowhere: [0] })).toEqual({
    [`${topic}-0`]: 'OPERATION_NOT_ATTEMPTED',
    [`${topic}-2`]: 'UNKNOWN_TOPIC_OR_PARTITION',
    [`${topic}--1`]: 'UNKNOWN_TOPIC_OR_PARTITION',
    'nowhere-0': 'UNKNOWN_TOPIC_OR_PARTITION',
  })
  expect(await probe.stateOf(producer.id)).toBe('Empty')
  expect(await producer.produce(topic, 0, 'not added')).toBe('INVALID_TXN_STATE')
})

test('a transaction is completed although one of its topics was deleted', async () => {
  const doomed = await probe.newTopic('doomed', 1)
  const producer = await started(2)
  for (const name of [doomed, topic]) expect(await producer.write(name, 0, 'kept')).toBe('NONE')
  await scene.cluster.trimaran('topics', 'delete', doomed)
  expect(await producer.end('commit')).toBe('NONE')
  expect(await probe.values(topic)).toEqual(['kept'])
})

test.each(['commit', 'abort'] as const)(
  '%s without a begin is rejected in version 1, and is an empty transaction in version 2',
  async outcome => {
    expect(await (await started(1)).end(outcome)).toBe('INVALID_TXN_STATE')
    const producer = await started(2)
    const before = producer.identity
    expect(await producer.end(outcome)).toBe('NONE')
    expect(producer.identity).toEqual({ ...before, producerEpoch: before.producerEpoch + 1 })
    const unknown = new RawProducer(probe, freshName('unknown'))
    unknown.identity = producer.identity
    expect(await unknown.end(outcome)).toBe('INVALID_PRODUCER_ID_MAPPING')
  },
)

describe.each([1, 2] as const)('with transaction.version %i', version => {
  test('EndTxn and a marker may come twice, and cannot change the outcome', async () => {
    const producer = await started(version)
    await producer.write(topic, 0, 'once')
    const { identity } = producer
    const responses = []
    for (const outcome of ['commit', 'abort', 'commit'] as const) {
      producer.identity = identity
      responses.push(await producer.end(outcome))
    }
    expect(responses).toEqual(['NONE', 'INVALID_TXN_STATE', 'NONE'])
    await probe.untilState(producer.id, 'CompleteCommit')
    const laterEpoch = 1000
    for (const outcome of ['commit', 'commit', 'abort'] as const)
      expect(await producer.mark(topic, outcome, laterEpoch)).toBe('NONE')
    expect(await producer.mark(topic, 'abort', laterEpoch - 1)).toBe(
      'TRANSACTION_COORDINATOR_FENCED',
    )
    expect(await probe.values(topic)).toEqual(['once'])
  })

  test('a fenced producer can neither write nor end the transaction of its successor', async () => {
    const zombie = await started(version)
    await zombie.write(topic, 0, 'stale')
    const successor = await started(version, zombie.id)
    await successor.write(topic, 0, 'fresh')
    for (const partition of [0, 1])
      expect(await zombie.write(topic, partition, 'late')).toBe('INVALID_PRODUCER_EPOCH')
    expect(await zombie.end('abort')).toBe('PRODUCER_FENCED')
    expect(await successor.end('commit')).toBe('NONE')
    expect(await probe.values(topic)).toEqual(['fresh'])
  })
})

describe('when nodes die', { timeout: 240_000 }, () => {
  const coordinatorOf = async ({ id }: RawProducer): Promise<NodeProcess> =>
    scene.cluster.node(await probe.coordinatorId(id))

  /**
   * Kills the coordinator, and checks that the next one has the state before the old one is back.
   */
  async function expectFailOver(producer: RawProducer, state: string): Promise<void> {
    await probe.untilState(producer.id, state)
    await (await coordinatorOf(producer)).kill()
    expect(await probe.stateOf(producer.id)).toBe(state)
    await startAll()
  }

  /**
   * Ends a transaction whose marker cannot be written: its topic needs three replicas, and one is
   * killed.
   */
  async function prepare(producer: RawProducer, outcome: 'commit' | 'abort') {
    const strict = await probe.newTopic('strict', 1, { 'min.insync.replicas': '3' })
    for (const name of [topic, strict])
      expect(await producer.write(name, 0, 'decided')).toBe('NONE')
    const coordinator = await coordinatorOf(producer)
    const replica = must(
      scene.cluster.nodes.find(node => node !== coordinator),
      'another node',
    )
    await replica.kill()
    await until('the dead replica has left the ISR', async () =>
      (await scene.cluster.partitionsOf(strict)).every(({ isr }) => !isr.includes(replica.nodeId)),
    )
    expect(await producer.end(outcome)).toBe('NONE')
    return { strict, coordinator, replica }
  }

  test('the coordinator moves with its partition after each record, and the transaction goes on', async () => {
    const producer = await started(2)
    await expectFailOver(producer, 'Empty')
    for (const partition of [0, 1]) {
      expect(await producer.write(topic, partition, 'moved')).toBe('NONE')
      await expectFailOver(producer, 'Ongoing')
    }
    const { identity } = producer
    expect(await producer.end('commit')).toBe('NONE')
    await expectFailOver(producer, 'CompleteCommit')
    // The producer behaves as if the response had been lost.
    producer.identity = identity
    expect(await producer.end('commit')).toBe('NONE')
    expect(await probe.values(topic)).toEqual(['moved', 'moved'])
  })

  test.each([
    { outcome: 'commit', version: 1, state: 'PrepareCommit', values: ['decided'] },
    { outcome: 'abort', version: 2, state: 'PrepareAbort', values: [] },
  ] as const)(
    'the next coordinator completes what a dead one has decided: $state',
    async ({ outcome, version, state, values }) => {
      const producer = await started(version)
      const { strict, coordinator, replica } = await prepare(producer, outcome)
      await coordinator.kill()
      replica.start()
      expect(await probe.stateOf(producer.id)).toBe(state)
      await startAll()
      for (const name of [topic, strict]) expect(await probe.values(name)).toEqual(values)
    },
  )

  test('open and decided transactions outlive the death of all nodes', async () => {
    const open = await started(1)
    await open.write(topic, 1, 'before')
    const { strict } = await prepare(await started(2), 'commit')
    await Promise.all(scene.cluster.nodes.map(node => node.kill()))
    await startAll()
    expect(await probe.values(strict)).toEqual(['decided'])
    expect((await probe.ends(topic, { readCommitted: true }))[1]).toBe(0)
    expect(await open.write(topic, 1, 'after')).toBe('NONE')
    expect(await open.end('commit')).toBe('NONE')
    expect(await probe.values(topic)).toEqual(['after', 'before', 'decided'])
  })
})
