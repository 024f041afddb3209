import { fetchCommitted, type ClusterClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { errorCodes } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { deleteGroup } from '@trimaran/admin/groups'
import { selectAction, atMostOneOf } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText, KafkaApiError, toApiError } from '../errors.ts'
import { flag, repeatable, single, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { paddedTable } from './columns.ts'
import { removeOffsets } from './delete-offsets.ts'
import {
  listGroupsForDisplay,
  parseListFilter,
  printDeletions,
  printError,
  quoteGroupIds,
  requireStreamsGroup,
} from './groups.ts'
import { scenarioOptions, scenarios } from './offset-reset.ts'
import { describeStreamsGroups } from './streams-groups-describe.ts'
import {
  committedInputPartitions,
  deletableInternalTopics,
  parseReset,
  resetStreamsGroups,
} from './streams-groups-reset.ts'

const groupScope = ['group', 'all-groups']
const topicScope = ['input-topic', 'all-input-topics']
const describeViews = ['members', 'offsets', 'state', 'topology']
const resetOptions = [...scenarios, 'export']

const actions = {
  list: {
    optional: ['state', 'timeout'],
    ignored: ['all-groups', 'all-input-topics', ...resetOptions],
  },
  describe: {
    optional: [...groupScope, 'timeout', ...describeViews, 'verbose'],
    ignored: ['all-input-topics', ...resetOptions],
  },
  delete: {
    optional: [...groupScope, 'timeout', 'delete-all-internal-topics'],
    ignored: resetOptions,
  },
  'reset-offsets': {
    optional: [
      ...groupScope,
      ...topicScope,
      ...resetOptions,
      'timeout',
      'dry-run',
      'execute',
      'delete-internal-topic',
      'delete-all-internal-topics',
    ],
  },
  'delete-offsets': {
    required: ['group'],
    optional: [...topicScope, 'timeout'],
    ignored: resetOptions,
  },
}

/** Resolves to the exit code, or to nothing for 0. */
type Operation = (client: ClusterClient) => Promise<number | void>

/** kafka-streams-groups.sh shows and manages the tasks and offsets of streams groups. */
export const streamsGroups: Script = {
  purpose: 'Lists, describes and deletes streams groups, and resets their offsets.',
  actions,
  options: {
    ...clusterOptions,
    list: flag('List the streams groups.'),
    describe: flag('Show the lag of a group per partition.'),
    delete: flag('Delete groups that have no members.'),
    'reset-offsets': flag('Reset the offsets of an inactive group.'),
    'delete-offsets': flag("Delete a group's offsets for input topics."),
    group: repeatable('The group, which is the application.id; may be given several times.'),
    'all-groups': flag('Every streams group.'),
    'input-topic': repeatable('An input topic, or some of its partitions: orders:0,1.'),
    'all-input-topics': flag('All input topics for which the group has offsets.'),
    members: flag('With --describe: show the members and their tasks.'),
    offsets: flag('With --describe: show the lag (default).'),
    state: optional('With --describe: show the state. With --list: show or filter by state.'),
    topology: flag('With --describe: fails, because topology descriptions are not stored.'),
    verbose: flag('With --describe: more columns.'),
    ...scenarioOptions,
    export: flag('Print the new offsets as CSV, for --from-file.'),
    execute: flag('Apply the reset.'),
    'dry-run': flag('Show the new offsets without applying them.'),
    'delete-internal-topic': repeatable('With a reset: delete this internal topic of the group.'),
    'delete-all-internal-topics': flag(
      "With --delete or a reset: delete the group's changelog and repartition topics.",
    ),
    timeout: single('How long to wait for the cluster, in milliseconds.'),
  },
  run: async (options, context) => {
    const operation = parseOperation(selectAction(options, actions), options)
    const waitMs = options.wholeNumber('timeout')
    try {
      const timeout = waitMs === undefined ? {} : { waitMs }
      return (await withCluster(options, context, operation, timeout)) ?? 0
    } catch (error) {
      if (error instanceof UsageError) throw error
      if (error instanceof CliError && error.exitCode === exitCodes.unreachable) throw error
      printError(`Executing streams group command failed due to ${exceptionText(error)}`)
      return 1
    }
  },
}

const listStreamsGroups = async (client: ClusterClient) =>
  (await listGroupsForDisplay(client)).filter(({ type }) => type === 'Streams')

/** Validates the options before connecting, and returns the operation to run. */
function parseOperation(action: keyof typeof actions, options: ScriptOptions): Operation {
  if (action === 'list') return listOperation(options)
  if (action === 'delete-offsets') return deleteOffsetsOperation(options)
  if (atMostOneOf(options, groupScope) === undefined)
    throw new UsageError(`Option [${action}] takes one of these options: [all-groups], [group]`)
  const groupIds = async (client: ClusterClient): Promise<string[]> =>
    options.has('all-groups')
      ? (await listStreamsGroups(client)).map(({ groupId }) => groupId)
      : [...new Set(options.all('group'))]
  if (action === 'delete') return async client => remove(client, await groupIds(client), options)
  if (action === 'reset-offsets') {
    const request = parseReset(options)
    return async client => resetStreamsGroups(client, await groupIds(client), request)
  }
  atMostOneOf(options, describeViews)
  if (options.value('state'))
    throw new UsageError('Option [describe] does not take a value for [state]')
  return async client => describeStreamsGroups(client, await groupIds(client), options)
}

function listOperation(options: ScriptOptions): Operation {
  const states = parseListFilter(
    options,
    'state',
    'Dead,Assigning,NotReady,Empty,Stable,Reconciling',
  )
  return async client => {
    const groups = (await listStreamsGroups(client)).filter(
      ({ state }) => states?.includes(state) ?? true,
    )
    const rows = [['GROUP', 'STATE'], ...groups.map(({ groupId, state }) => [groupId, state])]
    const lines = options.has('state')
      ? paddedTable([15, 0], rows)
      : groups.map(({ groupId }) => printable(groupId))
    for (const line of lines) printLine(line)
  }
}

function deleteOffsetsOperation(options: ScriptOptions): Operation {
  if (options.all('group').length > 1)
    throw new UsageError('--delete-offsets takes only one --group.')
  const groupId = options.require('group')
  const scope = atMostOneOf(options, topicScope)
  if (scope === undefined)
    throw new UsageError(
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
    )
  return async client => {
    if (scope === 'input-topic') return removeOffsets(client, groupId, options.all(scope))
    const group = await requireStreamsGroup(client, groupId)
    const partitions = committedInputPartitions(group, await fetchCommitted(client, groupId, null))
    const texts = partitions.map(({ topic, partition }) => `${topic}:${partition}`)
    return removeOffsets(client, groupId, texts)
  }
}

/** DeleteGroups deletes groups of any type, so check the type first. */
async function remove(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  const states = new Map((await listStreamsGroups(client)).map(each => [each.groupId, each.state]))
  // The topology is deleted with its group, so read all of them first.
  const topicsByGroup = new Map<string, readonly string[]>()
  for (const groupId of options.has('delete-all-internal-topics') ? groupIds : []) {
    if (states.get(groupId) !== 'Empty') continue
    const group = await requireStreamsGroup(client, groupId)
    topicsByGroup.set(groupId, await deletableInternalTopics(client, group))
  }
  const tryDeleteGroup = async (groupId: string): Promise<string | null> => {
    const state = states.get(groupId)
    if (state === undefined)
      return `java.lang.IllegalArgumentException: Group '${groupId}' does not exist or is not a streams group.`
    const errorCode =
      state === 'Empty' ? await deleteGroup(client, groupId) : errorCodes.NON_EMPTY_GROUP
    const isInUse = errorCode === errorCodes.NON_EMPTY_GROUP
    const message = isInUse ? `Streams group '${groupId}' is not EMPTY.` : undefined
    return errorCode === errorCodes.NONE ? null : new KafkaApiError(errorCode, message).asException
  }
  const outcomes = await Promise.all(
    groupIds.map(async groupId => ({ groupId, failure: await tryDeleteGroup(groupId) })),
  )
  printDeletions('streams', outcomes)
  for (const { groupId, failure } of outcomes) if (failure !== null) topicsByGroup.delete(groupId)
  await removeInternalTopics(client, topicsByGroup)
}

async function removeInternalTopics(
  client: ClusterClient,
  topicsByGroup: ReadonlyMap<string, readonly string[]>,
): Promise<void> {
  const cleaned: string[] = []
  const failures: string[] = []
  for (const [groupId, topics] of topicsByGroup) {
    if (topics.length === 0) continue
    const failure = (await deleteTopics(client, topics)).find(
      ({ errorCode }) =>
        errorCode !== errorCodes.NONE && errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    )
    if (failure === undefined) cleaned.push(groupId)
    else
      failures.push(
        `* Internal topics of the streams group ${quoteGroupIds([groupId])} could not be deleted due to: ${toApiError(failure).asException}`,
      )
  }
  if (cleaned.length > 0)
    printLine(
      `Deletion of associated internal topics of the streams groups (${quoteGroupIds(cleaned)}) was successful.`,
    )
  if (failures.length > 0)
    printLine(['Deletion of some associated internal topics failed:', ...failures].join('\n'))
}
