import type { NodeId, Uuid } from './ids.ts'

export interface HostPort {
  readonly host: string
  readonly port: number
}

/** True for a wildcard bind address, which clients cannot connect to. */
export const isWildcardHost = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host)

/**
 * A member of the metadata quorum. A node with a wiped disk has a new directory id, and so is a
 * different voter (KIP-853).
 */
export interface Voter extends HostPort {
  readonly nodeId: NodeId
  /** Null for a statically configured voter that has not reported its directory id yet. */
  readonly directoryId: Uuid | null
}

/**
 * A voter change requested by an operator (KIP-853). `directoryId` is null if the voter never
 * reported it.
 */
export type VoterChange =
  | { readonly kind: 'add'; readonly voter: Voter }
  | { readonly kind: 'remove'; readonly nodeId: NodeId; readonly directoryId: Uuid | null }

/** Why a voter change was rejected. */
export type VoterChangeError =
  /** This node is not the leader, or has not committed an entry in its epoch yet. */
  | 'notLeading'
  /** Another change is not committed yet. */
  | 'changePending'
  /** A voter has this node id already. */
  | 'duplicate'
  /** No voter has this id and this directory. */
  | 'notFound'
  /** No replica with this id and directory is fetching. */
  | 'notFetching'
  /** The replica has not caught up within the fetch timeout. */
  | 'lagging'
  /** No voter would be left. */
  | 'lastVoter'
  /** Too few of the remaining voters are reachable to commit anything, including this change. */
  | 'noMajority'
