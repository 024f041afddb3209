import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { newTier } from '@trimaran/metadata'
import { describe, expect, test } from 'vitest'
import { readJson } from '../src/format/document.ts'
import { findNewestManifest } from '../src/format/discovery.ts'
import { writeConflictMarker } from '../src/ownership/conflict-markers.ts'
import { confirmMove, isMoveUnconfirmed } from '../src/ownership/moves.ts'
import { forkTier, planTakeover, takeOverTiers } from '../src/ownership/takeover.ts'
import { chooseSource } from '../src/restore/source.ts'
import { withSourceStore } from '../src/source-store.ts'
import {
  intervalMs,
  outage,
  type OwningCluster,
  passThrough,
  twoRoundsMs,
  World,
} from './support/owning-cluster.ts'

async function start() {
  const world = new World()
  const production = await world.startCluster()
  await production.createTopic('idle')
  await production.upload()
  return { world, production }
}

async function forkOf(cluster: OwningCluster): Promise<OwningCluster> {
  const copy = cluster.clone()
  await forkTier(copy.context, copy.tier.id)
  await copy.start().world.run(intervalMs)
  return copy
}

const takeOver = ({ context, tier }: OwningCluster, options = {}) =>
  takeOverTiers(context, tier.id, options)
const rejectsWrites = (cluster: OwningCluster, topic = 'orders'): boolean =>
  cluster.brokers.some(each => each.ownership.rollback.rejectsWrites(cluster.log(topic).topicId, 0))

describe('a takeover', () => {
  test("waits for the lease to expire, by its owner's task interval", async () => {
    const { world, production } = await start()
    const drill = await forkOf(production)
    await expect(takeOver(drill)).rejects.toThrow('--force')
    await production.brokers[0].ownership.verify()
    production.isStopped = true
    await planTakeover(drill.context)
    await world.run(2 * intervalMs)
    const withShortTimeout = { ...drill.context, config: () => ({ taskIntervalMs: 1 }) }
    await expect(takeOverTiers(withShortTimeout, drill.tier.id)).rejects.toThrow(
      'its lease expires in',
    )
    await world.run(3 * intervalMs)
    expect(await takeOver(drill)).toHaveLength(1)
  })

  test.each([600_000, -600_000])('ignores a clock skew of %i ms', async clockSkewMs => {
    const { world, production } = await start()
    const clone = Object.assign(production.clone(), { clockSkewMs })
    await world.run(3 * intervalMs)
    clone.start()
    for (let attempt = 0; attempt < 2; attempt++) {
      await expect(takeOver(clone)).rejects.toThrow('its lease expires in')
      await world.run(5 * intervalMs)
    }
    production.isStopped = true
    const [{ leaseRemainingMs }] = await planTakeover(clone.context)
    expect(leaseRemainingMs).toBe(5 * intervalMs)
    await world.run(leaseRemainingMs)
    expect(await takeOver(clone)).toHaveLength(1)
  })

  test('announces later uploads and partitions that this cluster lacks', async () => {
    const { world, production } = await start()
    const copy = await forkOf(production)
    await production.uploadSegments(3)
    await world.bucket.put((await production.upload({ topic: 'idle' })).manifestKey, [])
    expect((await planTakeover(copy.context))[0].deletions).toEqual([
      { topic: 'orders', partitions: [0], recordBytes: 3, backupBytes: 0 },
      { topic: 'idle', partitions: [0], recordBytes: 1, backupBytes: 0 },
    ])
  })

  test('deletes nothing while a fork exists, even a stopped one, but ignores later drills', async () => {
    const { world, production } = await start()
    const drill = await forkOf(production)
    await production.uploadSegments(2)
    await takeOver(drill, { force: true })
    const forkId = await forkTier(production.context, production.tier.id)
    await world.run(intervalMs)
    production.isStopped = true
    const keys = world.keys()
    await world.run(120 * intervalMs + twoRoundsMs)
    expect(world.keys()).toEqual(keys)
    expect(drill.problems).toContain(forkId)
    await forkOf(drill)
    for (const key of world.keys(forkId)) await world.bucket.delete(key)
    await world.run(twoRoundsMs)
    expect(world.keys()).toEqual(await drill.liveKeys())
  })
})

