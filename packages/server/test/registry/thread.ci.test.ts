import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test, vi } from 'vitest'
import { RegistryThread } from '../../src/registry/registry-thread.ts'
import { ResponseCache } from '../../src/registry/response-cache.ts'

const script = `
  const { parentPort } = require('node:worker_threads')
  const faults = {
    throws() { throw new Error('crash') },
    exits() { process.exit() },
    hangs() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0) },
  }
  parentPort.on('message', ({ id, request }) => {
    faults[request?.url]?.()
    parentPort.postMessage({ kind: 'result', id, result: { status: 200 } })
  })`

test.for(['throws', 'exits', 'hangs'])('a worker that %s is replaced', async fault => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const onInvalidate = vi.fn<() => void>()
  const startWorker = () => new Worker(script, { eval: true, execArgv: [] })
  const logEvent = vi.fn<() => void>()
  const thread = new RegistryThread({ startWorker, onInvalidate, logEvent })
  onTestFinished(() => thread.close())
  const get = (url: string) => thread.call({ kind: 'request', request: { url } })
  expect(await get('/')).toEqual({ status: 200 })

  const pending = get(fault)
  if (fault === 'hangs') vi.advanceTimersByTime(32_000)
  expect(JSON.parse((await pending).body).error_code).toBe(50_001)
  expect(onInvalidate).toHaveBeenCalledOnce()
  expect(logEvent.mock.lastCall[2]).toHaveProperty('internalError')
  expect((await get('/')).status).toBe(500)
  vi.advanceTimersByTime(1000)
  expect((await get('/')).status).toBe(200)
  await thread.close()
  expect((await get('/')).status).toBe(500)
})

test('the cache is bounded, and keeps no response that was pending when it was cleared', async () => {
  const cache = new ResponseCache()
  const response = Promise.resolve({ status: 200, body: 'x'.repeat(3 << 20), isCacheable: true })
  for (const url of 'abc') await cache.fill(url, response)
  await cache.fill('d', Promise.resolve({ status: 200, body: '' }))
  const cachedUrls = () => ['a', 'b', 'c', 'd'].filter(url => cache.get(url))
  expect(cachedUrls()).toEqual(['b', 'c'])
  const pending = cache.fill('a', response)
  cache.clear()
  await pending
  expect(cachedUrls()).toEqual([])
})
