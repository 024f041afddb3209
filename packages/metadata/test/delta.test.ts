import { AssertionError, runToCompletion } from '@trimaran/common'
import { Delta, type LocalPartition, type MetadataRecord } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import {
  config,
  deletion,
  imageOf,
  orders,
  ordersOnThreeBrokers,
  partition,
  plainImage,
  registration,
  replayed,
  threeBrokers,
  topicId,
  unfenced,
} from './cluster-records.ts'

const cluster = imageOf(ordersOnThreeBrokers)

test('records make an image', () => {
  expect(plainImage(cluster)).toMatchObject({
    endOffset: 10,
    brokers: { 1: { epoch: 1, fenced: false }, 3: { epoch: 3 } },
    topicsByName: { orders: { id: orders, partitions: [{ leader: 1 }, { leader: 2 }] } },
  })
})

test('a change of leader raises the leader epoch, every change raises the partition epoch', () => {
  const delta = replayed(cluster, [
    { kind: 'partitionChange', topicId: orders, partition: 0, isr: [1, 2] },
    { kind: 'partitionChange', topicId: orders, partition: 0, leader: 2 },
    { kind: 'partitionChange', topicId: orders, partition: 0, leader: -1 },
  ])
  expect(delta.apply(13).topicsById.get(orders)?.partitions[0]).toMatchObject({
    leader: -1,
    isr: [1, 2],
    leaderEpoch: 2,
    partitionEpoch: 3,
  })
})

test('a delta leaves its base as it was, shares what did not change, and can be read while it grows', () => {
  const before = plainImage(cluster)
  const delta = replayed(cluster, [
    { kind: 'partitionChange', topicId: orders, partition: 1, leader: 3 },
  ])
  expect(delta.view.topicsByName.get('orders')?.partitions[1]?.leader).toBe(3)
  delta.replay({ kind: 'topic', topicId: topicId(2), name: 'payments' })
  expect(delta.view.topicsByName.has('payments')).toBe(true)
  const after = delta.apply(12)
  expect(plainImage(cluster)).toEqual(before)
  expect(after.brokers).toBe(cluster.brokers)
  expect(after.topicsById.get(orders)?.partitions[0]).toBe(
    cluster.topicsById.get(orders)?.partitions[0],
  )
  expect(after.topicsById.get(orders)).toBe(after.topicsByName.get('orders'))
})

test('equal lists of brokers and equal overrides share one object, in one order, whatever their history', () => {
  const image = imageOf([
    ...threeBrokers,
    { kind: 'topic', topicId: topicId(1), name: 'one' },
    { kind: 'topic', topicId: topicId(2), name: 'two' },
    partition(topicId(1), 0, { replicas: [1, 3, 2], isr: [1, 3, 2] }),
    partition(topicId(2), 0, { replicas: [1, 3, 2], isr: [1, 2] }),
    { kind: 'partitionChange', topicId: topicId(2), partition: 0, isr: [1, 3, 2] },
    config('topic:one', 'retention.ms', '5'),
    config('topic:one', 'max.message.bytes', '7'),
    config('topic:two', 'max.message.bytes', '7'),
    config('topic:two', 'retention.ms', '6'),
    config('topic:two', 'retention.ms', '5'),
  ])
  const [one, two] = [1, 2].map(number => image.topicsById.get(topicId(number))?.partitions[0])
  expect(one?.replicas).toEqual([1, 3, 2])
  for (const list of [one?.isr, two?.replicas, two?.isr]) expect(list).toBe(one?.replicas)
  expect(two?.addingReplicas).toBe(one?.removingReplicas)
  const overrides = image.configs.get('topic:one')
  expect([...(overrides ?? [])]).toEqual([
    ['max.message.bytes', '7'],
    ['retention.ms', '5'],
  ])
  expect(image.configs.get('topic:two')).toBe(overrides)
})

test('local changes are the to-do list of one broker', () => {
  const payments = topicId(2)
  const delta = replayed(cluster, [
    { kind: 'partitionChange', topicId: orders, partition: 0, isr: [1, 3] },
    { kind: 'partitionChange', topicId: orders, partition: 1, leader: 3 },
    { kind: 'topic', topicId: payments, name: 'payments' },
    partition(payments, 0, { replicas: [3], isr: [3], leader: 3 }),
  ])
  const names = (list: readonly LocalPartition[]) =>
    list.map(each => `${each.topicName}-${each.image.partition} epoch ${each.image.leaderEpoch}`)
  const one = runToCompletion(delta.localChangesInSteps(1))
  expect(names(one.leaders)).toEqual(['orders-0 epoch 0'])
  expect(names(one.followers)).toEqual(['orders-1 epoch 1'])
  const three = runToCompletion(delta.localChangesInSteps(3))
  expect(names(three.leaders)).toEqual(['orders-1 epoch 1', 'payments-0 epoch 0'])
  expect(names(three.followers)).toEqual(['orders-0 epoch 0'])
  expect(runToCompletion(delta.localChangesInSteps(9))).toEqual({
    leaders: [],
    followers: [],
    deletes: [],
    deletions: [],
  })
})

