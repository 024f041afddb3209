import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { requireFault } from '../src/checker/faults/catalog.ts'
import { runInParallel, runJobs } from '../src/checker/sweep/jobs.ts'

test.for([
  [false, 3],
  [true, 1],
])('with overload %s, %i of three jobs run at once', async ([isOverloaded, expected]) => {
  const counts = []
  let running = 0
  await runInParallel([1, 2, 3, 4], 3, { isOverloaded }, async () => {
    counts.push(++running)
    await sleep(1)
    running--
  })
  expect(counts).toHaveLength(4)
  expect(Math.max(...counts)).toBe(expected)
})

const faults = ['eviction', 'backlog', 'redelivery'].map(name => requireFault('test', name))

/** `outcomeOf` receives a fault's name, and whether the run has overlapped with another. */
async function run(outcomeOf, { isProven = true, ...options } = {}) {
  const started = []
  const running = new Set()
  const execute = async ({ name }, signal) => {
    started.push(name)
    const job = { isAlone: true }
    for (const each of running.add(job)) each.isAlone &&= running.size === 1
    await sleep(1)
    const outcome = await outcomeOf(name, job.isAlone, signal)
    running.delete(job)
    return { outcome, message: '', scenarios: [{}], isProven }
  }
  const results = await runJobs(faults, { jobs: 3, execute, ...options })
  const outcomes = Object.fromEntries([...results].map(([{ name }, each]) => [name, each.outcome]))
  return { started, outcomes }
}

test('the longest fault starts first, but with bail the quickest', async () => {
  expect((await run(() => 'passed')).started).toEqual(['backlog', 'eviction', 'redelivery'])
  const { started } = await run(() => 'passed', { bail: true })
  expect(started).toEqual(['redelivery', 'eviction', 'backlog'])
})

test('a timeout that only concurrency causes discards the concurrent passes', async () => {
  const { outcomes } = await run(
    (name, isAlone) => (name === (isAlone ? 'eviction' : 'redelivery') ? 'failed' : 'passed'),
    { isProven: false },
  )
  expect(outcomes).toEqual({ redelivery: 'passed', backlog: 'passed', eviction: 'failed' })
})

test('proven violations that do not recur alone leave their faults untested', async () => {
  const { outcomes } = await run((name, isAlone) =>
    isAlone || name === 'backlog' ? 'passed' : 'failed',
  )
  expect(outcomes).toEqual({ redelivery: 'untested', backlog: 'passed', eviction: 'untested' })
})

test('a failure that recurs only at a later attempt alone still fails', async () => {
  const attempts = ['failed', 'passed', 'passed', 'failed']
  const { outcomes } = await run(name => (name === 'eviction' ? attempts.shift() : 'passed'))
  expect(outcomes.eviction).toBe('failed')
})

test('a fault that is untested only beside others passes', async () => {
  const { outcomes } = await run((_, isAlone) => (isAlone ? 'passed' : 'untested'))
  expect(Object.values(outcomes)).toEqual(['passed', 'passed', 'passed'])
})

test('an isolated job that overload leaves untested runs again alone', async () => {
  const outcomeOf = async (name, isAlone) => {
    if (isAlone || name !== 'eviction') return 'passed'
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700)
    await sleep(1200)
    return 'untested'
  }
  const { outcomes } = await run(outcomeOf, { isIsolated: true, isProven: false })
  expect(outcomes.eviction).toBe('passed')
})

test('a proven failure of isolated jobs is final', async () => {
  const { outcomes } = await run((_, isAlone) => (isAlone ? 'passed' : 'failed'), {
    isIsolated: true,
  })
  expect(Object.values(outcomes)).toEqual(['failed', 'failed', 'failed'])
})

test.for([true, false])('bail aborts the running jobs (isolated: %s)', async isIsolated => {
  const stopped = new AbortController()
  const outcomeOf = async (name, _, signal) => {
    if (name !== 'redelivery' && !signal.aborted) await once(signal, 'abort')
    return 'failed'
  }
  const options = { isIsolated, bail: true, signal: stopped.signal }
  const { outcomes } = await run(outcomeOf, { ...options, onResult: () => stopped.abort() })
  expect(outcomes).toEqual({ redelivery: 'failed' })
})
