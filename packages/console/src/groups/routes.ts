/** The console's routes that list and describe groups, reset their offsets and delete them. */
import { requireSuccess } from '@trimaran/admin/client'
import type { GroupWithOffsets } from '@trimaran/admin/group-snapshot'
import { deleteGroup } from '@trimaran/admin/groups'
import {
  executeReset,
  planReset,
  parseResetTarget,
  type NewOffset,
  type ResetTarget,
} from '@trimaran/admin/offset-reset'
import { partitionsOfTopics } from '@trimaran/admin/partitions'
import { latest } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { printable } from '@trimaran/common/printable'
import { pluralize, abbreviatedList } from '@trimaran/diagnostics/format'
import { equivalentCommand } from '../equivalent-command.ts'
import { hiddenTopicSentences } from '../hidden-topics.ts'
import { integer, long, oneOf, optional, paging, text, type Input } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { action, get, type RequestContext } from '../route.ts'
import { groupDetail, requireGroup } from './detail.ts'
import { listGroups, topicsOf } from './rows.ts'
import { startGroupMonitor } from './group-monitor.ts'

const resetFields = {
  group: text(),
  /** If omitted, all topics with committed offsets are reset. */
  topic: optional(text()),
  partition: optional(integer()),
  /** `earliest`, `latest`, an offset, or a time as in `2026-12-01T10:00Z`. */
  to: optional(text({ bytesMax: 64 })),
  /** The number of offsets to shift by. A negative number rewinds. */
  by: optional(long({ min: -Number.MAX_SAFE_INTEGER })),
}

function resolveResetTarget({ to, by, topic, partition }: Input<typeof resetFields>) {
  if (partition !== undefined && topic === undefined)
    throw new HttpError(400, 'A partition requires a topic.')
  if ((to === undefined) === (by === undefined))
    throw new HttpError(400, 'Specify exactly one of "to" (a position) and "by" (a shift).')
  if (to === undefined) return { kind: 'shift', by: by ?? 0 } as const
  // Require a time zone: the equivalent command may be run in a different zone than the console's.
  const hasNoZone = /^\d{4}-\d\d-\d\d./.test(to) && !/:.*(?:Z|[+-]\d\d:?\d\d)$/.test(to)
  const target = hasNoZone ? null : parseResetTarget(to)
  if (target !== null) return target
  throw new HttpError(
    400,
    'The position must be earliest, latest, an offset, or a time with a zone, such as 2026-12-01T10:00Z.',
  )
}

function activeMembersError({ groupId, members, state }: GroupWithOffsets): string | null {
  if (state === 'Empty' || members?.length === 0) return null
  const membersLabel = members === null ? 'members' : pluralize(members.length, 'member')
  return `${groupId} has ${membersLabel}. Stop its consumers first.`
}

async function planOffsets(context: RequestContext, input: Input<typeof resetFields>) {
  const target = resolveResetTarget(input)
  const [group] = await requireGroup(context, input.group)
  const stored = (group.partitions ?? []).filter(each => each.offset !== null)
  const names =
    input.topic === undefined ? topicsOf({ ...group, partitions: stored }) : [input.topic]
  const topics = await Promise.all(names.map(name => context.client.topic(name)))
  const partitions = partitionsOfTopics(topics).filter(
    each => input.partition === undefined || each.partition === input.partition,
  )
  if (input.partition !== undefined && partitions.length === 0)
    throw new HttpError(404, `${input.topic} has no partition ${input.partition}.`)
  const committed = new Map(stored.map(each => [toPartitionName(each), each.offset ?? 0]))
  const offsets = await planReset(context.client, { partitions, committed, target })
  if (offsets.length === 0)
    throw new HttpError(409, `${input.group} has no matching offsets to reset.`)
  const outOfRange = offsets.filter(
    each => target.kind === 'offset' && each.offset !== target.offset,
  )
  const endBound = new Set(offsets.filter(each => followsLogEnd(target, each)))
  return { group, offsets, outside: outOfRange, endBound }
}

/** True if the new offset is the log end, wherever that is when the reset is applied. */
function followsLogEnd(
  target: ResetTarget,
  { current, offset, isAfterLastRecord }: NewOffset,
): boolean {
  // New records are later than a past time, so a reset to such a time does not skip them.
  if (target.kind === 'time')
    return target.timestampMs === latest || (isAfterLastRecord && target.timestampMs > Date.now())
  if (target.kind === 'shift') return offset < (current ?? 0) + target.by
  return target.kind === 'offset' && offset < target.offset
}

