import type { Socket } from 'node:net'
import { ClusterError } from '@trimaran/common'
import type { Clock, HostPort, LogEvent, NodeId, Uuid } from '@trimaran/common'
import { GrpcTransport } from './grpc-transport.ts'
import type { LinkStream } from './link-stream.ts'
import { decodeEnvelope, encodeEnvelope, type Hello } from './rpc/envelope.ts'
import { cutFrame, FrameAssembler, frameBytesMax } from './rpc/frame-assembler.ts'
import type { PeerAddress, PeerLinks, PeerReceiver } from './rpc/peer-links.ts'
import { sizeOf } from './rpc/wire.ts'

/** If a stream broke and a dial gets no answer in this time, the peer is gone (docs/decisions.md, 15). */
const goneAfterMs = 200
/** A dial is given up after this: a peer that starts up can be slow without being gone. */
const dialTimeoutMs = 1_000
const redialBackoffMinMs = 20
const redialBackoffMaxMs = 200
/**
 * A pause before the next dial to a peer that has refused the link by name: it is of another cluster, is another node,
 * or is still linked to a former process of this node.
 */
const refusedBackoffMs = 500
/** A peer to which nothing was sent for this long is not dialled again by itself. */
const interestMs = 10_000
/** A stream that sends no hello for this long is closed. */
const helloTimeoutMs = 2_000
/** Interval at which the configured addresses are dialled until any node is linked, and the time limit of each dial. */
const seekIntervalMs = 500
/** Stands for the peer's node id in the hello of a dial that knows only an address. */
const anyNodeId = -1
/** Bytes that may wait for a slow peer: one of the largest frames and ten usual ones. Beyond, frames are dropped. */
const queuedBytesMax = frameBytesMax + 16 * 1024 * 1024

export interface GrpcLinksOptions {
  readonly clock: Clock
  readonly clusterId: string
  readonly nodeId: NodeId
  /** This is new with every start of the process. */
  readonly incarnationId: Uuid
  readonly listen: HostPort
  /** Receives the connections to this port that are not from nodes. */
  readonly clients: (socket: Socket) => void
  /** Where peers dial this node; port 0 means the one that was bound. */
  readonly advertised: HostPort
  /** Where peers are dialled, whatever they advertise: proxies that make links fail on command. */
  readonly detours?: readonly PeerAddress[]
  readonly logEvent: LogEvent
}

interface Link {
  readonly stream: LinkStream
  readonly incarnationId: Uuid
}

interface Peer {
  readonly nodeId: NodeId
  address: PeerAddress | null
  /** The first link is in use; another may exist when both sides dialled at the same time. */
  links: Link[]
  dialing: LinkStream | null
  /** This is true from the break of the last link until a dial has shown whether the peer is gone. */
  suspect: boolean
  backoffMs: number
  wantedUntilMs: number
  cancelRedial: (() => void) | null
  /** Last refusal that was logged, so that each is logged once. */
  refusal: string | null
}

/**
 * Links to peers over gRPC: one long-lived link per pair, of raw envelope frames. Either side may dial; both sides
 * write to the link that came first. The first frame in each direction is a hello; no other frame is looked at before.
 */
export class GrpcLinks implements PeerLinks {
  readonly #options: GrpcLinksOptions
  readonly #transport: GrpcTransport
  readonly #peers = new Map<NodeId, Peer>()
  readonly #anonymous = new Set<LinkStream>()
  #receiver: PeerReceiver | null = null
  #port: number
  #closed = false
  #sought: readonly HostPort[] = []
  #cancelSeek: (() => void) | null = null
  /** The last refusal that was logged while seeking, so that each is logged once. */
  #seekRefusal: string | null = null

  /** Loads gRPC and listens. Frames are accepted after `start`. */
  static async open(options: GrpcLinksOptions): Promise<GrpcLinks> {
    const transport = await GrpcTransport.load()
    const waiting: LinkStream[] = []
    let links: GrpcLinks | undefined
    const accept = (stream: LinkStream): void => {
      if (links === undefined) waiting.push(stream)
      else links.#accept(stream)
    }
    const { clients, logEvent } = options
    const bound = await transport
      .listen(options.listen, { accept, clients, logEvent })
      .catch((error: unknown) => {
        transport.close()
        throw error
      })
    links = new GrpcLinks(options, transport, bound)
    for (const stream of waiting) links.#accept(stream)
    return links
  }

