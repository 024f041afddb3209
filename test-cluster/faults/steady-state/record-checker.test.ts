import { expect, test } from 'vitest'
import { RecordChecker } from './record-checker.ts'

function createChecker() {
  const checker = new RecordChecker()
  for (const [offset, value] of ['a', null, 'c'].entries())
    checker.add({ partition: 0, offset, value, writtenMs: offset })
  return checker
}

test.each([
  [['a'], null],
  [[], 'offset 0 of partition 0 is lost'],
  [['x'], 'offset 0 of partition 0 is lost'],
  [['a', 'b'], 'offset 1 of partition 0 was aborted but is readable'],
])('reading %j reports %s, and releases the records that were due', async (log, violation) => {
  const checker = createChecker()
  await checker.verify(2, async () => new Map(log.entries()))
  expect([checker.violation, checker.pendingCount]).toEqual([violation, 1])
})

test('records stay pending if they cannot be read', async () => {
  const checker = createChecker()
  const verified = checker.verify(Infinity, () => Promise.reject(new Error('timeout')))
  await expect(verified).rejects.toThrow('timeout')
  expect(checker.pendingCount).toBe(3)
})
