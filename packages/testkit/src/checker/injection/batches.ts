/** Reads the record batches of produce requests and fetch responses. */
import { AbortedBatchFilter } from '@trimaran/client/fetched-records'
import {
  type apis,
  type BatchHeader,
  decodeBatch,
  type DecodedRecord,
  forEachBatch,
  ProtocolError,
  type RequestOf,
  type ResponseOf,
} from '@trimaran/protocol'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { topicNameOf } from '../../cluster/requests/selector.ts'

export type FetchResponse = ResponseOf<typeof apis.fetch>

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** Consecutive records that a consumer received. `end` is exclusive. */
export interface Delivery extends TopicPartition {
  readonly start: number
  readonly end: number
}

export const partitionKey = ({ topic, partition }: TopicPartition): string =>
  `${topic}-${partition}`

type ProducedBatch = TopicPartition & BatchHeader & { readonly records: readonly DecodedRecord[] }

export function producedBatches({ body, metadata }: Exchange): ProducedBatch[] {
  const batches: ProducedBatch[] = []
  try {
    for (const topic of (body as RequestOf<typeof apis.produce>).topicData)
      for (const { index: partition, records } of topic.partitionData)
        if (records !== null)
          forEachBatch(records, (header, position) => {
            const decoded = decodeBatch(records, position).records
            batches.push({
              ...header,
              records: decoded,
              topic: topicNameOf(topic, metadata),
              partition,
            })
          })
  } catch (error) {
    // The broker reports a malformed batch.
    if (!(error instanceof ProtocolError)) throw error
  }
  return batches
}

/** Returns the offsets by partition key. A fetch in a session omits the unchanged ones. */
export const fetchOffsets = ({ body, metadata }: Exchange): Map<string, number> =>
  new Map(
    (body as RequestOf<typeof apis.fetch>).topics.flatMap(topic =>
      topic.partitions.map(({ partition, fetchOffset }) => [
        partitionKey({ topic: topicNameOf(topic, metadata), partition }),
        fetchOffset,
      ]),
    ),
  )

/** Omits internal topics, transaction markers and the aborted records that the client skips. */
export function deliveriesIn(exchange: Exchange, response: Response): Delivery[] {
  if (exchange.entry.api !== 'fetch' || response === null) return []
  const offsets = fetchOffsets(exchange)
  const deliveries: Delivery[] = []
  for (const item of (exchange.decode(response) as FetchResponse).responses) {
    const topic = topicNameOf(item, exchange.metadata)
    if (topic.startsWith('__')) continue
    for (const { partitionIndex: partition, records, abortedTransactions } of item.partitions) {
      const bytes = (records ?? new Uint8Array()) as Uint8Array
      const aborted = new AbortedBatchFilter(abortedTransactions ?? [])
      const from = offsets.get(partitionKey({ topic, partition })) ?? 0
      forEachBatch(bytes, (header, position) => {
        if (aborted.isAborted(header, bytes, position) || header.isControl) return
        const start = Math.max(from, header.baseOffset)
        deliveries.push({ topic, partition, start, end: header.lastOffset + 1 })
      })
    }
  }
  return deliveries
}