describe('a cluster that has lost its lease', () => {
  test('rejects writes after a rollback, but only to partitions with later uploads', async () => {
    const { world, production } = await start()
    const snapshot = production.clone()
    await production.upload()
    await world.run(3 * intervalMs)
    production.isStopped = true
    snapshot.interceptStore(outage)
    await snapshot.start().world.run(3 * intervalMs)
    expect(rejectsWrites(snapshot)).toBe(false)
    snapshot.interceptStore(passThrough)
    await world.run(twoRoundsMs)
    expect([rejectsWrites(snapshot), rejectsWrites(snapshot, 'idle')]).toEqual([true, false])
    expect(snapshot.problems).toContain('1 partition(s) reject writes')
    await forkTier(snapshot.context, snapshot.tier.id)
    expect(rejectsWrites(snapshot)).toBe(false)
  })

  test('rejects writes after a rollback to a snapshot from which a drill has run', async () => {
    const { world, production } = await start()
    const [drill, snapshot] = [production.clone(), production.clone()]
    await production.upload()
    await world.run(3 * intervalMs)
    await drill.start().world.run(3 * intervalMs)
    drill.isStopped = production.isStopped = true
    await snapshot.start().world.run(3 * intervalMs)
    expect(rejectsWrites(snapshot)).toBe(true)
  })

  test('keeps accepting writes if a clone displaced it, also after a restart', async () => {
    const { world, production } = await start()
    const clone = production.clone().start()
    production.interceptStore(outage)
    await clone.upload()
    await world.run(3 * intervalMs)
    clone.isStopped = true
    production.interceptStore(passThrough)
    await world.run(intervalMs)
    expect(rejectsWrites(production)).toBe(false)
    const restarted = production.restart().start()
    await world.run(intervalMs)
    expect(restarted.problems).toContain('copy of the same disks')
    expect(rejectsWrites(restarted)).toBe(false)
  })

  test('accepts writes once it sees that a clone started while it was down', async () => {
    const { world, production } = await start()
    const restarted = production.restart()
    await production.clone().start().upload()
    await world.run(3 * intervalMs)
    await restarted.start().world.run(2 * intervalMs)
    expect(restarted.problems).toContain('copy of the same disks')
    expect(rejectsWrites(restarted)).toBe(false)
  })
})

test('a fresh clone and its original are never both allowed to upload', async () => {
  const { production } = await start()
  await production.clone().brokers[0].ownership.verify()
  await expect(production.brokers[0].ownership.verify()).rejects.toThrow('copy of the same disks')
})

test.each([
  ['leaves the lease to its running original', false, 0, 'rejected'],
  ['whose clock is ahead leaves the lease to its running original', false, 600_000, 'rejected'],
  ['takes the lease of its stopped original', true, 0, 'fulfilled'],
])('a fresh copy %s', async (_name, isStopped, clockSkewMs, status) => {
  const { world, production } = await start()
  const copy = Object.assign(production.clone(), { clockSkewMs })
  for (const { context } of copy.brokers) context.mayBeClone = true
  production.isStopped = isStopped
  const results = Promise.allSettled(copy.start().brokers.map(each => each.ownership.verify()))
  await world.run(4 * intervalMs)
  expect((await results).map(each => each.status)).toEqual([status, status, status])
  expect(production.problems).not.toContain('copy of the same disks')
})

test('a copy deletes nothing of its stopped original until it takes over', async () => {
  const { world, production } = await start()
  const copy = production.clone()
  for (const { context } of copy.brokers) context.mayBeClone = context.isCopied = true
  production.isStopped = true
  const needed = await production.liveKeys()
  await copy.start().world.run(4 * intervalMs)
  await copy.upload()
  // Nodes detect a copy only at their first start.
  const restarted = copy.restart().start()
  await world.run(120 * intervalMs + twoRoundsMs)
  expect(world.keys()).toEqual(expect.arrayContaining(needed))
  expect(restarted.problems).toContain('started from a copy of its disks')

  await forkTier(restarted.context, restarted.tier.id)
  await restarted.waitForLeases()
  await takeOver(restarted)
  await world.run(twoRoundsMs)
  expect(world.keys()).not.toEqual(expect.arrayContaining(needed))
  expect(restarted.problems).toBe('')
})

