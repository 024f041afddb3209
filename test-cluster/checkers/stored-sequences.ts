import type { Offset } from '@trimaran/common'
import type { ReplicatedLogs } from './replicated-logs.ts'
import { violated } from './violation.ts'

/** Sequence numbers run to 2^31 - 1 and begin again at 0. */
const sequenceCount = 2 ** 31

/**
 * I1: the committed sequence numbers of a producer in a partition have neither gaps nor repetitions. The first one need
 * not be 0 (I5): as in Kafka, a leader that does not know the producer accepts any. Numbers behind deleted records need
 * not continue either, because a replica that has emptied its log has forgotten its producers.
 */
export function checkStoredSequences(logs: ReplicatedLogs): void {
  for (const log of logs.logs.values()) {
    const next = new Map<string, number>()
    const lastOffsets = new Map<string, Offset>()
    for (const {
      producerId,
      producerEpoch,
      baseSequence,
      lastSequence,
      baseOffset,
      lastOffset,
    } of log.batches) {
      // Markers and the offsets of a transaction have a producer and no sequence.
      if (producerId < 0 || baseSequence < 0) continue
      const producer = `${producerId}.${producerEpoch}`
      const expected = next.get(producer) ?? baseSequence
      const isForgotten = (lastOffsets.get(producer) ?? 0) < log.begin
      lastOffsets.set(producer, lastOffset)
      if (baseSequence !== expected && !isForgotten) {
        violated(
          'I1',
          `${log.name}@${baseOffset}: producer ${producer} has sequence ${baseSequence} where ${expected} is due`,
        )
      }
      next.set(producer, (lastSequence + 1) % sequenceCount)
    }
  }
}
