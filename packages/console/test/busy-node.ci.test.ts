import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { describeEvents } from '@trimaran/admin/events'
import { ClusterClient } from '@trimaran/client'
import {
  apis,
  codecsOf,
  decodeRequestHeader,
  FrameReader,
  privateApis,
  Reader,
} from '@trimaran/protocol'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { produceSomewhere, start } from '@trimaran/test-support/testkit/clusters'
import { expect, onTestFinished, test } from 'vitest'
import { createSampler } from '../src/sampler.ts'

const waitOptions = { timeout: 10_000, interval: 100 }

function isListing(api, frame: Buffer): boolean {
  const reader = new Reader(frame)
  const { apiKey, apiVersion } = decodeRequestHeader(reader)
  return apiKey === api.key && codecsOf(api).request(apiVersion).decode(reader).topics === null
}

/**
 * Starts a cluster and its console. `hold` makes the nodes busy: it delays the listings of one API,
 * and the later requests of their connections, until `release`. `quorumLatencyMs` delays every
 * DescribeQuorum request.
 */
async function startConsole({ quorumLatencyMs = 0 } = {}) {
  const cluster = await start({ config: { 'broker.session.timeout.ms': 60_000 } })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  await produceSomewhere(cluster, 'orders', 0, 'one')
  let held = null
  async function dial({ host, port }) {
    const socket = connect(port, host)
    const frames = new FrameReader()
    let sent = Promise.resolve()
    const stream = new Duplex({
      read() {},
      write(chunk, _, done) {
        frames.add(chunk)
        for (let frame; (frame = frames.next()) !== null;) {
          const bytes = Buffer.concat([Buffer.alloc(4), frame])
          bytes.writeInt32BE(frame.length)
          const isHeld = held !== null && isListing(held.api, frame)
          if (isHeld) held.ports.push(port)
          const isSlow = decodeRequestHeader(new Reader(frame)).apiKey === apis.describeQuorum.key
          const delays = [sent, isHeld && held.released, isSlow && sleep(quorumLatencyMs)]
          sent = Promise.all(delays).then(() => void socket.write(bytes))
        }
        done()
      },
      destroy(error, done) {
        socket.destroy()
        done(error)
      },
    })
    socket.on('data', bytes => stream.push(bytes))
    socket.on('error', error => stream.destroy(error)).on('close', () => stream.destroy())
    return stream
  }
  function hold(api) {
    const { promise, resolve } = Promise.withResolvers()
    held = { api, ports: [], released: promise }
    return { ports: held.ports, release: () => resolve((held = null)) }
  }
  const { api } = await testConsole({ bootstrapServers: cluster.bootstrapServers, dial })
  const states = async () => (await api.request('nodes')).rows.map(({ state }) => state.text)
  // An in-process cluster has started once its brokers are unfenced, which precedes readiness.
  await expect.poll(states, waitOptions).toEqual(['Up', 'Up', 'Up'])
  return { cluster, api, dial, hold, states }
}

test('a busy node is up, gets one listing, and its old statistics are labeled', async () => {
  const { cluster, api, hold, states } = await startConsole()
  const topic = () => api.request('topic?topic=orders')
  await expect.poll(topic, waitOptions).toMatchObject({ records: 1, silent: [] })
  const { ports, release } = hold(privateApis.describeNode)
  const heldMs = Date.now()
  await produceSomewhere(cluster, 'orders', 0, 'two')
  await expect
    .poll(async () => (await topic()).sampledMs, waitOptions)
    .toBeGreaterThan(heldMs + 3000)
  expect(await states()).toEqual(['Up', 'Up', 'Up'])
  expect(ports).toHaveLength(3)
  const busy = [1, 2, 3].map(nodeId => ({
    nodeId,
    sampledMs: expect.toSatisfy(ms => ms > 0 && ms <= heldMs),
  }))
  expect(await topic()).toMatchObject({ records: 1, silent: [], busy })
  expect(await api.request('topics')).toMatchObject({ busy })
  expect(await api.request('nodes')).toMatchObject({ busy })
  expect(await api.request('node?node=2')).toMatchObject({ busy: [busy[1]] })
  release()
  await expect.poll(topic, waitOptions).toMatchObject({ records: 2, busy: [] })
})

