/**
 * The types of the event journal, each node's on-disk history of cluster events such as elections
 * and ISR changes. An event holds a structured payload (`facts`), from which readers generate the
 * text. The JSON format is stable (docs/internals/journal.md): kinds and facts may be added, but
 * never change their meaning.
 */
import type { NodeId } from '../cluster/ids.ts'
import type { LocalFacts } from './local-events.ts'
import type { ReplicatedFacts } from './replicated-events.ts'

/**
 * `m<offset>.<n>` for a replicated event, derived from the metadata log, or
 * `<node>.<incarnation>.<n>` for a local event.
 */
export type EventId = string

/** An inclusive range of partition numbers. */
export type PartitionRange = readonly [first: number, last: number]

export interface TopicPartitions {
  readonly name: string
  /** Missing if the event is about the whole topic. */
  readonly partitions?: readonly PartitionRange[]
}

/**
 * The resources that an event concerns. Filters and ACLs apply to this field, so facts never name a
 * topic, group or transactional id.
 */
export interface About {
  readonly nodes?: readonly NodeId[]
  readonly topics?: readonly TopicPartitions[]
  readonly group?: string
  readonly transactionalId?: string
}

/** The impact of an event. */
export interface Cost {
  /**
   * How long a resource was unavailable: a partition or quorum without a leader, or a rebalancing
   * group.
   */
  readonly pauseMs?: number
  readonly lostRecords?: number
  /** The number of rejected requests. */
  readonly refusedRequests?: number
}

/**
 * Faults injected by `trimaran chaos` or by `trimaran lab`, a demo cluster. These never appear in a
 * node's journal.
 */
interface FaultFacts {
  'fault.injected': { readonly tool: 'chaos' | 'lab'; readonly action: string }
  'fault.ended': FaultFacts['fault.injected']
}

export interface EventFacts extends ReplicatedFacts, LocalFacts, FaultFacts {}

export type EventKind = keyof EventFacts

export interface EventOf<Kind extends EventKind> {
  readonly v: 1
  readonly id: EventId
  /** Milliseconds since the Unix epoch, by the reporting node's clock. */
  readonly time: number
  /** The node that made the decision or observation. */
  readonly node: NodeId
  readonly kind: Kind
  readonly about: About
  /** Null if nothing in the cluster caused it, or if the cause is not known. */
  readonly cause: EventId | null
  /** `known` if the cause was recorded with the event, `probable` if it was inferred. */
  readonly certainty: 'known' | 'probable'
  /** The principal that requested the change, or null if it was automatic. */
  readonly by: string | null
  readonly facts: EventFacts[Kind]
  readonly cost: Cost
  /**
   * The time of the last repeat or update. The facts are the latest ones, and the cost is the
   * total.
   */
  readonly lastTime?: number
  /** The number of occurrences, if repeats were folded into this event. */
  readonly count?: number
}

/** An event in a cluster's journal. `kind` determines the type of `facts`. */
export type ClusterEvent = { [Kind in EventKind]: EventOf<Kind> }[EventKind]

/** The fields supplied by the code that emits an event. The node's journal adds the rest. */
export type NewEvent = {
  [Kind in keyof LocalFacts]: Pick<EventOf<Kind>, 'kind' | 'about' | 'facts'> &
    Partial<Pick<EventOf<Kind>, 'cause' | 'certainty' | 'by' | 'cost'>>
}[keyof LocalFacts] & {
  /** Adds these partitions and this cost to an earlier event, instead of creating a new one. */
  readonly continues?: EventId
  /**
   * Extra fields for the log line, such as an error or a path. They are not stored in the journal.
   */
  readonly details?: Readonly<Record<string, unknown>>
}

/**
 * Emits an event to the node's journal. Never throws or blocks. The returned id can be used as the
 * cause of a later event.
 */
export type EmitEvent = (event: NewEvent) => EventId
