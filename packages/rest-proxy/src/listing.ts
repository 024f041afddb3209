/** Describes topics, partitions and brokers in the shapes of Confluent's REST Proxy v2. */
import { describeConfigs, topicResource } from '@trimaran/admin/configs'
import { ClientError, type ClusterClient, formatKafkaError } from '@trimaran/client'
import { errorCodes } from '@trimaran/protocol'
import { codes, ProxyError } from './errors.ts'

export const noPartition = (subject: string, topic: string, count: number): ProxyError =>
  new ProxyError(
    codes.noPartition,
    `${subject} does not exist. The highest partition of topic ${topic} is ${count - 1}.`,
  )

export async function listBrokers(client: ClusterClient) {
  return { brokers: (await client.metadata([])).brokers.map(({ nodeId }) => nodeId) }
}

export async function listTopics(client: ClusterClient): Promise<string[]> {
  const { topics } = await client.metadata(null)
  return topics.flatMap(({ name, isInternal }) => (isInternal ? [] : (name ?? []))).toSorted()
}

export async function listPartitions(client: ClusterClient, topic: string) {
  return (await client.topic(topic)).partitions
    .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
    .map(({ partitionIndex, leaderId, replicaNodes, isrNodes }) => ({
      partition: partitionIndex,
      leader: leaderId,
      replicas: replicaNodes.map(broker => ({
        broker,
        leader: broker === leaderId,
        in_sync: isrNodes.includes(broker),
      })),
    }))
}

export async function describePartition(client: ClusterClient, topic: string, partition: number) {
  const partitions = await listPartitions(client, topic)
  if (partition < partitions.length) return partitions[partition]
  throw noPartition(`Partition ${partition}`, topic, partitions.length)
}

export async function describeTopic(client: ClusterClient, topic: string) {
  const partitions = await listPartitions(client, topic)
  const [result] = await describeConfigs(client, [topicResource(topic)])
  const { errorCode = errorCodes.UNKNOWN_SERVER_ERROR, errorMessage, configs = [] } = result ?? {}
  if (errorCode !== errorCodes.NONE) {
    const message = `Cannot describe the configs: ${formatKafkaError(errorCode, errorMessage, { topic })}`
    throw new ClientError(message, { kind: 'refused' }, { errorCode, topic })
  }
  const values = Object.fromEntries(configs.map(({ name, value }) => [name, value]))
  return { name: topic, configs: values, partitions }
}
