import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { errorCodes } from '@trimaran/protocol'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { formatErrorMessage, printLine } from '@trimaran/terminal/output'
import { assignmentText } from '@trimaran/admin/group-members'
import { deleteGroup, describeGroup, type DescribedGroup } from '@trimaran/admin/groups'
import { executeReset } from '@trimaran/admin/offset-reset'
import { deleteShareOffsets, fetchShareOffsets } from '@trimaran/admin/share-offsets'
import { selectAction, atMostOneOf } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText, KafkaApiError } from '../errors.ts'
import { flag, repeatable, single, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { missingValue, paddedTable, withoutColumns, type Row } from './columns.ts'
import { printCsv } from './consumer-groups-reset.ts'
import {
  parseListFilter,
  listGroupsForDisplay,
  resolveTopicPartitions,
  printDeletions,
  quoteGroupIds,
} from './groups.ts'
import {
  parseResetStrategy,
  fallbackWarnings,
  planOffsetReset,
  resetFromFileEntries,
  scenarioOptions,
} from './offset-reset.ts'

const groupScope = ['group', 'all-groups']
const scenarios = [
  'from-file',
  'to-current',
  'to-datetime',
  'to-earliest',
  'to-latest',
  'to-offset',
] as const
const resetOptions = ['all-topics', ...scenarios, 'execute', 'export']

/** Kafka's tool ignores --dry-run when deleting. This script honors it. */
const actions = {
  list: { optional: ['state', 'timeout'], ignored: ['all-groups', 'dry-run', ...resetOptions] },
  describe: {
    optional: [...groupScope, 'timeout', 'members', 'offsets', 'state', 'verbose'],
    ignored: ['dry-run', ...resetOptions],
  },
  delete: {
    optional: [...groupScope, 'timeout', 'dry-run'],
    ignored: resetOptions.filter(name => name !== 'all-topics'),
  },
  'reset-offsets': {
    required: ['group'],
    optional: ['timeout', 'topic', 'dry-run', ...resetOptions],
  },
  'delete-offsets': {
    required: ['group', 'topic'],
    optional: ['dry-run', 'timeout'],
    ignored: resetOptions,
  },
}
type Operation = (client: ClusterClient) => Promise<void>

/** kafka-share-groups.sh shows and manages the members and offsets of share groups. */
export const shareGroups: Script = {
  purpose: 'Lists, describes and deletes share groups, and resets their offsets.',
  actions,
  options: {
    ...clusterOptions,
    list: flag('List the share groups.'),
    describe: flag('Show the start offsets and lag of a group per partition.'),
    delete: flag('Delete groups that have no members.'),
    'reset-offsets': flag('Reset the offsets of an inactive group.'),
    'delete-offsets': flag("Delete a group's offsets for a topic."),
    group: repeatable('The group; --describe and --delete take several.'),
    'all-groups': flag('Every share group.'),
    topic: repeatable('A topic; with --reset-offsets also some of its partitions: jobs:0,1.'),
    'all-topics': flag('All topics for which the group has offsets.'),
    members: flag('With --describe: show the members.'),
    offsets: flag('With --describe: show the offsets (default).'),
    state: optional('With --describe: show the state. With --list: show or filter by state.'),
    verbose: flag('With --describe: more columns.'),
    ...Object.fromEntries(scenarios.map(name => [name, scenarioOptions[name]])),
    export: flag('Print the new offsets as CSV, for --from-file.'),
    execute: flag('Apply the reset.'),
    'dry-run': flag('Show the changes without applying them.'),
    timeout: single('How long to wait for the cluster, in milliseconds.'),
  },
  run: async (options, context) => {
    const action = selectAction(options, actions)
    const operation = parseOperation(action, options)
    const waitMs = options.wholeNumber('timeout')
    try {
      await withCluster(options, context, operation, waitMs === undefined ? {} : { waitMs })
    } catch (error) {
      if (error instanceof UsageError) throw error
      if (error instanceof CliError && error.exitCode === exitCodes.unreachable) throw error
      // Kafka's tool exits with 0 here, and cleanup scripts rely on that.
      const reason = action === 'reset-offsets' ? formatErrorMessage(error) : exceptionText(error)
      printLine(`\nError: Executing share group command failed due to ${printable(reason)}`)
    }
    return 0
  },
}

const listedShareGroups = async (client: ClusterClient) =>
  (await listGroupsForDisplay(client)).filter(({ type }) => type === 'Share')

/** Validates the options before connecting, and returns the operation to run. */
function parseOperation(action: keyof typeof actions, options: ScriptOptions): Operation {
  if (action === 'list') return listOperation(options)
  if (action === 'reset-offsets' || action === 'delete-offsets') {
    if (options.all('group').length > 1) throw new UsageError(`--${action} takes only one --group.`)
    const groupId = options.require('group')
    return action === 'reset-offsets'
      ? resetOperation(groupId, options)
      : client => removeOffsets(client, groupId, options)
  }
  if (atMostOneOf(options, groupScope) === undefined)
    throw new UsageError(`Option [${action}] takes one of these options: [all-groups], [group]`)
  const groupIds = async (client: ClusterClient): Promise<string[]> =>
    options.has('all-groups')
      ? (await listedShareGroups(client)).map(({ groupId }) => groupId)
      : [...new Set(options.all('group'))]
  if (action === 'delete') return async client => remove(client, await groupIds(client), options)
  atMostOneOf(options, ['members', 'offsets', 'state'])
  if (options.value('state'))
    throw new UsageError('Option [describe] does not take a value for [state]')
  return async client => describe(client, await groupIds(client), options)
}

function listOperation(options: ScriptOptions): Operation {
  const stateFilter = parseListFilter(options, 'state', 'Stable,Dead,Empty')
  return async client => {
    const groups = (await listedShareGroups(client)).filter(
      ({ state }) => stateFilter?.includes(state) ?? true,
    )
    const rows = [['GROUP', 'STATE'], ...groups.map(({ groupId, state }) => [groupId, state])]
    const lines = options.has('state')
      ? paddedTable([15, 0], rows)
      : groups.map(({ groupId }) => printable(groupId))
    for (const line of lines) printLine(line)
  }
}

/** Returns null if the group does not exist, and throws if it is not a share group. */
async function shareGroup(client: ClusterClient, groupId: string): Promise<DescribedGroup | null> {
  const group = await describeGroup(client, groupId)
  if (group === null || group.type === 'share') return group
  throw new KafkaApiError(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a share group.`)
}

async function describe(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  const isVerbose = options.has('verbose')
  for (const groupId of groupIds.toSorted()) {
    const group = await shareGroup(client, groupId)
    if (group === null)
      throw new KafkaApiError(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`)
    const showsOffsets = !options.has('members') && !options.has('state')
    if (group.state === 'Empty' && !showsOffsets)
      process.stderr.write(`\nShare group '${printable(groupId)}' has no active members.\n`)
    const { head, widths, verbose, rows } = showsOffsets
      ? await offsetTable(client, groupId)
      : (options.has('members') ? memberTable : stateTable)(group)
    if (rows.length === 0) {
      if (showsOffsets)
        process.stderr.write(`\nShare group '${printable(groupId)}' has no offset information.\n`)
      continue
    }
    const [minWidths = [], ...shown] = withoutColumns(
      [widths, head, ...rows],
      ...(isVerbose ? [] : verbose),
    )
    printLine(`\n${paddedTable(minWidths.map(Number), shown).join('\n')}`)
  }
}

