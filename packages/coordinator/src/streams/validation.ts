/** Checks of a StreamsGroupHeartbeat request that need no group state. */
import { errorCodes, streamsGroupTopologyRecord } from '@trimaran/protocol'
import { storedStringLengthMax } from '../config.ts'
import { joinEpoch, staticLeaveEpoch } from '../reconciliation/current-assignment.ts'
import type { MemberRejection } from '../reconciliation/membership.ts'
import {
  checkLength,
  memberFieldProblem,
  memberLengthProblem,
} from '../reconciliation/validation.ts'
import { repartitionCounts } from './repartition-counts.ts'
import type { StreamsHeartbeatRequest as Request } from './requests.ts'
import { roles } from './tasks.ts'
import { tasksMax } from './topic-resolution.ts'
import { structureProblem, type TopologyDefinition } from './topology.ts'

/**
 * A topology must fit in one batch (max.message.bytes is 1 MiB) with its first member's records.
 */
const topologyBytesMax = 512 << 10

/**
 * Bounds the work of a heartbeat that resolves the topology, to about 10 ms. It counts
 * subtopologies, topics, topic configs and copartition entries. A state store has about five.
 */
const topologyElementsMax = 20_000

/** These are part of a member's record, and the endpoint is also sent to all other members. */
const identifierLengthMax = 1000
/** It is part of every task's key. Kafka Streams sends a decimal number. */
const subtopologyIdLengthMax = 100
/** Kafka Streams allows five rack-aware tags. */
const clientTagsMax = 100

export function requestRejection(request: Request): MemberRejection | null {
  const { topology } = request
  const oversized = topology && sizeProblem(topology)
  if (oversized) return { errorCode: errorCodes.STREAMS_INVALID_TOPOLOGY, message: oversized }
  const message = fieldProblem(request) ?? memberLengthProblem(request) ?? lengthProblem(request)
  if (message !== null) return { errorCode: errorCodes.INVALID_REQUEST, message }
  const invalid = topology && topologyProblem(topology)
  return invalid ? { errorCode: errorCodes.STREAMS_INVALID_TOPOLOGY, message: invalid } : null
}

const taskListsOf = (request: Request) => roles.map(role => request[`${role}Tasks`])

function fieldProblem(request: Request): string | null {
  const { memberEpoch, topology } = request
  if (topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0))
    return 'Regular expressions for source topics are not supported yet.'
  if (memberEpoch < staticLeaveEpoch)
    return `MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`
  const problem = memberFieldProblem(request, true)
  if (problem !== null) return problem
  const lists = taskListsOf(request)
  if (memberEpoch !== joinEpoch) {
    if (lists.includes(null) && lists.some(list => list !== null))
      return 'If one task-type is non-null, all must be non-null.'
    return topology === null ? null : 'Topology can only be provided when (re-)joining.'
  }
  const field = ['ActiveTasks', 'StandbyTasks', 'WarmupTasks'].find(
    (_, index) => lists[index]?.length !== 0,
  )
  if (field !== undefined) return `${field} must be empty when (re-)joining.`
  return topology === null ? 'Topology must be non-null when (re-)joining.' : null
}

function lengthProblem(request: Request): string | null {
  const checkCount = (field: string, count = 0, max = tasksMax) =>
    count > max ? `${field} has ${count} entries, and at most ${max} are allowed.` : null
  const tags = request.clientTags ?? []
  const taskCount = taskListsOf(request).reduce(
    (total, list) => (list ?? []).reduce((sum, ids) => sum + (ids.partitions.length || 1), total),
    0,
  )
  return (
    checkLength('ProcessId', request.processId?.length, identifierLengthMax) ??
    checkLength('UserEndpoint', request.userEndpoint?.host.length, identifierLengthMax) ??
    checkCount('ClientTags', tags.length, clientTagsMax) ??
    checkLength(
      'ClientTags',
      tags.reduce((sum, { key, value }) => sum + key.length + value.length, 0),
    ) ??
    checkCount('The list of tasks', taskCount) ??
    checkCount('TaskOffsets', request.taskOffsets?.length) ??
    checkCount('TaskEndOffsets', request.taskEndOffsets?.length)
  )
}

/** Stops at the limit, so that even a huge topology is rejected quickly. */
function sizeProblem(topology: TopologyDefinition): string | null {
  const advice = 'Split the application, or use group.protocol=classic.'
  const tooLarge = `The topology has more than ${topologyBytesMax} bytes. ${advice}`
  let [elements, characters] = [0, 0]
  for (const text of elementsOf(topology)) {
    if (++elements > topologyElementsMax)
      return `The topology has more than ${topologyElementsMax} subtopologies, topics and topic configs. ${advice}`
    if (text.length > storedStringLengthMax)
      return checkLength('A name or config in the topology', text.length)
    characters += text.length
    if (characters > topologyBytesMax) return tooLarge
  }
  return streamsGroupTopologyRecord.encodeValue(topology).length > topologyBytesMax
    ? tooLarge
    : null
}

/** Yields the text of each element, which is empty for those that have none. */
function* elementsOf({ subtopologies }: TopologyDefinition): Generator<string> {
  for (const each of subtopologies) {
    yield each.subtopologyId
    for (const names of [each.sourceTopics, each.sourceTopicRegex, each.repartitionSinkTopics])
      yield* names
    for (const topics of [each.repartitionSourceTopics, each.stateChangelogTopics])
      for (const { name, topicConfigs } of topics) {
        yield name
        for (const { key, value } of topicConfigs) yield `${key}${value}`
      }
    for (const group of each.copartitionGroups) {
      yield ''
      for (const indexes of Object.values(group)) for (const _ of indexes) yield ''
    }
  }
}

function topologyProblem(topology: TopologyDefinition): string | null {
  const longestId = topology.subtopologies.reduce(
    (max, each) => Math.max(max, each.subtopologyId.length),
    0,
  )
  const result =
    checkLength('SubtopologyId', longestId, subtopologyIdLengthMax) ??
    structureProblem(topology) ??
    repartitionCounts(topology.subtopologies, () => 1)
  return typeof result === 'string' ? result : null
}
