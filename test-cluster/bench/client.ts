/**
 * The benchmark's minimal client. It sends prebuilt batches over single connections, so that no
 * queueing or linger inflates the timings.
 */
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { apis, encodeBatch, errorCodes, errorInfo } from '@trimaran/protocol'
import { KafkaConnection } from 'trimaran/client'

export interface Address {
  readonly host: string
  readonly port: number
}

/**
 * The pause between two attempts while a cluster comes up or a leader moves. Kafka's own clients
 * wait 100 ms.
 */
export const retryPauseMs = 5
/**
 * The backoff after a refused connection. Each attempt takes a millisecond of CPU time from the
 * starting nodes.
 */
const connectPauseMs = 25
/** The timeout for any wait. A JVM cluster on a busy machine takes 30 s to format and start. */
const waitTimeoutMs = 90_000

/** A topic with the leader of every partition, by index. */
export interface TopicLayout {
  readonly name: string
  readonly topicId: string
  readonly leaders: readonly number[]
  readonly addresses: ReadonlyMap<number, Address>
}

export async function connect(address: Address): Promise<KafkaConnection> {
  return KafkaConnection.connect({ ...address, clientId: 'trimaran-bench' })
}

/** Connects to the first address that responds. */
export async function untilConnected(addresses: readonly Address[]): Promise<KafkaConnection> {
  return untilGiven(
    'a broker listens',
    async () => {
      for (const address of addresses) {
        try {
          return await connect(address)
        } catch {
          // This node is not up, but the next one may be.
        }
      }
      return null
    },
    connectPauseMs,
  )
}

/** Runs `use` on a connection to the first address that responds, then closes it. */
export async function withConnection<T>(
  addresses: readonly Address[],
  use: (connection: KafkaConnection) => Promise<T>,
): Promise<T> {
  const connection = await untilConnected(addresses)
  return use(connection).finally(() => connection.close())
}

/** Returns the broker addresses by node ID, from the first broker that responds. */
export async function brokersOf(
  addresses: readonly Address[],
): Promise<ReadonlyMap<number, Address>> {
  return withConnection(addresses, async connection => {
    const { brokers } = await connection.request(apis.metadata, { topics: [] })
    return new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]))
  })
}

/** Polls with the benchmark's timeout, at intervals too short to distort a measurement. */
export const untilGiven = <T>(
  what: string,
  attempt: () => Promise<T | null>,
  pauseMs = retryPauseMs,
  withinMs = waitTimeoutMs,
): Promise<T> => until(what, attempt, withinMs, pauseMs)

export interface NewTopic {
  readonly name: string
  readonly partitions?: number
  readonly replicationFactor?: number
  /** The replicas of its only partition, leader first. By default the controller places them. */
  readonly replicas?: readonly number[]
  /** Settings besides min.insync.replicas, which is 2 if there are that many replicas. */
  readonly configs?: Readonly<Record<string, string>>
}

/** Creates a topic, retrying until the cluster has enough brokers. */
export async function createTopic(connection: KafkaConnection, topic: NewTopic): Promise<void> {
  const { name, partitions = 1, replicationFactor = 3, replicas } = topic
  const configs = {
    'min.insync.replicas': String(Math.min(2, replicationFactor)),
    ...topic.configs,
  }
  let refusal = ''
  await untilGiven(`topic ${name} is created`, async () => {
    const response = await connection.request(apis.createTopics, {
      topics: [
        {
          name,
          numPartitions: replicas === undefined ? partitions : -1,
          replicationFactor: replicas === undefined ? replicationFactor : -1,
          assignments:
            replicas === undefined ? [] : [{ partitionIndex: 0, brokerIds: [...replicas] }],
          configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
        },
      ],
      timeoutMs: 10_000,
      validateOnly: false,
    })
    const { errorCode = errorCodes.UNKNOWN_SERVER_ERROR, errorMessage = null } =
      response.topics[0] ?? {}
    refusal = errorMessage ?? errorInfo(errorCode).name
    const isThere = errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS
    return isThere ? true : null
  }).catch((error: unknown) => {
    throw new Error(`${(error as Error).message}: ${refusal}`, { cause: error })
  })
}

/**
 * Returns null if this broker knows a partition without a leader or, with `inSync`, a replica out
 * of sync.
 */
export async function layoutOf(
  connection: KafkaConnection,
  name: string,
  { inSync = false }: { readonly inSync?: boolean } = {},
): Promise<TopicLayout | null> {
  const response = await connection.request(apis.metadata, {
    topics: [{ name }],
    allowAutoTopicCreation: false,
  })
  const topic = response.topics[0]
  if (topic === undefined || topic.errorCode !== errorCodes.NONE) return null
  const partitions = topic.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  const isWhole = partitions.every(
    ({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length,
  )
  if (inSync && !isWhole) return null
  const addresses = new Map(
    response.brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }] as const),
  )
  const leaders = partitions.map(({ leaderId }) => leaderId)
  if (leaders.length === 0 || leaders.some(leader => !addresses.has(leader))) return null
  return { name, topicId: topic.topicId, leaders, addresses }
}

/**
 * Sends one batch to one partition with acks=all. Resolves with the error code, and rejects if the
 * connection ends.
 */
export async function produce(
  connection: KafkaConnection,
  topic: { readonly name: string; readonly topicId: string },
  partition: number,
  batch: Uint8Array,
): Promise<number> {
  const response = await connection.request(apis.produce, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [
      {
        name: topic.name,
        topicId: topic.topicId,
        partitionData: [{ index: partition, records: batch }],
      },
    ],
  })
  return response.responses[0]?.partitionResponses[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
}

/**
 * Encodes records with incompressible values. The values are identical, since nothing reads them.
 */
export function prepareBatch(recordCount: number, valueBytes: number): Uint8Array {
  const timestampMs = Date.now()
  const noise = new Uint8Array(valueBytes)
  for (let at = 0; at < valueBytes; at += 65_536)
    crypto.getRandomValues(noise.subarray(at, Math.min(at + 65_536, valueBytes)))
  const record = { key: null, value: noise, headers: [], timestampMs }
  return encodeBatch({ records: Array.from({ length: recordCount }, () => record) })
}

/**
 * Resolves when the cluster has acknowledged its first record with acks=all, whatever state it is
 * in before.
 */
export async function untilFirstAck(addresses: readonly Address[]): Promise<void> {
  const name = 'first'
  const batch = prepareBatch(1, 100)
  const bootstrap = await untilConnected(addresses)
  await createTopic(bootstrap, { name })
  const connections = new Map<number, KafkaConnection>()
  try {
    await untilGiven('a record is acknowledged', async () => {
      const layout = await layoutOf(bootstrap, name)
      const leader = layout?.leaders[0]
      const address = leader === undefined ? undefined : layout?.addresses.get(leader)
      if (layout === null || leader === undefined || address === undefined) return null
      const connection = connections.get(leader) ?? (await connect(address))
      connections.set(leader, connection)
      return (await produce(connection, layout, 0, batch)) === errorCodes.NONE ? true : null
    })
  } finally {
    bootstrap.close()
    for (const connection of connections.values()) connection.close()
  }
}
