import { schedulerOf } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { collectReplicaProblems } from '../src/health/replica-problems.ts'
import { withdrawalWarnings } from '../src/http/withdrawal-warnings.ts'
import { LogDirMonitor } from '../src/node/disks/log-dir-monitor.ts'

test('probes of a withdrawn node share one job, which reads the warnings in its last step', async () => {
  const clock = new SimClock()
  clock.stepsPerSlice = 1
  let steps = 0
  let warnings = ['old']
  function* countLastCopies() {
    for (let count = 0; count < 10; count++) yield void steps++
    return { total: 0, namesByAdvice: new Map() }
  }
  const node = {
    monitoringScheduler: schedulerOf(clock),
    logDirs: null,
    broker: { replicas: { lastCopies: { count: countLastCopies }, warningsWith: () => [] } },
    statusSourcesWith: () => ({ broker: null, warnings }),
  }
  const first = withdrawalWarnings(node)
  clock.runIteration()
  expect(steps).toBe(1)
  const second = withdrawalWarnings(node)
  warnings = ['new']
  await clock.run(0)
  expect([await first, await second, steps]).toEqual([['new'], ['new'], 10])
  warnings = ['newer']
  const third = withdrawalWarnings(node)
  await clock.run(0)
  expect(await third).toEqual(['newer'])
})

test('the replicas of a full log directory are visited only up to the reported limit', () => {
  let visitCount = 0
  function* logs() {
    while (visitCount < 5000) yield { topicName: 'orders', partition: visitCount++ }
  }
  const dirs = ['hasRoom', 'full'].map(state => ({ logs: { diskCapacity: { state }, logs } }))
  const none = () => []
  const problems = collectReplicaProblems({
    logDirs: new LogDirMonitor({ logDirs: { dirs } }),
    broker: {
      replicas: { incompleteReplicas: none, strays: none },
      requestStalls: { list: none },
      shares: { deadLetterStalls: none },
    },
  })
  expect([problems.length, visitCount]).toEqual([1000, 1001])
})
