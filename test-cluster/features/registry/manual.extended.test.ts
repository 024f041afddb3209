import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'
import { recipe } from '../../faults/recipes/operator.ts'
import { runOk } from '../../support/run.ts'

test("the manual's import commands keep the ID and version", async () => {
  await using cluster = await startCluster({ nodes: 1, registry: true })
  const [commands] = recipe('Migrate from another registry')
  await runOk('bash', ['-ec', commands.replaceAll('localhost:8081', cluster.registryUrl)])
  const get = async path => (await fetch(cluster.registryUrl + path)).json()
  expect(await get('/subjects/orders-key/versions/latest')).toMatchObject({ id: 42, version: 3 })
  expect(await get('/mode')).toEqual({ mode: 'READWRITE' })
})
