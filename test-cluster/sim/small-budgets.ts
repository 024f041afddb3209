import type { Prng } from '@trimaran/common'
import { Reservation, type ResponseBudget } from '@trimaran/listener/response-budget'
import type { Swarm } from './swarm.ts'

/** Budgets of memory that are so small that the few kilobytes of a seed reach them. */
export interface SmallBudgets {
  readonly tailBytes: number
  readonly unwrittenBytes: number
  readonly responseBytes: number
}

export const waitedForRoom = 'fetch: waited for memory'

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

/** The room of a connection, which tells when a fetch has found none. */
export class WatchedReservation extends Reservation {
  readonly #refused: () => void

  constructor(budget: ResponseBudget, refused: () => void) {
    super(budget)
    this.#refused = refused
  }

  override reserve(wantedBytes: number, batchBytes: number, granted: () => void): number {
    const roomBytes = super.reserve(wantedBytes, batchBytes, granted)
    if (roomBytes === 0) this.#refused()
    return roomBytes
  }
}
