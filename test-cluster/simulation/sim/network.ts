import type { NodeId, Prng } from '@trimaran/common'
import type { Message } from '@trimaran/raft'
import { decodeEnvelope, type Keepalive, type Lane } from '@trimaran/server/testing'
import { NarrowEnd } from './network-bandwidth.ts'
import type { SimLinks } from './network-links.ts'
import type { Owner, World } from './world.ts'

/** Linux adds this to the round-trip time to get the first retransmission timeout. */
const retransmissionMinUs = 200_000

export interface NetworkProfile {
  readonly delayMinUs: number
  readonly delayMaxUs: number
  /**
   * One in this many frames is delayed by up to `lateMaxUs`, with those behind it. 0 disables this.
   */
  readonly lateOneIn: number
  readonly lateMaxUs: number
  /**
   * One in this many frames is dropped without breaking the link, as by a full queue. 0 disables
   * this.
   */
  readonly lossOneIn: number
  /** One in this many quorum messages is duplicated. 0 disables this. */
  readonly repeatOneIn: number
  /** The bandwidth in each direction. Unlimited by default. */
  readonly bytesPerMs?: number | undefined
  /** Added between nodes, but not for clients. */
  readonly roundTripUs?: number | undefined
  /**
   * After a partition, a connection resumes only at its next retransmission, and these back off
   * exponentially.
   */
  readonly hasRetransmissionBackoff?: boolean | undefined
}

/**
 * A process on the network. A `dead` one refuses connections; a `vanished` one does not respond.
 */
export interface Host {
  readonly nodeId: NodeId
  readonly owner: Owner
  state: 'alive' | 'dead' | 'vanished'
  links: SimLinks | null
}

/** Notifies the checkers of quorum messages. */
export interface QuorumWatch {
  sending(from: NodeId, to: NodeId, message: Message): void
  delivered(from: NodeId, to: NodeId, message: Message): void
  partDelivered(from: NodeId, to: NodeId): void
  /** Called when records arrive after a transfer that took longer than the fetch timeout. */
  slowRecordsArrived(): void
}

interface Item {
  /** Rate-limited links carry a `message`: a frame, part of a frame, or a flow control receipt. */
  readonly kind: 'frame' | 'message' | 'hello' | 'close'
  readonly frame: Uint8Array
  /** The decoded message if the frame belongs to the quorum. */
  readonly message: Message | null
}

const closing: Item = { kind: 'close', frame: new Uint8Array(0), message: null }
const greeting: Item = { ...closing, kind: 'hello' }

/**
 * One direction of a connection. Frames stay in order however long they are delayed. During a
 * network partition they are buffered here, as in a socket buffer.
 */
class Pipe {
  readonly from: End
  readonly to: End
  lastAtUs = 0
  held: Item[] = []
  heldSinceUs = 0

  constructor(from: End, to: End) {
    this.from = from
    this.to = to
  }
}

/** One side's view of a connection. */
export class End {
  readonly host: Host
  readonly incarnation: number
  isOpen = true
  peer!: End
  out!: Pipe
  /** Set when the link is established, which is before any message arrives. */
  keepalive!: Keepalive
  narrow: NarrowEnd | null = null
  /** Called on the dialing side when the peer's hello arrives. */
  greeted: ((end: End) => void) | null = null

  constructor(host: Host) {
    this.host = host
    this.incarnation = host.owner.incarnation
  }
}

function connect(a: Host, b: Host): [End, End] {
  const ends: [End, End] = [new End(a), new End(b)]
  const [one, other] = ends
  one.peer = other
  other.peer = one
  one.out = new Pipe(one, other)
  other.out = new Pipe(other, one)
  return ends
}

/** A connection attempt. Abandoning it must close any connection that the peer has accepted. */
export interface Dial {
  readonly from: Host
  readonly to: NodeId
  readonly accepted: (end: End) => void
  readonly refused: () => void
  end: End | null
  isOver: boolean
}

