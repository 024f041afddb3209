import { once } from 'node:events'
import { appendFileSync, mkdirSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { AssertionError } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { allowInternalErrors, watchLogs } from '@trimaran/test-support/internal-errors'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { clientOf, produceSomewhere, start } from '@trimaran/test-support/testkit/clusters'
import { describe, expect, test, vi } from 'vitest'

vi.setConfig({ testTimeout: 60_000 })

const scratch = scratchDirectory()

const throwing =
  (error = new TypeError('injected')) =>
  () => {
    throw error
  }

const textAt = async (cluster, path) => (await fetch(cluster.consoleUrl + path)).text()

const errorCountOn = (cluster, nodeId) =>
  Number(
    /^trimaran_internal_errors_total (\d+)$/m.exec(
      cluster.node(nodeId).metrics.prometheusText(),
    )[1],
  )

/** A node checks its readiness on a timer, which may first fire after `start` has resolved. */
async function startReady() {
  const cluster = await start({ nodes: 1, console: true })
  await expect.poll(() => textAt(cluster, '/readyz')).toBe('ok\n')
  return cluster
}

async function verdictOf(cluster) {
  const { stdout } = await command(['why', '--json', '-b', cluster.bootstrapServers])
  return JSON.parse(stdout).verdict
}

const listGroups = cluster => clientOf(cluster, 1).request(apis.listGroups, 0, {})

/** Makes the response to a Fetch throw while it is encoded, as a detached buffer does. */
async function breakFetchResponses(cluster, error?) {
  await cluster.createTopic({ name: 'orders', replicationFactor: 1 })
  const { fetch: handler } = await import('../../../packages/broker/src/api/01-fetch.ts')
  const body = Object.defineProperty({}, 'responses', { get: throwing(error), enumerable: true })
  return vi.spyOn(handler, 'handle').mockReturnValue(body)
}

test('failing responses have a metric and a finding, and the node keeps serving', async () => {
  allowInternalErrors(/injected/)
  const warning = once(process, 'warning')
  const cluster = await startReady()
  using _ = await breakFetchResponses(cluster, new AssertionError('injected'))
  for (let count = 0; count < 20; count++)
    await expect(clientOf(cluster, 1).consume('orders', 0)).rejects.toThrow('connection closed')
  const metrics = await textAt(cluster, '/metrics')
  expect(metrics).toContain('\ntrimaran_internal_errors_total 20\n')
  expect(metrics).toContain('trimaran_health_condition{rule="internalError"} 1')
  expect(await verdictOf(cluster)).toMatchObject({
    status: 'unhealthy',
    severity: 'bad',
    sentence: 'Node 1 had 20 internal errors.',
    why: expect.stringContaining('20 in Fetch responses'),
  })
  expect(await textAt(cluster, '/status?events')).not.toContain('injected')
  expect(String(await warning)).toContain('node 1 had an internal error in Fetch responses')
  for (const path of ['/readyz', '/livez', '/healthz'])
    expect(await textAt(cluster, path)).toBe('ok\n')
  expect(await produceSomewhere(cluster, 'orders', 0, 'a')).toBe(0)
  await cluster.restart(1)
  await expect.poll(async () => (await verdictOf(cluster)).status).toBe('healthy')
})

test('a read-only handler and an HTTP route that throw fail only their requests', async () => {
  allowInternalErrors(/injected/)
  const cluster = await startReady()
  const { listGroups: handler } = await import('../../../packages/broker/src/api/16-list-groups.ts')
  using spy = vi.spyOn(handler, 'handle')
  for (const error of [new TypeError('injected'), new AssertionError('injected')]) {
    spy.mockImplementationOnce(throwing(error))
    await expect(listGroups(cluster)).rejects.toThrow('connection closed')
  }
  vi.spyOn(cluster.node(1), 'statusSourcesWith').mockImplementationOnce(throwing())
  expect((await fetch(`${cluster.consoleUrl}/status`)).status).toBe(500)
  expect(errorCountOn(cluster, 1)).toBe(3)
  expect((await listGroups(cluster)).errorCode).toBe(errorCodes.NONE)
  expect(await textAt(cluster, '/readyz')).toBe('ok\n')
})

test('a request that throws in the controller stops neither it nor the forwarding broker', async () => {
  allowInternalErrors(/injected/)
  const cluster = await start()
  const controller = cluster.controller()
  const { MutationQuotas } =
    await import('../../../packages/controller/src/topics/mutation-quotas.ts')
  using spy = vi.spyOn(MutationQuotas.prototype, 'decide').mockImplementation(throwing())
  const topic = { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const request = { topics: [topic], timeoutMs: 5000, validateOnly: false }
  for (const nodeId of cluster.nodeIds) {
    const { topics } = await clientOf(cluster, nodeId).request(apis.createTopics, 4, request)
    expect(topics[0].errorCode).toBe(errorCodes.UNKNOWN_SERVER_ERROR)
  }
  expect([cluster.controller(), errorCountOn(cluster, controller)]).toEqual([controller, 3])
  spy.mockRestore()
  await cluster.createTopic({ name: 'a' })
})

test('an inter-node call that throws, or cannot be encoded, fails only that call', async () => {
  allowInternalErrors(/inter-node RPC/)
  const cluster = await start()
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3 })
  const leader = cluster.leaderOf('orders', 0)
  vi.spyOn(cluster.node(leader).broker, 'replicaFetch')
    .mockImplementationOnce(throwing())
    .mockResolvedValueOnce(Object.defineProperty({}, 'errorCode', { get: throwing() }))
  await produceSomewhere(cluster, 'orders', 0, 'a')
  await expect.poll(() => errorCountOn(cluster, leader), { timeout: 20_000 }).toBe(2)
  const broker = cluster.nodeIds.find(id => id !== cluster.controller())
  await expect(
    cluster.node(broker).controllerChannel.request('unregisterBroker', { brokerId: 0.5 }),
  ).rejects.toMatchObject({ code: 'RPC_INVALID' })
  await produceSomewhere(cluster, 'orders', 0, 'b')
  expect(cluster.nodeIds.map(id => cluster.node(id).broker.state)).toEqual(Array(3).fill('running'))
})

