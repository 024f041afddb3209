/**
 * The subscriptions and assignments that members of a "consumer" group embed in JoinGroup and
 * SyncGroup. The broker relays them, and parses them only for OffsetDelete and DescribeGroups. An
 * unknown higher version is read as the latest known one, since new versions only append fields.
 */
import { codecOf } from '../compile.ts'
import { ProtocolError } from '../errors.ts'
import { Reader } from '../reader.ts'
import {
  type Decoded,
  type Encodable,
  type Message,
  type Struct,
  array,
  bytes,
  int32,
  message,
  nullable,
  since,
  string,
  struct,
} from '../schema.ts'
import { encodeVersioned } from './versioned.ts'

const knownVersionMax = 3

/**
 * Version history:
 * - v1: owned partitions (KIP-429)
 * - v2: generation (KIP-792)
 * - v3: rack (KIP-881)
 */
export const consumerProtocolSubscription = message({
  name: 'ConsumerProtocolSubscription',
  versions: '0-3',
  flexible: 'none',
  fields: {
    topics: array(string),
    userData: nullable(bytes),
    ownedPartitions: since('1+', array(struct({ topic: string, partitions: array(int32) }))),
    generationId: since('2+', int32, -1),
    rackId: since('3+', nullable(string)),
  },
})

export const consumerProtocolAssignment = message({
  name: 'ConsumerProtocolAssignment',
  versions: '0-3',
  flexible: 'none',
  fields: {
    assignedPartitions: array(struct({ topic: string, partitions: array(int32) })),
    userData: nullable(bytes),
  },
})

export type ConsumerSubscription = Decoded<(typeof consumerProtocolSubscription)['fields']>
export type ConsumerAssignment = Decoded<(typeof consumerProtocolAssignment)['fields']>

/**
 * Some clients, such as kafka-go 0.4, declare a higher version but write only the version 0 fields.
 * The missing fields then get their defaults.
 * @throws ProtocolError if the input is not a subscription
 */
export function decodeConsumerSubscription(encoded: Uint8Array): ConsumerSubscription {
  try {
    return decodeKnownFields(consumerProtocolSubscription, encoded)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return decodeKnownFields(consumerProtocolSubscription, encoded, 0)
  }
}

/** @throws ProtocolError if the input is not an assignment */
export const decodeConsumerAssignment = (encoded: Uint8Array): ConsumerAssignment =>
  decodeKnownFields(consumerProtocolAssignment, encoded)

export const encodeConsumerSubscription = (
  value: Encodable<(typeof consumerProtocolSubscription)['fields']>,
  version: number = knownVersionMax,
): Uint8Array => encodeVersioned(consumerProtocolSubscription, version, value)

export const encodeConsumerAssignment = (
  value: Encodable<(typeof consumerProtocolAssignment)['fields']>,
  version: number = knownVersionMax,
): Uint8Array => encodeVersioned(consumerProtocolAssignment, version, value)

function decodeKnownFields<S extends Struct>(
  definition: Message<S>,
  encoded: Uint8Array,
  lastVersion = knownVersionMax,
): Decoded<S> {
  const reader = new Reader(encoded)
  const version = reader.int16()
  if (version < 0) throw new ProtocolError(`there is no version ${version} of ${definition.name}`)
  return codecOf(definition, Math.min(version, lastVersion)).decode(reader)
}
