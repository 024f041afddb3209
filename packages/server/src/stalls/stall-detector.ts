/** Detects event loop stalls and measures their cause. See docs/internals/scheduler.md. */
import type { Clock, RunObserver, SlicedJob, StallFacts } from '@trimaran/common'
import type { GcObserver, ThreadProbe, ThreadUsage } from '@trimaran/runtime/thread-usage'

const stallMsMin = 25
/** An operating system may delay the timers of an idle process to save power, which is harmless. */
const timerSlackMs = 200
/** Checking at this interval costs about 1% of a core, so only a busy node does it. */
const busyCheckIntervalMs = 10
const busyUtilizationMin = 0.2
const utilizationWindowMs = 500
/** Runs last at least 2 ms, so this many cover at least two seconds of a stall. */
const spansMax = 1024
/** A client ID can have 32 KB. */
const clientIdLengthMax = 200

interface Span {
  readonly startMs: number
  readonly endMs: number
}

interface Run extends Span {
  readonly job: SlicedJob
  /** Excludes the runs that are nested in this one, such as a time slice within a timer. */
  readonly selfMs: number
}

/** The period between two checks, and what the thread did in it. */
interface Period extends Span {
  readonly before: ThreadUsage
  readonly after: ThreadUsage
  readonly runs: readonly Run[]
}

export class StallDetector {
  readonly #clock: Clock
  readonly #probe: ThreadProbe
  readonly #onStall: (stall: StallFacts) => void
  readonly #collections: Span[] = []
  #runs: Run[] = []
  /** Null until the first check, because loading the logs at startup delays no request. */
  #lastCheck: { readonly timeMs: number; readonly usage: ThreadUsage } | null = null
  #window = { startMs: -Infinity, activeMs: 0, isBusy: false }
  #sampleDueMs = Infinity
  #busyCheckDueMs = Infinity
  #cancelBusyCheck: (() => void) | null = null
  #isRunCheckPending = false
  #isStopped = false

  constructor(
    clock: Clock,
    openProbe: (onCollection: GcObserver) => ThreadProbe,
    onStall: (stall: StallFacts) => void,
  ) {
    this.#clock = clock
    this.#onStall = onStall
    this.#probe = openProbe((startMs, durationMs) => this.#onCollection(startMs, durationMs))
  }

  /** A long run causes a check at the end of its event loop iteration, which needs no wake-up. */
  readonly onRun: RunObserver = (job, startMs, durationMs) => {
    if (this.#lastCheck === null || this.#isStopped) return
    const nested = this.#runs.slice(this.#runs.findLastIndex(run => run.startMs < startMs) + 1)
    const selfMs = durationMs - sum(nested.map(run => run.selfMs))
    pushBounded(this.#runs, { job, startMs, endMs: startMs + durationMs, selfMs })
    if (this.#isRunCheckPending) return
    this.#isRunCheckPending = true
    this.#defer(() => {
      this.#isRunCheckPending = false
      this.#check(startMs)
    })
  }

  /** Called by a periodic timer that was due at `dueMs`. */
  onSample(dueMs: number, nextDueMs = Infinity): void {
    this.#check(dueMs)
    this.#sampleDueMs = nextDueMs
  }

  /** Called by a callback that should have run at `dueMs`. Its lateness is the stall. */
  #check(dueMs: number, endMs = this.#clock.monotonicMs()): void {
    if (this.#isStopped) return
    const previous = this.#lastCheck
    const runs = this.#runs
    const lateSinceMs = Math.min(dueMs, this.#sampleDueMs, this.#busyCheckDueMs)
    const usage = this.#probe.usage()
    this.#lastCheck = { timeMs: this.#clock.monotonicMs(), usage }
    this.#runs = []
    this.#scheduleBusyCheck(usage)
    if (previous === null) return
    // The event loop has not been idle since any of these runs, because a check follows each.
    const startMs = Math.max(
      previous.timeMs,
      Math.min(lateSinceMs, ...runs.map(run => run.startMs)),
    )
    if (endMs - startMs < stallMsMin) return
    const period = { startMs: previous.timeMs, endMs, before: previous.usage, after: usage, runs }
    // The runtime reports a garbage collection only at the end of its event loop iteration.
    this.#defer(() => {
      this.#probe.flushCollections()
      const stall = measureStall(startMs, period, this.#collections)
      if (stall !== null) this.#onStall(stall)
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelBusyCheck?.()
    this.#probe.close()
  }

  #onCollection(startMs: number, durationMs: number): void {
    const endMs = startMs + durationMs
    pushBounded(this.#collections, { startMs, endMs })
    const isUnchecked = startMs >= (this.#lastCheck?.timeMs ?? Infinity) && this.#runs.length === 0
    if (isUnchecked && durationMs >= stallMsMin) this.#check(startMs, endMs)
  }

  #defer(action: () => void): void {
    this.#clock.wakeAt(this.#clock.monotonicMs(), () => {
      if (!this.#isStopped) action()
    })
  }

  #scheduleBusyCheck({ activeMs }: ThreadUsage): void {
    const nowMs = this.#clock.monotonicMs()
    const elapsedMs = nowMs - this.#window.startMs
    if (elapsedMs >= utilizationWindowMs) {
      const isBusy = activeMs - this.#window.activeMs >= elapsedMs * busyUtilizationMin
      this.#window = { startMs: nowMs, activeMs, isBusy }
    }
    if (!this.#window.isBusy || this.#busyCheckDueMs !== Infinity) return
    const dueMs = nowMs + busyCheckIntervalMs
    this.#busyCheckDueMs = dueMs
    this.#cancelBusyCheck = this.#clock.wakeAt(dueMs, () => {
      this.#busyCheckDueMs = Infinity
      this.#check(dueMs)
    })
  }
}

