import { errorCodes } from '@trimaran/protocol'
import { startedCluster, watch } from '@trimaran/test-support/replication/replica-cluster'
import { expect, test } from 'vitest'

test('a hung follower directory delays acks=1 once, not in each of 2,000 partitions', async () => {
  const cluster = await startedCluster(undefined, 2_000)
  await cluster.clock.run(1_000)
  cluster.tamper = (response, to) => (to === 3 ? new Promise(() => {}) : response)
  const countUnacknowledged = async (from: number, to: number, withinMs: number) => {
    const writes = Array.from({ length: to - from }, (_, index) =>
      watch(cluster.append(1, { acks: 1, partition: from + index })),
    )
    await cluster.clock.run(withinMs)
    return writes.filter(({ value }) => value?.errorCode !== errorCodes.NONE).length
  }
  expect(await countUnacknowledged(0, 1, 500)).toBe(0)
  expect(await countUnacknowledged(1, 2_000, 50)).toBe(0)
  const changes = cluster.controller.partitions().map(({ image }) => image.partitionEpoch)
  expect(new Set(changes)).toEqual(new Set([1]))
}, 60_000)
