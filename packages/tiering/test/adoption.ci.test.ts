import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { recoveryEpochMargin, newTier } from '@trimaran/metadata'
import { describe, expect, test } from 'vitest'
import { findNewestManifest } from '../src/format/discovery.ts'
import { chunkKey } from '../src/format/keys.ts'
import { readManifest } from '../src/format/manifest.ts'
import { forkTier, takeOverTiers } from '../src/ownership/takeover.ts'
import { changeTier } from '../src/ownership/tier-updates.ts'
import {
  intervalMs,
  outage,
  type OwningCluster,
  passThrough,
  twoRoundsMs,
  World,
} from './support/owning-cluster.ts'

async function withStaleCopy() {
  const world = new World()
  const cluster = await world.startCluster()
  await cluster.uploadSegments(2)
  return { world, cluster, stale: cluster.clone() }
}

async function recover(lost: OwningCluster, stale: OwningCluster): Promise<void> {
  lost.isStopped = true
  await stale.recover()
  await stale.start().world.run(5 * intervalMs)
}

describe('adoption', () => {
  test('finds the lost commits of all partitions, and deletes nothing', async () => {
    const world = new World()
    const cluster = await world.startCluster()
    await cluster.createTopic('wide', 40)
    await cluster.upload()
    const stale = cluster.clone()
    await cluster.uploadSegments(5)
    for (let partition = 0; partition < 40; partition++)
      await cluster.upload({ topic: 'wide', partition })
    const keys = world.keys()
    stale.brokers[0].onStoreCall = outage
    await recover(cluster, stale)
    expect(stale.tier.state).toBe('active')
    expect([...stale.metadata.image.remoteLogs]).toEqual([...cluster.metadata.image.remoteLogs])
    stale.interceptStore(passThrough)
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(keys)
  })

  test('adds the partitions that the metadata predate, and a takeover keeps them', async () => {
    const { world, cluster, stale } = await withStaleCopy()
    const grow = (target, count) =>
      target.metadata.request('createPartitions', {
        validateOnly: false,
        topics: [{ name: 'orders', count, assignments: null }],
      })
    await grow(cluster, 30)
    cluster.metadata.kill(1)
    await cluster.metadata.start(1)
    const uploaded = [2, 9, ...Array.from({ length: 18 }, (_, at) => 10 + at)]
    for (const partition of uploaded) await cluster.upload({ partition })
    await recover(cluster, stale)
    expect(stale.metadata.image.topicsByName.get('orders').partitions).toHaveLength(28)
    expect(stale.warnings).toContainEqual(expect.stringContaining('"partitionCount":28'))
    for (const partition of uploaded) {
      expect(stale.log('orders', partition)).toEqual(cluster.log('orders', partition))
      const { replicas, leaderEpoch } = stale.metadata.partition('orders', partition)
      const lastEpoch = cluster.log('orders', partition).epochs.at(-1).epoch
      expect(replicas).toHaveLength(3)
      expect(leaderEpoch).toBeGreaterThan(lastEpoch + recoveryEpochMargin)
    }
    await grow(stale, 30)
    await stale.waitForLeases()
    const takeover = takeOverTiers(stale.context, stale.tier.id)
    await world.run(2 * twoRoundsMs)
    await takeover
    expect(world.keys()).toEqual(await cluster.liveKeys())
  })

  test('waits for the right bucket, and survives a second recovery meanwhile', async () => {
    const { cluster, stale } = await withStaleCopy()
    await cluster.upload()
    for (const broker of stale.brokers) broker.store = new MemoryObjectStore()
    await recover(cluster, stale)
    expect(stale.problems).toContain("has none of this cluster's objects")
    await expect(stale.brokers[0].ownership.verify()).rejects.toThrow('still adopting')
    const again = stale.clone()
    await recover(stale, again)
    expect(again.log()).toEqual(cluster.log())
  })

  test('finds a tier and a topic config that the metadata predate', async () => {
    const world = new World()
    await (await world.startCluster()).upload()
    const cluster = await world.createCluster()
    await cluster.metadata.topic('orders', [[1]], { 'retention.ms': '60000' })
    const stale = cluster.clone()
    await cluster.start().world.run(intervalMs)
    await cluster.setTiered(true)
    await cluster.upload()
    await recover(cluster, stale)
    expect(stale.tier.inherited).toEqual([{ id: cluster.tier.id, isTakenOver: false }])
    expect(stale.log()).toEqual(cluster.log())
    expect(Object.fromEntries(stale.metadata.image.configs.get('topic:orders'))).toMatchObject({
      'remote.storage.enable': 'true',
      'retention.ms': '-1',
      'local.retention.ms': '60000',
      'local.retention.bytes': '5000',
    })
  })

  test.each(['itself', 'a restored copy', 'a clone'])(
    'without any tier in the metadata, copes with a fork by %s',
    async forker => {
      const world = new World()
      const cluster = await world.createCluster()
      await cluster.metadata.topic('orders', [[1]])
      const stale = cluster.clone()
      await cluster.start().world.run(intervalMs)
      await cluster.setTiered(true)
      await cluster.upload()
      const fork = forker === 'itself' ? cluster : cluster.clone()
      // The IDs that `quorum recover` derives are not UUIDs.
      const inherited = [{ id: fork.tier.id, isTakenOver: false }]
      await changeTier(fork.context, () => ({ ...newTier('63d2630e88bd7487803efc'), inherited }))
      // A restored copy shares no log directory with the original.
      if (forker === 'a restored copy')
        fork.context.image = () => ({
          ...fork.metadata.image,
          brokers: new Map([[1, { ...fork.metadata.image.brokers.get(1), logDirs: [] }]]),
        })
      await fork.brokers[0].ownership.verify()
      await fork.upload()
      await world.run(3 * intervalMs)
      await recover(cluster, stale)
      const isAmbiguous = forker === 'a clone'
      const lineage = [...cluster.tier.inherited, { id: cluster.tier.id, isTakenOver: false }]
      expect(stale.tier.inherited).toEqual(isAmbiguous ? [] : lineage)
      expect(stale.log().sequence).toBe(isAmbiguous ? 0 : cluster.log().sequence)
      expect(stale.problems).toMatch(isAmbiguous ? /could each be this cluster's/ : /^$/)
    },
  )

  test('does not bring back the records of a disabled topic', async () => {
    const { cluster } = await withStaleCopy()
    await cluster.upload({ commits: false })
    await cluster.setTiered(false)
    const stale = cluster.clone()
    await recover(cluster, stale)
    expect(stale.tier.state).toBe('active')
    expect(stale.log().manifestKey).toBeNull()
  })

  test('resets a log whose objects the lost metadata have deleted', async () => {
    const { world, cluster, stale } = await withStaleCopy()
    await cluster.setTiered(false)
    await world.run(twoRoundsMs)
    await recover(cluster, stale)
    expect(stale.log()).toMatchObject({ sequence: 3, manifestKey: null, endOffset: 0 })
    expect(stale.warnings).toEqual([expect.stringContaining('was deleted')])
  })

  test('follows a fork that the metadata lack', async () => {
    const { world, cluster, stale } = await withStaleCopy()
    const forkId = await forkTier(cluster.context, cluster.tier.id)
    await world.run(intervalMs)
    await cluster.upload()
    await recover(cluster, stale)
    expect(stale.log()).toEqual(cluster.log())
    expect(stale.tier.inherited.at(-1).id).toBe(forkId)
    expect(stale.warnings).toEqual([expect.stringContaining(forkId)])
  })

  test('reports, but does not follow, a fork that ran beside the cluster', async () => {
    const { world, cluster, stale } = await withStaleCopy()
    const clone = cluster.clone()
    const forkId = await forkTier(clone.context, clone.tier.id)
    await clone.start().upload()
    await world.run(3 * intervalMs)
    await recover(cluster, stale)
    expect(stale.log()).toEqual(cluster.log())
    expect(stale.warnings).toEqual([expect.stringContaining(forkId)])
  })

  test('does not reuse the epochs of a recovery that the metadata lack', async () => {
    const { world, cluster, stale } = await withStaleCopy()
    await cluster.recover()
    await world.run(2 * intervalMs)
    cluster.metadata.partition = () => ({ leader: 1, leaderEpoch: recoveryEpochMargin })
    await cluster.upload({ commits: false })
    await recover(cluster, stale)
    expect(stale.tier.state).toBe('adopting')
    expect(stale.problems).toContain('once more')
  })

  test("does not replace committed uploads with another history's", async () => {
    const { cluster, stale } = await withStaleCopy()
    const committed = await stale.upload()
    await cluster.uploadSegments(4)
    await recover(cluster, stale)
    expect(stale.log()).toEqual(committed)
    expect(stale.warnings).toEqual([expect.stringContaining('contradict')])
  })
})

describe('the newest manifest', () => {
  async function newestLog(cluster: OwningCluster) {
    const tierIds = [...cluster.tier.inherited, cluster.tier].map(({ id }) => id)
    return (await findNewestManifest(cluster.world.bucket, tierIds, cluster.log().topicId, 0))?.log
  }

  test("is not a deposed leader's", async () => {
    const { cluster } = await withStaleCopy()
    await cluster.upload({ records: 99, commits: false })
    cluster.metadata.kill(1)
    const committed = await cluster.upload()
    expect(await newestLog(cluster)).toEqual(committed)
  })

  test('is the longest complete attempt of one leader', async () => {
    const { world, cluster } = await withStaleCopy()
    const attempts = []
    for (const records of [50, 40, 30, 20, 10])
      attempts.push(await cluster.upload({ records, commits: false }))
    for (const attempt of attempts) {
      expect(await newestLog(cluster)).toEqual(attempt)
      const { segments } = await readManifest(world.bucket, attempt.manifestKey)
      await world.bucket.delete(chunkKey(segments.at(-1).key, 0))
    }
  })

  test('is not one that the original cluster wrote after a fork', async () => {
    const { cluster, stale: fork } = await withStaleCopy()
    await forkTier(fork.context, fork.tier.id)
    await fork.brokers[0].ownership.verify()
    await cluster.uploadSegments(3)
    expect(await newestLog(fork)).toBeUndefined()
    const own = await fork.upload()
    expect(await newestLog(fork)).toEqual(own)
  })

  test('is not skipped if it is corrupt', async () => {
    const { world, cluster } = await withStaleCopy()
    await world.bucket.put(cluster.log().manifestKey, [])
    await expect(newestLog(cluster)).rejects.toMatchObject({ reason: 'corrupt' })
  })
})
