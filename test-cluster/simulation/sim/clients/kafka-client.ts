import type { NodeId, Prng } from '@trimaran/common'
import {
  apis,
  decodeResponse,
  encodeRequest,
  errorCodes,
  responseReader,
  trimaranSoftwareName,
  versionRange,
} from '@trimaran/protocol'
import type { Api, Decoded, Encodable, Struct } from '@trimaran/protocol'
import type { History } from 'trimaran/history'
import type { LookupResult } from '../../checkers/tiering/offset-lookups.ts'
import { ClientPort, clientPlace } from '../client-network.ts'
import type { ClientProgress, Operation } from '../client-progress.ts'
import type { CoveragePoints } from '../coverage-points.ts'
import type { SimNetwork } from '../network.ts'
import type { SimNode } from '../node-host.ts'
import type { VoterChanges } from '../operators/voter-changes.ts'
import type { World } from '../world.ts'

/** A request got no response, so its outcome is unknown. */
export class NoResponse extends Error {
  override readonly name = 'NoResponse'
}

/** Returns null if there is no response. */
export async function responseOrNull<T>(call: Promise<T>): Promise<T | null> {
  try {
    return await call
  } catch (error) {
    if (!(error instanceof NoResponse)) throw error
    return null
  }
}

interface VersionRange {
  readonly min: number
  readonly max: number
}

export interface ClientWorld {
  readonly world: World
  readonly network: SimNetwork
  /** The brokers. */
  readonly nodes: ReadonlyMap<NodeId, SimNode>
  /** The advertised versions by API key. All brokers run the same code, so clients share them. */
  readonly apiVersions: Map<number, VersionRange>
  readonly history: History
  readonly oracle: ClientOracle
  /** Called before a request to add the node as a voter, since it may be one from then on. */
  voterAdditionRequested(nodeId: NodeId): void
  readonly voterChanges: VoterChanges
  readonly progress: ClientProgress
  readonly marks: CoveragePoints
  /** True once the fault phase has ended. */
  isHealed?: boolean
  /** True once clients must stop starting new operations. */
  isDraining: boolean
  /** A multiplier for producers' pauses. */
  pauseFactor: number
  fail(error: unknown): void
}

/** Checks each response when a client receives it. */
export interface ClientOracle {
  acked(reported: {
    readonly topicId: string
    readonly partition: number
    readonly baseOffset: number
    readonly values: readonly number[]
    readonly acks: number
  }): void
  /** Returns a function to call for each topic that the response reports as unknown. */
  beginMetadataRequest(nodeId: NodeId): (topicName: string) => void
  readonly leases: { mayServeStale(nodeId: NodeId): boolean }
  isDeposedCoordinator(nodeId: NodeId): boolean
  mayBeginAt(topicId: string, partition: number): number
  logStart(topicId: string, partition: number, offset: number): void
  looksUp(
    topicId: string,
    partition: number,
    to: NodeId,
    timestamp: number,
  ): ((result: LookupResult) => void) | undefined
  deleting(topicId: string, partition: number, offset: number, to: NodeId): PendingDeletion | null
  /** I6: producer IDs are unique. */
  producerId(producerId: number): void
  read(reported: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly value: number
  }): void
  readCommitted(reported: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly isShown: boolean
  }): void
  /** Checks that a consumer was allowed to skip the offsets from `from` up to `to`. */
  skipped(reported: {
    readonly topicId: string
    readonly partition: number
    readonly from: number
    readonly to: number
  }): void
}

/** A DeleteRecords request that was sent. `reported` is null if it got no response. */
export interface PendingDeletion {
  ended(reported: { readonly errorCode: number; readonly lowWatermark: number } | null): void
}

export interface PartitionAddress {
  readonly topicId: string
  readonly partition: number
  readonly leader: NodeId
  readonly leaderEpoch: number
  readonly replicas: readonly NodeId[]
}

export interface TopicAddress {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly PartitionAddress[]
}

interface Pending {
  readonly decode: (frame: Uint8Array) => void
  readonly reject: (error: Error) => void
  readonly cancelTimeout: () => void
}

interface Connection {
  port: ClientPort
  readonly pending: Map<number, Pending>
}

/**
 * The base of all simulated clients. Uses the real codecs and manages connections, timeouts and
 * metadata.
 */
