import {
  attributesAt,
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
import type { Caller } from './raw-socket.ts'

/** Kafka serves this version since 2.7; earlier brokers have other headers. */
export const fetchVersionMin = 12
const topicIdVersion = 13
/** The replica's id is a tag from here on, which a consumer leaves out. */
const replicaTagVersion = 15
const correlationIdAt = 8

export interface FetchTopic {
  readonly topic: string
  readonly topicId: string
}

/** A partition that is read: where the next record is, and the end of the log when last seen. */
export interface FetchPosition {
  readonly topic: FetchTopic
  readonly partition: number
  nextOffset: number
  /** The high watermark is −1 until a fetch has reported it. */
  highWatermark: number
}

export interface FetchSettings extends Caller {
  readonly version: number
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly partitionMaxBytes: number
}

/** A fetch request for fixed partitions. Each use writes only the correlation id and the offsets anew. */
export class FetchRequest {
  readonly bytes: Buffer
  readonly #positions: readonly FetchPosition[]
  readonly #offsetsAt: readonly number[]

  constructor(settings: FetchSettings, positions: readonly FetchPosition[]) {
    const { version } = settings
    const offsetsAt: number[] = []
    const writer = new Writer(256 + positions.length * 64)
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
    // Id 0 and epoch −1 ask for no fetch session.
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
        writer.int32(partition)
        writer.int32(-1)
        offsetsAt.push(writer.sizeBytes)
        writer.int64(0)
        writer.int32(-1)
        writer.int64(-1)
        writer.int32(settings.partitionMaxBytes)
        writer.uvarint(0)
      }
      writer.uvarint(0)
    }
    writer.compactArrayLength(0)
    writer.compactString('')
    writer.uvarint(0)
    const bytes = writer.finishOne()
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    this.#offsetsAt = offsetsAt
    setInt32(this.bytes, 0, this.bytes.length - 4)
  }

  /** Call this only after the last answer: until then the socket may hold these bytes. */
  renew(correlationId: number): Buffer {
    setInt32(this.bytes, correlationIdAt, correlationId)
    this.#positions.forEach((position, index) =>
      setInt64(this.bytes, this.#offsetsAt[index] as number, position.nextOffset),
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

/** Names a topic as answers do: by its id, or by its name before version 13. */
export const topicKey = (version: number, { topic, topicId }: FetchTopic): string =>
  version >= topicIdVersion ? topicId : topic

export interface FetchEvents {
  /** This is called for each partition of an answer, before its batches. */
  readonly onPartition: (topic: string, partition: number, highWatermark: number) => void
  readonly onError: (topic: string, partition: number, errorCode: number) => void
  /** Takes a batch that has arrived in full, and returns the first offset in it that is new. */
  readonly onBatch: (batch: FetchedBatch) => number
  readonly onEnd: (correlationId: number, errorCode: number, throttleMs: number) => void
}

/** The fields between two batches take less than this; otherwise the bytes are no answer to a fetch. */
const fieldsBytesMax = 64 * 1024
/** How much of a new piece is copied to complete fields that began in an earlier one; more if that is too little. */
const pieceBytes = 1024

/** Thrown when a field is cut off and needs more bytes. One object serves for all, since it is not a failure. */
const cutOff = new Error('cut off')

/**
 * Reads answers to fetches piece by piece, as they arrive. It reads the fields around the batches and the head of each
 * batch, and skips the records, so that they are never copied or put together.
 */
export class FetchParser {
  readonly #version: number
  readonly #events: FetchEvents
  #step: () => void = this.#beginResponse
  #bytes: Buffer = Buffer.alloc(0)
  #at = 0
  #end = 0
  /** The beginning of fields whose end is still to come. */
  readonly #rest = Buffer.allocUnsafeSlow(fieldsBytesMax)
  #restBytes = 0
  /** Bytes to be skipped before the next step. */
  #skip = 0
  /** A batch whose head was read. It is reported when the rest has been skipped. */
  #arriving: FetchedBatch | null = null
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
    let at = 0
    while (this.#restBytes > 0) {
      // Read fields that began in an earlier piece from a copy, together with a little of this piece.
      const kept = this.#restBytes
      const added = Math.min(end - at, pieceBytes, fieldsBytesMax - kept)
      if (added === 0 && at < end) throw new ConnectionError('an answer to a fetch has no end')
      bytes.copy(this.#rest, kept, at, at + added)
      this.#restBytes = 0
      const readTo = this.#read(this.#rest, 0, kept + added, kept)
      if (readTo < kept) {
        // The copied bytes do not complete the fields yet.
        this.#restBytes = kept + added
        if (readTo > 0) this.#rest.copyWithin(0, readTo, kept + added)
        this.#restBytes -= readTo
        if (at + added === end) return
        at += added
        continue
      }
      at += readTo - kept
    }
    const readTo = this.#read(bytes, at, end, end)
    const left = end - readTo
    if (left > fieldsBytesMax) throw new ConnectionError('an answer to a fetch has no end')
    bytes.copy(this.#rest, 0, readTo, end)
    this.#restBytes = left
  }

  /** Reads whole steps until it is past `enough`, or cut off; returns where the next step begins. */
  #read(bytes: Buffer, from: number, end: number, enough: number): number {
    this.#bytes = bytes
    this.#at = from
    this.#end = end
    for (;;) {
      const skipped = Math.min(this.#skip, this.#end - this.#at)
      this.#at += skipped
      this.#skip -= skipped
      if (this.#skip === 0 && this.#arriving !== null) {
        this.#events.onBatch(this.#arriving)
        this.#arriving = null
      }
      if (this.#skip > 0 || this.#at >= enough) return this.#at
      const begunAt = this.#at
      try {
        this.#step()
      } catch (error) {
        if (error !== cutOff) throw error
        this.#at = begunAt
        return begunAt
      }
    }
  }

  #need(count: number): number {
    const at = this.#at
    if (at + count > this.#end) throw cutOff
    this.#at = at + count
    return at
  }

  #int8(): number {
    return this.#bytes[this.#need(1)] as number
  }

  #int16(): number {
    return this.#bytes.readInt16BE(this.#need(2))
  }

  #int32(): number {
    return int32At(this.#bytes, this.#need(4))
  }

  #int64(): number {
    const at = this.#need(8)
    return int32At(this.#bytes, at) * 4294967296 + uint32At(this.#bytes, at + 4)
  }

  #uvarint(): number {
    let value = 0
    for (let shift = 0; ; shift += 7) {
      const byte = this.#int8()
      value += (byte & 0x7f) * 2 ** shift
      if (byte < 0x80) return value
      if (shift > 28) throw new ConnectionError('an answer to a fetch has no end')
    }
  }

  #tags(): void {
    for (let left = this.#uvarint(); left > 0; left--) {
      this.#uvarint()
      this.#need(this.#uvarint())
    }
  }

  #beginResponse(): void {
    this.#int32()
    const correlationId = this.#int32()
    this.#tags()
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
        ? this.#bytes.toString('base64url', this.#need(16), this.#at)
        : this.#bytes.toString('utf8', this.#need(this.#uvarint() - 1), this.#at)
    const partitions = this.#uvarint() - 1
    this.#topic = topic
    this.#partitionsLeft = partitions
    this.#step = partitions > 0 ? this.#beginPartition : this.#endTopic
  }

  #beginPartition(): void {
    const partition = this.#int32()
    const errorCode = this.#int16()
    const highWatermark = this.#int64()
    this.#int64()
    this.#int64()
    const aborted = this.#uvarint() - 1
    for (let left = aborted; left > 0; left--) {
      this.#need(16)
      this.#tags()
    }
    this.#int32()
    const recordBytes = this.#uvarint() - 1
    this.#recordsLeft = Math.max(0, recordBytes)
    if (errorCode === errorCodes.NONE)
      this.#events.onPartition(this.#topic, partition, highWatermark)
    else this.#events.onError(this.#topic, partition, errorCode)
    this.#step = this.#recordsLeft > 0 ? this.#batch : this.#endPartition
  }

  #batch(): void {
    if (this.#recordsLeft < BATCH_OVERHEAD) {
      this.#passOver(this.#recordsLeft)
      return
    }
    const at = this.#need(BATCH_OVERHEAD)
    const bytes = this.#bytes
    const sizeBytes = int32At(bytes, at + 8) + 12
    if (sizeBytes < BATCH_OVERHEAD)
      throw new ConnectionError('an answer to a fetch has a batch without records')
    if (sizeBytes <= this.#recordsLeft) {
      const baseOffset = int32At(bytes, at) * 4294967296 + uint32At(bytes, at + 4)
      const isControl = ((bytes[at + attributesAt + 1] as number) & controlBit) !== 0
      this.#arriving = {
        baseOffset,
        lastOffset: baseOffset + int32At(bytes, at + 23),
        recordCount: isControl ? 0 : int32At(bytes, at + 57),
        sizeBytes,
      }
    }
    const taken = Math.min(sizeBytes, this.#recordsLeft)
    this.#recordsLeft -= BATCH_OVERHEAD
    this.#passOver(taken - BATCH_OVERHEAD)
  }

  #passOver(count: number): void {
    this.#skip = count
    this.#recordsLeft -= count
    if (this.#recordsLeft <= 0) this.#step = this.#endPartition
  }

  #endPartition(): void {
    this.#tags()
    this.#partitionsLeft--
    this.#step = this.#partitionsLeft > 0 ? this.#beginPartition : this.#endTopic
  }

  #endTopic(): void {
    this.#tags()
    this.#topicsLeft--
    this.#step = this.#topicsLeft > 0 ? this.#beginTopic : this.#endResponse
  }

  #endResponse(): void {
    this.#tags()
    this.#step = this.#beginResponse
    this.#events.onEnd(this.#correlationId, this.#errorCode, this.#throttleMs)
  }
}
