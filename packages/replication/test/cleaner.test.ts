import { TimerQueue } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { Cleaner } from '../src/maintenance/cleaner.ts'

const freeSpace = { availableBytesFor: () => Infinity }

test('the cleaner takes its next step, and begins its next pass, only when the disk has done the last', async () => {
  const clock = new SimClock()
  let stepCount = 0
  let endWrite = (): void => {}
  const pass = {
    processedBytes: 0,
    stepAsync: () => {
      const hasMore = ++stepCount % 2 === 1
      return new Promise<boolean>(resolve => (endWrite = () => resolve(hasMore)))
    },
  }
  const table = [
    {
      image: { isr: [1], replicas: [1] },
      log: { diskCapacity: freeSpace, prepareCompaction: () => null, startCompaction: () => pass },
    },
  ]
  const context = {
    clock,
    timers: new TimerQueue(clock),
    table,
    config: { cleanerBackoffMs: () => 10 },
  }
  new Cleaner(context).start()
  for (const expected of [1, 2, 3]) {
    await clock.run(100)
    expect(stepCount).toBe(expected)
    endWrite()
  }
})

test('the cleaner keeps to log.cleaner.io.max.bytes.per.second, and notices when that is raised', async () => {
  const clock = new SimClock()
  const pass = { processedBytes: 0, stepAsync: async () => (pass.processedBytes += 1000) < 100_000 }
  const log = {
    diskCapacity: freeSpace,
    prepareCompaction: () => null,
    startCompaction: () => pass,
  }
  const rates = { cleaner: 500 }
  const context = {
    clock,
    timers: new TimerQueue(clock),
    table: [{ image: { isr: [1], replicas: [1] }, log }],
    config: { cleanerBackoffMs: () => 5000, rates: () => rates },
  }
  new Cleaner(context).start()
  await clock.run(5000 + 8500)
  expect(pass.processedBytes).toBe(5000)
  rates.cleaner = Infinity
  await clock.run(1000)
  expect(pass.processedBytes).toBe(100_000)
})
