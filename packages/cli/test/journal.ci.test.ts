import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { runToCompletion } from '@trimaran/common'
import { describeEvents } from '@trimaran/admin/events'
import { ClusterClient, clientSecurityOf } from '@trimaran/client'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { parseProperties } from '@trimaran/config/properties-file'
import { readJournal } from '@trimaran/server/journal/read-files'
import { expect, onTestFinished, test } from 'vitest'
import { clientOf, leaderClient, start, until } from '@trimaran/test-support/testkit/clusters'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'
import { allowsHanging, hang, hangingProducerId } from '@trimaran/test-support/testkit/transactions'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'

const directory = scratchDirectory()
const few = { 'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 }

function connect(cluster, security = undefined) {
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers, security })
  onTestFinished(() => client.close())
  return client
}

async function waitForEvent(cluster, nodeId, kind) {
  const find = () =>
    runToCompletion(cluster.node(nodeId).journal.eventsInSteps()).findLast(
      each => each.kind === kind,
    )
  await until(() => find() !== undefined)
  return find()
}

test("surviving nodes report a killed node, and the stopped cluster's files report the same", async () => {
  const cluster = await start({ directory, inMemory: false })
  await cluster.kill(3)
  const gone = await waitForEvent(cluster, 1, 'peer.gone')
  const live = await describeEvents(connect(cluster))
  expect(live).toMatchObject({
    reportingNodes: [1, 2],
    unresponsive: [3],
    unsupported: [],
    isTruncated: false,
  })
  expect(live.events).toContainEqual(gone)
  await cluster.restart(3)
  expect((await waitForEvent(cluster, 1, 'peer.back')).cause).toBe(gone.id)
  expect((await waitForEvent(cluster, 3, 'node.started')).facts.previous).toBe('killed')
  await cluster.stop()
  const first = join(directory, readdirSync(directory).sort()[0])
  const stored = await readJournal(first)
  expect(stored).toContainEqual(gone)
  const [stopping, stopped] = stored.filter(({ kind }) => kind.startsWith('node.stop'))
  expect(stopped).toMatchObject({ kind: 'node.stopped', cause: stopping.id })
})

test('rejected writes are counted in one event, which ends when writes are accepted again', async () => {
  const cluster = await start({ nodes: 3 })
  await cluster.createTopic({ name: 'audit', configs: { 'min.insync.replicas': 3 } })
  const leader = cluster.leaderOf('audit', 0)
  const follower = (leader % 3) + 1
  await cluster.stop(follower)
  await until(() => cluster.explain().partitions[0].isr.length === 2)
  const client = leaderClient(cluster, 'audit', 0)
  await until(() => [...cluster.node(leader).broker.partitions()][0].isr.length === 2)
  for (const value of ['a', 'b', 'c'])
    expect((await client.produce('audit', 0, value)).errorCode).toBe(errorCodes.NOT_ENOUGH_REPLICAS)
  await cluster.restart(follower)
  await until(() => cluster.explain().partitions[0].isr.length === 3)
  await cluster.clock.advance(1000)
  const resumed = await waitForEvent(cluster, leader, 'writes.resumed')
  expect(resumed.cause).toBe((await waitForEvent(cluster, leader, 'isr.expanded')).id)
  expect(resumed.facts.reason).toBe('enoughInSync')
  const events = runToCompletion(cluster.node(leader).journal.eventsInSteps())
  expect(events.filter(({ kind }) => kind === 'writes.refused')).toMatchObject([
    {
      about: { topics: [{ name: 'audit', partitions: [[0, 0]] }] },
      facts: { reason: 'tooFewInSync', inSync: 2, required: 3 },
      cause: (await waitForEvent(cluster, leader, 'isr.shrunk')).id,
      cost: { refusedRequests: 3 },
    },
  ])
})

test('a stalled group and a long-open transaction are each reported once', async () => {
  const config = { ...few, ...allowsHanging, 'journal.stalled.after.ms': 400 }
  const cluster = await start({ nodes: 1, config })
  for (const name of ['orders', 'former']) {
    await cluster.createTopic({ name })
    for (const value of ['a', 'b', 'c']) await clientOf(cluster, 1).produce(name, 0, value)
  }
  const member = await joinGroup(cluster, 'billing', 'orders')
  await member.commit('orders', { 0: 1 })
  await member.commit('former', { 0: 0 })
  await hang(connect(cluster), 'orders')
  await cluster.clock.advance(1500)
  const events = runToCompletion(cluster.node(1).journal.eventsInSteps())
  const stalls = events.filter(({ kind }) => /stalled|hanging/.test(kind))
  expect(stalls.toSorted((a, b) => a.kind.localeCompare(b.kind))).toMatchObject([
    { about: { group: 'billing', topics: [{ name: 'orders' }] }, facts: { lag: 2, members: 1 } },
    { kind: 'transaction.hanging', facts: { producerId: hangingProducerId, firstOffset: 3 } },
  ])
  await member.commit('orders', { 0: 2 })
  await cluster.clock.advance(100)
  const resumed = await waitForEvent(cluster, 1, 'group.resumed')
  expect(resumed).toMatchObject({ cause: stalls.find(({ about }) => about.group).id })
})

test('a reader gets all pages or its limit, and a bad request gets an error', async () => {
  const cluster = await start({ nodes: 1 })
  const { journal } = cluster.node(1)
  for (let n = 0; n < 3000; n++) {
    const facts = { type: 'classic', members: n, partition: 0 }
    journal.emit({ kind: 'group.moved', about: { group: `group-${n}` }, facts })
  }
  const client = connect(cluster)
  const all = await describeEvents(client, { streams: ['clients'] })
  expect(all.events.map(({ facts }) => facts.members)).toEqual([...Array(3000).keys()])
  const some = await describeEvents(client, { streams: ['clients'], limit: 10 })
  expect([some.isTruncated, some.events.at(-1).facts.members]).toEqual([true, 2999])
  expect((await describeEvents(client, { sinceMs: Date.now() + 60_000 })).events).toEqual([])
  const broker = await client.anyBroker()
  for (const bad of [{ stream: 'other' }, { cursor: '../meta.properties' }]) {
    const request = { stream: 'node', sinceMs: 0, untilMs: 0, cursor: null, ...bad }
    const { errorCode } = await broker.request(privateApis.describeEvents, request)
    expect(errorCode).toBe(errorCodes.INVALID_REQUEST)
  }
})

test('a user gets the events of what it may describe, and one without rights gets none', async () => {
  const users = { shop: { acls: [{ allow: 'describe', group: 'shop' }] }, nobody: { acls: [] } }
  const cluster = await start({ nodes: 1, security: { protocol: 'SASL_PLAINTEXT', users } })
  const facts = { type: 'classic', members: 1, partition: 0 }
  for (const group of ['shop', 'payroll'])
    cluster.node(1).journal.emit({ kind: 'group.moved', about: { group }, facts })
  const seenBy = async user => {
    const security = await clientSecurityOf(parseProperties(cluster.credentials(user).properties))
    const { events } = await describeEvents(connect(cluster, security))
    return events.map(({ kind, about }) => about.group ?? kind)
  }
  expect(await seenBy('nobody')).toEqual([])
  expect(await seenBy('shop')).toEqual(['shop'])
  expect(await seenBy('admin')).toEqual(expect.arrayContaining(['node.started', 'payroll']))
})
