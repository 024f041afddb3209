/** Asks this node's schema registry about schema IDs, and remembers the valid ones. */
import { type Clock, type LogEvent, waitAtMost } from '@trimaran/common'
import type {
  SchemaQuery,
  SchemaVerdicts,
  VerdictSource,
} from '@trimaran/protocol/schema-references'
import { type Queries, QueryRounds, type Verdicts } from './query-rounds.ts'
import { RetryOrder } from './retry-order.ts'

export interface SchemaRegistryPort {
  /** Changes whenever a schema may have been removed from a subject. */
  readonly invalidationCount: number
  /** A verdict is false only if it reflects every registration before this call. Never rejects. */
  checkSchemas(queries: readonly SchemaQuery[], source: VerdictSource): Promise<SchemaVerdicts>
}

interface Options {
  readonly clock: Clock
  readonly logEvent: LogEvent
  /** Returns null if this node has no registry. */
  readonly schemaRegistry?: (() => SchemaRegistryPort | null) | undefined
}

/** An entry takes about 100 bytes, or 350 with the longest topic name. */
const cachedSchemasMax = 50_000
/** Later requests on the connection wait too, whatever their topic, so this is short. */
const waitMsMax = 1000
/** For this long after a failure, requests do not wait for the source that has failed. */
const failFastMs = 5000

const noVerdicts: Verdicts = new Map()

export const keyOf = ({ id, subject, addsRecordName }: SchemaQuery): string =>
  `${id}${addsRecordName ? '+' : '='}${subject}`

/**
 * Rejections are never cached, because the schema may be registered on another node at any moment.
 * The registry's memory and its topic have separate rounds and fail separately, so that one
 * producer's unknown ID cannot delay or fail the valid IDs of others during an outage.
 */
export class SchemaValidator {
  readonly retryOrder: RetryOrder
  readonly #options: Options
  /** The keys of valid queries, as of the registry's `#invalidationCount`. */
  readonly #valid = new Set<string>()
  #invalidationCount = 0
  readonly #rounds: Record<VerdictSource, QueryRounds>
  readonly #failedMs: Record<VerdictSource, number> = { memory: -Infinity, topic: -Infinity }

  constructor(options: Options) {
    this.#options = options
    this.retryOrder = new RetryOrder(options.clock)
    this.#rounds = {
      memory: new QueryRounds(options.clock, queries => this.#runRound(queries, 'memory')),
      topic: new QueryRounds(options.clock, queries => this.#runRound(queries, 'topic')),
    }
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

  /** Never rejects. */
  lookUp(queries: Queries): Verdicts | Promise<Verdicts> {
    if (this.#registry === null) return this.#onFailure('memory')
    const { clock } = this.#options
    const deadlineMs = clock.monotonicMs() + waitMsMax
    const asking = this.#ask('memory', queries, waitMsMax)
    if (asking === null) return noVerdicts
    return asking.then(async inMemory => {
      const unknown = new Map(queries.entries().filter(([key]) => !inMemory.has(key)))
      const leftMs = deadlineMs - clock.monotonicMs()
      const inTopic =
        unknown.size > 0 && leftMs > 0 ? await this.#ask('topic', unknown, leftMs) : null
      const verdicts = new Map<string, boolean>()
      for (const key of queries.keys()) {
        const verdict = inMemory.get(key) ?? inTopic?.get(key)
        if (verdict !== undefined) verdicts.set(key, verdict)
      }
      return verdicts
    })
  }

  /** Returns null if the source has failed recently. */
  #ask(source: VerdictSource, queries: Queries, waitMs: number): Promise<Verdicts> | null {
    // The round runs even if nobody waits for it, and so detects the end of an outage.
    const round = this.#rounds[source].add(queries)
    if (this.#hasFailedRecently(source)) return null
    return waitAtMost(this.#options.clock, waitMs, round).then(
      verdicts => verdicts ?? this.#onFailure(source),
    )
  }

  #hasFailedRecently(source: VerdictSource): boolean {
    return this.#options.clock.monotonicMs() < this.#failedMs[source] + failFastMs
  }

  async #runRound(queries: Queries, source: VerdictSource): Promise<Verdicts> {
    const registry = this.#registry
    if (registry === null) return noVerdicts
    const { invalidationCount } = registry
    const results = await registry.checkSchemas([...queries.values()], source)
    this.#dropOutdated()
    const mayCache = invalidationCount === this.#invalidationCount
    if (this.#valid.size + queries.size > cachedSchemasMax) this.#evictFor(results)
    const verdicts = new Map<string, boolean>()
    for (const [index, key] of [...queries.keys()].entries()) {
      const isValid = results[index] ?? null
      if (isValid !== null) verdicts.set(key, isValid)
      if (isValid === true && mayCache) this.#valid.add(key)
    }
    if (source === 'topic' && verdicts.size < queries.size) this.#onFailure(source)
    else this.#failedMs[source] = -Infinity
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

  #onFailure(source: VerdictSource): Verdicts {
    const { clock, logEvent } = this.#options
    if (!this.#hasFailedRecently(source))
      logEvent('warn', 'schema IDs cannot be validated', { reason: this.unavailableMessage })
    this.#failedMs[source] = clock.monotonicMs()
    return noVerdicts
  }
}
