/** Runs faults concurrently, each on its own cluster, and confirms doubtful results alone. */
import { sleepFor } from '@trimaran/common'
import { realClock } from '../../support/real-clock.ts'
import { warn } from '../../support/warnings.ts'
import type { Fault } from '../plan/fault.ts'
import { expectedSeconds } from './selection.ts'
import type { FaultResult } from './sweep.ts'
import { afterUnconfirmedFailure } from './verdict.ts'

const sampleIntervalMs = 100
const samplesPerWindow = 10
/** A transaction takes dozens of turns of the event loop, and thus seconds at this delay. */
const meanDelayMsMax = 50
/** A bug that depends on timing may not recur at the first attempt. */
const attemptsAloneMax = 3

/** The brokers and proxies of all jobs may share one event loop, which can overload. */
class LoadMonitor {
  isOverloaded = false
  /** The number of windows, of a second or more each, in which the event loop was overloaded. */
  overloadCount = 0
  isStopped = false

  async run(): Promise<void> {
    while (!this.isStopped) {
      const startMs = realClock.monotonicMs()
      for (let at = 0; at < samplesPerWindow; at++) await sleepFor(realClock, sampleIntervalMs)
      const meanMs = (realClock.monotonicMs() - startMs) / samplesPerWindow
      this.isOverloaded = meanMs > sampleIntervalMs + meanDelayMsMax
      this.overloadCount += Number(this.isOverloaded)
    }
  }
}

/** Under overload, the next item starts only when no other is running. */
export async function runInParallel<Item>(
  items: readonly Item[],
  jobs: number,
  load: Pick<LoadMonitor, 'isOverloaded'>,
  run: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = items.values()
  let runningCount = 0
  const mustWait = (): boolean => runningCount > 0 && load.isOverloaded
  const work = async (): Promise<void> => {
    for (const item of queue) {
      while (mustWait()) await sleepFor(realClock, sampleIntervalMs)
      runningCount++
      await run(item).finally(() => runningCount--)
    }
  }
  await Promise.all(items.slice(0, jobs).map(work))
}

interface JobOptions<Result> {
  readonly jobs: number
  /** True if the user has ruled out shared state, so that only overload can distort a result. */
  readonly isIsolated?: boolean
  readonly bail?: boolean
  /** Stops the running jobs, and starts no more. */
  readonly signal?: AbortSignal
  readonly execute: (fault: Fault, signal: AbortSignal) => Promise<Result>
  /** Called again for a fault whose first result was discarded. */
  readonly onResult?: (result: Result) => void
}

/** Resolves with the results of the faults that have completed. */
export async function runJobs<Result extends FaultResult>(
  faults: readonly Fault[],
  options: JobOptions<Result>,
): Promise<Map<Fault, Result>> {
  const { execute, onResult, isIsolated, bail, signal = new AbortController().signal } = options
  let { jobs } = options
  const results = new Map<Fault, Result>()
  const accept = (fault: Fault, result: Result): void => {
    results.set(fault, result)
    onResult?.(result)
  }
  const runRound = async (pending: readonly Fault[]): Promise<Map<Fault, Result>> => {
    const [suspects, load] = [new Map<Fault, Result>(), new LoadMonitor()]
    const paused = new AbortController()
    const jobSignal = AbortSignal.any([signal, paused.signal])
    const isConcurrent = jobs > 1 && pending.length > 1
    if (isConcurrent) void load.run()
    await runInParallel(pending, jobs, load, async fault => {
      const { overloadCount } = load
      const result = jobSignal.aborted ? null : await execute(fault, jobSignal)
      if (result === null || jobSignal.aborted) return
      const hasFailed = result.outcome === 'failed'
      // Overload can also make a scenario miss its point, which leaves the fault untested.
      const isDoubtful = hasFailed || (result.outcome !== 'passed' && result.scenarios.length > 0)
      const mayBeOverload = !result.isProven && load.overloadCount > overloadCount
      const isSuspect = isDoubtful && (!isIsolated || mayBeOverload)
      if (!isConcurrent || !isSuspect) return accept(fault, result)
      suspects.set(fault, result)
      if (hasFailed) warn(`${fault.name} failed beside other faults, and will run again alone.`)
      if (bail && hasFailed) paused.abort()
    }).finally(() => (load.isStopped = true))
    return suspects
  }
  const confirm = async (fault: Fault, first: Result): Promise<Result> => {
    for (let attempt = 1; !signal.aborted; attempt++) {
      const alone = await execute(fault, signal)
      if (signal.aborted) break
      if (first.outcome !== 'failed' || alone.outcome === 'failed') return alone
      if (attempt < attemptsAloneMax) continue
      if (!isIsolated && jobs > 1) {
        warn(`${fault.name} did not fail alone, so the other faults run again, one at a time.`)
        // State that causes a false failure in one run can hide a loss in another.
        for (const [each, { outcome }] of results) if (outcome === 'passed') results.delete(each)
        jobs = 1
      }
      return afterUnconfirmedFailure(alone, first)
    }
    return { ...first, message: `No run alone has confirmed this result.\n\n${first.message}` }
  }
  // The longest faults would otherwise run alone at the end. With `bail`, the time to the first
  // failure matters more.
  const direction = bail ? 1 : jobs > 1 ? -1 : 0
  const queue = faults.toSorted((a, b) => direction * (expectedSeconds(a) - expectedSeconds(b)))
  while (results.size < queue.length && !signal.aborted)
    for (const [fault, first] of await runRound(queue.filter(each => !results.has(each))))
      if (jobs > 1 || first.isProven) accept(fault, await confirm(fault, first))
  return results
}
