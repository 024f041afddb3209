import { TimerQueue } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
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

/** Starts a periodic checkpoint of 200 partitions, and runs its first step. */
function startCheckpoint() {
  const clock = Object.assign(new SimClock(), { stepsPerSlice: 1 })
  const partitions = Array.from({ length: 200 }, (_, partition) => ({
    partition,
    log: { isOnDisk: true },
    highWatermark: 1,
  }))
  const awaitingCheckpoint = new Set(partitions)
  const offsets = new Map()
  const writes = []
  const logs = {
    setHighWatermark: ({ partition, offset }) => offsets.set(partition, offset),
    *checkpointHighWatermarksInSteps() {
      yield
      writes.push(new Map(offsets))
    },
  }
  const config = {
    highWatermarkCheckpointIntervalMs: 10,
    recoveryPointCheckpointIntervalMs: 60_000,
    replicaLagTimeMaxMs: 60_000,
    retentionCheckIntervalMs: 60_000,
    producerExpirationCheckIntervalMs: 60_000,
  }
  const context = { clock, config, timers: new TimerQueue(clock), table: { awaitingCheckpoint } }
  const housekeeping = new Housekeeping({ logs, context } as never)
  housekeeping.start()
  clock.step()
  expect(offsets.size).toBe(64)
  return { clock, housekeeping, partitions, awaitingCheckpoint, writes }
}

test('a periodic checkpoint reads each partition when it reaches it, and misses no change', () => {
  const { clock, partitions, awaitingCheckpoint, writes } = startCheckpoint()
  for (const each of [partitions[0], partitions[100]])
    awaitingCheckpoint.add(Object.assign(each, { highWatermark: 2 }))
  awaitingCheckpoint.delete(partitions[199])
  clock.advance(10)
  expect(writes.map(offsets => [0, 100, 199].map(each => offsets.get(each)))).toEqual([
    [1, 2, undefined],
    [2, 2, undefined],
  ])
})

test('a shutdown completes the checkpoint that it interrupts', () => {
  const { clock, housekeeping, writes } = startCheckpoint()
  housekeeping.stop()
  housekeeping.checkpoint()
  clock.advance(100)
  expect(writes.map(offsets => offsets.size)).toEqual([200])
})
