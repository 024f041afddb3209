/**
 * The inputs of the Raft core, which does no I/O, and the effects that it returns for `RaftDriver`
 * to perform.
 */
import { assert } from '@trimaran/common'
import type { NodeId, Offset, QuorumEpoch, VoterChange } from '@trimaran/common'
import type { Entry, Message } from './messages.ts'
import type { CommittedEntry, DurableVote, QuorumWrite, Snapshot } from './ports.ts'

export type Input =
  | { readonly kind: 'start' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
  | { readonly kind: 'propose'; readonly payloads: readonly Uint8Array[] }
  | { readonly kind: 'forgetObserver'; readonly nodeId: NodeId }
  | { readonly kind: 'changeVoters'; readonly change: VoterChange }
  /** This write and all earlier ones are durable. */
  | { readonly kind: 'persisted'; readonly writeId: number }
  /** The connection to the peer broke. */
  | { readonly kind: 'peerDisconnected'; readonly nodeId: NodeId }
  /**
   * The peer has been unresponsive for much longer than usual, although its connection is still
   * open.
   */
  | { readonly kind: 'peerUnresponsive'; readonly nodeId: NodeId }
  | { readonly kind: 'peerReachable'; readonly nodeId: NodeId }
  /** The peer rejected the connection because it has a different cluster id. */
  | { readonly kind: 'peerOfOtherCluster'; readonly nodeId: NodeId }
  /** The first DNS lookup of this node's or a peer's host name is in progress. */
  | { readonly kind: 'dnsLookupPending'; readonly nodeId: NodeId }
  /** Part of a large message was received from the peer or delivered to it. */
  | { readonly kind: 'partReceived' | 'partDelivered'; readonly nodeId: NodeId }
  | { readonly kind: 'saveSnapshot'; readonly state: Uint8Array; readonly endOffset: Offset }
  | { readonly kind: 'beginSnapshotLoad' | 'endSnapshotLoad' }
  | { readonly kind: 'resign' }
  | { readonly kind: 'deadline' }

export interface Envelope {
  readonly to: NodeId
  readonly message: Message
}

/** Notifications for the listener, which receives them in order. */
export type Notice =
  | {
      readonly kind: 'committed'
      readonly entries: readonly CommittedEntry[]
      readonly endOffset: Offset
    }
  | { readonly kind: 'snapshotLoaded'; readonly snapshot: Snapshot }
  | { readonly kind: 'leading'; readonly epoch: QuorumEpoch }
  | { readonly kind: 'resigned'; readonly epoch: QuorumEpoch }
  | {
      readonly kind: 'leaderChanged'
      readonly epoch: QuorumEpoch
      readonly leaderId: NodeId | null
    }

/** The effects of one step, which the driver must execute. */
export interface Effects {
  /** Messages to send immediately. */
  readonly send: readonly Envelope[]
  readonly write: { readonly id: number; readonly content: QuorumWrite } | null
  /** Messages to send only once `write` and every earlier write are durable. */
  readonly sendAfterWrite: readonly Envelope[]
  readonly notices: readonly Notice[]
}

/** Collects the effects of one step. All durable changes of a step become one write. */
export class Outbox {
  #send: Envelope[] = []
  #sendAfterWrite: Envelope[] = []
  #notices: Notice[] = []
  #vote: DurableVote | undefined
  #truncateTo: Offset | undefined
  #append: { baseOffset: Offset; entries: Entry[] } | undefined
  #snapshot: Snapshot | undefined

  send(to: NodeId, message: Message): void {
    this.#send.push({ to, message })
  }

  sendAfterWrite(to: NodeId, message: Message): void {
    this.#sendAfterWrite.push({ to, message })
  }

  notice(notice: Notice): void {
    this.#notices.push(notice)
  }

  persistVote(vote: DurableVote): void {
    this.#vote = vote
  }

  append(offset: Offset, entry: Entry): void {
    this.#append ??= { baseOffset: offset, entries: [] }
    this.#append.entries.push(entry)
  }

  truncate(offset: Offset): void {
    assert(this.#append === undefined, 'cannot truncate after an append in the same step')
    this.#truncateTo = Math.min(this.#truncateTo ?? offset, offset)
  }

  saveSnapshot(snapshot: Snapshot): void {
    this.#snapshot = snapshot
  }

  /**
   * Returns the effects of the step and empties the outbox. `write` is null if nothing durable has
   * changed.
   */
  take(writeId: number): Effects {
    const content: QuorumWrite = {
      ...(this.#vote && { vote: this.#vote }),
      ...(this.#truncateTo !== undefined && { truncateTo: this.#truncateTo }),
      ...(this.#append && { append: this.#append }),
      ...(this.#snapshot && { snapshot: this.#snapshot }),
    }
    const dirty =
      this.#vote !== undefined ||
      this.#truncateTo !== undefined ||
      this.#append !== undefined ||
      this.#snapshot !== undefined
    const effects: Effects = {
      send: this.#send,
      write: dirty ? { id: writeId, content } : null,
      sendAfterWrite: this.#sendAfterWrite,
      notices: this.#notices,
    }
    this.#send = []
    this.#sendAfterWrite = []
    this.#notices = []
    this.#vote = this.#truncateTo = this.#append = this.#snapshot = undefined
    return effects
  }
}
