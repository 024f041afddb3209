/**
 * Matches the pattern of a client without stalling the node. JavaScript's engine backtracks and cannot be interrupted:
 * `(a+)+b` would take it hours on 40 characters. This automaton follows all its paths at once (Thompson's
 * construction), so a character costs at most one step per state, and it can pause between two characters.
 */
import { type Expression, parsePattern, PatternError } from './pattern-syntax.ts'

/** Bounds the expressions of a pattern whose counts are written out, and with them the states. */
const expressionsMax = 5000
/** A step takes some tens of nanoseconds, so a match pauses about once per millisecond. */
const stepsPerSlice = 20_000

interface State {
  /** A state without a condition leads to all its successors at once. */
  readonly condition: Extract<Expression, { kind: 'character' | 'assertion' }> | null
  readonly successors: State[]
  /** The last round in which the automaton was in this state. */
  round: number
}

const fork = (...successors: State[]): State => ({ condition: null, successors, round: 0 })

/** A pattern runs one match at a time. */
export class Pattern {
  readonly #end = fork()
  readonly #start: State
  #expressions = 0
  #round = 0
  #steps = 0

  /** @throws PatternError */
  constructor(text: string) {
    this.#start = this.#build(parsePattern(text), this.#end)
  }

  /** Returns whether the whole text matches. It yields whenever a slice of work is done, counted over all matches. */
  *matches(text: string): Generator<void, boolean> {
    let at = 0
    let states = this.#spread([this.#start], text, at)
    for (const character of text) {
      if (this.#steps >= stepsPerSlice) {
        this.#steps = 0
        yield
      }
      const reached: State[] = []
      for (const { condition, successors } of states) {
        if (condition?.kind === 'character' && condition.accepts(character))
          reached.push(...successors)
      }
      if (reached.length === 0) return false
      at += character.length
      states = this.#spread(reached, text, at)
    }
    return this.#end.round === this.#round
  }

  /** Follows every path that consumes nothing, and returns the states that wait for a character. */
  #spread(open: State[], text: string, at: number): State[] {
    const round = ++this.#round
    const waiting: State[] = []
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      this.#steps++
      if (state.round === round) continue
      state.round = round
      const { condition } = state
      if (condition?.kind === 'character') waiting.push(state)
      else if (condition === null || holdsAt(condition.holds, text, at))
        open.push(...state.successors)
    }
    return waiting
  }

  /** Returns the first state of an automaton that matches the expression and goes on with `next`. */
  #build(expression: Expression, next: State): State {
    if (++this.#expressions > expressionsMax) throw new PatternError('its counts make it too large')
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
