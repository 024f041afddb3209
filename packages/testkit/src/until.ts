import { ClusterError, type ClusterEvent, type EventKind, type NodeId } from '@trimaran/common'
import type { Cluster, TransactionReport } from './index.ts'
import { check, is, isObject, optional } from './in-process/arguments.ts'
import { type EventFilter, filterOf } from './in-process/event-log.ts'
import { checkPartition } from './in-process/option-rules.ts'
import { stoppedError } from './in-process/waits.ts'
import { shown, warn, warnOfExtraArguments } from './warnings.ts'
import { amend } from './amend.ts'
import type { ConsumerErrors } from './consumer-errors.ts'
import { type StoredRecord, toStored } from './record.ts'
import type { Until, WaitOptions } from './test-cluster.ts'
import type { TopicAccess } from './topic-access.ts'

/** Captured at load time, because tests may install fake timers. */
const { setTimeout, clearTimeout, performance } = globalThis

const pollIntervalMs = 5

/** The client's own timeout error is more specific, so give it time to fail first. */
const graceMs = 300
/**
 * Even the shortest wait makes one round trip to the brokers, which can be slow on a busy machine.
 */
const requestMsMin = 1500

interface Sources {
  readonly cluster: Cluster
  readonly topics: () => TopicAccess
  readonly waitMs: () => number
  readonly events: (filter: EventFilter) => readonly ClusterEvent[]
  readonly errors: ConsumerErrors
  readonly throwIfStopped: () => void
}

interface Wait<T> {
  /** Returns null until the condition holds. */
  readonly poll: () => T | null
  /** `expected` and `actual` describe the two states in the timeout error. */
  readonly wanted: string
  readonly seen: () => string
}

interface Deadline {
  readonly wanted: string
  readonly timeoutMs: number
  readonly untilMs: number
  readonly progress?: () => number
}

/**
 * Implements `until` by polling the cluster's in-memory state where possible, without client
 * requests.
 */
export class ClusterWaits implements Until {
  readonly #sources: Sources
  #stops = 0

  static {
    const counts = { stored: 3, consumed: 3, members: 3, leader: 3 }
    warnOfExtraArguments(ClusterWaits.prototype, counts, 'until.')
  }

  constructor(sources: Sources) {
    this.#sources = sources
  }