const removal = (brokerIds: readonly number[]): MetadataRecord[] => [
  { kind: 'removeTopic', topicId: orders },
  ...brokerIds.map(brokerId => deletion('started', brokerId)),
]

test('a removed topic is gone at once with its configs; its replicas are deleted by their brokers', () => {
  const withConfig = replayed(cluster, [config('topic:orders', 'retention.ms', '1')]).apply(11)
  const delta = replayed(withConfig, removal([1, 2, 3]))
  const after = delta.apply(12)
  expect(after.topicsByName.size).toBe(0)
  expect(after.topicsById.size).toBe(0)
  expect(after.configs.size).toBe(0)
  expect([...delta.changedConfigs]).toEqual(['topic:orders'])
  expect(delta.removedTopics.get(orders)?.name).toBe('orders')
  expect(runToCompletion(delta.localChangesInSteps(2))).toMatchObject({
    leaders: [],
    deletes: [{ partition: 0 }, { partition: 1 }],
    deletions: [{ brokerId: 2, partitions: [0, 1] }],
  })
})

test('the name of a removed topic can be taken again in the same delta', () => {
  const again = topicId(9)
  const delta = replayed(cluster, [
    ...removal([1, 2, 3]),
    { kind: 'topic', topicId: again, name: 'orders' },
    partition(again, 0),
  ])
  expect(runToCompletion(delta.localChangesInSteps(1)).deletes).toHaveLength(2)
  expect(runToCompletion(delta.localChangesInSteps(1)).leaders).toMatchObject([
    { topicId: again, image: { leaderEpoch: 0 } },
  ])
  expect(delta.apply(12).topicsByName.get('orders')?.id).toBe(again)
})

test('a replica that is taken out of the assignment is deleted where it was', () => {
  const delta = replayed(cluster, [
    {
      kind: 'partitionChange',
      topicId: orders,
      partition: 0,
      replicas: [1, 2],
      isr: [1, 2],
      leader: 1,
    },
  ])
  expect(runToCompletion(delta.localChangesInSteps(3)).deletes).toEqual([
    { topicId: orders, topicName: 'orders', partition: 0 },
  ])
  expect(runToCompletion(delta.localChangesInSteps(1)).leaders).toMatchObject([
    { image: { leaderEpoch: 1 } },
  ])
})

test.each<[string, readonly MetadataRecord[], string]>([
  ['a partition of no topic', [partition(topicId(7), 0)], 'does not exist'],
  ['a partition number with a gap', [partition(orders, 3)], 'without gaps'],
  ['a topic id twice', [{ kind: 'topic', topicId: orders, name: 'other' }], 'already in use'],
  [
    'a topic name twice',
    [{ kind: 'topic', topicId: topicId(5), name: 'orders' }],
    'already exists',
  ],
  ['removal of no topic', [{ kind: 'removeTopic', topicId: topicId(5) }], 'does not exist'],
  [
    'a change of no partition',
    [{ kind: 'partitionChange', topicId: orders, partition: 2, leader: 1 }],
    'does not exist',
  ],
  [
    'a leader outside the ISR',
    [{ kind: 'partitionChange', topicId: orders, partition: 0, isr: [2, 3] }],
    'not in its ISR',
  ],
  [
    'an ISR outside the replicas',
    [{ kind: 'partitionChange', topicId: orders, partition: 0, isr: [1, 4] }],
    'subset of its replicas',
  ],
  [
    'an ISR that loses its last member',
    [{ kind: 'partitionChange', topicId: orders, partition: 0, leader: -1, isr: [] }],
    'illegal transition from online to new',
  ],
  [
    'an ELR that overlaps the ISR',
    [{ kind: 'partitionChange', topicId: orders, partition: 0, elr: [1] }],
    'overlaps its ISR',
  ],
  [
    'a fenced leader',
    [
      { ...unfenced(1, 1), fenced: true },
      { kind: 'partitionChange', topicId: orders, partition: 0, isr: [1, 2] },
    ],
    'fenced or shutting-down broker',
  ],
  ['a broker epoch that goes back', [registration(1, 1)], 'must increase'],
  ['a change in another broker epoch', [unfenced(1, 7)], 'broker epoch mismatch'],
  ['a change of an unknown broker', [unfenced(8, 7)], 'not registered'],
  [
    'an unknown broker that leaves',
    [{ kind: 'unregisterBroker', brokerId: 8, brokerEpoch: 1 }],
    'not registered',
  ],
  ['a config of no topic', [config('topic:x', 'a', 'b')], 'does not exist'],
  [
    'producer ids that were given out before',
    [
      { kind: 'producerIds', brokerId: 1, nextProducerId: 1000 },
      { kind: 'producerIds', brokerId: 1, nextProducerId: 1000 },
    ],
    'allocated twice',
  ],
  ['deletion of a replica whose topic lives', [deletion('started')], 'removed topic'],
  [
    'deletion that ends before it began',
    [...removal([1, 2, 3]), deletion('nonExistent')],
    'illegal',
  ],
  ['deletion that starts twice', [...removal([1, 2, 3]), deletion('started')], 'illegal'],
  [
    'deletion acknowledged while ineligible',
    [...removal([1, 2, 3]), deletion('ineligible'), deletion('successful')],
    'illegal',
  ],
  [
    'deletion that fails after it succeeded',
    [...removal([1, 2, 3]), deletion('successful'), deletion('ineligible')],
    'illegal',
  ],
])('%s is inconsistent and stops the node', (_name, records, message) => {
  const replay = (): Delta => replayed(cluster, records)
  expect(replay).toThrow(AssertionError)
  expect(replay).toThrow(message)
})

