import { expect, test } from 'vitest'
import { bean, MetricsRegistry, scannedGauge } from '../src/metrics/index.ts'
import { sortInSteps } from '../src/scheduling/steps.ts'

test.each([0, 512, 513, 20_000])('sorting %i items is stable, in short steps', length => {
  const items = Array.from({ length }, (_, at) => at)
  let count = 0
  const compare = (a: number, b: number): number => {
    count++
    return ((a * 7919) % 101) - ((b * 7919) % 101)
  }
  const steps = sortInSteps(items, compare)
  let step
  do {
    count = 0
    step = steps.next()
    expect(count).toBeLessThan(5000)
  } while (!step.done)
  expect(step.value).toEqual(items.toSorted(compare))
})

test('the gauges of a scrape share one scan, and the next scrape repeats it', () => {
  const registry = new MetricsRegistry()
  let scanCount = 0
  function* scan() {
    yield
    return ++scanCount
  }
  for (const name of ['a', 'b'])
    registry.gauge(
      bean('x', 'y', name),
      scannedGauge(scan, count => count),
    )
  const scrape = () => registry.prometheusText().match(/^x.*/gm)
  expect([...scrape(), ...scrape()]).toEqual(['x_y_a 1', 'x_y_b 1', 'x_y_a 2', 'x_y_b 2'])
})
