import { labelText } from '@trimaran/common/metrics'
import { itemsText } from '../item-series.ts'
import type { ClientBucket } from './client-bucket.ts'
import type { ClientQuotas, QuotaKind } from './client-quotas.ts'

/** The series of a client end when it has been idle for this long. */
const idleMs = 60_000

/** The names are those of Kafka's beans. A tenth of the milliseconds per second is a percentage. */
const usages: readonly (readonly [kind: QuotaKind, name: string, help: string, scale: number])[] = [
  ['produce', 'byte_rate', 'Bytes of requests per second, of a client with a quota', 1],
  ['fetch', 'byte_rate', 'Bytes of records per second, of a client with a quota', 1],
  ['request', 'request_time', 'Percent of the event loop, of a client with a quota', 0.1],
]

/** Returns the Prometheus text of what the clients with a quota use, and how long they have to wait. */
export function quotasText({ buckets, services }: ClientQuotas): string {
  const nowMs = services.clock.monotonicMs()
  const texts = usages.map(([kind, name, help, scale]) =>
    itemsText<ClientBucket>(
      [
        {
          name: `kafka_server_${kind}_${name}`,
          help,
          value: bucket => bucket.amountPerSecond(nowMs) * scale,
        },
        {
          name: `kafka_server_${kind}_throttle_time`,
          help: 'Average wait after a request, ms',
          value: bucket => bucket.throttleMs,
          hasSum: false,
        },
      ],
      distinct(buckets[kind].values().filter(({ usedMs }) => nowMs - usedMs < idleMs)),
      labelsOf,
    ),
  )
  return texts.join('')
}

/** A client has two buckets for a while after another entity has got its quota. The newer one stands for it. */
function distinct(buckets: readonly ClientBucket[]): ClientBucket[] {
  const byAge = buckets.toSorted((a, b) => a.usedMs - b.usedMs)
  return [...new Map(byAge.map(bucket => [labelsOf(bucket), bucket])).values()]
}

function labelsOf({ key }: ClientBucket): string {
  const [, user = '', clientId = ''] = key === null ? [] : (JSON.parse(key) as string[])
  return labelText({ user, client_id: clientId })
}
