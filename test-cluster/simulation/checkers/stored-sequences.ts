import type { Offset } from '@trimaran/common'
import type { ReplicatedLogs } from './replicated-logs.ts'
import { violated } from './violation.ts'

/** Sequence numbers wrap to 0 after 2^31 - 1. */
const sequenceCount = 2 ** 31

/**
 * I1: a producer's committed sequence numbers in a partition have no gaps or duplicates. The first
 * need not be 0 (I5): as in Kafka, a leader accepts any sequence from an unknown producer. A gap is
 * also allowed after deleted records, because a full truncation discards producer state.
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
          `${log.name}@${baseOffset}: producer ${producer} has sequence ${baseSequence}, expected ${expected}`,
        )
      }
      next.set(producer, (lastSequence + 1) % sequenceCount)
    }
  }
}
