import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { httpMethodOf } from '../src/checker/dependencies/http-errors.ts'
import { TcpProxy } from '../src/checker/dependencies/tcp-proxy.ts'
import { findWorkers } from '../src/checker/dependencies/workers.ts'

async function startProxy() {
  const executed: number[] = []
  const server = createServer((request, response) => {
    executed.push(Number(request.url.slice(1)))
    request.resume().on('end', () => response.end())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const proxy = new TcpProxy('api', { host: '127.0.0.1', port: server.address().port })
  onTestFinished(() => {
    proxy.close()
    server.close()
  })
  const { address, port } = await proxy.start()
  // The body spans several chunks, which must count as one request.
  const init = { method: 'POST', body: Buffer.alloc(200_000) }
  const post = async (id: number) => (await fetch(`http://${address}/${id}`, init)).status
  return { proxy, executed, post, port }
}

test('intermittent errors rotate the status, and do not execute the request', async () => {
  const { proxy, executed, post } = await startProxy()
  proxy.fail('intermittent')
  const statuses = []
  for (let id = 1; id <= 9; id++) statuses.push(await post(id))
  expect(statuses).toEqual([200, 503, 200, 200, 429, 200, 200, 200, 500])
  expect(executed).toEqual([1, 3, 4, 6, 7, 8])
})

test.for([
  ['stalled request', [2]],
  ['stalled response', [1, 2]],
])('a %s leaves other connections working', async ([failure, ids]) => {
  const { proxy, executed, post } = await startProxy()
  const outage = proxy.fail(failure)
  const stalled = post(1).catch(() => 'closed')
  await expect.poll(outage.poll, { interval: 5, timeout: 4000 }).toBe(true)
  expect(await post(2)).toBe(200)
  expect(await outage.end()).toBeNull()
  expect(await stalled).toBe('closed')
  expect(executed).toEqual(ids)
})

test('a slow request is executed after later ones', async () => {
  const { proxy, executed, post } = await startProxy()
  const outage = proxy.fail('slow requests')
  const slow = post(1)
  await expect.poll(outage.poll, { interval: 5 }).toBe(true)
  expect([await post(2), await slow]).toEqual([200, 200])
  expect(executed).toEqual([2, 1])
})

test('a slow request is not lost if its client closes the connection', async () => {
  const { proxy, executed, port } = await startProxy()
  proxy.fail('slow requests')
  const socket = connect(port, '127.0.0.1').end('GET /7 HTTP/1.1\r\nHost: api\r\n\r\n')
  await once(socket.resume(), 'close')
  expect(executed).toEqual([7])
})

test('only an HTTP/1 request line is recognized', async () => {
  const methods = fc.constantFrom('GET', 'HEAD', 'POST')
  const property = fc.property(
    methods,
    fc.base64String(),
    fc.uint8Array(),
    (method, path, rest) => {
      const parse = (line: string) => httpMethodOf(Buffer.concat([Buffer.from(line), rest]))
      expect(parse(`${method} /${path} HTTP/1.1\r\n`)).toBe(method)
      for (const line of ['', `${method} /${path}\r\n`, 'PRI * HTTP/2.0\r\n'])
        expect(parse(line)).toBeNull()
    },
  )
  await fc.assert(property, { seed: 1 })
})

test.for([
  ['sh npm sh node', []],
  ['go main', []],
  ['python python', [[2]]],
  ['npm sh node sh sleep', [[4, 5]]],
])('the workers of the process chain "%s" are %j', ([chain, workers]) => {
  const processes = chain
    .split(' ')
    .map((name, at) => ({ pid: at + 1, parentPid: at, readProgram: () => name }))
  expect(findWorkers(processes)).toEqual(workers)
})
