import { ObjectStoreError } from '@trimaran/common/object-store'
import { expect, test } from 'vitest'
import { rebuildSegments } from '../src/audit/rebuild.ts'
import { forkTier, takeOverTiers } from '../src/ownership/takeover.ts'
import { intervalMs, twoRoundsMs, World } from './support/owning-cluster.ts'

/** Rolls the metadata back over two uploads of ten records each, and restarts the brokers. */
async function rollBack(sharedSegments: number, { keepsEpoch = false } = {}) {
  const world = new World()
  const original = await world.startCluster()
  await original.uploadSegments(sharedSegments)
  const shared = world.keys()
  const cluster = original.restart()
  await original.upload({ value: 'old' })
  await original.upload({ value: 'old' })
  const abandoned = world.keys('/segments/').filter(key => !shared.includes(key))
  if (!keepsEpoch) {
    cluster.metadata.kill(1)
    for (const id of [1, 2, 3]) await cluster.metadata.start(id)
  }
  cluster.start()
  const warnings = () => cluster.healthWarnings
  return { world, cluster, abandoned, warnings }
}

test.each([
  ['they are beyond the listed end', 1, []],
  ['the listed records differ', 1, [{ records: 30 }]],
  ['the first listed records differ', 0, [{ records: 30 }]],
  ['their sequence numbers have expired', 0, [{ records: 1 }, { records: 1 }, { startOffset: 2 }]],
])('rolled-back uploads are kept and reported if %s', async (_name, shared, uploads) => {
  const { world, cluster, abandoned, warnings } = await rollBack(shared)
  for (const upload of uploads) await cluster.upload({ ...upload, value: 'new' })
  await world.run(3 * twoRoundsMs)
  expect(world.keys()).toEqual(expect.arrayContaining(abandoned))
  expect(warnings()).toEqual([expect.stringMatching(/^2 uploaded segment/)])
})

test.each(['retention', 'manual deletion', 'takeover'])('%s discards them', async way => {
  const { world, cluster, abandoned, warnings } = await rollBack(1)
  await cluster.startAudits().upload({ records: 30, value: 'new' })
  await world.run(2 * twoRoundsMs)
  expect(warnings()).toHaveLength(1)
  const { context } = cluster.brokers[1]
  if (way === 'retention') await cluster.upload({ startOffset: 40 })
  else if (way === 'manual deletion') for (const key of abandoned) await world.bucket.delete(key)
  else await takeOverTiers(context, await forkTier(context, cluster.tier.id), { force: true })
  await world.run(4 * twoRoundsMs)
  expect([world.keys(), warnings()]).toEqual([await cluster.liveKeys(), []])
})

test('duplicates with other boundaries are swept, and expiry then downloads no segment', async () => {
  const { world, cluster, warnings } = await rollBack(1)
  for (const records of [3, 12, 15]) await cluster.upload({ records, value: 'old' })
  await world.run(2 * twoRoundsMs)
  expect([world.keys(), warnings()]).toEqual([await cluster.liveKeys(), []])
  world.requests.length = 0
  await cluster.upload({ startOffset: 40 })
  await world.run(twoRoundsMs)
  expect(world.keys()).toEqual(await cluster.liveKeys())
  expect(world.requests.filter(each => /^get .*\/segments\//.test(each))).toEqual([])
})

test.each([
  ['new', true],
  ['old', false],
])('a manifest rebuild does not choose between old and %s records', async (value, isLost) => {
  const cluster = await new World().startCluster()
  await cluster.upload({ value: 'old', commits: false })
  const log = await cluster.upload({ value })
  for (const key of cluster.world.keys('/manifests/')) await cluster.world.bucket.delete(key)
  const { segments } = await rebuildSegments(cluster.context, log)
  expect(segments.map(each => each.isLost === true)).toEqual([isLost])
})

test('a transient 404 response does not make a segment count as incomplete', async () => {
  const { world, cluster, abandoned } = await rollBack(1)
  const hidden = new Set(abandoned)
  cluster.interceptStore(async (call, method, key) =>
    method === 'get' && hidden.delete(key) ? null : call(),
  )
  await world.run(3 * twoRoundsMs)
  expect(world.keys()).toEqual(expect.arrayContaining(abandoned))
})

const twoSegments = [expect.stringMatching(/^2 uploaded segment/)]

test.each([
  ['the partition had no uploads', 0, false],
  ['both histories use the same leader epoch', 1, true],
])('rolled-back uploads are reported before any sweep if %s', async (_name, shared, keepsEpoch) => {
  const { world, cluster, warnings } = await rollBack(shared, { keepsEpoch })
  await cluster.startAudits().world.run(3 * intervalMs)
  expect(warnings()).toEqual(twoSegments)
  expect(cluster.warnings).toEqual(Array(2).fill(expect.stringContaining('unreferenced segment')))
  await cluster.upload({ records: 30, value: 'new' })
  expect(warnings()).toEqual(twoSegments)
  await world.run(2 * twoRoundsMs)
  expect(warnings()).toEqual(twoSegments)
})

test('a new leader reports them before its first sweep', async () => {
  const { world, cluster } = await rollBack(1, { keepsEpoch: true })
  await cluster.startAudits().upload({ records: 30, value: 'new' })
  await world.run(3 * intervalMs)
  for (const id of [1, 2, 3]) await cluster.metadata.beat(id)
  cluster.metadata.kill(cluster.metadata.partition('orders', 0).leader)
  await world.run(3 * intervalMs)
  const { audit, sweeper } = cluster.brokers[cluster.metadata.partition('orders', 0).leader - 1]
  expect(audit.warnings(sweeper)).toEqual(twoSegments)
})

test.each([
  ['old', []],
  ['new', twoSegments],
])(
  'uploads at offsets that the leader has are compared with its %s records',
  async (value, expected) => {
    const { world, cluster, warnings } = await rollBack(1)
    cluster.pendingRecords = 20
    await cluster.startAudits().world.run(3 * intervalMs)
    expect(warnings()).toEqual([])
    await cluster.upload({ records: 20, value })
    await world.run(2 * intervalMs)
    expect(warnings()).toEqual(expected)
  },
)

test("a clone does not report its original's uploads", async () => {
  const world = new World()
  const original = await world.startCluster()
  const clone = original.clone()
  await original.upload({ value: 'old' })
  await world.run(3 * intervalMs)
  await clone.start().startAudits().world.run(twoRoundsMs)
  expect(clone.healthWarnings).toEqual([])
})

test('the warning ends with the topic', async () => {
  const { world, cluster, warnings } = await rollBack(1)
  await world.run(3 * twoRoundsMs)
  expect(warnings()).toEqual(twoSegments)
  await cluster.deleteTopic('orders')
  expect(warnings()).toEqual([])
})

test('a search that is denied waits as long as a sweep before its retry', async () => {
  const { world, cluster } = await rollBack(1)
  const listedAtMs = []
  cluster.interceptStore(async (call, method, key) => {
    if (method !== 'list' || !key.endsWith('/segments/')) return call()
    listedAtMs.push(world.clock.nowMs)
    throw new ObjectStoreError('denied', 'Access denied.')
  })
  cluster.deleteDelayMs = 100 * intervalMs
  await cluster.startAudits().world.run(10 * intervalMs)
  expect(listedAtMs).toHaveLength(1)
})
