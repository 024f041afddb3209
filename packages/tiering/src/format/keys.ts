/**
 * The keys of a partition's objects. All keys start with a tier ID: the random key prefix that
 * separates one cluster's objects from another's. See docs/internals/tiered-storage.md.
 */
import type { LeaderEpoch, Random, TopicId } from '@trimaran/common'

export const topicsPrefix = (tierId: string): string => `${tierId}/topics/`

export const partitionPrefix = (tierId: string, topicId: TopicId, partition: number): string =>
  `${topicsPrefix(tierId)}${topicId}/${partition}/`

export const isInTier = (key: string, tierId: string): boolean => key.startsWith(`${tierId}/`)

const digits = (value: number, count: number): string => String(value).padStart(count, '0')

/** Sorts below the names of this sequence number, and above those of all earlier ones. */
export const sequencePrefix = (sequence: number): string => digits(sequence, 12)

/** A unique name for objects that can be committed only with this sequence number. */
export function newObjectName(sequence: number, leaderEpoch: LeaderEpoch, random: Random): string {
  const suffix = Array.from(random.bytes(8), byte => byte.toString(16).padStart(2, '0')).join('')
  return `${sequencePrefix(sequence)}-${digits(leaderEpoch, 10)}-${suffix}`
}

/** The name of an object that a restore writes. Every broker derives the same one. */
export const restoredObjectName = (sequence: number, leaderEpoch: LeaderEpoch, index = 0): string =>
  `${sequencePrefix(sequence)}-${digits(leaderEpoch, 10)}-${digits(index, 16)}`

export const isRestoredManifest = (key: string): boolean => key.endsWith(`-${digits(0, 16)}`)

export const manifestsPrefix = (prefix: string): string => `${prefix}manifests/`
export const pagesPrefix = (prefix: string): string => `${prefix}pages/`
export const segmentsPrefix = (prefix: string): string => `${prefix}segments/`

export const indexKey = (segmentKey: string): string => `${segmentKey}.index`
export const snapshotKey = (segmentKey: string): string => `${segmentKey}.snapshot`
export const chunkKey = (segmentKey: string, chunk: number): string =>
  `${segmentKey}.${digits(chunk, 6)}.chunk`

export interface ParsedKey {
  readonly sequence: number
  readonly leaderEpoch: LeaderEpoch
  /** The key by which a manifest or the metadata refers to the object. */
  readonly reference: string
}

const keyPattern =
  /^(.*\/(?:manifests|pages|segments)\/(\d{12})-(\d{10})-[\da-f]{16})(?:\.(?:index|snapshot|\d{6,}\.chunk))?$/

/** Returns null for a key that Trimaran did not write. */
export function parseKey(key: string): ParsedKey | null {
  const [, reference, sequence, leaderEpoch] = keyPattern.exec(key) ?? []
  if (reference === undefined) return null
  return { sequence: Number(sequence), leaderEpoch: Number(leaderEpoch), reference }
}
