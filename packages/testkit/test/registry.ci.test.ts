import { afterAll, expect, test } from 'vitest'
import { startCluster } from '../src/local-cluster.ts'
import { ClusterPool } from '../src/runners/pool.ts'

const options = { registry: true, config: { 'schema.registry.topic': 'schemas' } }
const pool = new ClusterPool(1)
afterAll(() => pool.stop())

async function register(url: string, type: string): Promise<number> {
  const body = JSON.stringify({ schema: JSON.stringify(type) })
  const response = await fetch(`${url}/subjects/${type}/versions`, { method: 'POST', body })
  const result = await response.json()
  expect(result).toMatchObject({ version: 1 })
  return result.id
}

const subjectsAt = async (url: string) => (await fetch(`${url}/subjects`)).json()

const pooledTest = test.extend({
  cluster: async ({ task: _ }, use) => {
    const cluster = await pool.acquire(options)
    await use(cluster)
    pool.release(cluster)
  },
})

test('the registry URLs name the option that they require', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  expect(() => cluster.registryUrl).toThrow('start it with { registry: true }')
  expect(() => cluster.registryUrls).toThrow('start it with { registry: true }')
})

pooledTest('a reused cluster has no subjects, and assigns new schema IDs', async ({ cluster }) => {
  const id = await register(cluster.registryUrl, 'int')
  expect(cluster.topicNames()).toEqual([])
  expect(await cluster.records('schemas')).toMatchObject([{ value: { id } }])
  pool.release(cluster)
  expect((await pool.acquire(options)).clusterId).toBe(cluster.clusterId)
  expect(await subjectsAt(cluster.registryUrl)).toEqual([])
  expect(await register(cluster.registryUrl, 'long')).toBeGreaterThan(id)
})

pooledTest(
  "failNext affects the registry only if it names the registry's topic",
  async ({ cluster }) => {
    const failure = cluster.failNext({
      api: 'produce',
      error: 'NOT_ENOUGH_REPLICAS',
      optional: true,
    })
    const named = cluster.failNext({
      api: 'produce',
      error: 'NOT_ENOUGH_REPLICAS',
      topic: 'schemas',
    })
    await register(cluster.registryUrl, 'int')
    expect([failure.left, named.left]).toEqual([1, 0])
  },
)

pooledTest('registryUrl fails over, and no URL changes at a restart', async ({ cluster }) => {
  const { registryUrl, registryUrls } = cluster
  expect(new Set(registryUrls).size).toBe(3)
  await register(registryUrl, 'int')
  await cluster.kill(1)
  await register(registryUrl, 'long')
  expect(await subjectsAt(registryUrls[1])).toEqual(['int', 'long'])
  await expect(subjectsAt(registryUrls[0])).rejects.toThrow('fetch failed')
  await cluster.restart(1)
  expect([cluster.registryUrl, cluster.registryUrls]).toEqual([registryUrl, registryUrls])
})

test('registryUrl closes with the cluster, and reopens with a node', async () => {
  await using cluster = await startCluster({ nodes: 1, registry: true })
  const url = cluster.registryUrl
  await cluster.stop()
  await expect(fetch(url)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } })
  await cluster.restart(1)
  expect(await subjectsAt(url)).toEqual([])
})
