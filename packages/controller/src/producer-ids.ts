import type { ControllerRequests } from '@trimaran/metadata'
import { checkBrokerEpoch, type Cluster, type Decision, isFailure, success } from './cluster.ts'

type Allocation = ControllerRequests['allocateProducerIds']

/**
 * The same block size as Kafka's. A broker requests the next block when it has used most of the
 * current one. IDs left over in a crash are never used.
 */
const producerIdBlockSize = 1000

export function allocateProducerIds(
  cluster: Cluster,
  { brokerId, brokerEpoch }: Allocation['request'],
): Decision<Allocation['response']> {
  const epoch = checkBrokerEpoch(cluster.image, brokerId, brokerEpoch)
  if (isFailure(epoch)) {
    return { records: [], response: { ...epoch, firstProducerId: -1, count: 0 } }
  }
  const firstProducerId = cluster.image.nextProducerId
  const nextProducerId = firstProducerId + producerIdBlockSize
  return {
    records: [{ kind: 'producerIds', brokerId, nextProducerId }],
    response: { ...success, firstProducerId, count: producerIdBlockSize },
  }
}
