import { Writer, apis, decodeResponse, int16At, int32At, responseReader } from '@trimaran/protocol'

/** The first flexible Produce version (Kafka 2.4). Earlier versions have different headers. */
export const produceVersionMin = 9
const topicIdVersion = 13
const correlationIdPosition = 8

export interface ProduceTarget {
  readonly version: number
  readonly clientId: string
  readonly topic: string
  readonly topicId: string
  readonly acks: -1 | 0 | 1
  readonly timeoutMs: number
}

/**
 * The maximum size of the fields around one batch: partition index, batch length and tagged fields.
 */
const partitionBytesMax = 4 + 5 + 1
/** The maximum size of the partition count, plus the tagged fields of the topic and the request. */
const requestBytesMax = 5 + 2

/** Encodes the Produce request fields that surround the batches, and parses the responses. */
export class ProduceFormat {
  readonly #version: number
  readonly #prefix: Uint8Array
  readonly #topicNameBytes: number

  constructor(target: ProduceTarget) {
    const writer = new Writer()
    // The two zeros in the header are placeholders for the frame size and the correlation id.
    writer.int32(0)
    writer.int16(apis.produce.key)
    writer.int16(target.version)
    writer.int32(0)
    writer.nullableString(target.clientId)
    writer.uvarint(0)
    writer.compactNullableString(null)
    writer.int16(target.acks)
    writer.int32(target.timeoutMs)
    writer.compactArrayLength(1)
    const topicPosition = writer.sizeBytes
    if (target.version >= topicIdVersion) writer.uuid(target.topicId)
    else writer.compactString(target.topic)
    this.#topicNameBytes = writer.sizeBytes - topicPosition
    this.#prefix = writer.finishAsBytes()
    this.#version = target.version
  }

  /** Returns the maximum size of a request with this many partitions, excluding batch bodies. */
  headBytesMax(partitions: number, batchHeadBytes: number): number {
    return this.#prefix.length + requestBytesMax + partitions * (partitionBytesMax + batchHeadBytes)
  }

  begin(buffer: Buffer, correlationId: number, partitions: number): number {
    buffer.set(this.#prefix)
    buffer.writeInt32BE(correlationId, correlationIdPosition)
    return writeUvarint(buffer, this.#prefix.length, partitions + 1)
  }

  beginPartition(buffer: Buffer, position: number, partition: number, batchBytes: number): number {
    buffer.writeInt32BE(partition, position)
    return writeUvarint(buffer, position + 4, batchBytes + 1)
  }

  endPartition(buffer: Buffer, position: number): number {
    buffer[position] = 0
    return position + 1
  }

  /**
   * Writes the topic and request tags, and the frame size, which includes the batch bodies stored
   * outside `buffer`.
   */
  end(buffer: Buffer, position: number, bodyBytes: number): number {
    buffer[position] = 0
    buffer[position + 1] = 0
    buffer.writeInt32BE(position + 2 + bodyBytes - 4, 0)
    return position + 2
  }

  /**
   * Reports each partition's error code and returns the throttle time. Responses with the common
   * fixed layout are parsed in place.
   */
  readResponse(
    bytes: Buffer,
    position: number,
    end: number,
    onPartition: (partition: number, errorCode: number, message: string | null) => void,
  ): number {
    // Skip the correlation id, the empty tags and the one topic.
    const partitionsPosition = position + 6 + this.#topicNameBytes
    const count = (bytes[partitionsPosition] ?? 0) - 1
    const hasFixedLayout =
      bytes[position + 4] === 0 &&
      bytes[position + 5] === 2 &&
      count < 127 &&
      // Without record errors, an error message or tags, a partition takes 33 bytes. The topic's
      // tags, the throttle time and the response's tags follow.
      partitionsPosition + 1 + count * fixedPartitionBytes + 6 === end
    if (!hasFixedLayout) return this.#decode(bytes.subarray(position, end), onPartition)
    for (let index = 0; index < count; index++) {
      const partitionPosition = partitionsPosition + 1 + index * fixedPartitionBytes
      onPartition(int32At(bytes, partitionPosition), int16At(bytes, partitionPosition + 4), null)
    }
    return int32At(bytes, end - 5)
  }

  #decode(
    frame: Uint8Array,
    onPartition: (partition: number, errorCode: number, message: string | null) => void,
  ): number {
    const { body } = decodeResponse(apis.produce, this.#version, responseReader(frame))
    for (const topic of body.responses) {
      for (const { index, errorCode, errorMessage } of topic.partitionResponses)
        onPartition(index, errorCode, errorMessage)
    }
    return body.throttleTimeMs
  }
}

/**
 * The size of a partition response in the fixed layout: an index, an error code, three int64
 * fields, and empty record errors, error message and tags.
 */
const fixedPartitionBytes = 4 + 2 + 3 * 8 + 1 + 1 + 1

function writeUvarint(buffer: Buffer, start: number, value: number): number {
  let position = start
  let rest = value
  for (; rest >= 0x80; rest >>>= 7) buffer[position++] = (rest & 0x7f) | 0x80
  buffer[position++] = rest
  return position
}
