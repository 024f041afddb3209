/** Runs faults in parallel. Their brokers and proxies share one event loop, which can overload. */
import { setTimeout as sleep } from 'node:timers/promises'

const sampleIntervalMs = 100
const samplesPerWindow = 10
/** A transaction takes dozens of turns of the event loop, and thus seconds at this delay. */
const meanDelayMsMax = 50

export class LoadMonitor {
  isOverloaded = false
  /** The number of windows, of a second or more each, in which the event loop was overloaded. */
  overloadCount = 0
  readonly #timer: NodeJS.Timeout

  constructor() {
    let startMs = performance.now()
    let samples = 0
    this.#timer = setInterval(() => {
      if (++samples % samplesPerWindow !== 0) return
      const nowMs = performance.now()
      this.isOverloaded = (nowMs - startMs) / samplesPerWindow > sampleIntervalMs + meanDelayMsMax
      this.overloadCount += Number(this.isOverloaded)
      startMs = nowMs
    }, sampleIntervalMs).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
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
      while (mustWait()) await sleep(sampleIntervalMs)
      runningCount++
      await run(item).finally(() => runningCount--)
    }
  }
  await Promise.all(items.slice(0, jobs).map(work))
}
