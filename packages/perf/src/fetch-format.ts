/**
 * Encodes Fetch requests and parses their responses for the load generator, with minimal copying.
 */
import {
  ATTRIBUTES_OFFSET,
  BATCH_OVERHEAD,
  controlBit,
  Writer,
  apis,
  int32At,
  setInt32,
  setInt64,
  uint32At,
  errorCodes,
} from '@trimaran/protocol'
import { ConnectionError } from '@trimaran/client'
import type { ClientSettings } from './raw-socket.ts'

/** The first flexible Fetch version (Kafka 2.7). Earlier versions have different headers. */
export const fetchVersionMin = 12
const topicIdVersion = 13
/** From this version on, the replica id is a tagged field, which consumers omit. */
const replicaTagVersion = 15
const correlationIdPosition = 8

export interface FetchTopic {
  readonly topic: string
  readonly topicId: string
}

/** The fetch position and last known high watermark of a partition. */
export interface FetchPosition {
  readonly topic: FetchTopic
  readonly partition: number
  nextOffset: number
  /** The high watermark is −1 until a fetch has reported it. */
  highWatermark: number
}

export interface FetchSettings extends ClientSettings {
  readonly version: number
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly partitionMaxBytes: number
}

/**
 * A reusable Fetch request for fixed partitions. Each use rewrites only the correlation id and
 * offsets.
 */
export class FetchRequest {
  readonly bytes: Buffer
  readonly #positions: readonly FetchPosition[]
  readonly #offsetFieldPositions: readonly number[]

  constructor(settings: FetchSettings, positions: readonly FetchPosition[]) {
    const { version } = settings
    const offsetFieldPositions: number[] = []
    const writer = new Writer(256 + positions.length * 64)
    // The two zeros in the header are placeholders for the frame size and the correlation id.
    writer.int32(0)
    writer.int16(apis.fetch.key)
    writer.int16(version)
    writer.int32(0)
    writer.nullableString(settings.clientId)
    writer.uvarint(0)
    if (version < replicaTagVersion) writer.int32(-1)
    writer.int32(settings.maxWaitMs)
    writer.int32(settings.minBytes)
    writer.int32(settings.maxBytes)
    writer.int8(0)
    // Session id 0 and epoch −1 disable fetch sessions.
    writer.int32(0)
    writer.int32(-1)
    const topics = [...Map.groupBy(positions, position => position.topic)]
    this.#positions = topics.flatMap(([, group]) => group)
    writer.compactArrayLength(topics.length)
    for (const [topic, group] of topics) {
      if (version >= topicIdVersion) writer.uuid(topic.topicId)
      else writer.compactString(topic.topic)
      writer.compactArrayLength(group.length)
      for (const { partition } of group) {
        // partition, current_leader_epoch, fetch_offset, last_fetched_epoch, log_start_offset,
        // partition_max_bytes and tagged fields.
        writer.int32(partition)
        writer.int32(-1)
        offsetFieldPositions.push(writer.sizeBytes)
        writer.int64(0)
        writer.int32(-1)
        writer.int64(-1)
        writer.int32(settings.partitionMaxBytes)
        writer.uvarint(0)
      }
      writer.uvarint(0)
    }
    // No forgotten topics, no rack id and no tagged fields.
    writer.compactArrayLength(0)
    writer.compactString('')
    writer.uvarint(0)
    const bytes = writer.finishAsBytes()
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    this.#offsetFieldPositions = offsetFieldPositions
    setInt32(this.bytes, 0, this.bytes.length - 4)
  }

  /**
   * Call only after the previous response has arrived: until then the socket may still use the
   * buffer.
   */
  prepare(correlationId: number): Buffer {
    setInt32(this.bytes, correlationIdPosition, correlationId)
    this.#positions.forEach((position, index) =>
      setInt64(this.bytes, this.#offsetFieldPositions[index] as number, position.nextOffset),
    )
    return this.bytes
  }
}

export interface FetchedBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  /** Control records do not count. */
  readonly recordCount: number
  readonly sizeBytes: number
}

/** Identifies a topic as responses do: by id, or by name before version 13. */
export const topicKey = (version: number, { topic, topicId }: FetchTopic): string =>
  version >= topicIdVersion ? topicId : topic

