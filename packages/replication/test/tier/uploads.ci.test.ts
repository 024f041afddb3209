import { ClusterError, runToCompletion } from '@trimaran/common'
import { remoteEpochsMax } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { describe, expect, test, vi } from 'vitest'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'
import { Uploads } from '../../src/tier/uploads.ts'

const upTo = count => Array.from({ length: count }, (_, offset) => offset)
const segmentBytes = 5 * 170

describe('uploads', () => {
  test('sealed segments are uploaded in pages, and then deleted on every replica', async () => {
    await using tiered = await tieredPartition()
    await tiered.fill(5)
    await tiered.append()
    expect((await tiered.uploaded()).offsets).toEqual(upTo(25))
    expect(tiered.remote).toMatchObject({
      endOffset: 25,
      segmentCount: 5,
      sizeBytes: 5 * segmentBytes,
    })
    expect(tiered.localStarts).toEqual([25, 25, 25])
    expect(await tiered.append()).toMatchObject({ logStartOffset: 0 })
  })

  test('an outage deletes nothing, is reported, and uploads resume (S5, Aiven 820)', async () => {
    await using tiered = await tieredPartition()
    tiered.intercept = unavailable
    await tiered.fill(2)
    const { tiering } = tiered.manager
    expect(tiered.localStarts).toEqual([0, 0, 0])
    expect(tiering.statusOf(tiered.name)).toMatchObject({
      lagSegments: 2,
      lagBytes: 2 * segmentBytes,
    })
    expect(tiering.statusOf(tiered.name).pendingAgeMs).toBeGreaterThan(3000)
    expect(tiering.context.monitor.problems).toContainEqual(
      expect.objectContaining({ operation: 'upload', reason: 'unavailable' }),
    )
    tiered.intercept = () => {}
    await tiered.run()
    expect(tiered.localStarts).toEqual([10, 10, 10])
    expect(tiering.statusOf(tiered.name)).toMatchObject({ lagSegments: 0, pendingAgeMs: 0 })
    expect(tiering.context.monitor.problems.filter(each => each.operation === 'upload')).toEqual([])
  })

  test('an upload completes even if no attempt can store all of its chunks', async () => {
    await using tiered = await tieredPartition({ properties: { 'remote.log.chunk.bytes': '1' } })
    let puts = 0
    tiered.intercept = (_, key) =>
      key.endsWith('.chunk') && ++puts % 4 === 0 ? unavailable() : null
    await tiered.fill(1)
    expect((await tiered.uploaded()).offsets).toEqual(upTo(5))
  })

  test('a commit with an unknown outcome deletes nothing, and is repeated unchanged', async () => {
    await using tiered = await tieredPartition()
    const { overrides } = tiered.cluster.controller
    const proposed = []
    overrides.commitRemoteLog = ({ log }) => {
      proposed.push(log.manifestKey)
      throw new ClusterError('RPC_TIMEOUT', 'no response')
    }
    await tiered.fill(1)
    expect(tiered.localStarts).toEqual([0, 0, 0])
    delete overrides.commitRemoteLog
    await tiered.run()
    expect(proposed.length).toBeGreaterThan(1)
    expect([...new Set(proposed)]).toEqual([tiered.remote.manifestKey])
  })

  test('a deposed leader writes to other keys than its successor (Redpanda 3272)', async () => {
    await using tiered = await tieredPartition()
    const { promise, resolve } = Promise.withResolvers()
    tiered.intercept = (method, key) =>
      method === 'put' && key.includes('/manifests/') ? promise : null
    await tiered.fill(1)
    tiered.intercept = () => {}
    await tiered.change({ leader: 2 })
    const committed = tiered.remote
    resolve()
    await tiered.run()
    expect(tiered.remote).toBe(committed)
    expect(
      [...tiered.bucket.objects.keys()].filter(key => key.includes('/manifests/')),
    ).toHaveLength(2)
    expect((await tiered.uploaded()).offsets).toEqual(upTo(5))
  })

  test('a leader with other segment boundaries continues without a gap (Redpanda 1791)', async () => {
    await using tiered = await tieredPartition()
    await tiered.append()
    await tiered.roll([1])
    await tiered.change({ leader: 2 })
    await tiered.fill(1)
    expect(await tiered.uploaded()).toMatchObject({ ranges: ['0-1', '1-6'], offsets: upTo(6) })
  })

  test('the first upload reaches the start of every follower', async () => {
    await using tiered = await tieredPartition({ configs: { 'remote.storage.enable': 'false' } })
    await tiered.fill(3)
    tiered.replica(2).log.incrementLogStartOffset(10)
    await tiered.append()
    await tiered.configure({ 'remote.storage.enable': 'true' })
    expect((await tiered.uploaded()).ranges).toEqual(['0-10', '10-15'])
  })

  test('an open transaction is not uploaded, and its abort is stored with it (Redpanda 5381)', async () => {
    await using tiered = await tieredPartition()
    await tiered.beginTransaction(7)
    await tiered.roll()
    expect(tiered.remote).toBeUndefined()
    await tiered.endTransaction(7, false)
    await tiered.run()
    expect((await tiered.uploaded()).aborted).toEqual([
      [{ producerId: 7, firstOffset: 0, lastOffset: 1 }],
    ])
    expect(tiered.remote.abortedProducerIds).toEqual([7])
  })

  test.each([
    ['a quiet topic (KAFKA-15047)', {}],
    ['a timestamp in nanoseconds (KAFKA-20609)', { timestampMs: 2 ** 60 }],
  ])('%s meets the recovery point, and leaves the disk by age', async (_, options) => {
    await using tiered = await tieredPartition({
      properties: { 'remote.log.recovery.point.ms': '4000' },
      configs: { 'local.retention.bytes': '-1', 'local.retention.ms': '6000' },
    })
    await tiered.append(options)
    await tiered.run(4000)
    expect(tiered.remote.endOffset).toBe(1)
    expect(tiered.leader.log.segmentCount).toBe(1)
    expect(tiered.localStarts).toEqual([0, 0, 0])
    await tiered.run(3000)
    expect(tiered.localStarts).toEqual([1, 1, 1])
  })

  test('a full disk is freed ahead of local retention, but only of confirmed records (S5)', async () => {
    await using tiered = await tieredPartition({
      replicas: [1],
      configs: { 'local.retention.bytes': '-1' },
    })
    await tiered.fill(1)
    await tiered.append()
    tiered.intercept = unavailable
    const { log } = tiered.leader
    Object.defineProperty(log, 'diskCapacity', {
      value: { ...log.diskCapacity, isLow: true, state: 'full' },
    })
    await tiered.run(10_000)
    expect(tiered.localStarts).toEqual([0])
    tiered.intercept = method => (method === 'put' ? unavailable() : undefined)
    await tiered.run()
    expect(tiered.localStarts).toEqual([5])
    tiered.intercept = () => {}
    await tiered.run()
    expect(tiered.localStarts).toEqual([6])
  })

  test.each([
    ['a failover', { leader: 2 }],
    ['a new epoch of the same leader', { leader: 1 }],
  ])('%s neither postpones nor advances the upload of the active segment', async (_, change) => {
    const properties = { 'remote.log.recovery.point.ms': '20000' }
    await using tiered = await tieredPartition({ properties })
    await tiered.append()
    await tiered.run(5000)
    await tiered.change(change)
    expect(tiered.remote).toBeUndefined()
    expect(tiered.manager.tiering.statusOf(tiered.name).pendingAgeMs / 1000).toBeCloseTo(7, 0)
    await tiered.run(4000)
    expect(tiered.remote.endOffset).toBe(1)
  })

  test('a new leader uploads at once what it copied just before it joined the ISR', async () => {
    await using tiered = await tieredPartition()
    tiered.cluster.unreachable.add(2)
    await tiered.change({ isr: [1, 3] })
    await tiered.append()
    tiered.cluster.unreachable.clear()
    await tiered.run(4000)
    expect(tiered.image.isr).toContain(2)
    await tiered.change({ leader: 2 })
    expect(tiered.remote.endOffset).toBe(1)
  })

  test('a follower that leaves the ISR during an outage still knows the age of its records', async () => {
    const properties = { 'remote.log.recovery.point.ms': '4000' }
    await using tiered = await tieredPartition({ properties })
    tiered.intercept = unavailable
    await tiered.append()
    await tiered.run(20_000)
    tiered.cluster.unreachable.add(2)
    await tiered.change({ isr: [1, 3] })
    tiered.cluster.unreachable.clear()
    await tiered.change({ leader: 2, isr: [1, 2, 3] })
    expect(tiered.manager.tiering.statusOf(tiered.name).pendingAgeMs).toBeGreaterThan(23_000)
  })

  test('the copy quota limits uploads, and can be raised while they wait', async () => {
    const key = 'remote.log.manager.copy.max.bytes.per.second'
    await using tiered = await tieredPartition({ properties: { [key]: '10' } })
    await tiered.fill(2)
    expect(tiered.remote).toBeUndefined()
    tiered.cluster.controller.commit([
      { kind: 'config', resourceType: 'broker', resourceName: '', key, value: '100000' },
    ])
    await tiered.run()
    expect(tiered.remote.endOffset).toBe(10)
  })

  test('remote.log.copy.disable stops uploads, and keeps the later records on disk', async () => {
    await using tiered = await tieredPartition()
    await tiered.fill(1)
    await tiered.configure({ 'remote.log.copy.disable': 'true' })
    await tiered.fill(1)
    expect(tiered.remote.endOffset).toBe(5)
    expect(tiered.localStarts).toEqual([5, 5, 5])
  })

  test('remote.copy.lag.bytes keeps the newest segments local, until it is lowered', async () => {
    await using tiered = await tieredPartition({
      properties: { 'remote.log.recovery.point.ms': '1000' },
    })
    await tiered.configure({
      'remote.copy.lag.ms': `${Number.MAX_SAFE_INTEGER}`,
      'remote.copy.lag.bytes': `${2 * segmentBytes}`,
    })
    await tiered.fill(3)
    await tiered.run()
    expect(tiered.remote.endOffset).toBe(5)
    expect(tiered.localStarts).toEqual([5, 5, 5])
    await tiered.configure({ 'remote.copy.lag.bytes': '0' })
    await tiered.run()
    expect(tiered.remote.endOffset).toBe(15)
  })

  test('remote.copy.lag.ms delays the upload of a sealed segment', async () => {
    await using tiered = await tieredPartition()
    await tiered.fill(1)
    await tiered.configure({ 'remote.copy.lag.ms': '8000', 'remote.copy.lag.bytes': '1000000' })
    await tiered.fill(1)
    expect(tiered.remote.endOffset).toBe(5)
    await tiered.run(8000)
    expect(tiered.remote.endOffset).toBe(10)
  })

  test('an upload counts as pending from the end of its copy lag', async () => {
    const properties = { 'remote.log.manager.copy.max.bytes.per.second': '1' }
    await using tiered = await tieredPartition({ properties })
    await tiered.configure({ 'remote.copy.lag.ms': '8000', 'remote.copy.lag.bytes': '1000000' })
    await tiered.fill(1)
    const { reporter } = tiered.manager.tiering
    expect(runToCompletion(reporter.statusInSteps())).toMatchObject({
      pendingBytes: 0,
      pendingAgeMs: 0,
    })
    await tiered.run(15_000)
    const { pendingBytes, pendingAgeMs } = runToCompletion(reporter.statusInSteps())
    const replica = reporter.replicaStatus(tiered.name)
    expect(pendingBytes).toBe(segmentBytes)
    expect(pendingAgeMs).toBeGreaterThan(5000)
    expect(pendingAgeMs).toBeLessThan(replica.pendingAgeMs - 5000)
    expect(replica.isExemptFromRecoveryPoint).toBe(true)
  })

  test('the metadata keeps only the newest leader epochs', async () => {
    await using tiered = await tieredPartition({ replicas: [1] })
    for (let epoch = 0; epoch < remoteEpochsMax + 2; epoch++) {
      await tiered.append()
      tiered.cluster.changePartition(tiered.topic, 0, { leader: 1 })
    }
    await tiered.roll()
    expect(tiered.remote.epochs).toHaveLength(remoteEpochsMax)
    expect(tiered.leader.endOffsetForEpoch(100)).toEqual({ epoch: 100, endOffset: 101 })
    expect(tiered.leader.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 2 })
  })
})

