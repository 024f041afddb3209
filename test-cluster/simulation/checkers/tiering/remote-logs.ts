import type { Offset } from '@trimaran/common'
import { decodeProducerSnapshot } from '@trimaran/log/formats'
import type { RemoteLog } from '@trimaran/metadata'
import { forEachBatch, verifyBatchCrc } from '@trimaran/protocol'
import { type Chunk, decodeChunk } from '@trimaran/tiering/format/chunk'
import { decodeDocument, decodeJson } from '@trimaran/tiering/format/document'
import { chunkKey, indexKey, snapshotKey } from '@trimaran/tiering/format/keys'
import {
  type ChunkEntry,
  type Extent,
  type Manifest,
  packedIndex,
  type SegmentEntry,
} from '@trimaran/tiering/format/manifest'
import type { CommittedLog } from '../committed-log.ts'
import { isClosing } from '../compaction.ts'
import type { StoredBatch } from '../stored-batch.ts'
import { violated } from '../violation.ts'

/** Compares the objects of remote logs with the committed log (S4, S7 and S10). */
export class RemoteLogVerifier {
  readonly #objects: ReadonlyMap<string, Uint8Array>
  readonly #invariant: string
  /** The object keys of each verified segment. Objects are immutable (S6). */
  readonly #segments = new Map<string, readonly string[]>()

  /** Missing and incorrect records are reported as violations of `invariant`. */
  constructor(objects: ReadonlyMap<string, Uint8Array>, invariant: string) {
    this.#objects = objects
    this.#invariant = invariant
  }

  /** Returns the keys of all objects that the remote log references. */
  verify(log: CommittedLog, remote: RemoteLog): Set<string> {
    const { manifestKey, startOffset, endOffset } = remote
    if (manifestKey === null) {
      if (endOffset > startOffset) this.#fail(`${log.name} has tiered offsets but no manifest`)
      return new Set()
    }
    const manifest = this.#json('manifest', manifestKey) as Manifest
    const paged = manifest.pages.flatMap(page => {
      const stored = this.#json('page', page.key) as SegmentEntry[]
      const listed = stored.filter(each => !page.isTrimmed || each.endOffset > page.baseOffset)
      this.#checkParts(page.key, page, listed)
      return listed
    })
    const segments = [...paged, ...manifest.segments]
    const baseOffset = Math.min(startOffset, segments[0]?.baseOffset ?? endOffset)
    this.#checkParts(manifestKey, { baseOffset, endOffset, sizeBytes: remote.sizeBytes }, segments)
    if (segments.length !== remote.segmentCount)
      this.#fail(`${manifestKey} has ${segments.length} segments, not ${remote.segmentCount}`)
    if (endOffset > log.end)
      this.#fail(`${log.name} is tiered to ${endOffset}, but committed only to ${log.end}`)
    const keys = segments.flatMap(segment => this.#verifySegment(log, segment))
    for (const key of keys) this.#read(key)
    checkEpochsAndOutcomes(log, remote)
    return new Set([manifestKey, ...manifest.pages.map(({ key }) => key), ...keys])
  }

  #checkParts(key: string, whole: Partial<Extent>, parts: readonly Extent[]): void {
    let offset = whole.baseOffset
    let sizeBytes = 0
    for (const part of parts) {
      if (part.baseOffset !== offset)
        this.#fail(`${key} continues at ${part.baseOffset} instead of ${offset}`)
      if (part.maxTimestampMs > (whole.maxTimestampMs ?? Infinity))
        violated('S7', `${key} understates the largest timestamp at ${offset}`)
      offset = part.endOffset
      sizeBytes += part.sizeBytes
    }
    if (offset !== whole.endOffset) this.#fail(`${key} ends at ${offset}, not ${whole.endOffset}`)
    if (sizeBytes !== whole.sizeBytes)
      this.#fail(`${key} lists ${sizeBytes} bytes, not ${whole.sizeBytes}`)
  }

