import { execFile } from 'node:child_process'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { inspect, promisify } from 'node:util'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { productVersion } from '@trimaran/common/tool'
import {
  startMockProxy,
  useProxySettings,
  useUnresolvableHost,
} from '@trimaran/test-support/mock-proxy'
import { allocatePorts } from '@trimaran/test-support/ports'
import { HttpClient } from '../src/http-client/http-client.ts'
import { proxyErrorPage } from '../src/http-client/http-errors.ts'
import { createCertificateAuthority, issueCertificate } from '../src/test-certificates.ts'

const authority = createCertificateAuthority()
const tls = { ca: authority.certificate }
const echo = async (request, response) => response.end(`${request.url} ${await text(request)}`)

async function startServer(scheme, respond = echo, hosts = ['127.0.0.1']) {
  const { key, certificate: cert } = issueCertificate(authority, { subject: 'server', hosts })
  const server = scheme === 'https' ? https.createServer({ key, cert }) : http.createServer()
  const requests = []
  server.on('request', request => requests.push(request)).on('request', respond)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const { port } = server.address()
  return { port, requests, url: `${scheme}://127.0.0.1:${port}/a?b` }
}

/** Only the mock proxy can reach a server under this URL. */
async function closedUrl(scheme) {
  const host = scheme === 'http' ? useUnresolvableHost() : '127.0.0.1'
  return `${scheme}://${host}:${await allocatePorts()}/a?b`
}

async function useProxy(options, credentials = 'me:SECRET%40') {
  const proxy = await startMockProxy(options)
  const url = `http://${credentials}@127.0.0.1:${proxy.port}`
  useProxySettings({ HTTP_PROXY: url, HTTPS_PROXY: url })
  return proxy
}

/** On a busy machine, real timeouts that are close together can expire in either order. */
function useFakeTimeouts() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(delayMs => {
    const controller = new AbortController()
    setTimeout(() => controller.abort(), delayMs)
    return controller.signal
  })
  onTestFinished(() => {
    timeout.mockRestore()
    vi.useRealTimers()
  })
}

const post = (url, options = {}, signal?) =>
  new HttpClient({ timeoutMs: 10_000, tls, ...options }).fetchText(
    { url, method: 'POST', body: 'form', signal },
    1024 * 1024,
  )
const echoed = expect.objectContaining({ status: 200, text: '/a?b form' })

describe.each(['http', 'https'])('an %s request', scheme => {
  test('has a User-Agent, and the credentials of its URL', async () => {
    useProxySettings({})
    const { url, requests } = await startServer(scheme)
    expect(await post(url.replace('//', '//user:pass@'))).toEqual(echoed)
    expect(requests[0].headers).toMatchObject({
      'user-agent': `trimaran/${productVersion}`,
      authorization: `Basic ${btoa('user:pass')}`,
    })
  })

  test('fails if the body is too slow or too large, and follows no redirect', async () => {
    useProxySettings({})
    const slow = await startServer(scheme, (_, response) => response.write('a'))
    await expect(post(slow.url, { timeoutMs: 100 })).rejects.toThrow('timed out after 100 ms')
    const large = await startServer(scheme, (_, response) =>
      response.end(Buffer.alloc(2 ** 20 + 1)),
    )
    await expect(post(large.url)).rejects.toThrow('larger than 1 MB')
    const moved = await startServer(scheme, (_, response) =>
      response.writeHead(307, { location: large.url }).end(),
    )
    expect((await post(moved.url)).status).toBe(307)
  })

  test('goes through the proxy, with its credentials', async () => {
    const server = await startServer(scheme)
    const { requests } = await useProxy({ redirectToPort: server.port })
    const client = new HttpClient({ timeoutMs: 10_000, tls, keepAlive: true })
    const request = { url: await closedUrl(scheme), method: 'POST', body: 'form' }
    for (let count = 0; count < 2; count++)
      expect(await client.fetchText(request, 100)).toEqual(echoed)
    expect(requests.map(each => each.method)).toEqual(
      scheme === 'https' ? ['CONNECT'] : ['POST', 'POST'],
    )
    expect(requests[0].headers).toMatchObject({
      'proxy-authorization': `Basic ${btoa('me:SECRET@')}`,
      'user-agent': `trimaran/${productVersion}`,
    })
  })

  test.each([
    [{ status: 403 }, /HTTP 403.*add 127.0.0.1 to NO_PROXY/],
    [{ status: 407 }, /HTTP 407.*password in ALL_PROXY/],
    [{ status: 503 }, /HTTP 503.*add 127.0.0.1 to NO_PROXY/],
    ['closed', /ECONNREFUSED.*add 127.0.0.1 to NO_PROXY/],
    ['socks', /ALL_PROXY must be/],
  ])('does not bypass a proxy that fails (%j), and names it', async (fault, expected) => {
    const server = await startServer(scheme)
    const port =
      typeof fault === 'string' ? await allocatePorts() : (await startMockProxy(fault)).port
    useProxySettings({
      ALL_PROXY: `${fault === 'socks' ? 'socks5' : 'http'}://me:SECRET@127.0.0.1:${port}`,
    })
    const outcome = await post(server.url).catch(error => error)
    expect(server.requests).toEqual([])
    const error = outcome.proxy ? proxyErrorPage(outcome.proxy, outcome.status) : outcome
    expect(error.message).toMatch(expected)
    expect(error.message.includes(`127.0.0.1:${port} (set by ALL_PROXY)`)).toBe(fault !== 'socks')
    expect(inspect(outcome, { depth: null })).not.toContain('SECRET')
  })

  test('uses the proxy although the server can be reached directly', async () => {
    const server = await startServer(scheme)
    const { requests } = await useProxy({ redirectToPort: server.port })
    expect([await post(server.url), requests.length]).toEqual([echoed, 1])
  })

  test('reaches a loopback server directly if the proxy is on another host', async () => {
    const server = await startServer(scheme)
    useProxySettings({ ALL_PROXY: `${useUnresolvableHost()}:3128` })
    expect(await post(server.url)).toEqual(echoed)
  })

  // Docker gives containers both spellings of each variable, and the lowercase one applies.
  test('succeeds after following the advice of its error', async () => {
    const server = await startServer(scheme)
    const all_proxy = `me:SECRET@127.0.0.1:${await allocatePorts()}`
    const variables = { all_proxy, ALL_PROXY: all_proxy, no_proxy: 'a.test', NO_PROXY: 'a.test' }
    useProxySettings(variables)
    const { message } = await post(server.url).catch(error => error)
    const [, host, name] = /add (\S+) to (\w+)/.exec(message)
    useProxySettings({ ...variables, [name]: `a.test,${host}` })
    expect(await post(server.url)).toEqual(echoed)
    expect(server.requests[0].headers).not.toHaveProperty('proxy-authorization')
  })

  test('names a proxy that closes the connection', async () => {
    const proxy = await startServer('http', request => request.socket.destroy())
    useProxySettings({ ALL_PROXY: `127.0.0.1:${proxy.port}` })
    await expect(post(await closedUrl(scheme))).rejects.toThrow(/set by ALL_PROXY.*NO_PROXY/)
  })

  test('with isDirect never uses the proxy', async () => {
    const { requests } = await useProxy({ status: 403 })
    await expect(post(await closedUrl(scheme), { isDirect: true })).rejects.toThrow(
      /ECONNREFUSED|ENOTFOUND|not found/,
    )
    expect(requests).toEqual([])
  })
})

