import { startCluster } from '../../testkit/src/index.ts'
import { apis, decodeResponse, encodeRequest, errorCodes, responseReader } from '@trimaran/protocol'
import { LazyConsole } from '../src/console/lazy-console.ts'
import { serveHttp } from '../src/http/http-server.ts'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { apiOf } from '@trimaran/test-support/console/console-api'

const [open, secured] = await Promise.all([
  startCluster({ nodes: 2, console: true, logLevel: 'error' }),
  startCluster({
    nodes: 2,
    console: true,
    logLevel: 'error',
    security: { protocol: 'SASL_PLAINTEXT' },
  }),
])
afterAll(() => Promise.all([open.stop(), secured.stop()]))

async function logIn(url: string, body: object) {
  const { token, error } = await apiOf(url, null).request('login', body)
  if (token === undefined) throw new Error(error)
  return apiOf(url, token)
}

const codeOf = (link: string) => ({ code: link.split('#code=')[1] })

describe('an open cluster', () => {
  test('an anonymous user can view, and the login link allows changes', async () => {
    const stranger = apiOf(open.consoleUrl, null)
    expect(await stranger.request('session')).toMatchObject({
      nodeId: 1,
      isLoggedIn: false,
      login: 'link',
    })
    const input = { name: 'carol', password: 'secret' }
    expect((await stranger.run('set-user', input)).missing).toBe('ALTER on the cluster')
    const user = await logIn(open.consoleUrl, codeOf(open.consoleLink()))
    expect(await user.run('set-user', input)).toHaveProperty('sentence')
    expect(JSON.stringify(await stranger.request('users'))).toContain('carol')
  })

  test('other nodes are queried over inter-node links, so a partitioned node is reported as unresponsive', async () => {
    const stranger = apiOf(open.consoleUrl, null)
    expect(await stranger.request('groups')).toMatchObject({ silent: [] })
    open.partition([1], [2])
    expect(await stranger.request('groups')).toMatchObject({ silent: [2] })
    open.heal()
  })

  test('a node that starts without a quorum says what it waits for', async () => {
    const url = open.consoleUrl
    open.partition([1], [2])
    await open.kill(1)
    await open.restart(1)
    // The first request may reuse a keep-alive connection to the killed node.
    const error = async () => (await apiOf(url, null).request('groups')).error
    await expect
      .poll(error, { timeout: 20_000 })
      .toMatch(/node 1 has started and is waiting for the controller/)
  })
})

test('a generated reassignment avoids a node that has just crashed', async () => {
  await using cluster = await startCluster({ nodes: 3, console: true, logLevel: 'error' })
  await cluster.createTopic({ name: 'orders', partitions: 3, replicationFactor: 3 })
  const user = await logIn(cluster.consoleUrl, codeOf(cluster.consoleLink()))
  await cluster.kill(3)
  await expect
    .poll(() => cluster.node(1).image.brokers.get(3).fenced, { timeout: 10_000 })
    .toBe(true)
  const preview = await user.preview('spread-topics', { topics: ['orders'], replicationFactor: 2 })
  expect(preview.command).toContain('--brokers 1,2 ')
})

