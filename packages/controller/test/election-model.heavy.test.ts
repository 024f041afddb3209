/** Checks invariant F18 of docs/internals/invariants.md. */
import { expect, test } from 'vitest'
import { electLeader } from '../src/partitions/partition-state-machine.ts'
import { check, modelBounds } from '@trimaran/test-support/controller/election-model/oracle'

/**
 * docs/internals/recovery-election.md quotes these counts. Pinning them keeps the model from
 * shrinking.
 */
const counts = [
  { historyCount: 3_704_192, groupCount: 390_281, exemptCount: 2284 },
  { historyCount: 431_084, groupCount: 88_228, exemptCount: 341 },
]

test.each([...modelBounds.entries()])(
  'the recovery election is safe and live in model %i, %j',
  (index, bounds) => {
    const { unsafe, stuck, ...counted } = check(electLeader, bounds)
    expect(unsafe.slice(0, 10)).toEqual([])
    expect(stuck.slice(0, 10)).toEqual([])
    expect(counted).toEqual(counts[index])
  },
  180_000,
)
