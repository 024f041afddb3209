import { expect, test } from 'vitest'
import { healthWarnings } from '../../../packages/replication/src/repair/health-warnings.ts'
import { clusterProblem } from './liveness.ts'

/** Node 3 is out of the ISR, and the leader's epoch 0 ends at offset 5. */
function problemWith({ logEndOffset = 6, effectiveMinIsr = 2, deferral = 'recentRebuild' }) {
  const ids = [1, 2, 3]
  const partition = { partition: 0, leader: 1, isr: [1, 2], replicas: ids }
  const partitions = [{ ...partition, addingReplicas: [], removingReplicas: [] }]
  const image = {
    brokers: new Map(ids.map(id => [id, {}])),
    topicsById: new Map([['id', { id: 'id', name: 'orders', partitions }]]),
  }
  const replicas = {
    partition: () => ({
      logEndOffset,
      effectiveMinIsr,
      lastEpochs: () => [{ epoch: 0, startOffset: 0 }],
      endOffsetForEpoch: () => ({ epoch: 0, endOffset: 5 }),
    }),
    warnings: () => healthWarnings(3, [{ health: { kind: 'unreadable' }, deferral }]),
  }
  const node = { image, broker: { state: 'running', replicas } }
  return clusterProblem(
    ids.map(id => ({ id, node, spec: { roles: { broker: true } } })),
    image,
  )
}

test('a diverged follower may wait for its second rebuild', () => {
  expect(problemWith({})).toBeNull()
})

test.each([{ logEndOffset: 5 }, { effectiveMinIsr: 3 }, { deferral: 'space' }])(
  'any other follower must rejoin the ISR: %j',
  change => expect(problemWith(change)).toContain('1 2 of 1 2 3 in sync'),
)
