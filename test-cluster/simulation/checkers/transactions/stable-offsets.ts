import type { Offset } from '@trimaran/common'
import type { NodeView, ReplicaView } from '../cluster-view.ts'
import type { CommittedLog } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import { violated } from '../violation.ts'

type Seen = Pick<
  ReplicaView,
  'highWatermark' | 'logEndOffset' | 'logStartOffset' | 'lastStableOffset' | 'leading'
>

/**
 * V6: a replica's last stable offset never exceeds its high watermark or the first offset of an
 * open transaction. Only an open transaction holds it back, and it never decreases under one
 * leader.
 */
export class StableOffsets {
  readonly #seen = new WeakMap<ReplicaView, Seen>()
  readonly #logs: ReplicatedLogs
  readonly #mark: (name: string) => void

  constructor(logs: ReplicatedLogs, mark: (name: string) => void) {
    this.#logs = logs
    this.#mark = mark
  }

  look(node: NodeView): void {
    for (const replica of node.replicas()) {
      const before = this.#seen.get(replica)
      const { highWatermark, logEndOffset, logStartOffset, leading } = replica
      const isSame =
        before?.highWatermark === highWatermark &&
        before.logEndOffset === logEndOffset &&
        before.logStartOffset === logStartOffset
      if (isSame || replica.failure !== null) continue
      const log = this.#logs.log(replica.topicId, replica.partition)
      if (log === undefined) continue
      const { lastStableOffset } = replica
      this.#seen.set(replica, {
        highWatermark,
        logEndOffset,
        logStartOffset,
        lastStableOffset,
        leading,
      })
      const floor = leading !== null && before?.leading === leading ? before.lastStableOffset : 0
      const violation = findViolation(log, replica, floor)
      if (violation !== null) {
        violated(
          'V6',
          `node ${node.id}: the last stable offset of ${log.name} is ${lastStableOffset}, ${violation}`,
        )
      }
      if (leading !== null) this.#count(log, node, replica)
    }
  }

  #count(log: CommittedLog, node: NodeView, replica: ReplicaView): void {
    if (log.spans.firstOpen(0) < replica.logStartOffset)
      this.#mark('retention: open transaction cut')
    if (replica.lastStableOffset === replica.highWatermark) return
    this.#mark('LSO: below the high watermark')
    const last = log.mirrors.get(node.id)?.batches.at(-1)
    const ending = last?.marker ? log.spans.open.get(last.producerId) : undefined
    if (ending?.data[0]?.baseOffset === replica.lastStableOffset)
      this.#mark('LSO: held by a marker above it')
  }
}

function findViolation(
  log: CommittedLog,
  { lastStableOffset, highWatermark, logStartOffset }: Seen,
  floor: Offset,
): string | null {
  if (lastStableOffset > highWatermark) return `above the high watermark ${highWatermark}`
  if (lastStableOffset < floor) return `but was previously ${floor}`
  // A rebuilt replica has no state for the deleted part of a transaction.
  const firstOpen = log.spans.firstOpen(Math.max(log.begin, logStartOffset))
  if (lastStableOffset > firstOpen) return `but a transaction is open at ${firstOpen}`
  const due = Math.min(highWatermark, log.spans.firstOpen(0))
  return highWatermark === log.end && lastStableOffset < due
    ? `but no transaction is open below ${due}`
    : null
}
