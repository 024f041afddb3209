import { expect, test } from 'vitest'
import { tieredPartition } from '../support/tiered-partition.ts'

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
