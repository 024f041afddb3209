import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SupervisedWorker, workerFailureFields } from '../src/threads/supervised-worker.ts'

const script = `
  const { parentPort, threadId } = require('node:worker_threads')
  parentPort.on('message', ({ id, kind }) => {
    if (kind === 'hang') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    if (kind === 'ping') parentPort.postMessage({ kind: 'pong' })
    if (kind === 'cancel') parentPort.postMessage({ kind: 'result', id, result: 'canceled' })
    if (kind === 'identify') parentPort.postMessage({ kind: 'result', id, result: threadId })
  })`

function supervise() {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const start = vi.fn<() => Worker>(() => new Worker(script, { eval: true, execArgv: [] }))
  const failures = []
  const worker = new SupervisedWorker({
    start,
    restartBackoffMs: 1000,
    failedResult: failure => failure,
    onFailure: failure => failures.push(failure),
  })
  onTestFinished(() => worker.close())
  return { worker, start, failures, identify: () => worker.call({ kind: 'identify' }) }
}

test('a hung worker fails its calls, and is replaced after the backoff', async () => {
  const { worker, failures, identify } = supervise()
  const first = await identify()
  const hung = worker.call({ kind: 'hang' })
  vi.advanceTimersByTime(32_000)
  const failure = { reason: 'worker thread is unresponsive' }
  expect([await hung, await identify()]).toEqual([failure, failure])
  vi.advanceTimersByTime(1000)
  expect(await identify()).toBeGreaterThan(first)
  expect(failures).toEqual([failure])
})

test.each([
  ['is blocked', 0, true],
  ['is short of CPU time', 30, undefined],
  ['is in an endless loop', 1900, true],
  ['cannot be measured', null, undefined],
])('a worker that %s is classified by its CPU time', async (_name, msPerPing, internalError) => {
  const { worker, failures, identify } = supervise()
  await identify()
  const thread = worker.ensureStarted()
  // The worker's responses are dropped, so that it stays able to exit.
  thread.removeAllListeners('message')
  let user = 0
  thread.cpuUsage = async () => {
    if (msPerPing === null) throw new Error('ERR_WORKER_NOT_RUNNING')
    return { user: (user += msPerPing * 1000), system: 0 }
  }
  await vi.advanceTimersByTimeAsync(32_000)
  expect(workerFailureFields('the test', failures[0]).internalError).toBe(internalError)
})

test('a long call does not count as a hang, and can be canceled', async () => {
  const { worker, failures, identify } = supervise()
  const controller = new AbortController()
  const slow = worker.call({ kind: 'slow' }, controller)
  for (let round = 0; round < 5; round++) {
    vi.advanceTimersByTime(30_000)
    await identify()
  }
  controller.abort()
  expect([await slow, failures]).toEqual(['canceled', []])
})

test('a thread that cannot start is reported, and retried after the backoff', async () => {
  const { start, failures, identify } = supervise()
  const err = new Error('EAGAIN')
  start.mockImplementationOnce(() => {
    throw err
  })
  expect([await identify(), await identify(), failures]).toEqual([{ err }, { err }, [{ err }]])
  vi.advanceTimersByTime(1000)
  expect(await identify()).toBeTypeOf('number')
})

test('a stopped worker restarts at once, and a closed one never does', async () => {
  const { worker, failures, identify } = supervise()
  const first = await identify()
  await worker.stop()
  expect(await identify()).toBeGreaterThan(first)
  await worker.close()
  expect([await identify(), failures]).toEqual([{ reason: 'worker thread was stopped' }, []])
})
