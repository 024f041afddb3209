import { beforeEach, expect, test } from 'vitest'
import { AssertionError } from '../src/errors/assert.ts'
import { awaited, JobCancelled, schedulerOf } from '../src/scheduling/scheduler.ts'
import { SimClock } from '../src/testing/sim-clock.ts'

let clock, scheduler, trace
beforeEach(() => {
  clock = new SimClock()
  scheduler = schedulerOf(clock)
  trace = ''
})

function* work(label, steps, stepMs = 0) {
  for (let step = 0; step < steps; step++) {
    trace += label
    clock.nowMs += stepMs
    yield
  }
  return label
}
const iterate = count => Array.from({ length: count }, () => clock.runIteration())

test('a small task completes without a promise or a timer, even if it is slow', () => {
  expect(scheduler.run({ name: 'small' }, work('a', 10, 5))).toBe('a')
  expect(clock.step()).toBe(false)
})

test('an iteration has one short slice, however many jobs wait', async () => {
  const jobs = [...'abcdefgh'].map(name => scheduler.enqueue({ name }, work(name, 100, 0.125)))
  iterate(2)
  expect(trace).toBe('aaabbb')
  await clock.run(1000)
  expect((await Promise.all(jobs)).join('')).toBe('abcdefgh')
})

test('a client gets no larger share for having more jobs', () => {
  const client = { remoteAddress: '127.0.0.1' }
  for (const name of 'abc') void scheduler.enqueue({ name, client }, work(name, 9, 1))
  void scheduler.enqueue({ name: 'x' }, work('x', 9, 1))
  iterate(8)
  expect(trace).toBe('axbxcxax')
})

test('an urgent job runs in every iteration, and does not starve the others', () => {
  for (const name of 'abc') void scheduler.enqueue({ name }, work(name, 9, 1))
  void scheduler.enqueue({ name: 'U', isUrgent: true }, work('U', 9, 1))
  iterate(3)
  expect(trace).toBe('UUaUUbUUc')
})

test.each([
  [6, 3],
  [1000, 8],
])('after %i ms of other work, a slice lasts %i ms', (busyMs, sliceMs) => {
  void scheduler.enqueue({ name: 'a' }, work('a', 100, 1))
  clock.nowMs += busyMs
  iterate(1)
  expect(trace).toHaveLength(sliceMs)
})

test('a simulated clock can interrupt a task at every step', () => {
  clock.stepsPerSlice = 1
  for (const name of 'ab') scheduler.start({ name }, work(name, 3))
  iterate(4)
  expect(trace).toBe('ababab')
})

test('a task receives the result or the error of a promise', async () => {
  function* task() {
    const value = yield* awaited(Promise.resolve('value'))
    try {
      return yield* awaited(Promise.reject(new Error('error')))
    } catch (error) {
      return `${value} ${error.message}`
    }
  }
  const result = scheduler.run({ name: 'a' }, task())
  await clock.run(0)
  expect(await result).toBe('value error')
})

test('a cancelled task runs only its finally block', async () => {
  function* task() {
    try {
      yield* work('a', 9, 1)
    } finally {
      trace += '.'
    }
  }
  const result = scheduler.enqueue({ name: 'a', isCancelled: () => trace.length >= 2 }, task())
  iterate(5)
  await expect(result).rejects.toThrow(JobCancelled)
  expect(trace).toBe('aa.')
})

test('the error of a started task is thrown from its timer, and other jobs continue', () => {
  function* failing() {
    yield
    throw new Error('failed')
  }
  scheduler.start({ name: 'a', sliceStepsMax: 1 }, failing())
  void scheduler.enqueue({ name: 'b' }, work('b', 2))
  expect(() => iterate(1)).toThrow('failed')
  iterate(1)
  expect(trace).toBe('bb')
})

test('observers learn of long slices only', () => {
  const runs = []
  scheduler.observe((job, startMs, durationMs) => runs.push([job.name, startMs, durationMs]))
  scheduler.start({ name: 'short' }, work('a', 1, 1))
  scheduler.start({ name: 'long' }, work('b', 1, 40))
  expect(runs).toEqual([['long', 1, 40]])
})

test('cancellation does not hide an assertion failure that the job was awaiting', async () => {
  const error = new AssertionError('the index is out of order')
  const job = { name: 'search', isCancelled: () => true }
  const outcomes = Promise.allSettled([scheduler.run(job, awaited(Promise.reject(error)))])
  await clock.run(0)
  expect((await outcomes)[0].reason).toBe(error)
})
