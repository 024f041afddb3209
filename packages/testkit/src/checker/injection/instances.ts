/** Identifies the instances that `run` starts by giving each its own addresses, and fences them. */
import { type NodeId, sleepFor } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { Internals } from '../../cluster/internals.ts'
import { loopbackHost } from '../../cluster/node-config.ts'
import { realClock } from '../../support/real-clock.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../cluster/requests/injected-response.ts'
import type { Body } from '../../cluster/requests/selector.ts'
import { evictWhere } from '../../cluster/actions.ts'
import { Gateway } from './gateway.ts'
import { memberApis } from '../../cluster/requests/membership.ts'

/** A client needs these to send a write, and they change nothing. */
export const discoveryApis = new Set([
  'apiVersions',
  'saslHandshake',
  'saslAuthenticate',
  'metadata',
  'findCoordinator',
])
/** The response field that lists addresses. Older FindCoordinator responses are an address. */
const addressFields: Readonly<Record<string, string>> = {
  metadata: 'brokers',
  describeCluster: 'brokers',
  findCoordinator: 'coordinators',
  produce: 'nodeEndpoints',
  fetch: 'nodeEndpoints',
  shareFetch: 'nodeEndpoints',
  shareAcknowledge: 'nodeEndpoints',
}
/** Keeps a fenced client that retries without backoff from starving the test. */
const fencedDelayMs = 10

export class Instance {
  readonly id: number
  readonly isProcess: boolean
  readonly gateways = new Map<NodeId, Gateway>()
  readonly groups = new Set<string>()
  isFenced = false
  hasConnected = false
  readonly #closed = Promise.withResolvers<void>()

  constructor(id: number, isProcess: boolean) {
    this.id = id
    this.isProcess = isProcess
  }

  get brokers(): string[] {
    return [...this.gateways.values()].map(({ port }) => `${loopbackHost}:${port}`)
  }

  /** Replaces the nodes' addresses in a response, so that the client stays on its gateways. */
  advertise(exchange: Exchange, response: Response): Response {
    const field = addressFields[exchange.entry.api]
    if (field === undefined || response === null) return response
    const body = exchange.decode(response)
    let isChanged = false
    for (const address of [body, ...((body[field] ?? []) as Body[])]) {
      const gateway = [...this.gateways.values()].find(each => each.nodePort === address['port'])
      if (gateway === undefined) continue
      Object.assign(address, { host: loopbackHost, port: gateway.port })
      isChanged = true
    }
    return isChanged ? exchange.encode(body) : response
  }

  /**
   * A process gets no response until it is killed. Code in the test's process must be able to stop,
   * so it gets errors that are not retriable. Its connections stay open, because kafkajs can spin
   * forever if it is stopped just after losing one.
   */
  async respondFenced(exchange: Exchange): Promise<Response> {
    const { api } = exchange.entry
    if (this.isProcess) {
      await this.#closed.promise
      throw new CloseConnection('the application has ended')
    }
    if (discoveryApis.has(api) || api === 'heartbeat' || api === 'leaveGroup')
      return exchange.forward()
    await sleepFor(realClock, fencedDelayMs)
    if (api === 'fetch') return exchange.encode({ errorCode: 0, sessionId: 0, responses: [] })
    return errorResponse(exchange, errorCodes.UNKNOWN_SERVER_ERROR)
  }

  close(): void {
    // A request queued behind a fetch could otherwise create a topic after the cluster's reset.
    this.isFenced ||= this.isProcess
    for (const gateway of this.gateways.values()) gateway.close()
    this.gateways.clear()
    this.#closed.resolve()
  }
}

export class Instances {
  readonly all: Instance[] = []
  readonly #parts: Internals
  readonly #onError: (error: Error) => void
  /** The connections that have sent no request yet, by node and source port. */
  readonly #bySource = new Map<string, Instance>()
  readonly #byConnection = new WeakMap<object, Instance | null>()
  readonly #byMember = new Map<string, Instance | null>()
  #isClosed = false

  constructor(parts: Internals, onError: (error: Error) => void) {
    this.#parts = parts
    this.#onError = onError
  }

  async open(isProcess: boolean): Promise<Instance> {
    const instance = new Instance(this.all.length + 1, isProcess)
    this.all.push(instance)
    for (const { nodeId, ports } of this.#parts.admin.nodes.all) {
      const gateway = new Gateway(ports.client, port =>
        this.#bySource.set(`${nodeId}:${port}`, instance),
      )
      await gateway.start(this.#onError)
      instance.gateways.set(nodeId, gateway)
    }
    if (this.#isClosed) instance.close()
    return instance
  }

  /** Returns null for a client that `run` did not start. */
  senderOf({ connection, entry }: Exchange): Instance | null {
    if (!this.#byConnection.has(connection)) {
      const source = `${entry.nodeId}:${connection.remotePort}`
      this.#byConnection.set(connection, this.#bySource.get(source) ?? null)
      this.#bySource.delete(source)
    }
    return this.#byConnection.get(connection) ?? null
  }

  record(sender: Instance | null, { entry, body }: Exchange): void {
    if (sender !== null) sender.hasConnected = true
    if (!memberApis.has(entry.api) && entry.api !== 'shareGroupHeartbeat') return
    for (const group of entry.groups) sender?.groups.add(group)
    this.#byMember.set(String(body['memberId']), sender)
  }

  /** Returns undefined for a member that has not yet used its ID. */
  ownerOf(memberId: string): Instance | null | undefined {
    return this.#byMember.get(memberId)
  }

  async retire(instance: Instance): Promise<void> {
    instance.isFenced = true
    if (instance.isProcess) instance.close()
    // This saves waiting for the sessions to expire.
    for (const group of instance.groups)
      await evictWhere(this.#parts, group, ({ memberId }) =>
        [instance, undefined].includes(this.ownerOf(memberId) as Instance),
      )
  }

  /** Opens exactly the gateways whose nodes are reachable. */
  updateGateways(isOutage: boolean): void {
    for (const { gateways } of this.all)
      for (const [nodeId, gateway] of gateways)
        gateway.setOpen(!isOutage && this.#parts.admin.nodes.get(nodeId).isListening)
  }

  close(): void {
    this.#isClosed = true
    for (const instance of this.all) instance.close()
  }
}