test('malformed requests, dropped connections and a restarting peer are not internal errors', async () => {
  const cluster = await start({ console: true, registry: true })
  const send = async (url, bytes) => {
    const socket = connect(Number(url.split(':').at(-1)), '127.0.0.1').on('error', () => {})
    await new Promise(resolve => socket.write(bytes, resolve))
    await textAt(cluster, '/livez')
    socket.resetAndDestroy()
  }
  const frames = ['00000002ffff', '0000000a0003000100000001ffff', '0000000a7f7f000000000001ffff']
  for (const frame of [...frames, '00000064000300', 'ffffffff'])
    await send(cluster.brokers[0], Buffer.from(frame, 'hex'))
  const unfinished = path =>
    `POST ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: 99\r\n\r\n{`
  const subjects = () => fetch(`${cluster.registryUrls[0]}/subjects`).then(each => each.text())
  const groups = () => textAt(cluster, '/api/v1/groups')
  await Promise.all([subjects(), groups()])
  for (const path of ['/jolokia', '/api/v1/login', '/%', '//', 'http://['])
    await send(cluster.consoleUrl, unfinished(path))
  for (const path of ['/subjects/a/versions', '/%', '//'])
    await send(cluster.registryUrls[0], unfinished(path))
  await cluster.kill(2)
  await Promise.all([cluster.restart(2), subjects(), groups()])
  await expect.poll(async () => (await verdictOf(cluster)).rule, { timeout: 30_000 }).toBe('well')
  expect(cluster.nodeIds.map(id => errorCountOn(cluster, id))).toEqual([0, 0, 0])
})

// Each case passes if it allows the error, so only the missing permission can fail its twin.
describe.each([
  [
    'in this process',
    async () => {
      const cluster = await start({ nodes: 1 })
      using _ = await breakFetchResponses(cluster)
      await Promise.allSettled([clientOf(cluster, 1).consume('orders', 0)])
    },
  ],
  [
    'in a child process',
    async () => {
      watchLogs(scratch)
      mkdirSync(join(scratch, 'node-1'), { recursive: true })
      const record = { level: 50, internalError: true, err: { message: 'injected' }, msg: 'failed' }
      appendFileSync(join(scratch, 'node-1/node.log'), `${JSON.stringify(record)}\n`)
    },
  ],
])('an internal error %s', (_, provoke) => {
  test('passes a test that allows it', async () => {
    allowInternalErrors(/injected/)
    await expect(provoke()).resolves.toBeUndefined()
  })

  test.fails('fails a test that allows another one', async () => {
    allowInternalErrors(/another/)
    await expect(provoke()).resolves.toBeUndefined()
  })
})
