import { must } from '@trimaran/common'
import { describeBrokerConfigs, describeTopicConfigs, sharedSettingsOf } from '@trimaran/metadata'
import { decodeSnapshot, encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { describe, expect, test } from 'vitest'
import { nameOf, TestCluster } from '@trimaran/test-support/controller/harness'
import { concurrentReassignmentsMax } from '../src/topics/replication-factors.ts'

type Properties = Readonly<Record<string, string>>

const offsets = '__consumer_offsets'
const transactions = '__transaction_state'
const minIsr = 'min.insync.replicas'

/** Brokers that report their settings. `TestCluster.start` alone starts one of release 0.7.0. */
class Brokers {
  readonly cluster: TestCluster

  constructor(controllerFile: Properties = {}, after?: TestCluster) {
    const staticBrokerConfig = new Map(Object.entries(controllerFile))
    this.cluster = new TestCluster({ config: { staticBrokerConfig }, after })
    this.cluster.activate()
  }

  static async of(ids: readonly number[], file: Properties = {}): Promise<Brokers> {
    const brokers = new Brokers()
    for (const id of ids) await brokers.start(id, file)
    return brokers
  }

  /** Starts a broker, or restarts it cleanly. */
  async start(id: number, file: Properties = {}, rack: string | null = null): Promise<void> {
    const settings = sharedSettingsOf(new Map(Object.entries(file)))
    const previousBrokerEpoch = this.cluster.image.brokers.get(id)?.epoch ?? -1
    await this.cluster.register(id, { settings, rack, previousBrokerEpoch })
    await this.cluster.beat(id, { settings })
  }

  /** Lets the followers catch up and the controller act, until nothing is left to do. */
  async settle(): Promise<void> {
    for (let round = 0; round < 3; round++) {
      for (const { name, partitions } of this.cluster.image.topicsByName.values())
        for (const { partition: number, replicas, isr, leader } of partitions)
          if (leader >= 0 && isr.length < replicas.length)
            await this.cluster.alterIsr(name, replicas, { number })
      await this.tick()
    }
  }

  async tick(): Promise<void> {
    this.cluster.clock.advance(1000)
    for (const { id, fenced, settings = null } of this.cluster.image.brokers.values())
      if (!fenced) await this.cluster.beat(id, { settings })
  }

  async create(name: string, topic: object = {}): Promise<string> {
    const defaults = { partitionCount: -1, replicationFactor: -1, assignments: [], configs: [] }
    const { topics } = await this.cluster.request('createTopics', {
      validateOnly: false,
      topics: [{ name, ...defaults, ...topic }],
    })
    return nameOf(must(topics[0], 'one response').errorCode)
  }

  async alter(type: 'topic' | 'broker', resourceName: string, name: string, value: string | null) {
    const changes = [{ name, operation: value === null ? 'delete' : 'set', value }] as const
    const { resources } = await this.cluster.request('alterConfigs', {
      validateOnly: false,
      resources: [{ resourceType: type, resourceName, changes }],
      asker: { principal: 'User:admin', clientId: 'cli', host: 'h', isImplicit: false },
    })
    return nameOf(must(resources[0], 'one response').errorCode)
  }

  factor(name: string, partition = 0): number {
    return this.cluster.partition(name, partition).replicas.length
  }

  /** The value that DescribeConfigs reports for a topic. */
  minIsr(name: string): string | null | undefined {
    const configs = describeTopicConfigs(this.cluster.image, new Map(), name, 1)
    return configs.find(each => each.name === minIsr)?.value
  }

  brokerConfig(name: string): string | null | undefined {
    const configs = describeBrokerConfigs(this.cluster.image, new Map(), 1)
    return configs.find(each => each.name === name)?.value
  }
}

describe('defaults', () => {
  test.each([
    [[1], 1, '1'],
    [[1, 2], 2, '1'],
    [[1, 2, 3], 3, '2'],
    [[1, 2, 3, 4, 5], 3, '2'],
  ])('brokers %j give %i replicas and a minimum ISR of %s', async (ids, factor, minimum) => {
    const brokers = await Brokers.of(ids)
    await brokers.create('orders')
    for (const name of [offsets, transactions, '_schemas'])
      await brokers.create(name, { isInternal: true, replicationFactor: 1 })
    for (const name of ['orders', offsets, transactions, '_schemas'])
      expect([name, brokers.factor(name), brokers.minIsr(name)]).toEqual([name, factor, minimum])
    for (const key of ['default.replication.factor', 'offsets.topic.replication.factor'])
      expect(brokers.brokerConfig(key)).toBe(String(factor))
    for (const key of [minIsr, 'transaction.state.log.min.isr'])
      expect(brokers.brokerConfig(key)).toBe(minimum)
  })

  test('a topic gets three replicas while one of three brokers is down', async () => {
    const brokers = await Brokers.of([1, 2, 3])
    brokers.cluster.kill(3)
    expect(await brokers.create('orders')).toBe('NONE')
    expect(brokers.factor('orders')).toBe(3)
    expect(brokers.cluster.partition('orders', 0).isr.toSorted()).toEqual([1, 2])
  })

  test('only a partition with three replicas stops committing with one in sync', async () => {
    const { cluster } = await Brokers.of([1, 2, 3])
    await cluster.topic('two', [[1, 2]])
    await cluster.topic('three', [[1, 2, 3]])
    cluster.kill(3, 2)
    expect([cluster.describe('two'), cluster.describe('three')]).toEqual(['1/1', '1/1 elr 2'])
  })

  test('the ELR does not rely on a leader that was rolled back, and applies 1', async () => {
    const { cluster } = await Brokers.of([1, 2, 3])
    await cluster.topic('orders', [[1, 2, 3]])
    cluster.kill(3, 2)
    await cluster.start(1, { previousBrokerEpoch: cluster.epoch(1) })
    expect(cluster.describe('orders')).toBe('1/1')
  })
})

describe('when brokers join', () => {
  test('defaulted topics gain replicas, and topics with a chosen factor do not', async () => {
    const brokers = await Brokers.of([1])
    await brokers.create('defaulted')
    await brokers.create('chosen', { replicationFactor: 1 })
    await brokers.create(transactions, { isInternal: true })
    await brokers.create(offsets, { replicationFactor: 1 })
    await brokers.start(2)
    expect(brokers.cluster.describeReplicas('defaulted')).toBe('1,2 +2 1/1')
    await brokers.settle()
    await brokers.start(3)
    expect([brokers.minIsr('defaulted'), brokers.minIsr(transactions)]).toEqual(['1', '1'])
    await brokers.settle()
    const names = ['defaulted', transactions, 'chosen', offsets]
    expect(names.map(name => brokers.factor(name))).toEqual([3, 3, 1, 1])
    expect(names.map(name => brokers.minIsr(name))).toEqual(['2', '2', '1', '1'])
    expect(brokers.cluster.partition('defaulted', 0).leaderEpoch).toBe(0)
  })

  test('a step starts a bounded number of reassignments, internal topics first', async () => {
    const brokers = await Brokers.of([1])
    await brokers.create('wide', { partitionCount: concurrentReassignmentsMax })
    await brokers.create(offsets, { isInternal: true, partitionCount: 50 })
    await brokers.start(2)
    await brokers.tick()
    const growing = (name: string): number | undefined =>
      brokers.cluster.image.topicsByName
        .get(name)
        ?.partitions.filter(each => each.addingReplicas.length > 0).length
    expect([growing(offsets), growing('wide')]).toEqual([50, concurrentReassignmentsMax - 50])
    await brokers.settle()
    expect(brokers.factor('wide', concurrentReassignmentsMax - 1)).toBe(2)
  })

  test('new replicas go to other racks, and avoid cordoned brokers', async () => {
    const brokers = new Brokers()
    await brokers.start(1, {}, 'a')
    await brokers.create('orders')
    await brokers.alter('broker', '1', 'cordoned.log.dirs', '*')
    for (const [index, rack] of ['a', 'b', 'b', 'c'].entries())
      await brokers.start(index + 2, {}, rack)
    expect(brokers.factor('orders')).toBe(1)
    await brokers.alter('broker', '3', 'cordoned.log.dirs', '*')
    await brokers.alter('broker', '1', 'cordoned.log.dirs', null)
    await brokers.settle()
    expect(brokers.cluster.partition('orders', 0).replicas).toEqual([1, 4, 5])
  })

  test.each([[[1]], [null]])('the reassignment to %j is not undone', async replicas => {
    const brokers = await Brokers.of([1])
    await brokers.create('orders', { partitionCount: 2 })
    await brokers.start(2)
    expect(await brokers.cluster.reassign('orders', replicas)).toBe('NONE')
    await brokers.start(3)
    await brokers.settle()
    expect([brokers.factor('orders', 0), brokers.factor('orders', 1)]).toEqual([1, 3])
    const { image } = brokers.cluster
    const restored = decodeSnapshot(encodeSnapshot(image), image.endOffset)
    expect(restored.topicsByName.get('orders')).toEqual(image.topicsByName.get('orders'))
    expect(restored.brokers.get(1)?.settings).toEqual([])
  })

  test('a move that was planned before the new replicas does not keep the old factor', async () => {
    const brokers = await Brokers.of([1])
    await brokers.create('orders')
    await brokers.start(2)
    expect(await brokers.cluster.reassign('orders', [2])).toBe('NONE')
    await brokers.settle()
    await brokers.start(3)
    await brokers.settle()
    expect(brokers.factor('orders')).toBe(3)
  })

  test('a cancellation while the new broker is cordoned only pauses the copy', async () => {
    const brokers = await Brokers.of([1])
    await brokers.create('orders')
    await brokers.start(2)
    await brokers.alter('broker', '2', 'cordoned.log.dirs', '*')
    await brokers.cluster.reassign('orders', null)
    await brokers.settle()
    expect(brokers.factor('orders')).toBe(1)
    await brokers.alter('broker', '2', 'cordoned.log.dirs', null)
    await brokers.settle()
    expect(brokers.factor('orders')).toBe(2)
  })

  test('copies to a broker that is down do not hold up the other partitions', async () => {
    const brokers = await Brokers.of([1])
    await brokers.create('first', { partitionCount: concurrentReassignmentsMax })
    await brokers.create('second')
    await brokers.start(2)
    await brokers.tick()
    brokers.cluster.kill(2)
    await brokers.start(3)
    await brokers.tick()
    expect(brokers.cluster.describeReplicas('second')).toBe('1,3 +3 1/1')
  })

  test('a broker gets no replicas while its disk is full', async () => {
    const brokers = await Brokers.of([1])
    const { cluster } = brokers
    await brokers.create('orders')
    const sizes = { usableBytes: 0, totalBytes: 1000, waitMs: null, logDirectory: null }
    await cluster.register(2, { settings: [] })
    await cluster.beat(2, { settings: [], disk: { ...sizes, state: 'full' } })
    await brokers.start(3)
    expect(cluster.describeReplicas('orders')).toBe('1,3 +3 1/1')
    await brokers.settle()
    expect(cluster.partition('orders', 0).replicas).toEqual([1, 3, 2])
  })

  test('scaling down lowers the minimum ISR, and scaling up restores everything', async () => {
    const brokers = await Brokers.of([1, 2, 3])
    await brokers.create(transactions, { isInternal: true })
    await brokers.alter('broker', '3', 'cordoned.log.dirs', '*')
    await brokers.cluster.reassign(transactions, [1, 2])
    await brokers.settle()
    expect([brokers.factor(transactions), brokers.minIsr(transactions)]).toEqual([2, '1'])
    await brokers.start(4)
    await brokers.settle()
    expect([brokers.factor(transactions), brokers.minIsr(transactions)]).toEqual([3, '2'])
  })
})

describe('an upgrade', () => {
  /** Returns three brokers of release 0.7.0, whose metadata has no origins. */
  async function earlierRelease(storedMinIsr: string): Promise<Brokers> {
    const first = new TestCluster()
    const record = { kind: 'config', resourceType: 'broker', resourceName: '' } as const
    first.log.append([{ ...record, key: minIsr, value: storedMinIsr }], {
      time: 0,
      node: 1,
      epoch: 1,
    })
    const brokers = new Brokers({}, first)
    for (const id of [1, 2, 3]) await brokers.cluster.start(id)
    await brokers.cluster.topic(transactions, [[1]], { [minIsr]: '1' })
    await brokers.cluster.topic('orders', [[1, 2, 3]])
    await brokers.cluster.topic('scratch', [[1]])
    return brokers
  }

  test('applies the defaults once the last broker has reported its settings', async () => {
    const brokers = await earlierRelease('1')
    const state = () => [
      brokers.factor(transactions),
      brokers.minIsr(transactions),
      brokers.minIsr('orders'),
    ]
    for (const id of [1, 2]) await brokers.start(id)
    await brokers.settle()
    expect(state()).toEqual([1, '1', '1'])
    // Broker 3 registered with a controller of the earlier release, which dropped its settings.
    await brokers.cluster.beat(3, { settings: [] })
    await brokers.settle()
    expect(state()).toEqual([3, '2', '2'])
    expect(brokers.factor('scratch')).toBe(1)
  })

  test("one broker's unclean elections wait for the brokers that may forbid them", async () => {
    const key = 'unclean.leader.election.enable'
    const brokers = await earlierRelease('1')
    for (const id of [1, 2]) await brokers.start(id, { [key]: 'true' })
    expect(brokers.brokerConfig(key)).toBe('false')
    await brokers.start(3)
    expect(brokers.brokerConfig(key)).toBe('true')
  })

  test.each([
    ['1', '2', '2'],
    ['1', '1', '1'],
    ['3', '2', '3'],
  ])('with %s stored and %s in the files, applies %s', async (stored, configured, expected) => {
    const brokers = await earlierRelease(stored)
    for (const id of [1, 2, 3]) await brokers.start(id, { [minIsr]: configured })
    expect(brokers.minIsr('orders')).toBe(expected)
  })
})

describe('explicit values', () => {
  const file = {
    [minIsr]: '3',
    'default.replication.factor': '2',
    'num.partitions': '4',
    'transaction.state.log.replication.factor': '4',
    'transaction.state.log.min.isr': '3',
    'unclean.leader.election.enable': 'true',
    'delete.topic.enable': 'false',
  }

  test.each(['brokers', 'controller'])('apply if only the %s set them', async where => {
    const isController = where === 'controller'
    const brokers = new Brokers(isController ? { ...file, 'process.roles': 'controller' } : {})
    for (const id of [1, 2, 3, 4]) await brokers.start(id, isController ? {} : file)
    const { cluster } = brokers
    await brokers.create('orders')
    await brokers.create(transactions, { isInternal: true })
    await brokers.settle()
    expect([brokers.factor('orders', 3), brokers.minIsr('orders')]).toEqual([2, '3'])
    expect([brokers.factor(transactions), brokers.minIsr(transactions)]).toEqual([4, '3'])
    for (const [key, value] of Object.entries(file)) expect(brokers.brokerConfig(key)).toBe(value)
    const { topics } = await cluster.request('deleteTopics', {
      topics: [{ name: 'orders', topicId: null }],
    })
    expect(nameOf(topics[0]?.errorCode ?? 0)).toBe('TOPIC_DELETION_DISABLED')
    await cluster.topic('lossy', [[1, 2]], { [minIsr]: '1' })
    await cluster.alterIsr('lossy', [1])
    cluster.kill(1)
    await cluster.report(2)
    expect(cluster.describe('lossy')).toBe('2/2 recovering')
  })

  test('a 1 opts out, until it is removed from the files', async () => {
    const optOut = {
      [minIsr]: '1',
      'default.replication.factor': '1',
      'offsets.topic.replication.factor': '1',
    }
    const brokers = await Brokers.of([1])
    await brokers.create('early')
    await brokers.create(offsets, { isInternal: true })
    for (const id of [2, 3]) await brokers.start(id, optOut)
    await brokers.create('late')
    await brokers.cluster.topic('three', [[1, 2, 3]])
    await brokers.settle()
    const factors = () => ['early', 'late', offsets].map(name => brokers.factor(name))
    expect([factors(), brokers.minIsr('three')]).toEqual([[1, 1, 1], '1'])
    for (const id of [2, 3]) await brokers.start(id)
    await brokers.settle()
    expect([factors(), brokers.minIsr('three')]).toEqual([[3, 1, 3], '2'])
  })

  test('a change of the files applies, and the highest value wins', async () => {
    const brokers = await Brokers.of([1, 2, 3], { [minIsr]: '1' })
    await brokers.create('orders')
    await brokers.start(2, { [minIsr]: '3' })
    expect(brokers.minIsr('orders')).toBe('3')
    await brokers.start(2, { [minIsr]: '1' })
    expect(brokers.minIsr('orders')).toBe('1')
  })

  test("an administrator's 1 replaces the default and the files, and ends the ELR", async () => {
    const brokers = await Brokers.of([1, 2, 3])
    await brokers.create(transactions, { isInternal: true })
    await brokers.cluster.topic('orders', [[1, 2, 3]])
    brokers.cluster.kill(3, 2)
    await brokers.alter('broker', '', minIsr, '1')
    await brokers.alter('topic', transactions, minIsr, '1')
    expect(brokers.cluster.describe('orders')).toBe('1/1')
    await brokers.start(2, { [minIsr]: '2', 'transaction.state.log.min.isr': '2' })
    expect([brokers.minIsr('orders'), brokers.minIsr(transactions)]).toEqual(['1', '1'])
  })

  test("another controller's settings, which a restore brings back, are replaced", async () => {
    const brokers = await Brokers.of([1, 2, 3])
    const value = 'default.replication.factor=1'
    const changes = [{ name: 'controller.state.settings', operation: 'set', value }] as const
    await brokers.cluster.request('alterConfigs', {
      validateOnly: false,
      resources: [{ resourceType: 'broker', resourceName: '', changes }],
    })
    expect(brokers.brokerConfig('default.replication.factor')).toBe('1')
    await brokers.tick()
    expect(brokers.brokerConfig('default.replication.factor')).toBe('3')
  })

  test('clients neither see nor change the recorded origin', async () => {
    const brokers = await Brokers.of([1, 2, 3])
    const key = 'controller.state.min.isr.origin'
    expect(await brokers.alter('broker', '', key, 'dynamic:1')).toBe('INVALID_REQUEST')
    expect(await brokers.alter('broker', '', key, null)).toBe('NONE')
    const configs = describeBrokerConfigs(brokers.cluster.image, new Map(), null)
    expect(configs.map(({ name, value }) => [name, value])).toEqual([[minIsr, '2']])
  })
})
