import { expect, test } from 'vitest'
import { changePartition } from '../src/partitions/partition-changes.ts'

test('an awaited leader that reports its own log as lost leaves the ISR to the others', () => {
  const assignment = { replicas: [1, 2, 3], addingReplicas: [], removingReplicas: [] }
  const before = { partition: 0, leader: 1, isr: [1, 2, 3], recovering: false, ...assignment }
  const change = changePartition('topic', before, {
    isActive: () => false,
    keepsLeader: () => true,
    lostReplica: 1,
    minInsyncReplicas: 1,
    unclean: false,
    reportedLog: () => null,
  })
  expect(change).toMatchObject({ leader: -1, isr: [2, 3] })
})
