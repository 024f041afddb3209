import { runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { encodeManifest, readManifest } from '@trimaran/tiering/format/manifest'
import { describe, expect, test } from 'vitest'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const upTo = count => Array.from({ length: count }, (_, offset) => offset)
const keepLocal = { 'local.retention.bytes': '-1' }
const dropLocal = { 'local.retention.bytes': '0' }
const scrubbing = { 'log.scrub.initial.delay.ms': '0', 'log.scrub.interval.ms': '500' }
const sweeping = { 'remote.log.delete.delay.ms': '500' }

const keysOf = ({ bucket }, pattern) => [...bucket.objects.keys()].filter(key => pattern.test(key))
/** Returns a function that puts the objects back. */
function lose(tiered, pattern) {
  const { objects } = tiered.bucket
  const lost = keysOf(tiered, pattern).map(key => [key, objects.get(key)])
  expect(lost).not.toEqual([])
  for (const [key] of lost) objects.delete(key)
  return () => lost.forEach(entry => objects.set(...entry))
}
function corrupt(tiered, pattern) {
  for (const key of keysOf(tiered, pattern)) tiered.bucket.objects.get(key)[40] ^= 1
}
const failures = tiered => runToCompletion(tiered.manager.tiering.reporter.statusInSteps()).failures
const lostOffsets = tiered => tiered.manager.tiering.statusOf(tiered.name).lostOffsets
const verify = tiered => tiered.manager.tiering.audits.verify(tiered.name, 0)
const strays = (tiered, id) => [...tiered.cluster.logs.get(id).strayDirectories()]
const secondSegment = /segments\/0+2-/
const rejectUploads = (method, key) =>
  method === 'put' && /segments|manifests/.test(key) ? unavailable() : undefined

async function fetchError({ manager, name }, fetchOffset) {
  const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
  const partitions = [{ ...name, ...epochs, fetchOffset, maxBytes: 1000 }]
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1000 }
  const request = { ...limits, isolation: 'read_uncommitted', partitions }
  return (await manager.reads.fetch(request, { onClose: () => () => {} }))[0].errorCode
}

async function start({ isPacked = false, properties = {}, ...options }) {
  const chunkBytes = { 'remote.log.chunk.bytes': isPacked ? '4000' : '400' }
  const tiered = await tieredPartition({ ...options, properties: { ...chunkBytes, ...properties } })
  const { controller } = tiered.cluster
  if (isPacked && controller.image.formatVersion < 4)
    controller.commit([{ kind: 'formatVersion', version: 4 }])
  await tiered.fill(3)
  expect(keysOf(tiered, /\.index$/)).toHaveLength(isPacked ? 0 : 3)
  return tiered
}

/** Makes a controller that elects the successor that a leader names. */
async function followHandover(tiered, action) {
  let leader = tiered.image.leader
  tiered.cluster.controller.overrides.alterPartition = ({ partitions }) => {
    leader = partitions[0].successor ?? leader
    return { errorCode: 0, errorMessage: null, partitions: [] }
  }
  await action()
  delete tiered.cluster.controller.overrides.alterPartition
  await tiered.change({ leader })
}

describe.each([
  ['a chunk', /segments\/0+2-.*0\.chunk/, false],
  ['a packed segment', secondSegment, true],
  ['an index', /segments\/0+2-.*index/, false],
  ['a page', /pages/, false],
  ['the manifests', /manifests/, false],
  ['all objects', /topics/, false],
  ['all packed objects', /topics/, true],
])('the bucket loses %s', (_, pattern, isPacked) => {
  test.each([lose, corrupt])(
    'local retention waits for the new upload (%#)',
    async applyCorruption => {
      await using tiered = await start({ isPacked, configs: keepLocal, properties: sweeping })
      applyCorruption(tiered, pattern)
      tiered.intercept = rejectUploads
      await tiered.configure(dropLocal)
      expect(Math.max(...tiered.localStarts)).toBeLessThanOrEqual(5)
      expect(failures(tiered)).not.toEqual([])
      tiered.intercept = () => {}
      await tiered.run(6000)
      await tiered.fill(1)
      expect((await tiered.uploaded()).offsets).toEqual(upTo(20))
      expect(tiered.localStarts).toEqual([20, 20, 20])
      expect(failures(tiered)).toEqual([])
    },
  )

  test('the scrubber repairs an idle partition, and the replaced objects are swept', async () => {
    const properties = { ...scrubbing, ...sweeping }
    await using tiered = await start({ isPacked, configs: keepLocal, properties })
    const { length } = keysOf(tiered, /segments/)
    lose(tiered, pattern)
    await tiered.run(10_000)
    expect((await tiered.uploaded()).offsets).toEqual(upTo(15))
    expect(keysOf(tiered, /segments/)).toHaveLength(length)
    expect(failures(tiered)).toEqual([])
  })
})

