import {
  apis,
  decodeResponse,
  errorCodes,
  forEachBatch,
  recordCursor,
  responseReader,
  DECOMPRESSED_BYTES_MAX,
} from '@trimaran/protocol'
import { topicKey, type FetchEvents } from './fetch-format.ts'
import { FrameAssembler } from './raw-socket.ts'

/**
 * Parses complete Fetch responses down to the record values, for the end-to-end latency test, which
 * reads the send time from each value.
 */
export class RecordReader {
  readonly #frames: FrameAssembler
  readonly #version: number
  readonly #events: FetchEvents
  readonly #onValue: (bytes: Uint8Array, position: number, length: number) => void

  constructor(
    version: number,
    events: FetchEvents,
    onValue: (bytes: Uint8Array, position: number, length: number) => void,
  ) {
    this.#version = version
    this.#events = events
    this.#onValue = onValue
    this.#frames = new FrameAssembler((bytes, position, end) =>
      this.#onResponse(bytes.subarray(position, end)),
    )
  }

  push(bytes: Buffer, end: number): void {
    this.#frames.push(bytes, end)
  }

  #onResponse(frame: Uint8Array): void {
    const { correlationId, body } = decodeResponse(apis.fetch, this.#version, responseReader(frame))
    for (const topic of body.responses) {
      const key = topicKey(this.#version, topic)
      for (const part of topic.partitions) {
        if (part.errorCode !== errorCodes.NONE) {
          this.#events.onError(key, part.partitionIndex, part.errorCode)
          continue
        }
        this.#events.onPartition(key, part.partitionIndex, part.highWatermark)
        if (part.records !== null) this.#readBatches(part.records)
      }
    }
    this.#events.onEnd(correlationId, body.errorCode, body.throttleTimeMs)
  }

  #readBatches(records: Uint8Array): void {
    forEachBatch(records, (header, position) => {
      const { baseOffset, lastOffset, sizeBytes, isControl } = header
      const recordCount = isControl ? 0 : header.recordCount
      const from = this.#events.onBatch({ baseOffset, lastOffset, sizeBytes, recordCount })
      if (isControl) return
      const cursor = recordCursor(records, position, header, DECOMPRESSED_BYTES_MAX)
      for (let left = recordCount; left > 0; left--) {
        cursor.next()
        if (baseOffset + cursor.offsetDelta >= from)
          this.#onValue(cursor.bytes, cursor.valuePosition, cursor.valueLength)
      }
    })
  }
}
