import { type Clock, concatBytes, type NodeId } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import type { PeerAddress, PeerLinks, PeerReceiver } from '@trimaran/server'
import {
  dialTimeoutMs,
  Keepalive,
  latestTransfer,
  LinkTiming,
  PeerConnection,
} from '@trimaran/server/testing'
import type { Direction, Lane, LinkQuality, LinkStatus, Transfer } from '@trimaran/server/testing'
import type { Dial, End, Host, SimNetwork } from './network.ts'

interface Peer {
  readonly nodeId: NodeId
  readonly connection: PeerConnection<End>
  isKnown: boolean
  dialing: Dial | null
}

/** The links of one process, with the keepalives, redials and timeouts of production. */
export class SimLinks implements PeerLinks {
  readonly #network: SimNetwork
  readonly #host: Host
  readonly #clock: Clock
  readonly #timing: LinkTiming
  readonly #peers = new Map<NodeId, Peer>()
  #receiver: PeerReceiver | null = null

  constructor(
    network: SimNetwork,
    host: Host,
    clock: Clock,
    properties: ReadonlyMap<string, string>,
  ) {
    this.#network = network
    this.#host = host
    this.#clock = clock
    this.#timing = new LinkTiming(new Settings(properties))
  }

  start(receiver: PeerReceiver): void {
    this.#receiver = {
      ...receiver,
      gone: (...loss) => {
        this.#network.counts.gone++
        receiver.gone(...loss)
      },
    }
    this.#host.state = 'alive'
    this.#host.links = this
  }

  learn({ nodeId }: PeerAddress): void {
    if (nodeId !== this.#host.nodeId) this.#peer(nodeId).isKnown = true
  }

  send(to: NodeId, frame: readonly Uint8Array[], lane: Lane = 'quorum'): boolean {
    const end = this.#peer(to).connection.use()
    if (end !== undefined) this.#network.send(end, concatBytes(frame), lane)
    return end !== undefined
  }

  transfer(peer: NodeId, lane: Lane, direction: Direction): Transfer | null {
    const framings = this.#peer(peer).connection.links.flatMap(
      ({ narrow }) => narrow?.framing ?? [],
    )
    return latestTransfer(framings, lane, direction)
  }

  qualityOf(peer: NodeId): LinkQuality | null {
    const end = this.#peer(peer).connection.links.at(-1)
    if (end === undefined) return null
    const incarnationId = `${peer}.${end.peer.incarnation}`
    return { incarnationId, isBelowOwnSecurity: false }
  }

  statuses(): readonly LinkStatus[] {
    return [...this.#peers.values()].flatMap(({ connection }) => connection.status ?? [])
  }

  moved(peer: NodeId, end: End, direction: Direction): void {
    if (this.has(peer, end)) this.#receiver?.quorumFrameMoved?.(peer, direction)
  }

  received(from: NodeId, end: End, frame: Uint8Array): void {
    if (this.has(from, end)) this.#receiver?.frame(from, frame)
  }

  picture(): string[] {
    return [...this.#peers.values()].map(({ nodeId, connection, dialing }) => {
      const descriptions = connection.links.map(({ isOpen, peer, out }) => {
        const remoteState =
          peer.host.links?.has(this.#host.nodeId, peer) === true ? 'used' : 'unused'
        return `${isOpen ? 'open' : 'closed'}/${peer.isOpen ? 'open' : 'closed'} (${remoteState} there, ${out.held.length} held)`
      })
      return `${nodeId} ${descriptions.join(', ') || 'none'}${dialing === null ? '' : ' dialing'}`
    })
  }

  has(from: NodeId, end: End): boolean {
    return this.#peer(from).connection.links.includes(end)
  }

  closed(from: NodeId, end: End): void {
    this.#peer(from).connection.remove(end)
  }

  established(from: NodeId, end: End): void {
    const peer = this.#peer(from)
    const isFirst = peer.connection.links.length === 0
    peer.isKnown = true
    end.keepalive = new Keepalive({
      clock: this.#clock,
      timing: this.#timing,
      write: message => this.#network.sendUnframed(end, concatBytes(message)),
      timedOut: () => {
        this.#network.counts.broken++
        this.#close(end)
      },
    })
    peer.connection.add(end, other => other.peer.incarnation !== end.peer.incarnation)
    if (isFirst) this.#receiver?.reachable(from)
  }

  #close(end: End): void {
    this.#network.close(end)
    this.closed(end.peer.host.nodeId, end)
  }

  #dial(peer: Peer): void {
    if (!peer.isKnown || peer.dialing !== null) return
    const finish = (): boolean => {
      if (peer.dialing !== dial) return false
      peer.dialing = null
      dial.isOver = true
      return true
    }
    const fail = (failure: 'refused' | 'other'): void => {
      if (!finish()) return
      if (dial.end !== null) this.#network.close(dial.end)
      peer.connection.onDialFailed(failure)
    }
    const dial: Dial = {
      from: this.#host,
      to: peer.nodeId,
      accepted: end => {
        if (finish()) this.established(peer.nodeId, end)
      },
      refused: () => fail('refused'),
      end: null,
      isOver: false,
    }
    peer.dialing = dial
    const timeoutUs = dialTimeoutMs(peer.connection.roundTripMs) * 1000
    this.#network.world.after(timeoutUs, this.#host.owner, () => fail('other'))
    this.#network.dial(dial)
  }

  #peer(nodeId: NodeId): Peer {
    let peer = this.#peers.get(nodeId)
    if (peer === undefined) {
      const connection = new PeerConnection<End>(nodeId, {
        clock: this.#clock,
        receiver: () => this.#receiver,
        dial: () => this.#dial(this.#peer(nodeId)),
        close: end => this.#close(end),
      })
      peer = { nodeId, connection, isKnown: false, dialing: null }
      this.#peers.set(nodeId, peer)
    }
    return peer
  }
}