/** The network between the nodes: reachability, latency and loss. */
export class SimNetwork {
  readonly world: World
  readonly watch: QuorumWatch
  readonly hosts = new Map<NodeId, Host>()
  readonly counts = { frames: 0, lost: 0, repeated: 0, late: 0, broken: 0, gone: 0 }
  profile: NetworkProfile
  /** The delays of the links that are slow at the moment, by `from→to`. */
  readonly #slowUs = new Map<string, number>()
  readonly #blocked = new Set<string>()
  /** The nodes whose firewall resets inter-node connections. */
  readonly #rejecting = new Set<NodeId>()
  readonly #random: Prng
  readonly #ends = new Set<End>()
  /** Pipes with buffered frames. */
  readonly #stalled = new Set<Pipe>()
  #connections = 0

  constructor(options: {
    readonly world: World
    readonly random: Prng
    readonly profile: NetworkProfile
    readonly watch: QuorumWatch
  }) {
    this.world = options.world
    this.#random = options.random
    this.profile = options.profile
    this.watch = options.watch
  }

  nextConnectionId(): number {
    return ++this.#connections
  }

  addHost(nodeId: NodeId, owner: Owner): Host {
    const host: Host = { nodeId, owner, state: 'dead', links: null }
    this.hosts.set(nodeId, host)
    return host
  }

  isBlocked(from: number | string, to: number | string): boolean {
    // Avoid building the key in the common case that nothing is blocked.
    return this.#blocked.size > 0 && this.#blocked.has(`${from}→${to}`)
  }

