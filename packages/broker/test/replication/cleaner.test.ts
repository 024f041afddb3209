import { TimerQueue } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import type { ReplicationContext } from '../../src/replication/context.ts'
import { Cleaner } from '../../src/replication/maintenance/cleaner.ts'

test('the cleaner takes its next step, and begins its next pass, only when the disk has done the last', async () => {
  const clock = new SimClock()
  let stepCount = 0
  let endWrite = (): void => {}
  const pass = {
    stepAsync: () => {
      const hasMore = ++stepCount % 2 === 1
      return new Promise<boolean>(resolve => (endWrite = () => resolve(hasMore)))
    },
  }
  const table = [
    {
      image: { isr: [1], replicas: [1] },
      log: { prepareCompaction: () => null, startCompaction: () => pass },
    },
  ]
  const disks = { own: { spareBytes: () => Infinity } }
  const context = {
    clock,
    disks,
    timers: new TimerQueue(clock),
    table,
    config: { cleanerBackoffMs: 10 },
  }
  new Cleaner(context as unknown as ReplicationContext).start()
  for (const expected of [1, 2, 3]) {
    await clock.run(100)
    expect(stepCount).toBe(expected)
    endWrite()
  }
})
