import { type BrokerEpoch, type BrokerId, type LogEvent, must, Prng } from '@trimaran/common'
import { emitToLog } from '@trimaran/journal/testing'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import {
  type CorruptionListener,
  type LogConfig,
  LogDirectory,
  type PartitionLog,
} from '@trimaran/log'
import { defaultLogConfig } from '@trimaran/log/testing'
import type { MetadataRecord } from '@trimaran/metadata'
import { encodeBatch, readBatchHeader } from '@trimaran/protocol'
import type {
  ReplicaFetchRequest,
  ReplicaFetchResponse,
} from '../../../packages/replication/src/channels.ts'
import { ReplicaManager } from '../../../packages/replication/src/replica-manager.ts'
import type {
  Acks,
  AppendPartition,
  AppendResult,
  FetchRequest,
  FetchResult,
  HostedPartition,
  ReplicaConfig,
  SyncMarker,
} from '../../../packages/replication/src/types.ts'
import { IsrController } from './isr-controller.ts'
import { SlowDisk } from './slow-disk.ts'

export const topicId = 'ordersAAAAAAAAAAAAAAAA'

export const replicaConfig = (
  log: Partial<LogConfig> = {},
  minInsyncReplicas = 2,
): ReplicaConfig => ({
  topic: () => ({ log: { ...defaultLogConfig, retentionMs: -1, ...log }, minInsyncReplicas }),
  replicaLagTimeMaxMs: 30_000,
  replicaFetchWaitMaxMs: 500,
  replicaFetchMinBytes: 1,
  replicaFetchMaxBytes: 1_048_576,
  replicaFetchResponseMaxBytes: 10_485_760,
  replicaFetchBackoffMs: 1_000,
  highWatermarkCheckpointIntervalMs: 5_000,
  recoveryPointCheckpointIntervalMs: 60_000,
  retentionCheckIntervalMs: 300_000,
  producerExpirationCheckIntervalMs: 600_000,
})

/** `machines` has the machine ID of each broker. */
type ClusterConfig = ReplicaConfig & {
  readonly machines?: readonly (string | null)[]
  readonly syncMarker?: SyncMarker
}

class ClusterNode {
  readonly id: BrokerId
  readonly disk: SlowDisk
  readonly logs: LogDirectory
  /** Reports corruption to the manager, as a failed read would. */
  reportCorruption: CorruptionListener = () => {}
  readonly manager: ReplicaManager
  readonly emitted = []
  readonly phrases: string[] = []
  brokerEpoch: BrokerEpoch = -1
  /** Metadata changes that a test holds back. With null they arrive immediately. */
  held: (() => void)[] | null = null
  isCutOff = false
  isResponseArriving = false
  sendWindowBytes: (follower: BrokerId) => number | null = () => null

  constructor(id: BrokerId, cluster: Cluster, config: ClusterConfig, disk?: SlowDisk) {
    this.id = id
    this.disk = disk ?? new SlowDisk({ random: new Prng(1) })
    const { clock, controller } = cluster
    const logEvent: LogEvent = (_level, phrase) => this.phrases.push(phrase)
    const configFor = () => defaultLogConfig
    this.logs = LogDirectory.open({
      random: new Prng(1),
      disk: this.disk.serving(),
      directory: 'data',
      clock,
      logEvent,
      configFor,
    })
    this.logs.onCorruption = listener => (this.reportCorruption = listener)
    this.manager = new ReplicaManager({
      brokerId: id,
      machineId: config.machines?.[id - 1],
      syncMarker: config.syncMarker,
      clock,
      random: new Prng(id),
      logs: this.logs,
      controller,
      peers: {
        fetch: (leader, request) => cluster.fetch(this, leader, request),
        checkCopy: (to, request) => cluster.node(to).manager.checkCopy(request),
        isResponseArriving: () => this.isResponseArriving,
        sendWindowBytes: follower => this.sendWindowBytes(follower),
      },
      config,
      logEvent,
      emit: emitToLog(logEvent, this.emitted),
      brokerEpoch: () => this.brokerEpoch,
    })
    controller.publishers.push({
      onMetadata: (delta, image) => {
        const deliver = (): void => this.manager.onMetadata(delta, image)
        if (this.held) this.held.push(deliver)
        else deliver()
      },
    })
  }

  /** Counts the logs that were quarantined (`stray`) or deleted, by their directory names. */
  retired(suffix: 'stray' | 'delete'): number {
    return this.disk.list('data').filter(name => name.endsWith(suffix)).length
  }
}

/** Brokers 1 to 3, connected to each other and the controller without latency. */
export class Cluster {
  readonly clock = new SimClock()
  readonly nodes: readonly ClusterNode[]
  readonly controller = new IsrController()
  readonly fetches: {
    readonly from: BrokerId
    readonly request: ReplicaFetchRequest
    response: ReplicaFetchResponse | null
  }[] = []
  /** Modifies fetch responses in transit. */
  tamper: (
    response: ReplicaFetchResponse,
    to: BrokerId,
  ) => ReplicaFetchResponse | Promise<ReplicaFetchResponse> = response => response

