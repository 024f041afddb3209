/**
 * A batch that is encoded once and sent repeatedly. Only its base sequence changes between sends,
 * and CRC-32C is linear: each sequence bit flips the same checksum bits in every batch of that
 * length. A send therefore costs a 61-byte header and a few XORs instead of a full checksum.
 */
import {
  BATCH_OVERHEAD,
  batchCrc,
  encodeBatch,
  setInt16,
  setInt32,
  setInt64,
  type Compression,
} from '@trimaran/protocol'

const crcPosition = 17
const producerIdPosition = 43
const producerEpochPosition = 51
const sequencePosition = 53
/** Sequence numbers are non-negative 32-bit integers. */
const sequenceBits = 31

export interface ProducerIdAndEpoch {
  /** The id is −1 if the producer is not idempotent. */
  readonly producerId: number
  readonly producerEpoch: number
}

export const notIdempotent: ProducerIdAndEpoch = { producerId: -1, producerEpoch: -1 }

export class PreparedBatch {
  readonly recordCount: number
  readonly payloadBytes: number
  readonly sizeBytes: number
  /** The bytes after the header. Every send shares them, and they never change. */
  readonly body: Buffer
  readonly #header: Uint8Array
  readonly #isIdempotent: boolean
  /** The checksum of the batch with sequence 0. */
  readonly #crc: number
  readonly #checksumFlips: Int32Array

  private constructor(
    bytes: Uint8Array,
    body: Buffer,
    flips: Int32Array,
    identity: ProducerIdAndEpoch,
    counts: { readonly recordCount: number; readonly payloadBytes: number },
  ) {
    this.recordCount = counts.recordCount
    this.payloadBytes = counts.payloadBytes
    this.sizeBytes = bytes.length
    this.body = body
    this.#isIdempotent = identity.producerId >= 0
    this.#checksumFlips = flips
    setInt64(bytes, producerIdPosition, identity.producerId)
    setInt16(bytes, producerEpochPosition, identity.producerEpoch)
    setInt32(bytes, sequencePosition, this.#isIdempotent ? 0 : -1)
    this.#crc = batchCrc(bytes, 0, bytes.length)
    setInt32(bytes, crcPosition, this.#crc)
    this.#header = bytes.slice(0, BATCH_OVERHEAD)
  }

  static of(
    values: readonly Uint8Array[],
    timestampMs: number,
    compression: Compression = 'none',
  ): PreparedBatch {
    const records = values.map(value => ({ value, timestampMs }))
    const bytes = encodeBatch({ records, compression })
    const body = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).subarray(BATCH_OVERHEAD)
    return new PreparedBatch(bytes, body, computeChecksumFlips(bytes), notIdempotent, {
      recordCount: values.length,
      payloadBytes: values.reduce((sum, value) => sum + value.length, 0),
    })
  }

  /** Returns this batch with another producer id and epoch. The body is shared. */
  withIdentity(identity: ProducerIdAndEpoch): PreparedBatch {
    const bytes = new Uint8Array(this.sizeBytes)
    bytes.set(this.#header)
    bytes.set(this.body, BATCH_OVERHEAD)
    return new PreparedBatch(bytes, this.body, this.#checksumFlips, identity, this)
  }

  crcWith(sequence: number): number {
    let crc = this.#crc
    for (let rest = sequence; rest !== 0; rest &= rest - 1)
      crc ^= this.#checksumFlips[31 - Math.clz32(rest & -rest)] ?? 0
    return crc >>> 0
  }

  /** Writes the batch's header as it is sent with this sequence, and returns where it ends. */
  writeHeader(buffer: Uint8Array, position: number, sequence: number): number {
    buffer.set(this.#header, position)
    if (this.#isIdempotent) {
      setInt32(buffer, position + sequencePosition, sequence)
      setInt32(buffer, position + crcPosition, this.crcWith(sequence))
    }
    return position + BATCH_OVERHEAD
  }
}

/** Returns the checksum bits that each sequence bit flips, for a batch of this length. */
function computeChecksumFlips(bytes: Uint8Array): Int32Array {
  const flips = new Int32Array(sequenceBits)
  setInt32(bytes, sequencePosition, 0)
  const crc = batchCrc(bytes, 0, bytes.length)
  for (let bit = 0; bit < sequenceBits; bit++) {
    setInt32(bytes, sequencePosition, 2 ** bit)
    flips[bit] = batchCrc(bytes, 0, bytes.length) ^ crc
  }
  return flips
}
