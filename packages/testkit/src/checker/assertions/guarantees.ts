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
import type { ClusterAssertions, OrderOptions } from '../../cluster/fault-api.ts'
import { undecodable } from './read-topic.ts'

export interface Comparison {
  /** One line for each kind of violation. Empty if the guarantee holds. */
  readonly problems: readonly string[]
  /** True if more output cannot repair the violation. */
  readonly isFinal: boolean
  readonly isEmpty: boolean
  readonly missingCount: number
  /** Differences that an uncertain input may explain. */
  readonly doubts?: readonly string[]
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

/**
 * An internal option of `finalValues`, which by default ignores all earlier items of a key.
 * A `table` has none. A `changelog` has each expected record once, after other values of its key.
 */
export const outputForm: unique symbol = Symbol('outputForm')

export interface GuaranteeOptions extends OrderOptions {
  readonly [outputForm]?: 'table' | 'changelog'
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

const isUndecodable = (item: unknown): boolean => undecodable.has(item as object)

const listUndecodable = (output: readonly unknown[]): string[] =>
  listProblem('Undecodable', output.filter(isUndecodable), format)

/** A header name may contain dots, but an effect may also have nested `headers`. */
const pathIn = (item: unknown, path: string): string[] =>
  valueAt(item, splitPath(path)) === undefined ? path.split('.') : splitPath(path)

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
    const countsCopies = this.#keys === undefined || options[outputForm] === 'changelog'
    this.#items = [...expected, ...(countsCopies ? (options.uncertain ?? []) : [])]
    this.#effects = isTopic ? null : new PatternIndex(this.#items, this.#onAmbiguous)
    if (isTopic) this.#records = this.#indexRecords()
  }

