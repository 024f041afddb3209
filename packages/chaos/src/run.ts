/**
 * Runs a chaos test: a workload runs while a scenario injects faults, and all client operations are
 * recorded in a history file, which is checked afterwards.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { Prng } from '@trimaran/common'
import type { HistoryFile } from './history-file.ts'
import { Load, type LoadOptions } from './load/load.ts'
import type { Scenario, ScenarioContext } from './scenarios/scenario.ts'
import { Nemesis } from './nemesis.ts'
import { isFault, revertActionOf, type Action } from './faults.ts'
import type { Progress } from './progress.ts'
import type { Target } from './targets/target.ts'

/**
 * Restores a node that still has an active fault when this process exits. `isTerminated` is true if
 * a fault has terminated the node's process, or is about to.
 */
export type RestoreNodeOnExit = (node: number, isTerminated: boolean) => void

export interface RunOptions extends Omit<LoadOptions, 'file'> {
  readonly scenario: Scenario
  readonly target: Target
  /** Synchronously restores a node. Called on process exit for each node with an active fault. */
  readonly restoreNodeOnExit?: RestoreNodeOnExit | undefined
  /** Called just before each fault is injected or reverted. */
  readonly onAction?: (action: Action, node: number) => void
  /** The partition count of the first topic. Scenarios target the leaders of these partitions. */
  readonly partitions: number
  readonly durationMs: number
  /** The minimum number of rounds, even if they exceed the duration. */
  readonly roundsMin: number
  readonly file: HistoryFile
  /** Stops fault injection early. The history up to that point is still checked. */
  readonly signal: AbortSignal
  readonly progress: Progress
}

/** How long the workload runs without faults, before the first fault and after the last. */
const quietPeriodMs = 1000
/** Faults start after this time even if nothing was acknowledged. The run is then inconclusive. */
const firstAckWaitMaxMs = 10_000
/** The workload stops after this time even if a producer has committed no transaction. */
const firstCommitWaitMaxMs = 30_000
/** The range of the random pause after each round. */
const pauseMsMin = 300
const pauseMsMax = 1500
const leaderPollIntervalMs = 1000
/** A partition that has acknowledged nothing for this long is reported as stalled. */
const stalledAfterMs = 1000

/**
 * Runs the workload, the faults and the final read. Returns the problems that make the run
 * inconclusive. Anomalies are found later, from the history.
 */
export async function runChaos(options: RunOptions): Promise<readonly string[]> {
  const { file, progress } = options
  let hasInjected = false
  const nemesis = new Nemesis(progress.wrapTarget(options.target), (action, node) => {
    hasInjected = true
    file.recordFault(action, node, isFault(action))
    progress.reportAction(action, node)
    options.onAction?.(action, node)
  })
  const load = new Load(options)
  const { counters } = load
  progress.setSource({
    nowMs: () => file.now,
    counters: () => ({
      acknowledged: counters.acknowledgedCount,
      partitions: options.partitions,
      stalled: load.isWriting
        ? counters.stalledCount(stalledAfterMs, options.topics[0]?.name ?? '')
        : 0,
    }),
  })
  const restoreAll = (): void => {
    for (const [node, faults] of nemesis.activeFaults)
      options.restoreNodeOnExit?.(node, [...faults].map(revertActionOf).includes('start'))
  }
  process.once('exit', restoreAll)
  const stopPolling = pollLeaders(nemesis)
  const inconclusiveReasons: string[] = []
  try {
    load.start()
    await progress.waitFor('the first acknowledgement', () => untilAcknowledged(load, options))
    inconclusiveReasons.push(...(await runRounds(options, nemesis)))
    if (!hasInjected) inconclusiveReasons.push('no node was struck')
    await progress.waitFor('transactions to commit', () => untilCommitted(load, options))
    progress.reportEvent('starting the final read of all partitions')
    inconclusiveReasons.push(
      ...(await progress.waitFor('the last sends', update => load.finish(undefined, update))),
    )
  } catch (error) {
    inconclusiveReasons.push((error as Error).message)
  } finally {
    stopPolling()
    await load.close()
    progress.setSource(null)
  }
  return inconclusiveReasons
}

