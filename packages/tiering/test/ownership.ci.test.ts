import { ClusterError, sleepFor } from '@trimaran/common'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { describe, expect, test } from 'vitest'
import { forkTier, planTakeover, takeOverTiers } from '../src/ownership/takeover.ts'
import {
  intervalMs,
  outage,
  type OwningCluster,
  passThrough,
  twoRoundsMs,
  World,
} from './support/owning-cluster.ts'

const seeds = Array.from({ length: 5 }, (_, at) => at + 1)
const forced = { force: true }
const verify = (cluster: OwningCluster) => cluster.brokers[0].ownership.verify()
const coordinators = ({ brokers }: OwningCluster) =>
  brokers.filter(each => each.ownership.isLeaseHolder).map(each => each.context.brokerId)

/** Delays calls, loses responses, completes calls after their timeout, and lets images lag. */
async function runWithFaults(world: World, clusters: OwningCluster[], intervals: number) {
  const { clock, random } = world
  const faulty = (fail: () => Promise<never>) => async (call: () => Promise<unknown>) => {
    await sleepFor(clock, random.between(0, 300))
    const fault = random.between(1, 20)
    if (fault === 1) clock.after(random.between(0, 10 * intervalMs), () => void call())
    if (fault <= 2) return fail()
    const result = await call()
    await sleepFor(clock, random.between(0, 300))
    // The SDK retries a conditional PUT whose response was lost, and the retry fails.
    if (fault === 3 && result === true) return false
    return fault === 4 ? fail() : result
  }
  for (let left = intervals; left >= 0; left -= 5) {
    for (const { brokers, metadata } of clusters) {
      for (const broker of brokers) {
        const timeout = () => Promise.reject(new ClusterError('TIMEOUT', 'No response.'))
        broker.onStoreCall = left > 0 ? faulty(outage) : passThrough
        broker.onControllerCall = left > 0 ? faulty(timeout) : passThrough
        broker.staleImage = left > 0 && random.between(1, 4) === 1 ? metadata.image : null
      }
    }
    await world.run(5 * intervalMs)
  }
}

/** The clone renews first, so the original loses the tier. */
async function loseToClone() {
  const world = new World()
  const original = await world.startCluster()
  await original.uploadSegments(3)
  const clone = original.clone().start()
  original.interceptStore(outage)
  await world.run(2 * intervalMs)
  original.interceptStore(passThrough)
  await world.run(2 * intervalMs)
  return { world, original, clone }
}

