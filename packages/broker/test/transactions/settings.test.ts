import { runToCompletion } from '@trimaran/common'
import { transactionStateTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { responseOf, producerOn, transactionCluster } from '../support/transaction-cluster.ts'

async function find(cluster: TestCluster, ...coordinatorKeys: string[]) {
  const call = cluster.client().call(apis.findCoordinator, 6, { keyType: 1, coordinatorKeys })
  return (await responseOf(cluster, call)).coordinators
}

test('the first coordinator lookup creates the state topic, and returns its leaders', async () => {
  const properties = {
    'transaction.state.log.num.partitions': '3',
    'transaction.state.log.segment.bytes': '2000000',
  }
  await using cluster = await TestCluster.start({ brokerCount: 3, properties })
  expect(cluster.controller.image.topicsByName.size).toBe(0)
  // Java's hashes of these ids are 99, 100 and 101.
  const found = await find(cluster, 'c', 'd', 'e')
  const { partitions } = cluster.topic(transactionStateTopic)
  expect(found.map(({ nodeId }) => nodeId)).toEqual(partitions.map(({ leader }) => leader))
  expect(partitions[0]?.replicas).toHaveLength(3)
  const configs = cluster.controller.image.configs.get(`topic:${transactionStateTopic}`)
  expect(Object.fromEntries(configs ?? [])).toEqual({
    'cleanup.policy': 'compact',
    'compression.type': 'uncompressed',
    'min.insync.replicas': '2',
    'segment.bytes': '2000000',
    'unclean.leader.election.enable': 'false',
  })
})

test.each([1, 2])('%i brokers each get a replica of the state topic by default', async count => {
  await using cluster = await TestCluster.start({ brokerCount: count })
  expect(await find(cluster, 'a')).toMatchObject([{ errorCode: errorCodes.NONE }])
  expect(cluster.topic(transactionStateTopic).partitions[0]?.replicas).toHaveLength(count)
})

test.each([1, 2])(
  '%i brokers have no coordinator with a factor of 3, and the log says what to do',
  async brokerCount => {
    const properties = { 'transaction.state.log.replication.factor': '3' }
    await using cluster = await TestCluster.start({ brokerCount, properties })
    expect(await find(cluster, 'a')).toMatchObject([
      { errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE },
    ])
    expect(cluster.events.at(-1)?.fields).toMatchObject({
      topic: transactionStateTopic,
      advice: 'run 3 brokers, or lower transaction.state.log.replication.factor and restart',
    })
  },
)

test('a single replica is enough although transaction.state.log.min.isr is two', async () => {
  const properties = { 'transaction.state.log.min.isr': '2' }
  await using cluster = await TestCluster.start({ properties })
  await find(cluster, 'a')
  expect((await producerOn(cluster, 'a')).identity.producerEpoch).toBe(0)
})

test('the keys for timeouts, expiry and the first epoch reach the coordinator', async () => {
  const { cluster, hosted } = await transactionCluster({
    'transaction.max.timeout.ms': '60000',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '700',
    'transactional.id.expiration.ms': '5000',
    'transaction.remove.expired.transaction.cleanup.interval.ms': '1000',
    'test.transaction.first.epoch': '32000',
  })
  const tooLong = await cluster
    .client()
    .call(apis.initProducerId, 5, { transactionalId: 'a', transactionTimeoutMs: 60_001 })
  expect(tooLong.errorCode).toBe(errorCodes.INVALID_TRANSACTION_TIMEOUT)
  const producer = await producerOn(cluster, 'a')
  expect(producer.identity.producerEpoch).toBe(32_000)
  await cluster.clock.run(2000)
  await producer.write(0)
  const stateAfter = async (ms: number) => {
    await cluster.clock.run(ms)
    return {
      ids: runToCompletion(cluster.broker(1).transactions.statusInSteps()).ids,
      stable: hosted(0).lastStableOffset,
    }
  }
  expect(await stateAfter(59_000)).toEqual({ ids: 1, stable: 0 })
  expect(await stateAfter(2000)).toEqual({ ids: 1, stable: 2 })
  expect(await stateAfter(6000)).toEqual({ ids: 0, stable: 2 })
})

const isTransactionVersion = ({ name }: { name: string }): boolean => name === 'transaction.version'

test.each([
  [{}, 2],
  [{ 'test.transaction.version': '1' }, 1],
  [{ 'test.transaction.version': '0' }, undefined],
])('with %j the finalized transaction.version is %s', async (properties, level) => {
  await using cluster = await TestCluster.start({ properties })
  for (const version of [3, 4]) {
    const software = { clientSoftwareName: 'x', clientSoftwareVersion: '1' }
    const response = await cluster.client().call(apis.apiVersions, version, software)
    expect(response.finalizedFeatures.find(isTransactionVersion)?.maxVersionLevel).toBe(level)
    expect(response.supportedFeatures.some(isTransactionVersion)).toBe(version === 4)
  }
})
