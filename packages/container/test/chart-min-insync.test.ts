import { alterConfigs } from '@trimaran/admin/configs'
import { expect, test, vi } from 'vitest'
import { reconcileMinInsync } from '../src/chart/min-insync.ts'

vi.mock('@trimaran/terminal/output')
vi.mock('@trimaran/admin/configs', async original => ({
  ...(await original()),
  describeConfigs: async () => [{ errorCode: 0, resourceName: 'jobs', configs: [{ value: '1' }] }],
  alterConfigs: vi.fn<typeof alterConfigs>(async () => []),
}))

test('min.insync.replicas is not raised above the size of an ISR', async () => {
  const clientWith = isrNodes => ({
    metadata: async () => ({
      topics: [{ name: 'jobs', partitions: [{ replicaNodes: [1, 2, 3], isrNodes }] }],
    }),
  })
  await reconcileMinInsync(clientWith([1]), 2)
  expect(alterConfigs).not.toHaveBeenCalled()
  await reconcileMinInsync(clientWith([1, 2]), 2)
  expect(alterConfigs).toHaveBeenCalledOnce()
})
