/**
 * Matches client-supplied regular expressions without stalling the node. JavaScript's engine
 * backtracks and cannot be interrupted: `(a+)+b` would take hours on 40 characters. This NFA
 * follows all paths at once (Thompson's construction), so a character costs at most one step per
 * state, and matching can pause between characters.
 */
import { StepCounter, type Steps } from '../scheduling/steps.ts'
import { type Dialect, type Expression, parsePattern, PatternError } from './syntax.ts'

export { PatternError }

/**
 * Limits the size of a pattern after repetition counts are expanded, and thus the number of states.
 */
const expressionsMax = 20_000
/**
 * Limits each `Pattern` to a few seconds of CPU time, enough to match a simple one against a
 * million names.
 */
const stepsMax = 200_000_000

interface Automaton {
  readonly start: State
  readonly end: State
}

type Lookaround = Extract<Expression, { kind: 'lookaround' }> & Automaton
type Assertion = Extract<Expression, { kind: 'assertion' }> | Lookaround

interface State {
  /** Null for an epsilon state, which leads to all its successors without consuming input. */
  readonly condition: Extract<Expression, { kind: 'character' }> | Assertion | null
  readonly successors: State[]
  /**
   * The `#round` in which this state was last reached. Each epsilon closure is one round, so this
   * serves as its visited mark.
   */
  round: number
}

const fork = (...successors: State[]): State => ({ condition: null, successors, round: 0 })

/** Returns why the text is not a valid pattern, or null if it is valid. */
export function patternProblem(text: string): string | null {
  try {
    void new Pattern(text)
    return null
  } catch (error) {
    if (error instanceof PatternError) return error.message
    throw error
  }
}

/**
 * Returns the names that the pattern matches in full.
 *
 * @throws PatternError if the pattern is invalid or matching takes too long
 */
export function* namesMatching(text: string, names: Iterable<string>): Steps<string[]> {
  const pattern = new Pattern(text)
  const matching: string[] = []
  for (const name of names) if (yield* pattern.matches(name)) matching.push(name)
  return matching
}

/** A compiled pattern. It is not reentrant, and its step budget is meant for one request. */
export class Pattern {
  readonly #end = fork()
  readonly #start: State
  readonly #stepsMax: number
  #expressions = 0
  #round = 0
  readonly #steps = new StepCounter()
  /** Steps not yet added to `#steps`. */
  #uncountedSteps = 0

  /** @throws PatternError */
  constructor(text: string, stepLimit = stepsMax, dialect: Dialect = 're2') {
    this.#stepsMax = stepLimit
    this.#start = this.#build(parsePattern(text, dialect), this.#end)
  }

  /** The number of expressions after expanding repetitions, which determines the memory use. */
  get size(): number {
    return this.#expressions
  }

  /** The steps used by all calls so far. */
  get steps(): number {
    return this.#steps.total + this.#uncountedSteps
  }

  /**
   * Returns whether the entire text matches. Time slices and the step budget span all calls.
   *
   * @throws PatternError
   */
  *matches(text: string): Steps<boolean> {
    let position = 0
    this.#end.round = 0
    let states = this.#epsilonClosure([this.#start], text, position)
    for (const character of text) {
      if (this.#steps.shouldYield(this.#uncountedSteps)) yield
      this.#uncountedSteps = 0
      this.#checkSteps()
      const reached = advance(states, character)
      if (reached.length === 0) return false
      position += character.length
      this.#end.round = 0
      states = this.#epsilonClosure(reached, text, position)
    }
    return this.#end.round !== 0
  }

  /**
   * Returns whether any part of the text matches, without yielding.
   *
   * @throws PatternError
   */
  occursIn(text: string): boolean {
    return this.#search({ start: this.#start, end: this.#end }, text, null, null)
  }

  /** Looks for a match that starts at `from` and ends at `to`. Null allows any position. */
  #search(
    { start, end }: Automaton,
    text: string,
    from: number | null,
    to: number | null,
  ): boolean {
    let position = from ?? 0
    let reached = [start]
    while (reached.length > 0) {
      this.#checkSteps()
      end.round = 0
      const states = this.#epsilonClosure(reached, text, position)
      if (end.round !== 0 && (to === null || position === to)) return true
      const codePoint = text.codePointAt(position)
      if (codePoint === undefined || position === to) break
      const character = String.fromCodePoint(codePoint)
      position += character.length
      reached = advance(states, character)
      if (from === null) reached.push(start)
    }
    return false
  }

  #checkSteps(): void {
    if (this.steps > this.#stepsMax) throw new PatternError('matching it takes too long')
  }

  #assertionMatchesAt(assertion: Assertion, text: string, position: number): boolean {
    if (assertion.kind === 'assertion') {
      assertion.regex.lastIndex = position
      return assertion.regex.test(text)
    }
    const [from, to] = assertion.isBehind ? [null, position] : [position, null]
    return this.#search(assertion, text, from, to) !== assertion.isNegated
  }

  /** Computes the epsilon closure, and returns the states that consume a character. */
  #epsilonClosure(worklist: State[], text: string, position: number): State[] {
    const round = ++this.#round
    const consumingStates: State[] = []
    for (let state = worklist.pop(); state !== undefined; state = worklist.pop()) {
      this.#uncountedSteps++
      if (state.round === round) continue
      state.round = round
      const { condition } = state
      if (condition?.kind === 'character') consumingStates.push(state)
      else if (condition === null || this.#assertionMatchesAt(condition, text, position))
        worklist.push(...state.successors)
    }
    return consumingStates
  }

  /**
   * Returns the start state of an automaton that matches the expression and continues with `next`.
   */
  #build(expression: Expression, next: State): State {
    if (++this.#expressions > expressionsMax)
      throw new PatternError('its repetition counts make it too large')
    switch (expression.kind) {
      case 'character':
      case 'assertion':
        return { condition: expression, successors: [next], round: 0 }
      case 'lookaround': {
        const end = fork()
        const condition = { ...expression, start: this.#build(expression.part, end), end }
        return { condition, successors: [next], round: 0 }
      }
      case 'sequence':
        return expression.parts.reduceRight((rest, part) => this.#build(part, rest), next)
      case 'choice':
        return fork(...expression.parts.map(part => this.#build(part, next)))
      case 'repeat': {
        const { part, min, max } = expression
        let first = fork(next)
        if (max === Infinity) first.successors.push(this.#build(part, first))
        else
          for (let count = min; count < max; count++) first = fork(next, this.#build(part, first))
        for (let count = 0; count < min; count++) first = this.#build(part, first)
        return first
      }
      default:
        return expression satisfies never
    }
  }
}

function advance(states: readonly State[], character: string): State[] {
  const reached: State[] = []
  for (const { condition, successors } of states)
    if (condition?.kind === 'character' && condition.accepts(character)) reached.push(...successors)
  return reached
}
