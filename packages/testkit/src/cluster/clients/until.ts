import { performance } from 'node:perf_hooks'
import { ClusterError, type ClusterEvent, type EventKind, type NodeId } from '@trimaran/common'
import { realTimers } from '@trimaran/runtime/real-timers'
import type { Cluster, TransactionReport } from '../../index.ts'
import { withChecks } from '../api/checks.ts'
import { type EventFilter, parseEventFilter } from '../event-log.ts'
import { stoppedError } from '../waits.ts'
import { formatValue, listNames } from '../../support/warnings.ts'
import { addErrorParagraph } from '../../support/error-paragraph.ts'
import type { ConsumerErrors } from './consumer-errors.ts'
import { type StoredRecord, toStored } from '../records/record.ts'
import type { Until, WaitOptions } from '../test-cluster.ts'
import type { TopicClient } from './topic-client.ts'

const pollIntervalMs = 5

/**
 * Added to the deadline of the internal client's requests, so that the client's own, more specific
 * timeout error comes first.
 */
const graceMs = 300
/**
 * The minimum time allowed for a request. Even the shortest wait makes one round trip to the
 * brokers, which can be slow on a busy machine.
 */
const requestMsMin = 1500

interface Sources {
  readonly cluster: Cluster
  readonly topics: () => TopicClient
  readonly transactions: () => TransactionReport[]
  readonly unconsumed: (group: string, topic?: string) => number
  readonly waitMs: () => number
  readonly events: (filter: EventFilter) => readonly ClusterEvent[]
  readonly errors: ConsumerErrors
  readonly throwIfStopped: () => void
}

interface Wait<T> {
  /** Returns null until the condition holds. */
  readonly poll: () => T | null
  /** `expected` and `actual` describe the two states in the timeout error. */
  readonly expected: string
  readonly actual: () => string
}

interface Deadline {
  readonly expected: string
  readonly timeoutMs: number
  readonly deadlineMs: number
  readonly progress?: () => number
}

/**
 * Implements `until` by polling the cluster's in-memory state where possible, without client
 * requests.
 */
export class ClusterWaits implements Until {
  readonly #sources: Sources
  #stopCount = 0

