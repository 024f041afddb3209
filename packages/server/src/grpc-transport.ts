import { randomUUID } from 'node:crypto'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { Http2Session, ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import type * as Grpc from '@grpc/grpc-js'
import { assert, emptyBytes, free, markOwned, must } from '@trimaran/common'
import type { HostPort, LogEvent } from '@trimaran/common'
import { noteDeadBuffers } from './heap-memory.ts'
import { type Secure, securedCredentials } from './link-security/credentials.ts'
import type { Dial, LinkGuard } from './link-security/link-guard.ts'
import { declineOffer } from './link-security/messages.ts'
import { joinStreams, type LinkStream, StreamPairs } from './link-stream.ts'
import { NodePort, securedPreface } from './listener/node-port.ts'
import { helloIn } from './rpc/envelope.ts'
import type { Claim } from './rpc/objections.ts'
import { sizeOf } from './rpc/wire.ts'

/** The HTTP/2 window of each stream and connection. With Node's 64 KiB, a message of that size is 3 times slower. */
const windowBytes = 4 * 1024 * 1024
/** Parts and chunks have 1 MiB at most (rpc/frame-assembler.ts); nothing larger is ever sent, so nothing larger is taken. */
const messageBytesMax = 2 * 1024 * 1024
/** A node that is refused for dialling in plaintext is heard only for its hello. */
const helloBytesMax = 4_096
/** A half-open connection (a pulled cable) is found within the sum of these two. Session timeouts are near 9 s. */
const keepaliveTimeMs = 5_000
const keepaliveTimeoutMs = 4_000
/** This leaves room for one link per peer and direction, and dials that are about to be refused. */
const streamsPerConnectionMax = 16
/** MB that one HTTP/2 session of a peer may hold: windows, and frames written but not sent. */
const sessionMemoryMbMax = 64

/** The dialling node writes to the first stream, and the accepting node to the second (link-stream.ts says why). */
const linkPath = '/trimaran.Peer/Link'
const linkBackPath = '/trimaran.Peer/LinkBack'
/** Both streams of a link carry the same value under this key of their metadata. */
const linkIdKey = 'trimaran-link-id'

type ServerCall = Grpc.ServerDuplexStream<Buffer, Gathered>

const commonOptions: Grpc.ChannelOptions = {
  'grpc.max_receive_message_length': messageBytesMax,
  'grpc.max_send_message_length': messageBytesMax,
  'grpc.keepalive_time_ms': keepaliveTimeMs,
  'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
  'grpc.enable_channelz': 0,
}

export interface Visitors {
  readonly accept: (stream: LinkStream) => void
  readonly clients: (socket: Socket) => void
  /** Returns why an authenticated node is not the one to link with, or null. */
  readonly objectionTo: (claim: Claim) => string | null
  readonly logEvent: LogEvent
}

/** The part of gRPC that touches the network: a server, and two clients per dial. Loaded when a node opens its links. */
export class GrpcTransport {
  readonly #grpc: typeof Grpc
  readonly #clients = new Set<Grpc.Client>()
  readonly #guard: LinkGuard | null
  readonly #servers: Grpc.Server[] = []
  readonly #secured = new WeakSet<LinkStream>()
  #nodePort: NodePort | null = null
  #serve: ((socket: Socket) => void) | null = null
  #port = 0
  #closed = false

  /** Without a guard the links are in plaintext. The transport closes the guard. */
  static async load(guard: LinkGuard | null = null): Promise<GrpcTransport> {
    return new GrpcTransport(await import('@grpc/grpc-js'), guard)
  }

  private constructor(grpc: typeof Grpc, guard: LinkGuard | null) {
    this.#grpc = grpc
    this.#guard = guard
    raiseServerWindows()
  }

  get port(): number {
    return this.#port
  }

  /** Listens, on every interface if the host is empty; resolves with the port. Throws CANNOT_LISTEN. */
  async listen(address: HostPort, visitors: Visitors): Promise<number> {
    const { accept, clients, logEvent } = visitors
    this.#serve =
      this.#guard === null ? this.#unguarded(accept) : this.#guarded(this.#guard, visitors)
    this.#nodePort = new NodePort({ logEvent, grpc: socket => this.inject(socket), clients })
    this.#port = await this.#nodePort.listen(address)
    return this.#port
  }

  /** Returns whether the peer of this link is authenticated. */
  isSecured(link: LinkStream): boolean {
    return this.#secured.has(link)
  }

  #unguarded(accept: Visitors['accept']): (socket: Socket) => void {
    const serve = this.#server(accept)
    return socket => (isSecuredOffer(socket) ? declineOffer(socket) : serve(socket))
  }

  /** Authenticated connections have a server of their own, so no stream of a stranger can become half of their link. */
  #guarded(guard: LinkGuard, { accept, objectionTo }: Visitors): (socket: Socket) => void {
    const serveSecured = this.#server(link => {
      this.#secured.add(link)
      accept(link)
    })
    const refuse = (link: LinkStream, remoteAddress: string): void =>
      link.onMessage(message => {
        const hello = helloIn(message)
        link.destroy(
          hello === null ? undefined : guard.refusePlaintext(hello.nodeId, remoteAddress),
        )
      })
    const servePlain = guard.acceptsPlaintext
      ? this.#server(accept)
      : this.#server(refuse, helloBytesMax)
    return socket => {
      if (!isSecuredOffer(socket)) {
        if (!guard.acceptsPlaintext) guard.watchStranger(socket)
        return servePlain(socket)
      }
      void guard.accept(socket, objectionTo).then(secured => {
        if (this.#closed) secured?.destroy()
        else if (secured?.destroyed === false) serveSecured(secured)
      })
    }
  }

  /** Returns the function that gives this server a connection. */
  #server(
    accept: (link: LinkStream, remoteAddress: string) => void,
    receivedBytesMax = messageBytesMax,
  ): (socket: Socket) => void {
    const grpc = this.#grpc
    const server = new grpc.Server({
      ...commonOptions,
      'grpc.max_receive_message_length': receivedBytesMax,
      'grpc.max_concurrent_streams': streamsPerConnectionMax,
      'grpc-node.max_session_memory': sessionMemoryMbMax,
    })
    const pairs = new StreamPairs()
    const serve = (direction: 'incoming' | 'outgoing') => (call: ServerCall) => {
      const [linkId] = call.metadata.get(linkIdKey)
      // The client of grpc-js keeps what it has sent, for a retry, until it gets the headers of the response.
      call.sendMetadata(new grpc.Metadata())
      const stream = serverStream(call)
      // The first build of 0.1.0 sends no id, and uses one stream for both directions.
      const link = typeof linkId === 'string' ? pairs.add(linkId, stream, direction) : stream
      if (link !== null) accept(link, call.getPeer().replace(/:\d+$/, ''))
    }
    server.addService(
      { link: methodAt(linkPath), linkBack: methodAt(linkBackPath) },
      { link: serve('incoming'), linkBack: serve('outgoing') },
    )
    this.#servers.push(server)
    const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure())
    return socket => injector.injectConnection(socket)
  }

  /** Serves a connection that has begun with the first bytes of a link, on whichever port. */
  inject(socket: Socket): void {
    if (this.#closed || this.#serve === null) socket.destroy()
    else this.#serve(socket)
  }

  /**
   * Makes one attempt on connections of its own, so that gRPC's back-off cannot delay it. `host` is an IP address. A
   * transport with a guard needs `dial`.
   */
  dial(host: string, port: number, dial?: Dial): LinkStream {
    const linkId = randomUUID()
    const address = authority(host, port)
    const guard = this.#guard
    let securedCount = 0
    const secure: Secure | null =
      guard &&
      (async (socket, signal) => {
        const connected = await guard.connect(socket, must(dial, 'the claim of a dial'), signal)
        if (connected.isSecured && ++securedCount === 2) this.#secured.add(link)
        return connected
      })
    const link = joinStreams(
      this.#call(address, linkPath, linkId, secure),
      this.#call(address, linkBackPath, linkId, secure),
    )
    return link
  }

  #call(address: string, path: string, linkId: string, secure: Secure | null): LinkStream {
    const securing = secure && securedCredentials(this.#grpc, secure)
    const credentials = securing?.credentials ?? this.#grpc.credentials.createInsecure()
    const client = new this.#grpc.Client(address, credentials, {
      ...commonOptions,
      'grpc.keepalive_permit_without_calls': 1,
      'grpc.enable_http_proxy': 0,
      'grpc.enable_retries': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.service_config_disable_resolution': 1,
      'grpc-node.flow_control_window': windowBytes,
      'grpc-node.max_session_memory': sessionMemoryMbMax,
    })
    this.#clients.add(client)
    const metadata = new this.#grpc.Metadata()
    metadata.set(linkIdKey, linkId)
    const call = client.makeBidiStreamRequest<Gathered, Buffer>(path, asBuffer, asIs, metadata)
    const stream = linkStream(call, () => call.cancel(), false)
    // A status follows every error and says the same.
    call.on('error', () => {})
    call.on('status', ({ code, details }) => {
      client.close()
      securing?.abort()
      this.#clients.delete(client)
      const { OK, UNIMPLEMENTED } = this.#grpc.status
      // The first build of 0.1.0 does not know the second stream, and answers on the first.
      if (path !== linkBackPath || code !== UNIMPLEMENTED)
        stream.finish(code === OK ? null : (securing?.refusal ?? details))
    })
    return stream
  }

  /** Ends every connection at once. To the peers it looks like a killed process. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    stopRaisingServerWindows()
    this.#nodePort?.close()
    this.#guard?.close()
    for (const server of this.#servers) server.forceShutdown()
    for (const client of this.#clients) client.close()
    this.#clients.clear()
  }
}

function isSecuredOffer(socket: Socket): boolean {
  const beginning = socket.read(securedPreface.length) as Buffer | null
  if (beginning !== null) socket.unshift(beginning)
  return beginning?.toString('latin1') === securedPreface
}

const asIs = (message: Buffer): Buffer => message

/**
 * A message in pieces, in place of a buffer. grpc-js copies every message behind its five bytes of framing, and uses
 * only its `length` and `copy`. So the pieces are copied once, and not a second time to join them.
 */