export interface FetchEvents {
  /** Called for each partition of a response, before its batches. */
  readonly onPartition: (topic: string, partition: number, highWatermark: number) => void
  readonly onError: (topic: string, partition: number, errorCode: number) => void
  /**
   * Called when a batch has fully arrived. Returns the first offset that has not been consumed yet.
   */
  readonly onBatch: (batch: FetchedBatch) => number
  readonly onEnd: (correlationId: number, errorCode: number, throttleMs: number) => void
}

/**
 * The limit on the size of the fields between two batches. Anything larger is a malformed response.
 */
const fieldsBytesMax = 64 * 1024
/** How many bytes of a new chunk are copied at a time to complete fields that span chunks. */
const copyBytes = 1024

/** Thrown when a field needs more bytes. It is only control flow, so one instance is reused. */
const incompleteField = new Error('incomplete field')

/**
 * A streaming parser for Fetch responses. It reads the surrounding fields and each batch header,
 * and skips the records, so that they are never copied or reassembled.
 */
export class FetchParser {
  readonly #version: number
  readonly #events: FetchEvents
  #step: () => void = this.#beginResponse
  #bytes: Buffer = Buffer.alloc(0)
  #position = 0
  #end = 0
  /** Buffers the start of fields that continue in the next chunk. */
  readonly #partial = Buffer.allocUnsafeSlow(fieldsBytesMax)
  #partialBytes = 0
  /** Bytes to be skipped before the next step. */
  #bytesToSkip = 0
  /** The batch whose header has been read. It is reported once its records have been skipped. */
  #pendingBatch: FetchedBatch | null = null
  #correlationId = 0
  #errorCode = 0
  #throttleMs = 0
  #topicsLeft = 0
  #topic = ''
  #partitionsLeft = 0
  #recordsLeft = 0

  constructor(version: number, events: FetchEvents) {
    this.#version = version
    this.#events = events
  }

  push(bytes: Buffer, end: number): void {
    let position = 0
    while (this.#partialBytes > 0) {
      // Parse fields that span chunks from a copy, extended with the start of this chunk.
      const bufferedBytes = this.#partialBytes
      const added = Math.min(end - position, copyBytes, fieldsBytesMax - bufferedBytes)
      if (added === 0 && position < end)
        throw new ConnectionError('malformed Fetch response: a field is too long')
      bytes.copy(this.#partial, bufferedBytes, position, position + added)
      this.#partialBytes = 0
      const readTo = this.#read(this.#partial, 0, bufferedBytes + added, bufferedBytes)
      if (readTo < bufferedBytes) {
        // The copied bytes do not complete the fields yet.
        this.#partialBytes = bufferedBytes + added
        if (readTo > 0) this.#partial.copyWithin(0, readTo, bufferedBytes + added)
        this.#partialBytes -= readTo
        if (position + added === end) return
        position += added
        continue
      }
      position += readTo - bufferedBytes
    }
    const readTo = this.#read(bytes, position, end, end)
    const left = end - readTo
    if (left > fieldsBytesMax)
      throw new ConnectionError('malformed Fetch response: a field is too long')
    bytes.copy(this.#partial, 0, readTo, end)
    this.#partialBytes = left
  }

  /**
   * Runs parser steps until it reaches `stopPosition` or runs out of bytes. Returns where the next
   * step starts.
   */
  #read(bytes: Buffer, from: number, end: number, stopPosition: number): number {
    this.#bytes = bytes
    this.#position = from
    this.#end = end
    for (;;) {
      const skipped = Math.min(this.#bytesToSkip, this.#end - this.#position)
      this.#position += skipped
      this.#bytesToSkip -= skipped
      if (this.#bytesToSkip === 0 && this.#pendingBatch !== null) {
        this.#events.onBatch(this.#pendingBatch)
        this.#pendingBatch = null
      }
      if (this.#bytesToSkip > 0 || this.#position >= stopPosition) return this.#position
      const stepStart = this.#position
      try {
        this.#step()
      } catch (error) {
        if (error !== incompleteField) throw error
        this.#position = stepStart
        return stepStart
      }
    }
  }

  #consume(count: number): number {
    const position = this.#position
    if (position + count > this.#end) throw incompleteField
    this.#position = position + count
    return position
  }

  #int8(): number {
    return this.#bytes[this.#consume(1)] as number
  }

  #int16(): number {
    return this.#bytes.readInt16BE(this.#consume(2))
  }

  #int32(): number {
    return int32At(this.#bytes, this.#consume(4))
  }

  #int64(): number {
    const position = this.#consume(8)
    return int32At(this.#bytes, position) * 4294967296 + uint32At(this.#bytes, position + 4)
  }

  #uvarint(): number {
    let value = 0
    for (let shift = 0; ; shift += 7) {
      const byte = this.#int8()
      value += (byte & 0x7f) * 2 ** shift
      if (byte < 0x80) return value
      if (shift > 28) throw new ConnectionError('malformed Fetch response: a field is too long')
    }
  }

