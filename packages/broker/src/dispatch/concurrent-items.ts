import { awaited, type Task, type Steps } from '@trimaran/common'

/** Callbacks of promises run without yielding, so this bounds how many run together. */
const itemsPerRound = 64

/**
 * Like `Promise.all` over the items, in rounds between which other work runs. A handler should
 * return the promise of the last round, so that a small request needs no timer.
 */
export function* mapInRounds<Item, Result>(
  items: Iterable<Item>,
  start: (item: Item) => Promise<Result>,
): Task<Promise<Result[]>> {
  const results: Result[] = []
  const round: Item[] = []
  const startRound = () => Promise.all(round.splice(0).map(item => start(item)))
  for (const item of items) {
    if (round.length === itemsPerRound) results.push(...(yield* awaited(startRound())))
    round.push(item)
  }
  return startRound().then(last => results.concat(last))
}

/**
 * Starts one operation per step, and returns the promise of their results in order. It suits
 * operations that wait for replication, whose latencies and timeouts would add up over rounds.
 */
export function* startEach<Item, Result>(
  items: readonly Item[],
  start: (item: Item) => Promise<Result>,
): Steps<Promise<Result[]>> {
  const { promise, resolve, reject } = Promise.withResolvers<Result[]>()
  // The caller receives the rejection after the last step.
  promise.catch(() => {})
  const results: (Result | undefined)[] = []
  let pendingCount = items.length
  if (pendingCount === 0) resolve([])
  for (const item of items) {
    const index = results.push(undefined) - 1
    start(item).then(result => {
      results[index] = result
      if (--pendingCount === 0) resolve(results as Result[])
    }, reject)
    yield
  }
  return promise
}
