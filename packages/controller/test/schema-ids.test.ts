import { Delta, emptyImage, schemaIdsOf, withSchemaIdMargin } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { updateSchemaIds } from '../src/schema-id-updates.ts'

const initial = { ...emptyImage, formatVersion: 2 }

function update(image, changes) {
  const request = { highestId: 0, importedId: 0, allocates: false, checkpoints: [], ...changes }
  const delta = new Delta(image)
  for (const record of updateSchemaIds({ image }, request).records) delta.replay(record)
  return delta.apply(0)
}

test('each recovery skips a margin above the topic, even without a floor (E1)', () => {
  const recovered = withSchemaIdMargin(withSchemaIdMargin(initial))
  const first = update(recovered, { highestId: 5_000_000, allocates: true })
  expect(schemaIdsOf(first)).toMatchObject({ floor: 7_000_001, lostIdMax: 7_000_000 })
  expect(schemaIdsOf(update(first, { allocates: true })).floor).toBe(7_000_002)
})

test('a stale checkpoint cannot hide a loss', () => {
  const checkpoint = { endOffset: 2, idCount: 2, highestId: 2, missingCount: 0, revision: 0 }
  const lost = update(initial, { checkpoints: [{ ...checkpoint, missingCount: 1 }] })
  expect(schemaIdsOf(update(lost, { checkpoints: [checkpoint] })).missingCount).toBe(1)
})

test('a loss skips the IDs that other writers may have assigned, once (E1)', () => {
  const checkpoint = { endOffset: 2, idCount: 2, highestId: 2, missingCount: 1, revision: 0 }
  const lost = update(update(initial, { highestId: 2 }), { checkpoints: [checkpoint] })
  const worse = update(lost, { checkpoints: [{ ...checkpoint, missingCount: 2, revision: 1 }] })
  expect(schemaIdsOf(worse)).toMatchObject({ floor: 100_002, lostIdMax: 100_002 })
})

test('rebuilt metadata gets the margin, whichever topics it has (E1)', () => {
  expect(schemaIdsOf(withSchemaIdMargin(emptyImage)).gap).toBe(1_000_000)
})
