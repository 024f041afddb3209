import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { checkpointOf, countMissingIds } from '../src/core/loss.ts'
import { deletedIdRecord, versionKey, versionRecord } from '../src/core/records.ts'
import { RegistryState } from '../src/core/state.ts'

const put = (version: number, id: number) =>
  versionRecord({ subject: 'a', version, id, schemaType: 'AVRO', references: [], schema: `${id}` })

test('the ID counts agree with the versions and deleted IDs after any records', async () => {
  const small = fc.integer({ min: 1, max: 12 })
  const record = fc.oneof(
    fc.tuple(small, small).map(([version, id]) => put(version, id)),
    small.map(version => ({ key: versionKey({ subject: 'a', version }), value: null })),
    small.map(id => deletedIdRecord({ id, guid: 'guid' })),
    small.map(id => ({ ...deletedIdRecord({ id, guid: '' }), value: null })),
  )
  await fc.assert(
    fc.property(fc.array(record, { minLength: 10, maxLength: 40 }), small, (records, limit) => {
      const state = new RegistryState()
      for (const [offset, each] of records.entries()) state.replay(each, offset)
      const ids = [...new Set([...state.byId.keys(), ...state.deletedIds.keys()])]
      expect(state.idCount).toBe(ids.length)
      expect(state.countIdsAbove(limit)).toBe(ids.filter(id => id > limit).length)
    }),
  )
})

test('the checkpoint of a new ID does not iterate over the earlier ones', () => {
  const state = new RegistryState()
  for (let id = 1; id <= 100; id++) state.replay(put(id, id), id - 1)
  const checkpoint = checkpointOf({ state, nextOffset: 100 })
  state.replay(put(101, 101), 100)
  using keys = vi.spyOn(state.byId, 'keys')
  const iterations = vi.spyOn(Set.prototype, Symbol.iterator)
  const view = { state, nextOffset: 101 }
  const counts = [countMissingIds(checkpoint, view), checkpointOf(view).idCount]
  const scanned = iterations.mock.contexts.filter(set => set.size > 100)
  iterations.mockRestore()
  expect([counts, scanned.length, keys.mock.calls]).toEqual([[0, 101], 0, []])
})
