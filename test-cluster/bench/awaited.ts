import { measureAwaited, type AwaitedRows } from './awaited/rows.ts'
import type { Measurement } from './measurement.ts'
import { withRunning } from './running.ts'

const rows: AwaitedRows = {
  nodeCount: 3,
  besidePace: { stretchMs: 10_000, limitMs: 150_000 },
  rateOfMany: { headline: 'awaited', ratioMust: { atLeast: 1.3 }, releaseMust: { atLeast: 1.4 } },
  p50OfOne: { headline: 'awaitedP50' },
}

/**
 * Measures synchronous producers, as in request-driven services. Records are not batched, so
 * per-request overhead dominates.
 */
export const awaited: Measurement = {
  name: 'awaited',
  title: 'synchronous produce with franz-go and kafkajs, one record at a time',
  areRunning: true,
  async measure(context) {
    const { figures, settings } = await withRunning(
      context,
      clusters => measureAwaited(context, clusters, rows),
      { hasRelease: true },
    )
    return { figures, settings: `RF 3, min.insync.replicas=2. ${settings}` }
  },
}
