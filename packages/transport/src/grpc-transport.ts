import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import type * as Grpc from '@grpc/grpc-js'
import { must } from '@trimaran/common'
import type { LogEvent } from '@trimaran/common'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import type { BindAddress } from '@trimaran/runtime/addresses'
import { CallStream } from './grpc/call-stream.ts'
import {
  acceptedStream,
  linkIdKey,
  onDialledStream,
  servicePath,
  watchStreams,
  windowBytes,
} from './grpc/http2-streams.ts'
import { grpc } from './grpc.lazy.ts'
import { type AuthenticateSocket, securedCredentials } from './link-security/credentials.ts'
import { grantKey, type LinkGrant, plaintextGrant } from './link-security/grant.ts'
import type { DialOptions, LinkAuthenticator } from './link-security/link-authenticator.ts'
import { declineOffer } from './link-security/messages.ts'
import { setupTimeoutMs } from './link-state/link-timing.ts'
import { joinStreams, type LinkStream, StreamPairs } from './link-stream.ts'
import { InterNodePort } from '@trimaran/listener/inter-node-port'
import { securedPreface } from '@trimaran/protocol'
import { upgradeAdvice } from './peer-release.ts'
import { tryDecodeHello } from './rpc/envelope.ts'
import { type ClaimedIdentity, rejectionPrefix } from './rpc/rejections.ts'

/**
 * The maximum gRPC message size. Large frames are split into pieces of at most 1 MiB
 * (rpc/frame-pieces.ts), so a much larger message is invalid.
 */
const messageBytesMax = 2 * 1024 * 1024
/**
 * The message size limit for a plaintext peer that will be rejected. Only its Hello, the first
 * message, is read.
 */
const helloBytesMax = 4_096
/** Enough for one link per peer and direction, plus dials that are about to be rejected. */
const streamsPerConnectionMax = 16
/**
 * The memory limit of one HTTP/2 session, in MB. It covers flow control windows and unsent frames.
 */
const sessionMemoryMbMax = 64

/**
 * The dialing node writes to the first stream, and the accepting node to the second (see
 * link-stream.ts).
 */
const linkPath = `${servicePath}Link`
const linkBackPath = `${servicePath}LinkBack`

type ServerCall = Grpc.ServerDuplexStream<Buffer, Buffer>

const commonOptions: Grpc.ChannelOptions = {
  'grpc.max_receive_message_length': messageBytesMax,
  'grpc.max_send_message_length': messageBytesMax,
  // Covers the connections that no `Keepalive` watches, such as those that have sent no Hello.
  'grpc.keepalive_time_ms': setupTimeoutMs / 2,
  'grpc.keepalive_timeout_ms': setupTimeoutMs,
  'grpc.enable_channelz': 0,
}

export interface ConnectionHandlers {
  readonly accept: (stream: LinkStream) => void
  readonly clients: (socket: Socket) => void
  /** Whether a node without an authenticator accepts this connection. The default is true. */
  readonly admitsPlaintext?: ((socket: Socket) => boolean) | undefined
  /** Returns the reason to reject an authenticated peer, or null. */
  readonly rejectionReason: (claim: ClaimedIdentity) => string | null
  readonly logEvent: LogEvent
}

/** The network layer of the inter-node links: a gRPC server, and two clients per dial. */
export class GrpcTransport {
  readonly #clients = new Set<Grpc.Client>()
  readonly #authenticator: LinkAuthenticator | null
  readonly #servers = new Set<Grpc.Server>()
  readonly #grants = new WeakMap<LinkStream, LinkGrant>()
  readonly #pairs = new StreamPairs()
  readonly #usesRawStreams = canUsePrivateApi('grpc-stream')
  readonly #stopWatching = watchStreams()
  #interNodePort: InterNodePort | null = null
  #serve: ((socket: Socket) => void) | null = null
  #port = 0
  #closed = false

  /**
   * Without an authenticator, links are plaintext. The transport owns the authenticator and closes
   * it.
   */
  static load(authenticator: LinkAuthenticator | null = null): Promise<GrpcTransport> {
    return Promise.resolve(new GrpcTransport(authenticator))
  }

  private constructor(authenticator: LinkAuthenticator | null) {
    this.#authenticator = authenticator
  }

  get port(): number {
    return this.#port
  }