export class KafkaClient {
  readonly name: string
  readonly random: Prng
  readonly shared: ClientWorld
  readonly topics = new Map<string, TopicAddress>()
  requestTimeoutMs = 2_000
  readonly #connections = new Map<NodeId, Connection>()
  readonly #versions = new Map<number, number>()
  #correlation = 0

  constructor(shared: ClientWorld, name: string, random: Prng) {
    this.shared = shared
    this.name = name
    this.random = random
  }

  get nowUs(): number {
    return this.shared.world.nowUs
  }

  /** The timestamp for new records. */
  get wallMs(): number {
    return 1_700_000_000_000 + Math.floor(this.shared.world.nowMs)
  }

  /** True late in the recovery, when clients rarely act, if this one has completed nothing yet. */
  get isStarved(): boolean {
    return this.shared.pauseFactor > 1 && this.shared.progress.isPending(this.name)
  }

  completed(operation: Operation): void {
    this.shared.progress.completed(operation, this.name)
  }

  sleep(ms: number): Promise<void> {
    const { world } = this.shared
    return new Promise(resolve => {
      world.after(Math.round(ms * 1000), world.outside, resolve)
    })
  }

  /** Requests ApiVersions until a broker responds. This must precede all other requests. */
  async negotiateVersions(): Promise<void> {
    const { apiVersions } = this.shared
    // With this name, which requires version 3, the response includes the private APIs.
    this.version(apis.apiVersions, 3)
    const request = { clientSoftwareName: trimaranSoftwareName, clientSoftwareVersion: '1' }
    while (apiVersions.size === 0) {
      await this.sleep(50)
      const response = await responseOrNull(this.call(this.anyNode(), apis.apiVersions, request))
      const { apiKeys = [], privateApiKeys = [] } = response ?? {}
      for (const { apiKey, minVersion, maxVersion } of [...apiKeys, ...privateApiKeys]) {
        apiVersions.set(apiKey, { min: minVersion, max: maxVersion })
      }
    }
    // Later requests must not be treated as those of Trimaran's own client.
    this.close()
  }

