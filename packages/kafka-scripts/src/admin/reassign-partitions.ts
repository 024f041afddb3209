import { errorCodes } from '@trimaran/protocol'
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import {
  currentAssignments,
  parseBrokers,
  proposeAssignments,
  parsePlan,
  parseTopicsToMove,
  anyLogDir,
  planJson,
  type PartitionAssignment,
} from '@trimaran/admin/reassign-plan'
import { printLine, formatErrorMessage } from '@trimaran/terminal/output'
import { selectAction } from '../actions.ts'
import { clusterOptions, controllerOption, readText, withCluster } from '../cluster.ts'
import { KafkaApiError } from '../errors.ts'
import { flag, single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { requireTopic } from './groups.ts'
import { comparePartitions, type PartitionOutcome } from '@trimaran/admin/partitions'
import { clearThrottles, distinctTopics } from '@trimaran/admin/replication-throttles'
import { reassignmentState, startReassignments } from '@trimaran/admin/reassignment-control'
import { listReassignments, alterReassignments } from '@trimaran/admin/reassignments'
import { fetchAuthorizedTopics, ResponseError } from '@trimaran/admin/client'
import {
  logDirMoveStatus,
  logDirTargets,
  replicaName,
  startLogDirMoves,
  toCancellation,
  withCurrentLogDirs,
  type LogDirMoveStatus,
  type LogDirTarget,
} from '@trimaran/admin/log-dir-moves'

const planOption = 'reassignment-json-file'
const numericOptions = ['throttle', 'replica-alter-log-dirs-throttle', 'timeout']
const actions = {
  generate: {
    required: ['topics-to-move-json-file', 'broker-list'],
    optional: ['disable-rack-aware'],
  },
  execute: {
    required: [planOption],
    optional: ['additional', 'disallow-replication-factor-change', ...numericOptions],
  },
  verify: { required: [planOption], optional: ['preserve-throttles'] },
  cancel: { required: [planOption], optional: ['preserve-throttles', 'timeout'] },
  list: {},
}
type Action = keyof typeof actions

/** kafka-reassign-partitions.sh moves replicas between brokers and log directories. */
export const reassignPartitions: Script = {
  purpose: 'Reassigns partition replicas to other brokers or log directories.',
  actions,
  options: {
    ...clusterOptions,
    ...controllerOption,
    generate: flag('Propose a reassignment plan for the given topics.'),
    execute: flag('Start the reassignment.'),
    verify: flag('Show the status of the reassignment.'),
    cancel: flag('Cancel the reassignment.'),
    list: flag('List active reassignments.'),
    [planOption]: single('The plan, as --generate prints it.'),
    'topics-to-move-json-file': single('{"topics":[{"topic":"a"}],"version":1}'),
    'broker-list': single('With --generate: the target brokers: 1,2,3.'),
    'disable-rack-aware': flag('With --generate: ignore broker racks.'),
    'disallow-replication-factor-change': flag(
      'Reject a plan that changes the replication factor.',
    ),
    additional: flag('Execute even if other reassignments are in progress.'),
    throttle: single(
      'With --execute: the reassignment throttle per broker and direction, in bytes per second.',
    ),
    'replica-alter-log-dirs-throttle': single(
      'With --execute: the throttle per broker for moves between log directories, in bytes per second.',
    ),
    'preserve-throttles': flag('Do not remove the throttles.'),
    timeout: single(
      'How long to wait for moves between log directories to start, in ms (default 10000).',
    ),
  },
  run: async (options, context) => {
    const action = selectAction(options, actions)
    for (const name of numericOptions) options.wholeNumber(name)
    try {
      await withCluster(options, context, client => executeAction(action, client, options))
      return 0
    } catch (error) {
      // Kafka's tool prints errors to stdout, where scripts look for them.
      printLine(`Error: ${formatErrorMessage(error)}`)
      return 1
    }
  },
}

async function executeAction(
  action: Action,
  client: ClusterClient,
  options: ScriptOptions,
): Promise<void> {
  if (action === 'list') return list(client)
  if (action === 'generate') return generate(client, options)
  const file = options.require(planOption)
  const plan = parsePlan(readText(file), file).toSorted(comparePartitions)
  return { execute, verify, cancel }[action](client, plan, options)
}

const partitionNames = (moves: readonly PartitionAssignment[]): string =>
  moves.map(toPartitionName).join(',')
const pluralSuffix = (moves: readonly unknown[]): string => (moves.length === 1 ? '' : 's')

/** Kafka's tool always prints `log_dirs`. */
const planText = (moves: readonly PartitionAssignment[]): string =>
  planJson(
    moves
      .toSorted(comparePartitions)
      .map(move => ({ logDirs: move.replicas.map(() => anyLogDir), ...move })),
  )

async function currentPlanText(
  client: ClusterClient,
  current: readonly PartitionAssignment[],
): Promise<string> {
  try {
    return planText(await withCurrentLogDirs(client, current))
  } catch (error) {
    // The rest of --generate needs no permission on the cluster.
    if (!(error instanceof ResponseError)) throw error
    printNotice(`The current log directories are shown as "any": ${error.message}`)
    return planText(current)
  }
}

async function generate(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const file = options.require('topics-to-move-json-file')
  const topicNames = parseTopicsToMove(readText(file), file)
  const topics = await Promise.all(topicNames.map(name => fetchTopic(client, name)))
  const current = currentAssignments(topics)
  const brokers = parseBrokers('--broker-list', options.require('broker-list'))
  const live = (await client.metadata([])).brokers
  const targetBrokers = options.has('disable-rack-aware')
    ? live.map(each => ({ ...each, rack: null }))
    : live
  const proposed = proposeAssignments(current, brokers, { brokers: targetBrokers })
  printLine(`Current partition replica assignment\n${await currentPlanText(client, current)}\n`)
  printLine(`Proposed partition reassignment configuration\n${planText(proposed)}`)
}

async function fetchTopic(client: ClusterClient, name: string): ReturnType<typeof requireTopic> {
  try {
    return await requireTopic(client, name)
  } catch (error) {
    if (error instanceof KafkaApiError && error.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      throw new CliError(`Topic ${name} not found.`)
    throw error
  }
}

/** Returns the current replicas of the partitions in a plan, omitting those that do not exist. */
async function fetchCurrentReplicas(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
): Promise<ReadonlyMap<string, PartitionAssignment>> {
  const topics = await fetchAuthorizedTopics(client, distinctTopics(plan))
  return new Map(currentAssignments(topics).map(move => [toPartitionName(move), move]))
}

async function execute(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
  options: ScriptOptions,
): Promise<void> {
  const inProgress = await listReassignments(client, null)
  if (inProgress.size > 0 && !options.has('additional'))
    throw new CliError(
      'Cannot execute because there is an existing partition assignment.  Use --additional to override this and create a new partition assignment in addition to the existing one.',
    )
  const live = (await client.metadata([])).brokers.map(({ nodeId }) => nodeId)
  const unknown = plan.flatMap(({ replicas }) => replicas).find(id => !live.includes(id))
  if (unknown !== undefined) throw new CliError(`Unknown broker id ${unknown}`)
  const currentByName = await fetchCurrentReplicas(client, plan)
  const absent = plan.filter(move => !currentByName.has(toPartitionName(move)))
  if (absent.length > 0) throw new CliError(`Unable to find partition: ${partitionNames(absent)}`)
  const before = plan.flatMap(move => currentByName.get(toPartitionName(move)) ?? [])
  printLine(
    `Current partition replica assignment\n\n${await currentPlanText(client, before)}\n\nSave this to use as the --reassignment-json-file option during rollback`,
  )
  // In Kafka's tool, a negative rate means no throttle.
  const [throttle, logDirThrottle] = ['throttle', 'replica-alter-log-dirs-throttle']
    .map(name => options.wholeNumber(name) ?? -1)
    .map(rate => (rate < 0 ? undefined : rate))
  const targets = logDirTargets(plan)
  printUnusedLogDirOptions(targets, options)
  await startReassignments(client, plan, {
    throttle,
    logDirThrottle,
    logDirTimeoutMs: options.wholeNumber('timeout'),
    disallowReplicationFactorChange: options.has('disallow-replication-factor-change'),
    onThrottled: () => printThrottles(throttle, logDirThrottle),
    onReassigned: rejected => {
      checkOutcomes(rejected, 'Error reassigning partition(s):')
      printLine(
        `Successfully started partition reassignment${pluralSuffix(plan)} for ${partitionNames(plan)}`,
      )
    },
  })
  printStartedMoves(targets)
}

function printUnusedLogDirOptions(targets: readonly LogDirTarget[], options: ScriptOptions): void {
  for (const name of ['replica-alter-log-dirs-throttle', 'timeout'])
    if (targets.length === 0 && options.has(name))
      printNotice(`--${name} has no effect. The plan names no log directory.`)
}

function printThrottles(throttle: number | undefined, logDirThrottle: number | undefined): void {
  if ((throttle ?? logDirThrottle) === undefined) return
  printLine(
    'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.',
  )
  if (throttle !== undefined)
    printLine(`The inter-broker throttle limit was set to ${throttle} B/s`)
  if (logDirThrottle !== undefined)
    printLine(`The replica-alter-dir throttle limit was set to ${logDirThrottle} B/s`)
}

function printStartedMoves(targets: readonly LogDirTarget[]): void {
  for (const each of targets)
    printLine(
      `Successfully started moving log directory to ${each.to} for replica ${toPartitionName(each)} with broker ${each.nodeId} `,
    )
}

/** Throws if a broker is unavailable, because its moves resume when it returns. */
async function fetchMoveStatus(client: ClusterClient, plan: readonly PartitionAssignment[]) {
  const statuses = await logDirMoveStatus(client, logDirTargets(plan))
  const id = statuses.find(({ state }) => state === 'unreachable')?.target.nodeId
  if (id === undefined) return statuses
  throw new CliError(
    `The log directories of broker ${id} cannot be described. Start it and repeat this command.`,
  )
}

function moveStatusText({ target, state, location }: LogDirMoveStatus<LogDirTarget>): string {
  const [partition, broker] = [`Partition ${toPartitionName(target)}`, `broker ${target.nodeId}`]
  if (location === undefined)
    return `${partition} cannot be found in any live log directory on ${broker}.`
  if (state === 'done')
    return `Reassignment of replica ${replicaName(target)} completed successfully.`
  if (state === 'moving')
    return `Reassignment of replica ${replicaName(target)} is still in progress.`
  return location.from === location.to
    ? `${partition} on ${broker} is not being moved from log dir ${location.from} to ${target.to}.`
    : `${partition} on ${broker} is being moved to log dir ${location.to} instead of ${target.to}.`
}

function checkOutcomes(outcomes: readonly PartitionOutcome[], title: string): void {
  const failed = outcomes
    .filter(({ errorCode }) => errorCode !== errorCodes.NONE)
    .map(
      each =>
        `${toPartitionName(each)}: ${new KafkaApiError(each.errorCode, each.errorMessage).message}`,
    )
  if (failed.length > 0) throw new CliError(`${title}\n${failed.join('\n')}`)
}

async function verify(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
  options: ScriptOptions,
): Promise<void> {
  const inProgress = await listReassignments(client, null)
  const currentByName = await fetchCurrentReplicas(client, plan)
  printLine('Status of partition reassignment:')
  for (const move of plan) {
    const name = toPartitionName(move)
    const current = currentByName.get(name)?.replicas ?? []
    const state = reassignmentState(move.replicas, current, inProgress.has(name))
    if (state === 'moving') printLine(`Reassignment of partition ${name} is still in progress.`)
    else if (state === 'done') printLine(`Reassignment of partition ${name} is completed.`)
    else
      printLine(
        `There is no active reassignment of partition ${name}, but replica set is ${current.join(',')} rather than ${move.replicas.join(',')}.`,
      )
  }
  const moves = await fetchMoveStatus(client, plan)
  printLine(moves.map(moveStatusText).join('\n'))
  const areMovesComplete = moves.every(({ location }) => location && location.from === location.to)
  if (inProgress.size === 0 && areMovesComplete && !options.has('preserve-throttles'))
    await removeThrottles(client, plan)
}

async function cancel(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
  options: ScriptOptions,
): Promise<void> {
  const inProgress = await listReassignments(client, plan)
  const active = plan.filter(move => inProgress.has(toPartitionName(move)))
  if (active.length === 0) printLine('None of the specified partition reassignments are active.')
  else {
    // Unlike `cancelReassignments`, Kafka's tool fails for a reassignment that has just completed.
    const outcomes = await alterReassignments(
      client,
      active.map(move => ({ ...move, replicas: null })),
    )
    checkOutcomes(outcomes, `Error cancelling partition reassignment${pluralSuffix(active)} for:`)
    printLine(
      `Successfully cancelled partition reassignment${pluralSuffix(active)} for: ${partitionNames(active)}`,
    )
  }
  const targets = logDirTargets(plan)
  printUnusedLogDirOptions(targets, options)
  // An unavailable broker must not prevent the removal of the throttles.
  const cancellations = (await logDirMoveStatus(client, targets)).flatMap(({ location }) =>
    location && location.from !== location.to ? toCancellation(location) : [],
  )
  if (cancellations.length === 0) printLine('None of the specified partition moves are active.')
  await startLogDirMoves(client, cancellations, options.wholeNumber('timeout'))
  printStartedMoves(cancellations)
  if (!options.has('preserve-throttles')) await removeThrottles(client, plan)
}

async function list(client: ClusterClient): Promise<void> {
  const inProgress = [...(await listReassignments(client, null)).values()].toSorted(
    comparePartitions,
  )
  if (inProgress.length === 0) return printLine('No partition reassignments found.')
  printLine('Current partition reassignments:')
  for (const { adding, removing, replicas, ...topicPartition } of inProgress) {
    const part = (label: string, ids: readonly number[]): string =>
      ids.length === 0 ? '' : ` ${label}: ${ids.join(',')}.`
    printLine(
      `${toPartitionName(topicPartition)}:${part('replicas', replicas)}${part('adding', adding)}${part('removing', removing)}`,
    )
  }
}

async function removeThrottles(
  client: ClusterClient,
  plan: readonly PartitionAssignment[],
): Promise<void> {
  const topics = distinctTopics(plan)
  const ids = await clearThrottles(client, topics)
  printLine(`Clearing broker-level throttles on broker${pluralSuffix(ids)} ${ids.join(',')}`)
  printLine(`Clearing topic-level throttles on topic${pluralSuffix(topics)} ${topics.join(',')}`)
}
