import type { Clock } from '../ports/ports.ts'

/** A computation that yields after each unit of work, so that its caller can interrupt it. */
export type Steps<Result = void> = Generator<void, Result>

export function runToCompletion<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

/** A step costs about as much as a visit, so this makes its overhead negligible. */
const visitsPerStep = 64

/** Visits the items in batches. It is for visits that take a few microseconds at most. */
export function* scanInSteps<Item>(items: Iterable<Item>, visit: (item: Item) => void): Steps {
  let count = 0
  for (const item of items) {
    visit(item)
    if (++count % visitsPerStep === 0) yield
  }
}

/** Concatenates the results for chunks of the items, with one step per chunk and at least one. */
export function* mapChunksInSteps<Item, Result>(
  items: readonly Item[],
  transform: (chunk: readonly Item[]) => readonly Result[],
): Steps<Result[]> {
  const results: Result[] = []
  let start = 0
  do {
    results.push(...transform(items.slice(start, (start += visitsPerStep))))
    yield
  } while (start < items.length)
  return results
}

const sortedItemsPerStep = 512

/** Like `Array.toSorted`, and also stable. */
export function* sortInSteps<Item>(
  items: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Steps<Item[]> {
  if (items.length <= sortedItemsPerStep) return items.toSorted(compare)
  const middle = items.length >> 1
  const left = yield* sortInSteps(items.slice(0, middle), compare)
  yield
  const right = yield* sortInSteps(items.slice(middle), compare)
  const merged: Item[] = []
  for (let l = 0, r = 0; merged.length < items.length;) {
    if (merged.length % sortedItemsPerStep === 0) yield
    const isLeftNext =
      r === right.length || (l < left.length && compare(left[l] as Item, right[r] as Item) <= 0)
    merged.push((isLeftNext ? left[l++] : right[r++]) as Item)
  }
  return merged
}

/** Yields once per `stepsPerSlice` steps. A shorter computation completes without yielding. */
export function* inSlices<Result>(steps: Steps<Result>, stepsPerSlice: number): Steps<Result> {
  for (let count = 1; ; count++) {
    const step = steps.next()
    if (step.done === true) return step.value
    if (count % stepsPerSlice === 0) yield
  }
}

/** An operation takes some tens of nanoseconds, so a step takes about 200 µs. */
const operationsPerStep = 4_000

/** Groups operations into steps, if they are too short to yield after each one. */
export class StepCounter {
  #total = 0
  #stepEnd = operationsPerStep

  get total(): number {
    return this.#total
  }

  /** Counts completed operations. Returns true if the step is over and the caller must yield. */
  shouldYield(operations: number): boolean {
    this.#total += operations
    if (this.#total < this.#stepEnd) return false
    this.#stepEnd = this.#total + operationsPerStep
    return true
  }
}

/**
 * A produce of fewer partitions delays others by about 4 ms at most, whereas dividing it would cost
 * a fifth of its replicated throughput. Fetches and offset commits of this size take less time.
 */
const widePartitionsMin = 256

/**
 * True if a request has so many partitions that it is divided into steps. A simulated clock with
 * short slices makes small requests wide too.
 */
export const isWide = (clock: Clock, partitionCount: number): boolean =>
  partitionCount >= Math.min(widePartitionsMin, 2 * (clock.sliceSteps?.() ?? Infinity))

/** Tells the passes over a request's partitions when to yield, which is never unless it is wide. */
export class Pace {
  readonly isWide: boolean
  /** The partitions per step. It is infinite unless the request is wide. */
  readonly stepSize: number
  #size = 0

  constructor(clock: Clock, partitionCount: number, stepSize = 32) {
    this.isWide = isWide(clock, partitionCount)
    this.stepSize = this.isWide ? Math.min(stepSize, clock.sliceSteps?.() ?? Infinity) : Infinity
  }

  /** Counts a partition, or work that equals several. Returns true if the pass must yield. */
  endsStep(partitionCount = 1): boolean {
    this.#size += partitionCount
    if (this.#size < this.stepSize) return false
    this.#size = 0
    return true
  }
}

/** Like `Array.map`, with one step per item. */
export function* mapInSteps<Item, Result>(
  items: Iterable<Item>,
  transform: (item: Item, index: number) => Result,
): Steps<Result[]> {
  const results: Result[] = []
  for (const item of items) {
    results.push(transform(item, results.length))
    yield
  }
  return results
}

/** Like `Array.filter`, with one step per item. */
export function* filterInSteps<Item>(
  items: Iterable<Item>,
  isKept: (item: Item) => boolean,
): Steps<Item[]> {
  const kept: Item[] = []
  for (const item of items) {
    if (isKept(item)) kept.push(item)
    yield
  }
  return kept
}

/** Like `Map.groupBy`, with one step per item. */
export function* groupInSteps<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): Steps<Map<Key, Item[]>> {
  const groups = new Map<Key, Item[]>()
  for (const item of items) {
    const key = keyOf(item)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [item])
    else group.push(item)
    yield
  }
  return groups
}

/** Like `new Set(items)`, with one step per item. */
export function* distinctInSteps<Item>(items: Iterable<Item>): Steps<Set<Item>> {
  const distinct = new Set<Item>()
  for (const item of items) {
    distinct.add(item)
    yield
  }
  return distinct
}