test('removing a topic without a deletion state for every replica is inconsistent', () => {
  const delta = replayed(cluster, removal([1, 2]))
  expect(() => delta.apply(12)).toThrow('deletion state')
})

test('a deletion passes through its states and ends', () => {
  const records = [...removal([1, 2, 3])]
  for (const state of ['ineligible', 'started', 'successful', 'nonExistent'] as const) {
    records.push(deletion(state))
  }
  const after = replayed(cluster, records).apply(12)
  expect([...after.deletions.keys()].toSorted()).toEqual([`${orders}/2`, `${orders}/3`])
})

test('removing a topic takes linear time in its partitions', () => {
  const cpuTimeOf = (count: number): number => {
    const records: MetadataRecord[] = [{ kind: 'topic', topicId: topicId(1), name: 'large' }]
    for (let number = 0; number < count; number++) records.push(partition(topicId(1), number))
    const large = replayed(imageOf([...threeBrokers]), records).apply(11)
    const partitions = Array.from({ length: count }, (_, number) => number)
    const removal: MetadataRecord[] = [{ kind: 'removeTopic', topicId: topicId(1) }]
    for (const brokerId of [1, 2, 3]) {
      const of = { topicId: topicId(1), topicName: 'large', brokerId, partitions }
      removal.push({ kind: 'replicaDeletion', ...of, state: 'started' })
    }
    // Other tests do not add to CPU time, but it is counted in ticks, so one removal is too short.
    const runs = 100_000 / count
    const before = process.threadCpuUsage()
    for (let run = 0; run < runs; run++) replayed(large, removal).apply(12)
    const { user, system } = process.threadCpuUsage(before)
    return (user + system) / runs
  }
  cpuTimeOf(1_000)
  expect(cpuTimeOf(20_000)).toBeLessThan(40 * cpuTimeOf(2_000))
})

test('the cost of replay and apply depends on the change, not on the size of the image', () => {
  const records: MetadataRecord[] = [...threeBrokers]
  for (let topic = 0; topic < 10_000; topic++) {
    records.push({ kind: 'topic', topicId: topicId(topic), name: `topic-${topic}` })
    for (let number = 0; number < 10; number++) records.push(partition(topicId(topic), number))
  }
  let image = imageOf(records)
  // Copying 10,000 topics with each change would run into the time limit.
  for (let round = 0; round < 2_000; round++) {
    const id = topicId((round * 37) % 10_000)
    const delta = replayed(image, [
      { kind: 'partitionChange', topicId: id, partition: round % 10, leader: (round % 3) + 1 },
    ])
    expect(
      runToCompletion(delta.localChangesInSteps(1)).leaders.length +
        runToCompletion(delta.localChangesInSteps(1)).followers.length,
    ).toBe(1)
    image = delta.apply(11 + round)
  }
})

test("a broker's overrides are copied once per delta, and sorted when it is applied", () => {
  const base = replayed(cluster, [config('broker:1', 'c', '1')]).apply(11)
  const delta = replayed(base, [config('broker:1', 'b', '2')])
  const copy = delta.view.configs.get('broker:1')
  delta.replay(config('broker:1', 'a', '3'))
  expect(delta.view.configs.get('broker:1')).toBe(copy)
  expect([...delta.apply(12).configs.get('broker:1').keys()]).toEqual(['a', 'b', 'c'])
  expect([...base.configs.get('broker:1').keys()]).toEqual(['c'])
  expect(
    replayed(base, [config('broker:1', 'c', null)])
      .apply(12)
      .configs.has('broker:1'),
  ).toBe(false)
})
