import { concatBytes, must, type LogLevel, type NodeId } from '@trimaran/common'
import { type Image, standardAuthorizer } from '@trimaran/metadata'
import {
  apis,
  codecsOf,
  decodeRequestHeader,
  decodeResponse,
  encodeRequest,
  Reader,
  responseReader,
} from '@trimaran/protocol'
import type {
  Api,
  AuthorizerSettings,
  IncomingResponseOf,
  OutgoingRequestOf,
} from '@trimaran/protocol'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import { NodeDisks } from '../disk.ts'
import { SimNetwork, type QuorumWatch } from '../network.ts'
import { controllerListenerName, type NodeSpec, SimNode } from '../node-host.ts'
import type { Streams, Swarm } from '../swarm.ts'
import { TaskRunner } from '../task-runner.ts'
import { Owner, type World } from '../world.ts'
import type { Call } from './call.ts'
import type { ClientIdentity } from './reference-authorizer.ts'

export const admin: ClientIdentity = { principal: 'User:admin', host: '10.0.0.9' }

const sizeBytes = 4
const ignore = (): void => {}

export interface Exchange<A extends Api> {
  /** The request as the node has decoded it. */
  readonly request: unknown
  readonly response: IncomingResponseOf<A>
  /** The node's image when it dispatched the request. */
  readonly image: Image
}

/** The server side of an authenticated connection. It carries one request at a time. */
export class Connection implements ConnectionContext {
  readonly id: number
  readonly listenerName: string
  readonly securityProtocol = 'SSL'
  readonly principal: string
  readonly ceiling: ClientIdentity['ceiling']
  readonly remoteAddress: string
  readonly server: SimNode
  closed = false
  /** The node's image when it dispatched the last request. A starting node delays requests. */
  dispatchedAt: Image | undefined
  readonly #listeners = new Set<() => void>()

  constructor(id: number, server: SimNode, visitor: ClientIdentity, listenerName: string) {
    this.id = id
    this.server = server
    this.listenerName = listenerName
    this.principal = visitor.principal
    this.ceiling = visitor.ceiling
    this.remoteAddress = visitor.host
    if (server.isUp) server.clients.add(this)
    else this.closed = true
  }

  /** The dispatcher reads this just before authorization, so it is used to capture the image. */
  get requestSinceMs(): number {
    this.dispatchedAt ??= this.server.node?.image
    return 0
  }

  onClose(gone: () => void): () => void {
    this.#listeners.add(gone)
    return () => this.#listeners.delete(gone)
  }

