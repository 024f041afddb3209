import { type ClusterClient, Producer } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { compare, emptyTally, type Tally, type Verdict } from './comparison.ts'
import type { Copy } from './copy.ts'
import { type Range, rangeOf, readRange, type Target } from './target.ts'

export interface PlanOptions {
  readonly withOpenTransactions?: boolean
  readonly withDeleted?: boolean
}

/** What is restored into one partition. */
export interface Plan {
  readonly target: Target
  readonly partition: number
  readonly range: Range
  readonly verdicts: readonly Verdict[]
}

/** Hears of each record that is worked on. */
export type Progress = () => void

export async function planFor(
  client: ClusterClient,
  { target, partition, copies }: { target: Target; partition: number; copies: readonly Copy[] },
  options: PlanOptions,
  onRecord: Progress,
): Promise<Plan> {
  const range = await rangeOf(client, target, partition)
  // The offsets of a copy mean nothing in another topic, be it one of the same name.
  const isOwn = ({ note }: Copy): boolean =>
    note.topic === target.name && (note.topicId ?? target.topicId) === target.topicId
  // Records below a cut are the same in the partition as ever, and may equal some of the copy's by chance.
  const cutOffsets = copies.map(copy =>
    isOwn(copy) && copy.isCut ? (copy.note.cutToOffset ?? 0) : 0,
  )
  const cutAt = Math.min(...cutOffsets)
  // A partition that ends below a cut has lost more since. A restore then wrote below the cut, too.
  const startOffset = Math.max(range.startOffset, cutAt <= range.endOffset ? cutAt : 0)
  const inOrder = copies.toSorted(
    (a, b) =>
      (a.note.firstOffset ?? 0) - (b.note.firstOffset ?? 0) ||
      (a.note.endOffset ?? 0) - (b.note.endOffset ?? 0),
  )
  const verdicts = await compare(inOrder, {
    isCompacted: target.isCompacted,
    keepsTimestamps: target.keepsTimestamps,
    retainedSinceMs:
      target.retentionMs < 0 || !target.keepsTimestamps
        ? -Infinity
        : Date.now() - target.retentionMs,
    withOpenTransactions: options.withOpenTransactions === true,
    deletedBelow: copy =>
      isOwn(copy) && !copy.isCut && options.withDeleted !== true ? range.startOffset : 0,
    readPartition: () =>
      readRange(client, { topic: target.name, partition }, { ...range, startOffset }),
    onRecord,
  })
  return { target, partition, range, verdicts }
}

export function tallyOf(plans: readonly Plan[]): Tally {
  const sum = emptyTally()
  for (const { verdicts } of plans) {
    for (const key of Object.keys(sum) as (keyof Tally)[]) {
      const counts = verdicts.map(({ tally }) => tally[key])
      const isOfEachCopy = key === 'aborted' || key === 'open' || key === 'deleted'
      sum[key] += isOfEachCopy ? Math.max(...counts) : counts.reduce((a, b) => a + b)
    }
  }
  return sum
}

const batchBytes = 256 * 1024
/** No more is sent before it is acknowledged, so that little follows a batch that has failed. */
const unflushedBytesMax = 4 * 1024 * 1024

const copied = (bytes: Uint8Array | null): Uint8Array | null => bytes && new Uint8Array(bytes)

/** Produces the records that the partition lacks, in their order. */
export async function carryOut(
  client: ClusterClient,
  plan: Plan,
  onRecord: Progress,
): Promise<void> {
  const { target, partition } = plan
  for (const verdict of plan.verdicts.filter(({ tally }) => tally.lacking > 0)) {
    const failures: string[] = []
    const producer = new Producer(client, {
      topic: target.name,
      acks: -1,
      compression: verdict.copy.survey.compression,
      batchBytes: Math.min(batchBytes, target.batchBytesMax / 2),
      onDelivery: ({ error }) => void (error !== null && failures.push(error)),
    })
    await producer.open()
    let unflushedBytes = 0
    for (const { key, value, headers, timestampMs } of verdict.lackingRecords()) {
      const ownHeaders = headers.map(each => ({ key: each.key, value: copied(each.value) }))
      const record = { key: copied(key), value: copied(value), headers: ownHeaders, timestampMs }
      await producer.send(record, partition)
      onRecord()
      unflushedBytes += (key?.length ?? 0) + (value?.length ?? 0) + 64
      if (unflushedBytes < unflushedBytesMax) continue
      unflushedBytes = 0
      await producer.flush()
      if (failures.length > 0) break
    }
    await producer.flush()
    if (failures.length === 0) continue
    throw new CliError(
      `${target.name}-${partition} has refused records: ${failures[0]}\n` +
        'Their folders stay as they are. Run the command again to go on; it writes no record twice.',
    )
  }
}