  /** The brokers start on the disks of `previous`, whose logs must be closed. */
  constructor(config: ClusterConfig = replicaConfig(), previous?: Cluster) {
    this.nodes = [1, 2, 3].map(id => new ClusterNode(id, this, config, previous?.node(id).disk))
  }

  node(id: BrokerId): ClusterNode {
    return this.nodes[id - 1] as ClusterNode
  }

  replica(id: BrokerId, partition = 0): HostedPartition | undefined {
    return this.node(id).manager.partition(topicId, partition)
  }

  log(id: BrokerId, partition = 0): PartitionLog {
    return must(this.node(id).logs.log(topicId, partition), `node ${id} has the log`)
  }

  /** Partitions brokers from their peers, and waits until their delayed fetches have completed. */
  async cutOff(...ids: readonly BrokerId[]): Promise<void> {
    for (const id of ids) this.node(id).isCutOff = true
    await this.clock.run(600)
  }

  /** Registers and unfences all brokers, and creates the topic `orders`. */
  async start(assignments: readonly (readonly BrokerId[])[] = [[1, 2, 3]]): Promise<void> {
    for (const node of this.nodes) node.brokerEpoch = this.controller.register(node.id)
    this.controller.createTopic(topicId, 'orders', assignments)
    await this.clock.run(10)
  }

  commit(...records: readonly MetadataRecord[]): void {
    this.controller.commit(records)
  }

  /** Makes a broker the leader, in a new leader epoch. */
  elect(leader: BrokerId, partition = 0): void {
    this.commit({ kind: 'partitionChange', topicId, partition, leader })
  }

  async append(
    id: BrokerId,
    options: Partial<AppendPartition> & {
      acks?: Acks
      timeoutMs?: number
      records?: number
    } = {},
  ): Promise<AppendResult> {
    const { acks = -1, timeoutMs = 1_000, records = 1, ...part } = options
    const batch = batchOf(records)
    const header = readBatchHeader(batch, 0)
    const request = {
      acks,
      timeoutMs,
      partitions: [{ topicId, partition: 0, batch, header, ...part }],
    }
    const [result] = await this.node(id).manager.produces.append(request)
    return result as AppendResult
  }

  /**
   * Appends, advances the clock by `ms`, and returns the error code, or undefined if there is no
   * response yet.
   */
  async appendWithin(ms: number, ...request: Parameters<Cluster['append']>) {
    const appended = watch(this.append(...request))
    await this.clock.run(ms)
    return appended.value?.errorCode
  }

  async read(
    id: BrokerId,
    fetchOffset: number,
    options: Partial<FetchRequest> & {
      partition?: number
      currentLeaderEpoch?: number
      lastFetchedEpoch?: number
      topicId?: string
    } = {},
  ): Promise<FetchResult> {
    const { partition = 0, currentLeaderEpoch = -1, lastFetchedEpoch = -1 } = options
    const { topicId: requested = topicId, ...request } = options
    const part = {
      topicId: requested,
      partition,
      fetchOffset,
      currentLeaderEpoch,
      lastFetchedEpoch,
      maxBytes: 1e6,
    }
    const [result] = await this.node(id).manager.reads.fetch(
      {
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: 1e6,
        isolation: 'readUncommitted',
        allowFollower: false,
        partitions: [part],
        ...request,
      },
      { closed: false, onClose: () => () => {} },
    )
    return result as FetchResult
  }

  async fetch(
    from: ClusterNode,
    leader: BrokerId,
    request: ReplicaFetchRequest,
  ): Promise<ReplicaFetchResponse> {
    if (from.isCutOff || this.node(leader).isCutOff) return new Promise(() => {})
    const fetch: (typeof this.fetches)[number] = { from: from.id, request, response: null }
    this.fetches.push(fetch)
    const response = await this.node(leader).manager.replicaFetches.fetch(request)
    fetch.response = await this.tamper(response, from.id)
    return fetch.response
  }
}

export function batchOf(records: number): Uint8Array {
  return encodeBatch({
    records: Array.from({ length: records }, (_, index) => ({
      key: null,
      value: new Uint8Array(20),
      headers: [],
      timestampMs: 1_000 + index,
    })),
  })
}

/** Shows the value of a promise once it has resolved. */
export function watch<T>(promise: Promise<T>): { value: T | undefined } {
  const watched: { value: T | undefined } = { value: undefined }
  void promise.then(value => {
    watched.value = value
  })
  return watched
}

export async function startedCluster(config?: ReplicaConfig, partitionCount = 1): Promise<Cluster> {
  const cluster = new Cluster(config)
  await cluster.start(Array.from({ length: partitionCount }, () => [1, 2, 3]))
  return cluster
}

/** Starts a cluster in which broker 1 has committed one record. */
export async function clusterWithRecord(): Promise<Cluster> {
  const cluster = await startedCluster()
  await cluster.appendWithin(10, 1)
  return cluster
}
