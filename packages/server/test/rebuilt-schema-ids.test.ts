import {
  emptyImage,
  encodeRecords,
  recoverySchemaIdMargin,
  snapshotRecords,
} from '@trimaran/metadata'
import { decodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { errorCodes } from '@trimaran/protocol'
import { TestCluster, uuid } from '@trimaran/test-support/controller/harness'
import { expect, test } from 'vitest'
import { forwardSchemaIds } from '../../broker/src/admin/schemas-topic.ts'
import { recoverQuorum, withStoredPartitions } from '@trimaran/quorum-recovery/recover-quorum'

test('rebuilt metadata assigns schema IDs beyond the margin while a node is down (E1)', async () => {
  const stored = [{ topicName: '_schemas', topicId: uuid(3), partition: 0, leaderEpoch: 0 }]
  const options = { brokerId: 1, stored, internalCounts: new Map(), nextProducerId: 0 }
  const log = { history: null, epoch: 0, lastEpoch: 0, endOffset: 0 }
  const { snapshot } = recoverQuorum(
    { ...log, voters: { voters: [], lost: [] }, image: withStoredPartitions(emptyImage, options) },
    { voter: { nodeId: 1, directoryId: uuid(1), host: 'node1', port: 9093 }, name: uuid(2) },
  )
  const formatVersions = () => new Map().set(1, 5).set(2, null)
  const cluster = new TestCluster({ config: { formatVersions } })
  const payload = encodeRecords([...snapshotRecords(decodeSnapshot(snapshot.state, 0))])
  cluster.log.entries.push({ offset: cluster.log.nextOffset++, payload })
  cluster.activate()
  await cluster.start(1)

  const context = {
    image: () => cluster.image,
    imageWaiters: { waitUntil: async () => {} },
    controller: { request: (kind, request) => cluster.request(kind, request) },
  }
  const request = { highestId: 7, importedId: 0, allocates: true, checkpoints: [] }
  for (const id of [8, 9])
    expect(await forwardSchemaIds(request, context)).toMatchObject({
      errorCode: errorCodes.NONE,
      floor: recoverySchemaIdMargin + id,
    })
})
