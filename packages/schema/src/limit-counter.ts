import { SchemaError } from './format.ts'

/** Counts work or allocations, and throws a `SchemaError` once they exceed a limit. */
export class LimitCounter {
  readonly #limit: number
  readonly #message: string
  #spent = 0

  constructor(limit: number, message: string) {
    this.#limit = limit
    this.#message = message
  }

  get spent(): number {
    return this.#spent
  }

  get remaining(): number {
    return this.#limit - this.#spent
  }

  spend(amount = 1): void {
    this.#spent += amount
    if (this.#spent > this.#limit) throw new SchemaError(this.#message)
  }
}
