import { afterEach, expect, test, vi } from 'vitest'
import { type Cluster, startCluster } from '../src/index.ts'
import { ClusterError } from '@trimaran/server'
import { produceSomewhere, start } from './support/clusters.ts'

afterEach(() => {
  vi.useRealTimers()
})

/** The cluster as a test in JavaScript sees it. */
type Untyped = Record<string, (...args: unknown[]) => unknown>
const untyped = (cluster: Cluster): Untyped => cluster as unknown as Untyped

/** Returns the error with which a call is refused. */
const refusal = async (call: () => unknown): Promise<ClusterError> => {
  try {
    await call()
  } catch (error) {
    return error as ClusterError
  }
  throw new Error(`${String(call)} was not refused`)
}

test.for([
  [{ nodes: '3' }, "nodes: '3' is no number of nodes"],
  [{ nodes: 0 }, 'nodes: 0 is no number of nodes'],
  [{ config: { 'num.partitions': 'three' } }, 'Not a number of type INT'],
  [{ inMemory: false }, 'directory: where shall a cluster that is not in memory keep its data?'],
  [{ logLevel: 'verbose' }, "logLevel: 'verbose' is no log level"],
] as const)('startCluster(%o) is refused', async ([options, text]) => {
  const { code, message } = await refusal(() => startCluster(options as never))
  expect([code, message]).toEqual(['BAD_CONFIG', expect.stringContaining(text)])
})

test('a wrong argument of any verb is answered at once, with the right name', async () => {
  const cluster = await start()
  const createTopic = (options: unknown) => () => untyped(cluster)['createTopic']?.(options)
  const name = 'orders'
  const mistakes: [() => unknown, string][] = [
    [
      createTopic({ topic: name, numPartitions: 3 }),
      "createTopic: there is no 'topic' here, use 'name'; there is no 'numPartitions' here, use 'partitions'",
    ],
    [createTopic({}), 'createTopic: name is missing'],
    [createTopic('orders'), "createTopic: 'orders' is no object of options"],
    [createTopic({ name: undefined }), 'createTopic: name is missing'],
    [createTopic({ name: 7 }), 'name: 7 is no name of a topic'],
    [createTopic({ name: 'all orders' }), 'contains one or more characters other than'],
    [createTopic({ name, partitions: 'three' }), "partitions: 'three' is no number of partitions"],
    [createTopic({ name, replicationFactor: 0 }), 'replicationFactor: 0 is no number of replicas'],
    [createTopic({ name, replicationFactor: 4 }), 'Unable to replicate the partition 4 time(s)'],
    [
      createTopic({ name, configs: { 'retention.msec': 1 } }),
      "there is no 'retention.msec' here, use 'retention.ms'",
    ],
    [createTopic({ name, configs: { 'retention.ms': 'week' } }), 'Not a number of type LONG'],
    [createTopic({ name, configs: { 'retention.ms': null } }), 'retention.ms: null is no value'],
    [() => untyped(cluster)['kill']?.(undefined), 'undefined is no node'],
    [
      () => cluster.kill(cluster.leaderOf('typo', 0)),
      'null is no node: leaderOf, coordinatorOf and controller return it for a wrong name',
    ],
    [() => untyped(cluster)['pause']?.('1'), "'1' is no node: its id is a number; the nodes are 1"],
    [() => untyped(cluster)['partition']?.(1, 2), 'a group of nodes: 1 is no list of node ids'],
    [() => untyped(cluster)['addNode']?.(4), 'addNode: contacts: 4 is no list of node ids'],
    [() => untyped(cluster)['partitionOneWay']?.({ from: 1, to: [2] }), 'from: 1 is no list'],
    [() => untyped(cluster)['lagOf']?.({ group: 'billing' }), 'is no name of a group'],
    [() => untyped(cluster)['membersOf']?.(), 'membersOf: group is missing'],
    [() => untyped(cluster)['coordinatorOf']?.(''), "group: '' is no name of a group"],
    [() => untyped(cluster)['deleteTopic']?.(undefined), 'deleteTopic: topic is missing'],
    [() => untyped(cluster)['deleteGroup']?.(null), 'group: null is no name of a group'],
    [() => untyped(cluster)['failNext']?.({ api: 'produce', errors: 6 }), "use 'error'"],
    [() => untyped(cluster)['failNext']?.({ error: 6 }), 'failNext: api is missing'],
  ]
  for (const [call, text] of mistakes) {
    const { code, message } = await refusal(call)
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

test('a topic that exists already says so by a code of its own', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders' })
  await expect(cluster.createTopic({ name: 'orders' })).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    kafkaError: 'TOPIC_ALREADY_EXISTS',
    message: "topic orders: Topic 'orders' already exists.",
  })
})

test('a controller answers a program that asks for nonsense, and lives on', async () => {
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
  const waiting = refusal(() => cluster.createTopic({ name: 'orders' }))
  // A node halts if anything that enters it throws.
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
  await expect(cluster.clock.advance(1_000)).rejects.toThrow(cure)
})

test.for([[{ toFake: ['Date'] }], [{ shouldAdvanceTime: true }]] as const)(
  'a cluster lives with fake timers that do not stand still: %o',
  async ([options]) => {
    vi.useFakeTimers(options as Parameters<typeof vi.useFakeTimers>[0])
    const cluster = await start({ nodes: 1 })
    await cluster.createTopic({ name: 'orders' })
    expect(cluster.leaderOf('orders', 0)).toBe(1)
  },
)
