import { zeroUuid } from '@trimaran/common'
import { mirroredEpochMax, recoveryEpochMargin } from '@trimaran/metadata'
import { decodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { TestCluster, uuid } from '@trimaran/test-support/controller/harness'
import { expect, test } from 'vitest'
import { recoverQuorum } from '../src/recover-quorum.ts'

test('a quorum recovery exceeds every epoch to which a mirror may have been raised', async () => {
  const config = { formatVersions: () => new Map([[1, 5]]) }
  const cluster = await TestCluster.of([1], { config })
  for (const name of ['mirror', 'ordinary']) await cluster.topic(name, [[1]])
  const { id: topicId } = cluster.image.topicsByName.get('mirror')
  const mirror = { topicId, sourceClusterId: 'old', sourceTopicId: zeroUuid, details: '' }
  for (const [expectedRevision, state] of ['preparing', 'mirroring'].entries()) {
    const topics = [{ ...mirror, state, expectedRevision }]
    await cluster.request('alterMirrors', { validateOnly: false, topics })
  }
  const log = { history: null, epoch: 1, lastEpoch: 1, endOffset: cluster.image.endOffset }
  const { snapshot } = recoverQuorum(
    { ...log, voters: { voters: [], lost: [] }, image: cluster.image },
    { voter: { nodeId: 1, directoryId: uuid(1), host: 'node1', port: 9093 }, name: uuid(2) },
  )
  const { topicsByName } = decodeSnapshot(snapshot.state, 0)
  const epochOf = name => topicsByName.get(name).partitions[0].leaderEpoch
  expect(epochOf('mirror')).toBe(mirroredEpochMax + recoveryEpochMargin)
  expect(epochOf('ordinary')).toBe(recoveryEpochMargin)
})