test('a node that is paused or killed is reported while the others are busy', async () => {
  const { cluster, api, hold, states } = await startConsole()
  const controller = cluster.node(1).raft.status.leaderId
  const victim = [1, 2, 3].find(id => id !== controller)
  const silent = async () => (await api.request('topic?topic=orders')).silent
  const { ports } = hold(privateApis.describeNode)
  await expect.poll(() => ports, waitOptions).toHaveLength(3)
  await cluster.pause(victim)
  await expect.poll(silent, waitOptions).toEqual([victim])
  // The controller's last report is outdated, and still has the victim in the quorum.
  await expect
    .poll(states, waitOptions)
    .toEqual([1, 2, 3].map(id => (id === victim ? 'Not responding' : 'Up')))
  await cluster.resume(victim)
  await expect.poll(silent, waitOptions).toEqual([])
  expect((await api.request('nodes')).busy).toContainEqual({ nodeId: victim, sampledMs: null })
  expect(ports).toHaveLength(3)
  await cluster.kill(victim)
  await expect.poll(silent, waitOptions).toEqual([victim])
})

test("topic lists wait for one slow listing, which does not delay a topic's page", async () => {
  const { cluster, api, hold } = await startConsole()
  await api.request('topics')
  const { ports, release } = hold(apis.metadata)
  const heldMs = Date.now()
  const first = api.request('topics')
  await expect.poll(() => ports, waitOptions).not.toHaveLength(0)
  await cluster.createTopic({ name: 'refunds' })
  const later = Array.from({ length: 5 }, () => api.request('topics'))
  await expect
    .poll(() => api.request('topic?topic=orders'), waitOptions)
    .toMatchObject({ sampledMs: expect.toSatisfy(ms => ms > heldMs + 4000), silent: [] })
  // The sampler of consumer groups may have sent a listing too. So may the sampler of nodes, if a
  // busy machine made one of them miss a round.
  expect(ports.length).toBeLessThanOrEqual(3)
  release()
  expect((await first).sampledMs).toBeGreaterThan(heldMs + 4000)
  for (const { rows } of await Promise.all(later))
    expect(rows.map(({ name }) => name)).toEqual(['orders', 'refunds'])
})

test('the partition table does not wait behind the listings of a health check', async () => {
  const { api, hold } = await startConsole()
  await api.request('topics')
  const { ports, release } = hold(privateApis.describeNode)
  const overview = api.request('overview')
  await expect.poll(() => ports.length, waitOptions).toBeGreaterThanOrEqual(6)
  expect((await api.request('topic/partitions?topic=orders')).rows).toMatchObject([
    { highWatermark: 1 },
  ])
  release()
  expect((await overview).verdict.rule).toBe('well')
})

test('while all nodes are overloaded, the overview has the quorum and the current ISRs', async () => {
  const { cluster, api, hold } = await startConsole({ quorumLatencyMs: 600 })
  const { leaderId } = cluster.node(1).raft.status
  const { release } = hold(privateApis.describeNode)
  await expect.poll(async () => (await api.request('nodes')).busy, waitOptions).toHaveLength(3)
  await expect.poll(() => api.request('nodes'), waitOptions).toMatchObject({ quorum: { leaderId } })
  const complete = api.request('overview')
  await cluster.createTopic({ name: 'refunds' })
  await cluster.stop([2, 3].find(id => id !== leaderId))
  const state = { health: expect.stringMatching(/lacking|noSpare/) }
  const topics = { rows: [{ state }, { state }] }
  await expect
    .poll(() => api.request('overview/cluster'), waitOptions)
    .toMatchObject({ topics, quorum: { leaderId } })
  release()
  expect(await complete).toMatchObject({ topics })
})

// With --login, the sampler uses the user's client.
test("the journals do not wait behind a sample of the user's client", async () => {
  const { cluster, dial, hold } = await startConsole()
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, dial })
  const stopped = new AbortController()
  onTestFinished(() => (stopped.abort(), client.close()))
  hold(privateApis.describeNode)
  const sampler = createSampler({ client, signal: stopped.signal })
  await expect.poll(() => sampler.latest(), waitOptions).toMatchObject({ busy: [1, 2, 3] })
  let described
  void describeEvents(client).then(result => (described = result))
  await expect.poll(() => described?.reportingNodes, { timeout: 4000 }).toEqual([1, 2, 3])
})
