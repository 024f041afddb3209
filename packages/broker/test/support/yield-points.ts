import { flushMicrotasks, type TestCluster } from '@trimaran/test-support/broker/test-cluster'

/** Runs one event loop iteration. Returns false if nothing was due. */
async function iterate({ clock }: TestCluster): Promise<boolean> {
  const hasRun = clock.runIteration()
  await flushMicrotasks()
  return hasRun
}

/** Shows the outcome of a request once it has settled. */
export function track(response: Promise<unknown>) {
  const outcome = { value: undefined, error: undefined }
  response.then(
    value => (outcome.value = value),
    error => (outcome.error = error),
  )
  return outcome
}

/**
 * Repeats a scenario, with its change one step later each time, until the request needs no more
 * steps. `interleave` sends the request, makes the change without interruption, and runs all
 * remaining steps. No time passes, so no deadline can hide a lost wake-up. Returns the run count.
 */
export async function atEachYield(cluster: TestCluster, scenario): Promise<number> {
  const { clock } = cluster
  let runCount = 0
  for (let hasMoreSteps = true; hasMoreSteps; runCount++) {
    await scenario(async (send, change) => {
      await clock.run(0)
      clock.stepsPerSlice = 1
      const outcome = track(send())
      for (let step = 0; step < runCount && hasMoreSteps; step++)
        hasMoreSteps = await iterate(cluster)
      clock.stepsPerSlice = Infinity
      change(outcome)
      await flushMicrotasks()
      clock.stepsPerSlice = 1
      await clock.run(0)
      clock.stepsPerSlice = Infinity
      return outcome
    }, runCount)
  }
  return runCount
}

/**
 * Returns the most reads of `replica[property]` in one event loop iteration, and their total.
 * Slices are timed as on a real node, and each read takes a microsecond.
 */
export async function countReads(cluster: TestCluster, replicas, property: string, send) {
  const { clock } = cluster
  const counts = { total: 0, iterationMax: 0, response: undefined }
  for (const replica of replicas) {
    const owner = Object.hasOwn(replica, property) ? replica : Object.getPrototypeOf(replica)
    const { get, value } = Object.getOwnPropertyDescriptor(owner, property)
    let current = value
    Object.defineProperty(replica, property, {
      configurable: true,
      get() {
        counts.total++
        clock.nowMs += 0.001
        return get === undefined ? current : get.call(replica)
      },
      set(next) {
        current = next
      },
    })
  }
  clock.stepsPerSlice = undefined
  const outcome = track(send())
  for (let before = 0; outcome.value === undefined; before = counts.total) {
    if (outcome.error !== undefined) throw outcome.error
    if (counts.total === before) clock.step()
    await flushMicrotasks()
    counts.iterationMax = Math.max(counts.iterationMax, counts.total - before)
  }
  clock.stepsPerSlice = Infinity
  return { ...counts, response: outcome.value }
}
