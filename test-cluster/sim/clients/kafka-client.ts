import type { NodeId, Prng } from '@trimaran/common'
import {
  apis,
  decodeResponse,
  encodeRequest,
  errorCodes,
  responseReader,
  versionRange,
} from '@trimaran/protocol'
import type { Api, Decoded, Encodable, Struct } from '@trimaran/protocol'
import type { History } from 'trimaran/history'
import { ClientPort, clientPlace } from '../client-network.ts'
import type { Marks } from '../marks.ts'
import type { SimNetwork } from '../network.ts'
import type { SimNode } from '../node-host.ts'
import type { VoterChanges } from '../operators/voter-changes.ts'
import type { World } from '../world.ts'

/** A request got no response, so its outcome is unknown. */
export class NoResponse extends Error {
  override readonly name = 'NoResponse'
}

/** Returns null if there is no response. */
export async function answerTo<T>(call: Promise<T>): Promise<T | null> {
  try {
    return await call
  } catch (error) {
    if (!(error instanceof NoResponse)) throw error
    return null
  }
}

export interface ClientWorld {
  readonly world: World
  readonly network: SimNetwork
  /** The brokers. */
  readonly nodes: ReadonlyMap<NodeId, SimNode>
  readonly history: History
  readonly oracle: ClientOracle
  /** Clients call this before they ask to add the node as a voter, since from then on it may be one. */
  askedToAddVoter(nodeId: NodeId): void
  readonly voterChanges: VoterChanges
  readonly marks: Marks
  /** True once clients may not begin anything new. */
  isDraining: boolean
  /** Producers make their pauses this many times as long. */
  pauseFactor: number
  fail(error: unknown): void
}

/** Checks every response at the moment a client gets it. */
export interface ClientOracle {
  acked(told: {
    readonly topicId: string
    readonly partition: number
    readonly baseOffset: number
    readonly values: readonly number[]
    readonly acks: number
  }): void
  /** Returns a function for each topic that the node's response calls unknown. */
  asksForMetadata(nodeId: NodeId): (topicName: string) => void
  readonly leases: { mayServeStale(nodeId: NodeId): boolean }
  isDeposedCoordinator(nodeId: NodeId): boolean
  mayBeginAt(topicId: string, partition: number): number
  logStart(topicId: string, partition: number, offset: number): void
  deleting(topicId: string, partition: number, offset: number, to: NodeId): AskedDeletion | null
  /** I6: a producer id is given once. */
  producerId(producerId: number): void
  read(told: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly value: number
  }): void
  readCommitted(told: {
    readonly topicId: string
    readonly partition: number
    readonly offset: number
    readonly isShown: boolean
  }): void
  /** A reader that reads on got no records from offset `from` up to `to`. */
  skipped(told: {
    readonly topicId: string
    readonly partition: number
    readonly from: number
    readonly to: number
  }): void
}

/** A DeleteRecords request that was sent. `told` is null if it got no response. */
export interface AskedDeletion {
  ended(told: { readonly errorCode: number; readonly lowWatermark: number } | null): void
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

/** The base of all simulated clients. It uses the real codecs, and keeps connections, time-outs and metadata. */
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

  /** The time that a client gives its records. */
  get wallMs(): number {
    return 1_700_000_000_000 + Math.floor(this.shared.world.nowMs)
  }

  sleep(ms: number): Promise<void> {
    const { world } = this.shared
    return new Promise(resolve => {
      world.after(Math.round(ms * 1000), world.outside, resolve)
    })
  }

  /** Each client speaks one version of each api: the newest mostly, an old one now and then. */
  version(definition: Api, min = 0): number {
    const known = this.#versions.get(definition.key)
    if (known !== undefined) return known
    const range = versionRange(definition.versions as never)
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
    return new Promise((resolve, reject) => {
      const connection = this.#connection(nodeId)
      const correlationId = ++this.#correlation
      const { world } = this.shared
      const cancelTimeout = world.after(Math.round(timeoutMs * 1000), world.outside, () => {
        this.#drop(nodeId, connection, 'no answer in time')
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
        world.after(1_000, world.outside, () => reject(new NoResponse(`node ${nodeId} refuses`)))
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
    const header = { correlationId: ++this.#correlation, clientId: this.name }
    const frame = withoutSize(encodeRequest(definition, version, header, body))
    this.#connection(nodeId)?.port.send(frame)
  }

  anyNode(): NodeId {
    return this.random.pick([...this.shared.nodes.keys()])
  }

  /** Asks any broker for metadata. Returns false if it did not answer or does not know all topics. */
  async refresh(names: readonly string[]): Promise<boolean> {
    const version = this.random.between(12, 13)
    const nodeId = this.anyNode()
    const denied = this.shared.oracle.asksForMetadata(nodeId)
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
        // A broker that is behind in the metadata does not replace what the client knows (KIP-320).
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
      this.#drop(nodeId, connection, 'client closes')
    }
  }

  /** Returns null if the node refuses the connection. A silent node is noticed by the request's time-out. */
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