test.each([false, true])(
  'a lost manifest is rebuilt from the segments (packed: %s)',
  async isPacked => {
    await using tiered = await start({ isPacked, properties: sweeping })
    lose(tiered, /manifests|pages/)
    await tiered.fill(1)
    expect((await tiered.uploaded()).offsets).toEqual(upTo(20))
  },
)

test('the lost manifest of an empty log is written again', async () => {
  await using tiered = await start({ properties: scrubbing })
  await tiered.deleteRecords(15)
  lose(tiered, /manifests/)
  await tiered.run()
  expect((await tiered.uploaded()).offsets).toEqual([])
})

test('a new replica gets a lost producer snapshot uploaded again', async () => {
  await using tiered = await start({ replicas: [1] })
  lose(tiered, /segments.*snapshot/)
  await tiered.change({ replicas: [1, 2] })
  expect(tiered.replica(2).logEndOffset).toBe(15)
  expect(keysOf(tiered, /segments.*snapshot/)).toHaveLength(1)
})

test.each([/manifests/, /topics/])(
  'a leader without data serves after the loss of %s',
  async lost => {
    await using tiered = await start({ replicas: [1] })
    lose(tiered, lost)
    await tiered.change({ leader: 2, replicas: [2], isr: [2], recovering: true })
    await tiered.fill(1)
    expect(tiered.remote).toMatchObject({ startOffset: 0, endOffset: 20 })
    expect(lostOffsets(tiered)).toBe(lost.source === 'topics' ? 15 : 0)
  },
)

test('a loss is reported across a failover, until the records are deleted', async () => {
  await using tiered = await start({})
  lose(tiered, secondSegment)
  expect((await verify(tiered)).badRanges).toMatchObject([{ fromOffset: 5, toOffset: 10 }])
  await tiered.run()
  await tiered.change({ leader: 2 })
  expect(failures(tiered)).toMatchObject([{ operation: 'integrity', isPersistent: true }])
  expect(tiered.manager.tiering.reporter.metricsText()).toContain('lost_offsets{topic="orders"} 5')
  await tiered.deleteRecords(10)
  expect(failures(tiered)).toEqual([])
  expect(keysOf(tiered, /losses/)).toEqual([])
})

test('objects that return after a rebuild are not swept, and verify lists them again', async () => {
  await using tiered = await start({ properties: sweeping })
  lose(tiered, /manifests|pages/)
  const restore = lose(tiered, /segments\/0+2-.*index/)
  await tiered.fill(2)
  expect(lostOffsets(tiered)).toBe(5)
  restore()
  await tiered.fill(3)
  await verify(tiered)
  await tiered.run()
  expect((await tiered.uploaded()).offsets).toEqual(upTo(40))
  expect(failures(tiered)).toEqual([])
})

async function withNewLeader(properties = {}) {
  const tiered = await start({ replicas: [1], configs: keepLocal, properties })
  tiered.replica(1).log.incrementLogStartOffset(5)
  await tiered.change({ replicas: [1, 2] })
  await tiered.change({ leader: 2, isr: [1, 2] })
  expect(tiered.localStarts).toEqual([5, 15])
  return tiered
}

test('a follower with the last copy becomes the leader and uploads it', async () => {
  await using tiered = await withNewLeader(scrubbing)
  lose(tiered, secondSegment)
  await followHandover(tiered, () => tiered.run())
  expect((await tiered.uploaded()).offsets).toEqual(upTo(15))
  expect(tiered.cluster.logs.get(2).missingPrefixes.all()).toEqual([])
})

