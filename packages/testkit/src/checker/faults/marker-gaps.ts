/** Turns commit markers into plain offset gaps, because kafka-go returns a marker as a record. */
import { type BatchHeader, decodeBatch, encodeBatch, forEachBatch } from '@trimaran/protocol'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import type { FetchResponse } from '../injection/batches.ts'

/** The preceding batch covers the marker's offset, as if compaction had removed its last record. */
function withoutMarkers(bytes: Uint8Array): Uint8Array {
  const batches: { header: BatchHeader; position: number; lastOffset: number }[] = []
  forEachBatch(bytes, (header, position) => {
    const previous = batches.at(-1)
    if (!header.isControl) batches.push({ header, position, lastOffset: header.lastOffset })
    else if (previous !== undefined) previous.lastOffset = header.lastOffset
  })
  // A client that fetches from the last marker needs it to reach the end of the log.
  if (batches.length === 0) return bytes
  return Buffer.concat(
    batches.map(({ header, position, lastOffset }) => {
      const { baseOffset, sizeBytes } = header
      if (lastOffset === header.lastOffset) return bytes.subarray(position, position + sizeBytes)
      const records = decodeBatch(bytes, position).records.map(record => ({
        ...record,
        offsetDelta: record.offset - baseOffset,
      }))
      return encodeBatch({
        ...header,
        compression: 'none',
        records,
        lastOffsetDelta: lastOffset - baseOffset,
      })
    }),
  )
}

export function hideMarkers(exchange: Exchange, response: readonly Uint8Array[]): Response {
  const body = exchange.decode(response) as FetchResponse
  for (const data of body.responses.flatMap(({ partitions }) => partitions))
    // Only its marker tells a client where an aborted transaction ends.
    if (data.records !== null && !data.abortedTransactions?.length)
      Object.assign(data, { records: withoutMarkers(data.records as Uint8Array) })
  return exchange.encode(body)
}
