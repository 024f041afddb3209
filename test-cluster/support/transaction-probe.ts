import { must } from '@trimaran/common'
import { apis, errorInfo } from '@trimaran/protocol'
import {
  ClusterClient,
  latest,
  listOffsets,
  PartitionReader,
  Producer,
  type KafkaConnection,
} from '@trimaran/client'
import { until } from './run.ts'

/** A failover may take this long on a busy machine. */
const failoverTimeoutMs = 60_000
const keyTypes = { group: 0, transaction: 1 } as const
/** Transient errors that stop once a leader or coordinator is ready. */
const passingError =
  /COORDINATOR_(NOT_AVAILABLE|LOAD)|^NOT_(COORDINATOR|LEADER|ENOUGH)|^CONCURRENT|^REQUEST_TIMED_OUT/

let nameCount = 0
/** Returns a name that no test has used, not even an earlier try of the same one. */
export const freshName = (prefix: string): string => `${prefix}-${++nameCount}`

/** Creates topics for transaction tests and queries coordinator and partition state. */
export class TransactionProbe {
  readonly client: ClusterClient

  constructor(bootstrapServers: string) {
    this.client = new ClusterClient({ bootstrapServers, retryTimeoutMs: failoverTimeoutMs })
  }

  close(): Promise<void> {
    return this.client.close()
  }

  /**
   * Creates a topic with a replica on every node, and returns its name when all of them know it.
   */
  async newTopic(
    prefix: string,
    numPartitions: number,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const name = freshName(prefix)
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
    await this.client.request(apis.createTopics, {
      topics: [{ name, numPartitions, replicationFactor: -1, assignments: [], configs }],
      timeoutMs: failoverTimeoutMs,
      validateOnly: false,
    })
    const request = { topics: [{ name }], allowAutoTopicCreation: false }
    for (const broker of await this.#brokers()) {
      await until(`every node knows ${name}`, async () => {
        const { topics } = await broker.request(apis.metadata, request)
        return topics[0]?.partitions.length === numPartitions
      })
    }
    await this.ends(name)
    return name
  }

  /** Writes values without a transaction, to one partition after the other. */
  async write(topic: string, values: readonly string[]): Promise<void> {
    const { length } = await this.#partitionsOf(topic)
    const errors: string[] = []
    const producer = new Producer(this.client, {
      topic,
      acks: -1,
      onDelivery: ({ error }) => {
        if (error !== null) errors.push(error)
      },
    })
    await producer.open()
    for (const [at, value] of values.entries())
      await producer.send({ key: null, value: Buffer.from(value) }, at % length)
    await producer.flush()
    if (errors.length > 0) throw new Error(`${topic} was not written: ${errors[0]}`)
  }

  /** Returns the high watermark of each partition, or its last stable offset. */
  async ends(topic: string, { readCommitted = false } = {}): Promise<number[]> {
    const partitions = await this.#partitionsOf(topic)
    const ends = await listOffsets(this.client, topic, partitions, latest, readCommitted)
    return partitions.map(partition => must(ends.get(partition), 'an end'))
  }

  /** Waits until no transaction is open in the topic, and returns its records. */
  async records(topic: string, { readCommitted = true } = {}) {
    const ends = await this.ends(topic)
    const isStable = async (): Promise<boolean> => {
      const stable = await this.ends(topic, { readCommitted: true })
      return ends.every((end, partition) => (stable[partition] ?? 0) >= end)
    }
    await until(`no transaction is open in ${topic}`, isStable, failoverTimeoutMs)
    const reader = await this.reader(topic, { readCommitted })
    const polled = []
    while (
      reader.positions.some(({ partition, nextOffset }) => nextOffset < (ends[partition] ?? 0))
    )
      polled.push(await reader.poll())
    return polled.flat()
  }

  /** Returns the values of `records`, sorted. */
  async values(topic: string, { readCommitted = true } = {}): Promise<string[]> {
    const records = await this.records(topic, { readCommitted })
    return records.map(({ value }) => Buffer.from(value ?? []).toString()).toSorted()
  }

  /** Returns a reader positioned at the start of every partition. */
  async reader(topic: string, { readCommitted = true } = {}): Promise<PartitionReader> {
    const reader = new PartitionReader(this.client, { readCommitted, maxWaitMs: 50 })
    const partitions = await this.#partitionsOf(topic)
    reader.assign(
      partitions.map(partition => ({ topic, partition, nextOffset: 0, highWatermark: -1 })),
    )
    return reader
  }

  /**
   * Retries a request while leaders and coordinators move, and adds the error name to the response.
   */
  async settled<T extends { readonly errorCode: number }>(
    attempt: () => Promise<T | undefined>,
  ): Promise<T & { readonly error: string }> {
    let error = 'none'
    const final = async () => {
      const response = must(await this.client.retry(attempt), 'a response')
      error = errorInfo(response.errorCode).name
      return passingError.test(error) ? null : { ...response, error }
    }
    return until('a request has its final response', final, failoverTimeoutMs).catch(
      (cause: Error) => {
        throw new Error(`${cause.message} The last response was ${error}.`, { cause })
      },
    )
  }

  /** Makes one request for the coordinator of a transactional id or of a group. */
  async findCoordinator(key: string, kind: keyof typeof keyTypes = 'transaction') {
    const request = { key, keyType: keyTypes[kind], coordinatorKeys: [key] }
    const { coordinators } = await this.client.request(apis.findCoordinator, request)
    return must(coordinators[0], 'a coordinator')
  }

  async coordinatorId(key: string, kind?: keyof typeof keyTypes): Promise<number> {
    return (await this.settled(() => this.findCoordinator(key, kind))).nodeId
  }

  async coordinator(transactionalId: string): Promise<KafkaConnection> {
    return this.client.broker(await this.coordinatorId(transactionalId))
  }

  async leader(topic: string, partition: number): Promise<KafkaConnection> {
    const { partitions } = await this.client.topic(topic)
    return this.client.broker(
      partitions.find(each => each.partitionIndex === partition)?.leaderId ?? -1,
    )
  }

  /** Returns the state of a transactional ID, or the name of its coordinator's error. */
  async stateOf(id: string): Promise<string> {
    const { error, transactionState } = await this.settled(async () => {
      const coordinator = await this.coordinator(id)
      const response = await coordinator.request(apis.describeTransactions, {
        transactionalIds: [id],
      })
      return response.transactionStates[0]
    })
    return error === 'NONE' ? transactionState : error
  }

  async untilState(id: string, state: string): Promise<void> {
    await until(
      `${id} is ${state}`,
      async () => (await this.stateOf(id)) === state,
      failoverTimeoutMs,
    )
  }

  /** Returns the transactional ids that are in one of these states. */
  async idsIn(...stateFilters: string[]): Promise<string[]> {
    const request = { stateFilters, producerIdFilters: [] }
    const ids: string[] = []
    for (const broker of await this.#brokers()) {
      const response = await this.settled(() => broker.request(apis.listTransactions, request))
      ids.push(...response.transactionStates.map(({ transactionalId }) => transactionalId))
    }
    return ids
  }

  async #brokers(): Promise<KafkaConnection[]> {
    const { brokers } = await this.client.metadata([])
    return Promise.all(brokers.map(({ nodeId }) => this.client.broker(nodeId)))
  }

  async #partitionsOf(topic: string): Promise<number[]> {
    return [...(await this.client.topic(topic)).partitions.keys()]
  }
}
