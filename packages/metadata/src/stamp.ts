import type {
  EventId,
  EventOf,
  NodeId,
  Offset,
  PartitionReason,
  QuorumEpoch,
  ReplicatedFacts,
} from '@trimaran/common'
import type { Asker } from './asker.ts'

/**
 * The controller puts a stamp in front of the records of every entry: when it decided, why, and for whom. From stamps and
 * records every node derives the same events. A stamp changes no metadata. It travels in a tagged field of a `noOp` record,
 * which earlier releases skip.
 */
export interface Stamp {
  readonly time: number
  readonly node: NodeId
  readonly epoch: QuorumEpoch
  readonly asker?: Asker
  /** What no record shows, such as a lost node. The event at index n has the id `m<offset>.<n>`. */
  readonly events?: readonly StampedEvent[]
  readonly motives?: readonly Motive[]
  /** The index in `motives` for each record. Without it, all records have the first. */
  readonly motiveOf?: readonly number[]
  /** In the later entries of a change, the offset of its first. */
  readonly first?: Offset
  /** The change goes on in a later entry, and its records become events with the last. */
  readonly goesOn?: true
}

/** An event without what its stamp says. */
export type StampedEvent = {
  [Kind in keyof ReplicatedFacts]: Pick<EventOf<Kind>, 'kind' | 'about' | 'facts'> &
    Partial<Pick<EventOf<Kind>, 'time' | 'cause' | 'certainty' | 'by' | 'cost'>>
}[keyof ReplicatedFacts]

/** Why a record was written. */
export interface Motive {
  readonly reason?: PartitionReason
  readonly cause?: EventId | null
  readonly certainty?: 'known' | 'probable'
  /** The time at which the node that led was lost. */
  readonly lostAt?: number
}

export const replicatedEventId = (offset: Offset, index: number): EventId => `m${offset}.${index}`

/** The core has the types of neither Node nor a browser, and both have these. */
declare const TextEncoder: new () => { encode(text: string): Uint8Array }
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string }

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** A stamp is JSON, so that a later release can add to it. */
export const encodeStamp = (stamp: Stamp): Uint8Array => encoder.encode(JSON.stringify(stamp))

/** Returns null for bytes that are no stamp: the metadata does not depend on it, so it never stops a node. */
export function decodeStamp(bytes: Uint8Array): Stamp | null {
  if (bytes.length === 0) return null
  try {
    const stamp = JSON.parse(decoder.decode(bytes)) as Partial<Stamp> | null
    return [stamp?.time, stamp?.node, stamp?.epoch].every(Number.isFinite) ? (stamp as Stamp) : null
  } catch {
    return null
  }
}
