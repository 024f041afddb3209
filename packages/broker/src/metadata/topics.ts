/** Topic name validation, and lookups of brokers and leaders in the metadata. */
import type { BrokerId, TopicId } from '@trimaran/common'
import {
  advertisedAddress,
  type Image,
  type PartitionImage,
  type TopicImage,
} from '@trimaran/metadata'

const topicNameLengthMax = 249
const topicNamePattern = /^[a-zA-Z0-9._-]+$/

/** Returns null if a topic may have this name. */
export function topicNameError(name: string): string | null {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.' || name === '..') return "'.' or '..' is not allowed"
  if (name.length > topicNameLengthMax)
    return `the length of '${name.slice(0, 40)}…' is longer than the max allowed length ${topicNameLengthMax}`
  if (!topicNamePattern.test(name)) {
    return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
  }
  return null
}

/** True if the broker is registered and unfenced, and so visible to clients. */
export const isAlive = (image: Image, id: BrokerId): boolean =>
  image.brokers.get(id)?.fenced === false

export interface BrokerNode {
  readonly nodeId: BrokerId
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/** Returns a broker's advertised endpoint for a listener. */
export function brokerEndpoint(
  image: Image,
  nodeId: BrokerId,
  listenerName: string,
): BrokerNode | undefined {
  const broker = image.brokers.get(nodeId)
  const address = broker && advertisedAddress(image, broker, listenerName)
  return address && { nodeId, host: address.host, port: address.port, rack: broker?.rack ?? null }
}

/**
 * Returns the live brokers that have the client's listener. This broker is advertised as the
 * controller if it is live, since it forwards admin requests.
 */
export function clusterView(context: {
  readonly nodeId: BrokerId
  image(): Image
  readonly connection: { readonly listenerName: string }
}): { readonly brokers: BrokerNode[]; readonly controllerId: BrokerId } {
  const brokers: BrokerNode[] = []
  for (const broker of context.image().brokers.values()) {
    const node = broker.fenced
      ? undefined
      : brokerEndpoint(context.image(), broker.id, context.connection.listenerName)
    if (node !== undefined) brokers.push(node)
  }
  brokers.sort((a, b) => a.nodeId - b.nodeId)
  const self = brokers.find(broker => broker.nodeId === context.nodeId)
  return { brokers, controllerId: (self ?? brokers[0])?.nodeId ?? -1 }
}

/**
 * Collects the current leaders and their endpoints for errors that redirect the client (KIP-951).
 */
export class LeaderHints {
  readonly #image: Image
  readonly #listenerName: string
  /** Null until the first error, because most responses have none. */
  #nodes: Map<BrokerId, BrokerNode> | null = null

  constructor(image: Image, listenerName: string) {
    this.#image = image
    this.#listenerName = listenerName
  }

  /** Keeps the leader's endpoint for `nodes`. */
  add(leader: { readonly leaderId: BrokerId; readonly leaderEpoch: number }): void {
    this.#nodes ??= new Map()
    if (this.#nodes.has(leader.leaderId)) return
    const node = brokerEndpoint(this.#image, leader.leaderId, this.#listenerName)
    if (node !== undefined) this.#nodes.set(leader.leaderId, node)
  }

  leaderOf(
    topicId: TopicId,
    partition: number,
  ): { leaderId: BrokerId; leaderEpoch: number } | undefined {
    const image = partitionOf(this.#image.topicsById.get(topicId), partition)
    if (image === undefined || image.leader < 0) return undefined
    return { leaderId: image.leader, leaderEpoch: image.leaderEpoch }
  }

  get nodes(): BrokerNode[] {
    return this.#nodes === null ? [] : [...this.#nodes.values()]
  }
}

export const partitionOf = (
  topic: TopicImage | undefined,
  partition: number,
): PartitionImage | undefined => topic?.partitions[partition]

/** Counts the partitions that a request lists. */
export function countPartitions(
  topics: readonly { readonly partitions: readonly unknown[] }[],
): number {
  let count = 0
  for (const { partitions } of topics) count += partitions.length
  return count
}
