import { setTimeout as sleep } from 'node:timers/promises'
import { printable } from '@trimaran/common/printable'
import { outcomeText, type ClusterClient, type TopicMetadata } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { count, CliError, UsageError, exitCodes } from '@trimaran/common/tool'
import { printJson, printLine, printNotice, red, table } from '@trimaran/terminal/output'
import {
  currentAssignments,
  parseBrokers,
  planJson,
  proposeAssignments,
  parsePlan,
  type Move,
} from '@trimaran/admin/reassign-plan'
import { readText } from '@trimaran/terminal/read-text'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import {
  cancelReassignments,
  reassignmentProgress,
  startReassignments,
  type ReassignmentProgress,
} from '@trimaran/admin/reassignment-control'
import { listReassignments } from '@trimaran/admin/reassignments'
import {
  releaseThrottle,
  removeThrottle,
  setThrottles,
  distinctTopics,
} from '@trimaran/admin/replication-throttles'
import { formatNodes } from '@trimaran/common/format'
import { reportOutcomes } from './outcomes.ts'

interface ReassignOptions extends ClientCommandOptions {
  readonly file?: string
  readonly partition?: number
  readonly replicas?: string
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
        if (options.throttle !== undefined && !hasPlanArguments(topics, options))
          return changeThrottle(client, options.throttle, options)
        return execute(client, parseMoves(topics, options), options)
      case 'unthrottle':
        if (topics.length > 0)
          throw new UsageError('--unthrottle applies to all topics and takes no topic arguments.')
        return changeThrottle(client, null, options)
      case 'verify':
        return verify(client, parseMoves(topics, options), options)
      case 'cancel':
        return cancel(client, topics, options)
      case 'list':
        return list(client, topics, options)
    }
  })
}

const hasPlanArguments = (topics: readonly string[], options: ReassignOptions): boolean =>
  (topics[0] ?? options.file ?? options.partition ?? options.replicas) !== undefined