test('the former leader has no warning once a lost chunk is uploaded again', async () => {
  await using tiered = await withNewLeader(scrubbing)
  lose(tiered, /segments\/0+2-.*0\.chunk/)
  await followHandover(tiered, () => tiered.run())
  await tiered.run()
  expect((await tiered.uploaded()).offsets).toEqual(upTo(15))
  expect(tiered.cluster.broker(2).replicas.warnings()).toEqual([])
})

test('the leader of an idle partition learns what its followers have deleted', async () => {
  await using tiered = await start({ configs: keepLocal })
  await tiered.configure({ ...keepLocal, 'local.retention.ms': '20000' })
  await tiered.run(25_000)
  expect(tiered.localStarts).toEqual([15, 15, 15])
  expect(tiered.leader.leading.followerProgress.map(each => each.logStartOffset)).toEqual([15, 15])
})

test('disabling keeps the records of the longest replica, and reports no loss', async () => {
  await using tiered = await withNewLeader()
  await followHandover(tiered, () => {
    tiered.cluster.controller.commit([{ kind: 'resetRemoteLogs', topicId: tiered.topic.id }])
    return tiered.configure({ 'remote.storage.enable': 'false' })
  })
  expect(tiered.leader).toMatchObject({ role: 'leader', logStartOffset: 5 })
  await followHandover(tiered, () => tiered.change({ leader: 2 }))
  expect(tiered.leader).toMatchObject({ role: 'leader', logStartOffset: 5 })
  expect(tiered.cluster.emitted.map(({ kind }) => kind)).not.toContain('replica.salvaged')
  const requests = JSON.stringify(
    tiered.cluster.controller.log.filter(({ kind }) => kind === 'alterPartition'),
  )
  expect(requests).toContain('"successor":1')
  expect(requests).not.toContain('damaged')
})

// A comparison would keep them if the topic was once compacted, because replicas then differ.
test('uploads that disabling gave up are swept unread, even after new ones', async () => {
  const properties = { 'remote.log.delete.delay.ms': '10000' }
  await using tiered = await start({ isPacked: true, configs: keepLocal, properties })
  const discarded = keysOf(tiered, /segments/)
  expect(discarded).toHaveLength(3)
  const read = []
  tiered.intercept = (method, key) => void (method === 'get' && read.push(key))
  tiered.cluster.controller.commit([{ kind: 'resetRemoteLogs', topicId: tiered.topic.id }])
  await tiered.configure({})
  await tiered.fill(1)
  expect(keysOf(tiered, /segments/)).toEqual(expect.arrayContaining(discarded))
  // The reset has sequence number 4, so this upload came after it, and must be compared.
  const later = discarded[0].replace(/(segments\/0+)1-/, (_, prefix) => `${prefix}5-`)
  await tiered.bucket.put(later, [tiered.bucket.objects.get(discarded[0])])
  await tiered.change({ leader: 2 })
  await tiered.run(40_000)
  expect(read).toContain(later)
  expect((await tiered.uploaded()).offsets).toEqual(upTo(20))
  expect(discarded.filter(key => tiered.bucket.objects.has(key) || read.includes(key))).toEqual([])
})

test('after disabling, a replica that ends where the leader starts keeps its records', async () => {
  await using tiered = await withNewLeader()
  tiered.cluster.unreachable.add(1)
  await tiered.change({ leader: -1, isr: [2] })
  await tiered.change({ leader: 2 })
  // Tiering may be enabled and disabled again before anything is uploaded.
  const reset = { kind: 'resetRemoteLogs', topicId: tiered.topic.id }
  tiered.cluster.controller.commit([reset, reset])
  await tiered.configure({ 'remote.storage.enable': 'false' })
  tiered.cluster.unreachable.delete(1)
  await followHandover(tiered, async () => {
    await tiered.run()
    await tiered.change({ isr: [1, 2] })
  })
  expect(tiered.leader).toMatchObject({ role: 'leader', logStartOffset: 5 })
  expect(strays(tiered, 1)).toEqual([])
})

