import type { NodeId, Uuid } from './ids.ts'

export interface HostPort {
  readonly host: string
  readonly port: number
}

/** The host of a listener on every address of its machine. No client can connect to it by that name. */
export const isEveryInterface = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host)

/** A member of the metadata quorum. A wiped disk is another voter: its directory id differs (KIP-853). */
export interface Voter extends HostPort {
  readonly nodeId: NodeId
  /** This is null until the node has told it: until then, only the configuration names this voter. */
  readonly directoryId: Uuid | null
}

/** A change that an operator asks for (KIP-853). `directoryId` is null if the voter has never told it. */
export type VoterChange =
  | { readonly kind: 'add'; readonly voter: Voter }
  | { readonly kind: 'remove'; readonly nodeId: NodeId; readonly directoryId: Uuid | null }

export type VoterRefusal =
  /** This node does not lead, or has not committed anything in its epoch yet. */
  | 'notLeading'
  /** Another change is not committed yet. */
  | 'changePending'
  /** A voter has this node id already. */
  | 'duplicate'
  /** No voter has this id and this directory. */
  | 'notFound'
  /** No replica with this id and this directory fetches. */
  | 'notFetching'
  /** The replica has not caught up within the fetch timeout. */
  | 'lagging'
  /** No voter would be left. */
  | 'lastVoter'
  /** Too few of the remaining voters are heard. Nothing would be committed any more, this change included. */
  | 'noMajority'
