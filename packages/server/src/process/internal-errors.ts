import { channel } from 'node:diagnostics_channel'
import type { Clock, EmitEvent, LogEvent, NodeId } from '@trimaran/common'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import { errorMessageOf } from '../journal/node-events.ts'

type Fields = NonNullable<Parameters<LogEvent>[2]>

/** A client can repeat a failing request thousands of times a second, and a stack is 2 KB. */
const logIntervalMs = 60_000
/**
 * One bug can fail every API. Further places share one name, which limits the log to about 20 KB a
 * minute, and the journal to about 70 events an hour.
 */
const placesMax = 10
const otherPlaces = 'other components'

/** Receives the fields of every internal error in this process, so that tests can fail on one. */
const subscribers = channel('trimaran:internal-error')

const metric = bean('trimaran', 'internal', 'ErrorsPerSec', 'Unexpected exceptions on any thread')

interface Place {
  loggedAtMs: number
  /** The number of errors that were not logged since then. */
  suppressed: number
}

/**
 * Tracks the internal errors of one node, which are the log records that have `internalError: true`
 * (common/src/errors/internal-error.ts). They never affect readiness or liveness, because a client
 * may be able to provoke one.
 */
export class InternalErrors {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #log: LogEvent
  readonly #places = new Map<string, Place>()
  /** The last error of each place from before the node has started. */
  readonly #unrecorded = new Map<string, Fields>()
  #journal: { readonly nodeId: NodeId; readonly emit: EmitEvent } | null = null
  #count = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>, logEvent: LogEvent) {
    this.#clock = clock
    this.#log = logEvent
  }

  /** The logger for all components of the node. */
  readonly logEvent: LogEvent = (level, phrase, fields, logger) => {
    if (fields?.['internalError'] !== true) return this.#log(level, phrase, fields, logger)
    this.#count++
    subscribers.publish({ msg: phrase, ...fields })
    // The journal records a fatal error as `node.died`.
    if (level === 'fatal') return this.#log(level, phrase, fields)
    const given = String(fields['place'])
    const name = this.#places.has(given) || this.#places.size < placesMax ? given : otherPlaces
    this.#logAtLimitedRate(name, phrase, fields)
    this.#record(name, fields)
  }

  /** Called once the node has started, because its journal accepts no events before that. */
  attach(nodeId: NodeId, emit: EmitEvent, metrics: MetricsRegistry): void {
    metrics.functionCounter(metric, () => this.#count)
    this.#journal = { nodeId, emit }
    for (const [place, fields] of this.#unrecorded) this.#record(place, fields)
    this.#unrecorded.clear()
  }

  #logAtLimitedRate(name: string, phrase: string, fields: Fields): void {
    const place = this.#places.get(name) ?? { loggedAtMs: -Infinity, suppressed: 0 }
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - place.loggedAtMs < logIntervalMs) {
      place.suppressed++
      return
    }
    this.#places.set(name, { loggedAtMs: nowMs, suppressed: 0 })
    const { suppressed } = place
    this.#log('error', phrase, { ...fields, ...(suppressed > 0 && { suppressed }) })
  }

  /** The journal merges the repeats of one place into a single event. */
  #record(place: string, fields: Fields): void {
    if (this.#journal === null) {
      this.#unrecorded.set(place, fields)
      return
    }
    const { nodeId, emit } = this.#journal
    const facts = { place, code: String(fields['errorType']), error: errorMessageOf(fields['err']) }
    emit({ kind: 'node.internalError', about: { nodes: [nodeId] }, cause: null, facts })
  }
}