test('a follower that lags behind the local start at the disabling reports no loss', async () => {
  await using tiered = await start({ replicas: [1, 2], configs: keepLocal })
  tiered.cluster.unreachable.add(2)
  await tiered.change({ isr: [1] })
  await tiered.fill(2)
  tiered.leader.log.incrementLogStartOffset(20)
  tiered.cluster.controller.commit([{ kind: 'resetRemoteLogs', topicId: tiered.topic.id }])
  await tiered.configure({ 'remote.storage.enable': 'false' })
  tiered.cluster.unreachable.delete(2)
  await tiered.run()
  const truncations = tiered.cluster.emitted.filter(({ kind }) => kind === 'log.truncated')
  expect(truncations).toMatchObject([{ facts: { reason: 'behind', to: 20, records: 15 } }])
})

test('a replica that was down during the disabling also defers to longer logs', async () => {
  await using tiered = await withNewLeader()
  const { tiering } = tiered.manager
  tiering.onRemoteLogsChange = () => {}
  tiered.cluster.controller.commit([{ kind: 'resetRemoteLogs', topicId: tiered.topic.id }])
  await tiered.configure({ 'remote.storage.enable': 'false' })
  tiering.onHosted(tiered.leader)
  const { missingPrefixes } = tiered.cluster.logs.get(2)
  expect(missingPrefixes.get(tiered.leader.log)).toMatchObject({ toOffset: 15, isTiered: true })
})

test.each([false, true])('a removed replica waits for the bucket (loss: %s)', async isLost => {
  await using tiered = await withNewLeader()
  const { log } = tiered.replica(1)
  if (isLost) lose(tiered, secondSegment)
  tiered.intercept = unavailable
  await tiered.change({ replicas: [2], isr: [2] })
  expect(log.isClosed).toBe(false)
  tiered.intercept = () => {}
  await tiered.run()
  expect(log.isClosed).toBe(true)
  expect(strays(tiered, 1)).toHaveLength(isLost ? 1 : 0)
})

test('an unclean leader keeps the records that the bucket has lost', async () => {
  await using tiered = await start({ replicas: [1], configs: keepLocal })
  lose(tiered, secondSegment)
  await tiered.change({ leader: 1, recovering: true })
  expect((await tiered.uploaded()).offsets).toEqual(upTo(15))
})

test.each([
  ['uploads lost chunks', /segments\/0+2-.*chunk/, 0],
  ['quarantines what it cannot upload', secondSegment, 1],
])('a follower that restarts its log %s', async (_, pattern, strayCount) => {
  await using tiered = await start({ replicas: [1, 2], configs: keepLocal })
  tiered.cluster.unreachable.add(2)
  await tiered.change({ leader: 1, isr: [1] })
  await tiered.fill(1)
  tiered.leader.log.incrementLogStartOffset(20)
  lose(tiered, pattern)
  tiered.cluster.unreachable.clear()
  await tiered.run(4000)
  expect(tiered.localStarts).toEqual([20, 20])
  expect(strays(tiered, 2)).toHaveLength(strayCount)
  expect((await verify(tiered)).badRanges).toHaveLength(strayCount)
})

test('a hung store keeps uploaded segments on disk, but DeleteRecords frees them', async () => {
  await using tiered = await start({ configs: keepLocal })
  const outage = Promise.withResolvers()
  tiered.intercept = () => outage.promise
  await tiered.configure(dropLocal)
  expect(tiered.localStarts).toEqual([0, 0, 0])
  await tiered.deleteRecords(10)
  expect([1, 2, 3].map(id => tiered.replica(id).log.sizeBytes)).toEqual([850, 850, 850])
  outage.resolve()
  await tiered.run()
  expect(tiered.localStarts).toEqual([15, 15, 15])
})

test('each replica confirms a packed segment with one GET request', async () => {
  await using tiered = await start({ isPacked: true, configs: keepLocal })
  const calls = []
  tiered.intercept = (method, key) => void (key.includes('/segments/') && calls.push(method))
  await tiered.configure(dropLocal)
  expect(calls).toEqual(Array(9).fill('get'))
})