/**
 * On a busy machine the producers take seconds to start, and a fault before the first write tests
 * nothing.
 */
async function untilAcknowledged({ counters }: Load, { signal }: RunOptions): Promise<void> {
  const canStart = (): boolean => counters.acknowledgedCount > 0 || signal.aborted
  await until('a record is acknowledged', canStart, firstAckWaitMaxMs).catch(() => {})
}

/**
 * The faults of a short run can abort every transaction of a producer. It must then get the time
 * to commit one on the recovered cluster. `finish` reports a producer that still cannot.
 */
async function untilCommitted(load: Load, { signal }: RunOptions): Promise<void> {
  const canFinish = (): boolean => load.haveAllCommitted || signal.aborted
  await until('every producer has committed', canFinish, firstCommitWaitMaxMs).catch(() => {})
}

/**
 * Runs rounds until the duration has elapsed, then reverts all faults. Returns the error messages.
 */
async function runRounds(
  { scenario, seed, durationMs, roundsMin, partitions, signal, progress }: RunOptions,
  nemesis: Nemesis,
): Promise<readonly string[]> {
  const inconclusiveReasons: string[] = []
  const recordError = (error: unknown): void => {
    const { name, message } = error as Error
    // An interruption by the user is not an error.
    if (name !== 'AbortError') inconclusiveReasons.push(message)
  }
  const random = new Prng(seed)
  const pause = (ms: number): Promise<void> => sleep(ms, undefined, { signal })
  const pauseFor = (awaited: string, ms: number): Promise<void> =>
    progress.waitFor(awaited, () => pause(ms))
  const pauseInRound = (ms: number): Promise<void> => pauseFor(describePause(nemesis), ms)
  try {
    await pauseFor('the first fault', quietPeriodMs)
    const deadlineMs = performance.now() + durationMs
    const shouldRunRound = (round: number, inMs = 0): boolean =>
      round <= roundsMin || performance.now() + inMs < deadlineMs
    for (let round = 1; shouldRunRound(round); round++) {
      // Each round has its own random stream, so that its draws do not affect the next round.
      // Faults and pauses show their own progress text; any other wait in a round is for an
      // election.
      await progress.waitFor('a leader election', () =>
        runRound(scenario, nemesis, random.fork(1), partitions, pauseInRound),
      )
      await nemesis.healed()
      progress.reportRecovery()
      const pauseMs = random.between(pauseMsMin, pauseMsMax)
      await pauseFor(
        shouldRunRound(round + 1, pauseMs) ? 'the next fault' : 'the run to end',
        pauseMs,
      )
    }
  } catch (error) {
    recordError(error)
  }
  try {
    await nemesis.revertAll()
    await nemesis.healed()
    await pauseFor('the run to end', quietPeriodMs)
  } catch (error) {
    recordError(error)
  }
  return inconclusiveReasons
}

/** Returns the progress text for a pause within a round. */
function describePause({ activeFaults }: Nemesis): string {
  const [node] = activeFaults.keys()
  if (node === undefined) return 'the next fault'
  return activeFaults.size > 1
    ? `${activeFaults.size} nodes' faults to end`
    : `node ${node}'s fault to end`
}

/** Runs one round of the scenario, then reverts any faults that are still active. */
export async function runRound(
  scenario: Scenario,
  nemesis: Nemesis,
  random: Prng,
  partitions: number,
  pause: (ms: number) => Promise<void>,
): Promise<void> {
  const context: ScenarioContext = {
    nemesis,
    random,
    partitions,
    wait: (minMs, maxMs) => pause(random.between(minMs, maxMs)),
  }
  await scenario.round(context)
  await nemesis.revertAll()
}

/**
 * Polls the leaders once a second for the progress output. Returns a function that stops polling.
 */
function pollLeaders(nemesis: Nemesis): () => void {
  let isPolling = false
  const timer = setInterval(() => {
    if (isPolling) return
    isPolling = true
    void nemesis.view().finally(() => (isPolling = false))
  }, leaderPollIntervalMs)
  return () => clearInterval(timer)
}
