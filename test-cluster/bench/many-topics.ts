/** Creates and deletes topics by the thousand. */
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import { zeroUuid } from '@trimaran/common'
import { connect, withConnection, untilGiven, type Address } from './client.ts'

/**
 * Kafka's controller accepts 10,000 records for one request. A topic is one, and so is each of its
 * partitions.
 */
const topicsPerRequest = 100
const requestTimeoutMs = 60_000
/**
 * A response about 10,000 partitions is a megabyte. More frequent requests would slow down what
 * they wait for.
 */
const pollPauseMs = 50
/**
 * A Kafka broker opens the logs of 10,000 partitions in seconds, or in minutes if others use the
 * disk.
 */
const ledWithinMs = 300_000
const latest = -1

/** The topics of which a broker leads partitions, by name. */
type Led = Map<string, { readonly topicId: string; readonly indexes: readonly number[] }>
export type LeadersOf = ReadonlyMap<number, { readonly address: Address; readonly led: Led }>

export const topicsOf = (prefix: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}-${at}`)

/**
 * Creates topics with sequential requests. An existing topic is not an error, because a broker
 * retries the request after a controller failover.
 */
export async function createTopics(
  addresses: readonly Address[],
  names: readonly string[],
  partitions: number,
): Promise<void> {
  await inChunks(addresses, names, async (connection, chunk) => {
    const response = await connection.request(
      apis.createTopics,
      {
        topics: chunk.map(name => ({
          name,
          numPartitions: partitions,
          replicationFactor: 3,
          assignments: [],
          configs: [{ name: 'min.insync.replicas', value: '2' }],
        })),
        timeoutMs: requestTimeoutMs,
        validateOnly: false,
      },
      requestTimeoutMs,
    )
    return response.topics.filter(({ errorCode }) => errorCode !== errorCodes.TOPIC_ALREADY_EXISTS)
  })
}

/**
 * With `mayBeGone`, an unknown topic is not an error, since a broker may have retried the request.
 */
export async function deleteTopics(
  addresses: readonly Address[],
  names: readonly string[],
  { mayBeGone = false } = {},
): Promise<void> {
  await inChunks(addresses, names, async (connection, chunk) => {
    const response = await connection.request(
      apis.deleteTopics,
      {
        topics: chunk.map(name => ({ name, topicId: zeroUuid })),
        topicNames: [...chunk],
        timeoutMs: requestTimeoutMs,
      },
      requestTimeoutMs,
    )
    return response.responses.filter(
      ({ errorCode }) => !mayBeGone || errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    )
  })
}

async function inChunks(
  addresses: readonly Address[],
  names: readonly string[],
  request: (
    connection: KafkaConnection,
    chunk: readonly string[],
  ) => Promise<readonly { readonly name: string | null; readonly errorCode: number }[]>,
): Promise<void> {
  return withConnection(addresses, async connection => {
    for (let at = 0; at < names.length; at += topicsPerRequest) {
      const results = await request(connection, names.slice(at, at + topicsPerRequest))
      const refused = results.find(({ errorCode }) => errorCode !== errorCodes.NONE)
      if (refused !== undefined)
        throw new Error(
          `request for topic ${refused.name} failed: ${errorInfo(refused.errorCode).name}`,
        )
    }
  })
}

/**
 * Waits until every partition's leader serves requests, which can be later than the metadata shows.
 */
export async function untilAllLed(
  addresses: readonly Address[],
  names: readonly string[],
): Promise<LeadersOf> {
  return withConnection(addresses, async connection => {
    const leaders = await untilGiven(
      'every partition has a leader',
      () => leadersOf(connection, names),
      pollPauseMs,
      ledWithinMs,
    )
    await Promise.all([...leaders.values()].map(({ address, led }) => untilLeads(address, led)))
    return leaders
  })
}

async function leadersOf(
  connection: KafkaConnection,
  names: readonly string[],
): Promise<LeadersOf | null> {
  const response = await connection.request(apis.metadata, {
    topics: names.map(name => ({ name })),
    allowAutoTopicCreation: false,
  })
  const leaders = new Map(
    response.brokers.map(({ nodeId, host, port }) => [
      nodeId,
      { address: { host, port }, led: new Map<string, { topicId: string; indexes: number[] }>() },
    ]),
  )
  for (const topic of response.topics) {
    if (topic.errorCode !== errorCodes.NONE || topic.name === null) return null
    for (const { leaderId, partitionIndex } of topic.partitions) {
      const led = leaders.get(leaderId)?.led
      if (led === undefined) return null
      const known = led.get(topic.name)
      if (known !== undefined) known.indexes.push(partitionIndex)
      else led.set(topic.name, { topicId: topic.topicId, indexes: [partitionIndex] })
    }
  }
  return leaders
}

async function untilLeads(address: Address, led: Led): Promise<void> {
  const connection = await connect(address)
  let missing = led
  try {
    await untilGiven(
      `${address.host}:${address.port} leads its assigned partitions`,
      async () => {
        missing = await notLed(connection, missing)
        return missing.size === 0 ? true : null
      },
      pollPauseMs,
      ledWithinMs,
    )
  } finally {
    connection.close()
  }
}

async function notLed(connection: KafkaConnection, led: Led): Promise<Led> {
  if (led.size === 0) return led
  const response = await connection.request(apis.listOffsets, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [...led].map(([name, { indexes }]) => ({
      name,
      partitions: indexes.map(partitionIndex => ({ partitionIndex, timestamp: latest })),
    })),
    timeoutMs: requestTimeoutMs,
  })
  return new Map(
    response.topics.flatMap(({ name, partitions }) => {
      const refused = partitions.filter(({ errorCode }) => errorCode !== errorCodes.NONE)
      const topicId = led.get(name)?.topicId ?? zeroUuid
      const indexes = refused.map(({ partitionIndex }) => partitionIndex)
      return refused.length === 0 ? [] : [[name, { topicId, indexes }] as const]
    }),
  )
}
