import { expect, test } from 'vitest'
import { LagHistory } from '../src/groups/lag-history.ts'

test('the first commit of a partition is not counted twice while another is offline', () => {
  const history = new LagHistory()
  const start = 1_000_000
  for (let round = 0; round <= 20; round++) {
    const [offset, end] = [round < 10 ? null : start, round < 5 ? 0 : null]
    const partitions = [
      { topic: 'orders', partition: 0, offset, start, stable: start + 1, end: start + 1 },
      { topic: 'orders', partition: 1, offset: 0, start: end, stable: end, end },
    ]
    history.record([{ groupId: 'billing', members: [{}], partitions }], 3000 * round)
  }
  expect(history.trend('billing', ['orders'], 60_000).readPerSecond).toBe(0)
})
