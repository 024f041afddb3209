import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { LiveSegments } from '../src/cleanup/live-segments.ts'
import { findNewestManifest } from '../src/format/discovery.ts'
import { encodeJson } from '../src/format/document.ts'
import { newObjectName, parseKey } from '../src/format/keys.ts'
import { readManifest } from '../src/format/manifest.ts'
import { deleteDelayMs, outage, passThrough, twoRoundsMs, World } from './support/owning-cluster.ts'

async function withSegments(count: number, options = {}) {
  const world = new World(options)
  const cluster = await world.startCluster()
  await cluster.uploadSegments(count)
  return { world, cluster }
}

test('expired objects stay for the delete delay, and are deleted within twice that', async () => {
  const { world, cluster } = await withSegments(7)
  await world.run(twoRoundsMs)
  await cluster.upload({ startOffset: 35 })
  const keys = world.keys()
  await world.run(deleteDelayMs - 1)
  expect(world.keys()).toEqual(keys)
  await world.run(deleteDelayMs + 1)
  expect(world.keys()).toEqual(await cluster.liveKeys())
  expect(world.keys('.chunk')).toHaveLength(5)
})

test('an uncommitted upload stays until the next leader has uploaded its records (S9)', async () => {
  const { world, cluster } = await withSegments(1)
  await cluster.upload({ commits: false })
  await world.run(2 * twoRoundsMs)
  expect(world.keys()).toHaveLength(8)
  cluster.metadata.kill(1)
  await cluster.upload()
  await world.run(twoRoundsMs)
  expect(world.keys()).toEqual(await cluster.liveKeys())
})

test('a new leader finishes an interrupted deletion (KAFKA-15352)', async () => {
  const { world, cluster } = await withSegments(6)
  await cluster.upload({ startOffset: 60 })
  cluster.brokers[0].onStoreCall = (call, _, key) => (key.endsWith('.index') ? outage() : call())
  await world.run(twoRoundsMs)
  expect(cluster.problems).toContain('is down')
  cluster.metadata.kill(1)
  await world.run(twoRoundsMs)
  expect(world.keys()).toEqual(await cluster.liveKeys())
})

test("unknown keys and another cluster's objects stay (S9)", async () => {
  const { world, cluster } = await withSegments(1)
  const [manifest, chunk] = world.keys()
  const unknown = [`${chunk}.bak`, manifest.replace('/manifests/', '/manifests/old/manifests/')]
  for (const key of unknown) await world.bucket.put(key, [])
  const other = await world.startCluster()
  await other.upload()
  await cluster.deleteTopic()
  await world.run(2 * twoRoundsMs)
  expect(world.keys()).toEqual([...unknown, ...(await other.liveKeys())].toSorted())
  expect(cluster.warnings).toHaveLength(2)
})

test.each(['manifests', 'pages'])('unreadable %s block only their own partition', async kind => {
  const { world, cluster } = await withSegments(5)
  const segments = world.keys('/segments/')
  for (const key of world.keys(`/${kind}/`)) await world.bucket.delete(key)
  const otherId = await cluster.createTopic('other')
  await cluster.upload({ topic: 'other' })
  await cluster.setTiered(false, 'other')
  await world.run(twoRoundsMs)
  expect(world.keys(otherId)).toEqual([])
  expect(world.keys('/segments/')).toEqual(segments)
  expect(cluster.problems).toContain('does not exist')
})

test('while a topic is swept, a restore finds all of its data or none', async () => {
  const { world, cluster } = await withSegments(5)
  const { topicId } = cluster.log()
  const states = new Set()
  cluster.interceptStore(async call => {
    const newest = await findNewestManifest(world.bucket, [cluster.tier.id], topicId, 0)
    states.add(newest && `${newest.log.endOffset}/${world.keys('/segments/').length}`)
    return call()
  })
  await cluster.deleteTopic()
  await world.run(twoRoundsMs)
  expect([...states]).toEqual(['50/15', null])
})

test('a deleted topic is remembered until a round finds no late PUT', async () => {
  const { world, cluster } = await withSegments(1)
  const [key] = world.keys('.chunk')
  await cluster.deleteTopic()
  await world.run(twoRoundsMs)
  expect(world.keys()).toEqual([])
  await world.bucket.put(key, [])
  await world.run(twoRoundsMs)
  expect(world.keys()).toEqual([])
  expect(cluster.metadata.image.deletedTieredTopics.size).toBe(0)
})

