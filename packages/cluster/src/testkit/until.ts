import { ClusterError, type NodeId } from '@trimaran/common'
import type { Cluster, TransactionReport } from '../index.ts'
import { type StoredRecord, toStored } from './record.ts'
import type { Until, WaitOptions } from './test-cluster.ts'
import type { TopicAccess } from './topic-access.ts'

/** These are saved when the module loads, since tests may replace the global ones by fake timers. */
const { setTimeout, performance } = globalThis

const lookAgainMs = 5

interface Sources {
  readonly cluster: Cluster
  readonly topics: () => TopicAccess
  readonly waitMs: () => number
}

interface Wait<T> {
  /** Returns null while the cluster is not in the wanted state. */
  readonly look: () => T | null
  /** These texts complete the error's sentences about the wanted state and the actual one. */
  readonly wanted: string
  readonly seen: () => string
}

/** Waits for states of a cluster by looking at it, without a request of a client. */
export class ClusterWaits implements Until {
  readonly #sources: Sources

  constructor(sources: Sources) {
    this.#sources = sources
  }

  async stored<Value = unknown>(
    topic: string,
    count: number,
    options?: WaitOptions,
  ): Promise<StoredRecord<Value>[]> {
    const { cluster, topics } = this.#sources
    const timeoutMs = this.#limit('stored', options)
    checkCount('stored', count)
    const untilMs = performance.now() + timeoutMs
    const wanted = `${text(count, 'record')} in topic ${topic}`
    await this.#until(timeoutMs, {
      look: () => (cluster.topicNames().includes(topic) ? true : null),
      wanted,
      seen: () => `there is no such topic; ${listed('topic', cluster.topicNames())}`,
    })
    const found = await topics().wait(topic, count, untilMs)
    if (found.length < count)
      throw this.#error(timeoutMs, wanted, `it has ${text(found.length, 'record')}`)
    return found.map(toStored<Value>)
  }

  async consumed(group: string, topic?: string, options?: WaitOptions): Promise<void> {
    const { cluster } = this.#sources
    await this.#until(this.#limit('consumed', options), {
      look: () => (cluster.lagOf(group, topic) === 0 ? true : null),
      wanted: `group ${group} to commit all of ${topic === undefined ? 'its topics' : `topic ${topic}`}`,
      seen: () => {
        const lag = cluster.lagOf(group, topic)
        const members = text(cluster.membersOf(group), 'member')
        if (lag !== Infinity) return `${text(lag, 'record')} are left, and the group has ${members}`
        if (!cluster.groupIds().includes(group))
          return `there is no such group; ${listed('group', cluster.groupIds())}`
        return `its lag is unknown, and the group has ${members}`
      },
    })
  }

  async members(group: string, count: number, options?: WaitOptions): Promise<void> {
    const { cluster } = this.#sources
    checkCount('members', count)
    await this.#until(this.#limit('members', options), {
      look: () => (cluster.membersOf(group) === count ? true : null),
      wanted: `group ${group} to have ${text(count, 'member')}`,
      seen: () =>
        cluster.groupIds().includes(group)
          ? `it has ${text(cluster.membersOf(group), 'member')}`
          : `there is no such group; ${listed('group', cluster.groupIds())}`,
    })
  }

  leader(topic: string, partition: number, options?: WaitOptions): Promise<NodeId> {
    const { cluster } = this.#sources
    return this.#until(this.#limit('leader', options), {
      look: () => cluster.leaderOf(topic, partition),
      wanted: `a leader of partition ${partition} of topic ${topic}`,
      seen: () =>
        cluster.topicNames().includes(topic)
          ? 'it has none'
          : `there is no such topic; ${listed('topic', cluster.topicNames())}`,
    })
  }

  /** Waits until the topic has the markers of the transactions that are decided now. A commit is answered before that. */
  async markers(topic: string): Promise<void> {
    const { cluster, waitMs } = this.#sources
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
      await this.#until(waitMs(), {
        look: () => (due().some(isSame) ? null : true),
        wanted: `the markers in topic ${topic}`,
        seen: () => `transaction ${transactionalId} is in ${state}`,
      })
    }
  }

  async #until<T>(timeoutMs: number, { look, wanted, seen }: Wait<T>): Promise<T> {
    const untilMs = performance.now() + timeoutMs
    for (;;) {
      const found = look()
      if (found !== null) return found
      if (performance.now() >= untilMs) throw this.#error(timeoutMs, wanted, seen())
      await new Promise(resolve => setTimeout(resolve, lookAgainMs))
    }
  }

  #limit(verb: keyof Until, options: WaitOptions = {}): number {
    const { timeoutMs = this.#sources.waitMs() } = options
    if (Number.isFinite(timeoutMs) && timeoutMs >= 0) return timeoutMs
    throw new ClusterError('BAD_CONFIG', `until.${verb}: timeoutMs ${timeoutMs} is not a duration`)
  }

  #error(timeoutMs: number, wanted: string, seen: string): ClusterError {
    const report = this.#sources.cluster.explain()
    return new ClusterError(
      'RPC_TIMEOUT',
      `waited ${timeoutMs} ms for ${wanted}, but ${seen}.\n\n${String(report)}`,
    )
  }
}

function checkCount(verb: keyof Until, count: number): void {
  if (Number.isInteger(count) && count >= 0) return
  throw new ClusterError('BAD_CONFIG', `until.${verb}: ${count} is not a count`)
}

const text = (count: number, noun: string): string =>
  `${count === 0 ? 'no' : count} ${noun}${count === 1 ? '' : 's'}`

const listed = (noun: string, names: readonly string[]): string =>
  names.length === 0 ? 'there are none' : `the ${noun}s are ${names.join(', ')}`
