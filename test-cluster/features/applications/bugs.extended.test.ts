/** TRIMARAN_REPETITIONS sets how often each fixed application runs under all faults. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { startCluster } from 'trimaran'
import { afterAll, describe, test } from 'vitest'
import { batchOutlastsSession, startPayments } from '../../../examples/bugs/payments.ts'
import { buggy, fixed } from '../../../examples/bugs/versions.ts'
import { ClusterPool } from '../../../packages/testkit/src/runners/pool.ts'
import { exposedBy, runFaults } from './run-faults.ts'

const repetitions = Number(process.env['TRIMARAN_REPETITIONS'] ?? 3)
/** Most of the time is spent waiting for failovers and timeouts. */
const pool = new ClusterPool(8)
afterAll(() => pool.stop())

/** The examples run in the test's process, and declare no dependencies. */
const needsSetup = new Set([
  'scale-out',
  'dependency-outage',
  'produce-outage',
  'rolling-restart',
  'transaction-timeout',
])
/** A publisher consumes nothing, and payments produces nothing. */
const inapplicable = {
  publisher: /^(eviction|redelivery|aborted|crash|rebalance|graceful)/,
  payments: /produce|unreplicated/,
}

describe.concurrent('example applications', { timeout: 240_000 + repetitions * 30_000 }, () => {
  test.for(Object.keys(exposedBy))('%s is found', async (name, { expect }) => {
    const [fault, message] = exposedBy[name]
    expect(await runFaults(pool, buggy[name], { faults: [fault] })).toEqual({
      none: 'passed',
      [fault]: expect.stringMatching(message),
    })
  })

  test.for(Object.keys(fixed))('the fixed %s raises no alarm', async (name, { expect }) => {
    const runs = Array.from({ length: repetitions }, () => runFaults(pool, fixed[name]))
    const outcomes = (await Promise.all(runs)).flatMap(each => Object.entries(each))
    expect(outcomes.length).toBeGreaterThan(10)
    const expected = (fault: string) =>
      needsSetup.has(fault) || inapplicable[name]?.test(fault) ? 'skipped' : 'passed'
    expect(outcomes.filter(([fault, outcome]) => outcome !== expected(fault))).toEqual([])
  })

  test('batchOutlastsSession needs a backlog instead of a fault', async ({ expect }) => {
    const outcomes = [batchOutlastsSession, startPayments].map(async start => {
      await using cluster = await startCluster({ nodes: 1 })
      const records = Array.from({ length: 40 }, (_, at) => ({ value: `order ${at}` }))
      await cluster.createTopic({ name: 'orders', records })
      const slowDatabase = { hasCharge: () => sleep(200, false), addCharge: async () => {} }
      const service = start(cluster.connect(Kafka), slowDatabase)
      const consumed = cluster.until.consumed('billing', 'orders', { timeoutMs: 22_000 })
      const outcome = await consumed.then(() => 'consumed', String)
      await service.stop()
      return outcome
    })
    expect(await Promise.all(outcomes)).toEqual([
      expect.stringContaining('40 records are left'),
      'consumed',
    ])
  })
})
