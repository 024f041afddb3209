import { scanInSteps, sortInSteps, type Steps } from '@trimaran/common'
import { labelText, type SeriesLimit, type WriteText } from '@trimaran/common/metrics'
import { writePerItemGauges } from '@trimaran/common/metrics/item-series'
import type { ClientBucket } from './client-bucket.ts'
import type { ClientQuotas, QuotaKind } from './client-quotas.ts'

/** A client's series are dropped after this idle time. */
const idleMs = 60_000

/**
 * The metric names follow Kafka's beans. The scale 0.1 converts milliseconds per second to percent.
 */
const usages: readonly (readonly [kind: QuotaKind, name: string, help: string, scale: number])[] = [
  ['produce', 'byte_rate', 'Request bytes per second, for a client with a quota', 1],
  ['fetch', 'byte_rate', 'Fetched record bytes per second, for a client with a quota', 1],
  ['request', 'request_time', 'Percentage of event loop time, for a client with a quota', 0.1],
]

/** Writes the Prometheus text for the usage and throttle times of clients with a quota. */
export function* writeQuotaMetrics(
  write: WriteText,
  { buckets, services }: ClientQuotas,
  limit?: SeriesLimit,
): Steps {
  const { clock } = services
  for (const [kind, name, help, scale] of usages) {
    const nowMs = clock.monotonicMs()
    yield* writePerItemGauges<ClientBucket>(
      write,
      [
        {
          name: `kafka_server_${kind}_${name}`,
          help,
          value: bucket => bucket.amountPerSecond(clock.monotonicMs()) * scale,
        },
        {
          name: `kafka_server_${kind}_throttle_time`,
          help: 'Average throttle time per request, ms',
          value: bucket => bucket.throttleMs,
          isSummable: false,
        },
      ],
      yield* newestPerClient(
        buckets[kind].values().filter(({ lastUsedMs }) => nowMs - lastUsedMs < idleMs),
      ),
      formatQuotaLabels,
      limit,
    )
  }
}

/**
 * A client briefly has two buckets after its quota moves to another entity. Report the newer one.
 */
function* newestPerClient(buckets: readonly ClientBucket[]): Steps<Iterable<ClientBucket>> {
  const byAge = yield* sortInSteps(buckets, (a, b) => a.lastUsedMs - b.lastUsedMs)
  const newest = new Map<string, ClientBucket>()
  yield* scanInSteps(byAge, bucket => newest.set(formatQuotaLabels(bucket), bucket))
  return newest.values()
}

function formatQuotaLabels({ key }: ClientBucket): string {
  const [, user = '', clientId = ''] = key === null ? [] : (JSON.parse(key) as string[])
  return labelText({ user, client_id: clientId })
}
