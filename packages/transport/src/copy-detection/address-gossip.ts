import type { NodeId } from '@trimaran/common'
import type { Hello } from '../rpc/envelope.ts'
import type { PeerAddress } from '../rpc/peer-links.ts'
import type { RestoredCopyGuard } from './copy-guard.ts'

type RepeatHello = (to: NodeId, linkedPeers: readonly PeerAddress[]) => void

/**
 * Spreads current peer addresses by repeating the Hello, the message with which a node identifies
 * itself on a link.
 *
 * A relocated node (one whose data was written at another address) cannot rely on the addresses in
 * its metadata, and its bootstrap servers may lead to only one peer. Each newly connected peer is
 * therefore sent the addresses of the other connected peers. A relocated node also announces each
 * later link, and every node announces a change of its `AddressState`. Nothing is sent to peers
 * that store nothing on disk.
 */
export class AddressGossip {
  readonly #guard: RestoredCopyGuard
  readonly #repeatHello: RepeatHello
  readonly #linked = new Map<NodeId, Hello>()

  constructor(guard: RestoredCopyGuard, repeatHello: RepeatHello) {
    this.#guard = guard
    this.#repeatHello = repeatHello
    guard.onGenerationAdvanced = () => {
      for (const { nodeId, copyDetection } of this.#linked.values())
        if (copyDetection !== null) repeatHello(nodeId, [])
    }
  }

  onHello(hello: Hello): void {
    const guard = this.#guard
    const isNewLink = !this.#linked.has(hello.nodeId)
    const before = guard.state
    this.#linked.set(hello.nodeId, hello)
    guard.onHello(hello)
    const reported = hello.copyDetection?.linkedPeers ?? []
    guard.confirm(reported.filter(({ nodeId }) => !this.#linked.has(nodeId)))
    const hasChanged = guard.state !== before
    if (!isNewLink && !hasChanged) return
    const all = [...this.#linked.values()]
    for (const peer of all) {
      if (peer.copyDetection === null) continue
      if (hasChanged || peer === hello)
        this.#repeatHello(
          peer.nodeId,
          all.filter(each => each !== peer),
        )
      else if (guard.state === 'relocated') this.#repeatHello(peer.nodeId, [hello])
    }
  }

  unlinked(nodeId: NodeId): void {
    this.#linked.delete(nodeId)
  }
}
