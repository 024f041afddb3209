import { anonymousPrincipal } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { readApiKey, waitsForEarlierRequests } from '@trimaran/listener/request-order'
import type { FetchReservation } from '@trimaran/listener/response-budget'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import type { SimNetwork } from './network.ts'
import type { SimNode } from './node-host.ts'
import type { World } from './world.ts'

interface Slot {
  response: readonly Uint8Array[] | null | undefined
  closes: boolean
  readonly apiKey: number
  readonly isFetch: boolean
}

/** The server's side of a client's connection, as handlers see it. */
class ServerContext implements ConnectionContext {
  readonly id: number
  readonly listenerName = 'PLAINTEXT'
  readonly securityProtocol = 'PLAINTEXT'
  principal = anonymousPrincipal
  readonly remoteAddress: string
  closed = false
  recordRoom: FetchReservation | undefined
  readonly #listeners = new Set<() => void>()

  constructor(id: number, remoteAddress: string) {
    this.id = id
    this.remoteAddress = remoteAddress
  }

  onClose(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): void {
    if (this.closed) return
    this.closed = true
    for (const listener of Array.from(this.#listeners)) listener()
    this.#listeners.clear()
  }
}

/** The network location of all clients, so that a fault can partition a node from them. */
export const clientPlace = 'clients'

/**
 * A client's TCP connection to a node's Kafka listener. Frames arrive in order in both directions,
 * and responses are in request order (listener/src/kafka-connection.ts). The connection closes when
 * the node dies or the broker closes it.
 */
export class ClientPort {
  isOpen = true
  readonly #world: World
  readonly #network: SimNetwork
  readonly #server: SimNode
  readonly #incarnation: number
  readonly #context: ServerContext
  readonly #received: (frame: Uint8Array) => void
  readonly #closed: () => void
  readonly #slots: Slot[] = []
  /** Requests that have arrived and wait for earlier ones. */
  readonly #queued: Uint8Array[] = []
  #toServerUs = 0
  #toClientUs = 0

  constructor(options: {
    readonly world: World
    readonly network: SimNetwork
    readonly server: SimNode
    readonly clientId: string
    readonly received: (frame: Uint8Array) => void
    readonly closed: () => void
  }) {
    this.#world = options.world
    this.#network = options.network
    this.#server = options.server
    this.#incarnation = options.server.owner.incarnation
    this.#context = new ServerContext(options.network.nextConnectionId(), options.clientId)
    this.#received = options.received
    this.#closed = options.closed
    options.server.clients.add(this)
  }

  /** Sends a request frame, without its size prefix. */
  send(frame: Uint8Array): void {
    const { owner } = this.#server
    if (!this.isOpen || owner.incarnation !== this.#incarnation) return
    if (this.#network.isBlocked(clientPlace, this.#server.id)) return
    this.#toServerUs = this.#later(this.#toServerUs, clientPlace, this.#server.id)
    this.#world.at(this.#toServerUs, owner, () => {
      this.#queued.push(frame)
      this.#handleQueued()
    })
  }

  close(): void {
    if (!this.isOpen) return
    this.isOpen = false
    const { owner } = this.#server
    if (owner.incarnation !== this.#incarnation) return
    this.#toServerUs = this.#later(this.#toServerUs, clientPlace, this.#server.id)
    this.#world.at(this.#toServerUs, owner, () => this.#leave())
  }

  serverDied(notifiesClient: boolean): void {
    this.#context.close()
    if (notifiesClient) this.#notifyClosed()
  }

  #handleQueued(): void {
    while (this.#queued[0] && !waitsForEarlierRequests(readApiKey(this.#queued[0]), this.#slots))
      this.#handle(this.#queued.shift() as Uint8Array)
  }

  #handle(frame: Uint8Array): void {
    const { node } = this.#server
    if (node === null || this.#context.closed) return
    if (this.#server.isForeign) return this.#reject()
    const apiKey = readApiKey(frame)
    const isFetch = apiKey === apis.fetch.key || apiKey === apis.shareFetch.key
    if (isFetch) this.#context.recordRoom ??= this.#server.newRecordMemory()
    const slot: Slot = { response: undefined, closes: false, apiKey, isFetch }
    this.#slots.push(slot)
    node.handle(this.#context, frame).then(
      response => {
        slot.response = response
        this.#flush()
      },
      (error: unknown) => {
        if (!(error instanceof CloseConnection)) this.#server.failed(error)
        slot.response = null
        slot.closes = true
        this.#flush()
      },
    )
  }

  #reject(): void {
    this.#leave()
    this.#notifyClosed()
  }

  #flush(): void {
    if (this.#server.isForeign && !this.#context.closed) this.#reject()
    while (this.#slots[0]?.response !== undefined && !this.#context.closed) {
      const { response, closes, isFetch } = this.#slots.shift() as Slot
      if (response) this.#respond(response)
      if (isFetch) this.#releaseWhenRead()
      if (closes) this.#reject()
    }
    this.#handleQueued()
  }

  /** A fetch response holds its memory reservation until the client has received it. */
  #releaseWhenRead(): void {
    const { recordRoom } = this.#context
    if (recordRoom === undefined) return
    const readUs = Math.max(this.#toClientUs, this.#world.nowUs)
    this.#world.at(readUs, this.#server.owner, () => recordRoom.keep(0))
  }

  #respond(parts: readonly Uint8Array[]): void {
    // Copy the bytes, as a real network would, so that the client cannot alias the log's memory.
    const frame = Buffer.concat(parts)
    if (this.#network.isBlocked(this.#server.id, clientPlace)) return
    this.#world.note(frame.length)
    this.#toClientUs = this.#later(this.#toClientUs, this.#server.id, clientPlace)
    this.#world.at(this.#toClientUs, this.#world.outside, () => {
      if (this.isOpen) this.#received(frame.subarray(4))
    })
  }

  #leave(): void {
    this.#context.recordRoom?.close()
    this.#context.close()
    this.#server.clients.delete(this)
  }

  #notifyClosed(): void {
    this.#toClientUs = this.#later(this.#toClientUs, this.#server.id, clientPlace)
    this.#world.at(this.#toClientUs, this.#world.outside, () => {
      if (!this.isOpen) return
      this.isOpen = false
      this.#closed()
    })
  }

  #later(lastUs: number, from: number | string, to: number | string): number {
    return Math.max(lastUs + 1, this.#world.nowUs + this.#network.delayUs(from, to))
  }
}
