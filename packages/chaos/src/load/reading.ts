/**
 * The consumers of the chaos workload that use no group. The history (`file`) records every client
 * operation, and is checked after the run. The final read consumes all partitions again at the end,
 * to detect lost records.
 */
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
import { parseRecordNumber } from './records.ts'
import type { LoadTopic } from './topics.ts'

export interface ReadingOptions {
  readonly client: ClusterClient
  readonly process: string
  readonly topics: readonly LoadTopic[]
  readonly file: HistoryFile
  readonly counters: LoadCounters
}

const errorBackoffMs = 100
/** Enough time to read all records of a run, which total a few hundred MB at most. */
const finalReadTimeoutMs = 120_000
/** The final read is retried, because the cluster may not have fully recovered. */
const finalReadAttempts = 3
/**
 * How far a consumer rewinds after an error. Rereading from the start would add every record to the
 * history again.
 */
const rereadOffsets = 1000

export const historyPartitionName = ({
  topic,
  partition,
}: Pick<Position, 'topic' | 'partition'>): string => `${topic}/${partition}`

/**
 * Writes the result of a poll to the history, as one entry per partition. `streamOf` names the
 * sequence of consecutive polls that the entry belongs to, within which offsets must increase.
 */
export function recordPolls(
  { file, process, counters }: Pick<ReadingOptions, 'file' | 'process' | 'counters'>,
  streamOf: (partition: string) => string,
  invokedAt: number,
  records: readonly ConsumedRecord[],
  group?: string,
): void {
  for (const [partition, polled] of Map.groupBy(records, historyPartitionName)) {
    file.recordPoll({
      process,
      ...(group !== undefined && { group }),
      partition,
      stream: streamOf(partition),
      invokedAt,
      records: polled.map(record => ({ offset: record.offset, value: parseRecordNumber(record) })),
    })
  }
  counters.readCount += records.length
}

/** Returns the log start offset of every partition, or 0 if its leader is unavailable. */
function positionsFromStart(options: ReadingOptions): Promise<Position[]> {
  return Promise.all(
    options.topics.flatMap(({ name: topic, partitions }) =>
      Array.from({ length: partitions }, async (_, partition) => ({
        topic,
        partition,
        highWatermark: -1,
        nextOffset: (await tryListOffset(options, { topic, partition }, earliest)) ?? 0,
      })),
    ),
  )
}

/** Queries one partition at a time, so that an offline partition does not block the others. */
async function tryListOffset(
  { client, counters }: ReadingOptions,
  { topic, partition }: Pick<Position, 'topic' | 'partition'>,
  timestamp: number,
  readCommitted = false,
): Promise<number | null> {
  try {
    const found = await listOffsets(client, topic, [partition], timestamp, readCommitted)
    return found.get(partition) ?? null
  } catch (error) {
    counters.recordError(error as Error)
    return null
  }
}

const rewindPositions = (starts: readonly Position[], previous: readonly Position[]): Position[] =>
  starts.map((start, index) => ({
    ...start,
    nextOffset: Math.max(start.nextOffset, (previous[index]?.nextOffset ?? 0) - rereadOffsets),
  }))

/**
 * Consumes all partitions during the faults, so that the checker can verify that delivered records
 * never change.
 */
export async function consumeContinuously(
  options: ReadingOptions,
  isStopped: () => boolean,
): Promise<void> {
  const { client, process, file, counters } = options
  let reader: PartitionReader | null = null
  let positions: readonly Position[] = []
  let stream = 0
  while (!isStopped()) {
    try {
      if (reader === null) {
        positions = rewindPositions(await positionsFromStart(options), positions)
        reader = new PartitionReader(client, { readCommitted: true })
        reader.assign(positions)
        stream++
      }
      const invokedAt = file.now
      const name = `${process}#${stream}`
      recordPolls(options, () => name, invokedAt, await reader.poll())
    } catch (error) {
      // Rewind, to verify that the records already read still exist.
      counters.recordError(error as Error)
      reader = null
      await sleep(errorBackoffMs)
    }
  }
}

/**
 * Waits until no transaction is open, and records each partition's last stable offset in the
 * history. Returns the partitions that still have an open transaction.
 */
export async function awaitLastStableOffsets(
  options: ReadingOptions,
  timeoutMs: number,
): Promise<ReadonlySet<string>> {
  const deadlineMs = performance.now() + timeoutMs
  const blockedPartitions = new Set<string>()
  const awaitPartition = async (position: Position): Promise<void> => {
    const partition = historyPartitionName(position)
    for (;;) {
      const highWatermark = await tryListOffset(options, position, latest)
      const lastStableOffset = await tryListOffset(options, position, latest, true)
      // An unavailable partition is reported by the final read.
      if (highWatermark === null || lastStableOffset === null) return
      const hasOpenTransaction = lastStableOffset < highWatermark
      if (!hasOpenTransaction || performance.now() > deadlineMs) {
        if (hasOpenTransaction) blockedPartitions.add(partition)
        return options.file.recordLastStableOffset({ partition, lastStableOffset, highWatermark })
      }
      await sleep(errorBackoffMs)
    }
  }
  await Promise.all((await positionsFromStart(options)).map(awaitPartition))
  return blockedPartitions
}

/**
 * Performs the final read of every partition except those in `blockedPartitions`, and records it in
 * the history. Returns the partitions that were not read to the end.
 */
export async function performFinalRead(
  options: ReadingOptions,
  blockedPartitions: ReadonlySet<string>,
): Promise<readonly string[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await readOnce(options, blockedPartitions, `${options.process}#${attempt}`)
    } catch (error) {
      if (attempt === finalReadAttempts) throw error
      options.counters.recordError(error as Error)
    }
  }
}

async function readOnce(
  options: ReadingOptions,
  blockedPartitions: ReadonlySet<string>,
  stream: string,
): Promise<readonly string[]> {
  const { client, file } = options
  const deadlineMs = performance.now() + finalReadTimeoutMs
  const positions = await positionsFromStart(options)
  const ends = new Map<Position, number>()
  await Promise.all(
    positions.map(async position => {
      const end = await tryListOffset(options, position, latest)
      if (end !== null && !blockedPartitions.has(historyPartitionName(position)))
        ends.set(position, end)
    }),
  )
  const isBehind = (position: Position): boolean => position.nextOffset < (ends.get(position) ?? 0)
  // Retention may overtake the reader, which then continues at the new log start offset. Those
  // polls get a new stream name, so that the checker does not report the jump as skipped records.
  const restarts = new Map<string, number>()
  const currentStreamName = (partition: string): string =>
    restarts.has(partition) ? `${stream}.${restarts.get(partition)}` : stream
  const onOffsetReset = (position: Position): void =>
    void restarts.set(
      historyPartitionName(position),
      (restarts.get(historyPartitionName(position)) ?? 0) + 1,
    )
  const reader = new PartitionReader(client, {
    readCommitted: true,
    // The offset reset policy: `to` is the reset target, and `tell` is called on each reset.
    whenGone: { to: earliest, tell: onOffsetReset },
  })
  reader.assign([...ends.keys()])
  while (positions.some(isBehind) && performance.now() < deadlineMs) {
    const invokedAt = file.now
    recordPolls(options, currentStreamName, invokedAt, await reader.poll())
  }
  const isRead = (position: Position): boolean => ends.has(position) && !isBehind(position)
  for (const position of positions.filter(isRead)) {
    file.recordFinalRead(
      historyPartitionName(position),
      currentStreamName(historyPartitionName(position)),
    )
  }
  return positions
    .filter(position => !isRead(position))
    .map(({ topic, partition }) => `${topic}-${partition}`)
}