  /**
   * Listens, on every interface if the host is empty; resolves with the port. Throws CANNOT_LISTEN.
   * Unless `expectsPeers` is true, gRPC is not loaded until a peer connects or is dialed.
   */
  async listen(
    address: BindAddress,
    handlers: ConnectionHandlers,
    expectsPeers = true,
  ): Promise<number> {
    const { clients, logEvent } = handlers
    const createHandler = (): ((socket: Socket) => void) =>
      this.#authenticator === null
        ? this.#plaintextHandler(handlers)
        : this.#securedHandler(this.#authenticator, handlers)
    let handler = expectsPeers ? createHandler() : null
    this.#serve = socket => (handler ??= createHandler())(socket)
    this.#interNodePort = new InterNodePort({
      logEvent,
      grpc: socket => this.inject(socket),
      clients,
    })
    this.#port = await this.#interNodePort.listen(address)
    return this.#port
  }

  /** Returns the peer's permissions. Valid once the link has delivered a message. */
  grantOf(link: LinkStream): LinkGrant {
    return must(
      this.#grants.get(link),
      'the peer permissions were read before the link was established',
    )
  }

  #plaintextHandler({ accept, admitsPlaintext }: ConnectionHandlers): (socket: Socket) => void {
    const { serve } = this.#server(accept, plaintextGrant())
    return socket => {
      if (admitsPlaintext?.(socket) === false) socket.destroy()
      else if (hasSecuredPreface(socket)) declineOffer(socket)
      else serve(socket)
    }
  }

  #securedHandler(
    authenticator: LinkAuthenticator,
    { accept, rejectionReason }: ConnectionHandlers,
  ): (socket: Socket) => void {
    const rejectLink = (link: LinkStream, remoteAddress: string): void =>
      link.onMessage(message => {
        const hello = tryDecodeHello(message)
        link.destroy(
          hello === null ? undefined : authenticator.rejectPlaintext(hello.nodeId, remoteAddress),
        )
      })
    const plain = authenticator.acceptsPlaintext
      ? this.#server(accept, plaintextGrant())
      : this.#server(rejectLink, plaintextGrant([]), helloBytesMax)
    return socket => {
      if (!hasSecuredPreface(socket)) {
        if (!authenticator.acceptsPlaintext) authenticator.watchUnauthenticated(socket)
        return plain.serve(socket)
      }
      void authenticator.accept(socket, rejectionReason).then(secured => {
        if (this.#closed) secured?.socket.destroy()
        if (secured === null || secured.socket.destroyed) return
        // grpc-js does not reveal the socket of a call, so each authenticated connection gets its
        // own server, which carries the permissions (the grant) of that connection.
        const { serve, server } = this.#server(accept, secured.grant)
        secured.socket.once('close', () => this.#servers.delete(server))
        serve(secured.socket)
      })
    }
  }

  /** `serve` passes a connection to the server. */
  #server(
    accept: (link: LinkStream, remoteAddress: string) => void,
    grant: LinkGrant,
    receivedBytesMax = messageBytesMax,
  ): { readonly server: Grpc.Server; readonly serve: (socket: Socket) => void } {
    const server = new grpc.Server({
      ...commonOptions,
      'grpc.max_receive_message_length': receivedBytesMax,
      'grpc.max_concurrent_streams': streamsPerConnectionMax,
      'grpc-node.max_session_memory': sessionMemoryMbMax,
    })
    const serve = (direction: 'incoming' | 'outgoing') => (call: ServerCall) => {
      const [linkId] = call.metadata.get(linkIdKey)
      // Send the headers immediately. Once they arrive, a client writes directly to its HTTP/2
      // stream.
      call.sendMetadata(new grpc.Metadata())
      const stream = serverStream(call, receivedBytesMax)
      if (typeof linkId !== 'string')
        return stream.destroy(`${rejectionPrefix}the stream has no link id; ${upgradeAdvice}`)
      const http2Stream = acceptedStream(call.getPath(), linkId)
      if (http2Stream !== null && this.#usesRawStreams) stream.useRawStream(http2Stream)
      stream.onHeaders()
      // The grant is part of the key, so that a less privileged stream cannot be paired with a more
      // privileged one.
      const link = this.#pairs.add(`${grantKey(grant)} ${linkId}`, stream, direction)
      if (link === null) return
      this.#grants.set(link, grant)
      accept(link, call.getPeer().replace(/:\d+$/, ''))
    }
    server.addService(
      { link: methodAt(linkPath), linkBack: methodAt(linkBackPath) },
      { link: serve('incoming'), linkBack: serve('outgoing') },
    )
    this.#servers.add(server)
    const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure())
    return { server, serve: socket => injector.injectConnection(socket) }
  }

  /** Serves a connection, from any port, whose first bytes identify it as an inter-node link. */
  inject(socket: Socket): void {
    if (this.#closed || this.#serve === null) socket.destroy()
    else this.#serve(socket)
  }

  /**
   * Makes one attempt on dedicated connections, so that gRPC's backoff cannot delay it. `host` is
   * an IP address. `dial` is required if the transport has an authenticator.
   */
  dial(host: string, port: number, dial?: DialOptions): LinkStream {
    const linkId = randomUUID()
    const address = formatHostPort(host, port)
    const authenticator = this.#authenticator
    const secure: AuthenticateSocket | null =
      authenticator &&
      (async (socket, signal) => {
        const connected = await authenticator.connect(
          socket,
          must(dial, 'a secured outbound connection requires the dial argument'),
          signal,
        )
        const first = this.#grants.get(link) ?? connected.grant
        this.#grants.set(link, first)
        if (grantKey(first) === grantKey(connected.grant)) return connected
        connected.socket.destroy()
        throw new Error(
          'the two connections to the peer were authenticated with different permissions; ' +
            'if this persists, check that its address reaches a single node, and that both ' +
            'nodes have matching inter-broker and controller listener credentials',
        )
      })
    const link = joinStreams(
      this.#call(address, linkPath, linkId, secure),
      this.#call(address, linkBackPath, linkId, secure),
    )
    if (authenticator === null) this.#grants.set(link, plaintextGrant())
    return link
  }

  #call(
    address: string,
    path: string,
    linkId: string,
    secure: AuthenticateSocket | null,
  ): LinkStream {
    const securing = securedCredentials(secure)
    const client = new grpc.Client(address, securing.credentials, {
      ...commonOptions,
      'grpc.keepalive_permit_without_calls': 1,
      'grpc.enable_http_proxy': 0,
      'grpc.enable_retries': 0,
      // With a retry buffer, grpc-js reports a write as complete before it has been sent.
      'grpc.per_rpc_retry_buffer_size': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.service_config_disable_resolution': 1,
      'grpc-node.flow_control_window': windowBytes,
      'grpc-node.max_session_memory': sessionMemoryMbMax,
    })
    this.#clients.add(client)
    const metadata = new grpc.Metadata()
    metadata.set(linkIdKey, linkId)
    const stopWaiting = onDialledStream(path, linkId, created => {
      if (this.#usesRawStreams) stream.useRawStream(created)
    })
    const call = client.makeBidiStreamRequest<Buffer, Buffer>(
      path,
      identityCodec,
      identityCodec,
      metadata,
    )
    const stream = new CallStream({
      call,
      receivedBytesMax: messageBytesMax,
      end: () => call.cancel(),
      ...(secure && { mayReceive: securing.checkHandshake }),
    })
    call.on('metadata', () => stream.onHeaders())
    // Every error is followed by a status with the same information.
    call.on('error', () => {})
    call.on('status', ({ code, details }) => {
      stopWaiting()
      client.close()
      securing.abort()
      this.#clients.delete(client)
      stream.finish(code === grpc.status.OK ? null : (securing.rejection ?? details))
    })
    return stream
  }

  /** Closes every connection immediately. To the peers this looks like a killed process. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#stopWatching()
    this.#interNodePort?.close()
    this.#authenticator?.close()
    for (const server of this.#servers) server.forceShutdown()
    for (const client of this.#clients) client.close()
    this.#clients.clear()
  }
}

function hasSecuredPreface(socket: Socket): boolean {
  const prefix = socket.read(securedPreface.length) as Buffer | null
  if (prefix !== null) socket.unshift(prefix)
  return prefix?.toString('latin1') === securedPreface
}

const identityCodec = (message: Buffer): Buffer => message

export const formatHostPort = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`

const methodAt = (path: string) => ({
  path,
  requestStream: true,
  responseStream: true,
  requestSerialize: identityCodec,
  requestDeserialize: identityCodec,
  responseSerialize: identityCodec,
  responseDeserialize: identityCodec,
})

function serverStream(call: ServerCall, receivedBytesMax: number): CallStream {
  const end = (reason?: string): void => {
    if (reason === undefined) call.end()
    else call.emit('error', { code: failedPrecondition, details: reason })
    stream.finish(null)
  }
  const stream = new CallStream({ call, receivedBytesMax, end })
  call.on('error', (error: Error) => stream.finish(error.message))
  call.on('cancelled', () => stream.finish(null))
  call.on('end', () => stream.destroy())
  return stream
}

/**
 * The gRPC status of an explicit rejection, which persists as long as the peer has the wrong
 * cluster id or node id.
 */
const failedPrecondition = 9
