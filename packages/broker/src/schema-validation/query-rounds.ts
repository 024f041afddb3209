import { type Clock, sleepFor } from '@trimaran/common'
import type { SchemaQuery } from '@trimaran/protocol/schema-references'

/** Both are indexed by `keyOf`. A query has no verdict if the registry could not decide it. */
export type Queries = ReadonlyMap<string, SchemaQuery>
export type Verdicts = ReadonlyMap<string, boolean>

/** An unknown ID makes the registry read its topic, so this allows 40 reads a second. */
const roundIntervalMs = 25
/** The registry decides this many in about 10 ms. The producer of any further one must retry. */
export const queriesPerRoundMax = 10_000

interface Round {
  readonly queries: Map<string, SchemaQuery>
  readonly verdicts: Promise<Verdicts>
}

/** Limits the load on the registry. All requests share rounds, of which one runs at a time. */
export class QueryRounds {
  readonly #clock: Clock
  readonly #run: (queries: Queries) => Promise<Verdicts>
  /** The round that has not started yet. One that has may miss a recent registration. */
  #nextRound: Round | null = null
  #lastRound: Promise<unknown> = Promise.resolve()
  #lastStartMs = -Infinity

  /** `run` must never reject. */
  constructor(clock: Clock, run: (queries: Queries) => Promise<Verdicts>) {
    this.#clock = clock
    this.#run = run
  }

  /** Returns the verdicts of the whole next round. */
  add(queries: Queries): Promise<Verdicts> {
    const round = (this.#nextRound ??= this.#schedule())
    for (const [key, query] of queries) {
      if (round.queries.size === queriesPerRoundMax) break
      round.queries.set(key, query)
    }
    return round.verdicts
  }

  #schedule(): Round {
    const queries = new Map<string, SchemaQuery>()
    const verdicts = this.#lastRound.then(async () => {
      const delayMs = this.#lastStartMs + roundIntervalMs - this.#clock.monotonicMs()
      if (delayMs > 0) await sleepFor(this.#clock, delayMs)
      this.#nextRound = null
      this.#lastStartMs = this.#clock.monotonicMs()
      return this.#run(queries)
    })
    this.#lastRound = verdicts
    return { queries, verdicts }
  }
}