  static {
    withChecks(ClusterWaits.prototype, 'until.')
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
    const timeoutMs = this.#timeoutMs(options)
    const deadlineMs = performance.now() + timeoutMs
    const expected = `${pluralize(count, 'record')} in topic ${topic}`
    await this.#until(timeoutMs, {
      poll: () => (cluster.topicNames().includes(topic) ? true : null),
      expected,
      actual: () => `there is no such topic; ${listNames('topic', cluster.topicNames())}`,
    })
    const reading = topics().readAtLeast(topic, count, deadlineMs)
    // Await the response until the deadline, and add the cluster's state to any error.
    const found = await this.answer(reading, { expected, timeoutMs, deadlineMs })
    if (found.length < count)
      throw this.#error(timeoutMs, expected, `it has ${pluralize(found.length, 'record')}`)
    return found.map(toStored<Value>)
  }

  async consumed(group: string, topic?: string, options?: WaitOptions): Promise<void> {
    const { cluster } = this.#sources
    await this.#until(this.#timeoutMs(options), {
      poll: () => (this.#sources.unconsumed(group, topic) === 0 ? true : null),
      expected: `group ${group} to commit all of ${topic === undefined ? 'its topics' : `topic ${topic}`}`,
      actual: () => {
        const lag = cluster.lagOf(group, topic)
        const members = pluralize(cluster.membersOf(group), 'member')
        if (lag !== Infinity)
          return `${pluralize(lag, 'record')} ${lag === 1 ? 'is' : 'are'} left, and the group has ${members}`
        if (!cluster.groupIds().includes(group))
          return `there is no such group; ${listNames('group', cluster.groupIds())}`
        return `its lag is unknown, and the group has ${members}`
      },
    })
  }

  async members(group: string, count: number, options?: WaitOptions): Promise<void> {
    const { cluster } = this.#sources
    await this.#until(this.#timeoutMs(options), {
      poll: () => (cluster.membersOf(group) === count ? true : null),
      expected: `group ${group} to have ${pluralize(count, 'member')}`,
      actual: () =>
        cluster.groupIds().includes(group)
          ? `it has ${pluralize(cluster.membersOf(group), 'member')}`
          : `there is no such group; ${listNames('group', cluster.groupIds())}`,
    })
  }

  async leader(topic: string, partition: number, options?: WaitOptions): Promise<NodeId> {
    const { cluster } = this.#sources
    return this.#until(this.#timeoutMs(options), {
      poll: () => cluster.leaderOf(topic, partition),
      expected: `a leader of partition ${partition} of topic ${topic}`,
      actual: () =>
        cluster.topicNames().includes(topic)
          ? 'it has none'
          : `there is no such topic; ${listNames('topic', cluster.topicNames())}`,
    })
  }

  async event(given: EventKind | EventFilter, options?: WaitOptions): Promise<ClusterEvent> {
    const { events } = this.#sources
    const filter = parseEventFilter('events.until', given)
    const { after, ...fields } = filter
    return this.#until(this.#timeoutMs(options), {
      poll: () => events(filter)[0] ?? null,
      expected: `an event with ${formatValue(fields)}${after === undefined ? '' : ` after ${after.id}`}`,
      actual: () =>
        `none matches; ${listNames('kind', [...new Set(events({}).map(({ kind }) => kind))])}`,
    })
  }

  /**
   * Waits until the markers of all currently decided transactions are written to the topic. EndTxn
   * responds before that.
   */
  async markers(topic: string, timeoutMs: number): Promise<void> {
    const { transactions } = this.#sources
    const pendingTransactions = (): TransactionReport[] =>
      transactions().filter(
        ({ state, partitions }) =>
          state !== 'Ongoing' && partitions.some(each => each.topic === topic),
      )
    for (const { transactionalId, startedMs, state } of pendingTransactions()) {
      const isSame = (other: TransactionReport): boolean =>
        other.transactionalId === transactionalId && other.startedMs === startedMs
      await this.#until(timeoutMs, {
        poll: () => (pendingTransactions().some(isSame) ? null : true),
        expected: `the markers in topic ${topic}`,
        actual: () => `transaction ${transactionalId} is in ${state}`,
      })
    }
  }

  /**
   * Awaits a request of the internal client with an overall deadline, because its retries can
   * exceed any single timeout. The deadline is extended while `progress` increases. Errors include
   * the cluster's state.
   */
  async answer<T>(
    request: Promise<T>,
    { expected, timeoutMs, deadlineMs, progress }: Deadline,
  ): Promise<T> {
    const { promise: timeout, reject } = Promise.withResolvers<never>()
    let lastProgress = progress?.()
    const poll = (): void => {
      if (progress?.() === lastProgress)
        reject(this.#error(timeoutMs, expected, 'the request did not complete'))
      else timer = realTimers.setTimeout(poll, Math.max(timeoutMs + graceMs, requestMsMin))
      lastProgress = progress?.()
    }
    let timer = realTimers.setTimeout(
      poll,
      Math.max(deadlineMs + graceMs - performance.now(), requestMsMin),
    )
    const explained = request.catch((error: unknown) => {
      const isUsageError = error instanceof ClusterError && error.code === 'BAD_CONFIG'
      if (isUsageError || !(error instanceof Error)) throw error
      throw addErrorParagraph(error, String(this.#sources.cluster.explain()))
    })
    try {
      return await Promise.race([explained, timeout])
    } finally {
      realTimers.clearTimeout(timer)
    }
  }

  /** Cancels all pending waits when the cluster stops. */
  stopped(): void {
    this.#stopCount++
  }

  async #until<T>(timeoutMs: number, { poll, expected, actual }: Wait<T>): Promise<T> {
    const deadlineMs = performance.now() + timeoutMs
    for (const stopCount = this.#stopCount; ;) {
      if (this.#stopCount !== stopCount) throw stoppedError()
      const found = poll()
      if (found !== null) return found
      this.#sources.throwIfStopped()
      if (performance.now() >= deadlineMs) throw this.#error(timeoutMs, expected, actual())
      await new Promise(resolve => realTimers.setTimeout(resolve, pollIntervalMs))
    }
  }

  #timeoutMs(options?: WaitOptions): number {
    return options?.timeoutMs ?? this.#sources.waitMs()
  }

  #error(timeoutMs: number, expected: string, actual: string): ClusterError {
    const report = this.#sources.cluster.explain()
    const message = `waited ${Math.round(timeoutMs)} ms for ${expected}, but ${actual}.\n\n${String(report)}`
    return this.#sources.errors.attachTo(new ClusterError('RPC_TIMEOUT', message))
  }
}

const pluralize = (count: number, noun: string): string =>
  `${count === 0 ? 'no' : count} ${noun}${count === 1 ? '' : 's'}`