  async stored<Value = unknown>(
    topic: string,
    count: number,
    options?: WaitOptions,
  ): Promise<StoredRecord<Value>[]> {
    const { cluster, topics } = this.#sources
    const timeoutMs = this.#limit('until.stored', options)
    checkCount('stored', count)
    const untilMs = performance.now() + timeoutMs
    const wanted = `${text(count, 'record')} in topic ${topic}`
    await this.#until(timeoutMs, {
      poll: () => (cluster.topicNames().includes(topic) ? true : null),
      wanted,
      seen: () => `there is no such topic; ${listed('topic', cluster.topicNames())}`,
    })
    const reading = topics().wait(topic, count, untilMs)
    const found = await this.withDeadline(reading, { wanted, timeoutMs, untilMs })
    if (found.length < count)
      throw this.#error(timeoutMs, wanted, `it has ${text(found.length, 'record')}`)
    return found.map(toStored<Value>)
  }

  async consumed(group: string, topic?: string, options?: WaitOptions): Promise<void> {
    const { cluster } = this.#sources
    await this.#until(this.#limit('until.consumed', options), {
      poll: () => (cluster.lagOf(group, topic) === 0 ? true : null),
      wanted: `group ${group} to commit all of ${topic === undefined ? 'its topics' : `topic ${topic}`}`,
      seen: () => {
        const lag = cluster.lagOf(group, topic)
        const members = text(cluster.membersOf(group), 'member')
        if (lag !== Infinity)
          return `${text(lag, 'record')} ${lag === 1 ? 'is' : 'are'} left, and the group has ${members}`
        if (!cluster.groupIds().includes(group))
          return `there is no such group; ${listed('group', cluster.groupIds())}`
        return `its lag is unknown, and the group has ${members}`
      },
    })
  }

  async members(group: string, count: number, options?: WaitOptions): Promise<void> {
    const { cluster } = this.#sources
    checkCount('members', count)
    await this.#until(this.#limit('until.members', options), {
      poll: () => (cluster.membersOf(group) === count ? true : null),
      wanted: `group ${group} to have ${text(count, 'member')}`,
      seen: () =>
        cluster.groupIds().includes(group)
          ? `it has ${text(cluster.membersOf(group), 'member')}`
          : `there is no such group; ${listed('group', cluster.groupIds())}`,
    })
  }

  async leader(topic: string, partition: number, options?: WaitOptions): Promise<NodeId> {
    const { cluster } = this.#sources
    checkPartition('until.leader', topic, partition)
    return this.#until(this.#limit('until.leader', options), {
      poll: () => cluster.leaderOf(topic, partition),
      wanted: `a leader of partition ${partition} of topic ${topic}`,
      seen: () =>
        cluster.topicNames().includes(topic)
          ? 'it has none'
          : `there is no such topic; ${listed('topic', cluster.topicNames())}`,
    })
  }

  async event(given: EventKind | EventFilter, options?: WaitOptions): Promise<ClusterEvent> {
    const { events } = this.#sources
    const filter = filterOf('events.until', given)
    const { after, ...fields } = filter
    return this.#until(this.#limit('events.until', options), {
      poll: () => events(filter)[0] ?? null,
      wanted: `an event with ${shown(fields)}${after === undefined ? '' : ` after ${after.id}`}`,
      seen: () =>
        `none matches; ${listed('kind', [...new Set(events({}).map(({ kind }) => kind))])}`,
    })
  }

  /**
   * Waits until the markers of all currently decided transactions are written to the topic. EndTxn
   * responds before that.
   */
  async markers(topic: string, timeoutMs: number): Promise<void> {
    const { cluster } = this.#sources
    const due = (): TransactionReport[] =>
      cluster
        .explain()
        .transactions.filter(
          ({ state, partitions }) =>
            state !== 'Ongoing' && partitions.some(each => each.topic === topic),
        )
    for (const { transactionalId, startedMs, state } of due()) {
      const isSame = (other: TransactionReport): boolean =>
        other.transactionalId === transactionalId && other.startedMs === startedMs
      await this.#until(timeoutMs, {
        poll: () => (due().some(isSame) ? null : true),
        wanted: `the markers in topic ${topic}`,
        seen: () => `transaction ${transactionalId} is in ${state}`,
      })
    }
  }

  /**
   * Applies an overall deadline to requests of the internal client, whose retries can exceed any
   * single timeout. The deadline is extended while `progress` increases. Errors include the
   * cluster's state.
   */
  async withDeadline<T>(
    request: Promise<T>,
    { wanted, timeoutMs, untilMs, progress }: Deadline,
  ): Promise<T> {
    const { promise: late, reject } = Promise.withResolvers<never>()
    let seen = progress?.()
    const poll = (): void => {
      if (progress?.() === seen)
        reject(this.#error(timeoutMs, wanted, 'the request did not complete'))
      else timer = setTimeout(poll, Math.max(timeoutMs + graceMs, requestMsMin))
      seen = progress?.()
    }
    let timer = setTimeout(poll, Math.max(untilMs + graceMs - performance.now(), requestMsMin))
    const explained = request.catch((error: unknown) => {
      const isMistake = error instanceof ClusterError && error.code === 'BAD_CONFIG'
      if (isMistake || !(error instanceof Error)) throw error
      throw amend(error, String(this.#sources.cluster.explain()))
    })
    try {
      return await Promise.race([explained, late])
    } finally {
      clearTimeout(timer)
    }
  }

  /** Cancels all pending waits. */
  stopped(): void {
    this.#stops++
  }

  async #until<T>(timeoutMs: number, { poll, wanted, seen }: Wait<T>): Promise<T> {
    const untilMs = performance.now() + timeoutMs
    for (const stops = this.#stops; ;) {
      if (this.#stops !== stops) throw stoppedError()
      const found = poll()
      if (found !== null) return found
      this.#sources.throwIfStopped()
      if (performance.now() >= untilMs) throw this.#error(timeoutMs, wanted, seen())
      await new Promise(resolve => setTimeout(resolve, pollIntervalMs))
    }
  }

  #limit(name: string, options: WaitOptions = {}): number {
    if (!areOptions(name, options)) return this.#sources.waitMs()
    check(name, { timeoutMs: optional(duration) }, options, { timeout: 'timeoutMs' })
    return options.timeoutMs ?? this.#sources.waitMs()
  }

  #error(timeoutMs: number, wanted: string, seen: string): ClusterError {
    const report = this.#sources.cluster.explain()
    const text = `waited ${Math.round(timeoutMs)} ms for ${wanted}, but ${seen}.\n\n${String(report)}`
    return this.#sources.errors.attachTo(new ClusterError('RPC_TIMEOUT', text))
  }
}

export const duration = is(
  'a number of milliseconds',
  value => Number.isFinite(value) && Number(value) >= 0,
)

/** Warns and returns false if `options` is not an object. */
export function areOptions(method: string, options: unknown): boolean {
  if (isObject(options)) return true
  warn(`${method}: expected an options object such as { timeoutMs: … }, got ${shown(options)}`)
  return false
}

function checkCount(method: keyof Until, count: number): void {
  if (Number.isInteger(count) && count >= 0) return
  throw new ClusterError(
    'BAD_CONFIG',
    `until.${method}: count must be a non-negative integer, got ${shown(count)}`,
  )
}

const text = (count: number, noun: string): string =>
  `${count === 0 ? 'no' : count} ${noun}${count === 1 ? '' : 's'}`

const listed = (noun: string, names: readonly string[]): string =>
  names.length === 0 ? 'there are none' : `the ${noun}s are ${names.join(', ')}`
