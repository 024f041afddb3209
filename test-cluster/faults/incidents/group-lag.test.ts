import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { apis } from '@trimaran/protocol'
import { serveHttp } from '@trimaran/server/http/http-server'
import { clientOf, leaderClient, start, until } from '@trimaran/test-support/testkit/clusters'
import { expect, onTestFinished, test, vi } from 'vitest'

vi.setConfig({ testTimeout: 60_000 })
const eventually = { timeout: 20_000 }
const partitions = [0, 1, 2, 3, 4]

/** Each of the five partitions has one record that the group `billing` has not consumed. */
async function startWithLag(replicationFactor: number, config = {}) {
  const cluster = await start({ nodes: 5, config })
  await cluster.createTopic({ name: 'orders', partitions: 5, replicationFactor })
  for (const each of partitions)
    await leaderClient(cluster, 'orders', each).produce('orders', each, 'a')
  await clientOf(cluster, 1).request(apis.findCoordinator, 2, { key: 'billing', keyType: 0 })
  await until(() => cluster.coordinatorOf('billing') !== null)
  const client = clientOf(cluster, cluster.coordinatorOf('billing'))
  const offsets = partitions.map(partitionIndex => ({
    partitionIndex,
    committedOffset: 0,
    committedMetadata: '',
  }))
  const request = {
    groupId: 'billing',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 'orders', partitions: offsets }],
  }
  const commit = async () =>
    (await client.request(apis.offsetCommit, 2, request)).topics[0].partitions[0].errorCode
  await expect.poll(commit, eventually).toBe(0)
  const logged = []
  const servers = new Map()
  for (const id of cluster.nodeIds) {
    const log = (_level, message) => logged.push(message)
    const server = await serveHttp(
      { host: '127.0.0.1', port: 0 },
      () => cluster.node(id),
      null,
      undefined,
      null,
      log,
    )
    onTestFinished(() => server.close())
    servers.set(id, `http://127.0.0.1:${server.port}/metrics`)
  }
  /** Returns a function that lists the values of a metric on all those nodes. */
  const scrape = async (nodeIds = cluster.nodeIds) => {
    const texts = await Promise.all(nodeIds.map(async id => (await fetch(servers.get(id))).text()))
    const scrapes = texts.map(text => readPrometheusText(text))
    return (name = 'kafka_consumergroup_lag'): number[] =>
      scrapes.flatMap(each => each.get(name)?.samples ?? []).map(({ value }) => value)
  }
  return { cluster, scrape, logged, coordinator: cluster.coordinatorOf('billing') }
}

test('the lag is complete with more nodes than replicas, and unknown without a leader', async () => {
  const { cluster, scrape, coordinator } = await startWithLag(1)
  const before = await scrape()
  expect([before(), before('kafka_consumergroup_lag_sum')]).toEqual([[1, 1, 1, 1, 1], [5]])
  const leaders = partitions.map(each => cluster.leaderOf('orders', each))
  const paused = leaders.find(id => id !== coordinator && id !== cluster.controller())
  cluster.pause(paused)
  const after = await scrape([coordinator])
  cluster.resume(paused)
  expect(after()).toEqual(leaders.map(id => (id === paused ? Number.NaN : 1)))
  expect(after('kafka_consumergroup_lag_sum')).toEqual([])
  expect(after('trimaran_consumergroup_unknown_lags')).toEqual([1])
})

test('above the series limit, one node reports the total, even during a failover', async () => {
  const { cluster, scrape, logged, coordinator } = await startWithLag(3, {
    'metrics.series.max': 4,
    'broker.session.timeout.ms': 2000,
    'broker.heartbeat.interval.ms': 250,
  })
  await expect.poll(async () => (await scrape())(), eventually).toEqual([5])
  const valuesOf = await scrape([coordinator])
  expect(valuesOf('trimaran_metrics_series_limit')).toEqual([4])
  expect(valuesOf('trimaran_metrics_series_needed')[0]).toBeGreaterThanOrEqual(5)
  expect(logged.filter(each => each.includes('series limit'))).toHaveLength(5)
  const others = cluster.nodeIds.filter(id => id !== coordinator)
  cluster.partition([coordinator], others)
  await expect.poll(async () => (await scrape(others))(), eventually).toEqual([5])
  const { broker } = cluster.node(coordinator)
  expect([...broker.groups.committed()]).toHaveLength(1)
  expect((await scrape([coordinator]))()).toEqual([])
  // The lease is eventually waived, as if the whole quorum were down.
  vi.spyOn(broker.leaderLease, 'whenValid').mockResolvedValue(true)
  await expect.poll(async () => (await scrape([coordinator]))(), eventually).toEqual([])
})