describe('total retention', () => {
  test('retention.bytes counts each committed segment once (KAFKA-17062)', async () => {
    const configs = {
      'retention.bytes': String(3 * segmentBytes),
      'local.retention.bytes': String(2 * segmentBytes),
    }
    await using tiered = await tieredPartition({ configs })
    await tiered.fill(2)
    tiered.intercept = (method, key) =>
      method === 'put' && key.includes('/manifests/') ? unavailable() : null
    await tiered.fill(1)
    await tiered.change({ leader: 2 })
    expect(tiered.leader.logStartOffset).toBe(0)
    tiered.intercept = () => {}
    await tiered.fill(3)
    expect(tiered.leader.logStartOffset).toBe(15)
    expect((await tiered.uploaded()).ranges).toEqual(['15-20', '20-25', '25-30'])
    const deletions = tiered.cluster.emitted.filter(({ kind }) => kind === 'segments.deleted')
    expect(new Set(deletions.map(({ facts }) => facts.reason))).toEqual(new Set(['size']))
  })

  test('retention.ms stops at the first segment with a recent record', async () => {
    await using tiered = await tieredPartition({
      configs: { 'retention.ms': '-1', 'local.retention.bytes': String(segmentBytes) },
    })
    await tiered.fill(1, { timestampMs: 1 })
    await tiered.fill(1)
    await tiered.fill(2, { timestampMs: 1 })
    await tiered.configure({ 'retention.ms': '600000' })
    expect(tiered.leader.logStartOffset).toBe(5)
    const deletions = tiered.cluster.emitted.filter(({ kind }) => kind === 'segments.deleted')
    expect(deletions).toMatchObject([{ facts: { reason: 'time', records: 5 } }])
  })

  test('a deletion by retention.ms is not attributed to a nearly reached size limit', async () => {
    const configs = { 'retention.ms': '-1', 'retention.bytes': String(3 * segmentBytes - 1) }
    await using tiered = await tieredPartition({ configs })
    await tiered.fill(2, { timestampMs: 1 })
    await tiered.fill(1)
    await tiered.configure({ 'retention.ms': '600000' })
    const deletions = tiered.cluster.emitted.filter(({ kind }) => kind === 'segments.deleted')
    expect(deletions).toMatchObject([{ facts: { reason: 'time', records: 10 } }])
  })

  test('expired records leave the disk during an outage (KAFKA-19952)', async () => {
    await using tiered = await tieredPartition({ configs: { 'retention.ms': '8000' } })
    await tiered.fill(1)
    tiered.intercept = () => new Promise(() => {})
    await tiered.fill(2)
    await tiered.run(8000)
    expect(tiered.leader.logStartOffset).toBe(15)
    expect([1, 2, 3].map(id => tiered.replica(id).sizeBytes)).toEqual([0, 0, 0])
  })

  test('many expired partitions share a limited number of controller requests', async () => {
    await using tiered = await tieredPartition()
    const { cluster } = tiered
    const { id: topicId } = await cluster.addTopic('wide', Array(100).fill([1]))
    cluster.setTopicConfig('wide', 'remote.storage.enable', 'true')
    await tiered.run()
    for (const partition of upTo(100)) await tiered.append({}, { topicId, partition })
    const { controller } = cluster
    const { promise, reject } = Promise.withResolvers()
    controller.overrides.advanceRemoteStart = () => promise
    cluster.setTopicConfig('wide', 'retention.ms', '1')
    await tiered.run()
    expect(controller.count('advanceRemoteStart')).toBe(32)
    delete controller.overrides.advanceRemoteStart
    reject(new ClusterError('RPC_TIMEOUT', 'no response'))
    await tiered.run()
    const starts = upTo(100).map(at => tiered.manager.partition(topicId, at).logStartOffset)
    expect(starts).toEqual(Array(100).fill(1))
  })

  test('local retention continues while a commit of the start offset is outstanding', async () => {
    const configs = { 'retention.ms': '-1', 'local.retention.bytes': '-1' }
    await using tiered = await tieredPartition({ replicas: [1], configs })
    await tiered.fill(2, { timestampMs: 1 })
    tiered.cluster.controller.overrides.advanceRemoteStart = () => new Promise(() => {})
    await tiered.configure({ 'retention.ms': '600000', 'local.retention.ms': '-1' })
    expect(tiered.localStarts).toEqual([0])
    await tiered.configure({ 'local.retention.bytes': '0' })
    expect(tiered.localStarts).toEqual([10])
  })

  test('the start offset is committed first, and survives a failover (KAFKA-15352)', async () => {
    await using tiered = await tieredPartition()
    await tiered.fill(3)
    tiered.intercept = unavailable
    expect(await tiered.deleteRecords(7)).toEqual({ errorCode: errorCodes.NONE, lowWatermark: 7 })
    await tiered.change({ leader: 2 })
    expect(tiered.leader.logStartOffset).toBe(7)
    tiered.intercept = () => {}
    await tiered.run()
    expect((await tiered.uploaded()).ranges).toEqual(['5-10', '10-15'])
  })

  test.each([
    ['is lost', ['missing']],
    ['was replaced during the check', []],
  ])('a missing manifest that %s causes the problems %j', async (situation, reasons) => {
    await using tiered = await tieredPartition()
    await tiered.fill(2)
    const { remote, leader } = tiered
    const fail = vi.spyOn(tiered.manager.tiering.context.monitor, 'fail')
    const { retention } = new Uploads({}, tiered.manager.tiering.context, async () => {
      // The ownership check waits for metadata that is as new as the bucket.
      if (situation !== 'is lost') leader.remote = { ...remote, sequence: remote.sequence + 1 }
    }).leaderOf(leader)
    tiered.bucket.objects.delete(remote.manifestKey)
    await retention.expireRemoteSegments()
    expect(fail.mock.calls.map(([, , error]) => error.reason)).toEqual(reasons)
  })

  test('DeleteRecords lets uploads continue after the manifest was lost', async () => {
    await using tiered = await tieredPartition()
    await tiered.fill(1)
    tiered.bucket.objects.delete(tiered.remote.manifestKey)
    // Without a listing, the manifest cannot be rebuilt.
    tiered.intercept = method => (method === 'list' ? unavailable() : undefined)
    await tiered.fill(1)
    expect(tiered.localStarts).toEqual([5, 5, 5])
    await tiered.deleteRecords(5)
    expect((await tiered.uploaded()).ranges).toEqual(['5-10'])
  })
})

test('DeleteRecords waits for a follower that may still serve the records from the tier (P14)', async () => {
  await using tiered = await tieredPartition({ replicas: [1, 2] })
  await tiered.fill(2)
  await tiered.append()
  expect(await tiered.deleteRecords(1)).toEqual({ errorCode: 0, lowWatermark: 1 })
  tiered.cluster.unreachable.add(2)
  expect(await tiered.deleteRecords(3)).toMatchObject({ errorCode: errorCodes.REQUEST_TIMED_OUT })
  tiered.cluster.unreachable.clear()
  await tiered.run(4000)
  expect(await tiered.deleteRecords(3)).toEqual({ errorCode: 0, lowWatermark: 3 })
})
