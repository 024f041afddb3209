/**
 * `trimaran reassign`, the equivalent of kafka-reassign-partitions.sh. A `Move` is the target
 * assignment of one partition.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { printable } from '@trimaran/common/printable'
import { formatKafkaError, type ClusterClient, type TopicMetadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { formatCount, CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { errorCodes } from '@trimaran/protocol'
import {
  printJson,
  printLine,
  printNotice,
  printWarning,
  red,
  table,
} from '@trimaran/terminal/output'
import {
  parseBrokers,
  planJson,
  proposeAssignments,
  parsePlan,
  targetAssignments,
  withLogDirs,
  type PartitionAssignment,
} from '@trimaran/admin/reassign-plan'
import { readText } from '@trimaran/terminal/read-text'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import {
  cancelKeepingLeaders,
  reassignmentProgress,
  startReassignments,
  type ReassignmentProgress,
} from '@trimaran/admin/reassignment-control'
import { listReassignments } from '@trimaran/admin/reassignments'
import {
  releaseLogDirThrottle,
  releaseThrottle,
  removeThrottle,
  setLogDirThrottle,
  setThrottles,
  distinctTopics,
} from '@trimaran/admin/replication-throttles'
import { formatNodes } from '@trimaran/common/format'
import {
  distinctNodes,
  logDirTargets,
  requestLogDirMoves,
  toCancellation,
  tryLogDirQuery,
  withCurrentLogDirs,
} from '@trimaran/admin/log-dir-moves'
import { fetchLogDirMoves, logDirMovesTable } from './log-dirs.ts'
import { reportOutcomes } from './outcomes.ts'

interface ReassignOptions extends ClientCommandOptions {
  readonly file?: string
  readonly partition?: number
  readonly replicas?: string
  readonly logDirs?: string
  readonly logDirThrottle?: number
  readonly brokers?: string
  readonly replicationFactor?: number
  readonly disallowReplicationFactorChange?: boolean
  readonly throttle?: number
  readonly preserveThrottles?: boolean
  /** False with `--no-wait`. */
  readonly wait?: boolean
  readonly generate?: boolean
  readonly execute?: boolean
  readonly verify?: boolean
  readonly cancel?: boolean
  readonly list?: boolean
  readonly unthrottle?: boolean
}

const pollIntervalMs = 200
/**
 * How many times to recheck an assignment that differs from the target, since the broker's metadata
 * may be stale.
 */
const rechecksMax = 5

const modes = ['generate', 'execute', 'verify', 'cancel', 'list', 'unthrottle'] as const

export async function reassign(topics: readonly string[], options: ReassignOptions): Promise<void> {
  const [mode = 'execute', other] = modes.filter(each => options[each] === true)
  if (other !== undefined) throw new UsageError(`Specify only one of --${mode} and --${other}.`)
  await withClient(options, async client => {
    switch (mode) {
      case 'generate':
        return generate(client, topics, options)
      case 'execute':
        if (hasThrottle(options) && !hasPlanArguments(topics, options))
          return changeThrottle(client, options)
        return execute(client, loadMoves(topics, options), options)
      case 'unthrottle':
        if (topics.length > 0)
          throw new UsageError('--unthrottle applies to all topics and takes no topic arguments.')
        await removeThrottle(client)
        return options.json === true
          ? printJson({ throttle: null })
          : printLine('The throttle was removed.')
      case 'verify':
        return verify(client, loadMoves(topics, options), options)
      case 'cancel':
        return cancel(client, topics, options)
      case 'list':
        return list(client, topics, options)
    }
  })
}

const hasThrottle = (options: ReassignOptions): boolean =>
  (options.throttle ?? options.logDirThrottle) !== undefined

const hasPlanArguments = (topics: readonly string[], options: ReassignOptions): boolean =>
  (topics[0] ?? options.file ?? options.partition ?? options.replicas ?? options.logDirs) !==
  undefined

const loadPlan = (file: string): readonly PartitionAssignment[] => parsePlan(readText(file), file)

const visibleLogDirMoves = async (client: ClusterClient) =>
  (await tryLogDirQuery(client, () => fetchLogDirMoves(client), printWarning)) ?? []

