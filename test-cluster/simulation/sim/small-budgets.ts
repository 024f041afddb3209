import type { Prng } from '@trimaran/common'
import { FetchReservation, type ResponseBudget } from '@trimaran/listener/response-budget'
import type { Swarm } from './swarm.ts'

/** Memory budgets small enough for a seed's few kilobytes to exhaust. */
export interface SmallBudgets {
  readonly tailBytes: number
  readonly unwrittenBytes: number
  readonly responseBytes: number
}

export const waitedForMemory = 'fetch: waited for memory'

const keyBudget = 'log.cleaner.dedupe.buffer.size'

export function withSmallBudgets(swarm: Swarm, random: Prng): Swarm {
  const budgets = {
    tailBytes: random.pick([1, 4_096]),
    unwrittenBytes: random.pick([0, 1_000]),
    responseBytes: random.pick([1, 2_000]),
  }
  // A key takes 25 bytes.
  const keyBytes = String(random.pick([100, 500]))
  const properties = new Map([...swarm.properties, [keyBudget, keyBytes]])
  return { ...swarm, budgets, properties }
}

export const withUsualBudgets = (swarm: Swarm): Swarm => ({
  ...swarm,
  budgets: undefined,
  properties: new Map([...swarm.properties].filter(([name]) => name !== keyBudget)),
})

/** A connection's memory reservation that reports when a fetch cannot reserve any. */
export class WatchedReservation extends FetchReservation {
  readonly #rejected: () => void

  constructor(budget: ResponseBudget, rejected: () => void) {
    super(budget)
    this.#rejected = rejected
  }

  override reserve(wantedBytes: number, batchBytes: number, granted: () => void): number {
    const reservedBytes = super.reserve(wantedBytes, batchBytes, granted)
    if (reservedBytes === 0) this.#rejected()
    return reservedBytes
  }
}
