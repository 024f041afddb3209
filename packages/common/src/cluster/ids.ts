import type { Random } from '../ports/ports.ts'

/**
 * Branded types. A plain number is assignable to any of them, but an epoch is not assignable to an
 * offset.
 */
type Branded<T, Name extends string> = T & { readonly __flavour?: Name }

/** A node of the cluster, whatever its roles; a broker's id is its node's id. */
export type NodeId = Branded<number, 'NodeId'>
export type BrokerId = NodeId
/** Sixteen bytes as 22 characters of base64url, the way Kafka prints them. */
export type Uuid = Branded<string, 'Uuid'>
export type TopicId = Branded<string, 'Uuid'>
/**
 * Position in a partition's log or in the metadata log. Ends are exclusive unless named `last…`.
 */
export type Offset = Branded<number, 'Offset'>
/** The epoch of the metadata quorum. Each epoch has at most one leader. */
export type QuorumEpoch = Branded<number, 'QuorumEpoch'>
export type LeaderEpoch = Branded<number, 'LeaderEpoch'>
/** Version of a partition's state; grows with every change. */
export type PartitionEpoch = Branded<number, 'PartitionEpoch'>
/** One incarnation of a broker: the metadata offset of its registration. */
export type BrokerEpoch = Branded<number, 'BrokerEpoch'>
export type ProducerId = Branded<number, 'ProducerId'>

export const noLeader = -1
export const noEpoch = -1
export const zeroUuid: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA'

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'

export function uuidFromBytes(bytes: Uint8Array): Uuid {
  let text = ''
  for (let index = 0; index < 15; index += 3) {
    const group =
      ((bytes[index] ?? 0) << 16) | ((bytes[index + 1] ?? 0) << 8) | (bytes[index + 2] ?? 0)
    text +=
      alphabet.charAt(group >>> 18) +
      alphabet.charAt((group >>> 12) & 63) +
      alphabet.charAt((group >>> 6) & 63) +
      alphabet.charAt(group & 63)
  }
  const last = bytes[15] ?? 0
  return text + alphabet.charAt(last >>> 2) + alphabet.charAt((last & 3) << 4)
}

/**
 * Returns a random version 4 UUID (RFC 9562), so that other tools accept it. It never starts with a
 * dash, which command-line tools would parse as an option.
 */
export function randomUuid(random: Pick<Random, 'bytes'>): Uuid {
  for (;;) {
    const bytes = random.bytes(16)
    bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40
    bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
    const uuid = uuidFromBytes(bytes)
    if (!uuid.startsWith('-')) return uuid
  }
}

export const uuidPattern: RegExp = /^[A-Za-z0-9_-]{21}[AQgw]$/

export const partitionKey = (topicId: TopicId, partition: number): string =>
  `${topicId}/${partition}`

/** The `client.id` of the Kafka requests that the built-in schema registry sends. */
export const registryClientId = 'trimaran-schema-registry'
