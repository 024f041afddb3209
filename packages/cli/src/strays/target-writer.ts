/**
 * Produces the missing records of `strays restore` to the target topic. They come from `*-stray`
 * directories, where nodes keep log segments instead of deleting them.
 */
import { type ClusterClient, Producer } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import type { Compression } from '@trimaran/protocol'
import type { RestorePlan, ProgressCallback } from './plan.ts'
import { ensurePartitions, type TargetTopic } from './target-topic.ts'

const batchBytes = 256 * 1024
/** Flush at this size, to limit how much is written after a failed batch. */
const unflushedBytesMax = 4 * 1024 * 1024
/** Per-record overhead, so that empty records also trigger flushes. */
const recordBytesMin = 64

const copyBytes = (bytes: Uint8Array | null): Uint8Array | null => bytes && new Uint8Array(bytes)

/** Executes the restore plans for one target topic. */
export class TargetWriter {
  readonly #producer: Producer
  #failure: string | null = null

  /** Creates the topic or the partitions that the plans write to. */
  static async open(
    client: ClusterClient,
    target: TargetTopic,
    plans: readonly RestorePlan[],
  ): Promise<TargetWriter> {
    const needed = { partitionCount: 0, batchBytesMax: 0 }
    let compression: Compression = 'none'
    for (const { partition, comparisons } of plans) {
      for (const { log } of comparisons.filter(({ counts }) => counts.missing > 0)) {
        needed.partitionCount = Math.max(needed.partitionCount, partition + 1)
        needed.batchBytesMax = Math.max(needed.batchBytesMax, log.summary.batchBytesMax)
        // A large record may fit max.message.bytes only with its original compression.
        if (compression === 'none') compression = log.summary.compression
      }
    }
    await ensurePartitions(client, target, needed)
    const writer = new TargetWriter(client, target, compression)
    if (needed.partitionCount > 0) await writer.#producer.open()
    return writer
  }

  private constructor(client: ClusterClient, target: TargetTopic, compression: Compression) {
    this.#producer = new Producer(client, {
      topic: target.name,
      acks: -1,
      compression,
      batchBytes: Math.min(batchBytes, target.batchBytesMax / 2),
      onDelivery: ({ error }) => void (this.#failure ??= error),
    })
  }

  /** Produces the missing records in their original order. */
  async write(plan: RestorePlan, onRecord: ProgressCallback): Promise<void> {
    let unflushedBytes = 0
    for (const comparison of plan.comparisons) {
      for (const { key, value, headers, timestampMs } of comparison.missingRecords()) {
        const copiedHeaders = headers.map(each => ({ key: each.key, value: copyBytes(each.value) }))
        const record = {
          key: copyBytes(key),
          value: copyBytes(value),
          headers: copiedHeaders,
          timestampMs,
        }
        await this.#producer.send(record, plan.partition)
        onRecord()
        unflushedBytes += (key?.length ?? 0) + (value?.length ?? 0) + recordBytesMin
        if (unflushedBytes < unflushedBytesMax) continue
        unflushedBytes = 0
        await this.#flush(plan)
      }
    }
    await this.#flush(plan)
  }

  async #flush({ target, partition }: RestorePlan): Promise<void> {
    await this.#producer.flush()
    if (this.#failure === null) return
    throw new CliError(
      `${target.name}-${partition} rejected the records: ${this.#failure}\n` +
        'Their stray directories are unchanged. Rerun the command to continue; it does not write duplicates.',
    )
  }
}
