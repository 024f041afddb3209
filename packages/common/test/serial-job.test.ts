import { expect, test } from 'vitest'
import { schedulerOf, schedulerUntil, withScheduler } from '../src/scheduling/scheduler.ts'
import { SerialJob } from '../src/scheduling/serial-job.ts'
import { SimClock } from '../src/testing/sim-clock.ts'

function open(sliceStepsMax: number) {
  const clock = new SimClock()
  const done: string[] = []
  let sliceCount = 0
  const job = new SerialJob(clock, {
    name: 'test',
    sliceStepsMax,
    onSliceEnd: () => void sliceCount++,
  })
  const steps = function* (name: string, count: number): Generator<void> {
    for (let at = 0; at < count; at++) yield void done.push(`${name}${at}`)
  }
  return { clock, done, job, steps, sliceCount: () => sliceCount }
}

test('small work is done immediately', () => {
  const { done, job, steps } = open(3)
  job.run(steps('a', 2))
  expect(done).toEqual(['a0', 'a1'])
  expect(job.isIdle).toBe(true)
})

test('one event loop iteration respects the step limit, and jobs run in order', () => {
  const { clock, done, job, steps, sliceCount } = open(3)
  job.run(steps('a', 5))
  job.run(steps('b', 2))
  expect(done).toEqual(['a0', 'a1', 'a2'])
  clock.runIteration()
  expect(done).toEqual(['a0', 'a1', 'a2', 'a3', 'a4'])
  clock.runIteration()
  clock.runIteration()
  expect(done.slice(5)).toEqual(['b0', 'b1'])
  expect(job.isIdle).toBe(true)
  expect(sliceCount()).toBeGreaterThanOrEqual(3)
  clock.runIteration()
  job.run(steps('c', 3))
  expect(done.slice(7)).toEqual(['c0', 'c1', 'c2'])
})

test('work that a step adds waits until the current work is finished', () => {
  const { done, job, steps } = open(10)
  const outer = function* (): Generator<void> {
    yield job.run(steps('inner', 2))
    yield void done.push('outer')
  }
  job.run(outer())
  expect(done).toEqual(['outer', 'inner0', 'inner1'])
})

test('no step is taken after a stop', () => {
  const { clock, done, job, steps } = open(1)
  job.run(steps('a', 5))
  job.stop()
  clock.runIteration()
  job.run(steps('b', 1))
  expect(done).toEqual(['a0'])
})

test("a component's clock shares the node's slices, and its jobs end when it stops", () => {
  const { clock, done, job, steps } = open(1)
  let isStopped = false
  const wrapper = withScheduler(
    schedulerUntil(clock, () => isStopped),
    new SimClock(),
  )
  schedulerOf(wrapper).start({ name: 'a', sliceStepsMax: 1 }, steps('a', 9))
  job.run(steps('b', 3))
  clock.runIteration()
  expect(done.splice(0)).toEqual(['a0', 'b0', 'a1'])
  isStopped = true
  clock.advance(1)
  expect(done).toEqual(['b1', 'b2'])
})
