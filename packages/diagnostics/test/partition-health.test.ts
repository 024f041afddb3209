import { expect, test } from 'vitest'
import { partitionHealth } from '../src/partition-health.ts'

test.each([
  ['a moving sole replica accepts writes', [1], [2, 3], 'noSpare'],
  ['a moving sole replica with a new follower has a spare', [1, 2], [2, 3], 'lacking'],
  ['a moving partition with one of its two replicas rejects writes', [1], [3], 'refusing'],
  ['a partition that is not moving rejects writes', [1], [], 'refusing'],
])('with min.insync.replicas=2, %s', (_, isr, addingReplicas, expected) => {
  const partition = { leader: 1, replicas: [1, 2, 3], isr, addingReplicas }
  expect(partitionHealth(partition, 2, [])).toBe(expected)
})
