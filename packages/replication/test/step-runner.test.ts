import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { PartitionEventLogger, partitionEventsPerIteration } from '../src/partition-event-logger.ts'
import { StepRunner } from '../src/step-runner.ts'

function open(stepsPerIteration: number) {
  const clock = new SimClock()
  const done: string[] = []
  let turnCount = 0
  const turns = new StepRunner({ clock, stepsPerIteration, onIterationEnd: () => turnCount++ })
  const steps = function* (name: string, count: number): Generator<void> {
    for (let at = 0; at < count; at++) yield void done.push(`${name}${at}`)
  }
  return { clock, done, turns, steps, turnCount: () => turnCount }
}

test('small work is done immediately', () => {
  const { done, turns, steps } = open(3)
  turns.run(steps('a', 2))
  expect(done).toEqual(['a0', 'a1'])
  expect(turns.isIdle).toBe(true)
})

test('one event loop iteration respects the step limit, and jobs run in order', () => {
  const { clock, done, turns, steps, turnCount } = open(3)
  turns.run(steps('a', 5))
  turns.run(steps('b', 2))
  expect(done).toEqual(['a0', 'a1', 'a2'])
  clock.runIteration()
  expect(done).toEqual(['a0', 'a1', 'a2', 'a3', 'a4', 'b0'])
  clock.runIteration()
  clock.runIteration()
  expect(done.slice(6)).toEqual(['b1'])
  expect(turns.isIdle).toBe(true)
  expect(turnCount()).toBeGreaterThanOrEqual(3)
  clock.runIteration()
  turns.run(steps('c', 3))
  expect(done.slice(7)).toEqual(['c0', 'c1', 'c2'])
})

test('work that a step adds waits until the current work is finished', () => {
  const { done, turns, steps } = open(10)
  const outer = function* (): Generator<void> {
    yield turns.run(steps('inner', 2))
    yield void done.push('outer')
  }
  turns.run(outer())
  expect(done).toEqual(['outer', 'inner0', 'inner1'])
})

test('no step is taken after a stop', () => {
  const { clock, done, turns, steps } = open(1)
  turns.run(steps('a', 5))
  turns.stop()
  clock.runIteration()
  turns.run(steps('b', 1))
  expect(done).toEqual(['a0'])
})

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
