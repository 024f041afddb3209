import { expect, test } from 'vitest'
import { killAtRequest } from './cutover-scenarios.ts'
import { simulateMirror } from './simulation.ts'

test(
  'promote and back resume after being killed at any request',
  { timeout: 1_800_000 },
  async () => {
    let position = 1
    for (; ; position++) {
      const options = { seed: 1, nodes: 3, seconds: 1 }
      const { failure, counts } = await simulateMirror(options, killAtRequest(position))
      expect(failure, `request ${position}`).toBeNull()
      if (counts['interruptions'] === undefined) break
    }
    expect(position).toBeGreaterThan(20)
  },
)
