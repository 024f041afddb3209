import { once } from 'node:events'
import http from 'node:http'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { BodyTooLargeError, readBody, readRequestBody } from '../src/read-body.ts'

const streamOf = (...texts: string[]) => Readable.from(texts.map(text => Buffer.from(text)))

test('reads a body of exactly the limit, and destroys a stream that exceeds it', async () => {
  expect(String(await readBody(streamOf('a', 'bc', 'd', 'efg'), 7))).toBe('abcdefg')
  const larger = streamOf('a', 'bc', 'd', 'efg', 'h', 'i')
  await expect(readBody(larger, 7)).rejects.toThrow(BodyTooLargeError)
  expect(larger.destroyed).toBe(true)
})

async function startServer() {
  const outcomes: string[] = []
  const server = http.createServer(async (request, response) => {
    outcomes.push(await readRequestBody(request, 10).then(String, error => error.name))
    response.end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 })
  const { port } = server.address()
  const post = () => http.request({ host: '127.0.0.1', port, method: 'POST', agent })
  return { server, outcomes, post }
}

test.each(['chunked', 'sized'])('a connection survives a %s body that is too large', async kind => {
  const { outcomes, post } = await startServer()
  const [large, small] = [post(), post()]
  if (kind === 'chunked') large.write('a')
  large.on('response', response => response.resume()).end(Buffer.alloc(1 << 20))
  await once(small.end('next'), 'response')
  expect([outcomes, small.socket]).toEqual([['BodyTooLargeError', 'next'], large.socket])
})

test('the read fails if the client disconnects', async () => {
  const { server, outcomes, post } = await startServer()
  const request = post().on('error', () => {})
  request.write('a')
  await once(server, 'request')
  request.destroy()
  await expect.poll(() => outcomes).toEqual(['Error'])
})
