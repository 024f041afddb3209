import { expect, onTestFinished, test } from 'vitest'
import { newSessionStore } from '../src/environment.ts'
import { stream } from '../src/route.ts'
import { Router } from '../src/router.ts'

test('lasting memory pressure cancels the newest streams, and lets the oldest finish', async () => {
  const numbers = stream({
    input: {},
    async *lines() {
      yield* [1, 2]
    },
  })
  const router = new Router({
    settings: {},
    policy: { anonymousAccess: 'anybody', principal: 'User:ANONYMOUS', key: null, account: null },
    sessionStore: newSessionStore(),
    pollerIdentity: null,
    clientOptionsFor: () => ({ bootstrapServers: 'unused.invalid:9092' }),
    onInternalError: (_path, error) => expect.unreachable(String(error)),
    extraRoutes: { numbers, tail: numbers },
  })
  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  const request = { method: 'GET', url: '/api/v1/numbers', authorization: '', body: '' }
  const open = () => router.handleRequest(request, ended.signal)
  const read = async ({ body }) => (await Array.fromAsync(body)).map(line => JSON.parse(line))

  const tail = await router.handleRequest({ ...request, url: '/api/v1/tail' }, ended.signal)
  const [oldest, ...others] = [await open(), await open(), await open()]
  for (let check = 0; check < 5; check++) router.shedLoad()
  for (const each of [tail, oldest]) expect(await read(each)).toEqual([1, 2])
  for (const each of others)
    expect(await read(each)).toEqual([{ status: 503, error: expect.stringMatching(/of memory/) }])
})
