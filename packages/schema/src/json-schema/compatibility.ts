/**
 * Compares two schema graphs as a greatest fixed point: every pair of subschemas is assumed to be
 * compatible until a rule disproves it, and the pairs that relied on it are then checked again.
 * Recursive schemas therefore terminate, and long reference chains need no stack. A `Shape` is one
 * constraint of a schema: a type, a keyword such as `enum`, or a combination of other shapes.
 */
import type { CompatibilityOptions, Incompatibility } from '../format.ts'
import { Budget, stepCosts } from './budget.ts'
import type { Explanation, RuleContext } from './rule-context.ts'
import { applyRules } from './rules.ts'
import type { SchemaNode } from './schema-node.ts'
import { type Shape, Shapes } from './shapes.ts'

/** The most incompatibilities reported, which keeps an error response readable. */
const incompatibilitiesMax = 100
const pathLengthMax = 1000

interface Pair {
  readonly writer: Shape
  readonly reader: Shape
  isCompatible: boolean
  /** The pairs whose result assumes that this one is compatible. */
  dependents: Pair[]
}

type Failure = Explanation | { readonly pair: Pair; readonly segment: string }

export function findIncompatibilities(
  updated: SchemaNode,
  old: SchemaNode,
  options: CompatibilityOptions,
): Incompatibility[] {
  const comparison = new Comparison(options.isLenient ?? false)
  const isBackward = options.direction === 'backward'
  const root = isBackward ? comparison.solve(old, updated) : comparison.solve(updated, old)
  if (root.isCompatible) return []
  const [writer, reader] = isBackward ? ['old', 'new'] : ['new', 'old']
  const found: Incompatibility[] = []
  const paths = new Map([[root, '$']])
  for (const [pair, path] of paths) {
    for (const failure of comparison.explain(pair)) {
      if (typeof failure !== 'function') {
        if (!paths.has(failure.pair)) paths.set(failure.pair, appendSegment(path, failure.segment))
        continue
      }
      const {
        segment = '',
        problem,
        readerFix,
        writerFix,
      } = failure(`the ${writer} schema`, `the ${reader} schema`)
      found.push({ path: path + segment, problem, fix: isBackward ? readerFix : writerFix })
      if (found.length === incompatibilitiesMax) return found
    }
  }
  if (found.length > 0) return found
  // The schemas are incompatible, but no specific cause was found. This happens with recursive
  // unions: the rules explain only the closest alternative, which can lead back to the union.
  return [
    {
      path: '$',
      problem: `the ${reader} schema does not accept a recursive alternative of the ${writer} schema`,
      fix: 'restore the alternatives of the old schema',
    },
  ]
}

function appendSegment(path: string, segment: string): string {
  return path.length > pathLengthMax
    ? `$..${path.slice(-pathLengthMax / 2)}${segment}`
    : path + segment
}

class Comparison {
  readonly #budget = new Budget('comparing the schemas')
  readonly #shapes = new Shapes(this.#budget)
  readonly #isLenient: boolean
  readonly #pairs = new Map<Shape, Map<Shape, Pair>>()
  readonly #pending = new Set<Pair>()

  constructor(isLenient: boolean) {
    this.#isLenient = isLenient
  }

  solve(writer: SchemaNode, reader: SchemaNode): Pair {
    const root = this.#pairOf(writer, reader)
    this.#evaluatePending()
    return root
  }

  /**
   * Returns all failures of a pair. `solve` does not evaluate a pair again once it has failed, so
   * this may discover new pairs, and evaluates those first.
   */
  explain(pair: Pair): Failure[] {
    for (;;) {
      const failures = this.#evaluate(pair)
      if (this.#pending.size === 0) return failures
      this.#evaluatePending()
    }
  }

  #evaluatePending(): void {
    for (const pair of this.#pending) {
      this.#pending.delete(pair)
      if (this.#evaluate(pair).length === 0) continue
      pair.isCompatible = false
      for (const dependent of pair.dependents)
        if (dependent.isCompatible) this.#pending.add(dependent)
      pair.dependents = []
    }
  }

  /** Applies the rules under the current assumptions about other pairs. */
  #evaluate(current: Pair): Failure[] {
    const failures: Failure[] = []
    const consult = (writer: Shape | SchemaNode, reader: Shape | SchemaNode): Pair => {
      const pair = this.#pairOf(writer, reader)
      if (pair.isCompatible && pair.dependents.at(-1) !== current) pair.dependents.push(current)
      return pair
    }
    const context: RuleContext = {
      budget: this.#budget,
      shapes: this.#shapes,
      isLenient: this.#isLenient,
      isCompatible: (writer, reader) => consult(writer, reader).isCompatible,
      compare(writer, reader, segment = '') {
        const pair = consult(writer, reader)
        if (!pair.isCompatible) failures.push({ pair, segment })
      },
      report: explanation => void failures.push(explanation),
    }
    applyRules(context, current.writer, current.reader)
    return failures
  }

  #pairOf(writerSchema: Shape | SchemaNode, readerSchema: Shape | SchemaNode): Pair {
    this.#budget.spend(stepCosts.visit)
    const writer = this.#shapes.of(writerSchema)
    const reader = this.#shapes.of(readerSchema)
    const byReader = this.#pairs.get(writer) ?? new Map<Shape, Pair>()
    let pair = byReader.get(reader)
    if (pair === undefined) {
      this.#budget.spend(stepCosts.pair)
      pair = { writer, reader, isCompatible: true, dependents: [] }
      this.#pairs.set(writer, byReader.set(reader, pair))
      this.#pending.add(pair)
    }
    return pair
  }
}
