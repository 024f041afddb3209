/** kafka-streams-groups.sh --reset-offsets. */
import { fetchCommitted, type AssignedPartition, type ClusterClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { errorCodes } from '@trimaran/protocol'
import { CliError, UsageError } from '@trimaran/common/tool'
import { printable } from '@trimaran/common/printable'
import { printLine } from '@trimaran/terminal/output'
import type { DescribedGroup } from '@trimaran/admin/groups'
import { executeReset, type NewOffset } from '@trimaran/admin/offset-reset'
import { parsePartitionName } from '@trimaran/admin/partitions'
import { sourceTopicsOf } from '@trimaran/admin/streams-groups'
import { atMostOneOf } from '../actions.ts'
import { toApiError } from '../errors.ts'
import type { ScriptOptions } from '../options.ts'
import { formatRow } from './columns.ts'
import { hasSingleGroup, printCsv, resetStrategy } from './consumer-groups-reset.ts'
import { printError, requireStreamsGroup, resolveTopicPartitions } from './groups.ts'
import {
  fallbackWarnings,
  planOffsetReset,
  resetFromFileEntries,
  type ResetStrategy,
} from './offset-reset.ts'
import { findInternalTopics } from './streams-internal-topics.ts'

interface ResetRequest {
  readonly options: ScriptOptions
  readonly strategy: ResetStrategy
  /** With --export, stdout is a file that --from-file must be able to read. */
  readonly messages: NodeJS.WriteStream
}

interface GroupReset {
  readonly groupId: string
  readonly offsets: readonly NewOffset[]
  readonly internalTopics: readonly string[]
}

/** Validates the options before connecting. */
export function parseReset(options: ScriptOptions): ResetRequest {
  if (atMostOneOf(options, ['execute', 'dry-run']) === undefined)
    throw new UsageError('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  const deletion = atMostOneOf(options, ['delete-all-internal-topics', 'delete-internal-topic'])
  if (deletion !== undefined && !options.has('execute'))
    throw new UsageError(`Option [${deletion}] takes [execute] when [reset-offsets] is used.`)
  const strategy = resetStrategy(options, ['all-input-topics', 'input-topic'])
  return { options, strategy, messages: options.has('export') ? process.stderr : process.stdout }
}

/** Returns the partitions of the group's input topics that have a committed offset. */
export function committedInputPartitions(
  { topology = null }: DescribedGroup,
  committed: ReadonlyMap<string, number>,
): AssignedPartition[] {
  const inputs = new Set(sourceTopicsOf(topology))
  return [...committed.keys()].map(parsePartitionName).filter(({ topic }) => inputs.has(topic))
}

export async function resetStreamsGroups(
  client: ClusterClient,
  groupIds: readonly string[],
  request: ResetRequest,
): Promise<void> {
  const { options } = request
  // Plan all groups first, so that an invalid partition or topic leaves every group unchanged.
  const resets: GroupReset[] = []
  for (const groupId of groupIds) {
    const reset = await planGroupReset(client, await requireStreamsGroup(client, groupId), request)
    if (reset !== null) resets.push(reset)
  }
  for (const reset of options.has('execute') ? resets : []) {
    await executeReset(client, reset.groupId, reset.offsets)
    await deleteInternalTopics(client, reset, request)
  }
  const rows = resets.flatMap(({ groupId, offsets }) =>
    offsets.map(({ topic, partition, offset }) => [groupId, topic, `${partition}`, `${offset}`]),
  )
  if (options.has('export'))
    return printCsv(rows.map(row => row.slice(hasSingleGroup(options) ? 1 : 0)))
  const lines = [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows]
  printLine(`\n${lines.map(row => formatRow([30, 30, 10, 15], row)).join('\n')}`)
}

/** Returns null, after printing the reason, if the group is skipped and keeps its topics. */
async function planGroupReset(
  client: ClusterClient,
  group: DescribedGroup,
  request: ResetRequest,
): Promise<GroupReset | null> {
  const { options, strategy, messages } = request
  const { groupId, state } = group
  const skip = (reason: string): null => {
    printError(reason, messages)
    return null
  }
  if (state !== 'Empty')
    return skip(
      `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
    )
  const committed = await fetchCommitted(client, groupId, null)
  const reset =
    strategy.kind === 'file'
      ? resetFromFileEntries(strategy.lines, groupId)
      : { partitions: await selectPartitions(client, group, committed, options), target: strategy }
  if (strategy.kind === 'file' && reset.partitions.length === 0)
    return skip(`No reset plan for group ${groupId} found.`)
  const groupTopics = new Set([
    ...sourceTopicsOf(group.topology ?? null),
    ...[...committed.keys()].map(name => parsePartitionName(name).topic),
  ])
  if (strategy.kind !== 'file' && reset.partitions.some(({ topic }) => !groupTopics.has(topic)))
    return skip(`One or more topics are not part of the group '${groupId}'.`)
  const offsets = await planOffsetReset(client, { ...reset, committed })
  messages.write(fallbackWarnings(offsets))
  return { groupId, offsets, internalTopics: await selectTopicsToDelete(client, group, request) }
}

async function selectPartitions(
  client: ClusterClient,
  group: DescribedGroup,
  committed: ReadonlyMap<string, number>,
  options: ScriptOptions,
): Promise<AssignedPartition[]> {
  if (options.has('all-input-topics')) return committedInputPartitions(group, committed)
  const texts = options.all('input-topic')
  return (await Promise.all(texts.map(text => resolveTopicPartitions(client, text)))).flat()
}

/** Returns the topics to delete with a group, and reports those that are kept. */
export async function deletableInternalTopics(
  client: ClusterClient,
  group: DescribedGroup,
  messages: NodeJS.WriteStream = process.stdout,
): Promise<string[]> {
  const { owned, foreign } = await findInternalTopics(client, group)
  for (const topic of foreign)
    printError(
      `The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${group.groupId}'.`,
      messages,
    )
  return owned
}

/** Kafka's tool deletes any topic that --delete-internal-topic names, even an input topic. */
async function selectTopicsToDelete(
  client: ClusterClient,
  group: DescribedGroup,
  { options, messages }: ResetRequest,
): Promise<string[]> {
  if (options.has('delete-all-internal-topics'))
    return deletableInternalTopics(client, group, messages)
  const requested = [...new Set(options.all('delete-internal-topic'))]
  if (requested.length === 0) return []
  const { owned } = await findInternalTopics(client, group)
  const other = requested.find(topic => !owned.includes(topic))
  if (other === undefined) return requested
  throw new CliError(
    printable(
      `Topic '${other}' is not an internal topic of the group '${group.groupId}', so nothing was changed. Its internal topics are [${owned.join(', ')}]. Delete other topics with kafka-topics.sh.`,
    ),
  )
}

async function deleteInternalTopics(
  client: ClusterClient,
  { groupId, internalTopics }: GroupReset,
  { messages }: ResetRequest,
): Promise<void> {
  if (internalTopics.length === 0) return
  const failures = (await deleteTopics(client, internalTopics)).filter(
    ({ errorCode }) => errorCode !== errorCodes.NONE,
  )
  if (failures.length === 0) return
  const failure = failures.find(each => each.errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  const reason =
    failure === undefined
      ? 'because the topics do not exist.'
      : `due to ${toApiError(failure).asException}`
  printError(`Deleting internal topics for group '${groupId}' failed ${reason}`, messages)
}
