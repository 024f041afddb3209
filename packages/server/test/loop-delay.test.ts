import { performance } from 'node:perf_hooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { processMetricsText, startListenerMetrics } from '../src/metrics/metrics.ts'

const sampleCount = () =>
  Number(/eventloop_delay_seconds_count (\d+)/.exec(processMetricsText())[1])

test('the delay of the event loop is measured while a node runs, even between scrapes', async () => {
  const listener = { connectionCount: 0, requestBytes: 0, unreadBytes: 0 }
  const delayed = (): number => {
    const family = readPrometheusText(processMetricsText()).get('nodejs_eventloop_delay_seconds')
    const of = (suffix: string, le?: string): number =>
      family?.samples.find(
        ({ name, labels }) => name.endsWith(suffix) && (labels.get('le') ?? '') === (le ?? ''),
      )?.value ?? Number.NaN
    return of('_count') - of('_bucket', '0.128')
  }
  const before = delayed()
  onTestFinished(startListenerMetrics(new MetricsRegistry(), listener))
  await new Promise(resolve => setTimeout(resolve, 20))
  const stallUntilMs = performance.now() + 300
  while (performance.now() < stallUntilMs);
  await new Promise(resolve => setTimeout(resolve, 50))
  expect(delayed() - before).toBeGreaterThanOrEqual(1)
  expect(processMetricsText()).toMatch(/lag_max_seconds (?:0\.1[5-9]|0\.[2-9]|[1-9])/)
  expect(processMetricsText()).toMatch(/lag_recent_max_seconds (?:0\.1[5-9]|0\.[2-9]|[1-9])/)
})

test('event loop delay is sampled once a second, and ten times a second while there are clients or work', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 })
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks())
  const loop = { utilization: 0.01 }
  vi.spyOn(performance, 'now').mockImplementation(() => Date.now())
  vi.spyOn(performance, 'eventLoopUtilization').mockReturnValue(loop)
  const listener = { connectionCount: 0, requestBytes: 0, unreadBytes: 0 }
  onTestFinished(startListenerMetrics(new MetricsRegistry(), listener))
  const samplesPerSecond = () => {
    vi.advanceTimersByTime(1000)
    const before = sampleCount()
    vi.advanceTimersByTime(1000)
    return sampleCount() - before
  }
  expect(samplesPerSecond()).toBe(1)
  listener.connectionCount = 1
  expect(samplesPerSecond()).toBe(10)
  listener.connectionCount = 0
  expect(samplesPerSecond()).toBe(1)
  loop.utilization = 0.5
  expect(samplesPerSecond()).toBe(10)
})
