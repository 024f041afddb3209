/**
 * Matches client-supplied regular expressions without stalling the node. JavaScript's engine
 * backtracks and cannot be interrupted: `(a+)+b` would take hours on 40 characters. This NFA
 * follows all paths at once (Thompson's construction), so a character costs at most one step per
 * state, and matching can pause between characters.
 */
import { StepCounter, type Work } from '../work.ts'
import { type Expression, parsePattern, PatternError } from './syntax.ts'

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

interface State {
  /** Null for an epsilon state, which leads to all its successors without consuming input. */
  readonly condition: Extract<Expression, { kind: 'character' | 'assertion' }> | null
  readonly successors: State[]
  /** The last round in which the automaton was in this state. */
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
export function* namesMatching(text: string, names: Iterable<string>): Work<string[]> {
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
  #uncounted = 0

  /** @throws PatternError */
  constructor(text: string, stepLimit = stepsMax) {
    this.#stepsMax = stepLimit
    this.#start = this.#build(parsePattern(text), this.#end)
  }

  /**
   * Returns whether the entire text matches. Time slices and the step budget span all calls.
   *
   * @throws PatternError
   */
  *matches(text: string): Work<boolean> {
    let at = 0
    let states = this.#epsilonClosure([this.#start], text, at)
    for (const character of text) {
      if (this.#steps.shouldYield(this.#uncounted)) yield
      this.#uncounted = 0
      if (this.#steps.total > this.#stepsMax) throw new PatternError('matching it takes too long')
      const reached: State[] = []
      for (const { condition, successors } of states) {
        if (condition?.kind === 'character' && condition.accepts(character))
          reached.push(...successors)
      }
      if (reached.length === 0) return false
      at += character.length
      states = this.#epsilonClosure(reached, text, at)
    }
    return this.#end.round === this.#round
  }

  /** Computes the epsilon closure, and returns the states that consume a character. */
  #epsilonClosure(worklist: State[], text: string, at: number): State[] {
    const round = ++this.#round
    const waiting: State[] = []
    for (let state = worklist.pop(); state !== undefined; state = worklist.pop()) {
      this.#uncounted++
      if (state.round === round) continue
      state.round = round
      const { condition } = state
      if (condition?.kind === 'character') waiting.push(state)
      else if (condition === null || holdsAt(condition.regex, text, at))
        worklist.push(...state.successors)
    }
    return waiting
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

function holdsAt(assertion: RegExp, text: string, at: number): boolean {
  assertion.lastIndex = at
  return assertion.test(text)
}
