import { apis } from '@trimaran/protocol'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'

let cluster: TestCluster

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 3 })
  await cluster.addTopic('orders', [[2, 3, 1]])
})
afterEach(() => cluster.stop())

const platformatic = 'platformatic-kafka'

async function metadata({
  software = platformatic,
  version = 12,
  topics = [{ name: 'orders' }],
  nodeId = 2,
  listener = 'PLAINTEXT',
} = {}) {
  const client = cluster.client(nodeId, listener)
  if (software !== null)
    await client.call(apis.apiVersions, 3, {
      clientSoftwareName: software,
      clientSoftwareVersion: '1',
    })
  return client.call(apis.metadata, version, { topics, allowAutoTopicCreation: false })
}

const listedIds = async (options = {}) => (await metadata(options)).brokers.map(b => b.nodeId)

function unfence(brokerId: number): void {
  const brokerEpoch = cluster.controller.image.brokers.get(brokerId).epoch
  cluster.controller.commit([
    { kind: 'brokerChange', brokerId, brokerEpoch, fenced: false, inControlledShutdown: false },
  ])
}

test('@platformatic/kafka sees a fenced broker for nine seconds', async () => {
  cluster.fence(1)
  await cluster.clock.run(4000)
  // Later metadata changes must not extend the period.
  await cluster.addTopic('payments', [[2]])
  await cluster.clock.run(4900)
  expect(await listedIds()).toEqual([1, 2, 3])
  await cluster.clock.run(200)
  expect(await listedIds()).toEqual([2, 3])
})

test('a connection that has not named its software sees a fenced broker', async () => {
  cluster.fence(1)
  expect(await listedIds({ software: null })).toEqual([1, 2, 3])
})

test.each([
  ['other software', { software: 'apache-kafka-java' }],
  ['an older version', { software: null, version: 11 }],
  ['no topics', { topics: [] }],
  ['all topics', { topics: null }],
])('a request with %s gets only the live brokers', async (_name, options) => {
  cluster.fence(1)
  expect(await listedIds(options)).toEqual([2, 3])
})

test('the fenced broker is an offline replica, and never the controller', async () => {
  cluster.fence(1)
  const response = await metadata({ nodeId: 1 })
  expect(response.brokers.map(b => b.nodeId)).toEqual([1, 2, 3])
  expect(response.controllerId).toBe(2)
  expect(response.topics[0].partitions[0].offlineReplicas).toEqual([1])
})

test("its endpoint belongs to the client's listener", async () => {
  cluster.fence(1)
  const { brokers } = await metadata({ listener: 'OUTSIDE' })
  expect(brokers.map(b => b.host)).toEqual(['outside1', 'outside2', 'outside3'])
  expect(await listedIds({ listener: 'ELSEWHERE' })).toEqual([])
})

test('a broker that returns is listed once, and gets a new period when it fails again', async () => {
  cluster.fence(1)
  await cluster.clock.run(1000)
  unfence(1)
  expect(await listedIds()).toEqual([1, 2, 3])
  await cluster.clock.run(7000)
  cluster.fence(1)
  await cluster.clock.run(7000)
  expect(await listedIds()).toEqual([1, 2, 3])
})

test('an unregistered broker is removed immediately', async () => {
  cluster.fence(1)
  const brokerEpoch = cluster.controller.image.brokers.get(1).epoch
  cluster.controller.commit([{ kind: 'unregisterBroker', brokerId: 1, brokerEpoch }])
  expect(await listedIds()).toEqual([2, 3])
})