describe('the lease', () => {
  test('has one coordinator, and costs one metadata update per interval', async () => {
    const world = new World()
    const cluster = await world.startCluster()
    const { counter } = cluster.tier.lease
    await world.run(10 * intervalMs)
    expect(cluster.tier.lease.counter).toBe(counter + 10)
    expect(coordinators(cluster)).toEqual([1])
    expect(cluster.problems).toBe('')
  })

  test('moves away from a broker that cannot write to the store, or is fenced', async () => {
    const world = new World()
    const cluster = await world.startCluster()
    cluster.brokers[0].onStoreCall = (call, method) => (method === 'get' ? call() : outage())
    await world.run(6 * intervalMs)
    expect(coordinators(cluster)).toEqual([2])
    cluster.metadata.kill(2)
    await world.run(4 * intervalMs)
    expect(coordinators(cluster)).toEqual([3])
  })

  test('is written again if the bucket loses it while the cluster runs', async () => {
    const world = new World()
    const cluster = await world.startCluster()
    world.bucket.objects.clear()
    await world.run(3 * intervalMs)
    expect(world.keys('/owner')).toHaveLength(1)
    expect(cluster.problems).toBe('')
  })

  test('is claimed by concurrent first uploads', async () => {
    const cluster = await new World().startCluster()
    await forkTier(cluster.context, cluster.tier.id)
    await Promise.all([...cluster.brokers, ...cluster.brokers].map(each => each.ownership.verify()))
    expect(cluster.tier.lease.token).not.toBeNull()
  })

  test.each(['If-Match', 'If-None-Match'])('rejects a store that ignores %s', async header => {
    const world = new World()
    const { bucket } = world
    const putIf = bucket.putIf.bind(bucket)
    bucket.putIf = (key, bytes, version) =>
      (version === null) === (header === 'If-Match')
        ? putIf(key, bytes, version)
        : bucket.put(key, [bytes]).then(() => true)
    await expect(verify(await world.startCluster())).rejects.toThrow(
      'does not enforce conditional writes',
    )
    expect(world.keys('/owner')).toEqual([])
  })

  test('rejects a store on which If-Match never succeeds', async () => {
    const world = new World()
    const putIf = world.bucket.putIf.bind(world.bucket)
    world.bucket.putIf = async (key, bytes, version) => version === null && putIf(key, bytes, null)
    await expect(verify(await world.startCluster())).rejects.toThrow('rejects a valid If-Match')
    expect(world.keys('/owner')).toEqual([])
  })

  test('rejects a store on which If-None-Match never succeeds', async () => {
    const world = new World()
    world.bucket.putIf = async () => false
    await expect(verify(await world.startCluster())).rejects.toThrow('a valid If-None-Match')
  })

  test('is claimed although the store resets connections during the probe', async () => {
    const world = new World()
    const cluster = await world.createCluster()
    let writes = 0
    cluster.interceptStore((call, method, key) =>
      method === 'putIf' && key.endsWith('/probe') && writes++ % 2 === 0 ? outage() : call(),
    )
    await cluster.start().world.run(0)
    expect(cluster.problems).toBe('')
    expect(coordinators(cluster)).toEqual([1])
  })

  test('keeps a broker with the wrong bucket from uploading or taking over', async () => {
    const world = new World()
    const cluster = (await world.startCluster()).restart()
    const wrong = (cluster.brokers[0].store = new MemoryObjectStore())
    cluster.start()
    await world.run(6 * intervalMs)
    await expect(verify(cluster)).rejects.toThrow('Broker 1 cannot find')
    await expect(takeOverTiers(cluster.context, cluster.tier.id)).rejects.toThrow('is empty')
    expect(wrong.objects.size).toBe(0)
    expect(coordinators(cluster)).toEqual([2])
  })

  test.each(seeds)(
    'sees no conflict in late PUTs, lost responses or stale images, seed %i',
    async seed => {
      const world = new World({ seed })
      const cluster = (await world.createCluster()).start()
      await runWithFaults(world, [cluster], 150)
      expect(cluster.tier.lease.counter).toBeGreaterThan(20)
      expect(world.requests.filter(request => /^put .*conflict$/.test(request))).toEqual([])
      expect(cluster.problems).toBe('')
    },
  )
})

describe('a cloned cluster', () => {
  test.each(seeds)(
    'leaves one writer and deletes nothing that the other reads, seed %i',
    async seed => {
      const world = new World({ seed })
      const original = await world.startCluster()
      await original.upload()
      await world.run(world.random.between(0, twoRoundsMs))
      const clusters = [original, original.clone().start()]
      for (const cluster of clusters) await cluster.upload({ startOffset: 10 })
      const keys = world.keys()
      await runWithFaults(world, clusters, 60)
      const results = await Promise.allSettled(clusters.map(verify))
      expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected'])
      expect(world.keys()).toEqual(keys)
    },
  )

  test('is detected before the first deletion, even without a delete delay', async () => {
    const world = new World()
    const original = await world.startCluster()
    await original.upload()
    const clone = original.clone()
    await clone.deleteTopic()
    clone.deleteDelayMs = 0
    original.interceptStore(outage)
    clone.start()
    await world.run(2 * intervalMs)
    clone.interceptStore(outage)
    await world.run(twoRoundsMs)
    for (const cluster of [clone, original]) cluster.interceptStore(passThrough)
    await world.run(twoRoundsMs)
    expect(original.problems).toContain('copy of the same disks')
    expect(world.keys()).toEqual(await original.liveKeys())
  })

  test('suspends deletions until the loser has been gone for 120 intervals', async () => {
    const { world, original, clone } = await loseToClone()
    await clone.deleteTopic()
    const keys = world.keys()
    const { counter } = original.tier.lease
    await world.run(150 * intervalMs)
    expect(original.tier.lease.counter).toBe(counter)
    original.isStopped = true
    await world.run(115 * intervalMs)
    expect(clone.problems).toContain('deletions there are suspended')
    expect(world.keys()).toEqual(keys)
    await world.run(twoRoundsMs)
    expect(world.keys()).toEqual([])
    expect(clone.problems).toBe('')
  })

  test('writes and deletes only in its own tier after a fork', async () => {
    const { world, original, clone } = await loseToClone()
    original.isStopped = true
    const { id } = clone.tier
    await forkTier(clone.context, id)
    await expect(forkTier(clone.context, id)).rejects.toThrow(`not ${id}`)
    const keys = world.keys()
    world.requests.length = 0
    await clone.upload({ startOffset: 30 })
    await clone.deleteTopic()
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(keys)
    const requests = world.requests.filter(each => each.includes(id) && !each.startsWith('list'))
    expect(new Set(requests)).toEqual(new Set([`get ${id}/owner`]))
    expect(clone.problems).toBe('')
  })

  test('invalidates earlier deletion permits with a fork', async () => {
    const world = new World()
    const cluster = await world.startCluster()
    const { manifestKey } = await cluster.upload()
    const [permit] = await Promise.all([
      cluster.brokers[0].ownership.waitForDeletionPermit(),
      world.run(twoRoundsMs),
    ])
    await expect(permit.delete('other/owner')).rejects.toThrow('does not own')
    await forkTier(cluster.context, cluster.tier.id)
    await expect(permit.delete(manifestKey)).rejects.toThrow('does not own')
  })
})

