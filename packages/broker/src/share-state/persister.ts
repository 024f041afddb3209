import {
  backoffMs,
  type BrokerId,
  type Clock,
  EndOfIterationTask,
  noLeader,
  type Timer,
  TimerQueue,
} from '@trimaran/common'
import {
  type LogTruncation,
  partitionFor,
  type SharePartitionKey,
  sharePartitionName,
  shareStateError,
  type ShareStateOperation,
  type ShareStateResult,
} from '@trimaran/coordinator'
import { type Image, shareGroupStateTopic } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReadShareStateRequest,
  ShareStateChannel,
  WriteShareStateRequest,
} from '../channels.ts'
import { partitionOf } from '../metadata/topics.ts'

/** The bounds of the exponential retry backoff. */
const initialBackoffMs = 2
const backoffMaxMs = 200

/**
 * An event loop iteration stops sending once it has sent this many operations, and no call has
 * more. A coordinator on this broker starts each call at once, and needs about 10 µs per operation.
 */
const operationsPerIteration = 256
/** A call can also cause a write, which takes about as long as this many operations. */
const operationsPerWrite = 32

/**
 * A caller continues in a microtask, which no time slice covers. For example, it loads a share
 * partition in about 7 µs, so this many take about 2 ms.
 */
const resultsPerIterationMax = 256

export interface PersisterOptions {
  readonly clock: Clock
  readonly image: () => Image
  /** An operation fails with COORDINATOR_NOT_AVAILABLE this long after it was submitted. */
  readonly timeoutMs: number
  /** Creates `__share_group_state`, unless that is already in progress. */
  readonly createStateTopic: () => void
  /** Resolves with a result for each operation, or with null if the broker does not respond. */
  readonly send: (
    coordinator: BrokerId,
    operations: readonly ShareStateOperation[],
  ) => Promise<readonly ShareStateResult[] | null>
}

interface PendingOperation {
  readonly name: string
  readonly operation: ShareStateOperation
  readonly resolve: (result: ShareStateResult) => void
  readonly deadline: Timer
  failures: number
}

/**
 * Routes operations to the share coordinator. Each share partition has one operation in flight.
 * Operations that are ready together for the same `__share_group_state` partition share
 * a call: they commit together anyway, and an under-replicated partition does not delay the others.
 */
export class Persister implements ShareStateChannel {
  readonly #options: PersisterOptions
  readonly #timers: TimerQueue
  readonly #endOfIteration: EndOfIterationTask
  /** The pending operations of each share partition. The first one is in flight. */
  readonly #queues = new Map<string, PendingOperation[]>()
  #ready: PendingOperation[] = []
  /** The operations that wait for a call, by `__share_group_state` partition, oldest first. */
  readonly #unsent = new Map<number, PendingOperation[]>()
  readonly #delivery: EndOfIterationTask
  /** The results that wait for an event loop iteration, oldest first. */
  readonly #undelivered: (() => void)[] = []
  #isStopped = false

  constructor(options: PersisterOptions) {
    this.#options = options
    this.#timers = new TimerQueue(options.clock)
    this.#endOfIteration = new EndOfIterationTask(options.clock, () => this.#sendReady())
    this.#delivery = new EndOfIterationTask(options.clock, () => this.#deliverNext())
  }

  read(request: ReadShareStateRequest): Promise<ShareStateResult> {
    return this.submit({ ...request, ...unusedFields, kind: 'read' })
  }

  /** Returns what the state will be once a leader has applied the truncation. Stores nothing. */
  preview(key: SharePartitionKey, truncation: LogTruncation): Promise<ShareStateResult> {
    return this.submit({ ...key, ...unusedFields, kind: 'summarize', leaderEpoch: -1, truncation })
  }

  write(request: WriteShareStateRequest): Promise<ShareStateResult> {
    return this.submit({ ...request, kind: 'write' })
  }

