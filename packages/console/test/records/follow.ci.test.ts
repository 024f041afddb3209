import { expect, onTestFinished, test, vi } from 'vitest'
import { follow } from '../../src/records/follow.ts'
import { parseCursor } from '../../src/records/range.ts'
import { Schemas } from '../../src/records/schema-sources.ts'
import { TopicReader } from '../../src/records/topic-log.ts'

test('the cursor is sent as soon as an initially unreadable partition reports its end', async () => {
  const bounds = vi
    .spyOn(TopicReader.prototype, 'bounds')
    .mockResolvedValueOnce(new Map([[0, { why: 'there is no leader' }]]))
    .mockResolvedValue(new Map([[0, { start: 0, stable: 7, end: 7, offsetsForTimes: [] }]]))
  onTestFinished(() => bounds.mockRestore())
  const context = {
    client: {
      request: async () => ({ topics: [] }),
      topic: async () => ({ topicId: 'id', partitions: [{ partitionIndex: 0, leaderId: 1 }] }),
    },
    permissionLimit: null,
    signal: AbortSignal.timeout(4000),
    shared: () => new Schemas({}),
  }
  const lines = follow(context, { topic: 'orders' })
  expect((await lines.next()).value.kind).toBe('begin')
  const { cursor } = (await lines.next()).value
  expect(parseCursor(cursor).spans).toEqual([{ partition: 0, from: 7, position: 7, to: 7 }])
})