test('the lost backups of an idle cluster are written again', async () => {
  const configs = { 'remote.storage.enable': 'false', 'cleanup.policy': 'compact' }
  const properties = { 'remote.log.recovery.point.ms': '1000' }
  await using tiered = await tieredPartition({ configs, properties })
  const record = { key: new Uint8Array(1), value: new Uint8Array(1), headers: [], timestampMs: 1 }
  await tiered.append({ records: [record] })
  await tiered.run()
  const patterns = [/backups\/topics.*chunk/, /backups\/metadata.*snapshot/]
  for (const pattern of patterns) lose(tiered, pattern)
  await tiered.run(6000)
  for (const pattern of patterns) expect(keysOf(tiered, pattern)).toHaveLength(1)
})

test('a lost local producer snapshot is restored from the bucket', async () => {
  await using tiered = await tieredPartition({ replicas: [1] })
  const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0 }
  await tiered.append(producer)
  await tiered.fill(1)
  const { log } = tiered.leader
  const { disk } = log.fileState.context
  // The state after a restart without the snapshots.
  for (const name of disk.list(log.directory))
    if (name.endsWith('.snapshot')) disk.removeFile(`${log.directory}/${name}`)
  expect(log.fileState.producers.expire(Number.MAX_SAFE_INTEGER, 0)).toBe(1)
  tiered.intercept = (method, key) =>
    method === 'get' && key.endsWith('.snapshot') ? unavailable() : undefined
  tiered.manager.tiering.onHosted(tiered.leader)
  expect((await tiered.append(producer)).errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
  // The upload waits, because its snapshot would lack the producer.
  await tiered.fill(1)
  expect(tiered.remote.endOffset).toBe(6)
  expect(failures(tiered)).toContainEqual(expect.objectContaining({ operation: 'bootstrap' }))
  tiered.intercept = () => {}
  await tiered.run()
  expect(await tiered.append(producer)).toMatchObject({ errorCode: 0, baseOffset: 0 })
  expect(failures(tiered)).toEqual([])
  expect(tiered.remote.endOffset).toBe(11)
  await tiered.change({ replicas: [1, 2] })
  expect(tiered.replica(2).log.producer(9)).toBeDefined()
  // A truncation reloads the producer state from the disk.
  tiered.cluster.unreachable.add(2)
  await tiered.change({ replicas: [1, 2], isr: [1, 2] })
  await tiered.append({ ...producer, producerId: 10 })
  log.truncateTo(11)
  expect(await tiered.append(producer)).toMatchObject({ errorCode: 0, baseOffset: 0 })
})

test('an unreferenced segment is kept while the listed copy of its records is lost', async () => {
  await using tiered = await start({ isPacked: true, properties: sweeping })
  const { objects } = tiered.bucket
  const [key] = keysOf(tiered, secondSegment)
  const copyKey = key.replace(/(segments\/0+)2-/, (_, prefix) => `${prefix}3-`)
  await tiered.bucket.put(copyKey, [objects.get(key)])
  const restore = lose(tiered, secondSegment)
  await tiered.fill(1)
  await tiered.run(8000)
  expect(objects.has(copyKey)).toBe(true)
  restore()
  await tiered.fill(1)
  await tiered.run(8000)
  expect(objects.has(copyKey)).toBe(false)
})

test.each([1, 2])('intact replica %i accepts new producers during a store outage', async leader => {
  await using tiered = await withNewLeader()
  await tiered.change({ leader })
  tiered.intercept = unavailable
  tiered.manager.tiering.onHosted(tiered.leader)
  await tiered.run(100)
  const producer = { producerId: 9, producerEpoch: 0, baseSequence: 0 }
  expect((await tiered.append(producer)).errorCode).toBe(0)
})

test('a briefly missing object does not quarantine a replica', async () => {
  await using tiered = await withNewLeader()
  const { log } = tiered.replica(1)
  const restore = lose(tiered, secondSegment)
  tiered.cluster.changePartition(tiered.topic, 0, { replicas: [2], isr: [2] })
  await tiered.run(300)
  restore()
  await tiered.run()
  expect(log.isClosed).toBe(true)
  expect(strays(tiered, 1)).toEqual([])
})

