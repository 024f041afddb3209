import { ClusterError, EndOfTurn, noLeader, partitionKey, type TopicId } from '@trimaran/common'
import type { ControllerRequests, PartitionImage } from '@trimaran/metadata'
import type { ReplicationContext } from '../context.ts'
import type { PartitionName } from '../types.ts'

const timeoutMs = 5_000
/** Reports are repeated this often, because a new active controller does not know what its predecessor was told. */
const repeatMs = 1_000
/** One request names no more partitions than this; the rest follows when it is answered. */
const partitionsPerRequestMax = 1_000

type Report = ControllerRequests['reportReplicas']['request']['partitions'][number]

/**
 * Partitions on this broker that have no leader. The controller is told how much this broker has of each, at once and
 * then every second, so that it can find the best copy where none is known to be whole.
 */
export class LeaderlessCopies {
  readonly #context: ReplicationContext
  readonly #isDamaged: (topicId: TopicId, partition: number) => boolean
  readonly #leaderless = new Map<string, PartitionName>()
  readonly #endOfTurn: EndOfTurn
  #isInFlight = false
  #cancelRepeat: (() => void) | null = null
  #isStopped = false

  /** `isDamaged` tells whether a read has met damage while the log was open. */
  constructor(
    context: ReplicationContext,
    isDamaged: (topicId: TopicId, partition: number) => boolean,
  ) {
    this.#context = context
    this.#isDamaged = isDamaged
    this.#endOfTurn = new EndOfTurn(context.clock, () => this.#report())
  }

  onMetadata(topicId: TopicId, { partition, leader }: PartitionImage): void {
    const key = partitionKey(topicId, partition)
    if (leader !== noLeader) {
      if (this.#leaderless.size > 0) this.#leaderless.delete(key)
      return
    }
    this.#leaderless.set(key, { topicId, partition })
    this.#endOfTurn.request()
  }

  forget(topicId: TopicId, partition: number): void {
    this.#leaderless.delete(partitionKey(topicId, partition))
  }

  stop(): void {
    this.#isStopped = true
    this.#endOfTurn.stop()
    this.#cancelRepeat?.()
  }

  #report(): void {
    if (this.#isInFlight || this.#isStopped) return
    this.#cancelRepeat?.()
    this.#cancelRepeat = null
    const reports = [...this.#leaderless.values()].flatMap(one => this.#reportOf(one) ?? [])
    if (reports.length === 0) return
    this.#isInFlight = true
    void this.#send(reports).then(() => {
      this.#isInFlight = false
      if (this.#isStopped) return
      const { clock } = this.#context
      this.#cancelRepeat = clock.wakeAt(clock.monotonicMs() + repeatMs, () => this.#report())
    })
  }

  /** Lost answers and refusals need no care, because everything is reported again. */
  async #send(reports: readonly Report[]): Promise<void> {
    const { brokerId, brokerEpoch } = this.#context
    for (let at = 0; at < reports.length && !this.#isStopped; at += partitionsPerRequestMax) {
      const partitions = reports.slice(at, at + partitionsPerRequestMax)
      const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
      try {
        await this.#context.controller.request('reportReplicas', request, timeoutMs)
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error
        return
      }
    }
  }

  /** Returns null if the partition is gone. */
  #reportOf({ topicId, partition: number }: PartitionName): Report | null {
    const { table } = this.#context
    const image = table.image.topicsById.get(topicId)?.partitions[number]
    if (image === undefined) return null
    const partition = table.get(topicId, number)
    const isDamaged =
      partition === undefined || partition.failure !== null || this.#isDamaged(topicId, number)
    return {
      topicId,
      partition: number,
      leaderEpoch: image.leaderEpoch,
      latestEpoch: partition?.log.latestEpoch ?? -1,
      logStartOffset: partition?.log.logStartOffset ?? 0,
      logEndOffset: partition?.logEndOffset ?? -1,
      isDamaged,
    }
  }
}