test('a long log is listed only at its ends, and completely every 128 rounds', async () => {
  const { world, cluster } = await withSegments(0, { keysPerPage: 100 })
  cluster.segmentsPerPage = 25
  await cluster.uploadSegments(600)
  await world.run(2 * twoRoundsMs)
  const late = world.keys('.chunk')[400].replace(/-[\da-f]{16}\./, '-0123456789abcdef.')
  await world.bucket.put(late, [])
  await cluster.upload({ commits: false })
  await cluster.upload({ startOffset: 100 })
  await world.run(twoRoundsMs)
  const live = await cluster.liveKeys()
  expect(world.keys()).toEqual([...live, late].toSorted())
  await world.run(130 * deleteDelayMs)
  expect(world.keys()).toEqual(live)
})

test('idle partitions are swept less and less often, at 200 requests per second', async () => {
  const { world, cluster } = await withSegments(0)
  await cluster.createTopic('wide', 250)
  await cluster.setTiered(false, 'wide')
  const times: number[] = []
  cluster.interceptStore((call, _, key) => {
    if (/\/topics\/./.test(key)) times.push(world.clock.nowMs)
    return call()
  })
  await world.run(30 * deleteDelayMs)
  expect(times).toHaveLength(5 * 750)
  expect(times[749] - times[0]).toBeGreaterThanOrEqual((750 - 200) * 5)
})

test('an outage ends a round after a few requests', async () => {
  const { world, cluster } = await withSegments(0)
  await cluster.createTopic('wide', 50)
  await cluster.setTiered(false, 'wide')
  cluster.interceptStore((call, method) => (method === 'list' ? outage() : call()))
  await world.run(twoRoundsMs)
  expect(world.requests.filter(each => each.endsWith('/manifests/')).length).toBeLessThanOrEqual(16)
  expect(cluster.problems).toContain('is down')
})

test('the newest of 100,000 segments are checked without reading the other pages', async () => {
  const keyOf = (kind: string, sequence: number) =>
    `tier/${kind}/${newObjectName(sequence, 0, new Prng(sequence))}`
  const pages = Array.from({ length: 400 }, (_, at) => ({ key: keyOf('pages', 250 * (at + 1)) }))
  const { bucket } = new World()
  const last = Array.from({ length: 250 }, (_, at) => ({ key: keyOf('segments', 99_750 + at) }))
  await bucket.put(pages[399].key, [encodeJson('page', last)])
  const live = new LiveSegments(bucket, { pages, segments: [{ key: keyOf('segments', 100_000) }] })
  for (const sequence of [99_900, 100_000, 100_001])
    expect(await live.has(parseKey(keyOf('segments', sequence)))).toBe(sequence <= 100_000)
})

test('live segments are recognized in a listing that is out of order', async () => {
  const { world, cluster } = await withSegments(12)
  const { manifestKey } = await cluster.upload({ startOffset: 30 })
  const segments = new LiveSegments(world.bucket, await readManifest(world.bucket, manifestKey))
  const keys = world.keys('/segments/')
  const live = await cluster.liveKeys()
  for (let query = 0; query < 200; query++) {
    const key = keys[world.random.between(0, keys.length - 1)]
    expect(await segments.has(parseKey(key))).toBe(live.includes(key))
  }
})

test.each([1, 2, 3, 4])(
  'only live objects remain after a random history (S4, S9), seed %i',
  async seed => {
    const { world, cluster } = await withSegments(1, { seed })
    const { random } = world
    cluster.deleteDelayMs = 0
    cluster.interceptStore(call => (random.between(1, 30) === 1 ? outage() : call()))
    let logEndOffset = 0
    for (let step = 0; step < 60; step++) {
      const choice = random.between(1, 20)
      if (choice === 1) for (const isTiered of [false, true]) await cluster.setTiered(isTiered)
      const startOffset = choice < 5 ? random.between(0, cluster.log().endOffset) : 0
      const log = await cluster.upload({ startOffset, commits: random.between(1, 4) > 1 })
      logEndOffset = Math.max(logEndOffset, log.endOffset)
      if (step === 20 || step === 40) cluster.metadata.kill(step / 20)
      await world.run(random.between(0, 3_000))
      expect((await cluster.liveKeys()).filter(key => !world.bucket.objects.has(key))).toEqual([])
    }
    cluster.interceptStore(passThrough)
    // Disabling restarts the uploads at offset 0. A leader then catches up with its log.
    do await cluster.upload()
    while (cluster.log().endOffset < logEndOffset)
    await world.run(twoRoundsMs)
    expect(world.keys()).toEqual(await cluster.liveKeys())
  },
)
