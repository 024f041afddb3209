import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { LifecycleProgress } from '../src/process/lifecycle-progress.ts'

function begin(phase, clock = new SimClock()) {
  const published = []
  const progress = new LifecycleProgress(clock, (...report) => published.push(report.join(': ')))
  progress.begin(phase, 'beginning')
  return { clock, progress, published }
}

test('a shutdown lasts as long as it makes progress, and is aborted 30 s after that', async () => {
  const { clock, progress, published } = begin('stopping')
  // The broker may be unfenced just after the signal.
  progress.end('starting')
  for (let done = 1; done <= 20; done++) {
    progress.report('closing logs', done, 50_000)
    await clock.run(29_000)
    expect(published.slice(done - 1)).toEqual([`stopping: closing logs (${done} of 50,000)`])
  }
  await clock.run(2000)
  expect(published.slice(20)).toEqual(['stuck: closing logs (20 of 50,000)'])
})

test('a node may wait for its quorum indefinitely, which is not progress', async () => {
  const { clock, published } = begin('starting')
  await clock.run(100_000)
  expect(published).toEqual(['starting: beginning'])
})

test('a small node and a running node publish nothing', async () => {
  const { clock, progress, published } = begin('starting')
  await clock.run(9000)
  progress.report('loading logs', 1, 2)
  progress.end('starting')
  await clock.run(60_000)
  progress.report('loading a metadata snapshot')
  expect(published).toEqual([])
})

test('a blocked event loop still publishes, and a suspension is no timeout', () => {
  let [nowMs, tick] = [0, null]
  const clock = { monotonicMs: () => nowMs, wakeAt: (_, wake) => (tick = wake) }
  const { progress, published } = begin('stopping', clock)
  for (; nowMs <= 4000; nowMs++) progress.report('logs', nowMs)
  nowMs += 3_600_000
  tick()
  expect(published).toEqual(['stopping: logs (2,000 so far)', 'stopping: logs (4,000 so far)'])
})
