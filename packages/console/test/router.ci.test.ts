import { once } from 'node:events'
import { request } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { ResponseError } from '@trimaran/admin/client'
import { ConnectionError } from '@trimaran/client'
import { errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { equivalentCommand } from '../src/equivalent-command.ts'
import { flag, paginate, paging, text } from '../src/input.ts'
import { HttpError } from '../src/http-error.ts'
import { action, download, get, stream } from '../src/route.ts'
import { apiOf, testConsole } from '@trimaran/test-support/console/console-api'

const searches = { max: 2, name: 'searches' }

async function start(options = {}) {
  const seen = { runs: [], ended: 0, waiting: 0, mistakes: [] }
  async function* endless({ signal }) {
    try {
      for (;;) yield await sleep(5, { isAlive: true }, { signal })
    } finally {
      seen.ended += 1
    }
  }
  const fail = (error: Error) => async () => Promise.reject(error)
  const extraRoutes = {
    numbers: get({ input: paging, handle: async (_, page) => paginate([1, 2, 2n ** 63n], page) }),
    '/api/test/:name/echo': get({ input: { name: text() }, handle: async (_, input) => input }),
    denied: get({
      input: {},
      permissions: () => [['read', 'topic', 'orders']],
      handle: fail(
        new ResponseError({ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED, name: 'orders' }),
      ),
    }),
    broken: get({ input: {}, handle: fail(new TypeError('secret')) }),
    away: get({ input: {}, handle: async ({ client }) => client.anyBroker() }),
    waiting: get({ input: {}, handle: ({ signal }) => (seen.waiting++, once(signal, 'abort')) }),
    quiet: stream({
      input: {},
      async *lines({ signal }) {
        yield {}
        await once(signal, 'abort')
      },
    }),
    endless: stream({ input: {}, lines: endless }),
    search: stream({ input: {}, concurrency: searches, lines: endless }),
    failing: stream({
      input: { isLate: flag() },
      async *lines(_, { isLate }) {
        if (isLate) yield { n: 1 }
        throw new HttpError(404, 'It is gone.')
      },
    }),
    file: download({
      input: {},
      file: async () => ({ name: 'a"\r\n.csv', type: 'text/csv', chunks: ['a', 'b'] }),
    }),
    'actions/drop': action({
      input: { name: text() },
      permissions: () => [],
      preview: async (visit, { name }) => ({
        sentences: ['It goes.'],
        command: equivalentCommand(visit, 'drop', [name]),
        confirm: name,
      }),
      run: async (_, { name }) => ({ sentence: `Gone: ${seen.runs.push(name)}.` }),
    }),
  }
  const served = await testConsole({
    bootstrapServers: 'kafka:9092',
    dial: fail(new ConnectionError('kafka:9092: connection refused')),
    assets: async () => new Map([['index.html', { type: 'text/html', body: '<p>page' }]]),
    onInternalError: path => seen.mistakes.push(path),
    extraRoutes,
    ...options,
  })
  return { ...served, seen }
}

test('a list comes in pages of at most 500 rows, and 64-bit numbers keep their digits', async () => {
  const { api } = await start()
  const last = { rows: ['9223372036854775808'], total: 3, offset: 2 }
  expect(await api.request('numbers?offset=2')).toEqual(last)
  expect(await api.request('numbers', { offset: 2 })).toEqual(last)
  expect((await api.request('numbers?limit=501')).error).toBe(
    'limit must be an integer from 1 to 500.',
  )
  expect((await api.request('numbers?page=1')).error).toBe(
    'Unknown field page. Valid fields: offset, limit.',
  )
  expect(await api.request('/api/test/a%2Fb/echo')).toEqual({ name: 'a/b' })
  expect((await api.request('/api/test/%/echo')).status).toBe(400)
  expect((await api.request('constructor')).status).toBe(404)
})

test('an error message names the missing ACL, and hides the details of internal errors', async () => {
  const { api, seen } = await start()
  expect(await api.request('denied')).toEqual({
    status: 403,
    error: 'Not authorized: this requires READ on topic orders.',
    missing: 'READ on topic orders',
  })
  expect(await api.request('away')).toMatchObject({
    status: 503,
    error: expect.stringContaining('No broker'),
  })
  expect(JSON.stringify(await api.request('broken'))).not.toContain('secret')
  expect(seen.mistakes).toEqual(['/api/v1/broken'])
  expect((await api.send('failing')).status).toBe(404)
  expect(await api.lines('failing', { isLate: true })).toEqual([
    { n: 1 },
    { error: 'It is gone.', status: 404 },
  ])
})

test('an action requires a login, a JSON POST, and the confirmation name', async () => {
  const { api, stranger, seen } = await start()
  const input = { name: "it's" }
  expect(await api.preview('drop', input)).toMatchObject({
    command: `trimaran drop 'it'\\''s' -b kafka:9092`,
    refusal: null,
  })
  expect((await stranger.run('drop', input, "it's")).error).toMatch(
    /^You must log in to do this\. Open the link/,
  )
  expect((await api.run('drop', input, 'its')).status).toBe(409)
  expect((await api.request('actions/drop?name=a')).status).toBe(405)
  const asForm = { headers: { 'content-type': 'text/plain' } }
  expect((await api.request('actions/drop', { input, confirm: "it's" }, asForm)).status).toBe(415)
  expect(seen.runs).toEqual([])
  expect(await api.run('drop', input, "it's")).toEqual({ sentence: 'Gone: 1.' })
})

test('a read-only console runs no action, even with the console key', async () => {
  const { api } = await start({ settings: { isReadOnly: true } })
  expect((await api.run('drop', { name: 'a' }, 'a')).error).toBe(
    'This console is read-only (console.read.only).',
  )
})

test('streams are limited to 16 in total and fewer per kind, and a disconnect cancels their work', async () => {
  const { api, seen } = await start()
  const page = new AbortController()
  const open = (path: string) => api.send(path, undefined, { signal: page.signal })
  const responses = await Promise.all(['search', 'search'].map(open))
  expect((await api.request('search')).error).toMatch(/already running 2 searches/)
  responses.push(...(await Promise.all(Array.from({ length: 14 }, () => open('endless')))))
  expect((await api.request('endless')).error).toMatch(/already running 16 streams/)
  expect(responses.every(response => response.ok)).toBe(true)
  page.abort()
  await expect.poll(() => seen.ended).toBe(16)
  const file = await api.send('file')
  expect(file.headers.get('content-disposition')).toBe('attachment; filename="a___.csv"')
  expect(await file.text()).toBe('ab')
  expect(seen.mistakes).toEqual([])
})

test('an idle stream sends empty lines as keep-alives', async () => {
  const { api } = await start()
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const reader = (await api.send('quiet')).body.pipeThrough(new TextDecoderStream()).getReader()
  expect((await reader.read()).value).toBe('{}\n')
  vi.advanceTimersByTime(20_000)
  expect((await reader.read()).value).toBe('\n')
})

test('the console allows 128 concurrent requests, and still responds to the health check', async () => {
  const { api, seen } = await start()
  const pages = new AbortController()
  for (let count = 0; count < 128; count++)
    api.send('waiting', undefined, { signal: pages.signal }).catch(() => {})
  await expect.poll(() => seen.waiting).toBe(128)
  expect((await api.request('numbers')).error).toMatch(/too many concurrent requests/)
  expect((await api.send('/api/health')).status).toBe(200)
  pages.abort()
  await expect.poll(() => api.request('numbers')).toMatchObject({ total: 3 })
})

test('a logout ends the streams of its session', async () => {
  const { stranger, url, link } = await start()
  const { token } = await stranger.request('login', { code: link().split('#code=')[1] })
  const user = apiOf(url, token)
  const response = await user.send('endless')
  await user.request('logout', {})
  expect(await response.text()).toMatch(/Your session has ended[^\n]*\n$/)
  expect((await user.request('numbers')).status).toBe(401)
})

async function statusOf(url: string, headers: object, method = 'GET') {
  const pending = request(url, { headers, method, agent: false }).end()
  const [response] = await once(pending, 'response')
  pending.destroy()
  return response.statusCode
}

test('a foreign origin or host name can reach only the health check', async () => {
  const { url, key } = await start({ allowedHosts: ['.Example.org'] })
  const numbers = `${url}/api/v1/numbers`
  const link = { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'document' }
  expect(await statusOf(numbers, { host: 'foreign.example' })).toBe(421)
  // Under a public name, a request reaches a loopback port only through a proxy.
  const allowed = { host: 'kafka.example.org' }
  expect(await statusOf(numbers, allowed)).toBe(401)
  expect(await statusOf(numbers, { ...allowed, authorization: `Bearer ${key}` })).toBe(200)
  expect(await statusOf(numbers, { origin: 'http://127.0.0.1:1' })).toBe(403)
  expect(await statusOf(numbers, link)).toBe(403)
  expect(await statusOf(`${url}/`, link)).toBe(200)
  expect(await statusOf(numbers, { 'x-forwarded-for': '192.0.2.1' })).toBe(401)
  expect(await statusOf(`${url}/api/health`, { host: 'foreign.example' })).toBe(200)
})

test('a body has 64 KiB at most, or 4 MiB with a login', async () => {
  const { url, key } = await start()
  const post = (headers: object) => statusOf(`${url}/api/v1/numbers`, headers, 'POST')
  expect(await post({ 'content-length': (64 << 10) + 1 })).toBe(413)
  expect(await post({ 'content-length': (4 << 20) + 1, authorization: `Bearer ${key}` })).toBe(413)
  expect(await post({ 'transfer-encoding': 'chunked' })).toBe(411)
})

test('the page is served gzipped, with a CSP and an ETag, and without cookies', async () => {
  const { stranger } = await start({ account: { user: 'a', password: 'b' } })
  const page = await stranger.send('/')
  expect(await page.text()).toBe('<p>page')
  expect(Object.fromEntries(page.headers)).toMatchObject({
    'content-security-policy': expect.stringMatching(/^default-src 'none'; script-src 'self';/),
    'content-encoding': 'gzip',
    'referrer-policy': 'no-referrer',
    'x-content-type-options': 'nosniff',
  })
  const headers = { 'if-none-match': page.headers.get('etag') }
  expect((await stranger.send('/', undefined, { headers })).status).toBe(304)
  expect((await stranger.send('/package.json')).status).toBe(404)
  expect((await stranger.send('numbers')).headers.get('www-authenticate')).toBe('Bearer')
  expect(
    (await stranger.send('login', { user: 'a', password: 'b' })).headers.has('set-cookie'),
  ).toBe(false)
})