  #verifySegment(log: CommittedLog, segment: SegmentEntry): readonly string[] {
    const known = this.#segments.get(segment.key)
    if (known !== undefined) return known
    const index = indexKey(segment.key)
    const snapshot = segment.packed ? chunkKey(segment.key, 0) : snapshotKey(segment.key)
    const entries = packedIndex(segment) ?? (this.#json('index', index) as ChunkEntry[])
    this.#checkParts(index, segment, entries)
    const keys = segment.packed ? [] : [index, snapshot]
    for (const [number, entry] of entries.entries()) {
      const key = chunkKey(segment.key, number)
      const chunk = decodeChunk(this.#read(key), entry, key)
      for (const batch of this.#verifyRecords(log, chunk.records, entry))
        checkAborted(log, batch, chunk)
      keys.push(key)
    }
    const document = this.#read(snapshot).subarray(segment.packed?.producersPosition)
    const producers = decodeDocument('producers', document, snapshot)
    checkProducers(log, producers, segment.endOffset)
    this.#segments.set(segment.key, keys)
    return keys
  }

  /** Checks that the bytes are the committed batches of the range, and returns those. */
  #verifyRecords(
    log: CommittedLog,
    records: Uint8Array,
    { baseOffset, endOffset }: Pick<Extent, 'baseOffset' | 'endOffset'>,
  ): StoredBatch[] {
    const batches: StoredBatch[] = []
    let offset = baseOffset
    const skipTo = (next: Offset): void => {
      for (; offset < next; offset++)
        if (!log.mayLack(offset)) this.#fail(`the upload of ${log.name} omits offset ${offset}`)
    }
    forEachBatch(records, (header, at) => {
      const where = `the uploaded batch ${log.name}@${header.baseOffset}`
      if (header.lastOffset < offset || header.lastOffset >= endOffset)
        this.#fail(`${where} is outside the range from ${offset} to ${endOffset}`)
      if (isClosing(header)) return
      const batch = log.committedAt(header.baseOffset)
      const isSame =
        batch?.leaderEpoch === header.partitionLeaderEpoch &&
        (batch.crc === header.crc || log.isCompacted) &&
        verifyBatchCrc(records, at, header.sizeBytes)
      if (!isSame) return this.#fail(`${where} differs from the committed one`)
      skipTo(header.baseOffset)
      offset = header.lastOffset + 1
      batches.push(batch)
    })
    skipTo(endOffset)
    return batches
  }

  #json(kind: string, key: string): unknown {
    return decodeJson(kind, this.#read(key), key)
  }

  #read(key: string): Uint8Array {
    return this.#objects.get(key) ?? this.#fail(`the referenced object ${key} does not exist`)
  }

  #fail(problem: string): never {
    return violated(this.#invariant, problem)
  }
}

/** Returns the committed batches below `endOffset` that every replica must know about. */
const retainedBelow = (log: CommittedLog, endOffset: Offset): StoredBatch[] =>
  log.batches.slice(0, log.indexOf(endOffset)).filter(batch => !log.mayLack(batch.baseOffset))

function checkAborted(log: CommittedLog, batch: StoredBatch, { aborted }: Chunk): void {
  const { baseOffset, producerId } = batch
  if (!batch.isTransactional || batch.marker !== null || log.mayLack(baseOffset)) return
  const where = `${log.name}@${baseOffset}`
  if (!log.spans.of(batch)?.end) violated('S7', `${where} is tiered while its transaction is open`)
  const isListed = aborted.some(
    range =>
      range.producerId === producerId &&
      range.firstOffset <= baseOffset &&
      baseOffset <= range.lastOffset,
  )
  if (isListed === log.spans.isVisible(batch))
    violated('S7', `the chunk of ${where} has the wrong outcome for its transaction`)
}

/** A replica that starts from the snapshot must detect duplicates and know open transactions. */
function checkProducers(log: CommittedLog, bytes: Uint8Array, endOffset: Offset): void {
  const where = `the uploaded producer snapshot of ${log.name}@${endOffset}`
  const { entries } = decodeProducerSnapshot(bytes) ?? violated('S7', `${where} is invalid`)
  const below = log.batches.slice(0, log.indexOf(endOffset))
  for (const [producerId, last] of new Map(below.map(batch => [batch.producerId, batch]))) {
    if (producerId < 0 || log.mayLack(last.baseOffset)) continue
    const entry = entries.find(each => each.producerId === producerId)
    if (last.marker === null && entry?.batches.at(-1)?.lastOffset !== last.lastOffset)
      violated(
        'S7',
        `${where} lacks the last batch of producer ${producerId}, at ${last.baseOffset}`,
      )
    const isOpen = (entry?.currentTransactionFirstOffset ?? -1) >= 0
    if (isOpen !== (last.isTransactional && last.marker === null))
      violated('S7', `${where} has the wrong transaction state for producer ${producerId}`)
  }
}

/** A leader that has lost its log continues from these fields. */
function checkEpochsAndOutcomes(log: CommittedLog, remote: RemoteLog): void {
  for (const batch of retainedBelow(log, remote.endOffset)) {
    const where = `${log.name}@${batch.baseOffset}`
    const epoch = remote.epochs.findLast(
      ({ startOffset }) => startOffset <= batch.baseOffset,
    )?.epoch
    if (epoch !== batch.leaderEpoch)
      violated('S7', `${where} has leader epoch ${batch.leaderEpoch}, but ${epoch} in the tier`)
    const isOpenAtEnd = (log.spans.of(batch)?.end?.baseOffset ?? -1) >= remote.endOffset
    const isListed = remote.abortedProducerIds.includes(batch.producerId)
    if (isOpenAtEnd && isListed === log.spans.isVisible(batch))
      violated('S7', `the remote log has the wrong outcome for the transaction of ${where}`)
  }
}
