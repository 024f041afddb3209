import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeEach, expect, test } from 'vitest'
import {
  startMockProxy,
  useProxySettings,
  useUnresolvableHost,
} from '@trimaran/test-support/mock-proxy'
import { httpTransport, RegistryClient } from '../src/rest-client.ts'

/** The first path segment of each request, which selects the server's behavior. */
let requests: string[] = []
beforeEach(() => void (requests = []))
const server = createServer(({ url = '' }, response) => {
  const behavior = url.split('/')[1] ?? ''
  requests.push(behavior)
  if (behavior === 'stall') response.write('[')
  else if (behavior === 'reset') response.destroy()
  else if (behavior === 'ok') response.end('["a"]')
  else response.writeHead(Number(behavior), { location: '/ok/subjects' }).end('<html>')
}).listen(0, '127.0.0.1')
await once(server, 'listening')
afterAll(() => server.close().closeAllConnections())

function clientOf(behaviors: string[], options = {}): RegistryClient {
  const { port } = server.address() as AddressInfo
  return new RegistryClient(
    httpTransport(
      behaviors.map(each => `http://127.0.0.1:${port}/${each}/`),
      options,
    ),
  )
}

test('fails over after connection and server errors, and keeps the URL that works', async () => {
  const client = clientOf(['reset', '503', 'ok'])
  expect([await client.subjects(), await client.subjects()]).toEqual([['a'], ['a']])
  expect(requests).toEqual(['reset', '503', 'ok', 'ok'])
})

test.each([
  ['302', 'redirects are not followed'],
  ['403', 'status 403'],
  ['200', 'not JSON'],
])('an HTML page with status %s causes no further request', async (status, message) => {
  await expect(clientOf([status, 'ok']).subjects()).rejects.toThrow(message)
  expect(requests).toEqual([status])
})

test('reaches a registry through the proxy, and fails over if the proxy rejects it', async () => {
  const { port } = server.address() as AddressInfo
  const urls = [useUnresolvableHost(), '127.0.0.1'].map(host => `http://${host}:${port}/ok`)
  const subjectsThrough = async (options: object, candidates: string[]) => {
    const HTTP_PROXY = `127.0.0.1:${(await startMockProxy(options)).port}`
    useProxySettings({ HTTP_PROXY, NO_PROXY: '127.0.0.1' })
    return new RegistryClient(httpTransport(candidates)).subjects()
  }
  expect(await subjectsThrough({ redirectToPort: port }, urls.slice(0, 1))).toEqual(['a'])
  expect(await subjectsThrough({ status: 403 }, urls)).toEqual(['a'])
  await expect(subjectsThrough({ status: 403 }, urls.slice(0, 1))).rejects.toThrow(
    /unreachable .*HTTP 403.*set by HTTP_PROXY.*add behind-proxy.test to NO_PROXY/,
  )
})

test('limits the time and size of a response body', async () => {
  await expect(clientOf(['stall'], { timeoutMs: 50 }).subjects()).rejects.toMatchObject({
    failure: 'unreachable',
    message: expect.stringContaining('timed out'),
  })
  await expect(clientOf(['ok'], { responseBytesMax: 4 }).subjects()).rejects.toThrow('larger than')
})

test.each(['', '.', '..'])('the subject "%s" cannot change the global level', async subject => {
  await expect(clientOf(['ok']).setSetting('compatibility', subject, 'NONE')).rejects.toThrow(
    'cannot be used as a subject',
  )
})

function load(referencesOf: (subject: string) => string[]) {
  const client = new RegistryClient(async ({ url }) => {
    const schema = url.split('/')[2] ?? ''
    const references = referencesOf(schema).map(name => ({ name, subject: name, version: 1 }))
    return { status: 200, body: JSON.stringify({ schema, references }) }
  })
  return client.load({ by: 'subject', name: 'a' })
}

test('loads each reference once, in dependency order, even in a cycle', async () => {
  const loaded = await load(name => ({ a: ['b', 'c'], b: ['d'], c: ['d'], d: ['b'] })[name] ?? [])
  expect(loaded?.source.references.map(({ text }) => text)).toEqual(['d', 'b', 'c'])
})

test('rejects an endless chain of references', async () => {
  await expect(load(name => [`${name}a`])).rejects.toThrow('more than 1000 references')
})
