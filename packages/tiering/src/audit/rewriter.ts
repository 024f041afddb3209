import { offsetAfter, type PartitionLog } from '@trimaran/log'
import { producerSnapshotAt, readAbortedTransactions, readForUpload } from '@trimaran/log/tiering'
import type { TierContext } from '../context.ts'
import type { OffsetRange } from '../deletion/rule.ts'
import { encodeChunk, encodePackedSnapshot } from '../format/chunk.ts'
import { encodeDocument } from '../format/document.ts'
import { isInTier, snapshotKey } from '../format/keys.ts'
import type { ChunkEntry, SegmentEntry } from '../format/manifest.ts'
import type { ObjectRewriter } from './check.ts'

/**
 * Writes a lost object again under its key, from a local log. A chunk is written only if it has the
 * checksums of the original, so any replica may do this, and no commit is needed.
 */
export class LocalRewriter implements ObjectRewriter {
  readonly #context: TierContext
  readonly #log: PartitionLog
  readonly #version: number
  readonly #verifyOwnership: () => Promise<void>

  constructor(context: TierContext, log: PartitionLog, verifyOwnership: () => Promise<void>) {
    this.#context = context
    this.#log = log
    this.#version = log.version
    this.#verifyOwnership = verifyOwnership
  }

  async chunk(key: string, expected: ChunkEntry): Promise<boolean> {
    const log = this.#log
    const { baseOffset, endOffset, sizeBytes, producersPosition } = expected
    const pieces: Uint8Array[] = []
    // A read ends with its segment, and replicas roll their segments at different offsets.
    for (let offset = baseOffset, leftBytes = sizeBytes; leftBytes > 0 && offset < endOffset;) {
      if (!this.#canWrite(key, expected)) return false
      const piece = await readForUpload(log, offset, endOffset, leftBytes)
      if (piece === null || piece.length === 0) return false
      pieces.push(piece)
      leftBytes -= piece.length
      offset = offsetAfter(piece, offset)
    }
    if (!this.#canWrite(key, expected)) return false
    const aborted = await readAbortedTransactions(log, baseOffset, endOffset)
    const records = Buffer.concat(pieces)
    const { entry, parts } = encodeChunk({ records, aborted }, baseOffset, endOffset)
    const isSame =
      entry.sizeBytes === sizeBytes &&
      entry.recordsCrc === expected.recordsCrc &&
      entry.abortedCrc === expected.abortedCrc
    if (!isSame || !this.#canWrite(key, expected)) return false
    const producers =
      producersPosition === undefined
        ? []
        : [encodePackedSnapshot(entry, await producerSnapshotAt(log, endOffset))]
    await this.#context.throttleCopy(sizeBytes)
    return this.#put(key, expected, [...parts, ...producers])
  }

  async snapshot({ key, endOffset, packed }: SegmentEntry): Promise<boolean> {
    const range = { baseOffset: endOffset, endOffset }
    if (packed || !this.#canWrite(key, range)) return false
    const producers = await producerSnapshotAt(this.#log, endOffset)
    return this.#put(snapshotKey(key), range, [encodeDocument('producers', producers)])
  }

  #canWrite(key: string, { baseOffset, endOffset }: OffsetRange): boolean {
    const log = this.#log
    return (
      isInTier(key, this.#context.image().tier?.id ?? '') &&
      log.isOnDisk &&
      !log.isClosed &&
      log.version === this.#version &&
      log.logStartOffset <= baseOffset &&
      endOffset <= log.logEndOffset
    )
  }

  async #put(key: string, range: OffsetRange, parts: readonly Uint8Array[]): Promise<boolean> {
    await this.#verifyOwnership()
    if (!this.#canWrite(key, range)) return false
    await this.#context.store.put(key, parts)
    this.#context.monitor.reportRepair(this.#log, key)
    return true
  }
}
