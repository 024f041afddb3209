/** Asks this node's schema registry about schema IDs, and remembers the valid ones. */
import { type Clock, type LogEvent, sleepFor, waitAtMost } from '@trimaran/common'
import type { SchemaQuery, SchemaVerdicts } from '@trimaran/protocol/schema-references'
import { RetryOrder } from './retry-order.ts'

export interface SchemaRegistryPort {
  /** Changes whenever a schema may have been removed from a subject. */
  readonly invalidationCount: number
  /** A verdict is false only if it reflects every registration before this call. Never rejects. */
  checkSchemas(queries: readonly SchemaQuery[]): Promise<SchemaVerdicts>
}

/** The verdicts by `keyOf`. A query has none if the registry is unavailable. */
export type Verdicts = ReadonlyMap<string, boolean>

interface Options {
  readonly clock: Clock
  readonly logEvent: LogEvent
  /** Returns null if this node has no registry. */
  readonly schemaRegistry?: (() => SchemaRegistryPort | null) | undefined
}

interface Round {
  readonly queries: Map<string, SchemaQuery>
  readonly verdicts: Promise<Verdicts>
}

/** An entry takes about 100 bytes, or 350 with the longest topic name. */
const cachedSchemasMax = 50_000
/** An unknown ID makes the registry read its topic, so this allows 40 reads a second. */
const roundIntervalMs = 25
/** The registry decides this many in about 10 ms. The producer of any further one must retry. */
export const queriesPerRoundMax = 10_000
/** Later requests on the connection wait too, whatever their topic, so this is short. */
const waitMsMax = 1000
/** For this long after a failure, requests do not wait for the registry. */
const failFastMs = 5000

const noVerdicts: Verdicts = new Map()

export const keyOf = ({ id, subject, addsRecordName }: SchemaQuery): string =>
  `${id}${addsRecordName ? '+' : '='}${subject}`

/**
 * Rejections are never cached, because the schema may be registered on another node at any moment.
 * Instead, all requests share rounds of queries, of which one runs at a time.
 */
export class SchemaValidator {
  readonly retryOrder: RetryOrder
  readonly #options: Options
  /** The keys of valid queries, as of the registry's `#invalidationCount`. */
  readonly #valid = new Set<string>()
  #invalidationCount = 0
  /** The round that has not started yet. One that has may miss a recent registration. */
  #nextRound: Round | null = null
  #lastRound: Promise<unknown> = Promise.resolve()
  #lastStartMs = -Infinity
  #failedMs = -Infinity

  constructor(options: Options) {
    this.#options = options
    this.retryOrder = new RetryOrder(options.clock)
  }

  get #registry(): SchemaRegistryPort | null {
    return this.#options.schemaRegistry?.() ?? null
  }

  /** Why a query can have no verdict, and what to do about it. */
  get unavailableMessage(): string {
    return this.#registry === null
      ? 'The topic has schema ID validation, but its leader runs no schema registry. Set schema.registry.listener on every broker.'
      : 'The schema registry is unavailable, so a schema ID cannot be validated. Retry, and run "trimaran why" if this persists.'
  }

  isKnownValid(key: string): boolean {
    this.#dropOutdated()
    return this.#valid.has(key)
  }

  #dropOutdated(): void {
    const invalidationCount = this.#registry?.invalidationCount ?? 0
    if (invalidationCount !== this.#invalidationCount) this.#valid.clear()
    this.#invalidationCount = invalidationCount
  }

  /** `queries` are indexed by `keyOf`. Never rejects. */
  lookUp(queries: ReadonlyMap<string, SchemaQuery>): Verdicts | Promise<Verdicts> {
    const registry = this.#registry
    if (registry === null) return this.#onFailure()
    const round = (this.#nextRound ??= this.#scheduleRound(registry))
    for (const [key, query] of queries) {
      if (round.queries.size === queriesPerRoundMax) break
      round.queries.set(key, query)
    }
    // The round runs even if nobody waits for it, and so detects the end of an outage.
    if (this.#hasFailedRecently) return noVerdicts
    return waitAtMost(this.#options.clock, waitMsMax, round.verdicts).then(
      verdicts => verdicts ?? this.#onFailure(),
    )
  }

  get #hasFailedRecently(): boolean {
    return this.#options.clock.monotonicMs() < this.#failedMs + failFastMs
  }

  #scheduleRound(registry: SchemaRegistryPort): Round {
    const { clock } = this.#options
    const queries = new Map<string, SchemaQuery>()
    const verdicts = this.#lastRound.then(async () => {
      const delayMs = this.#lastStartMs + roundIntervalMs - clock.monotonicMs()
      if (delayMs > 0) await sleepFor(clock, delayMs)
      this.#nextRound = null
      this.#lastStartMs = clock.monotonicMs()
      return this.#runRound(registry, queries)
    })
    this.#lastRound = verdicts
    return { queries, verdicts }
  }

  async #runRound(registry: SchemaRegistryPort, queries: Round['queries']): Promise<Verdicts> {
    const { invalidationCount } = registry
    const results = await registry.checkSchemas([...queries.values()])
    this.#dropOutdated()
    const mayCache = invalidationCount === this.#invalidationCount
    if (this.#valid.size + queries.size > cachedSchemasMax) this.#evictFor(results)
    const verdicts = new Map<string, boolean>()
    for (const [index, key] of [...queries.keys()].entries()) {
      const isValid = results[index] ?? null
      if (isValid !== null) verdicts.set(key, isValid)
      if (isValid === true && mayCache) this.#valid.add(key)
    }
    if (verdicts.size < queries.size) this.#onFailure()
    else this.#failedMs = -Infinity
    return verdicts
  }

  /** Evicts the oldest entries. Invalid IDs take no space, and so cannot displace valid ones. */
  #evictFor(results: SchemaVerdicts): void {
    const sizeMax = cachedSchemasMax - results.filter(Boolean).length
    for (const key of this.#valid) {
      if (this.#valid.size <= sizeMax) break
      this.#valid.delete(key)
    }
  }

  #onFailure(): Verdicts {
    const { clock, logEvent } = this.#options
    if (!this.#hasFailedRecently)
      logEvent('warn', 'schema IDs cannot be validated', { reason: this.unavailableMessage })
    this.#failedMs = clock.monotonicMs()
    return noVerdicts
  }
}
