import { expect, test } from 'vitest'
import { startCluster } from '../src/index.ts'

test('restart resolves only when the new process is registered and unfenced', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  const { epoch } = cluster.node(1).image.brokers.get(1)
  await cluster.kill(1)
  await cluster.restart(1)
  const registration = cluster.node(1).image.brokers.get(1)
  expect(registration.epoch).toBeGreaterThan(epoch)
  expect(registration.fenced).toBe(false)
})
