import { ObjectStoreError } from '@trimaran/common/object-store'
import { describe, expect, test } from 'vitest'
import { encodeJson } from '../src/format/document.ts'
import { findForks } from '../src/ownership/forks.ts'
import { ownerKey, readOwner } from '../src/ownership/owner-object.ts'
import { forkTier, takeOverTiers } from '../src/ownership/takeover.ts'
import { findSkippedCopies, findSuccessors } from '../src/ownership/tier-ancestry.ts'
import {
  intervalMs,
  outage,
  type OwningCluster,
  passThrough,
  World,
} from './support/owning-cluster.ts'

async function start() {
  const world = new World()
  const original = await world.startCluster()
  await original.upload()
  return { world, original, id: original.tier.id, stale: original.clone() }
}

async function fork(copy: OwningCluster, clockSkewMs = 0): Promise<OwningCluster> {
  copy.clockSkewMs = clockSkewMs
  await forkTier(copy.context, copy.tier.id)
  await copy.start().world.run(5 * intervalMs)
  await copy.upload()
  return copy
}

function asCopy(cluster: OwningCluster): OwningCluster {
  for (const { context } of cluster.brokers) context.mayBeClone = true
  return cluster
}

describe.each([600_000, -600_000])('with a clock skew of %i ms', skewMs => {
  test('a recovery follows a fork after the original stopped', async () => {
    const { original, stale, id } = await start()
    const { tier } = await fork(original.restart(), skewMs)
    expect(await findSuccessors(stale.context, id)).toEqual([tier.id])
  })

  test('a recovery follows a fork although its last renewal completed late', async () => {
    const { world, original, stale, id } = await start()
    let lateWrite
    original.interceptStore((call, method) => {
      if (method !== 'putIf') return call()
      lateWrite ??= call
      return outage()
    })
    await world.run(intervalMs)
    const { tier } = await fork(original.restart(), skewMs)
    original.interceptStore(passThrough)
    expect(await lateWrite()).toBe(true)
    expect(await findSuccessors(stale.context, id)).toEqual([tier.id])
  })

  test('a recovery does not follow a fork that ran beside the original', async () => {
    const { original, stale, id } = await start()
    await fork(original.clone(), skewMs)
    expect(await findSuccessors(stale.context, id)).toEqual([])
  })

  test('only the copies that preceded a recovery are reported as skipped', async () => {
    const { world, original, stale } = await start()
    const [later, recovered] = [original.clone(), original.restart()]
    const earlier = await fork(asCopy(stale), skewMs)
    await (await recovered.recover()).start().world.run(5 * intervalMs)
    await world.run(5 * intervalMs)
    await fork(asCopy(later), skewMs)
    expect(await findSkippedCopies(recovered.context, recovered.tier)).toEqual([earlier.tier.id])
  })

  test('only the drills that preceded a takeover suspend its deletions', async () => {
    const { world, original, id } = await start()
    const cluster = await fork(original.restart())
    const earlier = await fork(cluster.clone(), skewMs)
    await takeOverTiers(cluster.context, cluster.tier.id, { force: true })
    await world.run(intervalMs)
    await fork(cluster.clone(), skewMs)
    expect(await findForks(world.bucket, cluster.tier, id)).toEqual([earlier.tier.id])
  })
})

describe.each(['original', 'fork'])('if an earlier release wrote the %s', writer => {
  test.each([true, false])('a stopped original (%s) is detected by its clock', async isStopped => {
    const { world, original, stale, id } = await start()
    const { tier } = await fork(isStopped ? original.restart() : original.clone())
    const tierId = writer === 'fork' ? tier.id : id
    const { previousToken: _, origin: __, ...old } = await readOwner(world.bucket, tierId)
    await world.bucket.put(ownerKey(tierId), [encodeJson('owner', old)])
    expect(await findSuccessors(stale.context, id)).toEqual(isStopped ? [tier.id] : [])
  })
})

test.each([
  ["its original's owner object", (id, method, key) => method === 'get' && key === ownerKey(id)],
  ['the listing of the tiers', (_, method, key) => method === 'list' && key === ''],
])('a fork gets its lease although access to %s is denied', async (_, isDenied) => {
  const { world, original, id } = await start()
  const copy = original.clone()
  copy.interceptStore((call, method, key) =>
    isDenied(id, method, key) ? Promise.reject(new ObjectStoreError('denied', 'Denied.')) : call(),
  )
  const forkId = await forkTier(copy.context, id)
  await copy.start().world.run(5 * intervalMs)
  expect(await readOwner(world.bucket, forkId)).toMatchObject({ tierId: forkId })
  expect(copy.problems).toBe('')
})