test('a moved cluster keeps its tier, and deletes once the move is confirmed', async () => {
  const { world, production } = await start()
  const moved = production.restart()
  for (const { context } of moved.brokers) context.mayBeClone = context.isCopied = true
  const { ownership } = moved.start().brokers[0]
  // The request waits for the cluster's own check that the original has stopped.
  const isUnconfirmed = isMoveUnconfirmed(moved.context, ownership)
  await world.run(6 * intervalMs)
  expect(await isUnconfirmed).toBe(true)
  await moved.upload({ startOffset: moved.log().endOffset })
  await world.run(2 * twoRoundsMs)
  expect(world.keys()).not.toEqual(await moved.liveKeys())
  expect(moved.problems).toMatch(/suspended.*confirm-move.*fork/)

  await expect(confirmMove(moved.context, ownership, 'other')).rejects.toThrow('tier ID is now')
  await confirmMove(moved.context, ownership, production.tier.id)
  expect(await isMoveUnconfirmed(moved.context, ownership)).toBe(false)
  await world.run(2 * twoRoundsMs)
  expect([world.keys(), moved.problems]).toEqual([await moved.liveKeys(), ''])
  expect(moved.tier).toMatchObject({ id: production.tier.id, inherited: [] })
  expect(world.keys('/conflict')).toEqual([])
})

test('a copy deletes nothing after its original has returned and stopped again', async () => {
  const { world, production } = await start()
  const copy = production.clone()
  for (const { context } of copy.brokers) context.mayBeClone = context.isCopied = true
  production.isStopped = true
  const needed = await production.liveKeys()
  await copy.start().world.run(4 * intervalMs)
  await copy.upload()
  const original = production.restart().start()
  await world.run(4 * intervalMs)
  original.isStopped = true
  const confirmation = confirmMove(copy.context, copy.brokers[0].ownership, copy.tier.id)
  await expect(confirmation).rejects.toThrow(/another cluster has also used.*take-over/)
  await world.run(120 * intervalMs + twoRoundsMs)
  expect(world.keys()).toEqual(expect.arrayContaining(needed))
})

test('a move is not confirmed if the original returns during the confirmation', async () => {
  const { world, production } = await start()
  const copy = production.restart()
  for (const { context } of copy.brokers) context.mayBeClone = context.isCopied = true
  await copy.start().world.run(6 * intervalMs)
  const { id } = copy.tier
  copy.interceptStore(async (call, method, key) => {
    if (method !== 'get' && key.endsWith('/conflict'))
      await writeConflictMarker(production.context, id)
    return call()
  })
  const confirmation = confirmMove(copy.context, copy.brokers[0].ownership, id)
  await expect(confirmation).rejects.toThrow('another cluster has also used')
  await world.run(2 * intervalMs)
  expect(copy.problems).toContain('another cluster has also used')
})

test('one copied node does not suspend the deletions of its running cluster', async () => {
  const { world, production } = await start()
  const restarted = production.restart()
  Object.assign(restarted.brokers[2].context, { mayBeClone: true, isCopied: true })
  const verified = restarted.start().brokers[2].ownership.verify()
  await world.run(4 * intervalMs)
  await verified
  await restarted.upload()
  await world.run(twoRoundsMs)
  expect([world.keys(), restarted.problems]).toEqual([await restarted.liveKeys(), ''])
})

test('the uploads after an undetected rollback supersede the abandoned ones', async () => {
  const { world, production } = await start()
  const snapshot = production.clone()
  await production.uploadSegments(3)
  snapshot.metadata.kill(1)
  for (const id of [1, 2, 3]) await snapshot.metadata.start(id)
  await world.run(1)
  const newest = async () =>
    (await findNewestManifest(world.bucket, [snapshot.tier.id], snapshot.log().topicId, 0)).log
  const afterRollback = await snapshot.upload()
  expect(await newest()).toEqual(afterRollback)
  // In earlier releases, a clone could write a manifest although its original kept the lease.
  await world.run(1)
  const ofOriginal = await production.upload()
  expect(await newest()).toEqual(ofOriginal)
})

