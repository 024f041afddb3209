import { Pattern, PatternError } from '@trimaran/common/patterns'
import { SchemaError } from '../format.ts'
import type { JsonValue } from '../json-text.ts'
import { LimitCounter } from '../limit-counter.ts'
import { excerpt, valueKey } from './values.ts'

/**
 * The work limit of one operation. A step, such as reading a character, takes up to about 100 ns,
 * so this allows a few seconds.
 */
const stepsMax = 30_000_000

/** Costs in steps. Objects that are retained cost more, so that the budget also bounds memory. */
export const stepCosts = { visit: 10, patternState: 100, pair: 150, unicodeClass: 10_000 } as const

/** The keys of each `enum` and their cost, so that they are not computed again for every record. */
const enumKeys = new WeakMap<readonly JsonValue[], { keys: ReadonlySet<string>; steps: number }>()

/**
 * Limits the work of one operation on a schema. Its methods perform the tasks whose cost depends on
 * the input, such as pattern matching, and count that cost.
 */
export class Budget extends LimitCounter {
  readonly #patterns = new Map<string, Pattern>()
  readonly #chargedEnums = new Set<readonly JsonValue[]>()

  constructor(operation: string) {
    super(
      stepsMax,
      `${operation} takes more than ${stepsMax} steps; use fewer alternatives or simpler patterns`,
    )
  }

  /** Returns a key that is equal for equal JSON values. */
  keyOf(value: JsonValue): string {
    const key = valueKey(value)
    this.spend(stepCosts.visit + key.length)
    return key
  }

  /** Each operation pays for a list once, so that its result does not depend on earlier ones. */
  keysOf(values: readonly JsonValue[]): ReadonlySet<string> {
    let cached = enumKeys.get(values)
    if (cached === undefined) {
      const spentBefore = this.spent
      const keys = new Set(values.map(each => this.keyOf(each)))
      enumKeys.set(values, (cached = { keys, steps: this.spent - spentBefore }))
    } else if (!this.#chargedEnums.has(values)) this.spend(cached.steps)
    this.#chargedEnums.add(values)
    return cached.keys
  }

  /** Accepts any valid ECMAScript pattern, even one that `matches` cannot evaluate. */
  checkPattern(source: string, location: string): void {
    try {
      // This only checks the syntax. The engine would compile the pattern on its first use.
      void new RegExp(source)
    } catch {
      this.#withPattern(source, `at ${location} is invalid`, () => true)
    }
  }

  matches(source: string, text: string): boolean {
    return this.#withPattern(source, 'cannot be evaluated', pattern => {
      const stepsBefore = pattern.steps
      const isFound = pattern.occursIn(text)
      this.spend(pattern.steps - stepsBefore)
      return isFound
    })
  }

  #withPattern(source: string, failure: string, use: (pattern: Pattern) => boolean): boolean {
    try {
      return use(this.#patterns.get(source) ?? this.#compile(source))
    } catch (error) {
      if (!(error instanceof PatternError)) throw error
      throw new SchemaError(`the pattern ${excerpt(source)} ${failure}: ${error.message}`)
    }
  }

  #compile(source: string): Pattern {
    const pattern = new Pattern(source, stepsMax - this.spent, 'ecmascript')
    this.spend((pattern.size + source.length) * stepCosts.patternState)
    this.spend((source.match(/\\p/gi)?.length ?? 0) * stepCosts.unicodeClass)
    this.#patterns.set(source, pattern)
    return pattern
  }
}
