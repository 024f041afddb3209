/** Compares an application's output with the expected items. */
import { inspect, types } from 'node:util'
import { ClusterError } from '@trimaran/common'
import type { Assertions, OrderOptions } from './types.ts'

type Path = readonly string[]

export interface Comparison {
  /** One line for each kind of violation. Empty if the guarantee holds. */
  readonly problems: readonly string[]
  /** True if more output cannot repair the violation. */
  readonly isFinal: boolean
  readonly isEmpty: boolean
}

/** Limits the items in a failing test's message. */
const shownMax = 10

const isStruct = (value: unknown): value is Record<string, unknown> =>
  Object.prototype.toString.call(value) === '[object Object]'

const leafPaths = (value: unknown): Path[] =>
  isStruct(value)
    ? Object.keys(value)
        .sort()
        .flatMap(key => leafPaths(value[key]).map(path => [key, ...path]))
    : [[]]

const valueAt = (item: unknown, path: Path): unknown =>
  path.reduce((value, key) => (value as Record<string, unknown> | null | undefined)?.[key], item)

/** Equal values get equal strings, even if they come from another realm, as in Jest. */
function fingerprint(value: unknown): string {
  if (types.isUint8Array(value)) return `bytes ${Buffer.from(value).toString('base64')}`
  if (Array.isArray(value)) return `[${value.map(fingerprint).join()}]`
  if (isStruct(value))
    return `{${leafPaths(value)
      .map(path => fingerprint([path, valueAt(value, path)]))
      .join()}}`
  return inspect(value, { depth: null, sorted: true, maxArrayLength: null, maxStringLength: null })
}

const format = (item: unknown): string =>
  inspect(item, { depth: 4, breakLength: Infinity, compact: true, maxStringLength: 100 })

function listProblem<T>(
  label: string,
  items: readonly T[],
  describe: (item: T) => string,
): string[] {
  if (items.length === 0) return []
  const more = items.length > shownMax ? [`and ${items.length - shownMax} more`] : []
  return [
    [`${label} (${items.length}):`, ...items.slice(0, shownMax).map(describe), ...more].join(
      '\n  ',
    ),
  ]
}

/** A delivery guarantee for a list of expected items. */
export class Guarantee {
  readonly #kind: keyof Assertions
  readonly #expected: readonly unknown[]
  readonly #options: OrderOptions
  /** The positions of the expected items, indexed by their fields so that matching is linear. */
  readonly #shapes: { readonly paths: Path[]; readonly positions: Map<string, number> }[]

  constructor(kind: keyof Assertions, expected: readonly unknown[], options: OrderOptions) {
    this.#kind = kind
    this.#expected = expected
    this.#options = options
    const byShape = Map.groupBy(expected.keys(), at => JSON.stringify(leafPaths(expected[at])))
    this.#shapes = [...byShape].map(([shape, members]) => {
      const paths = JSON.parse(shape) as Path[]
      const positions = new Map<string, number>()
      for (const at of members) {
        const values = paths.map(path => valueAt(expected[at], path))
        const id = fingerprint(values)
        if (positions.has(id) || values.every(value => value === undefined))
          this.#reject(`${format(expected[at])} does not identify one item; add a unique field`)
        positions.set(id, at)
      }
      return { paths, positions }
    })
    // An item that matches several expected ones counts for the most specific.
    this.#shapes.sort((a, b) => b.paths.length - a.paths.length)
  }

  compare(output: readonly unknown[]): Comparison {
    // A Map keeps the order of first appearance.
    const found = Map.groupBy(output, item => this.#positionOf(item))
    const others = this.#options.allowOthers ? [] : (found.get(-1) ?? [])
    found.delete(-1)
    const missing = this.#expected.filter((_, at) => !found.has(at))
    const repeated =
      this.#kind === 'exactlyOnce' ? [...found].filter(([, all]) => all.length > 1) : []
    const reordered = this.#kind === 'orderedByKey' ? this.#inversions(found) : []
    const name = (at: number): string => format(this.#expected[at])
    const final = [
      ...listProblem('Repeated', repeated, ([at, all]) => `${name(at)}, ${all.length} times`),
      ...listProblem(
        'Out of order',
        reordered,
        ([at, later]) => `${name(at)} came after ${name(later)}`,
      ),
      ...listProblem('Unexpected', others, format),
    ]
    const label = final.length > 0 ? 'Missing so far' : 'Missing'
    return {
      problems: [...final, ...listProblem(label, missing, format)],
      isFinal: final.length > 0,
      isEmpty: output.length === 0,
    }
  }

  #positionOf(item: unknown): number {
    for (const { paths, positions } of this.#shapes) {
      const at = positions.get(fingerprint(paths.map(path => valueAt(item, path))))
      if (at !== undefined) return at
    }
    return -1
  }

  #inversions(found: ReadonlyMap<number, readonly unknown[]>): [at: number, later: number][] {
    const { key: path } = this.#options
    const latestByKey = new Map<string, number>()
    const inversions: [number, number][] = []
    for (const [at, [item]] of found) {
      const value = valueAt(item, (path ?? 'key').split('.'))
      if (value === undefined && path !== undefined) this.#reject(`${format(item)} has no ${path}`)
      const key = fingerprint(value)
      const latest = latestByKey.get(key) ?? -1
      if (at < latest) inversions.push([at, latest])
      else latestByKey.set(key, at)
    }
    return inversions
  }

  #reject(problem: string): never {
    throw new ClusterError('BAD_CONFIG', `assert.${this.#kind}: ${problem}`)
  }
}
