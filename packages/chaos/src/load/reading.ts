import { setTimeout as sleep } from 'node:timers/promises'
import {
  PartitionReader,
  earliest,
  latest,
  listOffsets,
  type ClusterClient,
  type ConsumedRecord,
  type Position,
} from '@trimaran/client'
import type { HistoryFile } from '../history-file.ts'
import type { LoadCounters } from './counters.ts'
import { numberOf } from './records.ts'
import type { LoadTopic } from './topics.ts'

export interface ReadingOptions {
  readonly client: ClusterClient
  readonly process: string
  readonly topics: readonly LoadTopic[]
  readonly file: HistoryFile
  readonly counters: LoadCounters
}

const errorPauseMs = 100
/** This is enough time to read all records of a load, which are some hundred MB at most. */
const drainTimeoutMs = 120_000
/** Retention may delete records just before they are read. The next attempt begins at the new start of each log. */
const drainAttempts = 3

function note(
  { file, process, counters }: ReadingOptions,
  stream: string,
  invokedAt: number,
  records: readonly ConsumedRecord[],
): void {
  const groups = Map.groupBy(records, record => `${record.topic}/${record.partition}`)
  for (const [partition, group] of groups) {
    file.poll({
      process,
      partition,
      stream,
      invokedAt,
      records: group.map(record => ({ offset: record.offset, value: numberOf(record) })),
    })
  }
  counters.read += records.length
}

/** Returns the start of every partition, or 0 where no leader can tell it. */
function positionsFromStart(options: ReadingOptions): Promise<Position[]> {
  return Promise.all(
    options.topics.flatMap(({ name: topic, partitions }) =>
      Array.from({ length: partitions }, async (_, partition) => ({
        topic,
        partition,
        highWatermark: -1,
        nextOffset: (await offsetOf(options, { topic, partition }, earliest)) ?? 0,
      })),
    ),
  )
}

/** Asks for one partition alone, so that a partition without a leader does not keep others from being read. */
async function offsetOf(
  { client, counters }: ReadingOptions,
  { topic, partition }: Pick<Position, 'topic' | 'partition'>,
  timestamp: number,
): Promise<number | null> {
  try {
    return (await listOffsets(client, topic, [partition], timestamp)).get(partition) ?? null
  } catch (error) {
    counters.failed((error as Error).message)
    return null
  }
}

/** Reads all partitions while faults happen. The records that it is given must never change. */
export async function follow(options: ReadingOptions, isStopped: () => boolean): Promise<void> {
  const { client, process, file, counters } = options
  let reader: PartitionReader | null = null
  let stream = 0
  while (!isStopped()) {
    try {
      if (reader === null) {
        const positions = await positionsFromStart(options)
        reader = new PartitionReader(client, { readCommitted: true })
        reader.assign(positions)
        stream++
      }
      const invokedAt = file.now
      note(options, `${process}#${stream}`, invokedAt, await reader.poll())
    } catch (error) {
      // The consumer begins anew, and everything that it has read before must still be there.
      counters.failed((error as Error).message)
      reader = null
      await sleep(errorPauseMs)
    }
  }
}

/** Reads every partition from start to end, and notes that in the history. Returns what could not be read. */
export async function readAll(options: ReadingOptions): Promise<readonly string[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await readOnce(options, `${options.process}#${attempt}`)
    } catch (error) {
      if (attempt === drainAttempts) throw error
      options.counters.failed((error as Error).message)
    }
  }
}

async function readOnce(options: ReadingOptions, stream: string): Promise<readonly string[]> {
  const { client, file } = options
  const deadlineMs = performance.now() + drainTimeoutMs
  const positions = await positionsFromStart(options)
  const ends = new Map<Position, number>()
  await Promise.all(
    positions.map(async position => {
      const end = await offsetOf(options, position, latest)
      if (end !== null) ends.set(position, end)
    }),
  )
  const isBehind = (position: Position): boolean => position.nextOffset < (ends.get(position) ?? 0)
  const reader = new PartitionReader(client, { readCommitted: true })
  reader.assign([...ends.keys()])
  while (positions.some(isBehind) && performance.now() < deadlineMs) {
    const invokedAt = file.now
    note(options, stream, invokedAt, await reader.poll())
  }
  const isRead = (position: Position): boolean => ends.has(position) && !isBehind(position)
  for (const position of positions.filter(isRead)) {
    file.readToEnd(`${position.topic}/${position.partition}`, stream)
  }
  return positions
    .filter(position => !isRead(position))
    .map(({ topic, partition }) => `${topic}-${partition}`)
}