function loadMoves(
  topics: readonly string[],
  options: ReassignOptions,
): readonly PartitionAssignment[] {
  const { file, partition, replicas } = options
  const [topic] = topics
  if (file !== undefined) {
    if (topic !== undefined || partition !== undefined || replicas !== undefined) {
      throw new UsageError('--file cannot be combined with a topic, --partition or --replicas.')
    }
    if (options.logDirs !== undefined)
      throw new UsageError('--file cannot be combined with --log-dirs. Use log_dirs in the file.')
    return loadPlan(file)
  }
  if (
    topic === undefined ||
    topics.length > 1 ||
    partition === undefined ||
    replicas === undefined
  ) {
    throw new UsageError(
      'Specify the new assignment: TOPIC --partition 0 --replicas 2,3,1 for one partition, or ' +
        '--file plan.json for several. Use --generate to create a plan file.',
    )
  }
  const move = { topic, partition, replicas: parseBrokers('--replicas', replicas) }
  const paths = options.logDirs?.split(',').map(path => path.trim()) ?? []
  return [withLogDirs(move, paths, problem => new UsageError(`--log-dirs ${problem}.`))]
}

async function fetchTopics(
  client: ClusterClient,
  names: Iterable<string>,
): Promise<readonly TopicMetadata[]> {
  return Promise.all([...new Set(names)].map(name => client.topic(name)))
}

async function execute(
  client: ClusterClient,
  moves: readonly PartitionAssignment[],
  options: ReassignOptions,
): Promise<void> {
  const inProgress = await listReassignments(client, null)
  const topics = await fetchTopics(
    client,
    moves.map(({ topic }) => topic),
  )
  const plannedNames = new Set(moves.map(toPartitionName))
  const before = targetAssignments(topics, inProgress).filter(each =>
    plannedNames.has(toPartitionName(each)),
  )
  const logDirNodes = distinctNodes(logDirTargets(moves))
  if (options.logDirThrottle !== undefined && logDirNodes.length === 0)
    printNotice('--log-dir-throttle has no effect, because the plan names no log directory.')
  if (options.json !== true && moves.length > 0) {
    printLine('Current assignment (save for rollback):')
    printLine(planJson(logDirNodes.length > 0 ? await withCurrentLogDirs(client, before) : before))
    printLine()
  }
  const rejected = await startReassignments(client, moves, options)
  const errors = new Map(
    rejected.map(each => [
      toPartitionName(each),
      formatKafkaError(each.errorCode, each.errorMessage),
    ]),
  )
  const started = moves.filter(move => !errors.has(toPartitionName(move)))
  const results =
    started.length === 0
      ? []
      : options.wait
        ? await waitForCompletion(client, started, options)
        : await reassignmentProgress(client, started)
  const failed = moves
    .filter(move => errors.has(toPartitionName(move)))
    .map(move => ({
      ...move,
      state: 'failed' as const,
      current: before.find(each => toPartitionName(each) === toPartitionName(move))?.replicas ?? [],
      missing: [],
      down: [],
      error: errors.get(toPartitionName(move)) ?? null,
    }))
  printResult([...results, ...failed], options, options.wait ? [] : results)
  await releaseThrottlesIfIdle(
    client,
    options.throttle === undefined ? [] : moves,
    options.logDirThrottle === undefined ? [] : logDirNodes,
    options,
  )
}

async function releaseThrottlesIfIdle(
  client: ClusterClient,
  moves: readonly { readonly topic: string }[],
  logDirNodes: readonly number[],
  { preserveThrottles = false }: ReassignOptions,
): Promise<void> {
  if (preserveThrottles) return
  const outcomes = new Set([
    await releaseThrottle(client, distinctTopics(moves)),
    await releaseLogDirThrottle(client, logDirNodes),
  ])
  if (outcomes.has('retained'))
    printNotice('The throttle remains until --verify finds that all reassignments are complete.')
  else if (outcomes.has('removed')) printNotice('The throttle was removed.')
}

/** Sets the throttles of the reassignments and log directory moves in progress. */
async function changeThrottle(
  client: ClusterClient,
  { throttle, logDirThrottle, json }: ReassignOptions,
): Promise<void> {
  const report = (subject: string, rate: number): void => {
    if (json !== true)
      printLine(
        `${subject} are throttled to ${rate} bytes per second. Use --unthrottle to remove the limit.`,
      )
  }
  if (throttle !== undefined && (await listReassignments(client, null)).size === 0) {
    throw new CliError(
      'Nothing is being reassigned, so there is nothing to throttle. For moves between log directories, use --log-dir-throttle.',
    )
  }
  if (logDirThrottle !== undefined) {
    const ids = distinctNodes(await fetchLogDirMoves(client))
    if (ids.length === 0)
      throw new CliError(
        'No replica is moving between log directories, so there is nothing to throttle.',
      )
    await setLogDirThrottle(client, ids, logDirThrottle)
    report('Moves between log directories', logDirThrottle)
  }
  if (throttle !== undefined) {
    await setThrottles(client, [], throttle)
    report('Reassignments', throttle)
  }
  if (json === true) printJson({ throttle, logDirThrottle })
}

