import {
  PartitionReader,
  earliest,
  latest,
  partitionName,
  ShareConsumer,
  type AcquiredRecord,
  type ClusterClient,
  type ConsumedRecord,
  type Position,
} from '@trimaran/client'
import { lastOfEachPartition, Subscription } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import { printNotice } from '@trimaran/terminal/output'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'
import { withClient } from '@trimaran/terminal/with-client'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import type { Command } from 'commander'
import type { ClientCommandOptions } from '../program/options.ts'
import { createRecordFormatter } from '../records/formats.ts'
import { RecordWriter } from '../records/record-writer.ts'
import {
  parseStartPosition,
  startOffsets,
  type StartPosition,
  type StartOptions,
} from '../records/start-position.ts'
import { newestRecords } from '../records/tail.ts'
import type { DecoderOptions, RecordDecoder } from '../schemas/record-decoder.ts'
import { selectPartitionIds } from './partition-selection.ts'

interface ConsumeOptions extends ClientCommandOptions, StartOptions, DecoderOptions {
  readonly follow?: boolean
  readonly group?: string
  readonly groupProtocol: 'classic' | 'consumer' | 'share'
  readonly partition?: number
  readonly maxMessages?: number
  readonly exitAtEnd?: boolean
  readonly timeoutMs?: number
  readonly format: string
  readonly isolation: 'read_uncommitted' | 'read_committed'
}

const commitIntervalMs = 1000
/** This many decoded records are still collected with the young generation of the heap. */
const pollRecordsTarget = 1000
/**
 * If --max-messages is below this, a share consumer acquires at most --max-messages records per
 * fetch.
 */
const smallFetchRecordsMax = 500

export async function consume(
  topicArguments: readonly string[],
  options: ConsumeOptions,
  command: Command,
): Promise<void> {
  const topics = [...new Set(topicArguments)]
  const start = parseStartPosition(options, Date.now())
  checkOptions(topics, options, command)
  const format = createRecordFormatter({
    ...options,
    format: options.json === true ? 'json' : options.format,
    isTerminal: process.stdout.isTTY === true,
  })
  const exitsAtEnd =
    options.exitAtEnd === true || (options.tail !== undefined && options.follow !== true)
  const decoder =
    options.decodeKeys === true || options.decodeValues === true
      ? await (await import('../schemas/record-decoder.ts')).RecordDecoder.open(options)
      : null
  const stop = stopSignal()
  await withClient(options, async client => {
    const source =
      options.group === undefined
        ? await stop.race(assignedSource(client, topics, options, start))
        : options.groupProtocol === 'share'
          ? await stop.race(shareGroupSource(client, topics, options, options.group))
          : groupSource(client, topics, options, options.group)
    if (source === 'stopped') return
    const writer = new RecordWriter(format, records => source.markPrinted(records))
    const printing = { writer, decoder, stop, recordsLeft: options.maxMessages ?? Infinity }
    let lastRecordMs = performance.now()
    try {
      for (;;) {
        const records = await stop.race(source.poll())
        if (records === 'stopped' || !(await printRecords(records, printing))) return
        if (records.length > 0) lastRecordMs = performance.now()
        if (exitsAtEnd && (await source.isAtEnd())) return
        if (options.timeoutMs !== undefined && performance.now() - lastRecordMs > options.timeoutMs)
          return
      }
    } finally {
      await source.close()
    }
  })
  decoder?.requireNoneSkipped()
}

interface Printing {
  readonly writer: RecordWriter
  readonly decoder: RecordDecoder | null
  readonly stop: StopSignal
  /** How many more records --max-messages allows. */
  recordsLeft: number
}

/** Prints the records of one poll. Returns false if the command is to end. */
async function printRecords(records: readonly ConsumedRecord[], state: Printing): Promise<boolean> {
  const { writer, decoder, stop } = state
  try {
    for (const record of records) {
      const shown = decoder === null ? record : await stop.race(decoder.decode(record))
      if (shown === 'stopped') return false
      if (decoder?.hasWarnings === true) {
        // A warning must follow the output of the earlier records.
        if (!(await writer.flush())) return false
        decoder.printWarnings()
      }
      writer.add(record, shown === 'skipped' ? null : shown)
      if (shown !== 'skipped' && --state.recordsLeft === 0) return false
      if (writer.isFull && !(await writer.flush())) return false
    }
    return await writer.flush()
  } finally {
    // If a record cannot be decoded, the records before it are still printed.
    await writer.flush()
    decoder?.printWarnings()
  }
}

function checkOptions(topics: readonly string[], options: ConsumeOptions, command: Command): void {
  const { group, partition, offset, since, tail, json, format } = options
  if (json === true && format !== 'json' && command.getOptionValueSource('format') === 'cli')
    throw new UsageError('Specify only one of --json and --format.')
  if (options.follow === true && options.exitAtEnd === true)
    throw new UsageError('Specify only one of --follow and --exit-at-end.')
  if (partition !== undefined && topics.length > 1)
    throw new UsageError('--partition requires exactly one topic.')
  if (group !== undefined && partition !== undefined)
    throw new UsageError(
      '--partition cannot be combined with --group, which assigns partitions automatically.',
    )
  if (group !== undefined && (offset ?? since ?? tail) !== undefined) {
    throw new UsageError(
      'A group resumes from its committed offsets. Omit --group, or change the offsets with: trimaran groups reset',
    )
  }
  if (group !== undefined && options.groupProtocol === 'share')
    checkShareGroupOptions(options, group, command)
}