  #skipTaggedFields(): void {
    for (let left = this.#uvarint(); left > 0; left--) {
      this.#uvarint()
      this.#consume(this.#uvarint())
    }
  }

  /** Skips the frame size and the session id. */
  #beginResponse(): void {
    this.#int32()
    const correlationId = this.#int32()
    this.#skipTaggedFields()
    const throttleMs = this.#int32()
    const errorCode = this.#int16()
    this.#int32()
    const topics = this.#uvarint() - 1
    this.#correlationId = correlationId
    this.#throttleMs = throttleMs
    this.#errorCode = errorCode
    this.#topicsLeft = Math.max(0, topics)
    this.#step = this.#topicsLeft > 0 ? this.#beginTopic : this.#endResponse
  }

  #beginTopic(): void {
    const topic =
      this.#version >= topicIdVersion
        ? this.#bytes.toString('base64url', this.#consume(16), this.#position)
        : this.#bytes.toString('utf8', this.#consume(this.#uvarint() - 1), this.#position)
    const partitions = this.#uvarint() - 1
    this.#topic = topic
    this.#partitionsLeft = partitions
    this.#step = partitions > 0 ? this.#beginPartition : this.#endTopic
  }

  /**
   * Skips the last stable and log start offsets, aborted transactions and preferred read replica.
   */
  #beginPartition(): void {
    const partition = this.#int32()
    const errorCode = this.#int16()
    const highWatermark = this.#int64()
    this.#int64()
    this.#int64()
    const aborted = this.#uvarint() - 1
    for (let left = aborted; left > 0; left--) {
      this.#consume(16)
      this.#skipTaggedFields()
    }
    this.#int32()
    const recordBytes = this.#uvarint() - 1
    this.#recordsLeft = Math.max(0, recordBytes)
    if (errorCode === errorCodes.NONE)
      this.#events.onPartition(this.#topic, partition, highWatermark)
    else this.#events.onError(this.#topic, partition, errorCode)
    this.#step = this.#recordsLeft > 0 ? this.#readBatchHeader : this.#endPartition
  }

  #readBatchHeader(): void {
    if (this.#recordsLeft < BATCH_OVERHEAD) {
      this.#skipRecords(this.#recordsLeft)
      return
    }
    const position = this.#consume(BATCH_OVERHEAD)
    const bytes = this.#bytes
    // In a batch header, the length is at byte 8 and excludes the first 12 bytes. The last offset
    // delta is at byte 23, and the record count at byte 57.
    const sizeBytes = int32At(bytes, position + 8) + 12
    if (sizeBytes < BATCH_OVERHEAD)
      throw new ConnectionError('malformed Fetch response: a batch is shorter than its header')
    if (sizeBytes <= this.#recordsLeft) {
      const baseOffset = int32At(bytes, position) * 4294967296 + uint32At(bytes, position + 4)
      const isControl = ((bytes[position + ATTRIBUTES_OFFSET + 1] as number) & controlBit) !== 0
      this.#pendingBatch = {
        baseOffset,
        lastOffset: baseOffset + int32At(bytes, position + 23),
        recordCount: isControl ? 0 : int32At(bytes, position + 57),
        sizeBytes,
      }
    }
    const taken = Math.min(sizeBytes, this.#recordsLeft)
    this.#recordsLeft -= BATCH_OVERHEAD
    this.#skipRecords(taken - BATCH_OVERHEAD)
  }

  #skipRecords(count: number): void {
    this.#bytesToSkip = count
    this.#recordsLeft -= count
    if (this.#recordsLeft <= 0) this.#step = this.#endPartition
  }

  #endPartition(): void {
    this.#skipTaggedFields()
    this.#partitionsLeft--
    this.#step = this.#partitionsLeft > 0 ? this.#beginPartition : this.#endTopic
  }

  #endTopic(): void {
    this.#skipTaggedFields()
    this.#topicsLeft--
    this.#step = this.#topicsLeft > 0 ? this.#beginTopic : this.#endResponse
  }

  #endResponse(): void {
    this.#skipTaggedFields()
    this.#step = this.#beginResponse
    this.#events.onEnd(this.#correlationId, this.#errorCode, this.#throttleMs)
  }
}
