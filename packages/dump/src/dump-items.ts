/** An item of a dump. With `--json` each is one line. */
export type DumpItem =
  | { readonly kind: 'file'; readonly path: string; readonly sizeBytes: number }
  | BatchItem
  | RecordItem
  | { readonly kind: 'indexEntry'; readonly offset: number; readonly position: number }
  | { readonly kind: 'timeEntry'; readonly timestampMs: number; readonly offset: number }
  | {
      readonly kind: 'abortedTransaction'
      readonly producerId: number
      readonly firstOffset: number
      readonly lastOffset: number
      readonly lastStableOffset: number
    }
  | ProducerItem
  | {
      readonly kind: 'checkpoint'
      readonly topic: string
      readonly partition: number
      readonly offset: number
    }
  | { readonly kind: 'leaderEpoch'; readonly epoch: number; readonly startOffset: number }
  | { readonly kind: 'topicId'; readonly topicId: string }
  | PartitionItem
  | MetadataItem
  | ProblemItem

export interface BatchItem {
  readonly kind: 'batch'
  readonly position: number
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  readonly recordCount: number
  readonly maxTimestampMs: number
  readonly timestampType: string
  readonly compression: string
  readonly leaderEpoch: number
  /** The id is −1 if the producer is not idempotent. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly isTransactional: boolean
  readonly isControl: boolean
  /** When compaction may delete the tombstones of the batch. */
  readonly deleteHorizonMs: number | null
}

export interface RecordItem {
  readonly kind: 'record'
  /** Omitted with `--skip-record-metadata`. */
  readonly offset?: number
  readonly timestampMs?: number
  readonly keyBytes?: number
  readonly valueBytes?: number
  /** Present only with `--print-data`. */
  readonly key?: string | null
  readonly value?: string | null
  readonly headers?: readonly { readonly key: string; readonly value: string | null }[]
  /** The content of a control record. */
  readonly control?: string
}

export interface ProducerItem {
  readonly kind: 'producer'
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastOffset: number
  readonly lastTimestampMs: number
  /** The offset is null if no transaction is open. */
  readonly transactionFirstOffset: number | null
}

/** The summary of checking all segments of one partition. */
export interface PartitionItem {
  readonly kind: 'partition'
  readonly directory: string
  readonly segmentCount: number
  readonly firstOffset: number | null
  readonly endOffset: number | null
  readonly batchCount: number
  readonly recordCount: number
  readonly sizeBytes: number
  readonly problemCount: number
}

export interface MetadataItem {
  readonly kind: 'metadata'
  /** The offset is null if the record is in the snapshot. */
  readonly offset: number | null
  readonly epoch: number
  readonly record: { readonly kind: string }
}

export interface ProblemItem {
  readonly kind: 'problem'
  readonly path: string
  /** The position is null if the problem concerns the whole file. */
  readonly position: number | null
  readonly problem: string
}
