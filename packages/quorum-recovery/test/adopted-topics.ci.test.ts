import { Prng, randomUuid } from '@trimaran/common'
import {
  configKey,
  consumerOffsetsTopic,
  emptyImage,
  mirrorProducerIdMin,
  shareGroupStateTopic,
} from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { withStoredPartitions } from '../src/recover-quorum.ts'

test.each([
  [consumerOffsetsTopic, { 'cleanup.policy': 'compact' }],
  // Its updates build on each other, so compaction would lose acknowledgements.
  [
    shareGroupStateTopic,
    { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' },
  ],
])(
  'a recovery that finds a folder of %s gives the topic all its partitions and a safe policy',
  (topicName, settings) => {
    const stored = [{ topicName, topicId: randomUuid(new Prng(1)), partition: 0, leaderEpoch: 0 }]
    const internalCounts = new Map([[topicName, 50]])
    const image = withStoredPartitions(emptyImage, {
      brokerId: 1,
      stored,
      internalCounts,
      nextProducerId: 0,
    })
    expect(image.topicsByName.get(topicName).partitions).toHaveLength(50)
    expect(Object.fromEntries(image.configs.get(configKey('topic', topicName)))).toEqual(settings)
  },
)

test.each([
  ['without mirrors', 0],
  ['that has had a mirror', mirrorProducerIdMin],
])('a recovery from outdated metadata reuses no producer ID of a cluster %s', (_, firstId) => {
  const allocatedMax = 1_800_000_000_000
  const { nextProducerId } = withStoredPartitions(
    { ...emptyImage, nextProducerId: firstId + 1000 },
    { brokerId: 1, stored: [], internalCounts: new Map(), nextProducerId: allocatedMax },
  )
  expect(nextProducerId - firstId).toBeGreaterThanOrEqual(allocatedMax)
  expect(nextProducerId - firstId).toBeLessThanOrEqual(allocatedMax + 1000)
})
