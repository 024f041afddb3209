import type {
  EventId,
  EventOf,
  NodeId,
  Offset,
  PartitionReason,
  QuorumEpoch,
  ReplicatedFacts,
} from '@trimaran/common'
import type { ChangeOrigin } from './change-origin.ts'

/**
 * The audit header that the controller prefixes to every metadata log entry: when the entry was
 * written, why, and for which client. Every node derives the same events for the cluster's event
 * journal from the headers and records. A header changes no metadata. It is stored as JSON in the
 * tagged field `stamp` of a `noOp` record, which earlier releases skip, so its field names are part
 * of the stored format.
 */
export interface AuditHeader {
  readonly time: number
  readonly node: NodeId
  readonly epoch: QuorumEpoch
  /** The client that requested the change. */
  readonly asker?: ChangeOrigin
  /**
   * Events that cannot be derived from the records, such as a lost node. The event at index n has
   * the ID `m<offset>.<n>`.
   */
  readonly events?: readonly AuditEvent[]
  /** The distinct causes of the entry's records. */
  readonly motives?: readonly RecordCause[]
  /** For each record, the index of its cause in `motives`. If absent, all records use the first. */
  readonly motiveOf?: readonly number[]
  /** In a multi-entry change, the offset of the first entry. Absent in that entry itself. */
  readonly first?: Offset
  /** Set if the change continues in a later entry. Its events are emitted with the last one. */
  readonly goesOn?: true
}

/** An event without the fields that its audit header provides. */
export type AuditEvent = {
  [Kind in keyof ReplicatedFacts]: Pick<EventOf<Kind>, 'kind' | 'about' | 'facts'> &
    Partial<Pick<EventOf<Kind>, 'time' | 'cause' | 'certainty' | 'by' | 'cost'>>
}[keyof ReplicatedFacts]

/** The cause of a record: why the controller wrote it. */
export interface RecordCause {
  readonly reason?: PartitionReason
  readonly cause?: EventId | null
  readonly certainty?: 'known' | 'probable'
  /** The time at which the previous leader was lost. */
  readonly lostAt?: number
}

export const replicatedEventId = (offset: Offset, index: number): EventId => `m${offset}.${index}`

/**
 * Node and browsers both provide these globals, but this package is compiled without runtime types.
 */
declare const TextEncoder: new () => { encode(text: string): Uint8Array }
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string }

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** The header is JSON, so that a later release can add to it. */
export const encodeAuditHeader = (header: AuditHeader): Uint8Array =>
  encoder.encode(JSON.stringify(header))

/**
 * Returns null for a malformed header. Metadata does not depend on headers, so a bad one must not
 * stop a node.
 */
export function decodeAuditHeader(bytes: Uint8Array): AuditHeader | null {
  if (bytes.length === 0) return null
  try {
    const header = JSON.parse(decoder.decode(bytes)) as Partial<AuditHeader> | null
    return [header?.time, header?.node, header?.epoch].every(Number.isFinite)
      ? (header as AuditHeader)
      : null
  } catch {
    return null
  }
}
