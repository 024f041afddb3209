import { errorCodes } from '@trimaran/protocol'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { type NextRequest, RequestLoop } from '../request-loop.ts'

const timeoutMs = 5_000
/** The controller handles a whole request in one event loop iteration. */
const partitionsPerRequestMax = 500

/**
 * Transfers leadership away from a leader with a full disk, by proposing an ISR without it. The
 * decision is rechecked before each request, which carries the epochs that it was based on.
 */
export class LeadershipTransfers {
  readonly #context: ReplicationContext
  readonly #pending = new Set<Partition>()
  readonly #loop: RequestLoop

  constructor(context: ReplicationContext) {
    this.#context = context
    this.#loop = new RequestLoop(context.clock, () => this.#send())
  }

  transferIfNeeded(partition: Partition): void {
    if (partition.leading?.shouldTransferLeadership !== true) return
    this.#pending.add(partition)
    this.#loop.schedule()
  }

  stop(): void {
    this.#loop.stop()
  }

  #send(): Promise<NextRequest> | null {
    const { brokerId, brokerEpoch, controller, partitionLogger } = this.#context
    const partitions = []
    for (const partition of this.#pending) {
      if (partitions.length === partitionsPerRequestMax) break
      this.#pending.delete(partition)
      const { leading } = partition
      if (leading?.shouldTransferLeadership !== true) continue
      const { leaderEpoch, partitionEpoch } = leading
      partitionLogger.log('transferring leadership because the disk is full', partition, () => ({
        leaderEpoch,
      }))
      partitions.push({
        topicId: partition.topicId,
        partition: partition.partition,
        leaderEpoch,
        partitionEpoch,
        newIsr: [...leading.isrState.isr]
          .filter(id => id !== brokerId)
          .map(id => ({ brokerId: id, brokerEpoch: -1 })),
        recovering: false,
        successor: null,
        shrinkReason: { reason: 'diskFull', lagMs: null, lagRecords: null } as const,
      })
    }
    if (partitions.length === 0) return null
    const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
    return controller
      .request('alterPartition', request, timeoutMs)
      .then(({ errorCode }) => (errorCode === errorCodes.NONE ? 'endOfIteration' : 'afterBackoff'))
  }
}