  private constructor(options: GrpcLinksOptions, transport: GrpcTransport, port: number) {
    this.#options = options
    this.#transport = transport
    this.#port = port
  }

  get port(): number {
    return this.#port
  }

  /** Dials the known peers, which are the voters, so that the quorum's first message need not wait for a connection. */
  start(receiver: PeerReceiver): void {
    this.#receiver = receiver
    const wantedUntilMs = this.#options.clock.monotonicMs() + interestMs
    for (const peer of this.#peers.values()) {
      peer.wantedUntilMs = wantedUntilMs
      if (peer.links.length > 0) receiver.reachable(peer.nodeId)
      else this.#dial(peer)
    }
    this.#seekAnybody()
  }

  learn(told: PeerAddress): void {
    if (told.nodeId === this.#options.nodeId) return
    const address = this.#options.detours?.find(({ nodeId }) => nodeId === told.nodeId) ?? told
    const peer = this.#peer(address.nodeId)
    const known = peer.address
    if (known !== null && known.host === address.host && known.port === address.port) return
    peer.address = address
    peer.backoffMs = redialBackoffMinMs
    if (peer.cancelRedial !== null) this.#dial(peer)
  }

  seek(servers: readonly HostPort[]): void {
    const { host, port } = this.#options.advertised
    this.#sought = servers.filter(server => server.host !== host || server.port !== port)
    if (this.#receiver !== null) this.#seekAnybody()
  }

  addressOf(nodeId: NodeId): HostPort | null {
    return this.#peers.get(nodeId)?.address ?? null
  }

  send(to: NodeId, frame: readonly Uint8Array[]): boolean {
    if (this.#closed) return false
    const peer = this.#peer(to)
    peer.wantedUntilMs = this.#options.clock.monotonicMs() + interestMs
    const link = peer.links[0]
    if (link === undefined) {
      if (peer.dialing === null && peer.cancelRedial === null) this.#dial(peer)
      return false
    }
    if (link.stream.queuedBytes > queuedBytesMax || sizeOf(frame) > frameBytesMax) return false
    for (const message of cutFrame(frame)) link.stream.write(message)
    return true
  }

  /** Breaks every link at once and stops listening. To the peers it looks like a killed process. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#cancelSeek?.()
    for (const peer of this.#peers.values()) {
      peer.cancelRedial?.()
      peer.dialing?.destroy()
      for (const { stream } of peer.links) stream.destroy()
    }
    for (const stream of this.#anonymous) stream.destroy()
    this.#transport.close()
  }

  #peer(nodeId: NodeId): Peer {
    let peer = this.#peers.get(nodeId)
    if (peer === undefined) {
      peer = {
        nodeId,
        address: null,
        links: [],
        dialing: null,
        suspect: false,
        backoffMs: redialBackoffMinMs,
        wantedUntilMs: 0,
        cancelRedial: null,
        refusal: null,
      }
      this.#peers.set(nodeId, peer)
    }
    return peer
  }

  #hello(toNodeId: NodeId): readonly Uint8Array[] {
    const { clusterId, nodeId, incarnationId, advertised } = this.#options
    const port = advertised.port === 0 ? this.#port : advertised.port
    return encodeEnvelope({
      kind: 'hello',
      hello: { clusterId, nodeId, incarnationId, host: advertised.host, port, toNodeId },
    })
  }

  #dial(peer: Peer): void {
    peer.cancelRedial?.()
    peer.cancelRedial = null
    if (this.#closed || peer.address === null || peer.dialing !== null) return
    const { clock } = this.#options
    const stream = this.#transport.dial(peer.address.host, peer.address.port)
    peer.dialing = stream
    const startMs = clock.monotonicMs()
    const cancelGone = clock.wakeAt(startMs + goneAfterMs, () => this.#judge(peer))
    const cancelTimeout = clock.wakeAt(startMs + dialTimeoutMs, () => stream.destroy())
    const settled = (): void => {
      cancelGone()
      cancelTimeout()
      if (peer.dialing === stream) peer.dialing = null
    }
    stream.onClose(reason => {
      settled()
      this.#dialFailed(peer, reason)
    })
    this.#firstFrame(stream, hello => {
      settled()
      const objection = this.#objection(hello, peer.nodeId)
      if (objection === null) this.#established(peer, stream, hello)
      else {
        this.#refused(peer, objection)
        stream.destroy()
      }
    })
    stream.write(this.#hello(peer.nodeId))
  }

  #dialFailed(peer: Peer, reason: string | null): void {
    if (this.#closed) return
    this.#options.logEvent('debug', 'dial failed', { peer: peer.nodeId, reason })
    if (reason?.startsWith(refusalPrefix) === true) this.#refused(peer, reason)
    this.#judge(peer)
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    if (peer.links.length > 0 || nowMs > peer.wantedUntilMs || peer.cancelRedial !== null) return
    const waitMs = peer.refusal === null ? peer.backoffMs : refusedBackoffMs
    peer.backoffMs = Math.min(peer.backoffMs * 2, redialBackoffMaxMs)
    peer.cancelRedial = clock.wakeAt(nowMs + waitMs, () => this.#dial(peer))
  }

  /** Reports a peer as gone if its last link broke and the dial after that was refused or not answered in time. */
  #judge(peer: Peer): void {
    if (this.#closed || !peer.suspect || peer.links.length > 0) return
    peer.suspect = false
    this.#options.logEvent('info', 'peer is gone', { peer: peer.nodeId })
    this.#receiver?.gone(peer.nodeId)
  }

  #refused(peer: Peer, reason: string): void {
    if (reason.includes(otherClusterText)) this.#receiver?.ofOtherCluster?.(peer.nodeId)
    if (peer.refusal === reason) return
    peer.refusal = reason
    this.#options.logEvent('warn', 'link refused', { peer: peer.nodeId, reason })
  }

  /** Dials the configured addresses as long as no node is linked. The first node that is linked knows the others. */
  #seekAnybody(): void {
    const isLinked = [...this.#peers.values()].some(({ links }) => links.length > 0)
    if (this.#closed || this.#cancelSeek !== null || this.#sought.length === 0 || isLinked) return
    for (const server of this.#sought) this.#dialServer(server)
    const { clock } = this.#options
    this.#cancelSeek = clock.wakeAt(clock.monotonicMs() + seekIntervalMs, () => {
      this.#cancelSeek = null
      this.#seekAnybody()
    })
  }

  #dialServer({ host, port }: HostPort): void {
    const { clock } = this.#options
    const stream = this.#transport.dial(host, port)
    const cancel = clock.wakeAt(clock.monotonicMs() + seekIntervalMs, () => stream.destroy())
    stream.onClose(reason => {
      cancel()
      if (reason?.startsWith(refusalPrefix) !== true || this.#seekRefusal === reason) return
      this.#seekRefusal = reason
      this.#options.logEvent('warn', 'link refused', { server: `${host}:${port}`, reason })
    })
    this.#firstFrame(stream, hello => {
      cancel()
      const peer = this.#peer(hello.nodeId)
      const objection = this.#objection(hello, null)
      if (objection !== null) {
        this.#refused(peer, objection)
        stream.destroy()
        return
      }
      this.learn({ nodeId: hello.nodeId, host: hello.host, port: hello.port })
      this.#established(peer, stream, hello)
    })
    stream.write(this.#hello(anyNodeId))
  }

  #accept(stream: LinkStream): void {
    if (this.#closed) {
      stream.destroy()
      return
    }
    this.#anonymous.add(stream)
    const { clock } = this.#options
    const cancel = clock.wakeAt(clock.monotonicMs() + helloTimeoutMs, () => stream.destroy())
    const settled = (): void => {
      cancel()
      this.#anonymous.delete(stream)
    }
    stream.onClose(settled)
    this.#firstFrame(stream, hello => {
      settled()
      const peer = this.#peer(hello.nodeId)
      const objection = this.#objection(hello, null)
      if (objection === null) {
        this.learn({ nodeId: hello.nodeId, host: hello.host, port: hello.port })
        stream.write(this.#hello(hello.nodeId))
        this.#established(peer, stream, hello)
      } else {
        this.#refused(peer, objection)
        stream.destroy(`${refusalPrefix}${objection}`)
      }
    })
  }

  #firstFrame(stream: LinkStream, greeted: (hello: Hello) => void): void {
    stream.onMessage(message => {
      try {
        const envelope = decodeEnvelope(message)
        if (envelope.kind === 'hello') {
          greeted(envelope.hello)
          return
        }
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error
      }
      this.#options.logEvent('warn', 'link without a hello closed')
      stream.destroy()
    })
  }

  /**
   * Returns why the sender of this hello is refused, or null. `expected` is the node that this side has dialled, if it
   * knows.
   */
  #objection(hello: Hello, expected: NodeId | null): string | null {
    const { clusterId, nodeId } = this.#options
    if (hello.clusterId !== clusterId) {
      return `${otherClusterText}${hello.clusterId} of node ${hello.nodeId} is not ${clusterId} of node ${nodeId}`
    }
    if (hello.nodeId === nodeId) return `node id ${nodeId} is used by another process, too`
    if (expected !== null && hello.nodeId !== expected) {
      return `node ${hello.nodeId} answers where node ${expected} should`
    }
    if (hello.toNodeId !== nodeId && hello.toNodeId !== anyNodeId)
      return `node ${nodeId} is not node ${hello.toNodeId}`
    const linked = this.#peers.get(hello.nodeId)?.links[0]
    if (linked !== undefined && linked.incarnationId !== hello.incarnationId) {
      // The links of a dead process break within milliseconds, those of a vanished machine within the keepalive time.
      return `node id ${hello.nodeId} is in use by another process that is linked already`
    }
    return null
  }

  #established(peer: Peer, stream: LinkStream, { incarnationId }: Hello): void {
    const isFirst = peer.links.length === 0
    peer.links.push({ stream, incarnationId })
    peer.suspect = false
    peer.refusal = null
    peer.backoffMs = redialBackoffMinMs
    peer.cancelRedial?.()
    peer.cancelRedial = null
    const assembler = new FrameAssembler()
    stream.onMessage(message => this.#received(peer, stream, assembler, message))
    stream.onClose(() => this.#linkClosed(peer, stream))
    if (!isFirst) return
    this.#options.logEvent('debug', 'link is up', { peer: peer.nodeId })
    this.#receiver?.reachable(peer.nodeId)
  }

  #received(peer: Peer, stream: LinkStream, assembler: FrameAssembler, message: Buffer): void {
    if (this.#closed) return
    let frame: Uint8Array | null
    try {
      frame = assembler.add(message)
    } catch (err) {
      this.#options.logEvent('warn', 'link closed after an invalid frame', {
        peer: peer.nodeId,
        err,
      })
      stream.destroy()
      return
    }
    if (frame !== null) this.#receiver?.frame(peer.nodeId, frame)
  }

  #linkClosed(peer: Peer, stream: LinkStream): void {
    const at = peer.links.findIndex(link => link.stream === stream)
    if (this.#closed || at < 0) return
    peer.links.splice(at, 1)
    if (peer.links.length === 0) {
      peer.suspect = true
      this.#dial(peer)
      this.#seekAnybody()
    } else if (at === 0) {
      // Frames under way on the broken stream are lost. The other stream takes over.
      this.#receiver?.reachable(peer.nodeId)
    }
  }
}

/** Begins the gRPC status text of a refusal by name, so that the dialling node can tell it from a dead peer. */
const refusalPrefix = 'refused: '
/** Begins the reason of a refusal for the cluster id, in every release. */
const otherClusterText = 'cluster id '
