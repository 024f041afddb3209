import { expect, test } from 'vitest'
import { apis, errorCodes } from '@trimaran/protocol'
import type { Cluster } from '@trimaran/testkit'
import { clientOf, start } from '@trimaran/test-support/testkit/clusters'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'

const metadataLog = {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
}
const controllers = { includeClusterAuthorizedOperations: false, endpointType: 2 }

async function nodePorts(cluster: Cluster): Promise<ReadonlyMap<number, number>> {
  const { nodes = [] } = await clientOf(cluster, 1).request(apis.describeQuorum, 2, metadataLog)
  return new Map(nodes.map(({ nodeId, listeners }) => [nodeId, listeners[0]?.port ?? 0]))
}

test('every node reports the controllers, and the active one, on its controller listener', async () => {
  const cluster = await start({ nodes: 3 })
  const ports = await nodePorts(cluster)
  expect([...ports.keys()].toSorted()).toEqual([1, 2, 3])
  for (const port of ports.values()) {
    const client = new KafkaClient(port)
    const response = await client.request(apis.describeCluster, 1, controllers)
    expect(response).toMatchObject({ errorCode: errorCodes.NONE, endpointType: 2 })
    const reported = response.brokers.map(({ brokerId, port: at }) => [brokerId, at] as const)
    expect(new Map(reported)).toEqual(ports)
    expect(ports.has(response.controllerId)).toBe(true)
    client.close()
  }
})

test('a request that changes the cluster may be sent to any controller', async () => {
  const cluster = await start({ nodes: 3 })
  for (const [nodeId, port] of await nodePorts(cluster)) {
    const client = new KafkaClient(port)
    const { topics } = await client.request(apis.createTopics, 7, {
      topics: [
        {
          name: `by-${nodeId}`,
          numPartitions: 1,
          replicationFactor: 3,
          assignments: [],
          configs: [],
        },
      ],
      timeoutMs: 5000,
      validateOnly: false,
    })
    expect(topics).toMatchObject([{ name: `by-${nodeId}`, errorCode: errorCodes.NONE }])
    client.close()
  }
  const { topics } = await clientOf(cluster, 1).metadata()
  expect(topics.map(({ name }) => name).toSorted()).toEqual(['by-1', 'by-2', 'by-3'])
})

test('a request for records on the controller listener closes the connection', async () => {
  const cluster = await start()
  const [port = 0] = (await nodePorts(cluster)).values()
  await expect(new KafkaClient(port).metadata()).rejects.toThrow('connection closed')
})
