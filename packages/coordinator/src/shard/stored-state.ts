/** A null value is a tombstone. */
export interface EncodedRecord {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
}

export interface RecordCodec<Rec> {
  encode(record: Rec): EncodedRecord
  /** Returns null for record types that this coordinator ignores. Throws ProtocolError. */
  decode(key: Uint8Array, value: Uint8Array | null): Rec | null
}

export interface RecordProducer {
  readonly producerId: number
  readonly producerEpoch: number
}

/**
 * The state built by replaying a partition's records in order. Loads and writes update it through
 * the same methods.
 */
export interface StoredState<Rec> {
  /**
   * Only a record of a transactional batch has a producer. The timestamp is that of the record in
   * the log.
   */
  replay(record: Rec, producer?: RecordProducer, timestampMs?: number): void
  /** Only a topic that takes part in transactions has markers. */
  replayMarker?(producerId: number, isCommit: boolean): void
}
