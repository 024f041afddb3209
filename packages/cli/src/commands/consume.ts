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
import { Subscription } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import { printNotice, writeOut } from '@trimaran/terminal/output'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import { withClient } from '@trimaran/terminal/with-client'
import type { Command } from 'commander'
import type { ClientVerbOptions } from '../program/options.ts'
import type { EncodingOptions } from '@trimaran/client/encodings'
import { formatter } from '../records/formats.ts'
import { startOf, startOffsets, type Start, type StartOptions } from '../records/start.ts'
import { newestRecords } from '../records/tail.ts'
import { chosenPartitions } from './chosen-partitions.ts'

interface ConsumeOptions extends ClientVerbOptions, StartOptions, EncodingOptions {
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
/** With --max-messages below this, a member of a share group locks no more records than that at a time. */
const fewRecordsMax = 500

export async function consume(
  named: readonly string[],
  options: ConsumeOptions,
  command: Command,
): Promise<void> {
  const topics = [...new Set(named)]
  const start = startOf(options, Date.now())
  checkOptions(topics, options, command)
  const format = formatter({
    ...options,
    format: options.json === true ? 'json' : options.format,
    isTerminal: process.stdout.isTTY === true,
  })
  const endsByItself =
    options.exitAtEnd === true || (options.tail !== undefined && options.follow !== true)
  const stop = stopSignal()
  await withClient(options, async client => {
    const source =
      options.group === undefined
        ? await stop.orDone(assignedSource(client, topics, options, start))
        : options.groupProtocol === 'share'
          ? await stop.orDone(queueSource(client, topics, options, options.group))
          : groupSource(client, topics, options, options.group)
    if (source === 'stopped') return
    let printed = 0
    let lastRecordMs = performance.now()
    try {
      for (;;) {
        const records = await stop.orDone(source.poll())
        if (records === 'stopped') return
        for (const record of records) {
          if (!(await writeOut(format(record)))) return
          source.printed(record)
          lastRecordMs = performance.now()
          if (++printed === options.maxMessages) return
        }
        if (endsByItself && (await source.isAtEnd())) return
        if (options.timeoutMs !== undefined && performance.now() - lastRecordMs > options.timeoutMs)
          return
      }
    } finally {
      await source.close()
    }
  })
}

function checkOptions(topics: readonly string[], options: ConsumeOptions, command: Command): void {
  const { group, partition, offset, since, tail, json, format } = options
  if (json === true && format !== 'json' && command.getOptionValueSource('format') === 'cli')
    throw new UsageError('--json and --format each say how records are printed; give one.')
  if (options.follow === true && options.exitAtEnd === true)
    throw new UsageError('--follow goes on at the end, and --exit-at-end stops there; give one.')
  if (partition !== undefined && topics.length > 1)
    throw new UsageError('--partition goes with one topic.')
  if (group !== undefined && partition !== undefined)
    throw new UsageError('--group shares the partitions out itself; omit --partition.')
  if (group !== undefined && (offset ?? since ?? tail) !== undefined) {
    throw new UsageError(
      'A group goes on at its committed offsets. Leave out --group, or move them with: trimaran groups reset',
    )
  }
  if (group !== undefined && options.groupProtocol === 'share')
    checkQueueOptions(options, group, command)
}

function checkQueueOptions(options: ConsumeOptions, group: string, command: Command): void {
  const ofGroup = (option: string, setting: string): UsageError =>
    new UsageError(
      `A share group has a setting in the place of ${option}: trimaran configs alter group ${group} --set ${setting}`,
    )
  if (options.fromBeginning === true)
    throw ofGroup('--from-beginning', 'share.auto.offset.reset=earliest')
  if (command.getOptionValueSource('isolation') === 'cli')
    throw ofGroup('--isolation', `share.isolation.level=${options.isolation}`)
  if (options.exitAtEnd === true)
    throw new UsageError('A member of a share group is not told of the end; use --timeout-ms.')
}

interface Source {
  poll(): Promise<readonly ConsumedRecord[]>
  printed(record: ConsumedRecord): void
  isAtEnd(): boolean | Promise<boolean>
  close(): Promise<void>
}

async function assignedSource(
  client: ClusterClient,
  topics: readonly string[],
  options: ConsumeOptions,
  start: Start,
): Promise<Source> {
  const readCommitted = options.isolation === 'read_committed'
  const positions: Position[] = []
  for (const topic of topics) {
    const partitions = chosenPartitions(await client.topic(topic), options.partition)
    if (start.kind === 'offset' && (partitions.length > 1 || topics.length > 1))
      throw new UsageError('--offset needs --partition: each partition has offsets of its own.')
    const starts = await startOffsets(client, { topic, partitions, readCommitted }, start)
    for (const partition of partitions) {
      const nextOffset = starts.get(partition) ?? 0
      positions.push({ topic, partition, nextOffset, highWatermark: -1 })
    }
  }
  const { tail: count } = options
  const unread =
    count === undefined ? [] : [await newestRecords(client, positions, { count, readCommitted })]
  // An offset that is not in the log is an error. Any other reader goes on where the log still has records.
  const whenGone = { to: start.kind === 'latest' ? latest : earliest, tell: printGone } as const
  const reader = new PartitionReader(client, {
    readCommitted,
    ...(start.kind !== 'offset' && { whenGone }),
  })
  reader.assign(positions)
  return {
    poll: async () => unread.pop() ?? reader.poll(),
    printed: () => {},
    isAtEnd: () => count !== undefined || reader.isAtEnd,
    close: async () => {},
  }
}

function printGone({ topic, partition, nextOffset }: Position, to: number): void {
  const what =
    to > nextOffset
      ? `offsets ${nextOffset} to ${to - 1} were deleted before they were read`
      : `offset ${nextOffset} is beyond the end of its log, which may be that of a new topic`
  printNotice(`${topic}-${partition}: ${what}. Going on at ${to}.`)
}

/** Reads as a member of a group. What was printed is committed every second, at a rebalance and at the end. */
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
    startAt: options.fromBeginning === true ? earliest : latest,
    member: { protocol: options.groupProtocol === 'consumer' ? 'consumer' : 'classic' },
    autoCommitMs: commitIntervalMs,
    onGone: printGone,
  })
  return {
    poll: () => subscription.poll(),
    printed: record => subscription.done(record),
    isAtEnd: () => subscription.hasReadItsShare(),
    close: () => subscription.close(),
  }
}

/** Reads as a member of a share group. What was printed is accepted, and the rest is released at the end. */
async function queueSource(
  client: ClusterClient,
  topics: readonly string[],
  { bootstrapServer: bootstrapServers, security, maxMessages = Infinity }: ConsumeOptions,
  groupId: string,
): Promise<Source> {
  await Promise.all(topics.map(topic => client.topic(topic)))
  const maxRecords = maxMessages < fewRecordsMax ? maxMessages : undefined
  const consumer = new ShareConsumer({ bootstrapServers, security, groupId, topics, maxRecords })
  const warnOf = (failures: Awaited<ReturnType<ShareConsumer['commit']>>): void => {
    for (const { topic, partition, reason } of failures)
      printNotice(`${partitionName(topic, partition)}: printed records may come again. ${reason}`)
  }
  return {
    poll: async () => {
      warnOf(await consumer.commit())
      return consumer.poll()
    },
    printed: record => consumer.acknowledge(record as AcquiredRecord),
    isAtEnd: () => false,
    close: async () => warnOf(await consumer.close()),
  }
}