class Gathered {
  readonly length: number
  readonly #pieces: readonly Uint8Array[]
  #framed: Uint8Array = emptyBytes

  constructor(pieces: readonly Uint8Array[]) {
    this.#pieces = pieces
    this.length = sizeOf(pieces)
  }

  get byteLength(): number {
    return this.length
  }

  copy(target: Uint8Array, targetStart: number): number {
    let at = targetStart
    for (const piece of this.#pieces) {
      target.set(piece, at)
      at += piece.length
    }
    // grpc-js copies a message once, and keeps that copy in case it has to send it again.
    assert(at === targetStart + this.length, 'a piece of a message was freed before it was sent')
    for (const piece of this.#pieces) free(piece)
    this.#framed = target
    return this.length
  }

  /** The connection has taken every byte. */
  sent(): void {
    free(markOwned(this.#framed))
  }
}

const asBuffer = (message: Gathered): Buffer => message as unknown as Buffer

export const authority = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`

const methodAt = (path: string) => ({
  path,
  requestStream: true,
  responseStream: true,
  requestSerialize: asBuffer,
  requestDeserialize: asIs,
  responseSerialize: asBuffer,
  responseDeserialize: asIs,
})

function serverStream(call: ServerCall): LinkStream {
  const destroy = (reason?: string): void => {
    if (reason === undefined) call.end()
    else call.emit('error', { code: failedPrecondition, details: reason })
    stream.finish(null)
  }
  const stream = linkStream(call, destroy, true)
  call.on('error', (error: Error) => stream.finish(error.message))
  call.on('cancelled', () => stream.finish(null))
  call.on('end', () => {
    call.end()
    stream.finish(null)
  })
  return stream
}

/** gRPC's status of a refusal by name: it holds as long as the peer belongs to another cluster or is another node. */
const failedPrecondition = 9

/**
 * What grpc-js's streams of servers and clients have in common. `tellsWhenSent` is true for a server: its write is done
 * when the connection has taken the bytes. A client's write is done when grpc-js has the message, which it may still
 * repeat on another connection.
 */
interface MessageStream {
  write(message: Gathered, done: () => void): unknown
  on(event: 'data', receive: (message: Buffer) => void): unknown
}

function linkStream(
  call: MessageStream,
  destroy: (reason?: string) => void,
  tellsWhenSent: boolean,
): LinkStream & { finish(reason: string | null): void } {
  let closed: (reason: string | null) => void = () => {}
  let receive: ((message: Buffer) => void) | null = null
  let finished = false
  let queuedBytes = 0
  return {
    write(pieces) {
      if (finished) return
      const message = new Gathered(pieces)
      queuedBytes += message.length
      call.write(message, () => {
        queuedBytes -= message.length
        if (tellsWhenSent) message.sent()
      })
    },
    get queuedBytes() {
      return queuedBytes
    },
    destroy(reason) {
      if (!finished) destroy(reason)
    },
    onMessage(listener) {
      if (receive === null) {
        call.on('data', (message: Buffer) => {
          // grpc-js has copied the message out of the buffers that HTTP/2 has read.
          noteDeadBuffers(message.length)
          if (!finished) receive?.(markOwned(message))
        })
      }
      receive = listener
    },
    onClose(listener) {
      closed = listener
    },
    finish(reason) {
      if (finished) return
      finished = true
      closed(reason)
    },
  }
}

let windowUsers = 0

/**
 * grpc-js has an option for the windows of a client but none for those of a server. Node announces each server stream on
 * a diagnostics channel; the windows of the session are raised when its first link opens.
 */
function raiseServerWindows(): void {
  if (windowUsers++ === 0) subscribe('http2.server.stream.created', onServerStream)
}

function stopRaisingServerWindows(): void {
  if (--windowUsers === 0) unsubscribe('http2.server.stream.created', onServerStream)
}

const raised = new WeakSet<Http2Session>()

function onServerStream(message: unknown): void {
  const { stream, headers } = message as {
    stream: ServerHttp2Stream
    headers: Record<string, unknown>
  }
  const { session } = stream
  if (headers[':path'] !== linkPath || session === undefined || raised.has(session)) return
  raised.add(session)
  session.settings({ initialWindowSize: windowBytes })
  session.setLocalWindowSize(windowBytes)
}
