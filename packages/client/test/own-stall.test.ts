import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { awaitResponse } from '../src/network/busy-broker.ts'

const timeoutMs = 200

const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * timeoutMs)

test('a broker is not blamed for a pause of the whole machine', async () => {
  const response = Promise.withResolvers()
  const waiting = awaitResponse(response.promise, timeoutMs)
  stall()
  // The broker resumes together with the client, and responds a little later.
  await sleep(20)
  response.resolve('done')
  expect(await waiting).toEqual({ kind: 'response', value: 'done' })
})

test('a client that keeps stalling still detects an unresponsive broker', async () => {
  let result
  void awaitResponse(new Promise(() => {}), timeoutMs).then(each => (result = each))
  for (let round = 0; round < 2; round++) {
    stall()
    await sleep(20)
  }
  await sleep(20)
  expect(result).toMatchObject({ kind: 'timeout', isBusy: false })
  expect(result.waitedMs).toBeGreaterThanOrEqual(3 * timeoutMs)
})

test('a stall does not prolong the wait for a broker that is known to be busy', async () => {
  const probed = Promise.withResolvers()
  const connection = { probe: async () => probed.resolve() }
  const waiting = awaitResponse(new Promise(() => {}), timeoutMs, connection, timeoutMs)
  await probed.promise
  await nextTurn()
  stall()
  expect(await waiting).toEqual({ kind: 'timeout', waitedMs: timeoutMs, isBusy: true })
})
