/** Deletes the oldest records of a topic: all, those before a time, or those before an offset. */
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { ClientError, formatKafkaError } from '@trimaran/client'
import { shellQuote } from '@trimaran/common'
import { pluralize, formatNumber, abbreviatedList } from '@trimaran/diagnostics/format'
import { errorCodes } from '@trimaran/protocol'
import { connectionArgs, equivalentCommand } from '../equivalent-command.ts'
import { integer, listOf, long, optional, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { action, type RequestContext } from '../route.ts'
import { fetchCleanupPolicy } from './cleanup-policy.ts'
import { unreadableMessages } from './range.ts'
import { TopicReader } from './topic-log.ts'

const fields = {
  topic: text(),
  partitions: optional(listOf(integer(), { min: 1 })),
  /** If both `beforeOffset` and `beforeMs` are omitted, all records are deleted. */
  beforeOffset: optional(long()),
  beforeMs: optional(long()),
}

export interface DeletedRange {
  readonly partition: number
  readonly from: number
  readonly to: number
}

/**
 * The count is an upper bound, since transaction markers and compaction leave offsets without
 * records.
 */
const recordCountText = (ranges: readonly DeletedRange[]): string =>
  `up to ${pluralize(
    ranges.reduce((sum, { from, to }) => sum + to - from, 0),
    'record',
  )}`

async function planDeletion(context: RequestContext, input: Input<typeof fields>) {
  const { topic, beforeOffset, beforeMs } = input
  const log = await TopicReader.open(context.client, topic)
  const partitions = log.partitions(input.partitions)
  if (beforeOffset !== undefined && beforeMs !== undefined)
    throw new HttpError(400, 'Specify an offset or a time, but not both.')
  if (beforeOffset !== undefined && partitions.length > 1)
    throw new HttpError(400, 'Offsets are per partition, so select exactly one partition.')
  const reported = await log.bounds(partitions, beforeMs === undefined ? [] : [beforeMs])
  const ranges = [...reported].map(([partition, bounds]) => {
    if ('why' in bounds)
      throw new HttpError(
        503,
        `${unreadableMessages([[partition, bounds]]).join()} No records were deleted.`,
      )
    const to = beforeOffset ?? bounds.offsetsForTimes[0] ?? bounds.end
    if (to > bounds.end)
      throw new HttpError(
        400,
        `Partition ${partition} ends at ${formatNumber(bounds.end)}, before offset ${formatNumber(to)}.`,
      )
    return { partition, from: bounds.start, to }
  })
  return {
    topicId: log.id,
    ranges: ranges.filter(({ from, to }) => from < to).sort((a, b) => a.partition - b.partition),
  }
}

function commandFor(
  context: RequestContext,
  input: Input<typeof fields>,
  ranges: readonly DeletedRange[],
): string {
  const { topic, partitions = [], beforeOffset, beforeMs } = input
  if ((beforeOffset ?? beforeMs) === undefined)
    return equivalentCommand(context, 'topics truncate', [topic], {
      partition: partitions.map(String),
    })
  const json = JSON.stringify({
    version: 1,
    partitions: ranges.map(({ partition, to }) => ({ topic, partition, offset: to })),
  })
  const connection = connectionArgs(context.settings, '--bootstrap-server')
    .map(shellQuote)
    .join(' ')
  return `echo ${shellQuote(json)} | trimaran script kafka-delete-records.sh --offset-json-file /dev/stdin ${connection}`
}

export const deleteRecords = action({
  input: fields,
  permissions: ({ topic }) => [['delete', 'topic', topic]],
  async preview(context, input) {
    const { topic } = input
    const { topicId, ranges } = await planDeletion(context, input)
    if ((await fetchCleanupPolicy(context, topic))?.includes('delete') === false)
      throw new HttpError(
        400,
        `Records cannot be deleted from ${topic}, because its cleanup.policy does not include "delete".`,
      )
    if (ranges.length === 0)
      throw new HttpError(400, `${topic} has no matching records, so there is nothing to delete.`)
    const partitionsText = abbreviatedList(
      ranges.map(({ partition, to }) => `${formatNumber(to)} in partition ${partition}`),
    )
    return {
      sentences: [
        `This deletes ${recordCountText(ranges)} of ${topic}: those before offset ${partitionsText}.`,
        'The topic, its settings and committed offsets are kept.',
      ],
      warnings: [
        'The records cannot be recovered. Groups that have not consumed them will miss them.',
        ...(input.beforeOffset === undefined
          ? [
              input.beforeMs === undefined
                ? 'Records that arrive before you confirm are deleted too.'
                : 'Records that arrive before you confirm are deleted too if they are that old.',
            ]
          : []),
        ...((input.beforeMs ?? 0) > Date.now()
          ? ['This time is in the future, so even the records written just now are deleted.']
          : []),
      ],
      command: commandFor(context, input, ranges),
      confirm: topic,
      // The ranges grow on a busy topic, which the warning covers.
      basis: { subject: `The topic ${topic}`, state: [topicId, input] },
      cuts: ranges,
    }
  },
  async run(context, { topic }, { cuts }) {
    const results = await deleteRecordsBefore(
      context.client,
      topic,
      new Map(cuts.map(({ partition, to }) => [partition, to])),
    )
    const done = cuts.filter(
      ({ partition }) => results.get(partition)?.errorCode === errorCodes.NONE,
    )
    const failed = [...results].filter(([, { errorCode }]) => errorCode !== errorCodes.NONE)
    const sentence = `Deleted ${recordCountText(done)} of ${topic}.`
    const [first] = failed
    if (first === undefined) return { sentence }
    const partitionsText = `${failed.length === 1 ? 'partition' : 'partitions'} ${abbreviatedList(failed.map(([partition]) => String(partition)))}`
    throw new ClientError(
      `${done.length === 0 ? '' : `${sentence} `}Deletion failed in ${partitionsText}: ${formatKafkaError(first[1].errorCode, null, { topic })}`,
      { kind: 'refused' },
      { errorCode: first[1].errorCode, topic },
    )
  },
})
