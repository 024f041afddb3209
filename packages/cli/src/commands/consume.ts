import {
  PartitionReader,
  earliest,
  latest,
  listOffsets,
  type ClusterClient,
  type ConsumedRecord,
  type Position,
} from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import { writeOut } from '@trimaran/terminal/output'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import { withClient } from '@trimaran/terminal/with-client'

interface ConsumeOptions {
  readonly bootstrapServer: string
  readonly fromBeginning?: boolean
  readonly group?: string
  readonly partition?: number
  readonly offset?: number
  readonly maxMessages?: number
  readonly exitAtEnd?: boolean
  readonly timeoutMs?: number
  readonly format: string
  readonly isolation: 'read_uncommitted' | 'read_committed'
}

const commitIntervalMs = 1000

export async function consume(topics: readonly string[], options: ConsumeOptions): Promise<void> {
  checkOptions(topics, options)
  const format = formatter(options.format)
  const stop = stopSignal()
  await withClient(options, async client => {
    const source =
      options.group === undefined
        ? await stop.orDone(assignedSource(client, topics, options))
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
        if (options.exitAtEnd === true && source.isAtEnd()) return
        if (options.timeoutMs !== undefined && performance.now() - lastRecordMs > options.timeoutMs)
          return
      }
    } finally {
      await source.close()
    }
  })
}

function checkOptions(topics: readonly string[], options: ConsumeOptions): void {
  if (options.offset !== undefined && options.partition === undefined)
    throw new UsageError('--offset needs --partition.')
  if (options.partition !== undefined && topics.length > 1)
    throw new UsageError('--partition goes with one topic.')
  if (options.group !== undefined && options.partition !== undefined) {
    throw new UsageError('--group shares the partitions out itself; omit --partition.')
  }
}

interface Source {
  poll(): Promise<readonly ConsumedRecord[]>
  printed(record: ConsumedRecord): void
  isAtEnd(): boolean
  close(): Promise<void>
}

async function assignedSource(
  client: ClusterClient,
  topics: readonly string[],
  options: ConsumeOptions,
): Promise<Source> {
  const positions: Position[] = []
  for (const topic of topics) {
    const all = (await client.topic(topic)).partitions.map(partition => partition.partitionIndex)
    if (options.partition !== undefined && !all.includes(options.partition)) {
      throw new UsageError(
        `${topic} has partitions 0 to ${all.length - 1}, not ${options.partition}.`,
      )
    }
    const wanted = options.partition === undefined ? all : [options.partition]
    const starts = await startOffsets(client, topic, wanted, options)
    for (const partition of wanted)
      positions.push({
        topic,
        partition,
        nextOffset: starts.get(partition) ?? 0,
        highWatermark: -1,
      })
  }
  const reader = readerFor(client, options)
  reader.assign(positions)
  return {
    poll: () => reader.poll(),
    printed: () => {},
    isAtEnd: () => reader.isAtEnd,
    close: async () => {},
  }
}

/** An --offset that is not in the log is an error. Without it, the reader goes on where the log still has records. */
function readerFor(client: ClusterClient, options: ConsumeOptions): PartitionReader {
  const readCommitted = options.isolation === 'read_committed'
  if (options.offset !== undefined) return new PartitionReader(client, { readCommitted })
  const to = options.fromBeginning === true ? earliest : latest
  return new PartitionReader(client, { readCommitted, whenGone: { to, tell: printGone } })
}

function printGone({ topic, partition, nextOffset }: Position, to: number): void {
  const what =
    to > nextOffset
      ? `offsets ${nextOffset} to ${to - 1} were deleted before they were read`
      : `offset ${nextOffset} is beyond the end of its log, which may be that of a new topic`
  process.stderr.write(`${topic}-${partition}: ${what}. Going on at ${to}.\n`)
}

async function startOffsets(
  client: ClusterClient,
  topic: string,
  partitions: readonly number[],
  options: ConsumeOptions,
): Promise<Map<number, number>> {
  const { offset } = options
  if (offset !== undefined) return new Map(partitions.map(partition => [partition, offset]))
  return listOffsets(
    client,
    topic,
    partitions,
    options.fromBeginning === true ? earliest : latest,
    options.isolation === 'read_committed',
  )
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
    autoCommitMs: commitIntervalMs,
    onGone: printGone,
  })
  return {
    poll: () => subscription.poll(),
    printed: record => subscription.done(record),
    isAtEnd: () => subscription.isAtEnd,
    close: () => subscription.close(),
  }
}

const textOf = (bytes: Uint8Array | null): string =>
  bytes === null ? '' : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('utf8')

export function formatter(format: string): (record: ConsumedRecord) => string {
  switch (format) {
    case 'value':
      return record => `${textOf(record.value)}\n`
    case 'key-value':
      return record => `${textOf(record.key)}\t${textOf(record.value)}\n`
    case 'json':
      return record => `${JSON.stringify(jsonOf(record))}\n`
    default:
      return patternFormatter(format)
  }
}

function jsonOf(record: ConsumedRecord): unknown {
  return {
    topic: record.topic,
    partition: record.partition,
    offset: record.offset,
    timestampMs: record.timestampMs,
    key: record.key === null ? null : textOf(record.key),
    value: record.value === null ? null : textOf(record.value),
    headers: record.headers.map(({ key, value }) => ({
      key,
      value: value === null ? null : textOf(value),
    })),
  }
}

/** Formats with kcat's letters: %t topic, %p partition, %o offset, %T timestamp, %k key, %v or %s value, %% itself. */
function patternFormatter(format: string): (record: ConsumedRecord) => string {
  const fields: Readonly<Record<string, (record: ConsumedRecord) => string>> = {
    t: record => record.topic,
    p: record => String(record.partition),
    o: record => String(record.offset),
    T: record => String(record.timestampMs),
    k: record => textOf(record.key),
    v: record => textOf(record.value),
    s: record => textOf(record.value),
    '%': () => '%',
  }
  const unescaped = format.replaceAll('\\n', '\n').replaceAll('\\t', '\t')
  for (const [, letter = ''] of unescaped.matchAll(/%(.)/g)) {
    if (fields[letter] === undefined)
      throw new UsageError(`--format does not know %${letter}; it knows %t %p %o %T %k %v %%.`)
  }
  return record =>
    unescaped.replaceAll(/%(.)/g, (_, letter: string) => fields[letter]?.(record) ?? '')
}
