import type { ServerResponse } from 'node:http'
import { fetchGroupEndOffsets, writeItemMetrics } from '@trimaran/broker'
import type { LogEvent } from '@trimaran/common'
import { SeriesLimit, writeFamilies } from '@trimaran/common/metrics'
import { systemClock } from '@trimaran/runtime/clock'
import { healthMetrics } from '../health/health-metrics.ts'
import { processMetricsText } from '../metrics/metrics.ts'
import type { ClusterNode } from '../node.ts'
import { writeClusterMetrics } from './cluster-series.ts'
import { linkMetricsText } from './link-series.ts'
import { streamResponse } from './responses.ts'
import { logExceededLimit, seriesLimitText } from './series-limit-report.ts'

const optionsFor = ({ req }: ServerResponse) => ({
  endpoint: '/metrics',
  type: 'text/plain; version=0.0.4; charset=utf-8',
  // HTTP/1.0, which some reverse proxies use, has no chunked encoding. Unlike JSON, this format has
  // no terminator either, so a truncated response without a length would be a valid scrape.
  isBuffered: req.httpVersion === '1.0',
})

/**
 * An isolated node waives its leader lease after a while, and keeps its groups although the other
 * nodes have taken them over.
 */
function hasQuorumLeader({ raft }: ClusterNode): boolean {
  const { role, leaderId } = raft.status
  return leaderId !== null && (role === 'leader' || role === 'follower')
}

/** If evaluating the health rules throws, all other series are still sent. */
export const serveMetrics = (
  response: ServerResponse,
  node: ClusterNode,
  report: (error: unknown) => void,
  logEvent: LogEvent,
): Promise<void> =>
  streamResponse(response, node.monitoringScheduler, optionsFor(response), function* (write) {
    const { broker, controller } = node
    const limit = new SeriesLimit(node.metrics.itemSeriesMax)
    if (broker !== null) {
      yield* writeFamilies(write, broker.metrics.registry.families, limit)
      const ends = yield* fetchGroupEndOffsets(broker, systemClock)
      const groupEnds = hasQuorumLeader(node) ? ends : null
      yield* writeItemMetrics(write, broker, { nowMs: systemClock.wallMs(), limit, groupEnds })
    }
    yield* writeFamilies(write, node.metrics.families, limit)
    if (controller?.metrics.activeControllerCount === 1)
      yield* writeClusterMetrics(write, node.image, limit)
    logExceededLimit(node, limit, logEvent)
    write(seriesLimitText(limit) + processMetricsText())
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
