import { type BrokerId, noLeader, Timer } from '@trimaran/common'
import {
  type AppendDeadLettersRequest,
  type AppendDeadLettersResponse,
  type SharePartitionKey,
  sharePartitionName,
} from '@trimaran/coordinator'
import { areDeadLettersEnabled } from '@trimaran/metadata'
import { partitionOf } from '../metadata/topics.ts'
import { PeerCalls } from '../transactions/peer-calls.ts'
import { Archiver, type ArchiverOptions } from './archiver.ts'
import type { DeadLetterContext, DeadLetterStall } from './context.ts'
import { appendAsLeader } from './destination.ts'
import { DeadLetterSender } from './sender.ts'

const resumeIntervalMs = 2000
/** A leader starts this many loads in a few milliseconds. */
const partitionsPerCallMax = 500
/** Bounds a status response, like the limit for other replica problems. */
const reportedStallsMax = 1000

/** A broker's part in dead-letter queues (KIP-1191). See share/README.md for the design. */
export class DeadLetterQueues {
  readonly #context: DeadLetterContext
  readonly #sender: DeadLetterSender
  readonly #running = new Set<Archiver>()
  readonly #calls = new PeerCalls()
  readonly #resumeTimer = new Timer(() => this.#resumeAll())
  /** The leader of each archiving share partition in the previous round. */
  #leaders = new Map<string, BrokerId>()

  constructor(context: DeadLetterContext) {
    this.#context = context
    this.#sender = new DeadLetterSender(context)
    context.timers.arm(this.#resumeTimer, resumeIntervalMs)
  }

  get pendingCount(): number {
    return [...this.#running].reduce((sum, { pendingCount }) => sum + pendingCount, 0)
  }

  createArchiver(options: ArchiverOptions): Archiver {
    return new Archiver(this.#context, this.#sender, this.#running, options)
  }

  append(request: AppendDeadLettersRequest): Promise<AppendDeadLettersResponse> {
    return appendAsLeader(this.#context, request)
  }

  stalls(): DeadLetterStall[] {
    return [...this.#running].flatMap(({ stall }) => stall ?? []).slice(0, reportedStallsMax)
  }

  /**
   * A new leader loads a share partition on its first fetch, which never comes if the members have
   * left. Only the share coordinator knows that records are waiting, so it notifies the leader.
   *
   * It waits until it has seen the same leader twice. After a restart, leaderships soon move back
   * to their preferred replicas, and a load's write would be truncated and quarantined.
   */
  #resumeAll(): void {
    const { timers, shareState, image } = this.#context
    timers.arm(this.#resumeTimer, resumeIntervalMs)
    if (!areDeadLettersEnabled(image())) return
    const previous = this.#leaders
    this.#leaders = new Map()
    const byLeader = Map.groupBy(shareState.archivingPartitions(), key => {
      const name = sharePartitionName(key)
      const { leader = noLeader } =
        partitionOf(image().topicsById.get(key.topicId), key.partition) ?? {}
      this.#leaders.set(name, leader)
      return previous.get(name) === leader ? leader : noLeader
    })
    byLeader.delete(noLeader)
    for (const [leader, keys] of byLeader) {
      for (let start = 0; start < keys.length; start += partitionsPerCallMax)
        this.#resume(leader, keys.slice(start, start + partitionsPerCallMax))
    }
  }

  /** A failed call is repeated in the next round. */
  #resume(leader: BrokerId, partitions: readonly SharePartitionKey[]): void {
    const { nodeId, peers, resumeLocally } = this.#context
    if (leader === nodeId) resumeLocally({ partitions })
    else void this.#calls.send(leader, () => peers.resumeDeadLetters(leader, { partitions }))
  }
}
