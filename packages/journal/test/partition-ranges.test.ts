import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { isAboutPartition, countInRanges, toPartitionRanges } from '../src/partition-ranges.ts'

test('adjacent partitions merge into one range, in any order and with duplicates', () => {
  expect(toPartitionRanges([7, 1, 2, 0, 2, 10])).toEqual([
    [0, 2],
    [7, 7],
    [10, 10],
  ])
})

test('ranges hold exactly the partitions that they were made of', async () => {
  const numbers = fc.integer({ min: 0, max: 30 })
  const property = fc.property(fc.array(numbers), numbers, (partitions, requested) => {
    const about = { topics: [{ name: 'orders', partitions: toPartitionRanges(partitions) }] }
    expect(countInRanges(about.topics[0].partitions)).toBe(new Set(partitions).size)
    expect(isAboutPartition(about, 'orders', requested)).toBe(partitions.includes(requested))
    expect(isAboutPartition(about, 'clicks', requested)).toBe(false)
  })
  await fc.assert(property, { seed: 1 })
})
