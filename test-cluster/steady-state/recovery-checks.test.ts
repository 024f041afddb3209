import { expect, test } from 'vitest'
import { Progress } from './progress.ts'
import { requireVerdict } from './verdicts.ts'

test('an activity is stuck unless it succeeds after the mark', () => {
  const progress = new Progress(() => {})
  progress.declare('idle')
  for (const name of ['failing', 'resumed']) progress.add(name, null)
  const mark = progress.mark()
  progress.add('failing', 'timeout')
  progress.add('resumed', null)
  expect(progress.stuckSince(mark, 1)).toEqual([
    'idle is stuck (no error)',
    'failing is stuck (timeout)',
  ])
})

const verdicts =
  (...statuses) =>
  async () => ({ status: statuses.shift(), text: 'text' })

test.each([
  ['healthy', 'unhealthy', 'false health 0 s into an outage: text'],
  ['none', 'unhealthy', 'no verdict 0 s into an outage: text'],
  ['unhealthy', 'healthy', 'false alarm 0 s after recovery: text'],
])('the verdict %s instead of %s fails only after the grace period', async (wrong, right, text) => {
  const check = graceMs => requireVerdict(verdicts(wrong, right), right, { graceMs, intervalMs: 0 })
  await expect(check(0)).rejects.toThrow(text)
  await expect(check(60_000)).resolves.toBeUndefined()
})
