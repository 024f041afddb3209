import { type ClusterClient, PartitionReader } from '@trimaran/client'
import { readOffsets } from '../../support/tiering.ts'
import type { LoggedRecord } from './ledger.ts'

const toText = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString()

/**
 * Reads a topic's committed records while producers continue. Each partition is read up to its
 * latest high watermark, so a record that compaction removes meanwhile has its successor included.
 */
export async function readLog(
  client: ClusterClient,
  topic: string,
  stallTimeoutMs: number,
): Promise<LoggedRecord[]> {
  const ends = await readOffsets(client, topic, 'end')
  let pending = ends.map((end, partition) => ({
    topic,
    partition,
    nextOffset: 0,
    highWatermark: -1,
    end,
  }))
  const reader = new PartitionReader(client, { readCommitted: true })
  const log: LoggedRecord[] = []
  let progressMs = performance.now()
  while (pending.length > 0) {
    reader.assign(pending)
    const records = await reader.poll()
    for (const { partition, offset, key, value } of records)
      log.push({ topic, partition, offset, key: toText(key), value: toText(value) })
    pending = pending.filter(each => each.nextOffset < Math.max(each.end, each.highWatermark))
    if (records.length > 0) progressMs = performance.now()
    else if (performance.now() - progressMs > stallTimeoutMs)
      throw new Error(`reading has stalled at ${JSON.stringify(pending.slice(0, 3))}`)
  }
  return log
}
