/** Compares an application's output with the expected items. */
import { inspect } from 'node:util'
import { ClusterError } from '@trimaran/common'
import {
  ExpectedRecords,
  isStoredRecord,
  withExactFields,
} from '../../cluster/records/expected-records.ts'
import { fingerprint } from '../../cluster/records/fingerprint.ts'
import {
  type OnAmbiguous,
  PatternIndex,
  splitPath,
  valueAt,
  withField,
} from '../../cluster/records/pattern-index.ts'
import { warn } from '../../support/warnings.ts'
import type { ClusterAssertions, OrderOptions } from '../../cluster/fault-api.ts'

export interface Comparison {
  /** One line for each kind of violation. Empty if the guarantee holds. */
  readonly problems: readonly string[]
  /** True if more output cannot repair the violation. */
  readonly isFinal: boolean
  readonly isEmpty: boolean
  readonly missingCount: number
  /** Differences that an uncertain input may explain. */
  readonly warnings?: readonly string[]
}

/** The input record of an expected item. */
export interface Origin {
  /** Its partition. Items from different sequences may appear in any order. */
  readonly sequence: string
  /** Replaces the key in the output. */
  readonly key?: unknown
}

/** An internal option of `orderedByKey`, which also requires one output partition for each key. */
export const itemOrigins: unique symbol = Symbol('itemOrigins')

/** An internal option of `finalValues`, which rejects consecutive copies of a final value. */
export const forbidsRepeats: unique symbol = Symbol('forbidsRepeats')

export interface GuaranteeOptions extends OrderOptions {
  readonly [forbidsRepeats]?: boolean
  readonly [itemOrigins]?: ReadonlyMap<unknown, Origin>
}

/** Limits the items in a failing test's message. */
const shownMax = 10

/** Adds what a stored record's text fields hide: binary contents and repeated headers. */
function revealed(item: unknown): unknown {
  if (!isStoredRecord(item)) return item
  const { headers } = item.bytes
  const hasRepeats = new Set(headers.map(({ key }) => key)).size < headers.length
  return { ...withExactFields(item), ...(hasRepeats && { headerList: headers }) }
}

const format = (item: unknown): string =>
  inspect(revealed(item), { depth: 4, breakLength: Infinity, compact: true, maxStringLength: 100 })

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

const listSplitKeys = (partitionsByKey: Iterable<readonly [string, Set<number>]>): string[] =>
  listProblem(
    'Keys in several partitions, between which Kafka preserves no order',
    [...partitionsByKey].filter(([, { size }]) => size > 1),
    ([key, partitions]) => `${key.slice(0, 100)} is in partitions ${[...partitions].join(', ')}`,
  )

const isTombstone = (item: unknown): boolean => valueAt(item, ['value']) === null

/** A delivery guarantee for a list of expected items. */
export class Guarantee {
  readonly #kind: keyof ClusterAssertions
  readonly #expected: readonly unknown[]
  readonly #options: GuaranteeOptions
  /** The expected items, followed by the uncertain ones. */
  readonly #items: readonly unknown[]
  /** The later positions at which `uncertain` lists an item again, by its first position. */
  readonly #repeats = new Map<number, Set<number>>()
  /** Null for a topic. */
  readonly #effects: PatternIndex | null
  /** Null if the expected effects do not describe records, and undefined until that is known. */
  #records: ExpectedRecords | null | undefined
  /** For final values, it matches the output by the keys of the items alone. */
  readonly #keys: Guarantee | undefined

  constructor(
    kind: keyof ClusterAssertions,
    expected: readonly unknown[],
    options: GuaranteeOptions,
    isTopic = false,
  ) {
    this.#kind = kind
    this.#expected = expected
    this.#options = options
    this.#keys = kind === 'finalValues' ? this.#indexKeys(isTopic) : undefined
    this.#items = [...expected, ...(this.#keys ? [] : (options.uncertain ?? []))]
    this.#effects = isTopic ? null : new PatternIndex(this.#items, this.#onAmbiguous)
    if (isTopic) this.#records = this.#indexRecords()
  }

