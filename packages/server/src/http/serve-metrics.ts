import type { ServerResponse } from 'node:http'
import { writeItemMetrics } from '@trimaran/broker'
import { writeFamilies } from '@trimaran/common/metrics'
import { systemClock } from '@trimaran/runtime/clock'
import { healthMetrics } from '../health/health-metrics.ts'
import { processMetricsText } from '../metrics.ts'
import type { ClusterNode } from '../node.ts'
import { writeClusterMetrics } from './cluster-series.ts'
import { linkMetricsText } from './link-series.ts'
import { streamResponse } from './responses.ts'

const optionsFor = ({ req }: ServerResponse) => ({
  endpoint: '/metrics',
  type: 'text/plain; version=0.0.4; charset=utf-8',
  // HTTP/1.0, which some reverse proxies use, has no chunked encoding. Unlike JSON, this format has
  // no terminator either, so a truncated response without a length would be a valid scrape.
  isBuffered: req.httpVersion === '1.0',
})

/** If evaluating the health rules throws, all other series are still sent. */
export const serveMetrics = (
  response: ServerResponse,
  node: ClusterNode,
  report: (error: unknown) => void,
): Promise<void> =>
  streamResponse(response, node.monitoringScheduler, optionsFor(response), function* (write) {
    const { broker, controller } = node
    if (broker !== null) {
      yield* writeFamilies(write, broker.metrics.registry.families)
      yield* writeItemMetrics(write, broker, systemClock.wallMs())
    }
    yield* writeFamilies(write, node.metrics.families)
    if (controller?.metrics.activeControllerCount === 1)
      yield* writeClusterMetrics(write, node.image)
    write(processMetricsText())
    yield
    try {
      write(linkMetricsText(node.statusSourcesWith([]).links))
      write(yield* healthMetrics(node))
    } catch (error) {
      report(error)
      write(`# The health rules failed: ${JSON.stringify(String(error))}\n`)
      write('trimaran_health_status{status="unknown"} 1\n')
    }
  })
