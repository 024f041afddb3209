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
/** A last read that fails is begun anew, because the cluster may not have healed yet. */
const drainAttempts = 3
/** After an error a consumer goes back by so many offsets. From the start, each error would add all records to the history. */
const rereadOffsets = 1000

export const logOf = ({ topic, partition }: Pick<Position, 'topic' | 'partition'>): string =>
  `${topic}/${partition}`

export function notePolls(
  { file, process, counters }: Pick<ReadingOptions, 'file' | 'process' | 'counters'>,
  streamOf: (partition: string) => string,
  invokedAt: number,
  records: readonly ConsumedRecord[],
  group?: string,
): void {
  for (const [partition, polled] of Map.groupBy(records, logOf)) {
    file.poll({
      process,
      ...(group !== undefined && { group }),
      partition,
      stream: streamOf(partition),
      invokedAt,
      records: polled.map(record => ({ offset: record.offset, value: numberOf(record) })),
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
  readCommitted = false,
): Promise<number | null> {
  try {
    const found = await listOffsets(client, topic, [partition], timestamp, readCommitted)
    return found.get(partition) ?? null
  } catch (error) {
    counters.failed((error as Error).message)
    return null
  }
}

const rewound = (starts: readonly Position[], former: readonly Position[]): Position[] =>
  starts.map((start, at) => ({
    ...start,
    nextOffset: Math.max(start.nextOffset, (former[at]?.nextOffset ?? 0) - rereadOffsets),
  }))

/** Reads all partitions while faults happen. The records that it is given must never change. */
export async function follow(options: ReadingOptions, isStopped: () => boolean): Promise<void> {
  const { client, process, file, counters } = options
  let reader: PartitionReader | null = null
  let positions: readonly Position[] = []
  let stream = 0
  while (!isStopped()) {
    try {
      if (reader === null) {
        positions = rewound(await positionsFromStart(options), positions)
        reader = new PartitionReader(client, { readCommitted: true })
        reader.assign(positions)
        stream++
      }
      const invokedAt = file.now
      const name = `${process}#${stream}`
      notePolls(options, () => name, invokedAt, await reader.poll())
    } catch (error) {
      // The consumer goes back, and what it has read before must still be there.
      counters.failed((error as Error).message)
      reader = null
      await sleep(errorPauseMs)
    }
  }
}

/**
 * Waits until no transaction is open, and notes in the history how far each partition is stable by then. Returns the
 * partitions that are still held back.
 */
export async function awaitStableEnds(
  options: ReadingOptions,
  settleMs: number,
): Promise<ReadonlySet<string>> {
  const deadlineMs = performance.now() + settleMs
  const held = new Set<string>()
  const settle = async (position: Position): Promise<void> => {
    const partition = logOf(position)
    for (;;) {
      const highWatermark = await offsetOf(options, position, latest)
      const lastStableOffset = await offsetOf(options, position, latest, true)
      // The last read reports a partition whose leader does not answer.
      if (highWatermark === null || lastStableOffset === null) return
      const isHeld = lastStableOffset < highWatermark
      if (!isHeld || performance.now() > deadlineMs) {
        if (isHeld) held.add(partition)
        return options.file.stableEnd({ partition, lastStableOffset, highWatermark })
      }
      await sleep(errorPauseMs)
    }
  }
  await Promise.all((await positionsFromStart(options)).map(settle))
  return held
}

/** Reads every partition but those `held` from start to end, and notes that in the history. Returns what was not read. */
export async function readAll(
  options: ReadingOptions,
  held: ReadonlySet<string>,
): Promise<readonly string[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await readOnce(options, held, `${options.process}#${attempt}`)
    } catch (error) {
      if (attempt === drainAttempts) throw error
      options.counters.failed((error as Error).message)
    }
  }
}

async function readOnce(
  options: ReadingOptions,
  held: ReadonlySet<string>,
  stream: string,
): Promise<readonly string[]> {
  const { client, file } = options
  const deadlineMs = performance.now() + drainTimeoutMs
  const positions = await positionsFromStart(options)
  const ends = new Map<Position, number>()
  await Promise.all(
    positions.map(async position => {
      const end = await offsetOf(options, position, latest)
      if (end !== null && !held.has(logOf(position))) ends.set(position, end)
    }),
  )
  const isBehind = (position: Position): boolean => position.nextOffset < (ends.get(position) ?? 0)
  // Retention may overtake the reader. That partition is then read from its new start, as a stream of its own.
  const restarts = new Map<string, number>()
  const streamOf = (partition: string): string =>
    restarts.has(partition) ? `${stream}.${restarts.get(partition)}` : stream
  const tell = (position: Position): void =>
    void restarts.set(logOf(position), (restarts.get(logOf(position)) ?? 0) + 1)
  const reader = new PartitionReader(client, {
    readCommitted: true,
    whenGone: { to: earliest, tell },
  })
  reader.assign([...ends.keys()])
  while (positions.some(isBehind) && performance.now() < deadlineMs) {
    const invokedAt = file.now
    notePolls(options, streamOf, invokedAt, await reader.poll())
  }
  const isRead = (position: Position): boolean => ends.has(position) && !isBehind(position)
  for (const position of positions.filter(isRead)) {
    file.readToEnd(logOf(position), streamOf(logOf(position)))
  }
  return positions
    .filter(position => !isRead(position))
    .map(({ topic, partition }) => `${topic}-${partition}`)
}