  submit(operation: ShareStateOperation): Promise<ShareStateResult> {
    if (this.#isStopped) return Promise.resolve(notAvailable)
    const { clock, timeoutMs } = this.#options
    return new Promise(resolve => {
      const name = sharePartitionName(operation)
      const expire = () => this.#finish(pending, notAvailable)
      const deadline = this.#timers.scheduleAt(clock.monotonicMs() + timeoutMs, expire)
      const pending: PendingOperation = { name, operation, resolve, deadline, failures: 0 }
      const queue = this.#queues.get(name)
      if (queue !== undefined) queue.push(pending)
      else {
        this.#queues.set(name, [pending])
        this.#makeReady(pending)
      }
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#timers.stop()
    this.#endOfIteration.stop()
    this.#delivery.stop()
    for (const deliver of this.#undelivered.splice(0)) deliver()
    for (const queue of this.#queues.values())
      for (const { resolve } of queue) resolve(notAvailable)
    this.#queues.clear()
    this.#unsent.clear()
  }

  #makeReady(pending: PendingOperation): void {
    this.#ready.push(pending)
    this.#endOfIteration.request()
  }

  #sendReady(): void {
    const ready = this.#ready.filter(isPending)
    this.#ready = []
    const topic = this.#options.image().topicsByName.get(shareGroupStateTopic)
    if (topic === undefined) this.#awaitTopic(ready)
    else
      for (const pending of ready) {
        const partition = partitionFor(pending.name, topic.partitions.length)
        this.#unsent.getOrInsertComputed(partition, () => []).push(pending)
      }
    let sentCount = 0
    for (const [partition, waiting] of this.#unsent) {
      if (sentCount >= operationsPerIteration) return this.#endOfIteration.request()
      const oldest = waiting.splice(0, operationsPerIteration)
      sentCount += oldest.length + operationsPerWrite
      // The rest goes to the end of the map, so that the partitions take turns.
      this.#unsent.delete(partition)
      if (waiting.length > 0) this.#unsent.set(partition, waiting)
      const batch = oldest.filter(isPending)
      if (batch.length > 0) void this.#call(topic?.partitions[partition]?.leader ?? noLeader, batch)
    }
  }

  /** A read-only query does not create the topic, since no state can exist yet. */
  #awaitTopic(ready: readonly PendingOperation[]): void {
    const isReadOnly = ({ operation }: PendingOperation) => operation.kind === 'summarize'
    if (!ready.every(isReadOnly)) this.#options.createStateTopic()
    for (const pending of ready) {
      if (isReadOnly(pending)) this.#finish(pending, shareStateError(errorCodes.NONE))
      else this.#retry(pending)
    }
  }

  async #call(leader: BrokerId, batch: readonly PendingOperation[]): Promise<void> {
    const operations = batch.map(({ operation }) => operation)
    const results = leader === noLeader ? null : await this.#options.send(leader, operations)
    for (const [index, pending] of batch.entries()) {
      if (!isPending(pending)) continue
      const result = results?.[index] ?? notAvailable
      if (this.#isRetriable(result.errorCode, pending.operation)) this.#retry(pending)
      else this.#finish(pending, result)
    }
  }

  #isRetriable(errorCode: number, { topicId, partition }: ShareStateOperation): boolean {
    switch (errorCode) {
      case errorCodes.COORDINATOR_LOAD_IN_PROGRESS:
      case errorCodes.COORDINATOR_NOT_AVAILABLE:
      case errorCodes.NOT_COORDINATOR:
        return true
      case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
        // Either broker's metadata is behind, and will catch up.
        return partitionOf(this.#options.image().topicsById.get(topicId), partition) !== undefined
      default:
        return false
    }
  }

  #retry(pending: PendingOperation): void {
    const delayMs = backoffMs(initialBackoffMs, pending.failures++, backoffMaxMs)
    this.#timers.scheduleAt(this.#options.clock.monotonicMs() + delayMs, () =>
      this.#makeReady(pending),
    )
  }

  #finish(pending: PendingOperation, result: ShareStateResult): void {
    const queue = this.#queues.get(pending.name) ?? []
    const index = queue.indexOf(pending)
    queue.splice(index, 1)
    this.#timers.cancel(pending.deadline)
    if (queue[0] === undefined) this.#queues.delete(pending.name)
    else if (index === 0) this.#makeReady(queue[0])
    // Operations that commit or time out together would otherwise all continue in one iteration.
    if (this.#undelivered.length === 0 && this.#queues.size < resultsPerIterationMax)
      return pending.resolve(result)
    this.#undelivered.push(() => pending.resolve(result))
    this.#delivery.request()
  }

  #deliverNext(): void {
    for (const deliver of this.#undelivered.splice(0, resultsPerIterationMax)) deliver()
    if (this.#undelivered.length > 0) this.#delivery.request()
  }
}

const unusedFields = { stateEpoch: -1, startOffset: -1, batches: [] }
const notAvailable = shareStateError(errorCodes.COORDINATOR_NOT_AVAILABLE)
const isPending = ({ deadline }: PendingOperation): boolean => deadline.isArmed
