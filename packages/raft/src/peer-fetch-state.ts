import type { NodeId } from '@trimaran/common'
import { peerFetchDelayMs } from './limits.ts'
import type { Message } from './messages.ts'
import type { SnapshotDownload } from './roles.ts'

/**
 * Peer fetches have negative ids. A peer echoes the id in its `notLeader` response, which makes
 * that recognizable too: the leader that it names must not end a pre-vote.
 */
export const isPeerFetchId = (fetchId: number): boolean => fetchId < 0

/**
 * The state of `peer-fetch.ts`. It outlives the follower role, which a node without contact to the
 * leader leaves for each pre-vote or leader query.
 */
export class PeerFetchState {
  /** When the next request is due, or the pending one times out. */
  dueAtMs = Infinity
  pending: { readonly peerId: NodeId; readonly fetchId: number } | null = null
  /** A response that arrived during a pre-vote or a leader query. */
  deferred: Extract<Message, { kind: 'fetchResponse' | 'fetchSnapshotResponse' }> | null = null
  download: SnapshotDownload | null = null
  #lastFetchId = 0
  #switchCount = 0

  /** Called for a new leader and for each of its responses, which outdate those of a peer. */
  reset(nowMs: number): void {
    this.dueAtMs = nowMs + peerFetchDelayMs
    this.pending = null
    this.deferred = null
    this.download = null
  }

  selectPeer(peerIds: readonly NodeId[]): NodeId | undefined {
    return peerIds[this.#switchCount % Math.max(1, peerIds.length)]
  }

  /** Two nodes may encode the same snapshot differently, so a download starts over. */
  switchPeer(): void {
    this.#switchCount++
    this.pending = null
    this.download = null
  }

  /** Returns the fetch id. */
  startRequest(peerId: NodeId): number {
    this.pending = { peerId, fetchId: --this.#lastFetchId }
    return this.pending.fetchId
  }
}
