import { setImmediate as nextTurn } from 'node:timers/promises'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { framed, listening } from '@trimaran/test-support/listener/listening'
import { expect, onTestFinished, test } from 'vitest'
import { startListenerMetrics } from '../src/metrics/metrics.ts'

test('metrics show the bytes that clients make a node hold, and how long requests wait', async () => {
  const clock = new SimClock()
  const waitedMs: number[] = []
  const responses: (() => void)[] = []
  const handle = (connection, frame) => {
    waitedMs.push(clock.nowMs - (connection.requestSinceMs ?? Number.NaN))
    return new Promise(resolve => responses.push(() => resolve([framed(frame)])))
  }
  const { listener, dial } = await listening(handle, {}, { clock })
  clock.advance(1_000)
  const registry = new MetricsRegistry()
  onTestFinished(startListenerMetrics(registry, listener))
  const read = (name: string, label = 'requests'): number =>
    readPrometheusText(registry.prometheusText())
      .get(name)
      ?.samples.findLast(({ labels }) => (labels.get('of') ?? label) === label)?.value ?? Number.NaN
  const client = dial()
  // Both requests use the same API, so the second waits for the first.
  const request = framed(Buffer.concat([Buffer.from([0, 1]), Buffer.alloc(998)]))
  client.send(Buffer.concat([request, request]))
  while (responses.length < 1) await nextTurn()
  expect(read('kafka_server_socket_server_metrics_connection_count')).toBe(1)
  expect(read('kafka_network_socketserver_connections_total')).toBe(1)
  expect(read('kafka_network_socketserver_memorypoolused')).toBe(2008)
  clock.advance(250)
  await expect.poll(() => read('kafka_network_socketserver_bytesinflight')).toBeGreaterThan(0)
  expect(read('kafka_network_socketserver_bytesinflight', 'unreadResponses')).toBeGreaterThan(0)
  responses[0]?.()
  while (responses.length < 2) await nextTurn()
  responses[1]?.()
  await client.receive(2008)
  expect(waitedMs).toEqual([0, 250])
  expect(read('kafka_network_socketserver_memorypoolused')).toBe(0)
})