  compare(output: readonly unknown[]): Comparison {
    if (this.#keys !== undefined) return this.#compareFinalValues(output, this.#keys)
    // A Map keeps the order of first appearance.
    const found = Map.groupBy(output, item => this.#positionOf(item))
    const others = this.#options.allowOthers ? [] : (found.get(-1) ?? [])
    found.delete(-1)
    const missing = this.#expected.filter((_, at) => !found.has(at))
    const repeated =
      this.#kind === 'exactlyOnce'
        ? [...found].filter(([at, all]) => all.length > this.#copiesMax(at))
        : []
    const name = (at: number): string => format(this.#items[at])
    const final = [
      ...listProblem('Repeated', repeated, ([at, all]) => `${name(at)}, ${all.length} times`),
      ...(this.#kind === 'orderedByKey' ? this.#orderProblems(found) : []),
      ...listProblem('Unexpected', others, format),
    ]
    const label = final.length > 0 ? 'Missing so far' : 'Missing'
    return {
      problems: [...final, ...listProblem(label, missing, format)],
      isFinal: final.length > 0,
      isEmpty: output.length === 0,
      missingCount: missing.length,
    }
  }

  /** Later output can correct a wrong value or delete an unexpected key, so neither is final. */
  #compareFinalValues(output: readonly unknown[], keys: Guarantee): Comparison {
    const found = Map.groupBy(output, item => keys.#positionOf(item))
    const histories = this.#expected.map((item, at) => {
      const all = found.get(at) ?? []
      const copies = all.length - 1 - all.findLastIndex(each => this.#positionOf(each) !== at)
      return { item, all, copies, copiesMax: keys.#copiesMax(at) }
    })
    // A cache or compaction may remove all records of a deleted key.
    const missing = histories.filter(
      ({ item, all }) => all.length === 0 && !(isTombstone(item) && output.some(isStoredRecord)),
    )
    const listWrong = (isUncertain: boolean): string[] =>
      listProblem(
        'Wrong final value',
        histories.filter(
          ({ all, copies, copiesMax }) =>
            all.length > 0 && copies === 0 && copiesMax > 1 === isUncertain,
        ),
        ({ item, all }) => `expected ${format(item)}, but got ${format(all.at(-1))}`,
      )
    const others = this.#options.allowOthers ? [] : (found.get(-1) ?? [])
    const lastOthers = new Map(others.map(item => [fingerprint(this.#keyOf(item)), item]))
    const final = [
      ...listSplitKeys(
        histories.map(({ item, all }) => [
          format(this.#keyOf(item)),
          new Set(all.filter(isStoredRecord).map(({ partition }) => partition)),
        ]),
      ),
      ...listProblem(
        'Repeated',
        histories.filter(each => this.#options[forbidsRepeats] && each.copies > each.copiesMax),
        ({ item, copies }) => `${format(item)}, ${copies} times`,
      ),
    ]
    const unexpected = [...lastOthers.values()].filter(item => !isTombstone(item))
    return {
      problems: [
        ...final,
        ...listWrong(false),
        ...listProblem('Unexpected', unexpected, format),
        ...listProblem('Missing', missing, ({ item }) => format(item)),
      ],
      isFinal: final.length > 0,
      isEmpty: output.length === 0,
      missingCount: missing.length,
      warnings: listWrong(true),
    }
  }

  #indexKeys(isTopic: boolean): Guarantee {
    const { key: path = 'key', uncertain = [] } = this.#options
    const toPattern = (item: unknown): unknown => {
      const key =
        this.#keyOf(item) ?? this.#reject(`${format(item)} has no key; set key to its path`)
      return withField({}, splitPath(path), key)
    }
    const keys = this.#expected.map(toPattern)
    for (const [first, second] of Map.groupBy(keys, fingerprint).values())
      if (second) this.#reject(`${path} ${format(this.#keyOf(first))} has several final values`)
    return new Guarantee('atLeastOnce', keys, { uncertain: uncertain.map(toPattern) }, isTopic)
  }

  #copiesMax(at: number): number {
    return 1 + (this.#repeats.get(at)?.size ?? 0)
  }

  #positionOf(item: unknown): number {
    const at = this.#effects?.matches(item)[0]
    if (at !== undefined || !isStoredRecord(item)) return at ?? -1
    // Effects can be records too, as when a function filters a topic.
    if (this.#records === undefined) this.#records = this.#indexRecords()
    return this.#records?.positionOf(item) ?? -1
  }

  #indexRecords(): ExpectedRecords | null {
    const { length } = this.#expected
    const nameOf = (at: number): string =>
      `assert.${this.#kind}: ${at < length ? `expected[${at}]` : `uncertain[${at - length}]`}`
    try {
      return new ExpectedRecords(this.#items, nameOf, this.#onAmbiguous)
    } catch (error) {
      // Expected effects may have any fields.
      if (this.#effects !== null && error instanceof ClusterError) return null
      throw error
    }
  }

  #orderProblems(found: ReadonlyMap<number, readonly unknown[]>): string[] {
    const origins = this.#options[itemOrigins]
    const latestBySequence = new Map<string, number>()
    const partitionsByKey = new Map<string, Set<number>>()
    const inversions: [number, number][] = []
    for (const [at, [item]] of found) {
      if (at >= this.#expected.length) continue
      const origin = origins?.get(this.#expected[at])
      const key = fingerprint(origin?.key === undefined ? this.#keyOf(item) : origin.key)
      const partition = origins !== undefined && isStoredRecord(item) ? item.partition : 0
      // A partitioner may spread records that never had a key.
      if (origin?.key !== null)
        partitionsByKey.set(key, (partitionsByKey.get(key) ?? new Set<number>()).add(partition))
      const sequence = `${origin?.sequence} ${partition} ${key}`
      const latest = latestBySequence.get(sequence) ?? -1
      if (at < latest) inversions.push([at, latest])
      else latestBySequence.set(sequence, at)
    }
    if (origins !== undefined && partitionsByKey.size === this.#expected.length)
      warn('ordered-by-key checked no order, because no two output records share a key. Set key.')
    return [
      ...listProblem('Out of order', inversions, pair =>
        pair.map(at => format(this.#items[at])).join(' came after '),
      ),
      ...listSplitKeys(partitionsByKey),
    ]
  }

  #keyOf(item: unknown): unknown {
    const { key: path } = this.#options
    const names = splitPath(path ?? 'key')
    const value = valueAt(revealed(item), names) ?? valueAt(item, names)
    if (value === undefined && path !== undefined) this.#reject(`${format(item)} has no ${path}`)
    return value
  }

  readonly #onAmbiguous: OnAmbiguous = (at, original) => {
    if (original === undefined || at < this.#expected.length)
      this.#reject(`${format(this.#items[at])} does not identify one item; add a unique field`)
    this.#repeats.set(original, (this.#repeats.get(original) ?? new Set<number>()).add(at))
  }

  #reject(problem: string): never {
    throw new ClusterError('BAD_CONFIG', `assert.${this.#kind}: ${problem}`)
  }
}
