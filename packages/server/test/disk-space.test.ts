import { expect, test } from 'vitest'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { DiskSpace } from '../src/disk-space.ts'

const gibibyte = 1024 ** 3

test('a disk that fills up is logged once, and the metrics say how full it is', async () => {
  const lines: unknown[] = []
  const metrics = new MetricsRegistry()
  let usableBytes = 3 * gibibyte
  const space = new DiskSpace({
    volume: async () => ({ totalBytes: 10 * gibibyte, usableBytes }),
    metrics,
    logEvent: (level, phrase, fields) => lines.push([level, phrase, fields]),
  })
  for (const left of [3, 0.9, 1.5, 0.5]) {
    usableBytes = left * gibibyte
    await space.look()
  }
  const told = [
    'warn',
    'disk nearly full, the node ends when it is',
    { totalBytes: 10 * gibibyte, usableBytes: 0.9 * gibibyte },
  ]
  expect(lines).toEqual([told])
  expect(metrics.prometheusText()).toContain(
    `kafka_log_logmanager_volumeusablebytes ${0.5 * gibibyte}\n`,
  )
  usableBytes = 2 * gibibyte
  await space.look()
  usableBytes = 0.9 * gibibyte
  await space.look()
  expect(lines).toEqual([told, told])
})

test('a disk that hangs is asked once', async () => {
  let asked = 0
  const space = new DiskSpace({
    volume: () => {
      asked++
      return new Promise(() => {})
    },
    metrics: new MetricsRegistry(),
    logEvent: () => {},
  })
  void space.look()
  await space.look()
  expect(asked).toBe(1)
})
