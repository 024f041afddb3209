import { errorCodes } from '@trimaran/protocol'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { type NextRequest, RequestLoop } from '../request-loop.ts'

const timeoutMs = 5_000
/** The controller decides all partitions of a request in one turn. */
const partitionsPerRequestMax = 500

/**
 * A leader whose disk is full asks the controller for an ISR without itself, so that another replica leads. It decides
 * anew before each request, and names the epochs that it has decided on.
 */
export class HandOvers {
  readonly #context: ReplicationContext
  readonly #wanted = new Set<Partition>()
  readonly #loop: RequestLoop

  constructor(context: ReplicationContext) {
    this.#context = context
    this.#loop = new RequestLoop(context.clock, () => this.#send())
  }

  consider(partition: Partition): void {
    if (partition.leading?.shouldHandOver !== true) return
    this.#wanted.add(partition)
    this.#loop.schedule()
  }

  stop(): void {
    this.#loop.stop()
  }

  #send(): Promise<NextRequest> | null {
    const { brokerId, brokerEpoch, controller, events } = this.#context
    const partitions = []
    for (const partition of this.#wanted) {
      if (partitions.length === partitionsPerRequestMax) break
      this.#wanted.delete(partition)
      const { leading } = partition
      if (leading?.shouldHandOver !== true) continue
      const { leaderEpoch, partitionEpoch } = leading
      events.log('full disk hands over', partition, () => ({ leaderEpoch }))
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
        trouble: { reason: 'diskFull', lagMs: null, lagRecords: null } as const,
      })
    }
    if (partitions.length === 0) return null
    const request = { brokerId, brokerEpoch: brokerEpoch(), partitions }
    return controller
      .request('alterPartition', request, timeoutMs)
      .then(({ errorCode }) => (errorCode === errorCodes.NONE ? 'endOfTurn' : 'afterPause'))
  }
}
