import { setImmediate } from 'node:timers/promises'
import {
  type BrokerId,
  ClusterError,
  type LogEvent,
  must,
  inlineThreads,
  type Threads,
  Prng,
  writeThrough,
} from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import { emitToLog } from '@trimaran/journal/testing'
import { flushMicrotasks, SimClock } from '@trimaran/common/testing/sim-clock'
import { LogDirectory } from '@trimaran/log'
import { SimDisk } from '@trimaran/log/testing'
import type { PartitionChangeRecord, TopicImage } from '@trimaran/metadata'
import { encodeBatch, errorCodes } from '@trimaran/protocol'
import { Broker, type BrokerChannel, brokerConfig } from '@trimaran/broker'
import { topicReplicaConfig } from '../../../packages/broker/src/config/topic-configs.ts'
import { TestClient, TestConnection } from './client.ts'
import { StandInController } from '../replication/stand-in-controller.ts'
import { createHashing } from '../../../packages/runtime/src/hashing.ts'
import { checkLogRecord } from '../internal-errors.ts'

const directoryIdOf = (id: BrokerId): string => `directory${String(id).padStart(12, '0')}A`

export interface TestClusterOptions {
  /** The first rack is broker 1's, the second broker 2's, and so on. */
  readonly racks?: readonly string[]
  readonly brokerCount?: number
  readonly properties?: Readonly<Record<string, string>>
  readonly clusterId?: string
  readonly threads?: Threads
  readonly objectStore?: ObjectStore
}

/** Brokers on simulated disks with one controller and no sockets. The test advances the clock. */
export class TestCluster {
  readonly clock = new SimClock()
  readonly controller = new StandInController()
  readonly brokers = new Map<BrokerId, Broker>()
  readonly logs = new Map<BrokerId, LogDirectory>()
  readonly emitted = []
  readonly events: { readonly phrase: string; readonly fields: unknown }[] = []
  /** Brokers that do not respond to their peers. */
  readonly unreachable = new Set<BrokerId>()
  #connections = 0

  static async start(options: TestClusterOptions = {}): Promise<TestCluster> {
    const cluster = new TestCluster()
    // Most tests await their requests without running the clock.
    cluster.clock.stepsPerSlice = Infinity
    for (let id = 1; id <= (options.brokerCount ?? 1); id++) cluster.#addBroker(id, options)
    await cluster.clock.run(0)
    return cluster
  }

  broker(id: BrokerId): Broker {
    return must(this.brokers.get(id), `broker ${id}`)
  }

