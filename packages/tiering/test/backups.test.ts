import { describe, expect, test } from 'vitest'
import { marker } from '@trimaran/test-support/log/fixtures'
import { takeOverTiers } from '../src/ownership/takeover.ts'
import { planRestore } from '../src/restore/plan.ts'
import {
  BackedUpCluster,
  contentOf,
  finish,
  recoveryPointMs,
  replace,
} from './support/backed-up-cluster.ts'
import { outage, passThrough, twoRoundsMs, World } from './support/owning-cluster.ts'

async function start(seed = 1) {
  const world = new World({ seed })
  const cluster = await BackedUpCluster.start(world)
  await cluster.createState()
  const backUp = () => world.run(recoveryPointMs)
  const restored = async () => contentOf((await replace(cluster)).log)
  return { world, cluster, backUp, restored }
}

const transactional = (producerId, baseSequence = 0) => ({
  producerId,
  producerEpoch: 0,
  baseSequence,
  isTransactional: true,
})

describe('partition backups', () => {
  test('hold only committed records, at their offsets, and no producer state', async () => {
    const { cluster, backUp } = await start()
    cluster.put('a', 'aborted', transactional(1))
    cluster.append(marker({ producerId: 1, committed: false }))
    cluster.put('b', 'committed', transactional(1, 1))
    cluster.put('c', 'aborted', transactional(2))
    cluster.put('d', 'open', transactional(3))
    cluster.append(marker({ producerId: 1, committed: true }))
    cluster.append(marker({ producerId: 2, committed: false }))
    cluster.put('e', 'unstable')
    await backUp()
    expect(cluster.log.lastStableOffset(8)).toBe(4)
    const restored = await replace(cluster)
    for (const id of [1, 2, 3]) expect(contentOf(restored.replica(id))).toEqual(['2:b=committed'])
    expect(restored.log.producerCount).toBe(0)
  })

  test.each([1, 2, 3])('hold whole transactions although one is always open (%i)', async count => {
    const { cluster, backUp, restored } = await start()
    cluster.put('1a', 'x', transactional(1))
    for (let id = 1; id <= count; id++) {
      cluster.put(`${id + 1}a`, 'x', transactional(id + 1))
      cluster.put(`${id}b`, 'x', transactional(id, 1))
      cluster.append(marker({ producerId: id, committed: true }))
      await backUp()
    }
    const keys = (await restored()).map(line => line.split(/[:=]/)[1])
    expect(keys.toSorted()).toEqual(['1a', '1b', '2a', '2b', '3a', '3b'].slice(0, 2 * count))
  })

  test('include a tombstone although the copy takes longer than delete.retention.ms', async () => {
    const { world, cluster, backUp, restored } = await start()
    for (const key of 'abc') cluster.put(key, '1')
    const slow = Promise.withResolvers()
    cluster.base.interceptStore((call, _method, key) =>
      key.endsWith('.0.chunk') ? slow.promise.then(call) : call(),
    )
    await backUp()
    cluster.put('a', null)
    cluster.put('d', '1')
    await cluster.compact()
    await world.run(30_000)
    await cluster.compact()
    slow.resolve()
    await backUp()
    await cluster.compact()
    expect(contentOf(cluster.log)).not.toContain('3:a=null')
    expect(await restored()).toContain('3:a=null')
  })

  test('upload nothing while idle, and only new records after an election', async () => {
    const { world, cluster, backUp, restored } = await start()
    for (const key of 'abcdef') cluster.put(key, '1')
    await backUp()
    const puts = part =>
      world.requests.splice(0).filter(each => each.startsWith('put ') && each.includes(part))
    expect(puts('.chunk')).toHaveLength(3)
    await backUp()
    expect(puts('/backups/')).toEqual([])
    await cluster.electLeader()
    cluster.put('g', '1')
    await backUp()
    expect(puts('.chunk')).toHaveLength(1)
    expect(await restored()).toEqual(contentOf(cluster.log))
  })

  test('report their age during an outage, and notice a tombstone that expired in it', async () => {
    const { world, cluster, backUp, restored } = await start()
    cluster.put('deleted', '1')
    await backUp()
    cluster.base.interceptStore(outage)
    cluster.put('deleted', null)
    cluster.put('kept', '1')
    await cluster.compact()
    await world.run(30_000)
    await cluster.compact()
    expect(cluster.backups[0].recoveryPointAgeMs()).toBeGreaterThanOrEqual(30_000)
    expect(cluster.base.brokers[0].problems.get('backup')).toBe('The store is down.')
    cluster.base.interceptStore(passThrough)
    await backUp()
    expect(cluster.backups[0].recoveryPointAgeMs()).toBe(0)
    expect(await restored()).toEqual(['2:kept=1'])
  })

  test('lose no key that is compacted during the copy', async () => {
    const { world, cluster, restored } = await start()
    for (const key of 'abc') cluster.put(key, 'old')
    cluster.base.interceptStore(async (call, _method, key) => {
      if (key.endsWith('.0.chunk')) {
        cluster.put('c', 'new')
        await cluster.compact()
      }
      return call()
    })
    await world.run(1500)
    expect(await restored()).toEqual(['0:a=old', '1:b=old', '3:c=new'])
  })

  test('follow a log that diverged in an unclean election, and its start offset', async () => {
    const { cluster, backUp, restored } = await start()
    for (const key of 'abc') cluster.put(key, 'old')
    await backUp()
    await cluster.electLeader()
    cluster.log.truncateTo(2)
    cluster.put('c', 'new')
    await backUp()
    cluster.log.incrementLogStartOffset(1)
    await backUp()
    expect(await restored()).toEqual(['1:b=old', '2:c=new'])
  })

  test.each([1, 2, 3])('stay complete with failed and late writes, seed %i', async seed => {
    const { world, cluster, backUp, restored } = await start(seed)
    const { random, clock } = world
    const expected = {}
    await backUp()
    cluster.base.interceptStore((call, method, key) => {
      if (!key.includes('/backups/') || method === 'list' || random.between(0, 5) > 0) return call()
      clock.wakeAt(clock.nowMs + random.between(0, 20_000), () => void call())
      return outage()
    })
    for (let step = 1; step < 60; step++) {
      const key = `k${random.between(0, 4)}`
      cluster.put(key, (expected[key] = `${step}`))
      if (random.between(0, 4) === 0) await cluster.compact()
      if (step % 20 === 0) await cluster.electLeader()
      await world.run(random.between(0, 4000))
      // Planning fails if the newest backup lacks a chunk.
      await planRestore(world.bucket)
    }
    cluster.base.interceptStore(passThrough)
    await world.run(20_000 + twoRoundsMs)
    expect(world.keys('/backups/topics/').filter(key => key.endsWith('.backup'))).toHaveLength(1)
    expect(Object.fromEntries((await restored()).map(line => line.split(/[:=]/).slice(1)))).toEqual(
      expected,
    )
  })
})

