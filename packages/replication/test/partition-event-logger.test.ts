import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import {
  PartitionEventLogger,
  partitionEventsPerIteration,
} from '../src/reporting/partition-event-logger.ts'

test('an event of thousands of partitions is logged singly for the first ones, and in one line for the rest', () => {
  const clock = new SimClock()
  const lines: unknown[] = []
  const events = new PartitionEventLogger(clock, (_level, phrase, fields) =>
    lines.push([phrase, fields]),
  )
  const emit = (topic: string, partition: number): void =>
    events.log('partition leader', { topicName: topic, partition }, () => ({ leaderEpoch: 1 }))
  for (let partition = 0; partition < 5000; partition++) emit('wide', partition)
  for (const partition of [7, 3, 4]) emit('orders', partition)
  expect(lines).toHaveLength(partitionEventsPerIteration)
  clock.advance(0)
  expect(lines.slice(partitionEventsPerIteration)).toEqual([
    [
      'more partitions had the same event',
      {
        event: 'partition leader',
        count: 5003 - partitionEventsPerIteration,
        partitions: `wide ${partitionEventsPerIteration}-4999; orders 3-4,7`,
      },
    ],
  ])
  emit('wide', 7)
  expect(lines.at(-1)).toEqual([
    'partition leader',
    { topic: 'wide', partition: 7, leaderEpoch: 1 },
  ])
})
