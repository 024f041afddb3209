import { defaultLogConfig } from '@trimaran/log/testing'
import { expect, test } from 'vitest'
import { Housekeeping } from '../src/maintenance/housekeeping.ts'
import { batchOf, Cluster, topicId } from '@trimaran/test-support/replication/replica-cluster'

test('the high watermarks of logs that wait for their directories cost no write each, and are not lost', async () => {
  const cluster = new Cluster()
  const { logs, disk } = cluster.node(1)
  const partitions = Array.from({ length: 100 }, (_, partition) => {
    const name = { topicName: 'orders', partition }
    const log = logs.create({ ...name, topicId, config: defaultLogConfig })
    log.appendAsLeader(batchOf(1), 0)
    return { ...name, log, highWatermark: 1 }
  })
  const options = { logs, context: { table: { awaitingCheckpoint: new Set(partitions) } } }
  const housekeeping = new Housekeeping(
    options as unknown as ConstructorParameters<typeof Housekeeping>[0],
  )
  let writeCount = 0
  disk.fault = (operation, path) => {
    if (operation === 'writeFileAtomic' && path.includes('replication-offset')) writeCount++
    return null
  }
  housekeeping.checkpoint()
  await cluster.clock.run(10)
  housekeeping.checkpoint()
  await cluster.clock.run(10)
  expect(writeCount).toBe(2)
  expect(partitions.filter(each => logs.highWatermark('orders', each.partition) !== 1)).toEqual([])
})
