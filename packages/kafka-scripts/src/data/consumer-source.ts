import {
  PartitionReader,
  earliest,
  latest,
  listOffsets,
  type ClientOptions,
  type ClusterClient,
  type ConsumedRecord,
  type Position,
} from '@trimaran/client'
import { type AutoOffsetReset, Subscription } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import type { ScriptOptions } from '../options.ts'
import { groupSettings, parseGroupOptions, parseOffsetResetPolicy } from './consumer-settings.ts'
import { logLine } from './log.ts'
import { booleanSetting, isReadCommitted, warnUnsupported, integerSetting } from './settings.ts'
import { withPlaceholderGroup } from './placeholder-group.ts'
import { topicLookupByPattern, topicLookupByName } from './topic-lookup.ts'

export interface RecordSource {
  poll(waitMs: number): Promise<readonly ConsumedRecord[]>
  /** Marks a record as processed, so that its offset can be committed. */
  markProcessed(record: ConsumedRecord): void
  close(): Promise<void>
}

type Settings = ReadonlyMap<string, string>

const autoCommitMs = 5000
const handledSettings = [
  'auto.commit.interval.ms',
  'client.id',
  'enable.auto.commit',
  'exclude.internal.topics',
  'group.id',
]

/**
 * Creates the source that the kafka-console-consumer options select: one partition, or topics with
 * or without a group.
 */
export function recordSource(
  client: ClusterClient,
  clientOptions: ClientOptions,
  options: ScriptOptions,
  settings: Settings,
): RecordSource {
  warnUnsupported(settings, [...groupSettings, ...handledSettings])
  const [startAt, member] = [resolveOffsetReset(options, settings), parseGroupOptions(settings)]
  const groupId = resolveGroupId(options, settings)
  const partition = options.wholeNumber('partition')
  if (partition === undefined && options.has('offset'))
    throw new UsageError('The partition is required when offset is specified.')
  const findTopics = resolveTopics(client, options, settings)
  const readCommitted = isReadCommitted(
    options.value('isolation-level') ?? settings.get('isolation.level'),
  )
  if (partition !== undefined) {
    if (groupId !== null)
      throw new UsageError('Options group and partition cannot be specified together.')
    const start = parseStartOffset(options)
    return new SinglePartitionSource(client, {
      topic: options.require('topic'),
      partition,
      start,
      readCommitted,
    })
  }
  const commits = booleanSetting(settings, 'enable.auto.commit') !== false && groupId !== null
  const subscription = new Subscription(client, {
    findTopics,
    groupId,
    readCommitted,
    autoOffsetReset: startAt,
    member,
    autoCommitMs: commits
      ? (integerSetting(settings, 'auto.commit.interval.ms') ?? autoCommitMs)
      : null,
    onOffsetReset: logOffsetReset,
  })
  return groupId !== null
    ? subscription
    : withPlaceholderGroup(subscription, clientOptions, member, other =>
        resolveTopics(other, options, settings)(),
      )
}

export function logOffsetReset(
  { topic, partition, nextOffset }: Readonly<Position>,
  to: number,
): void {
  logLine(
    'WARN',
    `Fetch position ${nextOffset} is out of range for partition ${topic}-${partition}, resetting offset to ${to}`,
  )
}

function resolveTopics(
  client: ClusterClient,
  options: ScriptOptions,
  settings: Settings,
): ReturnType<typeof topicLookupByName> {
  const topic = options.value('topic')
  const except = options.value('blacklist')
  const expression =
    options.value('include') ??
    options.value('whitelist') ??
    (except === undefined ? undefined : `(?!(?:${except})$).*`)
  if (['topic', 'include', 'whitelist', 'blacklist'].filter(name => options.has(name)).length !== 1)
    throw new UsageError('Exactly one of --include/--topic is required.')
  if (topic !== undefined) return topicLookupByName(client, [topic])
  const withInternal = booleanSetting(settings, 'exclude.internal.topics') === false
  return topicLookupByPattern(client, expression ?? '', withInternal)
}

/** Returns null if the consumer reads without a group. */
export function resolveGroupId(options: ScriptOptions, settings: Settings): string | null {
  const fromOption = options.value('group')
  const configured = settings.get('group.id')
  if (fromOption !== undefined && configured !== undefined && fromOption !== configured) {
    throw new UsageError(
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--consumer.config') do not match. Detected group ids: '${fromOption}', '${configured}'`,
    )
  }
  return fromOption ?? configured ?? null
}

function resolveOffsetReset(options: ScriptOptions, settings: Settings): AutoOffsetReset {
  const reset = settings.get('auto.offset.reset')?.trim()
  const fromBeginning = options.has('from-beginning')
  if (fromBeginning && reset !== undefined && reset !== 'earliest') {
    throw new UsageError(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`,
    )
  }
  return fromBeginning ? earliest : parseOffsetResetPolicy(reset ?? 'latest')
}

function parseStartOffset(options: ScriptOptions): number {
  const text = options.value('offset')
  if (text !== undefined && options.has('from-beginning'))
    throw new UsageError('Options from-beginning and offset cannot be specified together.')
  const word = text?.toLowerCase() ?? (options.has('from-beginning') ? 'earliest' : 'latest')
  if (word === 'earliest') return earliest
  if (word === 'latest') return latest
  if (/^\d{1,15}$/.test(word)) return Number(word)
  throw new UsageError(
    `The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
  )
}

interface PartitionSelection {
  readonly topic: string
  readonly partition: number
  readonly start: number
  readonly readCommitted: boolean
}

/** Reads one partition without a group, as soon as its topic exists. */
class SinglePartitionSource implements RecordSource {
  readonly #client: ClusterClient
  readonly #selection: PartitionSelection
  readonly #reader: PartitionReader
  #isAssigned = false

  constructor(client: ClusterClient, selection: PartitionSelection) {
    this.#client = client
    this.#selection = selection
    const to = selection.start === earliest ? earliest : latest
    this.#reader = new PartitionReader(client, {
      readCommitted: selection.readCommitted,
      // Reset an out-of-range offset, as `auto.offset.reset` does.
      whenGone: { to, tell: logOffsetReset },
    })
  }

  async poll(waitMs: number): Promise<readonly ConsumedRecord[]> {
    if (!this.#isAssigned) await this.#assign()
    return this.#reader.poll(waitMs)
  }

  async #assign(): Promise<void> {
    const { topic, partition, start, readCommitted } = this.#selection
    const { partitions } = await this.#client.topic(topic, true)
    if (!partitions.some(({ partitionIndex }) => partitionIndex === partition))
      throw new UsageError(
        `Partition ${partition} does not exist: ${topic} has ${partitions.length} partitions.`,
      )
    const nextOffset =
      start >= 0
        ? start
        : ((await listOffsets(this.#client, topic, [partition], start, readCommitted)).get(
            partition,
          ) ?? 0)
    this.#reader.assign([{ topic, partition, nextOffset, highWatermark: -1 }])
    this.#isAssigned = true
  }

  markProcessed(): void {}

  async close(): Promise<void> {}
}
