import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { StallDetector } from '../src/stalls.ts'

test.each(['classic', 'consumer'])('a %s group resumes with its own type', async type => {
  const clock = new SimClock()
  const committed = { offset: 0 }
  const offsets = new Map([['orders', new Map([[0, committed]])]])
  const group = { groupId: 'billing', type, memberCount: 1, offsets, isSubscribedTo: () => true }
  const events = []
  const detector = new StallDetector({
    nodeId: 1,
    config: { stalledAfterMs: 1000 },
    clock,
    emit: event => `1.0.${events.push(event)}`,
    image: () => ({ topicsByName: new Map() }),
    replicas: { partitions: () => [], partition: () => ({ lastStableOffset: 10 }) },
    groups: { committed: () => [group] },
  })
  detector.start()
  await clock.run(2000)
  committed.offset = 10
  await clock.run(500)
  detector.stop()
  expect(events).toMatchObject([
    { kind: 'group.stalled', facts: { type } },
    { kind: 'group.resumed', facts: { type, reason: 'committed' } },
  ])
})