  /** `mayDiffer` selects the keys whose final values an added record may have changed. */
  compare(output: readonly unknown[], mayDiffer = (_key: unknown): boolean => false): Comparison {
    if (this.#keys === undefined) return this.#compareItems(output)
    const values = this.#compareFinalValues(output, this.#keys, mayDiffer)
    if (this.#options[outputForm] !== 'changelog') return values
    const keys = this.#keys
    const items = this.#compareItems(
      output.filter(item => this.#positionOf(item) !== -1 || keys.#match(item) === -1),
    )
    return {
      ...values,
      problems: [...values.problems, ...items.problems],
      isFinal: values.isFinal || items.isFinal,
      missingCount: items.missingCount,
    }
  }

  #compareItems(output: readonly unknown[]): Comparison {
    // A Map keeps the order of first appearance.
    const found = Map.groupBy(output, item => this.#positionOf(item))
    const others = this.#options.allowOthers ? [] : (found.get(-1) ?? [])
    found.delete(-1)
    const missing = this.#expected.filter((_, at) => !found.has(at))
    const repeated =
      this.#kind === 'exactlyOnce' || this.#kind === 'finalValues'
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
      problems: [
        ...final,
        ...listProblem(label, missing, format),
        ...(missing.length > 0 && others.length === 0 ? listUndecodable(output) : []),
      ],
      isFinal: final.length > 0,
      isEmpty: output.length === 0,
      missingCount: missing.length,
    }
  }

  /** Later output can correct a wrong value or delete an unexpected key, so neither is final. */
  #compareFinalValues(
    output: readonly unknown[],
    keys: Guarantee,
    mayDiffer: (key: unknown) => boolean,
  ): Comparison {
    const { allowOthers, [outputForm]: form } = this.#options
    const found = Map.groupBy(this.#withOwners(output), ({ owner }) => keys.#match(owner))
    const histories = this.#expected.map((item, at) => {
      const key = this.#keyOf(item)
      const all = (found.get(at) ?? []).map(each => each.item)
      const isWrong = all.length > 0 && this.#positionOf(all.at(-1)) !== at
      // In a changelog, a retry permits only a copy, and a later value counts as other output.
      const isInDoubt =
        form === 'changelog'
          ? allowOthers === true && mayDiffer(key)
          : keys.#copiesMax(at) > 1 || mayDiffer(key)
      return { item, key, all, isWrong, isInDoubt }
    })
    const listWrong = (isInDoubt: boolean): string[] =>
      listProblem(
        'Wrong final value',
        histories.filter(each => each.isWrong && each.isInDoubt === isInDoubt),
        ({ item, all }) => `expected ${format(item)}, but got ${format(all.at(-1))}`,
      )
    const final = [
      ...listSplitKeys(
        histories.map(({ key, all }) => [
          format(key),
          new Set(all.filter(isStoredRecord).map(({ partition }) => partition)),
        ]),
      ),
      ...listProblem(
        'Several rows for one key; if the command prints a log, set history: true',
        histories.filter(({ all }) => form === 'table' && all.length > 1),
        ({ all }) => format(all.slice(0, shownMax)),
      ),
    ]
    // A cache or compaction may remove all records of a deleted key.
    const hasRecords = output.some(isStoredRecord)
    const missing = histories.filter(
      ({ item, all }) => all.length === 0 && !(isTombstone(item) && hasRecords),
    )
    const others = allowOthers ? [] : (found.get(-1) ?? [])
    const lastOthers = new Map(
      others.map(({ item, owner }) => [fingerprint(this.#findKey(owner)), item]),
    )
    const unexpected = [...lastOthers.values()].filter(item => !isTombstone(item))
    const absentOrExtra = [
      ...listProblem('Unexpected', unexpected, format),
      ...listProblem('Missing', missing, ({ item }) => format(item)),
      ...(missing.length > 0 && unexpected.length === 0 ? listUndecodable(output) : []),
    ]
    return {
      // `#compareItems` has stricter rules for the keys of a changelog.
      problems: [...final, ...listWrong(false), ...(form === 'changelog' ? [] : absentOrExtra)],
      isFinal: final.length > 0,
      isEmpty: output.length === 0,
      missingCount: missing.length,
      doubts: listWrong(true),
    }
  }

  /** If the key is in the value, a tombstone belongs to the last record with its record key. */
  #withOwners(output: readonly unknown[]): { item: unknown; owner: unknown }[] {
    const latest = new Map<string, unknown>()
    return output.map(item => {
      const recordKey = fingerprint(isStoredRecord(item) ? item.bytes.key : valueAt(item, ['key']))
      const lacksKey = isTombstone(item) && (this.#findKey(item) ?? null) === null
      if (!lacksKey) latest.set(recordKey, item)
      return { item, owner: latest.get(recordKey) ?? item }
    })
  }

  #indexKeys(isTopic: boolean): Guarantee {
    const { key: path = 'key', uncertain = [] } = this.#options
    const toPattern = (item: unknown): unknown => {
      const key =
        this.#keyOf(item) ?? this.#reject(`${format(item)} has no key; set key to its path`)
      return withField({}, pathIn(item, path), key)
    }
    const keys = this.#expected.map(toPattern)
    for (const [at, item] of this.#expected.entries())
      if (fingerprint(item) === fingerprint(keys[at]))
        this.#reject(`${format(item)} has only its key, so no value would be checked`)
    for (const [first, second] of Map.groupBy(keys, fingerprint).values())
      if (second) this.#reject(`${path} ${format(this.#keyOf(first))} has several final values`)
    return new Guarantee('atLeastOnce', keys, { uncertain: uncertain.map(toPattern) }, isTopic)
  }

  #copiesMax(at: number): number {
    return 1 + (this.#repeats.get(at)?.size ?? 0)
  }

  /** A consumer cannot use an undecodable record, even if the compared fields are intact. */
  #positionOf(item: unknown): number {
    return isUndecodable(item) ? -1 : this.#match(item)
  }

  #match(item: unknown): number {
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
    if (origins !== undefined && partitionsByKey.size === this.#items.length)
      throw new ClusterError(
        'BAD_CONFIG',
        'ordered-by-key checked no order, because no two output records share a key. Set key.',
      )
    return [
      ...listProblem('Out of order', inversions, pair =>
        pair.map(at => format(this.#items[at])).join(' came after '),
      ),
      ...listSplitKeys(partitionsByKey),
    ]
  }

  #findKey(item: unknown): unknown {
    const names = pathIn(item, this.#options.key ?? 'key')
    return valueAt(revealed(item), names) ?? valueAt(item, names)
  }

  #keyOf(item: unknown): unknown {
    const { key: path } = this.#options
    const value = this.#findKey(item)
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