  client(id: BrokerId = 1, listenerName = 'PLAINTEXT'): TestClient {
    return new TestClient(this.broker(id), new TestConnection(++this.#connections, listenerName))
  }

  /** `replicas` has a list for each partition. The first broker of a list leads. */
  async addTopic(
    name: string,
    replicas: readonly (readonly BrokerId[])[] = [[1]],
  ): Promise<TopicImage> {
    this.controller.commit(this.controller.topicRecords(name, replicas))
    await this.clock.run(10)
    return this.topic(name)
  }

  /** Runs the scheduler until a request completes, without advancing the time. */
  async runSlices<Response>(response: Promise<Response>): Promise<Response> {
    const settled = Promise.allSettled([response])
    do await this.clock.run(0)
    while ((await Promise.race([settled, setImmediate()])) === undefined)
    return response
  }

  topic(name: string): TopicImage {
    return must(this.controller.image.topicsByName.get(name), `topic ${name}`)
  }

  setTopicConfig(resourceName: string, key: string, value: string | null): void {
    this.controller.commit([{ kind: 'config', resourceType: 'topic', resourceName, key, value }])
  }

  changePartition(topic: TopicImage, partition: number, change: Partial<PartitionChangeRecord>) {
    this.controller.commit([{ kind: 'partitionChange', topicId: topic.id, partition, ...change }])
  }

  fence(brokerId: BrokerId): void {
    const broker = must(this.controller.image.brokers.get(brokerId), `broker ${brokerId}`)
    this.controller.overrides.heartbeat = () => ({
      errorCode: errorCodes.NONE,
      errorMessage: null,
      isCaughtUp: true,
      isFenced: true,
      shouldShutDown: false,
    })
    this.controller.commit([
      {
        kind: 'brokerChange',
        brokerId,
        brokerEpoch: broker.epoch,
        fenced: true,
        inControlledShutdown: null,
      },
    ])
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  async stop(): Promise<void> {
    const stopping = [...this.brokers.values()].map(broker => broker.stop())
    await this.clock.run(60_000)
    await Promise.all(stopping)
  }

  #addBroker(
    nodeId: BrokerId,
    {
      properties = {},
      racks = [],
      clusterId = 'cluster-of-the-test',
      threads = inlineThreads,
      objectStore,
    }: TestClusterOptions,
  ): void {
    const logEvent: LogEvent = (_level, phrase, fields) => {
      checkLogRecord(phrase, fields)
      this.events.push({ phrase, fields })
    }
    const { clock, controller } = this
    const config = brokerConfig(
      new Map(
        Object.entries({
          'log.dirs': `/data/${nodeId}`,
          ...(racks[nodeId - 1] === undefined ? {} : { 'broker.rack': racks[nodeId - 1] ?? '' }),
          ...properties,
        }),
      ),
      {
        endpoints: [
          {
            listener: 'PLAINTEXT',
            host: `host${nodeId}`,
            port: 9092,
            securityProtocol: 'PLAINTEXT',
          },
          {
            listener: 'OUTSIDE',
            host: `outside${nodeId}`,
            port: 19_092,
            securityProtocol: 'PLAINTEXT',
          },
        ],
        nodeHost: `host${nodeId}`,
        nodePort: 9093,
        directoryId: directoryIdOf(nodeId),
      },
    )
    const logs = LogDirectory.open({
      random: new Prng(1),
      disk: writeThrough(new SimDisk({ random: new Prng(nodeId) })),
      directory: 'data',
      clock,
      configFor: name => topicReplicaConfig(controller.image, config, nodeId, name).log,
      logEvent,
    })
    const broker = new Broker({
      nodeId,
      clusterId,
      config,
      ports: {
        clock,
        random: new Prng(nodeId),
        hashing: createHashing(new Prng(nodeId)),
        threads,
        objectStore,
        logEvent,
        emit: emitToLog(logEvent, this.emitted),
      },
      logs,
      controller,
      peers: this.#peersOf(nodeId),
      onFatal: error => {
        throw error
      },
    })
    this.brokers.set(nodeId, broker)
    this.logs.set(nodeId, logs)
    controller.publishers.push(broker)
    broker.start()
  }

  #peersOf(me: BrokerId): BrokerChannel {
    const call = async <T>(to: BrokerId, serve: (broker: Broker) => Promise<T>): Promise<T> => {
      await Promise.resolve()
      const broker = this.brokers.get(to)
      if (broker === undefined || this.unreachable.has(to) || this.unreachable.has(me)) {
        throw new ClusterError('RPC_UNAVAILABLE', `broker ${to} is not reachable`)
      }
      return serve(broker)
    }
    return {
      fetch: (to, request) => call(to, broker => broker.replicaFetch(request)),
      addOrVerify: (to, request) => call(to, broker => broker.transactions.addOrVerify(request)),
      checkCopy: (to, request) => call(to, broker => broker.replicas.checkCopy(request)),
      awaitMetadata: (to, request) => call(to, broker => broker.awaitMetadata(request)),
      shareState: (to, request) => call(to, broker => broker.shareState.serve(request)),
      endOffsets: (to, request) => call(to, async broker => broker.shareState.endOffsets(request)),
      appendDeadLetters: (to, request) =>
        call(to, broker => broker.shares.appendDeadLetters(request)),
      resumeDeadLetters: (to, request) =>
        call(to, async broker => broker.shares.resumeDeadLetters(request)),
      writeMarkers: (to, request) => call(to, broker => broker.transactions.writeMarkers(request)),
    }
  }
}

const text = new TextEncoder()

export function batchOf(
  values: readonly string[],
  options: Partial<Parameters<typeof encodeBatch>[0]> & { readonly key?: string } = {},
): Uint8Array {
  const { key, ...rest } = options
  return encodeBatch({
    records: values.map(value => ({
      key: key === undefined ? null : text.encode(key),
      value: text.encode(value),
      headers: [],
      timestampMs: 1_700_000_001_000,
    })),
    ...rest,
  })
}

export { flushMicrotasks }
