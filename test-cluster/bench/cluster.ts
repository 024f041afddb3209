/**
 * A cluster under test: the working tree, an earlier release or the comparison cluster. All are
 * observed through the Kafka protocol.
 */
import { apis, errorCodes } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import { productVersion } from '@trimaran/common/tool'
import { connect, withConnection, untilGiven, type Address } from './client.ts'
import type { Processes } from './processes.ts'
import type { Side } from './sides.ts'

export interface Cluster {
  readonly side: Side
  /** The progress output prints this after the name of a round. */
  readonly label: string
  readonly addresses: readonly Address[]
  /**
   * True if the cluster runs before and after a round. The round has to remove what it creates
   * there.
   */
  readonly isLasting: boolean
  /** Starts the nodes on empty directories. Resolves once they accept connections. */
  launch(): Promise<void>
  /**
   * Returns how long its oldest process has run. Null means that the time counts from the launch.
   */
  ageMs(): Promise<number | null>
  processes(): Promise<Processes>
  /** Sends SIGKILL to a node. */
  kill(nodeId: number): Promise<void>
  restart(nodeId: number): Promise<void>
  /** Stops the nodes and removes their data. */
  stop(): Promise<void>
}

export interface ClusterFacts {
  readonly clusterId: string
  readonly brokerCount: number
  /** The finalized feature level, or null if there is none. */
  readonly metadataVersion: number | null
}

const healthPauseMs = 50
const quorum = {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
}

/**
 * Waits until every broker sees all of them, the same leader of the quorum, and every replica in
 * sync. Resolves with the id of that leader.
 */
export async function untilHealthy(addresses: readonly Address[]): Promise<number> {
  return untilGiven(
    'the cluster is healthy',
    async () => {
      const leaders = await Promise.all(
        addresses.map(address => quorumLeaderIfHealthy(address, addresses.length)),
      )
      return leaders.every(leader => leader === leaders[0]) ? (leaders[0] ?? null) : null
    },
    healthPauseMs,
  )
}

async function quorumLeaderIfHealthy(
  address: Address,
  brokerCount: number,
): Promise<number | null> {
  let connection: KafkaConnection | null = null
  try {
    connection = await connect(address)
    const { brokers, topics } = await connection.request(apis.metadata, { topics: null })
    const isWhole = topics.every(topic =>
      topic.partitions.every(
        ({ leaderId, isrNodes, replicaNodes }) =>
          leaderId >= 0 && isrNodes.length === replicaNodes.length,
      ),
    )
    if (brokers.length < brokerCount || !isWhole) return null
    const response = await connection.request(apis.describeQuorum, quorum)
    const { errorCode, leaderId = -1 } = response.topics[0]?.partitions[0] ?? {}
    return errorCode === errorCodes.NONE && leaderId >= 0 ? leaderId : null
  } catch {
    // The node is not up yet, or has gone away meanwhile.
    return null
  } finally {
    connection?.close()
  }
}

export async function factsOf(addresses: readonly Address[]): Promise<ClusterFacts> {
  return withConnection(addresses, async connection => {
    const { brokers, clusterId } = await connection.request(apis.metadata, { topics: [] })
    const software = { clientSoftwareName: 'trimaran-bench', clientSoftwareVersion: productVersion }
    const { finalizedFeatures } = await connection.request(apis.apiVersions, software)
    const level = finalizedFeatures.find(({ name }) => name === 'metadata.version')
    return {
      clusterId: clusterId ?? 'unknown',
      brokerCount: brokers.length,
      metadataVersion: level?.maxVersionLevel ?? null,
    }
  })
}

/** Returns the topics that are not internal. */
export async function topicNames(addresses: readonly Address[]): Promise<readonly string[]> {
  return withConnection(addresses, async connection => {
    const { topics } = await connection.request(apis.metadata, { topics: null })
    return topics.filter(({ isInternal }) => !isInternal).map(({ name }) => name ?? '')
  })
}
