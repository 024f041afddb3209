import { expect, test } from 'vitest'
import { Removals } from '../src/jbod/removals.ts'

test('the removals for an offline directory are archived in batches, and survive a restart', () => {
  const writes = []
  const disk = { exists: () => writes.length > 0, readFile: () => writes.at(-1) }
  const context = { disk, directory: 'logs', logEvent: () => {} }
  const removals = new Removals(context, null)
  const ids = Array.from({ length: 3_500 }, (_, index) => `topic-${index}`)
  for (const id of ids) {
    removals.add(id, 'delete', true)
    const archive = removals.takeChangedArchive()
    if (archive !== null) writes.push(archive)
  }
  expect([writes.length, removals.recent.length]).toEqual([3, 497])
  removals.delete(ids[0])
  writes.push(removals.takeChangedArchive())
  const reloaded = new Removals(context, { removals: removals.recent })
  expect(ids.filter(id => reloaded.get(id) !== 'delete')).toEqual([ids[0]])
})
