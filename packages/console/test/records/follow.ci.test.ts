import { expect, test, vi } from 'vitest'
import { follow } from '../../src/records/follow.ts'
import { parseCursor } from '../../src/records/range.ts'
import { Schemas } from '../../src/records/schema-sources.ts'
import { openForReading } from '../../src/records/topic-log.ts'

vi.mock('../../src/records/topic-log.ts', { spy: true })

test('the cursor is sent as soon as an initially unreadable partition reports its end', async () => {
  const bounds = vi
    .fn(async () => new Map([[0, { start: 0, stable: 7, end: 7, offsetsForTimes: [] }]]))
    .mockResolvedValueOnce(new Map([[0, { why: 'there is no leader' }]]))
  vi.mocked(openForReading).mockResolvedValue({ id: 'id', partitions: () => [0], bounds })
  const context = { signal: AbortSignal.timeout(4000), shared: () => new Schemas({}) }
  const lines = follow(context, { topic: 'orders' })
  expect((await lines.next()).value.kind).toBe('begin')
  const { cursor } = (await lines.next()).value
  expect(parseCursor(cursor).spans).toEqual([{ partition: 0, from: 7, position: 7, to: 7 }])
})
