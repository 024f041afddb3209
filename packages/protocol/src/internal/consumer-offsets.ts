/**
 * Keys and values of `__consumer_offsets`. This is a public format, which the Apache Kafka tools
 * read. Each starts with its version (int16). The key version identifies the record type: 0 and 1
 * are offset commits, and 2 is group metadata. A null value is a tombstone. The record types of
 * consumer groups and share groups are in group-records.ts.
 *
 * Values are written in version 3, because formatters before Kafka 4 cannot read the flexible
 * version 4.
 */
import { codecOf } from '../compile.ts'
import { Reader } from '../reader.ts'
import {
  type Decoded,
  type Encodable,
  array,
  bytes,
  inVersions,
  int32,
  int64,
  message,
  nullable,
  since,
  string,
  struct,
  tagged,
  uuid,
} from '../schema.ts'
import type { Writer } from '../writer.ts'
import { decodeVersioned, encodeVersioned } from './versioned.ts'

const offsetCommitKeyVersion = 1
const groupMetadataKeyVersion = 2
const offsetCommitValueVersion = 3
const groupMetadataValueVersion = 3

const offsetCommitKey = message({
  name: 'OffsetCommitKey',
  versions: '0-1',
  flexible: 'none',
  fields: { group: string, topic: string, partition: int32 },
})

const groupMetadataKey = message({
  name: 'GroupMetadataKey',
  versions: '2',
  flexible: 'none',
  fields: { group: string },
})

/**
 * Version history:
 * - v1: explicit expiry time
 * - v2: expiry is left to the broker
 * - v3: leader epoch (KIP-320)
 * - v4: flexible, topic id
 */
export const offsetCommitValue = message({
  name: 'OffsetCommitValue',
  versions: '0-4',
  flexible: '4+',
  fields: {
    /** Next offset the group will read. */
    offset: int64,
    /** Leader epoch of the last consumed record, or -1 if it is unknown. */
    leaderEpoch: since('3+', int32, -1),
    metadata: string,
    commitTimestamp: int64,
    /** -1 means that the broker's offsets.retention.minutes applies. */
    expireTimestamp: since('1', int64, -1),
    topicId: tagged(0, '4+', uuid),
  },
})

/**
 * Version history:
 * - v1: rebalance timeout
 * - v2: time of the last change
 * - v3: static members (KIP-345)
 * - v4: flexible
 */
export const groupMetadataValue = message({
  name: 'GroupMetadataValue',
  versions: '0-4',
  flexible: '4+',
  fields: {
    protocolType: string,
    generation: int32,
    /** Both `protocol` and `leader` are null while the group is empty. */
    protocol: nullable(string),
    leader: nullable(string),
    currentStateTimestamp: since('2+', int64, -1),
    members: array(
      struct({
        memberId: string,
        groupInstanceId: since('3+', nullable(string)),
        clientId: string,
        clientHost: string,
        /** In milliseconds. Version 0 decodes to -1, which means the session timeout. */
        rebalanceTimeout: since('1+', int32, -1),
        /** In milliseconds. */
        sessionTimeout: int32,
        subscription: bytes,
        assignment: bytes,
      }),
    ),
  },
})

export type OffsetCommitValue = Decoded<(typeof offsetCommitValue)['fields']>
export type GroupMetadataValue = Decoded<(typeof groupMetadataValue)['fields']>

export type ConsumerOffsetsKey =
  | {
      readonly kind: 'offsetCommit'
      readonly group: string
      readonly topic: string
      readonly partition: number
    }
  | { readonly kind: 'groupMetadata'; readonly group: string }
  | { readonly kind: 'other'; readonly version: number }

/** @throws ProtocolError if the input is truncated */
export function decodeConsumerOffsetsKey(key: Uint8Array): ConsumerOffsetsKey {
  const reader = new Reader(key)
  const version = reader.int16()
  if (inVersions(offsetCommitKey.versions, version)) {
    return { kind: 'offsetCommit', ...codecOf(offsetCommitKey, version).decode(reader) }
  }
  if (inVersions(groupMetadataKey.versions, version)) {
    return { kind: 'groupMetadata', ...codecOf(groupMetadataKey, version).decode(reader) }
  }
  return { kind: 'other', version }
}

export const encodeOffsetCommitKey = (
  group: string,
  topic: string,
  partition: number,
  sharedWriter?: Writer,
): Uint8Array =>
  encodeVersioned(
    offsetCommitKey,
    offsetCommitKeyVersion,
    { group, topic, partition },
    sharedWriter,
  )

export const encodeGroupMetadataKey = (group: string): Uint8Array =>
  encodeVersioned(groupMetadataKey, groupMetadataKeyVersion, { group })

export const encodeOffsetCommitValue = (
  value: Encodable<(typeof offsetCommitValue)['fields']>,
  version = offsetCommitValueVersion,
  sharedWriter?: Writer,
): Uint8Array => encodeVersioned(offsetCommitValue, version, value, sharedWriter)

export const encodeGroupMetadataValue = (
  value: Encodable<(typeof groupMetadataValue)['fields']>,
): Uint8Array => encodeVersioned(groupMetadataValue, groupMetadataValueVersion, value)

/** @throws ProtocolError if the input is truncated or of an unknown version */
export const decodeOffsetCommitValue = (value: Uint8Array): OffsetCommitValue =>
  decodeVersioned(offsetCommitValue, value)

/**
 * Byte fields are views of `value`.
 * @throws ProtocolError if the input is truncated or of an unknown version
 */
export const decodeGroupMetadataValue = (value: Uint8Array): GroupMetadataValue =>
  decodeVersioned(groupMetadataValue, value)