test('a forwarded request that gets no response names the proxy', async () => {
  const proxy = await startServer('http', () => {})
  useProxySettings({ HTTP_PROXY: `127.0.0.1:${proxy.port}` })
  await expect(post(await closedUrl('http'), { timeoutMs: 200 })).rejects.toThrow(
    /set by HTTP_PROXY.*timeout.*add behind-proxy.test to NO_PROXY/,
  )
})

test("an HTTPS server does not get the proxy's credentials", async () => {
  const server = await startServer('https')
  const { requests } = await useProxy({ redirectToPort: server.port })
  expect([await post(server.url), requests.length]).toEqual([echoed, 1])
  expect(server.requests[0].headers).not.toHaveProperty('proxy-authorization')
})

test('the certificate and the host name are verified in a tunnel, unless disabled', async () => {
  const server = await startServer('https', echo, ['other.test'])
  await useProxy({ redirectToPort: server.port })
  await expect(post(server.url)).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' })
  const anyHost = { checkServerIdentity: () => undefined }
  await expect(post(server.url, { tls: anyHost })).rejects.toThrow('certificate')
  expect(server.requests).toEqual([])
  expect(await post(await closedUrl('https'), { tls: { ...tls, ...anyHost } })).toEqual(echoed)
})

test('a proxy that intercepts TLS is named, and neither it nor the server gets the request', async () => {
  const interceptor = await startServer('https', echo, ['other.test'])
  const server = await startServer('https')
  await useProxy({ redirectToPort: interceptor.port })
  await expect(post(server.url)).rejects.toThrow(/altnames.*set by HTTPS_PROXY.*NO_PROXY/)
  expect([interceptor.requests, server.requests]).toEqual([[], []])
})

test('an unresponsive proxy is named, and not bypassed', async () => {
  const { requests } = await useProxy({ delayMs: 60_000 })
  const server = await startServer('https')
  useFakeTimeouts()
  const outcome = post(server.url, { timeoutMs: 2000 }).catch(error => error.message)
  while (requests.length === 0) await nextTurn()
  vi.advanceTimersByTime(1999)
  expect(await outcome).toMatch(/proxy.*timeout/)
  expect(server.requests).toEqual([])
})

test('cancelling a request closes its pending tunnel', async () => {
  const { requests } = await useProxy({ delayMs: 60_000 })
  const controller = new AbortController()
  const posting = post(await closedUrl('https'), {}, controller.signal)
  await expect.poll(() => requests.length).toBe(1)
  const closed = once(requests[0].socket.resume(), 'end')
  controller.abort(new Error('shutdown'))
  await expect(posting).rejects.toThrow('shutdown')
  await closed
})

test('DEBUG=* prints no credentials', async () => {
  await useProxy({ redirectToPort: (await startServer('http')).port })
  const module = new URL('../src/http-client/http-client.ts', import.meta.url)
  const script = `const { HttpClient } = await import(${JSON.stringify(module)})
    const request = { url: '${await closedUrl('http')}', method: 'POST', body: 'form' }
    console.log((await new HttpClient({ timeoutMs: 10000 }).fetchText(request, 100)).text)`
  const env = { ...process.env, DEBUG: '*' }
  const output = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '-e', script],
    { env },
  )
  expect(output).toEqual({ stdout: '/a?b form\n', stderr: '' })
})
