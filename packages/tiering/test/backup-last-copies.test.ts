import { expect, test } from 'vitest'
import { forkTier, takeOverTiers } from '../src/ownership/takeover.ts'
import { planRestore } from '../src/restore/plan.ts'
import {
  BackedUpCluster,
  contentOf,
  finish,
  recoveryPointMs,
  replace,
} from './support/backed-up-cluster.ts'
import { outage, passThrough, twoRoundsMs, World } from './support/owning-cluster.ts'

async function start(options = {}) {
  const world = new World()
  const cluster = await BackedUpCluster.start(world, options)
  await cluster.createState()
  for (const key of 'abcdef') cluster.put(key, '1')
  return { world, cluster }
}

const failThirdChunk = (call, _method, key) => (key.endsWith('.2.chunk') ? outage() : call())

async function takeOver({ base }: BackedUpCluster): Promise<void> {
  await finish(base.world, takeOverTiers(base.context, base.tier.id, { force: true }))
  await base.world.run(2 * twoRoundsMs)
}

test('a failed copy resumes without uploading its chunks again', async () => {
  const { world, cluster } = await start()
  cluster.base.interceptStore(failThirdChunk)
  await world.run(twoRoundsMs)
  expect(world.keys('.chunk')).toHaveLength(2)
  cluster.base.interceptStore(passThrough)
  await world.run(twoRoundsMs)
  expect(contentOf((await replace(cluster)).log)).toEqual(contentOf(cluster.log))
})

test('a failed copy starts over if a tombstone may have expired since', async () => {
  const { world, cluster } = await start()
  cluster.base.interceptStore(failThirdChunk)
  await world.run(recoveryPointMs)
  cluster.base.interceptStore(outage)
  cluster.put('a', null)
  cluster.put('g', '1')
  await cluster.compact()
  await world.run(30_000)
  await cluster.compact()
  cluster.base.interceptStore(passThrough)
  await world.run(recoveryPointMs)
  expect(contentOf((await replace(cluster)).log)).toEqual(contentOf(cluster.log))
})

test.each(['', 'uvwxyz'])(
  'a takeover keeps an inherited backup of lost records (new keys: "%s")',
  async newKeys => {
    const { world, cluster } = await start()
    await world.run(recoveryPointMs)
    const { base } = cluster
    const prefix = `${base.tier.id}/backups/topics/`
    const lastCopy = world.keys(prefix)
    // Like `quorum recover` on a node whose replica was behind.
    await forkTier(base.context, base.tier.id)
    await cluster.electLeader()
    cluster.log.truncateTo(1)
    for (const key of newKeys) cluster.put(key, '1')
    await takeOver(cluster)
    expect(world.keys(prefix)).toEqual(lastCopy)
    expect(base.warnings.join()).toContain(lastCopy.at(-1))
    world.clock.nowMs += 7 * 24 * 3_600_000
    await world.run(twoRoundsMs)
    expect(world.keys(prefix)).toEqual(lastCopy)
  },
)

test('the unknown topics that a takeover keeps can still be restored', async () => {
  const { world, cluster } = await start()
  await world.run(recoveryPointMs)
  const second = await BackedUpCluster.start(world)
  await second.restore()
  await cluster.base.createTopic('orders')
  await cluster.base.upload()
  await world.run(recoveryPointMs)
  cluster.base.isStopped = true
  await takeOver(second)
  const options = { tierId: cluster.base.tier.id, excludedTopics: ['state'] }
  const { topics } = await planRestore(world.bucket, options)
  expect(topics[0]).toMatchObject({ name: 'orders', partitions: [{ endOffset: 10 }] })
  expect((await planRestore(world.bucket)).tierId).toBe(second.base.tier.id)
})

test('a corrupt partition backup is reported, and does not stop other pruning', async () => {
  const { world, cluster } = await start()
  await world.run(2000)
  cluster.put('g', '1')
  await world.run(recoveryPointMs - 2000)
  const keys = world.keys('/backups/topics/')
  world.bucket.objects.set(keys.at(-1), new Uint8Array())
  for (const name of 'wxyz') {
    await cluster.base.createTopic(name)
    await world.run(recoveryPointMs)
  }
  await world.run(twoRoundsMs)
  expect(world.keys('.snapshot')).toHaveLength(2)
  expect(world.keys('/backups/topics/')).toEqual(keys)
  expect(cluster.base.problems).toContain(keys.at(-1))
})

test.each(['', '2'])(
  'a restore overrides the new cluster\'s dynamic retention (broker "%s")',
  async resourceName => {
    const options = { properties: { 'log.retention.hours': '-1' } }
    const { world, cluster } = await start(options)
    await cluster.base.createTopic('orders')
    await world.run(recoveryPointMs)
    const second = await BackedUpCluster.start(world, options)
    const changes = [{ name: 'log.retention.ms', operation: 'set', value: '60000' }]
    const resources = [{ resourceType: 'broker', resourceName, changes }]
    await second.base.metadata.request('alterConfigs', { validateOnly: false, resources })
    await second.restore()
    expect(second.image.configs.get('topic:orders').get('retention.ms')).toBe('-1')
  },
)
