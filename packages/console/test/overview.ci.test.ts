import { type LocalCluster, startCluster } from 'trimaran'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { testConsole } from '@trimaran/test-support/console/console-api'

let cluster: LocalCluster
beforeAll(async () => {
  cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'my-orders', partitions: 3 })
  await cluster.createTopic({ name: 'orders.eu', partitions: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 3 })
  await cluster.createTopic({
    name: 'strict',
    partitions: 2,
    configs: { 'min.insync.replicas': 3 },
  })
})
afterAll(() => cluster.stop())

const open = () => testConsole({ bootstrapServers: cluster.bootstrapServers })
const patiently = { timeout: 20_000, interval: 100 }

test('a name is found by any part of it, and the closest comes first', async () => {
  const { api } = await open()
  const found = async (search: string) =>
    (await api.ask('names', { search })).names.map(({ kind, name }) => `${kind} ${name}`)
  expect(await found('ORD')).toEqual(['topic orders', 'topic orders.eu', 'topic my-orders'])
  expect(await found('node 2')).toEqual(['node 2'])
  expect(await found('.*')).toEqual([])
})

test('scripts get the events by kind, subject and time, in pages', async () => {
  const { api } = await open()
  const names = ({ events }) => events.map(({ about }) => about.topics[0].name)
  const created = await api.ask('events?kind=topic')
  expect(names(created)).toEqual(['my-orders', 'orders.eu', 'orders', 'strict'])
  expect(created).toMatchObject({ tellers: [1, 2, 3], silent: [], isCut: false })
  expect(created.events[0]).toMatchObject({ v: 1, kind: 'topic.created', cause: null })
  expect(names(await api.ask('events?kind=topic.created&offset=1&limit=2'))).toEqual([
    'orders.eu',
    'orders',
  ])
  expect(names(await api.ask('events?kind=topic&topic=strict'))).toEqual(['strict'])
  expect(await api.ask('events?kind=top')).toMatchObject({ total: 0 })
  expect(await api.ask(`events?sinceMs=${Date.now() + 60_000}`)).toMatchObject({ total: 0 })
})

test.each([
  ['why?topic=a&node=1', 'Specify only one of topic, group and node.'],
  ['events?partition=1', 'A partition requires a topic.'],
])('%s is rejected', async (path, error) => {
  const { api } = await open()
  expect(await api.ask(path)).toEqual({ status: 400, error })
})

test('after a kill, Overview lists the least healthy topic first, and Why opens on the current incident', async () => {
  const { api } = await open()
  await cluster.kill(3)
  await expect
    .poll(async () => (await api.ask('overview')).topics.rows[0].name, patiently)
    .toBe('strict')
  await expect
    .poll(async () => (await api.ask('verdict')).chain[0]?.sentence, patiently)
    .toMatch(/^Node 3/)
  await expect
    .poll(async () => (await api.ask('overview')).nodes.map(({ state }) => state.health), patiently)
    .toEqual(['up', 'up', 'down'])
  await cluster.createTopic({ name: 'later', replicationFactor: 1 })
  const { verdict } = await api.ask('overview')
  const why = await api.ask('why')
  expect(why.incidents[0].title).toContain('later')
  expect(why).toMatchObject({
    incident: { id: verdict.incidentId },
    silent: [3],
    isEventMissing: false,
  })
  // The node failure is not about this topic, but its lane shows it and it can be selected.
  const clicked = await api.ask('why', { topic: 'later', event: verdict.incidentId })
  expect(clicked).toMatchObject({ incident: { id: verdict.incidentId }, incidentCount: 1 })
  expect(await api.ask('why?event=m0.99')).toMatchObject({ isEventMissing: true })
})