  /** True if no fault blocks or delays the frames between two nodes, in either direction. */
  isWorking(a: NodeId, b: NodeId): boolean {
    if (this.#rejecting.has(a) || this.#rejecting.has(b)) return false
    for (const key of [`${a}→${b}`, `${b}→${a}`])
      if (this.#blocked.has(key) || this.#slowUs.has(key)) return false
    return ![...this.#stalled].some(({ from, to }) =>
      [from, to].every(({ host }) => host.nodeId === a || host.nodeId === b),
    )
  }

  block(from: number | string, to: number | string): void {
    this.#blocked.add(`${from}→${to}`)
  }

  slow(from: number, to: number, byUs: number): void {
    if (byUs > 0) this.#slowUs.set(`${from}→${to}`, byUs)
    else this.#slowUs.delete(`${from}→${to}`)
  }

  /**
   * Ends all partitions and delays. Buffered frames arrive in a burst, unless their connection
   * broke.
   */
  heal(): void {
    this.#blocked.clear()
    this.#slowUs.clear()
    this.#rejecting.clear()
    for (const pipe of Array.from(this.#stalled)) this.#release(pipe)
  }

  unblock(from: number | string, to: number | string): void {
    this.#blocked.delete(`${from}→${to}`)
    for (const pipe of Array.from(this.#stalled)) {
      if (pipe.from.host.nodeId === from && pipe.to.host.nodeId === to) this.#release(pipe)
    }
  }

  /** Breaks all connections between the two nodes and notifies both. */
  breakLink(a: NodeId, b: NodeId): void {
    for (const end of Array.from(this.#ends)) {
      if (!end.isOpen || end.host.nodeId !== a || end.peer.host.nodeId !== b) continue
      this.counts.broken++
      this.push(end.out, closing)
      this.push(end.peer.out, closing)
    }
  }

  /** Resets a live node's connections, and refuses new ones until the result is called. */
  reject(nodeId: NodeId): () => void {
    this.#rejecting.add(nodeId)
    for (const other of this.hosts.keys()) this.breakLink(nodeId, other)
    return () => this.#rejecting.delete(nodeId)
  }

  /** The kernel closes a dead process's connections. A machine that lost power sends nothing. */
  died(host: Host, how: 'dead' | 'vanished'): void {
    host.state = how
    host.links = null
    for (const end of Array.from(this.#ends)) {
      if (end.host !== host) continue
      end.isOpen = false
      this.#ends.delete(end)
      this.#stalled.delete(end.peer.out)
      if (how === 'dead') this.push(end.out, closing)
    }
  }

  dial(dial: Dial): void {
    const { from, to, refused } = dial
    const target = this.hosts.get(to)
    const { world } = this
    const { incarnation } = from.owner
    if (target === undefined || this.isBlocked(from.nodeId, to)) return
    // The dialing process may have restarted since, in which case the connection no longer exists.
    const isGone = (): boolean => from.owner.incarnation !== incarnation
    const isRejected = (): boolean => this.#rejecting.has(to) || this.#rejecting.has(from.nodeId)
    world.after(this.delayUs(from.nodeId, to), world.outside, () => {
      if (target.state === 'vanished' || isGone()) return
      if (target.state === 'dead' || isRejected()) {
        if (this.isBlocked(to, from.nodeId)) return
        world.after(this.delayUs(to, from.nodeId), from.owner, refused)
        return
      }
      // The hello is sent by the process, not the kernel, so a paused process does not respond.
      // The TCP and HTTP/2 handshakes take a round trip each.
      world.after(2 * (this.profile.roundTripUs ?? 0), target.owner, () => {
        if (!isGone() && !isRejected()) this.#accept(dial, target)
      })
    })
  }

  #accept(dial: Dial, target: Host): void {
    const { from } = dial
    const [mine, theirs] = connect(from, target)
    for (const end of [mine, theirs]) end.narrow = this.#narrow(end)
    this.#ends.add(mine)
    this.#ends.add(theirs)
    mine.greeted = dial.accepted
    // The hello goes into the stream before any frame from that side.
    this.push(theirs.out, greeting)
    target.links?.established(from.nodeId, theirs)
    if (dial.isOver) this.close(mine)
    else dial.end = mine
  }

  #narrow(end: End): NarrowEnd | null {
    const { bytesPerMs } = this.profile
    if (bytesPerMs === undefined) return null
    const remoteId = end.peer.host.nodeId
    return new NarrowEnd(this.world, bytesPerMs, {
      write: (frame, waitUs) => {
        if (end.isOpen) this.push(end.out, { kind: 'message', frame, message: null }, waitUs)
      },
      quorumFrameMoved: direction => {
        if (direction === 'outgoing') this.watch.partDelivered(end.host.nodeId, remoteId)
        end.host.links?.moved(remoteId, end, direction)
      },
      slowRecordsArrived: () => this.watch.slowRecordsArrived(),
    })
  }

  delayUs(from: number | string, to: number | string): number {
    const { delayMinUs, delayMaxUs, lateOneIn, lateMaxUs, roundTripUs = 0 } = this.profile
    let delayUs = this.#random.between(delayMinUs, delayMaxUs)
    if (typeof from === 'number' && typeof to === 'number') delayUs += roundTripUs / 2
    if (lateOneIn > 0 && this.#random.chance(1, lateOneIn)) {
      this.counts.late++
      delayUs += this.#random.between(0, lateMaxUs)
    }
    return this.#slowUs.size === 0 ? delayUs : delayUs + (this.#slowUs.get(`${from}→${to}`) ?? 0)
  }

  send(end: End, frame: Uint8Array, lane: Lane): void {
    const { lossOneIn, repeatOneIn } = this.profile
    const from = end.host.nodeId
    const to = end.peer.host.nodeId
    this.counts.frames++
    const message = decodeQuorumMessage(frame)
    if (message !== null) this.watch.sending(from, to, message)
    if (lossOneIn > 0 && this.#random.chance(1, lossOneIn)) {
      this.counts.lost++
      return
    }
    const carry = (): void => {
      if (end.narrow === null) this.push(end.out, { kind: 'frame', frame, message })
      else end.narrow.framing.send([frame], lane)
    }
    carry()
    if (message === null || repeatOneIn === 0 || !this.#random.chance(1, repeatOneIn)) return
    this.counts.repeated++
    carry()
  }

  /** Sends a keepalive message, which bypasses the lanes. */
  sendUnframed(end: End, frame: Uint8Array): void {
    this.push(end.out, { kind: 'message', frame, message: null })
  }

  push(pipe: Pipe, item: Item, waitUs = 0): void {
    const { from, to } = pipe
    const remoteId = from.host.nodeId
    const delayUs = this.delayUs(remoteId, to.host.nodeId)
    if (to.incarnation !== to.host.owner.incarnation) {
      // The peer process is gone. Its kernel responds with a reset, unless the machine lost power.
      if (item.kind === 'close' || to.host.state === 'vanished') return
      if (from.isOpen) this.push(to.out, closing)
      return
    }
    pipe.lastAtUs = Math.max(pipe.lastAtUs + 1, this.world.nowUs + waitUs + delayUs)
    this.world.at(pipe.lastAtUs, to.host.owner, () => {
      const isBlocked = this.isBlocked(remoteId, to.host.nodeId)
      if (pipe.held.length > 0 || isBlocked) {
        if (pipe.held.length === 0) pipe.heldSinceUs = this.world.nowUs
        pipe.held.push(item)
        this.#stalled.add(pipe)
      } else this.#deliver(pipe, item)
    })
  }

  close(end: End): void {
    if (!end.isOpen) return
    end.isOpen = false
    this.#ends.delete(end)
    this.push(end.out, closing)
  }

  #deliver({ from, to }: Pipe, item: Item): void {
    if (!to.isOpen) return
    const remoteId = from.host.nodeId
    if (item.kind === 'close') {
      to.isOpen = false
      this.#ends.delete(to)
      to.host.links?.closed(remoteId, to)
      return
    }
    if (item.kind === 'hello') {
      to.greeted?.(to)
      return
    }
    if (to.keepalive.receive(item.frame)) return
    this.world.note(item.frame.length)
    const frame = to.narrow === null ? item.frame : to.narrow.receive(item.frame)
    if (frame === null) return
    const message = item.kind === 'frame' ? item.message : decodeQuorumMessage(frame)
    if (message !== null) this.watch.delivered(remoteId, to.host.nodeId, message)
    to.host.links?.received(remoteId, to, frame)
  }

  #resumeDelayUs({ from, to, heldSinceUs }: Pipe): number {
    const { hasRetransmissionBackoff = false, roundTripUs = 0 } = this.profile
    if (!hasRetransmissionBackoff) return this.delayUs(from.host.nodeId, to.host.nodeId)
    let atUs = heldSinceUs
    for (
      let timeoutUs = retransmissionMinUs + roundTripUs;
      atUs <= this.world.nowUs;
      timeoutUs *= 2
    )
      atUs += timeoutUs
    return atUs - this.world.nowUs
  }

  /** Delivers the buffered frames in order. New frames queue up behind them. */
  #release(pipe: Pipe, delayUs = this.#resumeDelayUs(pipe)): void {
    if (pipe.held.length === 0) {
      this.#stalled.delete(pipe)
      return
    }
    const { from, to } = pipe
    this.world.after(delayUs, to.host.owner, () => {
      const item = pipe.held[0]
      if (item === undefined || this.isBlocked(from.host.nodeId, to.host.nodeId)) return
      pipe.held.shift()
      this.#deliver(pipe, item)
      this.#release(pipe, 1)
    })
  }

  /** Describes every link, one per line, to help diagnose a liveness failure. */
  picture(): string {
    const lines: string[] = []
    for (const { nodeId, links } of this.hosts.values()) {
      for (const line of links?.picture() ?? []) lines.push(`link ${nodeId}→${line}`)
    }
    return lines.join('\n')
  }
}

/** A quorum message is field 2 of the envelope, length-delimited. */
function decodeQuorumMessage(frame: Uint8Array): Message | null {
  const envelope = frame[0] === 0x12 ? decodeEnvelope(frame) : null
  return envelope?.kind === 'quorum' ? envelope.message : null
}