  serverDied(): void {
    this.closed = true
    for (const gone of Array.from(this.#listeners)) gone()
    this.#listeners.clear()
  }
}

/**
 * The simulator's nodes with an authorizer, and clients whose requests go straight into
 * `ClusterNode.handle`.
 */
export class AccessCluster {
  readonly world: World
  readonly nodes: readonly SimNode[]
  snapshotPartsSent = 0
  readonly network: SimNetwork
  readonly #runner: TaskRunner

  constructor(options: {
    /** Clusters with the same runner share virtual time, but no network. */
    readonly runner?: TaskRunner
    readonly spec?: Partial<NodeSpec>
    readonly streams: Streams
    readonly swarm: Pick<
      Swarm,
      'nodeCount' | 'network' | 'disk' | 'properties' | 'snapshotLoadSlices' | 'stepsPerSlice'
    >
    readonly budgets?: Swarm['budgets']
    readonly settings: AuthorizerSettings
    readonly log: (
      nodeId: NodeId,
      level: LogLevel,
      phrase: string,
      fields: Readonly<Record<string, unknown>>,
    ) => void
  }) {
    const { streams, swarm, settings } = options
    this.#runner = options.runner ?? new TaskRunner(streams.eventOrder)
    const { world } = this.#runner
    this.world = world
    const watch: QuorumWatch = {
      sending: ignore,
      delivered: (_from, _to, { kind }) => {
        if (kind === 'fetchSnapshotResponse') this.snapshotPartsSent++
      },
      partDelivered: ignore,
      slowRecordsArrived: ignore,
    }
    this.network = new SimNetwork({
      world,
      random: streams.network,
      profile: swarm.network,
      watch,
    })
    const properties = new Map([
      ...swarm.properties,
      ['authorizer.class.name', standardAuthorizer],
      ['super.users', [...settings.superUsers].join(';')],
      ['allow.everyone.if.no.acl.found', String(settings.allowsIfNoAclFound)],
      ['auto.create.topics.enable', 'true'],
      ['delegation.token.secret.key', 'not a secret'],
    ])
    const ids = Array.from({ length: swarm.nodeCount }, (_, at) => at + 1)
    this.nodes = ids.map(nodeId => {
      const [owner, random] = [new Owner(nodeId), streams.machines.fork(nodeId)]
      const roles = { broker: true, controller: nodeId <= 3 }
      return new SimNode({
        spec: {
          nodeId,
          roles,
          voters: ids.slice(0, 3),
          properties,
          budgets: options.budgets,
          bootstrapDelayMs: 0,
          wallSkewMs: 0,
          turnUs: 0,
          snapshotLoadSlices: swarm.snapshotLoadSlices,
          stepsPerSlice: swarm.stepsPerSlice,
          ...options.spec,
        },
        world,
        owner,
        network: this.network,
        disks: new NodeDisks({
          world,
          owner,
          random: random.fork(1),
          profile: swarm.disk,
          ignoresCase: false,
          watch: { writing: ignore, durable: ignore },
        }),
        random: random.fork(2),
        watch: {
          started: ignore,
          stopped: ignore,
          storeReplaced: ignore,
          waitedForMemory: ignore,
          log: (_node, level, phrase, fields) => {
            if (phrase === 'request failed' || fields['internalError'] === true)
              this.fail(fields['err'])
            options.log(nodeId, level, phrase, fields)
          },
          failed: this.fail,
          halted: (_node, error) => this.fail(error),
        },
      })
    })
  }

  readonly fail = (error: unknown): void => this.#runner.fail(error)

  run<T>(withinMs: number, task: () => Promise<T>): Promise<T> {
    return this.#runner.run(withinMs, task)
  }

  /** Resolves when every broker is serving requests. */
  async start(): Promise<void> {
    for (const node of this.nodes) node.start()
    await this.until(() =>
      this.nodes.every(({ node }) => node?.broker?.isRegisteredAndUnfenced === true),
    )
  }

  [Symbol.dispose](): void {
    for (const { node } of this.nodes) node?.halt()
  }

  pause(forMs: number): Promise<void> {
    return new Promise(resolve => this.world.after(forMs * 1000, this.world.outside, resolve))
  }

  async until(isDone: () => boolean): Promise<void> {
    while (!isDone()) await this.pause(10)
  }

  connect(server: SimNode, visitor: ClientIdentity, isAtController = false): Connection {
    const listenerName = isAtController ? controllerListenerName : 'PLAINTEXT'
    return new Connection(this.network.nextConnectionId(), server, visitor, listenerName)
  }

  /** Returns the listener's API versions, or an empty list if the connection closes. */
  async served(connection: Connection): Promise<Served> {
    return (await this.exchange(connection, apis.apiVersions, 0, {}))?.response.apiKeys ?? []
  }

  /** Resolves with null if the connection closes. */
  exchange<A extends Api>(
    connection: Connection,
    api: A,
    version: number,
    body: OutgoingRequestOf<A>,
  ): Promise<Exchange<A> | null> {
    if (connection.closed) return Promise.resolve(null)
    const header = { correlationId: 1, clientId: 'test' }
    const frame = concatBytes(encodeRequest(api as Api, version, header, body as never)).subarray(
      sizeBytes,
    )
    const reader = new Reader(frame.slice())
    decodeRequestHeader(reader)
    const request: unknown = codecsOf(api as Api)
      .request(version)
      .decode(reader)
    return new Promise(resolve => {
      const forget = connection.onClose(() => resolve(null))
      const onResponse = (parts: readonly Uint8Array[] | null): void => {
        forget()
        const bytes = concatBytes(must(parts, 'the request has a response')).subarray(sizeBytes)
        this.world.note(bytes.length)
        const response = decodeResponse(api as Api, version, responseReader(bytes))
          .body as IncomingResponseOf<A>
        resolve({
          request,
          response,
          image: must(connection.dispatchedAt, 'the request was dispatched'),
        })
      }
      const { server } = connection
      this.world.after(100, server.owner, () => {
        connection.dispatchedAt = undefined
        server.node
          ?.handle(connection, frame)
          .then(onResponse)
          .catch((error: unknown) => {
            if (error instanceof CloseConnection) connection.serverDied()
            else this.fail(error)
          })
      })
    })
  }
}

export type Served = IncomingResponseOf<typeof apis.apiVersions>['apiKeys']

export function versionsOf(served: Served, call: Call): number[] {
  const { minVersion = 0, maxVersion = -1 } =
    served.find(({ apiKey }) => apiKey === call.api.key) ?? {}
  // Produce is advertised from a version that no schema has.
  const first = Math.max(minVersion, Number.parseInt(call.api.versions), call.since ?? 0)
  return Array.from({ length: maxVersion - first + 1 }, (_, at) => first + at)
}
