import { afterEach, expect, test, vi } from 'vitest'
import { allowInternalErrors } from '@trimaran/test-support/internal-errors'
import { type Cluster, startCluster } from '@trimaran/testkit'
import { ClusterError } from '@trimaran/server'
import { produceSomewhere, start } from '@trimaran/test-support/testkit/clusters'

afterEach(() => {
  vi.useRealTimers()
})

/** The cluster as seen by an untyped JavaScript test. */
type Untyped = Record<string, (...args: unknown[]) => unknown>
const untyped = (cluster: Cluster): Untyped => cluster as unknown as Untyped

/** Returns the error that a call fails with. */
const rejection = async (call: () => unknown): Promise<ClusterError> => {
  try {
    await call()
  } catch (error) {
    return error as ClusterError
  }
  throw new Error(`${String(call)} was not rejected`)
}

test.for([
  [{ nodes: '3' }, "nodes must be a positive integer, got '3'"],
  [{ nodes: 0 }, 'nodes must be a positive integer, got 0'],
  [{ config: { 'num.partitions': 'three' } }, 'Not a number of type INT'],
  [{ inMemory: false }, 'directory is required with inMemory: false'],
  [{ logLevel: 'verbose' }, "fatal, silent, got 'verbose'"],
] as const)('startCluster(%o) is rejected', async ([options, text]) => {
  const { code, message } = await rejection(() => startCluster(options as never))
  expect([code, message]).toEqual(['BAD_CONFIG', expect.stringContaining(text)])
})

test('an invalid argument of any method fails immediately, and the error suggests the correct name', async () => {
  const cluster = await start()
  const createTopic = (options: unknown) => () => untyped(cluster)['createTopic']?.(options)
  const name = 'orders'
  const mistakes: [() => unknown, string][] = [
    [
      createTopic({ topic: name, numPartitions: 3 }),
      "createTopic: unknown option 'topic', use 'name'; unknown option 'numPartitions', use 'partitions'",
    ],
    [createTopic({}), 'createTopic: name is missing'],
    [
      createTopic('orders'),
      "createTopic: expected an options object such as { name: … }, got 'orders'",
    ],
    [createTopic({ name: undefined }), 'createTopic: name is missing'],
    [createTopic({ name: 7 }), 'name must be a topic name, got 7'],
    [createTopic({ name: 'all orders' }), 'contains one or more characters other than'],
    [
      createTopic({ name, partitions: 'three' }),
      "partitions must be a positive integer, got 'three'",
    ],
    [
      createTopic({ name, replicationFactor: 0 }),
      'replicationFactor must be a positive integer, got 0',
    ],
    [createTopic({ name, replicationFactor: 4 }), 'Unable to replicate the partition 4 time(s)'],
    [
      createTopic({ name, configs: { 'retention.msec': 1 } }),
      "unknown option 'retention.msec', use 'retention.ms'",
    ],
    [createTopic({ name, configs: { 'retention.ms': 'week' } }), 'Not a number of type LONG'],
    [
      createTopic({ name, configs: { 'retention.ms': null } }),
      'retention.ms must be a string, number or boolean, got null',
    ],
    [() => untyped(cluster)['kill']?.(undefined), 'kill: nodeId is missing'],
    [
      () => cluster.kill(cluster.leaderOf('typo', 0)),
      'must be a numeric node ID, got null (leaderOf, coordinatorOf and controller return null for an unknown name',
    ],
    [() => untyped(cluster)['pause']?.('1'), "pause: nodeId must be a numeric node ID, got '1'"],
    [() => untyped(cluster)['partition']?.(1, 2), 'groups[0] must be an array of node IDs, got 1'],
    [
      () => untyped(cluster)['addNode']?.(4),
      'addNode: contacts must be an array of node IDs, got 4',
    ],
    [
      () => untyped(cluster)['partitionOneWay']?.({ from: 1, to: [2] }),
      'from must be an array of node IDs, got 1',
    ],
    [() => untyped(cluster)['lagOf']?.({ group: 'billing' }), 'must be a group name'],
    [() => untyped(cluster)['membersOf']?.(), 'membersOf: group is missing'],
    [() => untyped(cluster)['coordinatorOf']?.(''), "group must be a group name, got ''"],
    [() => untyped(cluster)['deleteTopic']?.(undefined), 'deleteTopic: name is missing'],
    [() => untyped(cluster)['deleteGroup']?.(null), 'group must be a group name, got null'],
    [() => untyped(cluster)['failNext']?.({ api: 'produce', errors: 6 }), "use 'error'"],
    [() => untyped(cluster)['failNext']?.({ error: 6 }), 'failNext: api is missing'],
  ]
  for (const [call, text] of mistakes) {
    const { code, message } = await rejection(call)
    expect([code, message]).toEqual(['BAD_CONFIG', expect.stringContaining(text)])
  }
  expect(cluster.explain().nodes.map(({ state }) => state)).toEqual([
    'running',
    'running',
    'running',
  ])
  await cluster.createTopic({ name })
  await produceSomewhere(cluster, name, 0, 'x')
})

