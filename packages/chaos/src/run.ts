import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@trimaran/cluster/processes/wait-until'
import { Prng } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { clock, type HistoryFile } from './history-file.ts'
import { Load, type LoadOptions } from './load/load.ts'
import type { Scenario, Scene } from './scenarios/scenario.ts'
import { Nemesis } from './nemesis.ts'
import { isFault } from './faults.ts'
import type { Target } from './targets/target.ts'

export interface RunOptions extends Omit<LoadOptions, 'file'> {
  readonly scenario: Scenario
  readonly target: Target
  /** Partitions of the first topic. Scenarios strike the leaders of these. */
  readonly partitions: number
  readonly durationMs: number
  readonly file: HistoryFile
  /** Ends the faults early; what has happened by then is judged. */
  readonly signal: AbortSignal
  readonly say: (line: string) => void
}

/** For this long the load runs alone, before the first fault and after the last. */
const calmMs = 1000
/** The faults begin after this time even if nothing is acknowledged, which the verdict then says. */
const firstAckWaitMaxMs = 10_000
/** After each round the cluster rests for a random time between these two. */
const restMsMin = 300
const restMsMax = 1500
const liveEveryMs = 1000
/** A partition that has acknowledged nothing for this long is reported as waiting. */
const silentMs = 500

/** Runs the load, the faults and the final read. Returns what went wrong in the run itself, not in the cluster. */
export async function runChaos(options: RunOptions): Promise<readonly string[]> {
  const { file, say } = options
  let struck = false
  const nemesis = new Nemesis(options.target, (what, node) => {
    struck = true
    file.fault(what, node, isFault(what))
    say(`${clock(file.now)}  ${what} node ${node}`)
  })
  const load = new Load(options)
  const stopLive = live(options, nemesis, load)
  const doubts: string[] = []
  try {
    load.start()
    await untilAcknowledged(load, options)
    doubts.push(...(await playRounds(options, nemesis)))
    if (!struck) doubts.push('no node was struck')
    say(`${clock(file.now)}  everything is read once more`)
    doubts.push(...(await load.finish()))
  } catch (error) {
    doubts.push((error as Error).message)
  } finally {
    stopLive()
    await load.close()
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
  { scenario, seed, durationMs, partitions, signal }: RunOptions,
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
  try {
    await pause(calmMs)
    const deadlineMs = performance.now() + durationMs
    while (performance.now() < deadlineMs) {
      // Each round has its own random stream, so that what one round draws does not change the next.
      await playRound(scenario, nemesis, random.fork(1), partitions, pause)
      await nemesis.healed()
      await pause(random.between(restMsMin, restMsMax))
    }
  } catch (error) {
    doubt(error)
  }
  try {
    await nemesis.bringBack()
    await nemesis.healed()
    await pause(calmMs)
  } catch (error) {
    doubt(error)
  }
  return doubts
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

/** Prints the state of the run once a second. The returned function ends that. */
function live({ file, say, transactions }: RunOptions, nemesis: Nemesis, load: Load): () => void {
  let before = 0
  let beforeMs = performance.now()
  let busy = false
  const tell = async (): Promise<void> => {
    if (busy) return
    busy = true
    try {
      const { leaders, controller } = await nemesis.view()
      const { counters } = load
      const now = counters.acknowledgedCount
      const nowMs = performance.now()
      const rate = ((now - before) * 1000) / (nowMs - beforeMs)
      before = now
      beforeMs = nowMs
      const silent = counters.silent(silentMs)
      const struck = [...nemesis.troubles].map(
        ([node, faults]) => `${[...faults].join('+')} ${node}`,
      )
      const parts = [
        `${rate.toFixed(0)} records/s`,
        ...(transactions ? [`commits ${counters.committed}`] : []),
        `errors ${counters.errors}`,
        `controller ${controller < 0 ? '-' : controller}`,
        `leaders ${leaders.length === 0 ? '-' : leaders.map(each => (each < 0 ? '-' : each)).join(' ')}`,
        ...(silent > 0 ? [`waiting ${silent} of ${counters.partitionCount} partitions`] : []),
        ...(struck.length > 0 ? [`struck: ${struck.join(', ')}`] : []),
      ]
      say(`${clock(file.now)}  ${parts.join(' · ')}`)
    } catch (error) {
      // No broker answers at the moment. The next line tells more.
      if (!(error instanceof CliError)) throw error
    } finally {
      busy = false
    }
  }
  const timer = setInterval(() => void tell(), liveEveryMs)
  return () => clearInterval(timer)
}
