import { expect, test } from 'vitest'
import { requireCompleteStream } from './http.ts'
import { Progress } from './progress.ts'
import { requireVerdict, untilWritesStop, watchStall } from './verdicts.ts'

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

test.each([
  ['healthy', 0, 'false health 0 s into a stall: stuck'],
  ['healthy', 60_000, 'stuck'],
  ['unhealthy', 0, 'stuck'],
])('a stall that is %s with a grace period of %d ms is "%s"', async (status, graceMs, text) => {
  const check = watchStall(verdicts(status), graceMs)
  expect(await check(() => ['stuck'])).toBe(text)
  expect(await check(() => [])).toBeNull()
})

test('writes may be acknowledged in an outage only during the grace period', async () => {
  let count = 0
  const check = (limit, graceMs) =>
    untilWritesStop(() => Math.min(count++, limit), { graceMs, intervalMs: 0 })
  await expect(check(5, 60_000)).resolves.toBeUndefined()
  await expect(check(Infinity, 0)).rejects.toThrow('still acknowledged without a quorum')
})

test('a console stream fails if it ends with an error', () => {
  const record = '{"offset":1}\n\n'
  expect(() => requireCompleteStream(record)).not.toThrow()
  expect(() => requireCompleteStream(`${record}{"error":"timeout","status":504}\n`)).toThrow('504')
})