test('a recovery does not adopt a drill that ran on a copy while production was down', async () => {
  const { world, production } = await start()
  const [drill, recovered] = [production.clone(), production.restart()]
  for (const { context } of drill.brokers) context.mayBeClone = true
  await forkTier(drill.context, drill.tier.id)
  await drill.start().world.run(5 * intervalMs)
  await drill.upload()
  await recovered.recover()
  await recovered
    .start()
    .startAudits()
    .world.run(5 * intervalMs)
  expect([recovered.tier.state, recovered.log()]).toEqual(['active', production.log()])
  // The copy may have been production, so health reports it, also after a restart.
  const warnings = [expect.stringContaining(`restore --tier ${drill.tier.id}`)]
  expect(recovered.healthWarnings).toEqual(warnings)
  const restarted = recovered.restart().start().startAudits()
  await world.run(3 * intervalMs)
  expect(restarted.healthWarnings).toEqual(warnings)
  drill.isStopped = true
  for (const key of world.keys(`${drill.tier.id}/`)) await world.bucket.delete(key)
  await world.run(twoRoundsMs)
  expect(restarted.healthWarnings).toEqual([])
})

test('a recovery does not warn about a drill that ran beside production', async () => {
  const { world, production } = await start()
  const drill = production.clone()
  for (const { context } of drill.brokers) context.mayBeClone = true
  await forkTier(drill.context, drill.tier.id)
  await drill.start().world.run(5 * intervalMs)
  await drill.upload()
  const recovered = await production.restart().recover()
  recovered.start().startAudits()
  await world.run(5 * intervalMs)
  expect([recovered.tier.state, recovered.healthWarnings]).toEqual(['active', []])
})

test("an outage of the source store does not affect the cluster's own tier", async () => {
  const source = { get: outage, list: outage }
  const store = withSourceStore({ own: new MemoryObjectStore(), source }, () => newTier('own'))
  await store.put('own/a', [])
  expect((await store.list('own/')).keys).toEqual(['own/a'])
  expect(await store.get('own/b')).toBeNull()
  await expect(store.get('old/a')).rejects.toThrow('rsm.config.source.*')
})

test('errors name the store that was read', async () => {
  const source = Object.assign(new MemoryObjectStore(), { location: 'memory://source/' })
  const store = withSourceStore({ own: new MemoryObjectStore(), source }, () => newTier('own'))
  await source.put('old/corrupt', [])
  for (const key of ['old/corrupt', 'old/missing'])
    await expect(readJson(store, 'manifest', key)).rejects.toThrow(`memory://source/${key}`)
  await expect(readJson(store, 'manifest', 'own/a')).rejects.toThrow('memory://bucket/own/a')
  await expect(chooseSource(store, null, [])).rejects.toThrow('memory://source/')
})

test.each(['trial', 'production'])('a recovered copy checks whether another was %s', async kind => {
  const { world, production } = await start()
  const [earlier, copy] = [production.clone(), production.restart()]
  for (const { context } of [...earlier.brokers, ...copy.brokers]) context.mayBeClone = true
  await earlier.recover()
  await earlier.start().world.run(5 * intervalMs)
  await earlier.upload()
  earlier.isStopped = true
  await copy.recover()
  await copy.start().world.run(5 * intervalMs)
  // Nodes detect a copy only at their first start.
  const restarted = copy.restart().start()
  await world.run(8 * intervalMs)
  expect([restarted.tier.state, restarted.log()]).toEqual(['adopting', production.log()])
  expect(restarted.problems).toContain(`${earlier.tier.id}/adopt`)
  if (kind === 'production') await world.bucket.put(`${earlier.tier.id}/adopt`, [])
  else for (const key of world.keys(`${earlier.tier.id}/`)) await world.bucket.delete(key)
  await world.run(8 * intervalMs)
  const expected = (kind === 'trial' ? production : earlier).log()
  expect([restarted.tier.state, restarted.log(), restarted.problems]).toEqual([
    'active',
    expected,
    '',
  ])
})
