import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { printLine, formatErrorMessage } from '@trimaran/terminal/output'
import { isConsumerGroup } from '@trimaran/admin/group-members'
import { deleteGroup } from '@trimaran/admin/groups'
import { selectAction, atMostOneOf } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText, KafkaApiError } from '../errors.ts'
import { flag, repeatable, noEffect, single, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { formatRow } from './columns.ts'
import { describeGroups } from './consumer-groups-describe.ts'
import { resetStrategy, resetOffsets } from './consumer-groups-reset.ts'
import { removeOffsets } from './delete-offsets.ts'
import { parseListFilter, listGroupsForDisplay, printDeletions, quoteGroupIds } from './groups.ts'
import { scenarioOptions, scenarios } from './offset-reset.ts'

const groupScope = ['group', 'all-groups']
const resetOptions = ['all-topics', ...scenarios, 'execute', 'export']

/** Kafka's tool ignores --dry-run when deleting. This script honors it. */
const actions = {
  list: {
    optional: ['state', 'type', 'timeout'],
    ignored: ['all-groups', 'dry-run', ...resetOptions],
  },
  describe: {
    optional: [...groupScope, 'timeout', 'members', 'offsets', 'state', 'verbose'],
    ignored: ['dry-run', ...resetOptions],
  },
  delete: { optional: [...groupScope, 'timeout', 'dry-run'], ignored: resetOptions },
  'reset-offsets': { optional: [...groupScope, 'timeout', 'topic', 'dry-run', ...resetOptions] },
  'delete-offsets': {
    required: ['group', 'topic'],
    optional: ['dry-run', 'timeout'],
    ignored: resetOptions,
  },
  'validate-regex': { ignored: [...groupScope, 'timeout', 'topic', 'dry-run', ...resetOptions] },
}
type Action = keyof typeof actions

/** kafka-consumer-groups.sh shows and manages the members, lags and offsets of consumer groups. */
export const consumerGroups: Script = {
  purpose: 'Lists, describes and deletes consumer groups, and resets their offsets.',
  actions,
  options: {
    ...clusterOptions,
    list: flag('List the groups.'),
    describe: flag('Show the offsets and lag of a group per partition.'),
    delete: flag('Delete groups that have no members.'),
    'reset-offsets': flag('Reset the offsets of an inactive group.'),
    'delete-offsets': flag("Delete a group's offsets for a topic."),
    'validate-regex': single(
      'Check that a regular expression is valid RE2, the syntax that brokers use.',
    ),
    group: repeatable('The group; may be given several times.'),
    'all-groups': flag('Every consumer group.'),
    topic: repeatable('A topic, or some of its partitions: orders:0,1.'),
    'all-topics': flag('All topics for which the group has offsets.'),
    members: flag('With --describe: show the members.'),
    offsets: flag('With --describe: show the offsets (default).'),
    state: optional('With --describe: show the state. With --list: show or filter by state.'),
    type: optional('With --list: show or filter by group type.'),
    verbose: flag('With --describe: more columns.'),
    ...scenarioOptions,
    execute: flag('Apply the reset. Without it, the new offsets are only printed.'),
    'dry-run': flag('Show the changes without applying them.'),
    export: flag('Print the offsets as CSV: topic,partition,offset.'),
    timeout: single('How long to wait for the cluster, in milliseconds.'),
    'new-consumer': noEffect(flag('Accepted for compatibility with Kafka 1.x.')),
  },
  run: async (options, context) => {
    const action = selectAction(options, actions)
    if (action === 'validate-regex') return printLine(validateRegex(options.require(action)))
    const operation = parseOperation(action, options)
    const timeoutMs = options.wholeNumber('timeout')
    try {
      await withCluster(
        options,
        context,
        operation,
        timeoutMs === undefined ? {} : { waitMs: timeoutMs },
      )
    } catch (error) {
      if (error instanceof UsageError) throw error
      if (error instanceof CliError && error.exitCode === exitCodes.unreachable) throw error
      // Kafka's tool exits with 0 here, and cleanup scripts rely on that.
      const reason = action === 'reset-offsets' ? formatErrorMessage(error) : exceptionText(error)
      printLine(`\nError: Executing consumer group command failed due to ${printable(reason)}`)
      if (error instanceof KafkaApiError && error.errorCode === errorCodes.GROUP_ID_NOT_FOUND)
        process.stderr.write(
          `Consumer group '${printable(options.value('group') ?? '')}' does not exist.\n`,
        )
    }
    return 0
  },
}

/** Validates the options before connecting, and returns the operation to run. */
function parseOperation(
  action: Exclude<Action, 'validate-regex'>,
  options: ScriptOptions,
): (client: ClusterClient) => Promise<void> {
  if (action === 'list') return client => list(client, options)
  if (atMostOneOf(options, groupScope) === undefined)
    throw new UsageError(`Option [${action}] takes one of these options: [all-groups], [group]`)
  const groupIds = async (client: ClusterClient): Promise<string[]> =>
    options.has('all-groups')
      ? (await listGroupsForDisplay(client)).filter(isConsumerGroup).map(({ groupId }) => groupId)
      : [...new Set(options.all('group'))]
  switch (action) {
    case 'describe':
      atMostOneOf(options, ['members', 'offsets', 'state'])
      if (options.value('state'))
        throw new UsageError('Option [describe] does not take a value for [state]')
      return async client => describeGroups(client, await groupIds(client), options)
    case 'delete':
      return async client => remove(client, await groupIds(client), options)
    case 'reset-offsets': {
      const strategy = resetStrategy(options, ['all-topics', 'topic'])
      return async client => resetOffsets(client, await groupIds(client), { options, strategy })
    }
    case 'delete-offsets':
      if (options.all('group').length > 1)
        throw new UsageError('--delete-offsets takes only one --group.')
      return client =>
        removeOffsets(
          client,
          options.require('group'),
          options.all('topic'),
          options.has('dry-run'),
        )
  }
}

/** Matches lookaround and backreferences, which JavaScript has and RE2 does not. */
const unsupportedByRe2 = /\(\?<?[=!]|\\[1-9]/

function validateRegex(text: string): string {
  const title = `The regular expression \`${text}\` is`
  if (unsupportedByRe2.test(text)) return `${title} invalid: invalid or unsupported Perl syntax.`
  try {
    new RegExp(text)
    return `${title} valid.`
  } catch (error) {
    return `${title} invalid: ${formatErrorMessage(error)}.`
  }
}

const states = 'PreparingRebalance,CompletingRebalance,Stable,Dead,Empty,Assigning,Reconciling'
const types = 'Consumer,Classic'

async function list(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const stateFilter = parseListFilter(options, 'state', states)
  const typeFilter = parseListFilter(options, 'type', types)
  const groups = (await listGroupsForDisplay(client))
    .filter(isConsumerGroup)
    .filter(
      ({ state, type }) =>
        (stateFilter?.includes(state) ?? true) && (typeFilter?.includes(type) ?? true),
    )
  if (!options.has('state') && !options.has('type')) {
    for (const { groupId } of groups) printLine(printable(groupId))
    return
  }
  const rows = [{ groupId: 'GROUP', type: 'TYPE', state: 'STATE' }, ...groups].map(
    ({ groupId, type, state }) => [
      groupId,
      ...(options.has('type') ? [type] : []),
      ...(options.has('state') ? [state] : []),
    ],
  )
  const width = Math.max(15, ...groups.map(({ groupId }) => printable(groupId).length)) + 10
  for (const row of rows) printLine(formatRow([width, 20, 20], row))
}

async function remove(
  client: ClusterClient,
  groupIds: readonly string[],
  options: ScriptOptions,
): Promise<void> {
  if (options.has('dry-run'))
    return printLine(
      `Without --dry-run these consumer groups would be deleted: ${quoteGroupIds(groupIds)}`,
    )
  const outcomes = groupIds.map(async groupId => {
    const errorCode = await deleteGroup(client, groupId)
    const failure = errorCode === errorCodes.NONE ? null : new KafkaApiError(errorCode).asException
    return { groupId, failure }
  })
  printDeletions('consumer', await Promise.all(outcomes))
}