describe('a secured cluster', () => {
  const passwordOf = (user: string) => ({ user, password: secured.credentials(user).password })

  test('a console user logs in as a Kafka user and has its permissions', async () => {
    const url = secured.consoleUrl
    expect(secured.consoleLink()).toBe(`${url}/`)
    expect((await apiOf(url, null).request('groups')).status).toBe(401)
    expect(await (await fetch(`${url}/api/health`)).text()).toBe('healthy')
    await expect(logIn(url, { user: 'bob', password: 'wrong' })).rejects.toThrow(
      /Incorrect username or password/,
    )
    const [bob, admin] = [
      await logIn(url, passwordOf('bob')),
      await logIn(url, passwordOf('admin')),
    ]
    expect(await bob.request('session')).toMatchObject({ principal: 'User:bob', ceiling: null })
    expect(await bob.request('users')).toMatchObject({
      status: 403,
      missing: 'DESCRIBE on the cluster',
    })
    expect(JSON.stringify(await admin.request('users'))).toContain('alice')
  })

  /** Lets node 1 relay a request to node 2, and returns the response or why there is none. */
  async function relay(api, version: number, body: object, who: object) {
    const frame = Buffer.concat(
      encodeRequest(api, version, { correlationId: 1, clientId: '' }, body),
    )
    const request = {
      frame: frame.subarray(4),
      listenerName: 'SASL_PLAINTEXT',
      remoteAddress: '127.0.0.1',
      ceiling: null,
      isObserver: false,
      registryTopic: null,
      ...who,
    }
    const response = await secured.node(1).relay(2, request, 5000)
    return (
      response.closeReason ||
      decodeResponse(api, version, responseReader(Buffer.from(response.frame).subarray(4))).body
    )
  }

  test('the target node authorizes a relayed request by its principal and permission ceiling', async () => {
    const topics = [
      { name: 'relayed', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
    ]
    const create = async (who: object) => {
      const reported = await relay(
        apis.createTopics,
        5,
        { topics, timeoutMs: 5000, validateOnly: true },
        who,
      )
      return reported.topics?.[0].errorCode ?? reported
    }
    const admin = { principal: 'User:admin' }
    const denied = errorCodes.TOPIC_AUTHORIZATION_FAILED
    expect(await create(admin)).toBe(errorCodes.NONE)
    expect(await create({ principal: 'User:bob' })).toBe(denied)
    expect(await create({ ...admin, ceiling: [] })).toBe(denied)
    expect(await create({ ...admin, isObserver: true })).toBe(denied)
    expect(await create({ principal: 'User:ANONYMOUS' })).toMatch(/requires authentication/)
    expect(await create({ ...admin, listenerName: 'PLAINTEXT' })).toMatch(/has no listener/)
    expect(await relay(apis.describeDelegationToken, 2, { owners: null }, admin)).toMatch(
      /delegation token requests are not allowed/,
    )
  })

  test('the sampler may describe what no ACL allows it', async () => {
    await secured.createTopic({ name: 'hidden', replicationFactor: 1 })
    const namesFor = async (isObserver: boolean) => {
      const who = { principal: 'User:trimaran-console', isObserver }
      const response = await relay(
        apis.metadata,
        4,
        { topics: null, allowAutoTopicCreation: false },
        who,
      )
      return response.topics?.map(({ name }) => name) ?? response
    }
    expect(await namesFor(false)).toMatch(/User:trimaran-console has no password/)
    expect(await namesFor(true)).toEqual(['hidden'])
  })
})

test('the worker starts on the first visit and exits when idle or on failure, and sessions survive', async () => {
  const lines = []
  const door = new LazyConsole({
    config: { nodeId: 1, roles: {}, properties: new Map(), memory: { limitBytes: Infinity } },
    consoleConfig: {
      anonymousAccess: 'nobody',
      account: { user: 'a', password: 'b' },
      mechanisms: [],
    },
    host: { endpoints: [], node: null, registry: null, listener: { sasl: null } },
    key: null,
    logEvent: (_level, phrase) => lines.push(phrase),
    idleMs: 200,
  })
  const server = await serveHttp(
    { host: '127.0.0.1', port: 0 },
    () => null,
    null,
    undefined,
    () => door,
  )
  onTestFinished(async () => {
    server.close()
    await door.close()
  })
  const url = `http://127.0.0.1:${server.port}`
  for (const path of ['/api/health', '/livez']) expect((await fetch(url + path)).status).toBe(200)
  expect(
    (await fetch(`${url}/api/v1/session`, { headers: { origin: 'http://127.0.0.1:1' } })).status,
  ).toBe(403)
  expect(lines).toEqual([])
  const user = await logIn(url, { user: 'a', password: 'b' })
  await expect.poll(() => lines).toEqual(['console started', 'console stopped because it is idle'])
  process.once('worker', worker => void worker.terminate())
  expect((await user.request('session')).error).toMatch(/The node itself is not affected/)
  await expect
    .poll(() => user.request('session'), { timeout: 20_000 })
    .toMatchObject({ isLoggedIn: true })
})