interface Table {
  readonly head: readonly string[]
  readonly widths: readonly number[]
  /** The columns that only --verbose shows. */
  readonly verbose: readonly number[]
  readonly rows: readonly Row[]
}

const offsetTable = async (client: ClusterClient, groupId: string): Promise<Table> => ({
  head: 'GROUP TOPIC PARTITION LEADER-EPOCH START-OFFSET LAG'.split(' '),
  widths: [15, 15, 10, 13, 13, 0],
  verbose: [3],
  rows: (await fetchShareOffsets(client, groupId)).map(each =>
    [groupId, each.topic, each.partition, each.leaderEpoch, each.offset, each.lag].map(
      cell => cell ?? missingValue,
    ),
  ),
})

const memberTable = ({ groupId, members }: DescribedGroup): Table => ({
  head: 'GROUP CONSUMER-ID HOST CLIENT-ID #PARTITIONS MEMBER-EPOCH ASSIGNMENT'.split(' '),
  widths: [15, 15, 15, 15, 12, 13, 0],
  verbose: [5],
  rows: members
    .toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
    .map(({ memberId, host, clientId, assignment, epoch }) => [
      groupId,
      memberId,
      host,
      clientId,
      assignment.length,
      epoch ?? missingValue,
      assignmentText(assignment),
    ]),
})

function stateTable(group: DescribedGroup): Table {
  const { groupId, coordinator, state, epoch, assignmentEpoch, members } = group
  const coordinatorText = `${coordinator.address}  (${coordinator.nodeId})`
  return {
    head: 'GROUP,COORDINATOR (ID),STATE,GROUP-EPOCH,ASSIGNMENT-EPOCH,#MEMBERS'.split(','),
    widths: [15, 25, 15, 12, 17, 0],
    verbose: [3, 4],
    rows: [
      [
        groupId,
        coordinatorText,
        state,
        epoch ?? missingValue,
        assignmentEpoch ?? missingValue,
        members.length,
      ],
    ],
  }
}