/** Waits for the reassignments to complete. Ctrl-C stops waiting but does not cancel them. */
async function waitForCompletion(
  client: ClusterClient,
  moves: readonly PartitionAssignment[],
  options: Pick<ReassignOptions, 'json'>,
): Promise<readonly ReassignmentProgress[]> {
  process.once('SIGINT', exitOnInterrupt)
  try {
    return await pollUntilComplete(client, moves, options)
  } finally {
    process.off('SIGINT', exitOnInterrupt)
  }
}

function exitOnInterrupt(): void {
  process.stderr.write(
    '\nThe reassignments continue. Use trimaran reassign --list to show them, or --cancel to cancel them.\n',
  )
  process.exit(130)
}

async function pollUntilComplete(
  client: ClusterClient,
  moves: readonly PartitionAssignment[],
  options: Pick<ReassignOptions, 'json'>,
): Promise<readonly ReassignmentProgress[]> {
  let rechecks = 0
  let lastPrinted = ''
  const isInteractive = process.stderr.isTTY === true && options.json !== true
  for (;;) {
    const progress = await reassignmentProgress(client, moves)
    const moving = progress.filter(({ state }) => state === 'moving')
    const waiting = waitingText(moving)
    if (isInteractive) {
      const text = moving.length > 0 ? progressText(moving, moves) : ''
      process.stderr.write(`\r\u001b[K${text}`)
    } else if (waiting !== lastPrinted && waiting !== '') {
      process.stderr.write(`${waiting}\n`)
    }
    lastPrinted = waiting
    // `elsewhere`: no reassignment is in progress, but the replicas differ from the target.
    const mayBeStale = progress.some(({ state }) => state === 'elsewhere')
    if (moving.length === 0 && (!mayBeStale || ++rechecks > rechecksMax)) return progress
    await sleep(pollIntervalMs)
  }
}

/**
 * Describes the offline nodes that block the reassignments. Returns an empty string if there are
 * none.
 */
function waitingText(moving: readonly ReassignmentProgress[]): string {
  const down = [...new Set(moving.flatMap(each => each.down))].toSorted((a, b) => a - b)
  if (down.length === 0) return ''
  const blocked = moving.filter(each => each.down.length > 0).length
  const verb = blocked === 1 ? 'is waiting' : 'are waiting'
  return `${formatCount(blocked, 'partition')} ${verb} for ${formatNodes(down, null)}, which ${down.length === 1 ? 'is' : 'are'} down.`
}

function progressText(
  moving: readonly ReassignmentProgress[],
  moves: readonly PartitionAssignment[],
): string {
  const moved = `${moves.length - moving.length} of ${formatCount(moves.length, 'partition')} moved`
  const [first] = moving
  const blocker =
    first === undefined
      ? ''
      : `${toPartitionName(first)} is waiting for ${first.missing.join(', ')}`
  return `${moved} · ${waitingText(moving) || blocker}`
}

const targetText = ({ replicas, logDirs }: PartitionAssignment): string =>
  replicas.map((id, index) => (logDirs === undefined ? id : `${id}:${logDirs[index]}`)).join(',')

function printResult(
  progress: readonly ReassignmentProgress[],
  options: ReassignOptions,
  stillMoving: readonly ReassignmentProgress[],
): void {
  if (options.json === true) {
    printJson(progress.map(({ state, ...rest }) => ({ ...rest, state })))
  } else {
    for (const each of progress) {
      if (each.state === 'done') printLine(`Moved ${toPartitionName(each)} to ${targetText(each)}.`)
      else if (each.error !== null)
        printNotice(`${red('error:')} ${printable(`${toPartitionName(each)}: ${each.error}`)}`)
    }
    for (const each of stillMoving) {
      if (each.state === 'moving')
        printLine(
          `${toPartitionName(each)} is moving to ${targetText(each)}. Use --verify to check progress, or --cancel.`,
        )
    }
  }
  const failed = progress.filter(({ state }) => state === 'failed' || state === 'elsewhere')
  if (failed.length > 0)
    process.exitCode =
      failed.length === progress.length ? exitCodes.failed : exitCodes.partialFailure
}