describe('pruning', () => {
  test('keeps two metadata backups, the newest partition backup, and foreign objects', async () => {
    const { world, cluster, backUp } = await start()
    cluster.put('a', 'first')
    await backUp()
    const [replaced] = world.keys('.chunk')
    for (const value of 'wxyz') {
      cluster.put('a', value)
      await cluster.base.createTopic(value)
      await cluster.compact()
      await backUp()
    }
    const foreign = replaced.replace(/[^/]+$/, '0-notes')
    world.bucket.objects.set(foreign, new Uint8Array())
    await world.run(twoRoundsMs)
    expect(world.keys('.snapshot')).toHaveLength(2)
    expect(world.keys('.chunk')).not.toContain(replaced)
    const { topics } = await planRestore(world.bucket)
    expect(topics[0]).toMatchObject({ name: 'state', partitions: [{ endOffset: 5 }] })
    await cluster.base.deleteTopic('state')
    await world.run(twoRoundsMs)
    expect(world.keys('/backups/topics/')).toEqual([foreign])
  })

  test('keeps a backup if the log has lost its records', async () => {
    const { world, cluster, backUp } = await start()
    cluster.put('a', '1')
    await backUp()
    const lastCopy = world.keys('/backups/topics/')
    await cluster.electLeader()
    cluster.log.truncateTo(0)
    await backUp()
    await cluster.electLeader()
    await world.run(2 * twoRoundsMs)
    expect(world.keys('/backups/topics/')).toEqual([...lastCopy, expect.any(String)])
    world.clock.nowMs += 7 * 24 * 3_600_000
    await world.run(twoRoundsMs)
    expect(world.keys('/backups/topics/')).toEqual([...lastCopy, expect.any(String)])
  })

  test('keeps a backup whose replacement has lost a chunk', async () => {
    const { world, cluster, backUp } = await start()
    cluster.put('a', '1')
    await backUp()
    const lastCopy = world.keys('.chunk')
    cluster.base.interceptStore(async (call, method, key) =>
      method === 'put' && key.endsWith('.chunk') ? undefined : call(),
    )
    world.clock.nowMs += 25 * 3_600_000
    cluster.put('b', '1')
    await backUp()
    await world.run(2 * twoRoundsMs)
    expect(world.keys('.chunk')).toEqual(lastCopy)
    expect(cluster.base.problems).toContain('does not exist')
  })

  test('deletes inherited backups only after a takeover', async () => {
    const { world, cluster, backUp } = await start()
    cluster.put('a', '1')
    await backUp()
    const inherited = () => world.keys(`${cluster.base.tier.id}/backups/`)
    const before = inherited()
    const second = await replace(cluster)
    await world.run(2 * twoRoundsMs)
    expect(inherited()).toEqual(before)
    expect(world.keys('/restore/')).toEqual([])
    await second.base.waitForLeases()
    await finish(world, takeOverTiers(second.base.context, second.base.tier.id))
    await world.run(2 * twoRoundsMs)
    expect(inherited()).toEqual([])
    expect(contentOf((await replace(second)).log)).toEqual(['0:a=1'])
  })
})