describe('a takeover', () => {
  test('fences the winner, and deletes its objects only after it has stopped', async () => {
    const { world, original, clone } = await loseToClone()
    await clone.uploadSegments(3)
    const keys = world.keys()
    await takeOverTiers(original.context, original.tier.id, forced)
    expect(original.tier.inherited).toEqual([{ id: clone.tier.id, isTakenOver: true }])
    await verify(original)
    await expect(verify(clone)).rejects.toThrow('has taken over')
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(keys)
    clone.isStopped = true
    await world.run(120 * intervalMs + twoRoundsMs)
    expect(world.keys()).toEqual(await original.liveKeys())
  })

  test('can be repeated after a failure, and then ignores its own conflict marker', async () => {
    const { world, original, clone } = await loseToClone()
    clone.isStopped = true
    await original.waitForLeases()
    original.interceptStore((call, method) => (method === 'putIf' ? outage() : call()))
    await expect(takeOverTiers(original.context, original.tier.id)).rejects.toThrow('is down')
    expect(original.tier.inherited).toEqual([{ id: clone.tier.id, isTakenOver: false }])
    original.interceptStore(passThrough)
    await takeOverTiers(original.context, original.tier.id)
    await world.run(twoRoundsMs)
    expect(world.keys()).toEqual(await original.liveKeys())
    expect(await planTakeover(original.context)).toEqual([])
  })

  test('removes topics that were deleted before it, and keeps unknown ones', async () => {
    const world = new World()
    const old = await world.startCluster()
    await old.upload()
    const cluster = old.clone()
    const unknownId = await old.createTopic('later')
    await old.upload({ topic: 'later' })
    old.isStopped = true
    await forkTier(cluster.context, cluster.tier.id)
    await cluster.start().deleteTopic()
    await planTakeover(cluster.context)
    await world.run(2 * twoRoundsMs)
    // SeaweedFS keeps listing empty directories.
    cluster.interceptStore(async (call, _, key) => {
      const page = await call()
      return key.endsWith('/topics/') ? { ...page, keys: [...page.keys, `${key}empty/`] } : page
    })
    expect(await takeOverTiers(cluster.context, cluster.tier.id)).toEqual([
      {
        tierId: old.tier.id,
        ownerAgeMs: 2 * twoRoundsMs,
        deletedTopicCount: 1,
        unknownTopicCount: 1,
        leaseRemainingMs: 0,
        forceReason: null,
        forkIds: [],
        deletions: [{ topic: 'orders', partitions: [0], recordBytes: 1, backupBytes: 0 }],
      },
    ])
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(Array(4).fill(expect.stringContaining(unknownId)))
    expect(cluster.warnings).toEqual([expect.stringContaining(unknownId)])
  })

  test('is revoked by the takeover of another cluster', async () => {
    const world = new World()
    const first = await world.startCluster()
    await first.upload()
    const second = first.clone()
    for (const cluster of [first, second])
      await takeOverTiers(cluster.context, await forkTier(cluster.context, cluster.tier.id), forced)
    await first.deleteTopic()
    await world.run(2 * twoRoundsMs)
    expect(world.keys()).toEqual(await second.liveKeys())
    expect(first.problems).toContain('no longer owns')
  })

  test.each(['deleted', 'corrupt'])('recovers from a %s owner object', async corrupt => {
    const world = new World()
    const cluster = (await world.startCluster()).restart()
    const [key] = world.keys('/owner')
    await (corrupt === 'deleted' ? world.bucket.delete(key) : world.bucket.put(key, []))
    await expect(verify(cluster.start())).rejects.toThrow(
      corrupt === 'deleted' ? 'trimaran tier fork' : 'trimaran tier take-over',
    )
    await takeOverTiers(cluster.context, cluster.tier.id)
    await world.run(twoRoundsMs)
    expect(cluster.problems).toBe('')
  })
})