test.each([false, true])('objects that return are found again (packed: %s)', async isPacked => {
  await using tiered = await start({ isPacked, properties: sweeping })
  const { manifestKey } = tiered.remote
  const restoreSegments = lose(tiered, /segments|pages/)
  const restoreManifests = lose(tiered, /manifests/)
  await tiered.fill(3)
  expect(lostOffsets(tiered)).toBe(15)
  // Only the old manifest could identify segments in an inherited tier.
  restoreManifests()
  await tiered.fill(1)
  await tiered.run(8000)
  expect(tiered.bucket.objects.has(manifestKey)).toBe(true)
  restoreSegments()
  await tiered.run(30_000)
  expect((await tiered.uploaded()).offsets).toEqual(upTo(35))
  expect(failures(tiered)).toEqual([])
  expect(keysOf(tiered, /manifests/)).toHaveLength(1)
})

test('after disabling, consumers do not skip the records that only one replica has', async () => {
  await using tiered = await withNewLeader()
  const warnings = id => tiered.cluster.broker(id).replicas.warnings()
  await followHandover(tiered, async () => {
    tiered.cluster.controller.commit([{ kind: 'resetRemoteLogs', topicId: tiered.topic.id }])
    await tiered.configure({ 'remote.storage.enable': 'false' })
    expect(await fetchError(tiered, 5)).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  })
  expect(warnings(1)).toEqual([])
  expect(warnings(2)).toEqual([expect.stringContaining('under-replicated')])
  tiered.cluster.unreachable.add(1)
  await tiered.change({ leader: 2, isr: [2] })
  expect(await fetchError(tiered, 4)).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  expect(await fetchError(tiered, 5)).toBe(errorCodes.OFFSET_NOT_AVAILABLE)
  expect(await fetchError(tiered, 15)).toBe(errorCodes.NONE)
  await tiered.deleteRecords(15)
  expect(await fetchError(tiered, 5)).toBe(errorCodes.OFFSET_OUT_OF_RANGE)
  expect(warnings(2)).toEqual([expect.stringContaining('their followers are out of sync')])
})

test('a new replica does not give up a briefly missing producer snapshot', async () => {
  await using tiered = await start({ isPacked: true, replicas: [1] })
  await tiered.append({ producerId: 9, producerEpoch: 0, baseSequence: 0 })
  await tiered.roll()
  const restore = lose(tiered, /segments/)
  tiered.cluster.changePartition(tiered.topic, 0, { replicas: [1, 2] })
  await tiered.run(500)
  restore()
  await tiered.run()
  expect(tiered.replica(2).log.producer(9)).toBeDefined()
})

test.each([[[17, 18]], [[15, 18]]])(
  'a small upload with the compacted offsets %j survives its manifest',
  async offsets => {
    await using tiered = await start({ isPacked: true, properties: scrubbing })
    for (const offset of offsets) await tiered.appendCompacted(offset)
    await tiered.roll()
    await tiered.run()
    expect(tiered.localStarts).toEqual([19, 19, 19])
    lose(tiered, /manifests|pages/)
    await tiered.run(30_000)
    expect((await tiered.uploaded()).offsets).toEqual([...upTo(15), ...offsets])
  },
)

test('a leader with fewer records than a lost segment does not keep uploading them', async () => {
  await using tiered = await start({ configs: keepLocal, properties: scrubbing })
  const { manifestKey } = tiered.remote
  const manifest = await readManifest(tiered.bucket, manifestKey)
  manifest.segments.at(-1).sizeBytes++
  await tiered.bucket.put(manifestKey, [encodeManifest(manifest)])
  lose(tiered, /segments\/0+3-.*index/)
  await tiered.run(30_000)
  expect(keysOf(tiered, /segments\/0+4-.*index/)).toHaveLength(1)
  expect(JSON.stringify(failures(tiered))).toContain('Elect another leader')
  expect(runToCompletion(tiered.manager.tiering.reporter.statusInSteps()).failures).toContainEqual(
    expect.objectContaining({ reason: 'incompleteLog', isPersistent: true }),
  )
})

test('a lost object does not make local retention delete part of the compacted segments', async () => {
  await using tiered = await start({ configs: keepLocal })
  tiered.replica(2).log.fileState.firstDirtyOffset = 12
  lose(tiered, secondSegment)
  tiered.intercept = rejectUploads
  await tiered.configure(dropLocal)
  expect(tiered.localStarts).toEqual([5, 0, 5])
})
