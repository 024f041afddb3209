import { expect, test } from 'vitest'
import { assignPartitionsToLogDirs } from '../src/targets.ts'

test.each([
  [['tank', 'tank'], 6e9, ['warning']],
  [['tank', 'tank'], 4e9, []],
  [['tank', 'other'], 6e9, []],
  [[null, null], 6e9, []],
])('directories in the pools %j with %d bytes each give %j', (pools, sizeBytes, levels) => {
  const volumes = new Map(pools.map((pool, index) => [`/d${index}`, { freeBytes: 10e9, pool }]))
  const issues = []
  assignPartitionsToLogDirs([{ sizeBytes }, { sizeBytes }], volumes, issues)
  expect(issues.map(({ level }) => level)).toEqual(levels)
})
