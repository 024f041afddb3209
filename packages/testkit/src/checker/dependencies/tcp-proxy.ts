import type { Socket } from 'node:net'
import type { HostPort } from '@trimaran/common'
import { TcpForwarder } from '../../support/tcp-forwarder.ts'
import { httpErrorResponse, httpMethodOf } from './http-errors.ts'
import type { Outage, PartialFailure, ProxyAddress } from './types.ts'

/** A prime, so that each of a record's requests has its turn. */
const slowRequestPeriod = 5
/** Exceeds a polling interval of a second or two, but few request timeouts. */
const slowRequestMs = 2500

/** Returns null unless the text is `host:port` or `[IPv6]:port`. */
export function parseTarget(text: string): HostPort | null {
  const url = URL.parse(`tcp://${text}`)
  if (url === null || url.host !== text || Number(url.port) === 0) return null
  return { host: url.hostname.replaceAll(/[[\]]/g, ''), port: Number(url.port) }
}

/**
 * Forwards connections to a dependency. In any protocol, a request starts with the client's first
 * data, and with its first data after each response.
 */
export class TcpProxy {
  readonly name: string
  isUsed = false
  isHttp = false
  requestCount = 0
  /** The latest failure to accept a connection or to reach the dependency. */
  error: Error | null = null
  readonly #forwarder = new TcpForwarder({ allowHalfOpen: true })
  /** The clients whose data is discarded in both directions. */
  readonly #detached = new WeakSet<Socket>()
  /** The data of each client's delayed request. */
  readonly #delayed = new WeakMap<Socket, Buffer[]>()
  #stalled: Socket | null = null
  #failing: PartialFailure | 'reset' | null = null
  /** The requests or responses to forward before the next failure. */
  #skip = 0
  #hitCount = 0

  constructor(name: string, target: HostPort) {
    this.name = name
    this.#forwarder.server.on('connection', client => this.#accept(client, target))
    this.#forwarder.server.on('error', error => (this.error = error))
  }

  async start(): Promise<ProxyAddress> {
    const { host, port } = await this.#forwarder.listen()
    return { host, port, address: `${host}:${port}` }
  }

  fail(failure: PartialFailure | 'reset' = 'reset', skip = 0): Outage {
    this.#failing = failure
    this.#skip = failure === 'intermittent' ? 1 : skip
    return {
      poll: async () => this.#hitCount > 0,
      end: async () => {
        this.#failing = null
        if (failure !== 'hung request') this.#stalled?.destroy()
        return this.#hitCount > 0 ? null : `the application sent too few requests to ${this.name}`
      },
    }
  }

  close(): void {
    this.#forwarder.close()
  }

  #accept(client: Socket, target: HostPort): void {
    this.isUsed = true
    client.on('error', () => client.destroy())
    if (this.#failing === 'reset') return this.#reset(client)
    let hasRequest = false
    const onClientData = (chunk: Buffer): boolean => {
      if (this.#detached.has(client)) return false
      // An idle connection stays open until it is used, so that a reset proves a failed request.
      if (this.#failing === 'reset') this.#reset(client)
      else if (!hasRequest) this.#onRequest(client, upstream, httpMethodOf(chunk))
      hasRequest = true
      this.#delayed.get(client)?.push(chunk)
      return !this.#detached.has(client) && !this.#delayed.has(client)
    }
    const onUpstreamData = (): boolean => {
      if (hasRequest && !this.#detached.has(client)) this.#onResponse(client)
      hasRequest = false
      return !this.#detached.has(client)
    }
    // Registered first, so that a delayed request is sent before the end of the stream.
    client.on('end', () => this.#flush(client, upstream))
    const upstream: Socket = this.#forwarder.forward(
      client,
      target,
      { forwardsData: onClientData },
      // The server's idle timeout or `Connection: close` must not end a stall.
      { forwardsData: onUpstreamData, forwardsClose: () => client !== this.#stalled },
    )
    upstream.on('error', error => (this.error = error))
  }

  #onRequest(client: Socket, upstream: Socket, httpMethod: string | null): void {
    const failure = this.#failing
    this.requestCount++
    this.isHttp ||= httpMethod !== null
    if (failure === 'stalled request' || failure === 'hung request') return this.#stall(client)
    if (failure === 'slow requests' && this.#skip-- === 0) return this.#delay(client, upstream)
    if ((failure !== 'error status' && failure !== 'intermittent') || this.#skip-- > 0) return
    if (httpMethod === null || !client.writable) this.#reset(client)
    else {
      this.#detached.add(client)
      client.end(httpErrorResponse(httpMethod, this.#hitCount++))
    }
    // Each retry of a sequence of requests gets one step further.
    if (failure === 'intermittent') this.#skip = this.#hitCount + 1
  }

  #onResponse(client: Socket): void {
    if (this.#failing === 'stalled response' && this.#skip-- === 0) this.#stall(client)
    if (this.#failing !== 'lost response') return
    this.#failing = null
    this.#reset(client)
  }

  #delay(client: Socket, upstream: Socket): void {
    this.#hitCount++
    this.#skip = slowRequestPeriod - 1
    this.#delayed.set(client, [])
    setTimeout(() => this.#flush(client, upstream), slowRequestMs).unref()
  }

  #flush(from: Socket, to: Socket): void {
    const chunks = this.#delayed.get(from)
    this.#delayed.delete(from)
    if (chunks !== undefined && to.writable) to.write(Buffer.concat(chunks))
  }

  #stall(client: Socket): void {
    this.#hitCount++
    this.#failing = null
    this.#stalled = client
    this.#detached.add(client)
  }

  #reset(client: Socket): void {
    this.#hitCount++
    // libuv cannot reset a socket that is shutting down.
    if (client.writable) client.resetAndDestroy()
    else client.destroy()
  }
}
