import type { NodeId } from '@trimaran/common'
import type { ReplicatedLogs } from './replicated-logs.ts'
import { violated } from './violation.ts'

interface AcknowledgedBatch {
  readonly topicId: string
  readonly partition: number
  readonly baseOffset: number
  readonly values: readonly number[]
}

/** Checks that fast failure detection preserves the guarantees of Kafka's session timeout. */
export class LeaderLeases {
  readonly #isFastDetectionEnabled: boolean
  readonly #withoutQuorum = new Set<NodeId>()
  readonly #acknowledged: AcknowledgedBatch[] = []

  constructor(properties: ReadonlyMap<string, string>) {
    this.#isFastDetectionEnabled = !properties.has('broker.session.timeout.ms')
  }

  logged(nodeId: NodeId, phrase: string): void {
    if (phrase === 'serving without a leader lease') this.#withoutQuorum.add(nodeId)
  }

  /** As in Kafka, a replaced leader may serve stale reads once a whole session has timed out. */
  mayServeStale(nodeId: NodeId): boolean {
    return !this.#isFastDetectionEnabled || this.#withoutQuorum.has(nodeId)
  }

  acknowledged(batch: AcknowledgedBatch): void {
    this.#acknowledged.push(batch)
  }

  /** P19: short pauses and network partitions, one at a time, lose no record with acks=1. */
  checkNoneLost(logs: ReplicatedLogs): void {
    for (const { topicId, partition, baseOffset, values } of this.#acknowledged) {
      const log = logs.log(topicId, partition)
      if (values.every((value, at) => log?.values[baseOffset + at] === value)) continue
      violated('P19', `${log?.name}@${baseOffset} was acknowledged with acks=1 and is lost`)
    }
  }
}
