import { apis, errorCodes } from '@trimaran/protocol'
import type { ClusterClient, AssignedPartition } from '@trimaran/client'
import { CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { printLine, messageOf } from '@trimaran/terminal/output'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText, Refusal } from '../errors.ts'
import { flag, many, one, optional, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { columns, missing } from './columns.ts'
import { describeGroups } from './consumer-groups-describe.ts'
import { resetOffsets, resetScenario } from './consumer-groups-reset.ts'
import { atMostOneOf, oneActionOf } from './exclusive.ts'
import { consumerGroupsOf, listedGroups, partitionsNamed } from './groups.ts'
import { byPartition, byTopic } from '@trimaran/admin/partitions'
import { deleteGroup } from '@trimaran/admin/groups'

const actions = [
  'list',
  'describe',
  'delete',
  'reset-offsets',
  'delete-offsets',
  'validate-regex',
] as const
type Action = (typeof actions)[number]
/** These actions need neither --group nor --all-groups. */
const actionsOfAll: readonly Action[] = ['list', 'validate-regex']

/** kafka-consumer-groups.sh shows and manages the members, lags and offsets of consumer groups. */
export const consumerGroups: Script = {
  purpose: 'Lists, describes and deletes consumer groups, and sets their offsets.',
  options: {
    ...clusterOptions,
    list: flag('List the groups.'),
    describe: flag('Show how far a group is in each partition.'),
    delete: flag('Delete groups that have no members.'),
    'reset-offsets': flag('Set where a group without members goes on.'),
    'delete-offsets': flag('Forget the offsets of a topic.'),
    'validate-regex': one('Say whether a regular expression is one of RE2, as brokers read it.'),
    group: many('The group; may be given several times.'),
    'all-groups': flag('Every consumer group.'),
    topic: many('A topic, or some of its partitions: orders:0,1.'),
    'all-topics': flag('Every topic of which the group has offsets.'),
    members: flag('With --describe: its members.'),
    offsets: flag('With --describe: its offsets, which is the default.'),
    state: optional('With --describe: its state. With --list: their states, or only these.'),
    type: optional('With --list: their types, or only these.'),
    verbose: flag('With --describe: more columns.'),
    'to-earliest': flag('To the first record that is there.'),
    'to-latest': flag('Behind the last record.'),
    'to-current': flag('Where the group is.'),
    'to-offset': one('To this offset.'),
    'shift-by': one('So many records on, or back if it is negative.'),
    'to-datetime': one('To the first record since YYYY-MM-DDTHH:mm:SS.sss (UTC).'),
    'by-duration': one('To the first record of the last PnDTnHnMnS.'),
    'from-file': one('As a file says that --export has written.'),
    execute: flag('Do it; without it, only say what would be done.'),
    'dry-run': flag('Only say what would be done.'),
    export: flag('As lines of topic,partition,offset.'),
    timeout: one('How long to wait for the cluster, in milliseconds.'),
    'new-consumer': flag('Accepted for the tools of 1.x.'),
  },
  run: async (options, context) => {
    const action = checked(options)
    if (action === 'validate-regex') return printLine(regexVerdict(options.need(action)))
    try {
      const timeoutMs = options.wholeNumber('timeout')
      await withCluster(
        options,
        context,
        client => execute(action, client, options),
        timeoutMs === undefined ? {} : { waitMs: timeoutMs },
      )
    } catch (error) {
      if (error instanceof UsageError) throw error
      if (error instanceof CliError && error.exitCode === exitCodes.unreachable) throw error
      // Kafka's tool ends with 0 here, and scripts that clean up count on it.
      const why = action === 'reset-offsets' ? messageOf(error) : exceptionText(error)
      printLine(`\nError: Executing consumer group command failed due to ${why}`)
      if (error instanceof Refusal && error.errorCode === errorCodes.GROUP_ID_NOT_FOUND)
        process.stderr.write(`Consumer group '${options.one('group')}' does not exist.\n`)
    }
    return 0
  },
}

function checked(options: ScriptOptions): Action {
  const action = oneActionOf(options, actions)
  atMostOneOf(options, ['group', 'all-groups'])
  atMostOneOf(options, ['members', 'offsets', 'state'])
  if (action === 'delete-offsets') {
    options.need('group')
    options.need('topic')
  } else if (
    !actionsOfAll.includes(action) &&
    !options.has('group') &&
    !options.has('all-groups')
  ) {
    throw new UsageError(`Option [${action}] takes one of these options: [all-groups], [group]`)
  }
  if (action === 'reset-offsets') resetScenario(options)
  return action
}

async function execute(
  action: Action,
  client: ClusterClient,
  options: ScriptOptions,
): Promise<void> {
  if (action === 'list') return list(client, options)
  const groupIds = options.has('all-groups')
    ? consumerGroupsOf(await listedGroups(client)).map(({ groupId }) => groupId)
    : [...new Set(options.all('group'))]
  switch (action) {
    case 'describe':
      return describeGroups(client, groupIds, options)
    case 'delete':
      return remove(client, groupIds)
    case 'reset-offsets':
      return resetOffsets(client, groupIds, options)
    case 'delete-offsets':
      return removeOffsets(client, groupIds.at(-1) ?? '', options.all('topic'))
  }
}

/** Matches lookaround and backreferences, which JavaScript has and RE2 does not. */
const beyondRe2 = /\(\?<?[=!]|\\[1-9]/

function regexVerdict(text: string): string {
  const title = `The regular expression \`${text}\` is`
  if (beyondRe2.test(text)) return `${title} invalid: invalid or unsupported Perl syntax.`
  try {
    new RegExp(text)
    return `${title} valid.`
  } catch (error) {
    return `${title} invalid: ${messageOf(error)}.`
  }
}

const states = 'PreparingRebalance,CompletingRebalance,Stable,Dead,Empty,Assigning,Reconciling'
const types = 'Consumer,Classic,Share,Streams'

/** Returns the words of a filter in the spelling of `known`, or null if there is no filter. */
function filterOf(options: ScriptOptions, name: string, known: string): readonly string[] | null {
  const text = options.one(name)
  if (text === undefined) return null
  return text.split(',').map(word => {
    const found = known.split(',').find(each => each.toLowerCase() === word.trim().toLowerCase())
    if (found !== undefined) return found
    throw new UsageError(
      `Invalid ${name} list '${text}'. Valid ${name}s are: ${known.replaceAll(',', ', ')}`,
    )
  })
}

async function list(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const wantedStates = filterOf(options, 'state', states)
  const wantedTypes = filterOf(options, 'type', types)
  const groups = consumerGroupsOf(await listedGroups(client)).filter(
    ({ state, type }) =>
      (wantedStates?.includes(state) ?? true) && (wantedTypes?.includes(type) ?? true),
  )
  if (!options.has('state') && !options.has('type')) {
    for (const { groupId } of groups) printLine(groupId)
    return
  }
  const rows = [{ groupId: 'GROUP', type: 'TYPE', state: 'STATE' }, ...groups].map(
    ({ groupId, type, state }) => [
      groupId,
      ...(options.has('type') ? [type] : []),
      ...(options.has('state') ? [state] : []),
    ],
  )
  const width = Math.max(15, ...groups.map(({ groupId }) => groupId.length)) + 10
  for (const row of rows) printLine(columns([width, 20, 20], row))
}

async function remove(client: ClusterClient, groupIds: readonly string[]): Promise<void> {
  const outcomes = await Promise.all(
    groupIds.map(async groupId => ({ groupId, errorCode: await deleteGroup(client, groupId) })),
  )
  const isDone = ({ errorCode }: { errorCode: number }): boolean => errorCode === errorCodes.NONE
  const deleted = outcomes.filter(isDone).map(({ groupId }) => groupId)
  const failed = outcomes.filter(outcome => !isDone(outcome))
  if (failed.length === 0) {
    printLine(`Deletion of requested consumer groups ('${deleted.join("', '")}') was successful.`)
    return
  }
  printLine('\nError: Deletion of some consumer groups failed:')
  for (const { groupId, errorCode } of failed)
    printLine(
      `* Group '${groupId}' could not be deleted due to: ${new Refusal(errorCode).asException}`,
    )
  if (deleted.length > 0)
    printLine(`\nThese consumer groups were deleted successfully: '${deleted.join("', '")}'`)
}

async function removeOffsets(
  client: ClusterClient,
  groupId: string,
  names: readonly string[],
): Promise<void> {
  const rows: (AssignedPartition & { readonly error: string | null })[] = []
  const partitions: AssignedPartition[] = []
  for (const name of names) {
    try {
      partitions.push(...(await partitionsNamed(client, name)))
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      rows.push({ topic: name, partition: -1, error: error.asException })
    }
  }
  const coordinator = await client.coordinator(groupId)
  const response = await coordinator.request(apis.offsetDelete, {
    groupId,
    topics: byTopic(partitions, ({ partition }) => ({ partitionIndex: partition })),
  })
  const outcomes = new Map(
    response.topics.flatMap(topic =>
      topic.partitions.map(each => [`${topic.name}-${each.partitionIndex}`, each.errorCode]),
    ),
  )
  for (const each of partitions) {
    const code = response.errorCode || (outcomes.get(`${each.topic}-${each.partition}`) ?? 0)
    rows.push({ ...each, error: code === errorCodes.NONE ? null : new Refusal(code).asException })
  }
  if (response.errorCode !== errorCodes.NONE)
    printLine(`\nError: ${new Refusal(response.errorCode).message}`)
  else if ([...outcomes.values()].some(code => code !== errorCodes.NONE))
    printLine('\nError: Encountered some partition-level error, see the follow-up details.')
  else printLine(`Request succeeded for deleting offsets from group ${groupId}.`)
  const width = Math.max(15, ...rows.map(({ topic }) => topic.length))
  printLine(`\n${columns([width, 10, 15], ['TOPIC', 'PARTITION', 'STATUS'])}`)
  for (const { topic, partition, error } of rows.toSorted(byPartition)) {
    const status = error === null ? 'Successful' : `Error: ${error}`
    printLine(columns([width, 10, 15], [topic, partition < 0 ? missing : partition, status]))
  }
}
