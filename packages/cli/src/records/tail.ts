/**
 * Finds the newest records of partitions. Subtracting from the end offset is not enough, because
 * transaction markers and compaction leave gaps.
 */
import { earliest, listOffsets, PartitionReader } from '@trimaran/client'
import type { ClusterClient, ConsumedRecord, Position } from '@trimaran/client'

interface TailOptions {
  readonly count: number
  readonly readCommitted: boolean
}

/**
 * Returns the records that precede the given positions, oldest first, preserving order within each
 * partition.
 */
export async function newestRecords(
  client: ClusterClient,
  ends: readonly Position[],
  options: TailOptions,
): Promise<readonly ConsumedRecord[]> {
  let newest: readonly ConsumedRecord[] = []
  for (const [topic, ofTopic] of Map.groupBy(ends, end => end.topic)) {
    const partitions = ofTopic.map(({ partition }) => partition)
    const startOffsets = await listOffsets(client, topic, partitions, earliest)
    for (const end of ofTopic) {
      const partitionRecords = await readLastRecords(
        client,
        end,
        startOffsets.get(end.partition) ?? 0,
        options,
      )
      newest = mergeByTimestamp(newest, partitionRecords).slice(-options.count)
    }
  }
  return newest
}

/** Reads backwards in increasingly large ranges until it has enough records. */
async function readLastRecords(
  client: ClusterClient,
  end: Position,
  firstOffset: number,
  { count, readCommitted }: TailOptions,
): Promise<readonly ConsumedRecord[]> {
  // If retention deletes records during the read, silently reset to the earliest offset and return
  // fewer records.
  const whenGone = { to: earliest, tell: () => {} } as const
  const reader = new PartitionReader(client, { readCommitted, whenGone })
  let found: readonly ConsumedRecord[] = []
  for (let to = end.nextOffset, span = count; to > firstOffset && found.length < count; span *= 4) {
    const from = Math.max(firstOffset, to - span)
    const position = { ...end, nextOffset: from, highWatermark: -1 }
    reader.assign([position])
    let rangeRecords: readonly ConsumedRecord[] = []
    while (position.nextOffset < to && !reader.isAtEnd) {
      const before = to
      const records = (await reader.poll()).filter(({ offset }) => offset < before)
      rangeRecords = [...rangeRecords, ...records].slice(-count)
    }
    found = [...rangeRecords, ...found].slice(-count)
    to = from
  }
  return found
}

function mergeByTimestamp(
  a: readonly ConsumedRecord[],
  b: readonly ConsumedRecord[],
): ConsumedRecord[] {
  const all: ConsumedRecord[] = []
  let index = 0
  for (const record of b) {
    for (let next = a[index]; next && next.timestampMs <= record.timestampMs; next = a[++index])
      all.push(next)
    all.push(record)
  }
  return [...all, ...a.slice(index)]
}
