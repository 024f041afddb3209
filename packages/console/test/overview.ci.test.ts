import { type LocalCluster, startCluster } from 'trimaran'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { AuthorizedView } from '../src/authorized-view.ts'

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
const waitOptions = { timeout: 20_000, interval: 100 }

test('a name is found by any part of it, and the closest comes first', async () => {
  const { api } = await open()
  const found = async (search: string) =>
    (await api.request('names', { search })).names.map(({ kind, name }) => `${kind} ${name}`)
  expect(await found('ORD')).toEqual(['topic orders', 'topic orders.eu', 'topic my-orders'])
  expect(await found('node 2')).toEqual(['node 2'])
  expect(await found('.*')).toEqual([])
})

test('scripts get the events by kind, subject and time, in pages', async () => {
  const { api } = await open()
  const names = ({ events }) => events.map(({ about }) => about.topics[0].name)
  const created = await api.request('events?kind=topic')
  expect(names(created)).toEqual(['my-orders', 'orders.eu', 'orders', 'strict'])
  expect(created).toMatchObject({ tellers: [1, 2, 3], silent: [], isCut: false })
  expect(created.events[0]).toMatchObject({ v: 1, kind: 'topic.created', cause: null })
  expect(names(await api.request('events?kind=topic.created&offset=1&limit=2'))).toEqual([
    'orders.eu',
    'orders',
  ])
  expect(names(await api.request('events?kind=topic&topic=strict'))).toEqual(['strict'])
  expect(await api.request('events?kind=top')).toMatchObject({ total: 0 })
  expect(await api.request(`events?sinceMs=${Date.now() + 60_000}`)).toMatchObject({ total: 0 })
})

test.each([
  ['why?topic=a&node=1', 'Specify only one of topic, group and node.'],
  ['events?partition=1', 'A partition requires a topic.'],
])('%s is rejected', async (path, error) => {
  const { api } = await open()
  expect(await api.request(path)).toEqual({ status: 400, error })
})

test('Overview computes statistics once per topic, and charts only for the topics that it shows', async () => {
  const { api } = await open()
  const names = ['extra-1', 'extra-2', 'extra-3']
  for (const name of names) await cluster.createTopic({ name, partitions: 1 })
  await expect
    .poll(async () => (await api.request('overview/cluster')).topics.total, waitOptions)
    .toBe(7)
  const charts = vi.spyOn(AuthorizedView.prototype, 'topicRateSeries')
  const stats = vi.spyOn(AuthorizedView.prototype, 'statsOf')
  onTestFinished(() => void vi.restoreAllMocks())
  expect((await api.request('overview/cluster')).topics.rows).toHaveLength(5)
  expect(charts).toHaveBeenCalledTimes(5)
  const topicCount = new Set(stats.mock.calls.map(([topic]) => topic.name)).size
  expect(new Set(stats.mock.results.map(({ value }) => value)).size).toBe(topicCount)
  for (const name of names) await cluster.deleteTopic(name)
})

test('after a kill, Overview lists the least healthy topic first, and Why opens on the current incident', async () => {
  const { api } = await open()
  await cluster.createTopic({ name: 'single', partitions: 3, replicationFactor: 1 })
  await cluster.kill(3)
  await expect
    .poll(async () => (await api.request('overview')).topics.rows.slice(0, 2), waitOptions)
    .toMatchObject([
      { name: 'single', sizeBytes: null, records: null },
      { name: 'strict', sizeBytes: 0 },
    ])
  await expect
    .poll(async () => (await api.request('topics?filter=offline')).rows, waitOptions)
    .toMatchObject([{ name: 'single' }])
  await expect
    .poll(async () => (await api.request('verdict')).chain[0]?.sentence, waitOptions)
    .toMatch(/^Node 3/)
  await expect
    .poll(
      async () => (await api.request('overview')).nodes.map(({ state }) => state.health),
      waitOptions,
    )
    .toEqual(['up', 'up', 'down'])
  await cluster.createTopic({ name: 'later', replicationFactor: 1 })
  const { verdict } = await api.request('overview')
  const why = await api.request('why')
  expect(why.incidents[0].title).toContain('later')
  expect(why).toMatchObject({
    incident: { id: verdict.incidentId },
    silent: [3],
    isEventMissing: false,
  })
  // The node failure is not about this topic, but its lane shows it and it can be selected.
  const clicked = await api.request('why', { topic: 'later', event: verdict.incidentId })
  expect(clicked).toMatchObject({ incident: { id: verdict.incidentId }, incidentCount: 1 })
  expect(await api.request('why?event=m0.99')).toMatchObject({ isEventMissing: true })
})

test('without a quorum, Overview names the nodes whose groups are missing', async () => {
  const { api } = await open()
  await cluster.kill(2)
  await expect
    .poll(async () => (await api.request('overview')).groups.silent, waitOptions)
    .toContain(2)
})