test('creating an existing topic fails with a distinct error code', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders' })
  await expect(cluster.createTopic({ name: 'orders' })).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    kafkaError: 'TOPIC_ALREADY_EXISTS',
    message: "topic orders: Topic 'orders' already exists.",
  })
})

test('a controller rejects an invalid request and keeps running', async () => {
  const cluster = await start({ nodes: 1 })
  const topic = { name: 'orders', partitionCount: 1, replicationFactor: 1, assignments: [] }
  const response = await cluster.node(1).controllerChannel.request(
    'createTopics',
    {
      validateOnly: false,
      topics: [
        { ...topic, configs: [], name: undefined as never },
        { ...topic, configs: [{ name: 'retention.ms', value: 1000 as never }] },
      ],
    },
    1_000,
  )
  expect(response.topics.map(({ errorMessage }) => errorMessage)).toEqual([
    'Topic name is invalid: undefined is not a string',
    'Invalid value 1000 for configuration retention.ms: Expected value to be text',
  ])
  await cluster.createTopic({ name: 'orders' })
})

test('a crash ends a wait at once, and the error has the node, the cause and the state of the cluster', async () => {
  const cluster = await start()
  cluster.pause(2)
  const { controllerChannel } = cluster.node(1)
  vi.spyOn(controllerChannel, 'request').mockReturnValue(new Promise(() => {}))
  const waiting = rejection(() => cluster.createTopic({ name: 'orders' }))
  allowInternalErrors(/out of luck/)
  // A node halts if any of its input handlers throws.
  const { raft } = cluster.node(3)
  vi.spyOn(raft, 'receive').mockImplementation(() => {
    throw new Error('out of luck')
  })
  expect(await waiting).toMatchObject({
    code: 'RPC_UNAVAILABLE',
    message: expect.stringMatching(/^node 3 crashed: out of luck\n\nCluster .*\n[^]*3 {2}killed/),
    cause: new Error('out of luck'),
  })
})

test('frozen timers cause an error that says what to do', async () => {
  const cure = "with vi.useFakeTimers({ toFake: ['Date'] })"
  vi.useFakeTimers()
  await expect(startCluster({ nodes: 1 })).rejects.toThrow(cure)
  vi.useRealTimers()
  const cluster = await start({ nodes: 1 })
  vi.useFakeTimers()
  await expect(cluster.clock.advance(3_600_000)).rejects.toThrow(cure)
})

test.for([[{ toFake: ['Date'] }], [{ shouldAdvanceTime: true }]] as const)(
  'a cluster works with fake timers that are not frozen: %o',
  async ([options]) => {
    vi.useFakeTimers(options as Parameters<typeof vi.useFakeTimers>[0])
    const cluster = await start({ nodes: 1 })
    await cluster.createTopic({ name: 'orders' })
    expect(cluster.leaderOf('orders', 0)).toBe(1)
  },
)
