import {
  backoffMs,
  type BrokerEpoch,
  type BrokerId,
  type Clock,
  ClusterError,
  EndOfTurn,
  type LogEvent,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { ControllerChannel } from '../channels.ts'
import type { AlterPartitionAnswer, IsrProposal } from './leader.ts'
import type { Partition } from './partition.ts'

export interface AlterPartitionQueueOptions {
  readonly clock: Clock
  readonly brokerId: BrokerId
  readonly brokerEpoch: () => BrokerEpoch
  readonly controller: ControllerChannel
  readonly logEvent: LogEvent
  /** 'retry': ask the same again. `certain`: no other attempt can still reach a controller. */
  readonly answered: (
    partition: Partition,
    proposal: IsrProposal,
    answer: AlterPartitionAnswer,
    certain: boolean,
  ) => 'done' | 'retry'
}

interface Item {
  readonly partition: Partition
  readonly proposal: IsrProposal
  /** When the last attempt ended without an answer; −∞: none did. */
  lostAtMs: number
}

/** A leader whose answer is lost cannot change its ISR for this long (B10). A commit takes milliseconds. */
const alterPartitionTimeoutMs = 5_000
/** Six timeouts. After this time a lost request cannot be on any wire or in any queue. */
const lostAttemptMaxMs = 30_000
const retryMs = 50
const retryMaxMs = 1_000
/**
 * Partitions in one request. The controller decides all of them in one turn, at some 20 µs each, and every node applies
 * the result in one turn. A broker that comes back joins thousands of ISRs.
 */
const maxPartitionsPerRequest = 500

/**
 * ISR changes on their way to the controller: at most one per partition, batched, one request in flight. A change is
 * asked for again until an answer or newer metadata settles it; asking twice is safe, because the partition epoch lets
 * only the first one pass.
 */
export class AlterPartitionQueue {
  readonly #options: AlterPartitionQueueOptions
  readonly #items = new Map<Partition, Item>()
  readonly #endOfTurn: EndOfTurn
  #isInFlight = false
  #failures = 0
  #cancelRetry: (() => void) | null = null
  #isStopped = false

  constructor(options: AlterPartitionQueueOptions) {
    this.#options = options
    this.#endOfTurn = new EndOfTurn(options.clock, () => this.#send())
  }

  get size(): number {
    return this.#items.size
  }

  /** Replaces an earlier proposal for the partition, which is settled. */
  submit(partition: Partition, proposal: IsrProposal): void {
    this.#items.set(partition, { partition, proposal, lostAtMs: -Infinity })
    if (!this.#cancelRetry) this.#endOfTurn.request()
  }

  /** The metadata has settled the proposal, or this broker has stopped leading the partition. */
  withdraw(partition: Partition): void {
    this.#items.delete(partition)
  }

  /** Tries again at once: the metadata has changed, so the controller may be reachable and may decide differently. */
  retryNow(): void {
    if (!this.#cancelRetry) return
    this.#cancelRetry()
    this.#cancelRetry = null
    this.#endOfTurn.request()
  }

  stop(): void {
    this.#isStopped = true
    this.#endOfTurn.stop()
    this.#cancelRetry?.()
    this.#items.clear()
  }

  #send(): void {
    if (this.#isInFlight || this.#items.size === 0 || this.#isStopped) return
    const items = [...this.#items.values()].slice(0, maxPartitionsPerRequest)
    const brokerEpoch = this.#options.brokerEpoch()
    const { brokerId, controller } = this.#options
    this.#isInFlight = true
    const request = {
      brokerId,
      brokerEpoch,
      partitions: items.map(({ partition, proposal }) => ({
        topicId: partition.topicId,
        partition: partition.partition,
        leaderEpoch: proposal.leaderEpoch,
        partitionEpoch: proposal.partitionEpoch,
        newIsr: proposal.newIsr.map(member =>
          member.brokerId === brokerId ? { brokerId, brokerEpoch } : member,
        ),
        recovering: false,
      })),
    }
    controller.request('alterPartition', request, alterPartitionTimeoutMs).then(
      answer => {
        this.#isInFlight = false
        if (this.#isStopped) return
        if (answer.errorCode === errorCodes.NONE) this.#settle(items, answer.partitions)
        else this.#failed(items, false, { errorCode: answer.errorCode })
      },
      (error: unknown) => {
        this.#isInFlight = false
        if (!(error instanceof ClusterError)) throw error
        // NOT_CONTROLLER means that nothing was done. After any other failure the request may have been carried out.
        if (!this.#isStopped) this.#failed(items, error.code !== 'NOT_CONTROLLER', { err: error })
      },
    )
  }

  #settle(
    items: readonly Item[],
    answers: readonly ({
      readonly topicId: string
      readonly partition: number
    } & AlterPartitionAnswer)[],
  ): void {
    const answersByPartition = new Map(
      answers.map(answer => [`${answer.topicId}/${answer.partition}`, answer]),
    )
    const nowMs = this.#options.clock.monotonicMs()
    let isOpen = false
    for (const item of items) {
      const { partition, proposal } = item
      if (this.#items.get(partition) !== item) continue
      const answer = answersByPartition.get(`${partition.topicId}/${partition.partition}`)
      const certain = nowMs - item.lostAtMs > lostAttemptMaxMs
      if (answer && this.#options.answered(partition, proposal, answer, certain) === 'done') {
        // The answer may have led to the next proposal already.
        if (this.#items.get(partition) === item) this.#items.delete(partition)
      } else {
        isOpen = true
      }
    }
    if (isOpen) this.#retryLater()
    else {
      this.#failures = 0
      if (this.#items.size > 0) this.#endOfTurn.request()
    }
  }

  #failed(items: readonly Item[], isLost: boolean, fields: Record<string, unknown>): void {
    const nowMs = this.#options.clock.monotonicMs()
    if (isLost) for (const item of items) item.lostAtMs = nowMs
    this.#options.logEvent('debug', 'isr changes wait for a controller', {
      count: items.length,
      ...fields,
    })
    this.#retryLater()
  }

  #retryLater(): void {
    const { clock } = this.#options
    const delayMs = backoffMs(retryMs, this.#failures++, retryMaxMs)
    this.#cancelRetry?.()
    this.#cancelRetry = clock.wakeAt(clock.monotonicMs() + delayMs, () => {
      this.#cancelRetry = null
      this.#send()
    })
  }
}
