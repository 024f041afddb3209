import { runToCompletion, sleepFor } from '@trimaran/common'
import { expect, test } from 'vitest'
import { tieredPartition, unavailable } from '@trimaran/test-support/replication/tiered-partition'

const properties = { 'remote.log.chunk.bytes': '4096' }

test.each([
  [3, { segments: 9, pages: 2, formats: ['1'] }],
  [4, { segments: 3, pages: 1, formats: ['2'] }],
])('at metadata format %i, small uploads write %j', async (formatVersion, expected) => {
  await using tiered = await tieredPartition({ properties })
  const { controller } = tiered.cluster
  controller.image = { ...controller.image, formatVersion }
  await tiered.configure({ 'retention.ms': '-1' })
  await tiered.fill(3)
  await tiered.deleteRecords(5)
  const objectsIn = folder => [...tiered.bucket.objects].filter(([key]) => key.includes(folder))
  const documents = [...objectsIn('/manifests/'), ...objectsIn('/pages/')]
  expect({
    segments: objectsIn('/segments/').length,
    pages: objectsIn('/pages/').length,
    formats: [...new Set(documents.map(([, bytes]) => String(Buffer.from(bytes)).split(' ')[2]))],
  }).toEqual(expected)
  expect((await tiered.uploaded()).offsets).toEqual([5, 6, 7, 8, 9, 10, 11, 12, 13, 14])
  expect(tiered.remote).toMatchObject({ segmentCount: 2, sizeBytes: 1700 })
})

test.each([
  ['with the next upload', 'append', 6000, ['5-10', '10-11']],
  ['after the recovery point if no upload comes', 'beginTransaction', 16_000, ['5-10']],
])('expired segments leave the manifest %s', async (_, write, waitMs, ranges) => {
  await using tiered = await tieredPartition({
    properties: { 'remote.log.recovery.point.ms': '14000' },
    configs: { 'retention.ms': '-1' },
  })
  await tiered.fill(1, { timestampMs: 1 })
  await tiered.fill(1)
  await tiered[write](7)
  await tiered.configure({ 'retention.ms': '600000' })
  expect(tiered.remote).toMatchObject({ startOffset: 5, sequence: 2 })
  await tiered.run(waitMs)
  expect(tiered.remote.sequence).toBe(3)
  expect((await tiered.uploaded()).ranges).toEqual(ranges)
})

test('the recovery point is unknown until records of unknown age are uploaded', async () => {
  await using tiered = await tieredPartition({ configs: { 'remote.storage.enable': 'false' } })
  const { reporter } = tiered.manager.tiering
  await tiered.append()
  // As after a restart, the record is older than the leader epoch, and its arrival was not seen.
  await tiered.change({ leader: 1 })
  tiered.intercept = unavailable
  await tiered.configure({ 'remote.storage.enable': 'true' })
  expect(reporter.metricsText()).toContain('\ntrimaran_tier_recovery_point_age_seconds +Inf')
  tiered.intercept = () => {}
  await tiered.run()
  await tiered.append()
  expect(runToCompletion(reporter.statusInSteps())).toMatchObject({
    isRecoveryPointUnknown: false,
    pendingBytes: 170,
  })
})

test('300 small uploads meet a recovery point of 8 s at 50 ms per request', async () => {
  await using tiered = await tieredPartition({
    properties: { ...properties, 'remote.log.recovery.point.ms': '8000' },
  })
  const { cluster } = tiered
  const { id: topicId } = await cluster.addTopic('wide', Array(300).fill([1]))
  cluster.setTopicConfig('wide', 'remote.storage.enable', 'true')
  await tiered.run()
  tiered.intercept = () => sleepFor(cluster.clock, 50)
  await Promise.all(
    Array.from({ length: 300 }, (_, partition) => tiered.append({}, { topicId, partition })),
  )
  await tiered.run(8000)
  expect(cluster.controller.image.remoteLogs.size).toBe(300)
})
