import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { producerOn, transactionCluster } from '../support/transaction-cluster.ts'
import { countReads } from '../support/yield-points.ts'

const { NONE, OPERATION_NOT_ATTEMPTED, UNKNOWN_TOPIC_OR_PARTITION } = errorCodes

test.each([
  [3, [0], [NONE]],
  [4, [0], [NONE]],
  [3, [0, 99], [OPERATION_NOT_ATTEMPTED, UNKNOWN_TOPIC_OR_PARTITION]],
])(
  'the work per event loop iteration does not grow with the partitions (v%i, %j)',
  async (version, distinct, expectedCodes) => {
    const { cluster } = await transactionCluster({})
    const { producerId, producerEpoch } = (await producerOn(cluster, 'a')).identity
    const { coordinator } = cluster.broker(1).transactions
    const addPartitions = vi.spyOn(coordinator, 'addPartitions')
    const topics = [{ name: 'orders', partitions: Array(10_000).fill(distinct).flat() }]
    const request = {
      transactions: [{ transactionalId: 'a', producerId, producerEpoch, topics }],
      v3AndBelowTransactionalId: 'a',
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics,
    }
    const { total, iterationMax, response } = await countReads(
      cluster,
      [cluster.broker(1).image.topicsByName.get('orders')],
      'partitions',
      () => cluster.client(1).call(apis.addPartitionsToTxn, version, request),
    )
    const [{ resultsByPartition }] =
      response.resultsByTransaction[0]?.topicResults ?? response.resultsByTopicV3AndBelow
    expect(resultsByPartition.map(each => each.partitionErrorCode)).toEqual(
      Array(10_000).fill(expectedCodes).flat(),
    )
    expect(total).toBeGreaterThanOrEqual(10_000)
    expect(iterationMax).toBeLessThan(1500)
    expect(addPartitions.mock.calls.map(([{ partitions }]) => partitions.length)).toEqual(
      expectedCodes.includes(NONE) ? [1] : [],
    )
  },
)
