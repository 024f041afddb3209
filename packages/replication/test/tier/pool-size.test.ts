import { SimClock } from '@trimaran/common/testing/sim-clock'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Audits } from '../../src/tier/audits.ts'
import { Confirmations } from '../../src/tier/confirmations.ts'

const partition = () => ({
  topicId: 'topic',
  partition: 0,
  image: { isr: [], replicas: [] },
  remoteOrEmpty: { manifestKey: 'manifest', startOffset: 0, endOffset: 1, segmentCount: 1 },
})

/** Each returns a function that starts one task, whose first request is `request`. */
const starters = {
  audits(context, request) {
    const leadership = { isCurrent: () => true }
    const ports = { context: { ...context, store: { get: request } } }
    const audits = new Audits(ports, null, { leaderOf: () => ({ leadership }) }, null)
    return () => audits.check(partition())
  },
  confirmations(context, request) {
    const confirmations = new Confirmations(context, request)
    return () => void confirmations.confirm(partition(), { baseOffset: 0, endOffset: 1 })
  },
}

test.each([
  ['audits', 2],
  ['confirmations', 3],
])('%s follow a changed copier thread pool size', async (kind, expected) => {
  const config = { uploadsMax: 1, scrub: { isEnabled: false } }
  const context = {
    config: () => config,
    clock: new SimClock(),
    random: { bytes: () => [0] },
    image: () => ({ tier: { id: 'tier', state: 'active' } }),
    monitor: { lossSymptomOf: () => '' },
  }
  let runningCount = 0
  const start = starters[kind](context, () => new Promise(() => runningCount++))
  for (let count = 0; count < 5; count++) start()
  await setImmediate()
  expect(runningCount).toBe(1)
  config.uploadsMax = 6
  start()
  await setImmediate()
  expect(runningCount).toBe(expected)
})
