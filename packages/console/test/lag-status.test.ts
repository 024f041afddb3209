import { expect, test } from 'vitest'
import { LagHistory } from '../src/groups/lag-history.ts'
import { computeLagStatus } from '../src/groups/lag-status.ts'

test('an open transaction blocks a group also if the user cannot read the age of its record', () => {
  const group = { protocolType: 'consumer', state: 'Stable', members: [{}], partitions: [] }
  const statusOf = (more: object) => {
    const partition = { topic: 'orders', partition: 0, lag: 1, lagMax: 1, overtaken: 0 }
    return computeLagStatus(
      group,
      [{ ...partition, age: 'denied', stillMs: 60_000, ...more }],
      null,
    )
  }
  expect(statusOf({ isHeld: true }).kind).toBe('held')
  expect(statusOf({ isHeld: false }).kind).toBe('keepsUp')
})

test('a stall excludes the time without members, but adds up over restarts', () => {
  const history = new LagHistory()
  const partition = { topic: 'orders', partition: 0, start: 0, offset: 5, end: 50 }
  const stalledSecondsAt = (second: number, members: object[]): number => {
    history.record([{ groupId: 'billing', members, partitions: [partition] }], second * 1000)
    return history.stalledMs('billing', partition, second * 1000) / 1000
  }
  stalledSecondsAt(0, [])
  expect(stalledSecondsAt(600, [{}])).toBe(0)
  expect(stalledSecondsAt(640, [{}])).toBe(40)
  stalledSecondsAt(650, [])
  stalledSecondsAt(700, [])
  expect(stalledSecondsAt(900, [{}])).toBe(50)
})
