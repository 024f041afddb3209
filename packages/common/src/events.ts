/**
 * The events of a cluster's journal. An event holds facts; sentences are made on reading. Its JSON is a promised format
 * (docs/internals/journal.md): kinds and facts may be added, and none changes its meaning.
 */
import type { NodeId } from './ids.ts'
import type { LocalFacts } from './local-events.ts'
import type { ReplicatedFacts } from './replicated-events.ts'

/** `m<offset>.<n>` for an event that every node derives from the metadata log, `<node>.<incarnation>.<n>` for one of a node's own. */
export type EventId = string

/** The first and the last number of a run of partitions. */
export type PartitionRange = readonly [first: number, last: number]

export interface TopicPartitions {
  readonly name: string
  /** Missing if the event is about the whole topic. */
  readonly partitions?: readonly PartitionRange[]
}

/** What an event concerns. Readers filter by it, and so do ACLs: facts name no topic, group or transactional id. */
export interface About {
  readonly nodes?: readonly NodeId[]
  readonly topics?: readonly TopicPartitions[]
  readonly group?: string
  readonly transactionalId?: string
}

/** The price of an event. */
export interface Cost {
  /** How long something could not be used: a partition or the quorum without a leader, a group in a rebalance. */
  readonly pauseMs?: number
  readonly lostRecords?: number
  readonly refusedRequests?: number
}

/** A chaos run and the lab add what they do to a node. No node's journal has these. */
interface FaultFacts {
  'fault.injected': { readonly tool: 'chaos' | 'lab'; readonly action: string }
  'fault.ended': FaultFacts['fault.injected']
}

export interface EventFacts extends ReplicatedFacts, LocalFacts, FaultFacts {}

export type EventKind = keyof EventFacts

export interface EventOf<Kind extends EventKind> {
  readonly v: 1
  readonly id: EventId
  /** Milliseconds since 1970, by the clock of the node that decided or saw it. */
  readonly time: number
  /** The node that decided or saw it. */
  readonly node: NodeId
  readonly kind: Kind
  readonly about: About
  /** Null if nothing in the cluster caused it, or if the cause is not known. */
  readonly cause: EventId | null
  /** Whether the code knew the cause when it acted, or the cause is inferred. */
  readonly certainty: 'known' | 'probable'
  /** The principal that asked for it, or null if the cluster acted by itself. */
  readonly by: string | null
  readonly facts: EventFacts[Kind]
  readonly cost: Cost
  /** The event went on or was repeated until then. Its facts are the last ones, and its cost is the sum. */
  readonly lastTime?: number
  /** How often it happened, if repeats are folded into it. */
  readonly count?: number
}

/** An event of a cluster's journal. Its `kind` says which `facts` it has. */
export type ClusterEvent = { [Kind in EventKind]: EventOf<Kind> }[EventKind]

/** What the code knows at the moment of its decision. The node's journal adds the rest. */
export type NewEvent = {
  [Kind in keyof LocalFacts]: Pick<EventOf<Kind>, 'kind' | 'about' | 'facts'> &
    Partial<Pick<EventOf<Kind>, 'cause' | 'certainty' | 'by' | 'cost'>>
}[keyof LocalFacts] & {
  /** This is no new event: its partitions and its cost are added to that one. */
  readonly continues?: EventId
  /** Further fields for the log's line, such as an error or a path. The journal does not keep them. */
  readonly details?: Readonly<Record<string, unknown>>
}

/** The port to a node's journal. It never throws and never waits. The id can be the cause of a later event. */
export type Tell = (event: NewEvent) => EventId
