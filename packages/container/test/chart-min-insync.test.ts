import { apis } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { reconcileMinInsync } from '../src/chart/min-insync.ts'

test('min.insync.replicas is not raised above the size of an ISR', async () => {
  const alterations = []
  const clientWith = isrNodes => ({
    metadata: async () => ({
      topics: [{ name: 'jobs', partitions: [{ replicaNodes: [1, 2, 3], isrNodes }] }],
    }),
    request: async (api, { resources }) => {
      if (api === apis.describeConfigs)
        return { results: [{ errorCode: 0, resourceName: 'jobs', configs: [{ value: '1' }] }] }
      alterations.push(...resources)
      return { responses: resources.map(resource => ({ ...resource, errorCode: 0 })) }
    },
  })
  await reconcileMinInsync(clientWith([1]), 2)
  expect(alterations).toEqual([])
  await reconcileMinInsync(clientWith([1, 2]), 2)
  expect(alterations).toMatchObject([{ configs: [{ name: 'min.insync.replicas', value: '2' }] }])
})
