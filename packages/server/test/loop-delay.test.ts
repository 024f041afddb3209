import { performance } from 'node:perf_hooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { processMetricsText, startListenerMetrics } from '../src/metrics.ts'

const sampleCount = () =>
  Number(/eventloop_delay_seconds_count (\d+)/.exec(processMetricsText())[1])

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
