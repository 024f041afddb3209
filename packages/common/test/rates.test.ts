import { runToCompletion } from '../src/scheduling/steps.ts'
import { expect, test } from 'vitest'
import { readPrometheusText } from '../src/testing/prometheus-text.ts'
import {
  bean,
  Histogram,
  Meter,
  MetricsRegistry,
  DecayingHistogram,
  timeBounds,
} from '../src/metrics/index.ts'

const minutes = (count: number): number => count * 60_000

test('the averages of a steady rate equal that rate from the first sample', () => {
  const meter = new Meter(0)
  for (let at = 1; at <= 100; at++) meter.sample(at * 5_000, at * 50)
  for (const rate of [
    meter.meanRate,
    meter.oneMinuteRate,
    meter.fiveMinuteRate,
    meter.fifteenMinuteRate,
  ]) {
    expect(rate).toBeCloseTo(10, 9)
  }
})

test('the rates of a counter that has stopped fall by a factor of e in one, five and fifteen minutes, as in the beans of Kafka', () => {
  const meter = new Meter(0)
  meter.sample(5_000, 500)
  // Irregular sampling does not change the result.
  for (const nowMs of [5_000, 10_000, 31_000, 5_000 + minutes(1)]) meter.sample(nowMs, 500)
  expect(meter.oneMinuteRate).toBeCloseTo(100 / Math.E, 9)
  expect(meter.fiveMinuteRate).toBeCloseTo(100 * Math.exp(-1 / 5), 9)
  expect(meter.fifteenMinuteRate).toBeCloseTo(100 * Math.exp(-1 / 15), 9)
  expect(meter.meanRate).toBeCloseTo(500 / 65, 9)
  meter.sample(minutes(600), 500)
  expect(meter.fifteenMinuteRate).toBe(0)
})

test('percentiles follow recent values, and stay while no new value is recorded', () => {
  const histogram = new Histogram(timeBounds)
  const recent = new DecayingHistogram(histogram, 0)
  expect(recent.quantile(0.99)).toBe(0)
  for (let at = 0; at < 1000; at++) histogram.record(1000)
  recent.sample(5_000)
  recent.sample(minutes(60))
  expect(recent.quantile(0.5)).toBeGreaterThan(512)
  for (let at = 0; at < 1000; at++) histogram.record(1.5)
  recent.sample(minutes(70))
  expect(recent.quantile(0.999)).toBeGreaterThan(1)
  expect(recent.quantile(0.999)).toBeLessThanOrEqual(2)
  histogram.record(1e9)
  recent.sample(minutes(71))
  expect(recent.quantile(1)).toBe(histogram.upperBoundOf(timeBounds.count - 1))
})

test('a registry keeps rates and percentiles only for metrics that were used', () => {
  const registry = new MetricsRegistry()
  const name = bean('kafka.server', 'X', 'ThingsPerSec')
  const things = registry.counter(name)
  const time = registry.histogram(bean('kafka.server', 'X', 'TimeMs'), timeBounds, { of: 'a' })
  runToCompletion(registry.sampleInSteps(() => 0))
  expect(registry.meterOf(name)).toBe(null)
  things.add(50)
  time.record(3)
  runToCompletion(registry.sampleInSteps(() => 5_000))
  expect(registry.meterOf(name)?.oneMinuteRate).toBe(10)
  expect(registry.prometheusText()).toContain('kafka_server_x_timems{of="a",quantile="0.50"} 3\n')
})

test("quantiles are a summary under Kafka's name, and buckets are a family of their own", () => {
  const registry = new MetricsRegistry()
  const time = registry.histogram(bean('kafka.server', 'X', 'TimeMs', 'Time'), timeBounds)
  runToCompletion(registry.sampleInSteps(() => 0))
  time.record(3)
  runToCompletion(registry.sampleInSteps(() => 5_000))
  const name = 'kafka_server_x_timems'
  const families = [...readPrometheusText(registry.prometheusText()).values()]
  expect(
    families.map(({ kind, samples }) => [kind, ...new Set(samples.map(each => each.name))]),
  ).toEqual([
    ['summary', `${name}_sum`, `${name}_count`, name],
    ['histogram', ...['bucket', 'sum', 'count'].map(part => `${name}_distribution_${part}`)],
  ])
})

test('the events before the first sample are not divided by the duration of that sample', () => {
  const registry = new MetricsRegistry()
  const name = bean('kafka.server', 'X', 'ThingsPerSec')
  registry.counter(name).add(50)
  let nowMs = 0
  const monotonicMs = (): number => (nowMs += 0.001)
  runToCompletion(registry.sampleInSteps(monotonicMs))
  nowMs = 5_000
  runToCompletion(registry.sampleInSteps(monotonicMs))
  expect(registry.meterOf(name)?.fifteenMinuteRate).toBeCloseTo(10)
})