/** Sums how far the offsets move forward (`sign` 1) or backward (`sign` −1). */
function totalShift(offsets: readonly NewOffset[], sign: 1 | -1): number {
  const steps = offsets.map(({ current, offset }) => sign * (offset - (current ?? offset)))
  return steps.reduce((sum, step) => sum + Math.max(0, step), 0)
}

const resetGroup = action({
  input: resetFields,
  permissions: ({ group, topic }) => [
    ['read', 'group', group],
    topic === undefined ? ['read', 'topic'] : ['read', 'topic', topic],
  ],
  async preview(context, input) {
    const { group, offsets, outside, endBound } = await planOffsets(context, input)
    const [reprocessed, skipped] = [totalShift(offsets, -1), totalShift(offsets, 1)]
    const blocked = activeMembersError(group)
    const { topic, partition, to, by } = input
    const uncounted =
      to === 'earliest' ? [] : offsets.filter(each => each.current === null && each.offset > 0)
    const topics = abbreviatedList([...new Set(offsets.map(each => each.topic))])
    return {
      sentences: [
        `Resets the offsets of ${input.group} in ${pluralize(offsets.length, 'partition')} of ${topics}.`,
        ...(reprocessed > 0
          ? [`The group will reprocess ${pluralize(reprocessed, 'record')}.`]
          : []),
        ...(endBound.size > 0
          ? [
              `Records that arrive in ${abbreviatedList([...endBound].map(toPartitionName))} before you confirm are skipped too.`,
            ]
          : []),
      ],
      warnings: [
        ...(blocked === null ? [] : [blocked]),
        ...(skipped > 0 ? [`The group will skip ${pluralize(skipped, 'unread record')}.`] : []),
        ...(uncounted.length > 0
          ? [
              `The group has no committed offset in ${abbreviatedList(uncounted.map(toPartitionName))}. It will skip all records before the new offset there, which this preview does not count.`,
            ]
          : []),
        ...(outside.length > 0
          ? [
              `Offset ${to} is out of range for ${abbreviatedList(outside.map(toPartitionName))}; the nearest valid offset will be used.`,
            ]
          : []),
      ],
      command: equivalentCommand(context, 'groups reset', [input.group], {
        topic,
        'all-topics': topic === undefined,
        partition,
        to,
        by,
        execute: true,
      }),
      basis: {
        subject: `An offset of ${input.group} or of its partitions`,
        state: offsets.map(each => [
          toPartitionName(each),
          each.current,
          endBound.has(each) ? 'end' : each.offset,
        ]),
      },
      offsets,
      blocked,
      isShare: group.type === 'share',
    }
  },
  async run(context, { group }, { offsets, blocked, isShare }) {
    if (blocked !== null) throw new HttpError(409, blocked)
    await executeReset(context.client, group, offsets, isShare ? 'share' : 'classic')
    context.shared(startGroupMonitor).clearSnapshots()
    return {
      sentence: `Reset the offsets of ${group} in ${pluralize(offsets.length, 'partition')}.`,
    }
  },
})

const removeGroup = action({
  input: { group: text() },
  permissions: ({ group }) => [['delete', 'group', group]],
  async preview(context, { group: id }) {
    const [group] = await requireGroup(context, id)
    const blocked = activeMembersError(group)
    if (blocked !== null) throw new HttpError(409, blocked)
    const topics = topicsOf(group)
    return {
      sentences: [
        `Deletes group ${id} and its offsets${topics.length === 0 ? '' : ` in ${abbreviatedList(topics)}`}.`,
        ...(await hiddenTopicSentences(context.client)),
      ],
      warnings: [
        `A consumer that rejoins will start according to ${group.type === 'share' ? "the group's share." : 'its '}auto.offset.reset.`,
      ],
      command: equivalentCommand(context, 'groups delete', [id]),
      // A name with control characters could not be typed as confirmation.
      ...(printable(id) === id && { confirm: id }),
    }
  },
  async run(context, { group }) {
    requireSuccess({ errorCode: await deleteGroup(context.client, group), groupId: group })
    context.shared(startGroupMonitor).clearSnapshots()
    return { sentence: `Deleted group ${group}.` }
  },
})

export const groupRoutes = {
  groups: get({
    input: {
      search: optional(text({ mayBeEmpty: true })),
      topic: optional(text()),
      order: optional(oneOf('worst', 'name', 'lag'), 'worst'),
      ...paging,
    },
    handle: listGroups,
  }),
  group: get({
    input: { id: text(), ...paging },
    permissions: ({ id }) => [['describe', 'group', id]],
    handle: groupDetail,
  }),
  'actions/reset-group': resetGroup,
  'actions/delete-group': removeGroup,
}
