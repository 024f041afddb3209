import type { BrokerId } from '@trimaran/common'
import { readBatchHeader, type TransactionMarker } from '@trimaran/protocol'
import type { AppendedMarker } from '../../src/leader/markers.ts'
import type { AppendPartition } from '../../src/types.ts'
import { type Cluster, topicId, watch } from '@trimaran/test-support/replication/replica-cluster'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'

/** Returns a transactional batch of one record for partition 0 of a `Cluster`. */
export function transactionalPart({
  producerId = 1,
  producerEpoch = 0,
  baseSequence = 0,
} = {}): AppendPartition {
  const batch = batchOf(['a'], { producerId, producerEpoch, baseSequence, isTransactional: true })
  return { topicId, partition: 0, batch, header: readBatchHeader(batch, 0) }
}

/**
 * Appends a marker, by default an abort of producer 1, and gives the followers the time to copy it.
 */
export async function mark(
  cluster: Cluster,
  marker: Partial<TransactionMarker> = {},
  leader: BrokerId = 1,
): Promise<{ value: AppendedMarker | undefined }> {
  const appended = watch(
    cluster.node(leader).manager.markers.append(topicId, 0, {
      producerId: 1,
      producerEpoch: 0,
      coordinatorEpoch: 0,
      isCommit: false,
      transactionVersion: 0,
      ...marker,
    }),
  )
  await cluster.clock.run(10)
  return appended
}
