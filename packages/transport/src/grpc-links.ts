import type { Socket } from 'node:net'
import { type HostPort, type NodeId, totalLength } from '@trimaran/common'
import { authorizerDifference } from './authorizer-digest.ts'
import { BootstrapDialer, redundantLink } from './bootstrap-dialer.ts'
import { createLink } from './create-link.ts'
import { Dialer, type DialEvents } from './dialer.ts'
import { formatHostPort, GrpcTransport } from './grpc-transport.ts'
import { encodeHello, type HelloTarget } from './hello.ts'
import { DnsCache } from '@trimaran/runtime/host-names'
import type { LinkGrant } from './link-security/grant.ts'
import { LinkAuthorizer } from './link-security/link-authorizer.ts'
import type { LinkAuthenticator } from './link-security/link-authenticator.ts'
import { helloTimeoutMs } from './link-state/link-timing.ts'
import { PeerConnection } from './link-state/peer-connection.ts'
import type { LinkStream } from './link-stream.ts'
import { LinkHealth } from './link-health.ts'
import type { GrpcLinksOptions, Link, Peer } from './link-types.ts'
import { releaseRejectionReason } from './peer-release.ts'
import { AddressGossip } from './copy-detection/address-gossip.ts'
import {
  type RestoredCopyGuard,
  isSameAddress,
  unconfirmedAddressText,
} from './copy-detection/copy-guard.ts'
import { type Hello, tryDecodeHello } from './rpc/envelope.ts'
import { latestTransfer, waitingBytesMax } from './rpc/lane-framing.ts'
import {
  anyNodeId,
  type ClaimedIdentity,
  claimRejectionReason,
  otherClusterText,
  rejectionPrefix,
  unauthenticatedPrefix,
} from './rpc/rejections.ts'
import type {
  Direction,
  Lane,
  LinkQuality,
  LinkStatus,
  PeerAddress,
  PeerLinks,
  PeerReceiver,
  Transfer,
  UnreachablePeer,
} from './rpc/peer-links.ts'
import { StripeConnector } from './striping/stripe-connector.ts'

/**
 * How often pending DNS lookups are reported to the receiver. It must be well below the 500 ms that
 * a sole voter waits for peers before it bootstraps a new quorum.
 */
const lookupReportIntervalMs = 100

/**
 * Inter-node links over gRPC: one long-lived link per pair of nodes, carrying raw envelope frames
 * in several lanes (traffic classes). Either side may dial, and both write to the link that was
 * established first. The first frame in each direction must be a Hello, which identifies the node;
 * nothing else is processed before it.
 */
export class GrpcLinks implements PeerLinks {
  readonly #options: GrpcLinksOptions
  readonly #transport: GrpcTransport
  readonly #names: DnsCache
  readonly #health: LinkHealth
  readonly #authorizer: LinkAuthorizer
  readonly #bootstrapDialer: BootstrapDialer
  readonly #stripes: StripeConnector
  readonly #copyGuard: RestoredCopyGuard | null
  readonly #gossip: AddressGossip | null
  readonly #peers = new Map<NodeId, Peer>()
  readonly #unidentified = new Set<LinkStream>()
  readonly #openedMs: number
  #receiver: PeerReceiver | null = null
  #port: number
  #acceptedCount = 0
  #closed = false
  #cancelLookupReport: () => void = () => {}

  /** Listens for peers. Frames are accepted after `start`. */
  static async open(options: GrpcLinksOptions): Promise<GrpcLinks> {
    const [transport, copyGuard = null] = await Promise.all([
      GrpcTransport.load(options.authenticator),
      options.copyGuard,
    ])
    const waiting: LinkStream[] = []
    let links: GrpcLinks | undefined
    const accept = (stream: LinkStream): void => {
      if (links === undefined) waiting.push(stream)
      else links.#accept(stream)
    }
    const validateClaim = (claim: ClaimedIdentity): string | null => {
      const rejectionReason = claimRejectionReason(claim, options)
      if (rejectionReason !== null && links !== undefined)
        links.#onRejected(links.#peer(claim.nodeId), rejectionReason)
      return rejectionReason
    }
    const { clients, admitsPlaintext, logEvent, listen, expectsPeers } = options
    const handlers = { accept, clients, admitsPlaintext, rejectionReason: validateClaim, logEvent }
    const bound = await transport.listen(listen, handlers, expectsPeers).catch((error: unknown) => {
      transport.close()
      throw error
    })
    links = new GrpcLinks(options, transport, bound, copyGuard)
    for (const stream of waiting) links.#accept(stream)
    return links
  }

