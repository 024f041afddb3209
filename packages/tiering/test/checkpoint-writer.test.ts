import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test, vi } from 'vitest'
import { CheckpointWriter } from '../src/backup/checkpoint-writer.ts'
import {
  checkpointsPrefix,
  decodeCheckpoints,
  encodeCheckpoints,
} from '../src/backup/checkpoints.ts'

const key = `${checkpointsPrefix('tier')}1`
const earlier = { wallMs: 1, metadataOffset: 1, positions: {}, highWatermarks: {} }
const intact = encodeCheckpoints({ checkpoints: [earlier], backedUp: [] })
const corrupt = { bytes: intact.subarray(1), version: '1' }

test.each([
  ['keeps the checkpoints after a corrupt download', intact, corrupt, [earlier]],
  ['keeps the checkpoints of a briefly missing object', intact, null, [earlier]],
  ['replaces a corrupt object', corrupt.bytes, corrupt, []],
])('a new writer %s', async (_, stored, firstDownload, checkpoints) => {
  const store = new MemoryObjectStore()
  await store.put(key, [stored])
  vi.spyOn(store, 'get').mockResolvedValueOnce(firstDownload)
  const context = {
    store,
    brokerId: 1,
    clock: new SimClock(),
    config: () => ({ recoveryPointMs: 1000 }),
    image: () => ({ tier: { id: 'tier' } }),
    logEvent() {},
  }
  const log = { topicId: 'id', topicName: 'state', partition: 0 }
  const writer = new CheckpointWriter(context, 'tier', {
    writers: () => [{ writtenKey: 'backup', source: { log } }],
    async verifyOwnership() {},
  })
  await writer.update()
  await writer.update()
  const file = decodeCheckpoints(store.objects.get(key), key)
  expect(file).toEqual({ checkpoints, backedUp: [expect.any(String)] })
})