  /** The versions that both the codec and the brokers support. */
  #commonVersions({ key, name, versions }: Api): VersionRange {
    const own = versionRange(versions as never)
    if (key === apis.apiVersions.key) return own
    const advertised = this.shared.apiVersions.get(key)
    if (advertised === undefined) throw new Error(`brokers do not advertise ${name}`)
    return { min: Math.max(own.min, advertised.min), max: Math.min(own.max, advertised.max) }
  }

  /** Brokers disconnect on an unsupported version, which a client would mistake for a fault. */
  #checkVersion({ key, name }: Pick<Api, 'key' | 'name'>, version: number): void {
    const advertised = this.shared.apiVersions.get(key)
    if (advertised === undefined || (version >= advertised.min && version <= advertised.max)) return
    this.shared.fail(new Error(`${this.name} sent ${name} v${version}, which is not advertised`))
  }

  /** Each client uses one version per API: usually the latest, sometimes an older one. */
  version(definition: Api, min = 0): number {
    const known = this.#versions.get(definition.key)
    if (known !== undefined) return known
    const range = this.#commonVersions(definition)
    const lowest = Math.max(range.min, min)
    const version = this.random.chance(2, 3) ? range.max : this.random.between(lowest, range.max)
    this.#versions.set(definition.key, version)
    return version
  }

  /** Rejects with NoResponse if no response arrives. */
  call<Q extends Struct, R extends Struct>(
    nodeId: NodeId,
    definition: Api<Q, R>,
    body: Encodable<Q>,
    { timeoutMs = this.requestTimeoutMs, version = this.version(definition as never) } = {},
  ): Promise<Decoded<R>> {
    this.#checkVersion(definition, version)
    return new Promise((resolve, reject) => {
      const connection = this.#connection(nodeId)
      const correlationId = ++this.#correlation
      const { world } = this.shared
      const cancelTimeout = world.after(Math.round(timeoutMs * 1000), world.outside, () => {
        this.#drop(nodeId, connection, 'request timed out')
      })
      connection?.pending.set(correlationId, {
        decode: frame => {
          resolve(decodeResponse(definition, version, responseReader(frame)).body)
        },
        reject,
        cancelTimeout,
      })
      if (connection === null) {
        cancelTimeout()
        world.after(1_000, world.outside, () =>
          reject(new NoResponse(`node ${nodeId}: connection refused`)),
        )
        return
      }
      const header = { correlationId, clientId: this.name }
      connection.port.send(withoutSize(encodeRequest(definition, version, header, body)))
    })
  }

  /** Sends a request that gets no response, as with acks=0. */
  cast<Q extends Struct, R extends Struct>(
    nodeId: NodeId,
    definition: Api<Q, R>,
    body: Encodable<Q>,
    version: number,
  ): void {
    this.#checkVersion(definition, version)
    const header = { correlationId: ++this.#correlation, clientId: this.name }
    const frame = withoutSize(encodeRequest(definition, version, header, body))
    this.#connection(nodeId)?.port.send(frame)
  }

  anyNode(): NodeId {
    return this.random.pick([...this.shared.nodes.keys()])
  }

  /**
   * Requests metadata from a random broker. Returns false without a response or if a topic is
   * missing.
   */
  async refresh(names: readonly string[]): Promise<boolean> {
    const version = this.random.between(12, 13)
    const nodeId = this.anyNode()
    const denied = this.shared.oracle.beginMetadataRequest(nodeId)
    try {
      const response = await this.call(
        nodeId,
        apis.metadata,
        {
          topics: names.map(name => ({ name })),
          allowAutoTopicCreation: false,
          includeTopicAuthorizedOperations: false,
        } as never,
        { version },
      )
      let isComplete = true
      for (const { errorCode, name, topicId, partitions } of response.topics) {
        if (name === null) continue
        if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) denied(name)
        if (errorCode !== errorCodes.NONE) {
          isComplete = false
          continue
        }
        const known = this.topics.get(name)
        const fresh = partitions
          .map(partition => ({
            topicId,
            partition: partition.partitionIndex,
            leader: partition.leaderId,
            leaderEpoch: partition.leaderEpoch,
            replicas: partition.replicaNodes,
          }))
          .toSorted((a, b) => a.partition - b.partition)
        // Ignore metadata with an older leader epoch (KIP-320).
        const merged = fresh.map(partition => {
          const before = known?.topicId === topicId ? known.partitions[partition.partition] : null
          return before && before.leaderEpoch > partition.leaderEpoch ? before : partition
        })
        this.topics.set(name, { name, topicId, partitions: merged })
      }
      return isComplete
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      return false
    }
  }

  close(): void {
    for (const [nodeId, connection] of this.#connections) {
      this.#drop(nodeId, connection, 'client closed')
    }
  }

  /**
   * Returns null if the connection is refused. An unresponsive node causes a request timeout
   * instead.
   */
  #connection(nodeId: NodeId): Connection | null {
    const known = this.#connections.get(nodeId)
    if (known) return known
    const { world, network, nodes } = this.shared
    const server = nodes.get(nodeId)
    if (server === undefined) return null
    if (!server.isUp && server.host.state === 'dead' && !network.isBlocked(clientPlace, nodeId)) {
      return null
    }
    const connection: Connection = { port: undefined as never, pending: new Map() }
    connection.port = new ClientPort({
      world,
      network,
      server,
      clientId: this.name,
      received: frame => this.#received(connection, frame),
      closed: () => this.#drop(nodeId, connection, 'connection closed'),
    })
    this.#connections.set(nodeId, connection)
    return connection
  }

  #received(connection: Connection, frame: Uint8Array): void {
    const correlationId = new DataView(frame.buffer, frame.byteOffset).getInt32(0)
    const pending = connection.pending.get(correlationId)
    if (pending === undefined) return
    connection.pending.delete(correlationId)
    pending.cancelTimeout()
    try {
      pending.decode(frame)
    } catch (error) {
      this.shared.fail(error)
    }
  }

  #drop(nodeId: NodeId, connection: Connection | null, why: string): void {
    if (connection === null) return
    if (this.#connections.get(nodeId) === connection) this.#connections.delete(nodeId)
    connection.port.close()
    for (const { reject, cancelTimeout } of connection.pending.values()) {
      cancelTimeout()
      reject(new NoResponse(`node ${nodeId}: ${why}`))
    }
    connection.pending.clear()
  }
}

function withoutSize(parts: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat(parts).subarray(4)
}
