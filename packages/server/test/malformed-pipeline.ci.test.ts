import { once } from 'node:events'
import { connect } from 'node:net'
import { apis, encodeRequest } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { startCluster } from '../../testkit/src/local-cluster.ts'

function produce(value) {
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf([value]) }] }]
  const body = { transactionalId: null, acks: -1, timeoutMs: 1000, topicData }
  return encodeRequest(apis.produce, 9, { correlationId: 1, clientId: 'test' }, body)
}

test('a request that follows a malformed one in the same chunk has no effect', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const socket = connect(Number(cluster.brokers[0].split(':')[1]), '127.0.0.1').resume()
  const unknownApi = Buffer.from([0, 0, 0, 10, 39, 15, 0, 0, 0, 0, 0, 1, 255, 255])
  socket.write(Buffer.concat([...produce('before'), unknownApi, ...produce('after')]))
  await once(socket, 'close')
  expect(await cluster.records('orders')).toHaveLength(1)
})