function parseMoves(topics: readonly string[], options: ReassignOptions): readonly Move[] {
  const { file, partition, replicas } = options
  const [topic] = topics
  if (file !== undefined) {
    if (topic !== undefined || partition !== undefined || replicas !== undefined) {
      throw new UsageError('--file cannot be combined with a topic, --partition or --replicas.')
    }
    return parsePlan(readText(file), file)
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
  return [{ topic, partition, replicas: parseBrokers('--replicas', replicas) }]
}

async function topicsNamed(
  client: ClusterClient,
  names: Iterable<string>,
): Promise<readonly TopicMetadata[]> {
  return Promise.all([...new Set(names)].map(name => client.topic(name)))
}

async function execute(
  client: ClusterClient,
  moves: readonly Move[],
  options: ReassignOptions,
): Promise<void> {
  const topics = await topicsNamed(
    client,
    moves.map(({ topic }) => topic),
  )
  const wanted = new Set(moves.map(toPartitionName))
  const before = currentAssignments(topics).filter(each => wanted.has(toPartitionName(each)))
  if (options.json !== true && moves.length > 0) {
    printLine('Current assignment (save for rollback):')
    printLine(planJson(before))
    printLine()
  }
  const rejected = await startReassignments(client, moves, options)
  const errors = new Map(
    rejected.map(each => [toPartitionName(each), outcomeText(each.errorCode, each.errorMessage)]),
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
  if (options.throttle !== undefined) await finishThrottle(client, moves, options)
}

async function finishThrottle(
  client: ClusterClient,
  moves: readonly { readonly topic: string }[],
  { preserveThrottles = false }: ReassignOptions,
): Promise<void> {
  const throttle = preserveThrottles ? 'none' : await releaseThrottle(client, distinctTopics(moves))
  if (throttle === 'stays')
    printNotice('The throttle remains until --verify finds that all reassignments are complete.')
  if (throttle === 'removed') printNotice('The throttle was removed.')
}

/** Sets the throttle for reassignments in progress, or removes it if `throttle` is null. */
async function changeThrottle(
  client: ClusterClient,
  throttle: number | null,
  { json }: ReassignOptions,
): Promise<void> {
  if (throttle === null) await removeThrottle(client)
  else if ((await listReassignments(client, null)).size > 0)
    await setThrottles(client, [], throttle)
  else throw new CliError('Nothing is being reassigned, so there is nothing to throttle.')
  if (json === true) printJson({ throttle })
  else if (throttle === null) printLine('The throttle was removed.')
  else
    printLine(
      `Reassignments are throttled to ${throttle} bytes per second. Use --unthrottle to remove the limit.`,
    )
}

/** Waits for the reassignments to complete. Ctrl-C stops waiting but does not cancel them. */
async function waitForCompletion(
  client: ClusterClient,
  moves: readonly Move[],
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
  moves: readonly Move[],
  options: Pick<ReassignOptions, 'json'>,
): Promise<readonly ReassignmentProgress[]> {
  let rechecks = 0
  let lastPrinted = ''
  const isLive = process.stderr.isTTY === true && options.json !== true
  for (;;) {
    const progress = await reassignmentProgress(client, moves)
    const moving = progress.filter(({ state }) => state === 'moving')
    const waiting = waitingText(moving)
    if (isLive) {
      const text = moving.length > 0 ? liveText(moving, moves) : ''
      process.stderr.write(`\r\u001b[K${text}`)
    } else if (waiting !== lastPrinted && waiting !== '') {
      process.stderr.write(`${waiting}\n`)
    }
    lastPrinted = waiting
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
  return `${count(blocked, 'partition')} ${verb} for ${formatNodes(down, null)}, which ${down.length === 1 ? 'is' : 'are'} down.`
}

function liveText(moving: readonly ReassignmentProgress[], moves: readonly Move[]): string {
  const moved = `${moves.length - moving.length} of ${count(moves.length, 'partition')} moved`
  const [first] = moving
  const blocker =
    first === undefined
      ? ''
      : `${toPartitionName(first)} is waiting for ${first.missing.join(', ')}`
  return `${moved} · ${waitingText(moving) || blocker}`
}

function printResult(
  progress: readonly ReassignmentProgress[],
  options: ReassignOptions,
  alsoMoving: readonly ReassignmentProgress[],
): void {
  if (options.json === true) {
    printJson(progress.map(({ state, ...rest }) => ({ ...rest, state })))
  } else {
    for (const each of progress) {
      if (each.state === 'done')
        printLine(`Moved ${toPartitionName(each)} to ${each.replicas.join(',')}.`)
      else if (each.error !== null)
        printNotice(`${red('error:')} ${printable(`${toPartitionName(each)}: ${each.error}`)}`)
    }
    for (const each of alsoMoving) {
      if (each.state === 'moving')
        printLine(
          `${toPartitionName(each)} is moving to ${each.replicas.join(',')}. Use --verify to check progress, or --cancel.`,
        )
    }
  }
  const failed = progress.filter(({ state }) => state === 'failed' || state === 'elsewhere')
  if (failed.length > 0)
    process.exitCode = failed.length === progress.length ? exitCodes.failed : exitCodes.partly
}

async function verify(
  client: ClusterClient,
  moves: readonly Move[],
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
          each.replicas.join(','),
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
    process.exitCode = hasActiveOrDone ? exitCodes.partly : exitCodes.failed
  await finishThrottle(client, moves, options)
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
  if (moving.length === 0) return printLine('Nothing is being reassigned.')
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
  const named =
    file === undefined ? null : new Set(parsePlan(readText(file), file).map(toPartitionName))
  const moving = [...(await listReassignments(client, null)).values()].filter(
    each =>
      (named?.has(toPartitionName(each)) ?? true) &&
      (topics.length === 0 || topics.includes(each.topic)) &&
      (partition === undefined || each.partition === partition),
  )
  const outcomes = await cancelReassignments(client, moving)
  const items = outcomes.map(each => ({ ...each, name: toPartitionName(each) }))
  if (items.length === 0 && options.json !== true) printLine('Nothing is being reassigned.')
  else reportOutcomes(options.json, 'Cancelled the reassignment of', items)
  await finishThrottle(client, moving, options)
}

async function generate(
  client: ClusterClient,
  topics: readonly string[],
  options: ReassignOptions,
): Promise<void> {
  const metadata = await client.metadata(topics.length === 0 ? null : [])
  const brokers =
    options.brokers === undefined
      ? metadata.brokers.map(({ nodeId }) => nodeId)
      : parseBrokers('--brokers', options.brokers)
  const named = topics.length === 0 ? metadata.topics : await topicsNamed(client, topics)
  const current = currentAssignments(named)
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
