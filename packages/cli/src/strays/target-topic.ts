/**
 * Describes, creates and reads the target topic of `strays restore`, the command that produces
 * records from `*-stray` directories back into a topic.
 */
import {
  type ClusterClient,
  earliest,
  latest,
  listOffsets,
  PartitionReader,
} from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { type DecodedRecord, errorCodes } from '@trimaran/protocol'
import { requireSuccess } from '@trimaran/admin/client'
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { createPartitions, createTopics } from '@trimaran/admin/topics'

export interface TargetTopic {
  readonly name: string
  /** Null if the topic does not exist. */
  readonly topicId: string | null
  readonly partitionCount: number
  readonly isCompacted: boolean
  readonly keepsTimestamps: boolean
  /** −1 if there is no time-based retention. */
  readonly retentionMs: number
  readonly batchBytesMax: number
}

/** Kafka's default of max.message.bytes. */
const defaultBatchBytesMax = 1_048_588
/**
 * How long a read may make no progress. An open transaction blocks it until the default transaction
 * timeout of 60 s, plus the time for the abort.
 */
const stallTimeoutMs = 75_000

export async function fetchTargetTopic(client: ClusterClient, name: string): Promise<TargetTopic> {
  const [listed] = (await client.metadata([name])).topics
  if (listed?.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) {
    const settings = { isCompacted: false, keepsTimestamps: true, retentionMs: -1 }
    return {
      name,
      topicId: null,
      partitionCount: 0,
      batchBytesMax: defaultBatchBytesMax,
      ...settings,
    }
  }
  const { topicId, partitions } = await client.topic(name)
  const [described] = await describeConfigs(client, [topicResource(name)])
  if (described !== undefined) requireSuccess(described)
  const setting = (key: string): string =>
    described?.configs.find(each => each.name === key)?.value ?? ''
  const policy = setting('cleanup.policy')
  return {
    name,
    topicId,
    partitionCount: partitions.length,
    isCompacted: policy.includes('compact'),
    keepsTimestamps: setting('message.timestamp.type') !== 'LogAppendTime',
    retentionMs: policy.includes('delete') ? Number(setting('retention.ms')) : -1,
    batchBytesMax: Number(setting('max.message.bytes')),
  }
}

/**
 * Creates the topic or its missing partitions. A new topic gets unlimited retention, because its
 * original configs are unknown.
 */
export async function ensurePartitions(
  client: ClusterClient,
  target: TargetTopic,
  needed: { readonly partitionCount: number; readonly batchBytesMax: number },
): Promise<void> {
  const { name } = target
  if (needed.partitionCount <= target.partitionCount) return
  const configs = [
    ['cleanup.policy', 'delete'],
    ['retention.ms', '-1'],
    ['retention.bytes', '-1'],
    ['message.timestamp.type', 'CreateTime'],
    ['max.message.bytes', String(Math.max(target.batchBytesMax, needed.batchBytesMax))],
  ] as const
  const outcomes =
    target.topicId === null
      ? await createTopics(client, [{ name, partitions: needed.partitionCount, configs }])
      : await createPartitions(client, [{ name, count: needed.partitionCount, assignments: null }])
  for (const outcome of outcomes) requireSuccess(outcome)
}

export interface OffsetRange {
  readonly startOffset: number
  readonly endOffset: number
}

/**
 * Reads the partitions of a target topic sequentially, sharing the topic's metadata, which can be
 * large.
 */
export class TargetReader {
  readonly target: TargetTopic
  readonly #client: ClusterClient
  readonly #reader: PartitionReader

  constructor(client: ClusterClient, target: TargetTopic) {
    this.target = target
    this.#client = client
    // If retention deletes records during the read, silently reset to the earliest offset.
    const whenGone = { to: earliest, tell: () => {} } as const
    this.#reader = new PartitionReader(client, { readCommitted: true, whenGone })
  }

  /**
   * Returns a lookup function for the partitions' offset ranges. A nonexistent partition has an
   * empty range.
   */
  async ranges(partitions: readonly number[]): Promise<(partition: number) => OffsetRange> {
    const { name, partitionCount } = this.target
    const existing = partitions.filter(partition => partition < partitionCount)
    if (existing.length === 0) return () => ({ startOffset: 0, endOffset: 0 })
    const starts = await listOffsets(this.#client, name, existing, earliest)
    const ends = await listOffsets(this.#client, name, existing, latest)
    return partition => ({
      startOffset: starts.get(partition) ?? 0,
      endOffset: ends.get(partition) ?? 0,
    })
  }

  /** Reads with read_committed isolation, waiting for open transactions within the range. */
  async *read(
    partition: number,
    { startOffset, endOffset }: OffsetRange,
  ): AsyncGenerator<readonly DecodedRecord[]> {
    const topic = this.target.name
    const position = { topic, partition, nextOffset: startOffset, highWatermark: -1 }
    this.#reader.assign([position])
    let lastProgressMs = performance.now()
    while (position.nextOffset < endOffset) {
      const before = position.nextOffset
      yield await this.#reader.poll()
      if (position.nextOffset !== before) lastProgressMs = performance.now()
      if (performance.now() - lastProgressMs < stallTimeoutMs) continue
      throw new CliError(
        `${topic}-${partition} cannot be read beyond offset ${before}, so the missing records cannot be determined. ` +
          `It may have no leader, or an open transaction: trimaran transactions list --topic ${topic}`,
      )
    }
  }
}
