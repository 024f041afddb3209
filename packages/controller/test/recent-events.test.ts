import { emptyImage, replicatedEventId } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { RecentEvents } from '../src/events/recent-events.ts'

test.each([
  ['kept while the image is behind it', { endOffset: 7 }, true],
  ['kept while replicas remain', { endOffset: 8, deletions: new Map([['replica', {}]]) }, true],
  ['forgotten once it is complete', { endOffset: 8 }, false],
])('the event of a topic deletion is %s', (_, image, isKept) => {
  const events = new RecentEvents()
  const about = { topics: [{ name: 'orders' }] }
  events.add({ kind: 'topic.deleted', id: replicatedEventId(7, 0), time: 0, facts: {}, about })
  events.forgetCompletedDeletions({ ...emptyImage, ...image })
  expect(events.last('topic.deleted', 'orders') !== undefined).toBe(isKept)
})
