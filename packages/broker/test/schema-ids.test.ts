import { Delta, emptyImage, schemaIdRecords } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { forwardSchemaIds } from '../src/admin/schemas-topic.ts'

/** The image has format 1, so no controller can store the floor. */
function send(stored, changes) {
  const delta = new Delta(emptyImage)
  for (const record of schemaIdRecords(emptyImage, stored)) delta.replay(record)
  const image = delta.apply(0)
  return forwardSchemaIds(
    { highestId: 5, importedId: 0, allocates: false, checkpoints: [], ...changes },
    { image: () => image, imageWaiters: { waitUntil: async () => {} } },
  )
}

test('during an upgrade, IDs continue from an intact topic', async () => {
  expect(await send({ floor: 3, highestId: 3 }, { allocates: true })).toMatchObject({ floor: 6 })
})

test.each([{ gap: 1_000_000 }, { missingCount: 1 }, { highestId: 6 }])(
  'during an upgrade, no ID is assigned after a loss: %o (E1)',
  async stored => {
    for (const changes of [{ allocates: true }, { importedId: 7 }])
      expect((await send(stored, changes)).errorCode).toBe(errorCodes.COORDINATOR_NOT_AVAILABLE)
    expect((await send(stored, {})).errorCode).toBe(errorCodes.NONE)
  },
)
