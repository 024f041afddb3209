import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'

const MiB = 1024 * 1024
const under = (limitMiB, overrides = {}) =>
  loadConfig({ constrainedBytes: limitMiB * MiB, overrides })
const warningsOf = ({ notices }) =>
  notices
    .filter(({ message }) => message === 'memory limit may be too low')
    .map(({ fields }) => fields.hint)

test.each([0, 2 ** 64, 2 ** 63 - 4096, 2048 * MiB])(
  'a process whose limit is given as %d has the full budgets',
  constrainedBytes => {
    const config = loadConfig({ constrainedBytes })
    expect(config.limits).toMatchObject({
      requestMaxBytes: 100 * MiB,
      queuedMaxBytes: 256 * MiB,
      unreadResponseMaxBytes: 275 * MiB,
    })
    expect(config.memory).toMatchObject({ tailBytes: 64 * MiB, heapGrowthPercent: 150 })
    expect(config.properties.has('log.cleaner.dedupe.buffer.size')).toBe(false)
    expect(warningsOf(config)).toEqual([])
  },
)

test.each([192, 256, 512, 1024, 2048])(
  "under %i MiB the budgets use at most two thirds of an idle node's free memory, without a warning",
  limitMiB => {
    const config = under(limitMiB)
    const { limits, memory, properties } = config
    const keyBytes = Number(properties.get('log.cleaner.dedupe.buffer.size') ?? 128 * MiB)
    const ofLogs = memory.tailBytes + 2 * memory.indexBytes + 2 * memory.unwrittenBytes + keyBytes
    const sum = limits.queuedMaxBytes + limits.unreadResponseMaxBytes + ofLogs
    expect(sum).toBeLessThan(((limitMiB - 128) * MiB * 2) / 3)
    expect(warningsOf(config)).toEqual([])
  },
)

test('the key overrides the container limit, and 0 means unlimited', () => {
  expect(under(4096, { 'memory.limit.bytes': `${192 * MiB}` }).limits).toEqual(under(192).limits)
  expect(under(192, { 'memory.limit.bytes': '0' }).limits).toEqual(loadConfig({}).limits)
})

test('a value that cannot fit is kept, and a warning names one that can', () => {
  const config = under(192, { 'queued.max.request.bytes': `${100 * MiB}` })
  expect(config.limits.queuedMaxBytes).toBe(100 * MiB)
  expect(warningsOf(config)).toEqual([
    expect.stringMatching(
      /^queued.max.request.bytes is 104857600, .* 192 MiB .* to 16777216 or less/,
    ),
  ])
  expect(warningsOf(under(128))).toEqual([expect.stringMatching(/give it 192 MiB or more/)])
})

test('a batch of message.max.bytes still fits into a request', () => {
  const config = under(192, { 'message.max.bytes': `${50 * MiB}` })
  expect(config.limits.requestMaxBytes).toBe(51 * MiB)
  expect(warningsOf(config)[0]).toMatch(/^message.max.bytes/)
})