/** DeleteGroups deletes groups of any type, so check the type first. */
async function remove(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  if (options.has('dry-run'))
    return printLine(
      `Without --dry-run these share groups would be deleted: ${quoteGroupIds(groupIds)}`,
    )
  const shareGroupIds = new Set((await listedShareGroups(client)).map(({ groupId }) => groupId))
  const tryDeleteGroup = async (groupId: string): Promise<string | null> => {
    if (!shareGroupIds.has(groupId))
      return `java.lang.IllegalArgumentException: Group '${groupId}' is not a share group.`
    const errorCode = await deleteGroup(client, groupId)
    const isInUse = errorCode === errorCodes.NON_EMPTY_GROUP
    const message = isInUse ? `Share group '${groupId}' is not EMPTY.` : undefined
    return errorCode === errorCodes.NONE ? null : new KafkaApiError(errorCode, message).asException
  }
  const outcomes = groupIds.map(async groupId => ({
    groupId,
    failure: await tryDeleteGroup(groupId),
  }))
  printDeletions('share', await Promise.all(outcomes))
}

function resetOperation(groupId: string, options: ScriptOptions): Operation {
  if (atMostOneOf(options, ['execute', 'dry-run']) === undefined)
    throw new UsageError('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  const scenario = atMostOneOf(options, scenarios)
  const target = scenario && parseResetStrategy(options, scenario)
  if (target === undefined)
    throw new UsageError(
      `Option [reset-offsets] takes one of these options: [${scenarios.join('], [')}]`,
    )
  if (atMostOneOf(options, ['all-topics', 'from-file', 'topic']) === undefined)
    throw new UsageError(
      'Option [reset-offsets] takes one of these options: [all-topics], [from-file], [topic]',
    )
  // With --export, stdout is a file that --from-file must be able to read.
  const messageStream = options.has('export') ? process.stderr : process.stdout
  return async client => {
    // A group that does not exist can be given offsets before its first member joins.
    if (((await shareGroup(client, groupId))?.state ?? 'Empty') !== 'Empty')
      throw new UsageError(`Share group '${printable(groupId)}' is not empty.`)
    const needsCurrent = options.has('all-topics') || target.kind === 'current'
    const current = needsCurrent ? await fetchShareOffsets(client, groupId) : []
    const partitions = options.has('topic')
      ? (
          await Promise.all(options.all('topic').map(text => resolveTopicPartitions(client, text)))
        ).flat()
      : current
    const committed = new Map(
      current.flatMap(each =>
        each.offset === null ? [] : [[toPartitionName(each), each.offset] as const],
      ),
    )
    const reset =
      target.kind === 'file' ? resetFromFileEntries(target.lines, groupId) : { partitions, target }
    if (target.kind === 'file' && reset.partitions.length === 0)
      messageStream.write(`\nError: No reset plan for group ${printable(groupId)} found.\n`)
    const offsets = await planOffsetReset(client, { ...reset, committed })
    messageStream.write(fallbackWarnings(offsets))
    if (options.has('execute')) await executeReset(client, groupId, offsets, 'share')
    const rows = offsets.map(({ topic, partition, offset }) => [groupId, topic, partition, offset])
    if (options.has('export')) return printCsv(rows.map(row => row.slice(1).map(String)))
    const head = ['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET']
    printLine(`\n${paddedTable([15, 15, 10, 0], [head, ...rows]).join('\n')}`)
  }
}

async function removeOffsets(
  client: ClusterClient,
  groupId: string,
  options: ScriptOptions,
): Promise<void> {
  const topics = [...new Set(options.all('topic'))].toSorted()
  if (options.has('dry-run'))
    return printLine(
      `Without --dry-run the offsets of these topics would be deleted: ${printable(topics.join(', '))}`,
    )
  const { errorCode, outcomes } = await deleteShareOffsets(client, groupId, topics)
  if (errorCode !== errorCodes.NONE) printLine(`\nError: ${new KafkaApiError(errorCode).message}`)
  const rows = outcomes
    .toSorted((a, b) => (a.topic < b.topic ? -1 : 1))
    .map(({ topic, errorCode: code }) => [
      topic,
      code === errorCodes.NONE ? 'Successful' : `Error: ${new KafkaApiError(code).message}`,
    ])
  printLine(`\n${paddedTable([15, 0], [['TOPIC', 'STATUS'], ...rows]).join('\n')}`)
}