function checkShareGroupOptions(options: ConsumeOptions, group: string, command: Command): void {
  const groupConfigError = (option: string, setting: string): UsageError =>
    new UsageError(
      `${option} does not apply to share groups. Set the group config instead: trimaran configs alter group ${quoteArgument(group)} --set ${setting}`,
    )
  if (options.fromBeginning === true)
    throw groupConfigError('--from-beginning', 'share.auto.offset.reset=earliest')
  if (command.getOptionValueSource('isolation') === 'cli')
    throw groupConfigError('--isolation', `share.isolation.level=${options.isolation}`)
  if (options.exitAtEnd === true)
    throw new UsageError('--exit-at-end is not supported for share groups. Use --timeout-ms.')
}

interface Source {
  poll(): Promise<readonly ConsumedRecord[]>
  markPrinted(records: readonly ConsumedRecord[]): void
  isAtEnd(): boolean | Promise<boolean>
  close(): Promise<void>
}

async function assignedSource(
  client: ClusterClient,
  topics: readonly string[],
  options: ConsumeOptions,
  start: StartPosition,
): Promise<Source> {
  const readCommitted = options.isolation === 'read_committed'
  const positions: Position[] = []
  for (const topic of topics) {
    const partitions = selectPartitionIds(await client.topic(topic), options.partition)
    if (start.kind === 'offset' && (partitions.length > 1 || topics.length > 1))
      throw new UsageError('--offset requires --partition, because offsets are per partition.')
    const starts = await startOffsets(client, { topic, partitions, readCommitted }, start)
    for (const partition of partitions) {
      const nextOffset = starts.get(partition) ?? 0
      positions.push({ topic, partition, nextOffset, highWatermark: -1 })
    }
  }
  const { tail: count } = options
  const tailBatches =
    count === undefined ? [] : [await newestRecords(client, positions, { count, readCommitted })]
  // The offset reset policy is not set for an explicit --offset, which fails if it is out of range.
  const whenGone = {
    to: start.kind === 'latest' ? latest : earliest,
    tell: printOffsetReset,
  } as const
  const reader = new PartitionReader(client, {
    readCommitted,
    pollRecordsTarget,
    ...(start.kind !== 'offset' && { whenGone }),
  })
  reader.assign(positions)
  return {
    poll: async () => tailBatches.pop() ?? reader.poll(),
    markPrinted: () => {},
    isAtEnd: () => count !== undefined || reader.isAtEnd,
    close: async () => {},
  }
}

function printOffsetReset({ topic, partition, nextOffset }: Position, to: number): void {
  const problem =
    to > nextOffset
      ? `offsets ${nextOffset} to ${to - 1} were deleted before they were read`
      : `offset ${nextOffset} is beyond the log end offset; the topic may have been recreated`
  printNotice(`${topic}-${partition}: ${problem}. Resuming at ${to}.`)
}

/**
 * Consumes as a group member. Printed records are committed every second, on rebalance and on exit.
 */
function groupSource(
  client: ClusterClient,
  topics: readonly string[],
  options: ConsumeOptions,
  groupId: string,
): Source {
  const subscription = new Subscription(client, {
    findTopics: () => Promise.all(topics.map(topic => client.topic(topic))),
    groupId,
    readCommitted: options.isolation === 'read_committed',
    autoOffsetReset: options.fromBeginning === true ? earliest : latest,
    member: { protocol: options.groupProtocol === 'consumer' ? 'consumer' : 'classic' },
    autoCommitMs: commitIntervalMs,
    pollRecordsTarget,
    onOffsetReset: printOffsetReset,
  })
  return {
    poll: () => subscription.poll(),
    markPrinted: records => {
      for (const record of lastOfEachPartition(records)) subscription.markProcessed(record)
    },
    isAtEnd: () => subscription.hasConsumedAssignment(),
    close: () => subscription.close(),
  }
}

/**
 * Consumes as a share group member. Printed records are accepted, and the rest are released on
 * exit.
 */
async function shareGroupSource(
  client: ClusterClient,
  topics: readonly string[],
  { bootstrapServer: bootstrapServers, security, maxMessages = Infinity }: ConsumeOptions,
  groupId: string,
): Promise<Source> {
  await Promise.all(topics.map(topic => client.topic(topic)))
  const maxRecords = maxMessages < smallFetchRecordsMax ? maxMessages : undefined
  const consumer = new ShareConsumer({ bootstrapServers, security, groupId, topics, maxRecords })
  const warnAboutFailures = (failures: Awaited<ReturnType<ShareConsumer['commit']>>): void => {
    for (const { topic, partition, reason } of failures)
      printNotice(
        `${partitionName(topic, partition)}: printed records may be redelivered. ${reason}`,
      )
  }
  return {
    poll: async () => {
      warnAboutFailures(await consumer.commit())
      return consumer.poll()
    },
    markPrinted: records => {
      for (const record of records) consumer.acknowledge(record as AcquiredRecord)
    },
    isAtEnd: () => false,
    close: async () => warnAboutFailures(await consumer.close()),
  }
}
