import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { Prng } from '@trimaran/common'
import type { HistoryFile } from './history-file.ts'
import { Load, type LoadOptions } from './load/load.ts'
import type { Scenario, Scene } from './scenarios/scenario.ts'
import { Nemesis } from './nemesis.ts'
import { isFault, remedyOf, type Action } from './faults.ts'
import type { Progress } from './progress.ts'
import type { Target } from './targets/target.ts'

/** `isStruckDown` says that a fault has ended the node's process, or is about to. */
export type Rescue = (node: number, isStruckDown: boolean) => void

export interface RunOptions extends Omit<LoadOptions, 'file'> {
  readonly scenario: Scenario
  readonly target: Target
  /** Brings a node back without a wait. It is called for each node that has a fault when this process ends. */
  readonly rescue?: Rescue | undefined
  /** Hears of each fault and remedy just before it is carried out. */
  readonly onAction?: (action: Action, node: number) => void
  /** Partitions of the first topic. Scenarios strike the leaders of these. */
  readonly partitions: number
  readonly durationMs: number
  /** So many rounds are played even if they take longer than the duration. */
  readonly roundsMin: number
  readonly file: HistoryFile
  /** Ends the faults early; what has happened by then is judged. */
  readonly signal: AbortSignal
  readonly progress: Progress
}

/** For this long the load runs alone, before the first fault and after the last. */
const calmMs = 1000
/** The faults begin after this time even if nothing is acknowledged, which the verdict then says. */
const firstAckWaitMaxMs = 10_000
/** After each round the cluster rests for a random time between these two. */
const restMsMin = 300
const restMsMax = 1500
const viewEveryMs = 1000
/** A partition that has acknowledged nothing for this long is reported as stalled. */
const silentMs = 1000

/** Runs the load, the faults and the final read. Returns what went wrong in the run itself, not in the cluster. */
export async function runChaos(options: RunOptions): Promise<readonly string[]> {
  const { file, progress } = options
  let struck = false
  const nemesis = new Nemesis(progress.watch(options.target), (what, node) => {
    struck = true
    file.fault(what, node, isFault(what))
    progress.action(what, node)
    options.onAction?.(what, node)
  })
  const load = new Load(options)
  const { counters } = load
  progress.measure({
    nowMs: () => file.now,
    figures: () => ({
      acknowledged: counters.acknowledgedCount,
      partitions: options.partitions,
      stalled: load.isWriting ? counters.silent(silentMs, options.topics[0]?.name ?? '') : 0,
    }),
  })
  const rescueAll = (): void => {
    for (const [node, faults] of nemesis.troubles)
      options.rescue?.(node, [...faults].map(remedyOf).includes('start'))
  }
  process.once('exit', rescueAll)
  const stopViewing = keepViewing(nemesis)
  const doubts: string[] = []
  try {
    load.start()
    await progress.waitFor('the first acknowledgement', () => untilAcknowledged(load, options))
    doubts.push(...(await playRounds(options, nemesis)))
    if (!struck) doubts.push('no node was struck')
    progress.event('everything is read once more')
    doubts.push(
      ...(await progress.waitFor('the last sends', update => load.finish(undefined, update))),
    )
  } catch (error) {
    doubts.push((error as Error).message)
  } finally {
    stopViewing()
    await load.close()
    progress.measure(null)
  }
  return doubts
}

/** On a busy machine the producers need seconds to begin, and a fault before that has nothing to lose. */
async function untilAcknowledged({ counters }: Load, { signal }: RunOptions): Promise<void> {
  const mayBegin = (): boolean => counters.acknowledgedCount > 0 || signal.aborted
  await until('a record is acknowledged', mayBegin, firstAckWaitMaxMs).catch(() => {})
}

/** Plays rounds until the time is over, then brings all nodes back. Returns the errors. */
async function playRounds(
  { scenario, seed, durationMs, roundsMin, partitions, signal, progress }: RunOptions,
  nemesis: Nemesis,
): Promise<readonly string[]> {
  const doubts: string[] = []
  const doubt = (error: unknown): void => {
    const { name, message } = error as Error
    // The user has interrupted the wait, which is no error.
    if (name !== 'AbortError') doubts.push(message)
  }
  const random = new Prng(seed)
  const pause = (ms: number): Promise<void> => sleep(ms, undefined, { signal })
  const rest = (awaited: string, ms: number): Promise<void> =>
    progress.waitFor(awaited, () => pause(ms))
  const inRound = (ms: number): Promise<void> => rest(nextStepOf(nemesis), ms)
  try {
    await rest('the first fault', calmMs)
    const deadlineMs = performance.now() + durationMs
    const isDue = (round: number, inMs = 0): boolean =>
      round <= roundsMin || performance.now() + inMs < deadlineMs
    for (let round = 1; isDue(round); round++) {
      // Each round has its own random stream, so that what one round draws does not change the next.
      // Apart from faults and pauses, which name their own waits, a round waits only for elections.
      await progress.waitFor('a leader to strike', () =>
        playRound(scenario, nemesis, random.fork(1), partitions, inRound),
      )
      await nemesis.healed()
      progress.healed()
      const restMs = random.between(restMsMin, restMsMax)
      await rest(isDue(round + 1, restMs) ? 'the next fault' : 'the run to end', restMs)
    }
  } catch (error) {
    doubt(error)
  }
  try {
    await nemesis.bringBack()
    await nemesis.healed()
    await rest('the run to end', calmMs)
  } catch (error) {
    doubt(error)
  }
  return doubts
}

/** Says what a scenario waits for while it lets its faults last. */
function nextStepOf({ troubles }: Nemesis): string {
  const [node] = troubles.keys()
  if (node === undefined) return 'the next fault'
  return troubles.size > 1 ? `${troubles.size} nodes' faults to end` : `node ${node}'s fault to end`
}

/** Plays one round of the scenario, then takes back the faults that it has left in place. */
export async function playRound(
  scenario: Scenario,
  nemesis: Nemesis,
  random: Prng,
  partitions: number,
  pause: (ms: number) => Promise<void>,
): Promise<void> {
  const scene: Scene = {
    torture: nemesis,
    random,
    partitions,
    wait: (minMs, maxMs) => pause(random.between(minMs, maxMs)),
  }
  await scenario.round(scene)
  await nemesis.bringBack()
}

/** Asks for the leaders once a second, so that the progress shows them. The returned function ends that. */
function keepViewing(nemesis: Nemesis): () => void {
  let isAsking = false
  const timer = setInterval(() => {
    if (isAsking) return
    isAsking = true
    void nemesis.view().finally(() => (isAsking = false))
  }, viewEveryMs)
  return () => clearInterval(timer)
}