  private constructor(
    options: GrpcLinksOptions,
    transport: GrpcTransport,
    port: number,
    copyGuard: RestoredCopyGuard | null,
  ) {
    this.#options = options
    this.#transport = transport
    this.#port = port
    this.#openedMs = options.clock.monotonicMs()
    this.#names = new DnsCache(options.clock, host => this.#onResolved(host), options.lookUp)
    this.#health = new LinkHealth(options)
    this.#authorizer = new LinkAuthorizer(options)
    this.#copyGuard = copyGuard
    this.#gossip =
      copyGuard &&
      new AddressGossip(
        copyGuard,
        (to, peers) => void this.send(to, this.#hello({ toNodeId: to }, peers)),
      )
    this.#stripes = new StripeConnector({
      ...options,
      grantOf: stream => transport.grantOf(stream),
      hello: target => this.#hello(target),
      dialer: (...args) => this.#dialer(...args),
    })
    this.#bootstrapDialer = new BootstrapDialer({
      ...options,
      health: this.#health,
      dialer: failed => this.#bootstrapServerDialer(failed),
      linkedAddresses: () =>
        [...this.#peers.values()].flatMap(({ connection, address }) =>
          connection.links.length > 0 && address !== null ? [address] : [],
        ),
    })
  }

  get port(): number {
    return this.#port
  }

  get authenticator(): LinkAuthenticator | null {
    return this.#options.authenticator ?? null
  }

  /** Dials the known peers, so that the first quorum message need not wait for a connection. */
  start(receiver: PeerReceiver): void {
    this.#receiver = receiver
    for (const { nodeId, connection } of this.#peers.values())
      if (connection.use() !== undefined) receiver.reachable(nodeId)
    this.#bootstrapDialer.dialIfNeeded()
    if (this.#peers.size === 0) this.#names.refresh(this.#options.advertised.host)
    this.#reportPendingLookups()
  }

  /** Sets or updates the address at which a peer is dialed. */
  learn(reported: PeerAddress): void {
    if (reported.nodeId === this.#options.nodeId) return
    const address =
      this.#options.addressOverrides?.find(({ nodeId }) => nodeId === reported.nodeId) ?? reported
    const peer = this.#peer(address.nodeId)
    const current = peer.address
    if (current !== null && isSameAddress(current, address)) return
    peer.address = address
    // Resolve the name now, because the redial after a link breaks has no time for that.
    this.#names.refresh(address.host)
    peer.connection.onAddressChanged()
  }

  /** Dials unconnected peers at these addresses, which may be newer than those in the metadata. */
  suggestAddresses(peers: readonly PeerAddress[]): void {
    for (const { nodeId, host, port } of peers) {
      if (nodeId === this.#options.nodeId) continue
      const peer = this.#peer(nodeId)
      if (peer.connection.links.length > 0) continue
      this.#copyGuard?.confirm([{ nodeId, host, port }])
      this.learn({ nodeId, host, port })
      if (!peer.connection.isRedialScheduled && !peer.dialer.isDialing) peer.connection.dial()
    }
  }

  /** Returns true if there is a link to the node. Otherwise dials it and returns false. */
  ensureLink(nodeId: NodeId): boolean {
    return this.#peer(nodeId).connection.use() !== undefined
  }

  /** Accepts an inter-node connection that arrived on a shared client listener. */
  inject(socket: Socket): void {
    this.#transport.inject(socket)
  }

  /** Sets the bootstrap servers, and dials them if no node is connected. */
  seek(servers: readonly HostPort[]): void {
    const { advertised } = this.#options
    this.#bootstrapDialer.setServers(servers.filter(server => !isSameAddress(server, advertised)))
    if (this.#receiver !== null) this.#bootstrapDialer.dialIfNeeded()
  }

  addressOf(nodeId: NodeId): HostPort | null {
    return this.#peers.get(nodeId)?.address ?? null
  }

  send(to: NodeId, frame: readonly Uint8Array[], lane: Lane = 'quorum'): boolean {
    if (this.#closed) return false
    const link = this.#peer(to).connection.use()
    if (link === undefined) {
      this.#health.droppedWithoutLink(to)
      return false
    }
    if (!this.#authorizer.authorize(to, link, frame, 'outgoing')) return false
    const rejection =
      link.stream.queuedBytes > waitingBytesMax
        ? 'the peer is not reading from the link'
        : link.framing.send(frame, lane)
    if (rejection !== null) this.#health.dropped(to, totalLength(frame), rejection)
    return rejection === null
  }

  transfer(nodeId: NodeId, lane: Lane, direction: Direction): Transfer | null {
    const framings = this.#linksTo(nodeId).map(({ framing }) => framing)
    return latestTransfer(framings, lane, direction)
  }

  /** Returns the security of the link to a node and its settings, or null without a link. */
  qualityOf(nodeId: NodeId): LinkQuality | null {
    const links = this.#linksTo(nodeId)
    if (links.length === 0) return null
    const isPlain = links.some(({ grant }) => !grant.isAuthenticated)
    const controllerSettings = links.at(-1)?.controllerSettings ?? []
    return {
      controllerSettings,
      incarnationId: links.at(-1)?.incarnationId,
      authorizerUptimeMs: links.at(-1)?.authorizerUptimeMs ?? null,
      isBelowOwnSecurity: isPlain && this.authenticator !== null,
    }
  }

  statuses(): readonly LinkStatus[] {
    return [...this.#peers.values()].flatMap(({ connection }) => connection.status ?? [])
  }

  unreachable(): readonly UnreachablePeer[] {
    return this.#health.unreachable()
  }

  warnings(): readonly string[] {
    const isPlain = ({ connection }: Peer): boolean =>
      connection.links[0]?.grant.isAuthenticated === false
    const plainPeers = [...this.#peers.values()].filter(isPlain).map(({ nodeId }) => nodeId)
    return [
      ...this.#health.warnings(),
      ...this.#authorizer.warnings(),
      ...(this.authenticator?.warnings(plainPeers) ?? []),
    ]
  }

  /** Closes every link and stops listening. To the peers this looks like a killed process. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#bootstrapDialer.setServers([])
    this.#cancelLookupReport()
    for (const peer of this.#peers.values()) {
      peer.connection.stop()
      peer.dialer.stop()
      for (const link of peer.connection.links) {
        this.#stripes.stop(link)
        link.stream.destroy()
      }
    }
    for (const stream of this.#unidentified) stream.destroy()
    this.#transport.close()
  }

  #linksTo(nodeId: NodeId): readonly Link[] {
    return this.#peers.get(nodeId)?.connection.links ?? []
  }

  #peer(nodeId: NodeId): Peer {
    let peer = this.#peers.get(nodeId)
    if (peer === undefined) {
      peer = {
        nodeId,
        address: null,
        connection: new PeerConnection(nodeId, {
          clock: this.#options.clock,
          receiver: () => this.#receiver,
          dial: () => this.#dial(this.#peer(nodeId)),
          close: link => this.#closeLink(this.#peer(nodeId), link, 'the link is being replaced'),
        }),
        dialer: this.#peerDialer(nodeId),
        failedDialCount: 0,
        lastRejection: null,
      }
      this.#peers.set(nodeId, peer)
    }
    return peer
  }

  #hello(target: HelloTarget, linkedPeers: readonly PeerAddress[] = []): readonly Uint8Array[] {
    const copyDetection = this.#copyGuard?.info(linkedPeers) ?? null
    const uptimeMs = Math.floor(this.#options.clock.monotonicMs() - this.#openedMs)
    return encodeHello(this.#options, { boundPort: this.#port, uptimeMs }, target, copyDetection)
  }

  #dialer(
    target: HelloTarget,
    onHello: (stream: LinkStream, hello: Hello) => string | null,
    failed: DialEvents['failed'],
  ): Dialer {
    const { clock, clusterId, nodeId } = this.#options
    const { toNodeId } = target
    const connection = () => this.#peers.get(toNodeId)?.connection
    const open = (address: string, { host, port }: HostPort): LinkStream =>
      this.#transport.dial(address, port, {
        claim: { clusterId, nodeId, toNodeId },
        host,
        mayBeController: this.#receiver?.isBroker?.(toNodeId) === false,
        onResponse: () => connection()?.onDialResponse(),
      })
    return new Dialer(
      { clock, open, names: this.#names, roundTripMs: () => connection()?.roundTripMs ?? null },
      {
        opened: (stream, onResponse) => {
          this.#firstFrame(stream, hello => onResponse(() => onHello(stream, hello)))
          stream.write(this.#hello(target))
        },
        failed,
      },
    )
  }

  #peerDialer(nodeId: NodeId): Dialer {
    const onHello = (stream: LinkStream, hello: Hello): string | null => {
      const rejectionReason = this.#rejectionReason(hello, nodeId)
      if (rejectionReason === null) this.#onEstablished(this.#peer(nodeId), stream, hello)
      return rejectionReason
    }
    return this.#dialer({ toNodeId: nodeId }, onHello, (reason, rejection) =>
      this.#onDialFailed(this.#peer(nodeId), reason, rejection),
    )
  }

  #addressToDial({ address, failedDialCount }: Peer): HostPort | null {
    if (address === null || this.#copyGuard === null) return address
    return this.#copyGuard.addressToDial(address, failedDialCount)
  }

  #dial(peer: Peer): void {
    if (this.#closed || peer.address === null) return
    const target = this.#addressToDial(peer)
    if (target === null) return this.#onDialFailed(peer, unconfirmedAddressText, null)
    peer.dialer.dial(target)
  }

  /** Called when a host name resolves to new addresses. Cancels dials to the previous ones. */
  #onResolved(host: string): void {
    if (this.#closed) return
    for (const peer of this.#peers.values()) {
      const isDialled = peer.dialer.isDialing || peer.connection.isRedialScheduled
      if (peer.address?.host !== host || !isDialled) continue
      peer.dialer.stop()
      peer.connection.dial()
    }
    this.#bootstrapDialer.onResolved(host)
  }

  /** Periodically reports the startup host names that are still unresolved to the receiver. */
  #reportPendingLookups(): void {
    const { clock, nodeId, advertised } = this.#options
    const seeds = [advertised, ...this.#bootstrapDialer.servers]
    const waiting = [...seeds.map(address => ({ nodeId, address })), ...this.#peers.values()]
    this.#cancelLookupReport = clock.wakeAt(clock.monotonicMs() + lookupReportIntervalMs, () => {
      const pending = waiting.filter(
        ({ address }) => address !== null && this.#names.isFirstLookupPending(address.host),
      )
      if (pending.length > 0) this.#reportPendingLookups()
      for (const each of pending) this.#receiver?.lookingUp?.(each.nodeId)
    })
  }

  #onDialFailed(peer: Peer, reason: string, rejection: string | null): void {
    if (this.#closed) return
    const { nodeId, address, connection } = peer
    this.#options.logEvent('debug', 'dial failed', { peer: nodeId, reason })
    if (rejection !== null) this.#onRejected(peer, rejection)
    if (rejection?.startsWith(unauthenticatedPrefix) === true) connection.dismissLoss()
    const failure = reason.includes('ECONNREFUSED') ? 'refused' : 'other'
    if (!connection.onDialFailed(rejection === null ? failure : 'rejected') || address === null)
      return this.#health.remove(nodeId)
    const { host, port } = this.#addressToDial(peer) ?? address
    peer.failedDialCount++
    this.#health.onDialFailed(nodeId, formatHostPort(host, port), reason)
    this.#bootstrapDialer.dialIfNeeded()
  }

  #onRejected(peer: Peer, reason: string): void {
    const isCredible = !reason.startsWith(unauthenticatedPrefix)
    if (isCredible && reason.includes(otherClusterText))
      this.#receiver?.ofOtherCluster?.(peer.nodeId)
    if (isCredible) this.#health.onRejected(reason)
    if (peer.lastRejection === reason) return
    peer.lastRejection = reason
    this.#options.logEvent('warn', 'link refused', { peer: peer.nodeId, reason })
  }

  #bootstrapServerDialer(failed: DialEvents['failed']): Dialer {
    const onHello = (stream: LinkStream, hello: Hello): string | null => {
      const rejectionReason = this.#rejectionReason(hello, null)
      if (rejectionReason !== null) return rejectionReason
      // Keep a second link: the peer may have dialed at the same time, and may be using this one.
      if (this.#linksTo(hello.nodeId).length > 1) return redundantLink
      this.#updateAddressFromHello(stream, hello)
      this.#onEstablished(this.#peer(hello.nodeId), stream, hello)
      return null
    }
    return this.#dialer({ toNodeId: anyNodeId }, onHello, failed)
  }

  #accept(stream: LinkStream): void {
    if (this.#closed) {
      stream.destroy()
      return
    }
    this.#unidentified.add(stream)
    const { clock } = this.#options
    const cancel = clock.wakeAt(clock.monotonicMs() + helloTimeoutMs, () => stream.destroy())
    const stopWaiting = (): void => {
      cancel()
      this.#unidentified.delete(stream)
    }
    stream.onClose(stopWaiting)
    this.#firstFrame(stream, hello => {
      stopWaiting()
      if (hello.stripeNumber > 0)
        return this.#stripes.accept(this.#linksTo(hello.nodeId), stream, hello)
      const peer = this.#peer(hello.nodeId)
      const rejectionReason = this.#rejectionReason(hello, null)
      if (rejectionReason === null) {
        this.#updateAddressFromHello(stream, hello)
        const linkNumber = ++this.#acceptedCount
        stream.write(this.#hello({ toNodeId: hello.nodeId, linkNumber }))
        this.#onEstablished(peer, stream, hello, linkNumber)
      } else {
        this.#onRejected(peer, rejectionReason)
        stream.destroy(`${rejectionPrefix}${rejectionReason}`)
      }
    })
  }

  /**
   * True if the peer has the controller listener's permissions. Addresses are cluster metadata, so
   * other peers must not redirect this node's dials.
   */
  #isTrustedForAddresses({ scopes }: LinkGrant): boolean {
    return scopes.includes('controller')
  }

  #updateAddressFromHello(stream: LinkStream, { nodeId, host, port }: Hello): void {
    if (this.#isTrustedForAddresses(this.#transport.grantOf(stream)))
      this.learn({ nodeId, host, port })
  }

  #firstFrame(stream: LinkStream, onHello: (hello: Hello) => void): void {
    let isFirst = true
    stream.onMessage(message => {
      // A rejected peer may have sent more after its Hello.
      if (!isFirst) return
      isFirst = false
      const hello = tryDecodeHello(message)
      if (hello !== null) return onHello(hello)
      this.#options.logEvent('warn', 'closed a link whose peer did not identify itself')
      stream.destroy()
    })
  }

  /** Returns why the Hello's sender is rejected, or null. `expected` is the dialed node, if any. */
  #rejectionReason(hello: Hello, expected: NodeId | null): string | null {
    const rejectionReason =
      claimRejectionReason(hello, this.#options, expected) ??
      releaseRejectionReason(hello, this.#options.nodeId)
    if (rejectionReason !== null) return rejectionReason
    const copyRejection = this.#copyGuard?.rejectionReason(hello) ?? null
    const linked = this.#linksTo(hello.nodeId)[0]
    if (linked !== undefined && linked.incarnationId !== hello.incarnationId) {
      // The links of a dead process break within milliseconds, and those of a failed machine within
      // the keepalive timeout.
      const inUse = `node id ${hello.nodeId} is in use by another process that is already connected`
      return copyRejection === null ? inUse : `${inUse}; ${copyRejection}`
    }
    return copyRejection
  }

  #onEstablished(peer: Peer, stream: LinkStream, hello: Hello, acceptedNumber?: number): void {
    const { connection } = peer
    const isFirst = connection.links.length === 0
    const link = createLink(stream, hello, {
      ...this.#options,
      grant: this.#transport.grantOf(stream),
      acceptedNumber: acceptedNumber ?? null,
      quorumFrameMoved: direction => this.#receiver?.quorumFrameMoved?.(peer.nodeId, direction),
      timedOut: () => this.#closeLink(peer, link, 'keepalive timeout'),
      onStripesWanted: () => {
        if (!this.#closed) this.#stripes.dial(peer.nodeId, this.#addressToDial(peer), link)
      },
    })
    peer.lastRejection = null
    peer.failedDialCount = 0
    peer.dialer.resume()
    // Each side sends on its first link, so one with fewer permissions (scopes) must be replaced.
    connection.add(link, ({ grant }) => grant.scopes.length < link.grant.scopes.length)
    link.stream.onMessage(message => this.#onMessage(peer, link, message))
    link.stream.onClose(reason => this.#onLinkClosed(peer, link, reason))
    const isInUse = connection.links[0] === link
    if (isInUse && this.#isTrustedForAddresses(link.grant)) this.#gossip?.onHello(hello)
    if (!isFirst) return
    this.#health.onLinked(peer.nodeId)
    const { logEvent, authorizerDigest = '' } = this.#options
    logEvent('debug', 'link is up', { peer: peer.nodeId })
    if (hello.authorizerDigest !== authorizerDigest) {
      const reason = authorizerDifference(authorizerDigest, hello.authorizerDigest)
      logEvent('warn', 'authorizer configuration differs between nodes', {
        peer: peer.nodeId,
        reason,
      })
    }
    this.#receiver?.reachable(peer.nodeId)
  }

  #onMessage(peer: Peer, link: Link, message: Buffer): void {
    if (this.#closed || link.keepalive.receive(message)) return
    const { stream, framing } = link
    let frame: Uint8Array | null
    try {
      frame = framing.receive(message)
    } catch (err) {
      this.#options.logEvent('warn', 'link closed after an invalid frame', {
        peer: peer.nodeId,
        err,
      })
      stream.destroy()
      return
    }
    if (frame === null || !this.#authorizer.authorize(peer.nodeId, link, [frame], 'incoming'))
      return
    const hello = tryDecodeHello(frame)
    if (hello === null) this.#receiver?.frame(peer.nodeId, frame)
    else if (this.#isTrustedForAddresses(link.grant))
      this.#gossip?.onHello({ ...hello, nodeId: peer.nodeId })
  }

  #closeLink(peer: Peer, link: Link, reason: string): void {
    this.#onLinkClosed(peer, link, reason)
    link.stream.destroy()
  }

  #onLinkClosed({ nodeId, connection }: Peer, link: Link, reason: string | null): void {
    const index = connection.links.indexOf(link)
    if (this.#closed || index < 0) return
    this.#authorizer.linkClosed(link)
    this.#stripes.stop(link)
    const unsentBytes = link.framing.queuedBytes + link.stream.queuedBytes
    if (index === 0)
      this.#options.logEvent('info', 'link closed', { peer: nodeId, reason, unsentBytes })
    const isLast = connection.links.length === 1
    if (isLast) this.#gossip?.unlinked(nodeId)
    connection.remove(link)
    if (isLast) this.#bootstrapDialer.dialIfNeeded()
  }
}