const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0)

function pushBounded<Item>(items: Item[], item: Item): void {
  if (items.push(item) > spansMax) items.shift()
}

/** Returns null if only a timer of the idle event loop was late. */
function measureStall(
  lateSinceMs: number,
  period: Period,
  collections: readonly Span[],
): StallFacts | null {
  const { before, after, endMs } = period
  const overlapping = collections.filter(gc => gc.endMs > lateSinceMs && gc.startMs < endMs)
  const startMs = Math.max(period.startMs, Math.min(lateSinceMs, overlapping[0]?.startMs ?? endMs))
  const durationMs = endMs - startMs
  const activeMs = after.activeMs - before.activeMs
  const cpuTotalMs = after.cpuMs - before.cpuMs
  const waitMs = (after.cpuWaitMs ?? 0) - (before.cpuWaitMs ?? 0)
  if (durationMs < timerSlackMs && Math.max(activeMs, waitMs) < durationMs / 2) return null
  // The counters cover the whole period, so the stall gets its share. If other work dominates the
  // period, a lower bound avoids blaming a job for the CPU time of that work.
  const otherMs = Math.max(activeMs, cpuTotalMs + waitMs, durationMs) - durationMs
  const cpuMs =
    otherMs < durationMs
      ? (cpuTotalMs * durationMs) / (durationMs + otherMs)
      : Math.max(0, cpuTotalMs - otherMs)
  const measured = {
    durationMs: Math.round(durationMs),
    ...dominantJob(period.runs, durationMs),
    cpuMs: Math.round(cpuMs),
    cpuWaitMs: after.cpuWaitMs === null ? null : Math.round(Math.min(waitMs, durationMs - cpuMs)),
    gcMs: Math.round(sum(overlapping.map(gc => gc.endMs - gc.startMs))),
    majorPageFaults: after.majorPageFaults - before.majorPageFaults,
  }
  return { reason: classify(measured), ...measured }
}

/** Returns the job that ran for most of the stall, and its client if one client's runs did. */
function dominantJob(runs: readonly Run[], durationMs: number): Pick<StallFacts, 'job' | 'client'> {
  const dominantBy = (candidates: readonly Run[], keyOf: (job: SlicedJob) => string): Run[] =>
    [...Map.groupBy(candidates, run => keyOf(run.job)).values()].find(
      group => sum(group.map(run => run.selfMs)) >= durationMs / 2,
    ) ?? []
  const ofJob = dominantBy(runs, job => job.name)
  const [ofClient] = dominantBy(ofJob, job => JSON.stringify(clientFacts(job)))
  return { job: ofJob[0]?.job.name ?? null, ...(ofClient && clientFacts(ofClient.job)) }
}

const clientFacts = ({ client }: SlicedJob): Pick<StallFacts, 'client'> =>
  client === undefined
    ? {}
    : {
        client: {
          id: (client.clientId ?? '').slice(0, clientIdLengthMax),
          host: client.remoteAddress,
        },
      }

function classify(stall: Omit<StallFacts, 'reason'>): StallFacts['reason'] {
  const { durationMs, cpuMs, cpuWaitMs, gcMs, job } = stall
  // Work that would be a stall by itself remains the cause when a busy machine prolongs it.
  const wasRunning = cpuMs >= durationMs / (cpuMs >= stallMsMin ? 4 : 2)
  const waitMs = cpuWaitMs ?? 0
  // During a collection, the thread may sleep while it waits for the collector's other threads.
  // If it was hardly ever runnable, however, the process was suspended in the middle of one.
  const collectionMs = cpuMs + waitMs >= durationMs / 10 ? gcMs : 0
  if (!wasRunning && waitMs >= (durationMs - cpuMs) / 2) return 'cpuStarvation'
  if (collectionMs >= durationMs / 2) return 'garbageCollection'
  if (!wasRunning) {
    if (cpuMs + waitMs + collectionMs < durationMs / 2) return 'notRunning'
    if (collectionMs >= Math.max(cpuMs, waitMs)) return 'garbageCollection'
    if (waitMs > cpuMs) return 'cpuStarvation'
  }
  return job === null ? 'otherWork' : 'job'
}