async function verify(
  client: ClusterClient,
  moves: readonly PartitionAssignment[],
  options: ReassignOptions,
): Promise<void> {
  const progress = await reassignmentProgress(client, moves)
  if (options.json === true) printJson(progress)
  else {
    printLine(
      table(
        ['PARTITION', 'TARGET', 'REPLICAS', 'STATE', 'WAITING FOR'],
        progress.map(each => [
          toPartitionName(each),
          targetText(each),
          each.current.join(','),
          each.state,
          each.state === 'moving' && each.missing.length > 0 ? each.missing.join(',') : '-',
        ]),
      ),
    )
  }
  const done = progress.filter(({ state }) => state === 'done').length
  const hasActiveOrDone = progress.some(({ state }) => state !== 'failed' && state !== 'elsewhere')
  if (done < progress.length)
    process.exitCode = hasActiveOrDone ? exitCodes.partialFailure : exitCodes.failed
  await releaseThrottlesIfIdle(client, moves, distinctNodes(logDirTargets(moves)), options)
}

async function list(
  client: ClusterClient,
  topics: readonly string[],
  options: ReassignOptions,
): Promise<void> {
  const moving = [...(await listReassignments(client, null)).values()]
    .filter(({ topic }) => topics.length === 0 || topics.includes(topic))
    .toSorted((a, b) => (toPartitionName(a) < toPartitionName(b) ? -1 : 1))
  if (options.json === true) return printJson(moving)
  const logDirMoves = (await visibleLogDirMoves(client)).filter(
    ({ topic }) => topics.length === 0 || topics.includes(topic),
  )
  if (logDirMoves.length > 0) printLine(logDirMovesTable(logDirMoves))
  else if (moving.length === 0) printLine('Nothing is being reassigned.')
  if (moving.length === 0) return
  if (logDirMoves.length > 0) printLine()
  const ids = (brokers: readonly number[]): string => (brokers.length > 0 ? brokers.join(',') : '-')
  printLine(
    table(
      ['PARTITION', 'REPLICAS', 'ADDING', 'REMOVING'],
      moving.map(each => [
        toPartitionName(each),
        ids(each.replicas),
        ids(each.adding),
        ids(each.removing),
      ]),
    ),
  )
}

/**
 * Cancels the reassignments selected by a file, topics or a partition, or all of them by default.
 */
async function cancel(
  client: ClusterClient,
  topics: readonly string[],
  options: ReassignOptions,
): Promise<void> {
  const { file, partition } = options
  if (partition !== undefined && topics.length !== 1)
    throw new UsageError('--partition requires exactly one topic.')
  const named = file === undefined ? null : new Set(loadPlan(file).map(toPartitionName))
  const isSelected = (each: Pick<PartitionAssignment, 'topic' | 'partition'>): boolean =>
    (named?.has(toPartitionName(each)) ?? true) &&
    (topics.length === 0 || topics.includes(each.topic)) &&
    (partition === undefined || each.partition === partition)
  const moving = [...(await listReassignments(client, null)).values()].filter(isSelected)
  const { outcomes, reordered } = await cancelKeepingLeaders(client, moving)
  const logDirMoves = (await visibleLogDirMoves(client)).filter(isSelected)
  await requestLogDirMoves(client, logDirMoves.map(toCancellation))
  const items = [
    ...outcomes.map(each => ({ ...each, name: toPartitionName(each) })),
    ...logDirMoves.map(each => ({
      name: `${toPartitionName(each)} to ${each.nodeId}:${each.to}`,
      errorCode: errorCodes.NONE,
      errorMessage: null,
    })),
  ]
  if (items.length === 0 && options.json !== true) printLine('Nothing is being reassigned.')
  else reportOutcomes(options.json, 'Cancelled the reassignment of', items)
  for (const each of reordered)
    printNotice(
      `The replicas of ${toPartitionName(each)} are ${each.restored.join(',')}, so that node ${each.restored[0]} remains its leader.`,
    )
  await releaseThrottlesIfIdle(client, moving, distinctNodes(logDirMoves), options)
}

async function generate(
  client: ClusterClient,
  topics: readonly string[],
  options: ReassignOptions,
): Promise<void> {
  const inProgress = await listReassignments(client, null)
  const metadata = await client.metadata(topics.length === 0 ? null : [])
  const brokers =
    options.brokers === undefined
      ? metadata.brokers.map(({ nodeId }) => nodeId)
      : parseBrokers('--brokers', options.brokers)
  const named = topics.length === 0 ? metadata.topics : await fetchTopics(client, topics)
  const current = targetAssignments(named, inProgress)
  const proposed = proposeAssignments(current, brokers, metadata, options.replicationFactor)
  if (options.json === true) {
    printJson({
      current: JSON.parse(planJson(current)) as unknown,
      proposed: JSON.parse(planJson(proposed)) as unknown,
    })
    return
  }
  // Only the plan goes to stdout, so that it can be saved as a file for --file and for Kafka's own
  // tool.
  process.stderr.write(`Current:\n${planJson(current)}\n\nProposed:\n`)
  printLine(planJson(proposed))
}
