import { apis, errorCodes } from '@trimaran/protocol'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { TestClient } from '@trimaran/test-support/broker/client'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'

let cluster: TestCluster
let client: TestClient

beforeEach(async () => {
  cluster = await TestCluster.start({ brokerCount: 2 })
  client = cluster.client(2)
})
afterEach(() => cluster.stop())

test('the quorum is described by its leader', async () => {
  const response = await client.call(apis.describeQuorum, 2, {
    topics: [
      {
        topicName: '__cluster_metadata',
        partitions: [{ partitionIndex: 0 }, { partitionIndex: 1 }],
      },
      { topicName: 'orders', partitions: [{ partitionIndex: 0 }] },
    ],
  })
  expect(response.topics[0]?.partitions[0]).toMatchObject({
    errorCode: errorCodes.NONE,
    leaderId: 1,
    leaderEpoch: 7,
  })
  expect(response.topics[0]?.partitions[1]?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  expect(response.topics[1]?.partitions[0]?.errorCode).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  expect(response.nodes).toEqual([
    { nodeId: 4, listeners: [{ name: 'CONTROLLER', host: 'node4', port: 9093 }] },
    { nodeId: 1, listeners: [{ name: 'CONTROLLER', host: 'node1', port: 9093 }] },
  ])
})

const addVoter = (
  listeners: readonly { name: string; host: string; port: number }[],
  voterId = 4,
) =>
  client.call(apis.addRaftVoter, 1, {
    clusterId: null,
    timeoutMs: 1000,
    voterId,
    voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAAAQ',
    listeners: [...listeners],
    ackWhenCommitted: true,
  })

test('a voter is added with its controller listener, and other listeners are ignored', async () => {
  const others = { name: 'PLAINTEXT', host: 'a', port: 1 }
  const quorum = { name: 'CONTROLLER', host: 'b', port: 2 }
  expect(await addVoter([others, quorum])).toMatchObject({
    errorCode: errorCodes.NONE,
    errorMessage: 'b:2',
  })
  expect(await addVoter([others])).toMatchObject({
    errorCode: errorCodes.NONE,
    errorMessage: 'a:1',
  })
  expect((await addVoter([quorum], 1)).errorCode).toBe(errorCodes.DUPLICATE_VOTER)
})

test.each([
  ['soon', 3, errorCodes.NONE],
  ['not in time', Infinity, errorCodes.REQUEST_TIMED_OUT],
])('a replica that is ready %s is waited for before it is made a voter', async (_, at, outcome) => {
  const { controller } = cluster
  const request = controller.request.bind(controller)
  let requestCount = 0
  controller.request = (kind, body, timeoutMs) => {
    if (kind !== 'addRaftVoter' || ++requestCount >= at) return request(kind, body, timeoutMs)
    const notYet = { errorCode: errorCodes.REQUEST_TIMED_OUT, errorMessage: 'start it first' }
    return Promise.resolve(notYet as never)
  }
  const response = addVoter([{ name: 'CONTROLLER', host: 'b', port: 2 }])
  await cluster.clock.run(600)
  expect((await response).errorCode).toBe(outcome)
  expect(requestCount).toBe(Math.min(at, 6))
})

test('a voter without a reachable address is rejected', async () => {
  for (const listeners of [
    [],
    [{ name: 'CONTROLLER', host: '', port: 9093 }],
    [{ name: 'CONTROLLER', host: 'a\nb', port: 9093 }],
    [{ name: 'CONTROLLER', host: 'a'.repeat(256), port: 9093 }],
    [{ name: 'CONTROLLER', host: 'a', port: 0 }],
  ]) {
    expect((await addVoter(listeners)).errorCode).toBe(errorCodes.INVALID_REQUEST)
  }
})

test('a voter is removed by its id and its directory', async () => {
  const directory = 'AAAAAAAAAAAAAAAAAAAAAQ'
  const remove = (voterId: number) =>
    client.call(apis.removeRaftVoter, 0, { clusterId: null, voterId, voterDirectoryId: directory })
  expect(await remove(1)).toMatchObject({ errorCode: errorCodes.NONE, errorMessage: directory })
  expect((await remove(4)).errorCode).toBe(errorCodes.VOTER_NOT_FOUND)
})
